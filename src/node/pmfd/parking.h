/* pmfd's part in parking: it puts its cgroup behind the gate, gives failfastd the freezer, and watches for
 * processes that leave the cgroup.  The node is unparkable while a service runs in a cgroup that pmfd cannot
 * cover (covers.h). */
#pragma once
#include "node/pmfd/pmf.h"

/* Call it before the first process is started.  Does nothing on a node without a gate. */
void parking_begin(struct pmf *pmf, int failfast_fd);
/* A run or a tag has started or ended: looks for processes outside the cgroup soon. */
void parking_look_soon(struct pmf *pmf);
void parking_call_cover(struct vl_call *call, json_t *params, void *ctx);
void parking_call_uncover(struct vl_call *call, json_t *params, void *ctx);
/* Kills all that pmfd has started, removes its cgroup, and forgets the tags.  Blocks.  After it the loop
 * must not run again.  -EBUSY: the node is not parked for good, and nothing was done. */
int parking_end_all(struct pmf *pmf, struct err *err);
