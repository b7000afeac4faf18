/* What the agent of a promotable clone stores with the tools of Pacemaker.
 *
 * A transient attribute is a value of its node.  A lasting one belongs to the clone: every instance copies
 * the newest version that it sees into its own values, and onto its disk. */
#pragma once
#include "compat/foreign/clone_state.h"

struct attribute {
	const char *name;
	const char *node; /* NULL: of the cluster, and then it is lasting */
	bool lasting;
};

/* The transient attribute that is the promotion score; caller frees. */
char *attribute_score_name(const char *rs);
/* NULL: it is not set.  Caller frees. */
char *attribute_get(const struct get_resource_reply *clone, const struct attribute *attribute);
/* value NULL: deletes it. */
int attribute_set(const char *rs, const struct attribute *attribute, const char *value, struct err *err);
/* Puts the newest lasting attributes into the values of the edit, and onto the disk. */
int attributes_adopt(struct clone_edit *edit, struct err *err);
/* Removes the lasting attributes from the disk of this node. */
int attributes_forget(const char *rs, struct err *err);
