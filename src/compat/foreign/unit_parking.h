/* Lets a unit park with its node.  It runs in a slice of its own, which pmfd puts behind the gate and the
 * freezer before the unit starts.  That slice is inside the unit's usual one, so the limits of that one stay.
 */
#pragma once
#include "compat/foreign/unit.h"

/* A clause for the administrator; NULL: the unit can park. */
const char *unit_why_unparkable(struct unit *unit);
/* The lines of the drop-in that a unit needs to park, for its section [Service].  Caller frees. */
char *unit_parking_settings(struct unit *unit);
/* Call it before the start.  A unit that cannot park makes the node unparkable, which is no error. */
int unit_prepare_parking(struct unit *unit, const char *job_mode, int64_t end_ms, struct err *err);
/* The same for a unit that runs: systemd may have restarted it in a new cgroup. */
int unit_cover(struct unit *unit, struct err *err);
/* What the unit writes, and does to the kernel, counts as this resource's.  Call it after
 * unit_prepare_parking(), and after each start: only a slice keeps its cgroup. */
void unit_set_owner(struct unit *unit, const char *resource);
/* Call it after the stop. */
void unit_end_parking(struct unit *unit, const char *job_mode, int64_t end_ms);
