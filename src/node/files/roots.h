/* The files of a group on this node. */
#pragma once
#include "base/shapes/cluster.h"
#include "node/files/tree.h"

struct group_tree {
	const struct get_group_reply *group;
	json_t *tree;
	struct strlist roots; /* those that exist */
	json_t *digests;      /* by root, if a key was given */
};

/* A root that the user has not chosen is left out if it is too large.  key may be NULL.  Call
 * group_tree_done() also after an error. */
int group_tree_read(const char *group, const struct pmf_key *key, struct group_tree *ret, struct err *err);
void group_tree_done(struct group_tree *t);
