/* What a bundle changes on this node.  Each path has three versions: that of the node, that of the bundle,
 * and the last common one, which is in the bundle that the node has installed before. */
#pragma once
#include "node/files/tree.h"

struct comparison {
	const struct file_bundle *wanted;
	const struct file_bundle *last; /* that this node has installed; NULL: none */
	json_t *present;		/* the tree of this node */
	bool is_unasked;		/* this node is in wanted->unasked */
};

/* Reads `present`; the caller decrefs it. */
int comparison_read(struct comparison *c, struct err *err);
/* Lists the paths that differ, parents first.  Unless the bundle is forced, paths that only this node has
 * changed go to ret_staying.  All other paths go to ret.  Caller frees the lists. */
void changed_paths(const struct comparison *c, struct strlist *ret, struct strlist *ret_staying);
/* Lists the paths that differ from the bundle, and are too large to be copied. */
void large_paths(const struct comparison *c, struct strlist *ret);
/* "is added", "gets another content" ... */
const char *change_text(const struct comparison *c, const char *path);
/* Before a sync: must its user decide about this path? */
bool needs_force(const struct comparison *c, const char *path);
/* For a path that differs: does this node have the older version? */
bool is_older(const struct comparison *c, const char *path);
/* Afterwards: must the path stay as it is? */
bool is_later_edit(const struct comparison *c, const char *path);

/* For a node that has missed c->wanted: merges the changes of that bundle into the entries of `own`, which
 * are c->present.  -ECANCELED: both have changed a path, and `own` is not forced. */
int merge_missed(const struct comparison *c, const struct file_bundle *own, struct err *err);
/* The paths of `own` that are not as in `last`, without large ones. */
void edited_paths(const struct file_bundle *own, const struct file_bundle *last, struct strlist *ret);
/* The roots of `own` in which a path is not as in `last`. */
void edited_roots(const struct file_bundle *own, const struct file_bundle *last, struct strlist *ret);
