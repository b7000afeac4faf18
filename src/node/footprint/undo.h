/* Makes the kernel as it was before the services ran, so that the node can join again.  Blocks. */
#pragma once
#include "base/shapes/effects.h"
#include "node/footprint/look.h"

/* Changes nothing but `blame`.  -EBUSY: footprint_undo() would refuse. */
int footprint_check_undo(json_t *blame, const struct look_settings *settings, const struct undo_plan *plan,
			 struct err *err);
/* No process of a service may be left.  Waits for the disks without a limit: failfastd has the deadline. */
int footprint_undo(json_t *blame, const struct look_settings *settings, const struct undo_plan *plan,
		   struct err *err);
/* Only these things: mount points, and keys of addresses. */
int footprint_remove(const struct strlist *names, struct err *err);
