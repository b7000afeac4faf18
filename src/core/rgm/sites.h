/* Sites: nodes that may fail together.  A container is in the site of its machine. */
#pragma once
#include "core/rgm/model.h"

/* How many of these nodes are in the site of the node `id`; 0 if it has none. */
int site_count(const struct rgm *rgm, uint32_t id, nodeset nodes);
/* The node whose site a failover group prefers: where it was last online.  Empty: it prefers none. */
nodeset rg_home(const struct rgm_rg *rg);
/* Does the property Site keep the group off this node? */
bool rg_is_kept_off(const struct rgm_rg *rg, uint32_t id);

int site_check_group(const struct rgm_rg *rg, struct err *err); /* of a changed group */
/* With this table, would each group with the property Site still have a node? */
int site_check_nodes(const struct rgm *rgm, const json_t *infrastructure, struct err *err);
