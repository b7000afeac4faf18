#include "cmd/databases/pooler.h"

#include <stdio.h>

#include "base/clock.h"
#include "cmd/common/view.h"
#include "cmd/databases/operation.h"
#include "cmd/groups/address_check.h"
#include "cmd/groups/steps.h"

#define POOLER_TYPE "PARHELION.pooler"
#define LOOK_MS	    50
#define SERVE_MS    15000

/* ---- a new one ---- */

int pooler_check(const struct cmdline *line, const struct objects *objects,
		 const struct engine_profile *engine)
{
	const char *name = line->operands.v[0], *host = cmdline_get(line, OPT_POOLER);
	_cleanup_free_ char *what = xasprintf("give database %s a pooler", name);
	_cleanup_free_ char *group = xasprintf("%s-pooler-rg", name), *why = NULL;
	struct err err = { 0 };
	struct database_view db;

	if (!host)
		return EXIT_OK;
	if (engine->lacks.pooler)
		return command_usage(line, "%s", engine->lacks.pooler);
	if (strchr(host, ','))
		return command_usage(line, "--pooler takes one host name");
	if (database_find(objects, name, &db) && *database_pooler(&db)->name)
		why = xasprintf("it has one at %s; to replace that, first run: cluster database set "
				"--no-pooler %s",
				pooler_host(&db), name);
	else if (*group_config(objects, group)->name)
		why = xasprintf("there is already a resource group %s", group);
	if (why)
		return command_failed(line, EXIT_EXISTS, what, why);
	if (cmdline_has(line, OPT_ONLY_PRINT) && address_check(host, false, &err) < 0)
		return command_failed(line, EXIT_INVALID, what, err.text);
	return EXIT_OK;
}

void pooler_add_property(const struct cmdline *line, struct strlist *words)
{
	_cleanup_free_ char *pooler = xasprintf("%s-pooler", line->operands.v[0]);

	if (cmdline_has(line, OPT_POOLER))
		step_property(words, "Pooler", pooler);
}

/* Its sessions end when it moves, so it keeps away from the node that is emptied with the primary. */
static int make_group(const struct cmdline *line, const struct pooler_plan *plan, const char *group)
{
	_cleanup_(strlist_done) struct strlist given = { 0 }, nodes = { 0 };
	struct strlist words = { 0 };

	strlist_split(&given, plan->nodes, ",");
	FOR_ALL(node, given)
		if (!streq(node, plan->primary ?: ""))
			strlist_add(&nodes, node);
	if (nodes.n < given.n)
		strlist_add(&nodes, plan->primary);
	step_words(&words, "clresourcegroup create -p Pingpong_interval=60 -p");
	strlist_take(&words, xasprintf("RG_affinities=-%s-rg", plan->database));
	strlist_add(&words, "-n");
	strlist_take(&words, strlist_join(&nodes, ","));
	strlist_add(&words, group);
	return step_run(line, &words);
}

static int make_address(const struct cmdline *line, const struct pooler_plan *plan, const char *group)
{
	struct strlist words = { 0 };

	step_words(&words, "clreslogicalhostname create -g");
	strlist_add(&words, group);
	strlist_add(&words, "-h");
	strlist_add(&words, cmdline_get(line, OPT_POOLER));
	if (plan->route_command)
		step_property(&words, "Routed", "TRUE");
	if (plan->route_command && *plan->route_command)
		step_property(&words, "Route_command", plan->route_command);
	strlist_take(&words, xasprintf("%s-pooler-ip", plan->database));
	return step_run(line, &words);
}

static int make_pooler(const struct cmdline *line, const struct pooler_plan *plan, const char *group)
{
	struct strlist words = { 0 };

	step_words(&words, "clresource create -t " POOLER_TYPE " -g");
	strlist_add(&words, group);
	step_property(&words, "Instances", plan->database);
	strlist_take(&words, xasprintf("%s-pooler", plan->database));
	return step_run(line, &words);
}

int pooler_collect_steps(const struct cmdline *line, const struct objects *objects,
			 const struct pooler_plan *plan)
{
	_cleanup_free_ char *group = xasprintf("%s-pooler-rg", plan->database);
	int code;

	if (!cmdline_has(line, OPT_POOLER))
		return 0;
	code = step_register(line, objects, POOLER_TYPE) ?: make_group(line, plan, group);
	code = code ?: make_address(line, plan, group) ?: make_pooler(line, plan, group);
	if (!code)
		step_online(line, group);
	return code;
}

int pooler_add(const struct cmdline *line, const struct objects *objects, const struct database_view *db)
{
	const struct group_config *group = group_config(objects, db->role_config->group);
	struct pooler_plan plan = { db->config->name, group_prop(group, "Nodelist"), db->primary };

	FOR_ALL(resource, group->resources)
		if (strieq(resource_prop(resource, "Routed")->value, "TRUE"))
			plan.route_command = resource_prop(resource, "Route_command")->value;
	return pooler_collect_steps(line, objects, &plan);
}

/* ---- its removal ---- */

const char *pooler_own_group(const struct database_view *db)
{
	const char *group = database_pooler(db)->group;

	return streq(text_after(group, db->config->name) ?: "", "-pooler-rg") ? group : "";
}

