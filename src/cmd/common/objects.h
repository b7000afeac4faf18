/* Resource types, groups and resources as clusterd reports them, and the selection of those that a command line names.  Borrowed values live as long
 * as the struct objects. */
#pragma once
#include <jansson.h>

#include "cmd/common/options.h"

struct objects { json_t *config, *status; };    /* the replies of Config and Status */

/* EXIT_OK, or the exit code after an error message. */
int  objects_read(const struct cmdline *line, struct objects *ret);
void objects_done(struct objects *objects);

json_t *objects_types(const struct objects *objects);           /* borrowed; NULL: none */
json_t *objects_groups(const struct objects *objects);
json_t *objects_resources(const struct objects *objects);       /* of all groups; caller decrefs */
const json_t *object_find(const json_t *array, const char *name);
const json_t *group_status(const struct objects *objects, const char *group);
const json_t *resource_status(const struct objects *objects, const char *resource);
/* The nodes where it is online or coming online; caller decrefs. */
json_t *group_masters(const struct objects *objects, const char *group);
const char *group_prop(const json_t *group, const char *name);          /* "" when there is none */
bool group_is_suspended(const json_t *group);
/* A property by its name in any case; NULL: there is none. */
const json_t *resource_prop(const json_t *resource, const char *name);
/* Is the resource enabled, or monitored, on that node, or on all nodes?  what: "enabled", "monitored". */
bool resource_is_on(const json_t *resource, const char *what, const char *node);
bool resource_is_on_everywhere(const json_t *resource, const char *what);
json_t *resource_off_nodes(const json_t *resource, const char *what);  /* borrowed; NULL: none */
/* "nfs" and "SUNW.nfs" fit SUNW.nfs:3.2. */
bool type_fits(const char *type, const char *asked);
/* True if one of the types matches. */
bool type_fits_any(const char *type, const struct strlist *asked);

/* The nodes given with -letter, by name.  Returns EXIT_OK, or the exit code after an error message. */
int nodes_given(const struct cmdline *line, const struct objects *objects, char letter, struct strlist *ret);
/* The same for a Nodelist in -n: it may name containers that the cluster does not know yet. */
int node_list_given(const struct cmdline *line, const struct objects *objects, struct strlist *ret);
/* Options common to all listings: they select among the objects that the operands name. */
struct filter {
	struct strlist nodes, states, types, groups, resources;
};
int  filter_read(const struct cmdline *line, const struct objects *objects, struct filter *ret);
void filter_done(struct filter *filter);
bool filter_group(const struct filter *filter, const struct objects *objects, const json_t *group);
bool filter_resource(const struct filter *filter, const struct objects *objects, const json_t *resource);

/* ---- what depends on what ---- */

extern const char *const dependency_lists[];    /* ends with NULL */
bool depends_on(const json_t *resource, const char *name);
/* Adds the resources that these depend on, directly or not; with users: the resources that depend on these. */
void resources_add_related(const json_t *all, bool users, struct strlist *names);
/* Sorts them so that each follows the resources it depends on; with users_first: precedes them. */
void resources_sort(const json_t *all, bool users_first, struct strlist *names);

/* The part of Status about a group or resource, for these nodes only (none: all nodes); caller decrefs. */
json_t *on_nodes(const json_t *status, const struct strlist *nodes);
