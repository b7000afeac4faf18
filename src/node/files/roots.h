/* The files of a group on this node. */
#pragma once
#include "base/shapes/cluster.h"
#include "node/files/tree.h"

struct group_tree {
	const struct get_group_reply *group;
	json_t *tree;
	struct strlist roots; /* those that exist */
	struct strlist live;  /* paths whose changes take effect without a reload */
	struct strlist excluded;
	struct omissions omissions;
	json_t *digests; /* by root or image, if a key was given */
};

/* key may be NULL.  answers: see implied.h.  Call group_tree_done() also after an error. */
int group_tree_read(const char *group, const struct pmf_key *key, json_t *answers, struct group_tree *ret,
		    struct err *err);
void group_tree_done(struct group_tree *t);
/* Adds a sentence for each kind of thing that is not compared, or not copied. */
void group_tree_notes(struct group_tree *t, struct strlist *ret);
int too_large(const char *root, struct err *err); /* returns -EFBIG */
/* Before a sync: a root that this node lacks would be removed on all others. */
int need_chosen_roots(const struct group_tree *t, struct err *err);
