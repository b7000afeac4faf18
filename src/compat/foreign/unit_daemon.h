/* systemd does not know the main process of some forking services, so one worker keeps such a unit active
 * after its daemon has died.  This finds the daemon: the only process whose parent is outside the unit. */
#pragma once
#include "compat/foreign/unit.h"

/* It begins as { 0 }, also after each start of the unit. */
struct unit_daemon {
	pid_t pid, session;	  /* pid 0: none was found */
	unsigned long long start; /* as in struct process_stat */
	bool is_steady;		  /* it was there at two looks, so it is no step of a double fork */
	bool is_known;		  /* to systemd, which then reports its end */
};

/* Call it every few seconds.  True: the daemon has ended, and only its workers are left. */
bool unit_daemon_has_died(struct unit *unit, struct unit_daemon *daemon);