int cluster_database_remove_pooler(const struct cmdline *line)
{
	_cleanup_(objects_done) struct objects objects = { 0 };
	struct database_view db;
	int r = database_read(line, "change", &objects, &db);

	if (r == EXIT_OK && !*database_value(&db, "Pooler"))
		(void)printf("Database %s has no pooler.\n", db.config->name);
	if (r != EXIT_OK || !*database_value(&db, "Pooler"))
		return r;
	if (*database_pooler(&db)->name && !*pooler_own_group(&db))
		return command_failed(
			line, EXIT_STATE, "remove the pooler",
			"it was made by hand; first delete its resource with clresource delete -F");
	steps_collect_deletion(line, &objects, (const char *[]){ pooler_own_group(&db), NULL });
	return steps_end(line, step_on(line, "clresource set -p Pooler=", db.config->name));
}

/* ---- the status ---- */

const char *pooler_host(const struct database_view *db)
{
	FOR_ALL(resource, database_group_config(db, database_pooler(db)->group)->resources)
		if (*stored_property(resource, "HostnameList"))
			return stored_property(resource, "HostnameList");
	return "";
}

static long pooler_port(const struct database_view *db)
{
	return strtol(stored_property(database_pooler(db), "Port_list"), NULL, 10);
}

static const struct resource_status *pooler_status(const struct database_view *db)
{
	const struct resource_config *pooler = database_pooler(db);

	return FIND(database_group(db, pooler->group)->resources, name, pooler->name) ?: &no_resource_status;
}

static const struct resource_on_node *pooler_on_node(const struct database_view *db)
{
	FOR_ALL(on, pooler_status(db)->nodes)
		if (text_after(on->state, "ONLINE") && database_has_member(db, on->node))
			return on;
	return &no_resource_on_node;
}

static const char *pooler_state(const struct database_view *db)
{
	return *pooler_on_node(db)->node ? ju_str(pooler_status(db)->values, "state", "paused") : "offline";
}

/* PgBouncer before 1.22 cannot keep a prepared statement for a client. */
void pooler_add_connection_strings(const struct database_view *db, json_t *strings)
{
	if (!*pooler_host(db))
		return;
	connection_string_add(strings, "libpq", "pooler", "host=%s port=%ld", pooler_host(db),
			      pooler_port(db));
	connection_string_add(strings, "JDBC", "pooler",
			      "jdbc:postgresql://%s:%ld/postgres?prepareThreshold=0", pooler_host(db),
			      pooler_port(db));
}

json_t *pooler_json(const struct database_view *db)
{
	const struct resource_on_node *on = pooler_on_node(db);

	if (!*database_pooler(db)->name)
		return NULL;
	return ju_pack("{ss,ss,sI,ss?,ss,ss}", "resource", database_pooler(db)->name, "host", pooler_host(db),
		       "port", (json_int_t)pooler_port(db), "node", *on->node ? on->node : NULL, "state",
		       pooler_state(db), "message", on->message);
}

void pooler_print_status(const struct database_view *db)
{
	const struct resource_on_node *on = pooler_on_node(db);
	_cleanup_json_ json_t *strings = json_array();
	const json_t *values = pooler_status(db)->values;
	json_t *one;
	size_t i;

	if (!*database_pooler(db)->name && *database_value(db, "Pooler"))
		(void)printf(
			"\nIts pooler %s was deleted.  To finish that: cluster database set --no-pooler %s\n",
			database_value(db, "Pooler"), db->config->name);
	if (!*database_pooler(db)->name)
		return;
	if (*on->node)
		(void)printf("\nPooler on %s: %s.\n", on->node,
			     *on->message ? on->message : "It is starting");
	else
		(void)printf("\nThe pooler is offline; see clresourcegroup explain %s\n",
			     database_pooler(db)->group);
	pooler_add_connection_strings(db, strings);
	json_array_foreach(strings, i, one)
		(void)printf("  %s: %s\n", ju_str(one, "client", ""), ju_str(one, "string", ""));
	if (streq(ju_str(values, "prepares", ""), "no"))
		(void)printf("PgBouncer %s keeps no prepared statements.  Turn them off in the driver; see "
			     "PARHELION.pooler(5).\n",
			     ju_str(values, "version", ""));
}

int pooler_await(const struct cmdline *line)
{
	_cleanup_(objects_done) struct objects objects = { 0 };
	int64_t end_ms = monotonic_ms() + SERVE_MS;
	struct database_view db;
	bool is_ready;

	if (!cmdline_has(line, OPT_POOLER))
		return EXIT_OK;
	do {
		int r = database_read(line, "show", &objects, &db);

		if (r != EXIT_OK)
			return r;
		is_ready = streq(pooler_state(&db), "serving") || !db.primary || database_follows(&db);
	} while (!is_ready && monotonic_ms() < end_ms && database_pause(line, LOOK_MS));
	pooler_print_status(&db);
	return is_ready ? EXIT_OK
			: command_failed(line, EXIT_STATE, "start the pooler",
					 "it is configured, but does not serve; see cluster database status");
}
