/* What a bundle changes on this node. */
#pragma once
#include "node/files/tree.h"

struct comparison {
	const struct file_bundle *wanted;
	const struct file_bundle *last; /* that this node has installed; NULL: none */
	json_t *present;		/* the tree of this node */
};

/* Reads `present`; the caller decrefs it. */
int comparison_read(struct comparison *c, struct err *err);
/* The paths that differ, parents first.  Caller frees the list. */
void changed_paths(const struct comparison *c, struct strlist *ret);
/* "is added", "gets another content" ... */
const char *change_text(const struct comparison *c, const char *path);
/* Before a sync: must its user decide about this path? */
bool needs_force(const struct comparison *c, const char *path);
/* Afterwards: must the path stay as it is? */
bool is_later_edit(const struct comparison *c, const char *path);
