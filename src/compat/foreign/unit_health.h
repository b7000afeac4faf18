/* Does the service of an active unit work?  systemd only knows that its processes exist. */
#pragma once
#include "api/dsdl/handle.h"
#include "api/dsdl/inspect.h"
#include "compat/foreign/unit.h"

/* Until the upgrade commit, a stored type may lack the properties of the probes. */
bool unit_has_probes(const struct scds *s);
/* Runs Probe_command; without one, connects to each port.  Returns the result for scds_fm_action(), and
 * unless that is 0 the reason in why; its code is -ETIMEDOUT if the time was over. */
int unit_probe_once(struct scds *s, int timeout_s, struct err *why);
/* With Outage_limit, a probe whose program is missing does not count as a failure. */
bool unit_probe_is_blind(const struct scds *s);
/* As outage_start_stalls(). */
bool unit_start_stalls(struct unit *unit, struct scds *s);
int unit_check_probe(const struct scds *s, struct err *err);
/* For Validate: refuses a new failover resource whose StateDirectory= is on a disk of one node. */
int unit_check_state_directory(struct unit *unit, struct scds *s, struct err *err);
/* Adds what its StateDirectory= and its processes show. */
void unit_inspect(struct unit *unit, const struct method *m, struct inspection *found);
