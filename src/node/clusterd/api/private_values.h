/* Commands and extension properties may contain passwords.  These functions take them out of a reply, for a
 * caller without a role (restrict_output).  Pure. */
#pragma once
#include "core/rgm/rgm.h"

/* These take over the JSON, which may be NULL, and return it without such values.  A ResourceConfig or the
 * reply of GetResource; a GroupConfig; a TableEntry of a snapshot. */
json_t *resource_without_private(json_t *resource);
json_t *group_without_private(json_t *group);
json_t *table_without_private(const struct rgm *rgm, json_t *entry);
/* The table has the properties of resources. */
bool table_is_private(const char *table);
