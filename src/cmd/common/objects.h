/* Resource types, groups and resources as clusterd reports them, and the selection of those that a command line names.  Borrowed values live as long
 * as the struct objects. */
#pragma once
#include "base/dependency.h"
#include "base/shapes/cluster.h"
#include "cmd/common/by_name.h"
#include "cmd/common/options.h"
#include "cmd/common/print.h"

struct objects {
	const struct config_reply *config;
	const struct status_reply *status;
	struct name_index group_configs, group_states, resource_configs, resource_states;
};

/* EXIT_OK, or the exit code after an error message. */
int  objects_read(const struct cmdline *line, struct objects *ret);
int  objects_read_config(const struct cmdline *line, struct objects *ret);      /* the status stays empty */
void objects_done(struct objects *objects);
/* Of replies that the caller keeps; objects_unindex() frees the rest. */
struct objects objects_index(const struct config_reply *config, const struct status_reply *status);
void objects_unindex(struct objects *objects);

struct resource_config_list objects_resources(const struct objects *objects);   /* of all groups; for _cleanup_list_ */
/* These give an empty record if there is none. */
const struct group_config *group_config(const struct objects *objects, const char *group);
const struct group_status *group_status(const struct objects *objects, const char *group);
const struct resource_config *resource_config(const struct objects *objects, const char *resource);
const struct resource_status *resource_status(const struct objects *objects, const char *resource);
const struct property *resource_prop(const struct resource_config *resource, const char *name);         /* the name in any case */

/* Appends the nodes where it is online or coming online. */
void group_masters(const struct objects *objects, const char *group, struct strlist *ret);
bool group_has_standbys(const struct group_config *group);
bool group_is_scalable(const struct group_config *group);
const char *group_prop(const struct group_config *group, const char *name);     /* "" when there is none */
bool group_is_suspended(const struct group_config *group);
/* Is the resource enabled (with monitor: monitored) on that node, or on all nodes? */
bool resource_is_on(const struct resource_config *resource, bool monitor, const char *node);
bool resource_is_on_everywhere(const struct resource_config *resource, bool monitor);
/* "nfs" and "SUNW.nfs" fit SUNW.nfs:3.2. */
bool type_fits(const char *type, const char *asked);
size_t types_fitting(const struct objects *objects, const char *asked);         /* the number of registered ones */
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
bool filter_group(const struct filter *filter, const struct objects *objects, const struct group_config *group);
bool filter_resource(const struct filter *filter, const struct objects *objects, const struct resource_config *resource);

/* ---- what depends on what ---- */

/* Adds the resources that these depend on, directly or not; with users: the resources that depend on these. */
void resources_add_related(const struct resource_config_list *all, bool users, struct strlist *names);
/* Sorts them so that each follows the resources it depends on; with users_first: precedes them. */
void resources_sort(const struct resource_config_list *all, bool users_first, struct strlist *names);

/* ---- lists ---- */

#define PRINT_LIST_JSON(list) ({ _cleanup_json_ json_t *json_ = LIST_JSON(list); print_json(json_); })
/* Removes the items for which the condition is true from a list of one's own. */
#define LIST_DROP(item, list, condition) \
	do { \
		(list).n = 0; \
		FOR_ALL(item, list) \
			if (!(condition)) \
				(list).v[(list).n++] = item; \
		if ((list).v) \
			(list).v[(list).n] = NULL; \
	} while (0)

/* The part of Status about a group or resource, for these nodes only (none: all nodes); caller decrefs. */
json_t *on_nodes(const json_t *status, const struct strlist *nodes);
