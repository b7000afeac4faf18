/* Keeps a unit off this node while the cluster runs it on another one.  The unit wants a service, its guard,
 * which asks the cluster and leaves its answer in files that the unit's drop-in tests. */
#pragma once
#include "api/dsdl/handle.h"
#include "compat/foreign/unit.h"

/* Writes the drop-in and the guard, and reloads systemd unless they are in effect already. */
int unit_prepare(struct unit *unit, const struct method *m, struct err *err);
/* Removes them. */
int unit_unprepare(struct unit *unit, const struct method *m, struct err *err);
/* While it is set, systemd starts the unit without the guard, so an outage does not wait for that. */
int unit_guard_bypass(const struct method *m, bool is_set, struct err *err);
/* Starts the guard of a unit that runs already. */
int unit_guard_start(struct unit *unit, const struct method *m, struct err *err);
/* The main() of the guard. */
int unit_guard_main(int argc, char **argv);
