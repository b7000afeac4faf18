/* pmfd and failfastd guard each other.  failfastd panics the node when pmfd dies or hangs.  pmfd panics it
 * when failfastd does: usually clusterd is quicker, but it may be dead or hang, too. */
#pragma once
#include "node/pmfd/pmf.h"

/* Registers with failfastd, and sets pmf->failfast_fd.  restarted: an earlier pmfd has executed this one. */
int guard_begin(struct pmf *pmf, bool restarted, struct err *err);
/* Renews the lease if its timer is late.  Call it with each piece of work of which one turn of the loop can
 * have many: on a busy node they may take longer than the lease. */
void guard_progress(struct pmf *pmf);
/* Unregisters, for an orderly exit or a restart. */
void guard_end(struct pmf *pmf);
