/* New groups are created in the order in which an administrator would create them, because Validate methods inspect existing objects: first all
 * groups, empty and unmanaged; then each resource after its dependencies; finally the full tables.  Pure. */
#pragma once
#include "cmd/config/change.h"

/* Appends the steps before the full tables.  Only new groups are considered. */
void stages_of(const struct wanted_tables *wanted, struct wanted_tables *steps);
/* True if a new group with this table is brought online. */
bool stages_group_starts(const json_t *data);
/* Validate methods may need their storage online.  Removes the resources that depend on SUNW.HAStoragePlus from the new groups in wanted that are
 * brought online, and their dependents.  Appends the steps that add them after the start. */
void stages_defer(const struct wanted_tables *wanted, struct wanted_tables *steps);
