/* Parses the elements of dependency lists (Resource_dependencies and its like): NAME[{SCOPE}][@NODE].  Pure. */
#pragma once
#include "base/buf.h"

extern const char *const dependency_lists[];    /* the names of the four properties; ends with NULL */

struct dependency {
	char *name;             /* the resource */
	char *scope;            /* LOCAL_NODE, ANY_NODE, FROM_RG_AFFINITIES; NULL: none is given */
	char *node;             /* name or id; the dependency holds on this node only.  NULL: on all nodes */
};

/* False: the text does not have this form, and *ret is empty.  Does not check whether the resource, the scope and the node exist. */
bool dependency_parse(const char *text, struct dependency *ret);
void dependency_done(struct dependency *dependency);
/* Appends the names of all resources in a list, which has commas between its elements.  Skips elements that cannot be parsed. */
void dependency_names(const char *list, struct strlist *ret);
/* Appends only the names of the dependencies that hold on one node, given by its name and its id.  An empty name means all nodes. */
void dependency_names_on(const char *list, const char *node, unsigned id, struct strlist *ret);
