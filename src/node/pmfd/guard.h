/* pmfd and failfastd guard each other.  failfastd panics the node when pmfd dies or hangs.  pmfd panics it
 * when failfastd does: usually clusterd is quicker, but it may be dead or hang, too. */
#pragma once
#include "node/pmfd/pmf.h"

/* Registers with failfastd, and sets pmf->failfast_fd.  restarted: an earlier pmfd has executed this one. */
int guard_begin(struct pmf *pmf, bool restarted, struct err *err);
/* Renews the lease if its timer is late.  Call it for each start or end of a process: on a busy node,
 * many of them in one turn of the event loop can outlast the lease. */
void guard_progress(struct pmf *pmf);
/* Unregisters, for an orderly exit or a restart. */
void guard_end(struct pmf *pmf);
