/* New groups are created in the order in which an administrator would create them, because Validate methods inspect existing objects: first all
 * groups, empty and unmanaged; then each resource after its dependencies; finally the full tables.  Pure. */
#pragma once
#include <jansson.h>
#include <stdbool.h>

/* wanted: array of {"table","data",...}; only new groups ("there": false) are considered.  Returns the steps before the full tables as an array of
 * {"table","data"}; caller decrefs. */
json_t *stages_of(const json_t *wanted);
/* True if a new group with this table is brought online. */
bool stages_group_starts(const json_t *data);
/* Validate methods may need their storage online.  Removes the resources that depend on SUNW.HAStoragePlus from the new groups in wanted that are
 * brought online, and their dependents.  Returns the steps that add them after the start; caller decrefs. */
json_t *stages_defer(json_t *wanted);
