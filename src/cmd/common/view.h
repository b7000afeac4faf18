/* The data of listings: the reply of Status, and the infrastructure table where needed.  Borrowed values live as long as the view. */
#pragma once
#include <jansson.h>

#include "cmd/common/options.h"

struct view {
	json_t *status;
	json_t *table;          /* key -> value; NULL when it was not asked for */
	json_t *config;         /* the reply of Config; NULL when it was not asked for */
};

/* EXIT_OK, or the exit code after an error message. */
int  view_read(const struct cmdline *line, bool with_table, struct view *ret);
int  view_read_table(const struct cmdline *line, struct view *view);
int  view_read_config(const struct cmdline *line, struct view *view);
void view_done(struct view *view);
/* Prints warnings to standard error: this node is not a member, install mode, quarantined nodes. */
void view_notes(const struct cmdline *line, const struct view *view);
/* Appends reminders of states that an administrator has set, such as standby. */
void view_notices(const struct view *view, struct strlist *ret);

/* Machines, then containers.  status: the reply of Status.  Caller decrefs. */
json_t *status_all_nodes(const json_t *status);
/* One of these by its name, or a machine by its id; borrowed; NULL: none. */
const json_t *status_find_node(const json_t *status, const char *name);
json_t *view_nodes(const struct view *view);            /* borrowed; NULL: none */
json_t *view_devices(const struct view *view);          /* quorum devices */
json_t *view_disks(const struct view *view);            /* shared disks */
const json_t *view_public_adapter(const struct view *view, const char *node, const char *adapter);      /* NULL: it is not a public one */
bool view_has_other_public(const struct view *view, const char *node, const char *adapter);             /* one that works */
/* Finds an object by name, a node also by its id; NULL: there is none. */
const json_t *view_find(const json_t *objects, const char *name);

/* The objects that the operands name (none or "+": all) as an array; caller decrefs.  Prints an error for each missing one; *ret_code is then
 * EXIT_NO_OBJECT, else EXIT_OK. */
json_t *view_pick(const struct cmdline *line, const json_t *objects, const char *kind, int *ret_code);

/* The same for changes: only the names. */
int view_pick_names(const struct cmdline *line, const json_t *objects, const char *kind, struct strlist *ret);

char *names_joined(const json_t *array, const char *sep);       /* array of strings, or of objects with a name; caller frees */
bool  names_have(const json_t *array, const char *name);
/* Votes that count now, also from an older clusterd that does not report them. */
int64_t node_votes_present(const json_t *node);
const char *node_status(const json_t *node);            /* "Online", "Offline" */
/* One line of details for -v; caller frees. */
char *node_story(const json_t *node);
char *device_story(const json_t *device);
