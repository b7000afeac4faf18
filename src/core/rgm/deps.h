/* Dependencies between resources.  Private to the resource group manager and src/core/ops. */
#pragma once
#include "core/rgm/model.h"

enum dep_kind dep_list_kind(const char *prop);          /* DEP_NONE: the property is not a list of dependencies */
void deps_read(struct rgm_rs *rs);
void deps_done(struct rgm_rs *rs);
void deps_index(const struct rgm *rgm);                 /* call it before you follow a pointer to a target; index.c */
bool dep_applies(const struct rgm *rgm, const struct rs_dep *dep, uint32_t node);
/* The kind of dependency that rs has on `other` on this node.  The first function ignores implicit dependencies. */
enum dep_kind rs_dep_declared(const struct rgm_rs *rs, const struct rgm_rs *other);
enum dep_kind rs_dep_kind(const struct rgm_rs *rs, const struct rgm_rs *other);
/* The same for a start: ignores the implicit dependency on an address that is disabled on this node. */
enum dep_kind rs_dep_to_start(const struct rgm_rs *rs, const struct rgm_rs *other);
nodeset dep_nodes(const struct rgm_rs *rs, const struct rs_dep *dep, uint32_t node);
nodeset dep_scope(const struct rgm_rs *rs, const struct rs_dep *dep, uint32_t node);      /* also contains nodes that are down */
bool dep_met(const struct rgm_rs *rs, const struct rs_dep *dep, uint32_t node);
/* Must the start wait for resources of other groups, by a dependency of this kind or a stronger one? */
bool deps_hold_start(const struct rgm_rs *rs, uint32_t node, enum dep_kind least);
/* The resource that must stop first, on node *ret_at, before rs may stop on `node`.  *ret_at may be a lost node.  NULL: no need to wait. */
const struct rgm_rs *rs_stops_after(const struct rgm_rs *rs, uint32_t node, bool restart, uint32_t *ret_at);
/* The dependency, in the same group or another one, that the start on that node waits for; NULL: none. */
const struct rs_dep *rs_waits_for(const struct rgm_rs *rs, uint32_t node);
bool rs_announces_start(const struct rgm_rs *rs);
bool rs_announces_stop(const struct rgm_rs *rs);
