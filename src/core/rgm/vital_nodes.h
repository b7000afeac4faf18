/* The machines whose loss would end the service of a group, although the group has another node, or does not
 * run there.  The status uses this, because a simulation for each machine would take too long. */
#pragma once
#include "core/rgm/model.h"

/* An array of VitalNode; caller decrefs.  Call deps_index() first. */
json_t *rg_vital_nodes(const struct rgm_rg *rg);
