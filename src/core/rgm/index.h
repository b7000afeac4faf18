/* What follows from the tables of all groups together: pointers to targets, components, data.
 *
 * Most groups stand alone: they name no other group, none names them, and no part of the node looks for their
 * kind of resource.  A change of such a group costs the same, however many groups there are. */
#pragma once
#include "core/rgm/model.h"

/* Needs an index.  True for NULL. */
bool rg_stands_alone(const struct rgm_rg *rg);
/* A group has come, gone (rg NULL) or got a new table.  was_alone: before that. */
void index_follow(struct rgm *rgm, bool was_alone, struct rgm_rg *rg);
/* The groups that do not stand alone, by name.  Ends with NULL; valid until a table changes. */
struct rgm_rg *const *rgm_special_groups(const struct rgm *rgm);
/* NOLINTBEGIN(bugprone-macro-parentheses): rg is the name of a variable */
#define FOR_EACH_SPECIAL(rg, rgm) \
	for (struct rgm_rg *const *rg##_at = rgm_special_groups(rgm), *rg; (rg = *rg##_at); rg##_at++)
/* NOLINTEND(bugprone-macro-parentheses) */
