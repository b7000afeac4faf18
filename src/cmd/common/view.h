/* The data of listings: the reply of Status, and the infrastructure table where needed.  Borrowed values live as long as the view. */
#pragma once
#include "cmd/common/options.h"
#include "observe/events/status.h"

struct view {
	const struct status_reply *status;
	json_t *table;                          /* key -> value; NULL when it was not asked for */
	const struct config_reply *config;      /* NULL when it was not asked for */
};

/* EXIT_OK, or the exit code after an error message. */
int  view_read(const struct cmdline *line, bool with_table, struct view *ret);
int  view_read_table(const struct cmdline *line, struct view *view);
int  view_read_config(const struct cmdline *line, struct view *view);
void view_done(struct view *view);
/* Prints warnings to standard error: the state is not current, install mode, quarantined nodes. */
void view_notes(const struct cmdline *line, const struct view *view);
/* Appends reminders of states that an administrator has set, such as standby. */
void view_notices(const struct view *view, struct strlist *ret);

/* A machine or a container by its name, or a machine by its id.  name is NULL if there is none. */
struct any_node { const char *name, *state; bool member; };
struct any_node status_find_node(const struct status_reply *status, const char *name);
/* By name or id; NULL: there is none. */
const struct node_status *node_find(const struct node_status_list *nodes, const char *name);
const struct adapter_status *view_public_adapter(const struct view *view, const char *node, const char *adapter);       /* NULL: it is none */
bool view_has_other_public(const struct view *view, const char *node, const char *adapter);             /* one that works */

/* The records of a list that the operands name (none or "+": all), as a list of the same type for _cleanup_list_.  kind "node": also by id.  Prints
 * an error for each missing one; *ret_code is then EXIT_NO_OBJECT, else EXIT_OK. */
#define VIEW_PICK(line, list, kind, ret_code) \
	({ typeof(list) all_ = (list); size_t n_; const void **v_ = view_pick(line, all_.v, NAME_OFFSET(all_), kind, &n_, ret_code); \
	   (typeof((void)0, all_)) { (void *)v_, n_ }; })
/* The same for changes: appends the names to a strlist, and returns the code. */
#define VIEW_PICK_NAMES(line, list, kind, ret) view_pick_names(line, (list).v, NAME_OFFSET(list), kind, ret)
/* The names of the records of a list; caller frees. */
#define NAMES_JOINED(list, sep) names_joined((list).v, NAME_OFFSET(list), sep)

#define NAME_OFFSET(list) offsetof(typeof(**(list).v), name)
const void **view_pick(const struct cmdline *line, const void *items, size_t name_offset, const char *kind, size_t *ret_n, int *ret_code);
int   view_pick_names(const struct cmdline *line, const void *items, size_t name_offset, const char *kind, struct strlist *ret);
char *names_joined(const void *items, size_t name_offset, const char *sep);

const char *node_status(const struct node_status *node);                /* "Online", "Offline" */
/* One line of details for -v; caller frees. */
char *node_story(const struct node_status *node);
char *device_story(const struct device_status *device);
