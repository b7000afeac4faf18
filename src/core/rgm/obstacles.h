/* Known reasons why a group would not serve on a node, although it may start there.  After a failure the
 * cluster still tries such a node, because it is better than none.  But no forecast counts on it: the status,
 * standby, evacuate, switches and simulations all ask here. */
#pragma once
#include "core/rgm/model.h"

/* REASON_NONE, or a reason with its sentence in `why`, of WHY_NOT_SIZE.  gone: nodes that count as failed. */
enum reason_kind rg_obstacle(const struct rgm_rg *rg, uint32_t id, nodeset gone, char *why);
/* The same for any group.  It is no obstacle, because it must not hide a reason that rules the node out. */
enum reason_kind node_is_impaired(const struct rgm *rgm, uint32_t id, char *why);
