/* The options --pooler and --no-pooler, and the pooler in the status. */
#pragma once
#include "cmd/databases/database.h"

enum { OPT_POOLER = 'O', OPT_NO_POOLER = 'N' };

struct pooler_plan {
	const char *database;
	const char *nodes, *primary; /* the Nodelist of the database; the node that comes last, or NULL */
	const char *route_command;   /* NULL: the address is not routed */
};

/* The next five do nothing without the option --pooler. */
int pooler_check(const struct cmdline *line, const struct objects *objects,
		 const struct engine_profile *engine);
void pooler_add_property(const struct cmdline *line,
			 struct strlist *words); /* to the step for the instances */
/* The steps after that one.  Returns the exit code of their command. */
int pooler_collect_steps(const struct cmdline *line, const struct objects *objects,
			 const struct pooler_plan *plan);
/* The same for a database that exists. */
int pooler_add(const struct cmdline *line, const struct objects *objects, const struct database_view *db);
/* Waits until the new pooler serves, and prints where it is. */
int pooler_await(const struct cmdline *line);

const char *pooler_own_group(const struct database_view *db); /* "": none, or one that was made by hand */
const char *pooler_host(const struct database_view *db);      /* "": it has no pooler */
void pooler_add_connection_strings(const struct database_view *db, json_t *strings);
json_t *pooler_json(const struct database_view *db); /* NULL: it has none; caller decrefs */
void pooler_print_status(const struct database_view *db);

int cluster_database_remove_pooler(const struct cmdline *line);
