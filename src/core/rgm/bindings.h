/* A group whose resource keeps data on its node is bound to that node, and runs nowhere else.
 *
 * The node finds the places (src/node/writes), and has them recorded in SERVICE_TABLE.  A place counts until
 * the table of the group puts it on storage that moves, or names it in Local_files.  So one commit ends a
 * binding, and its undo brings it back. */
#pragma once
#include "core/rgm/model.h"

#define BOUND_KEY "bound." /* the name of a resource follows; the value is a BindingRecord */

/* Its writes can bind its group. */
bool rs_can_bind(const struct rgm_rs *rs);
/* Sets rg->bound from the tables.  Returns whether the node has changed. */
bool binding_load(struct rgm_rg *rg);
/* The new value of the record, with these places on that node; NULL: it needs no change.  Caller frees. */
char *binding_with(const struct rgm_rs *rs, uint32_t node, const struct strlist *places, bool is_named);
/* Removes the places that do not count any more from a copy of SERVICE_TABLE.  Returns whether there were
 * any. */
bool bindings_prune(const struct rgm *rgm, json_t *table);

/* For a group that is bound: the fact and its cure, as one sentence without its end.  Caller frees. */
char *binding_text(const struct rgm_rg *rg);
json_t *binding_json(const struct rgm_rg *rg); /* a GroupBinding; NULL: it is not bound */
/* A group that is bound to this machine; NULL: none.  only_running: it is online or starting. */
const struct rgm_rg *rg_bound_to(const struct rgm *rgm, uint32_t machine, bool only_running);
/* Refuses a Nodelist without the node of the data.  old: may be NULL. */
int binding_check(const struct rgm_rg *old, const struct rgm_rg *rg, struct err *err);
