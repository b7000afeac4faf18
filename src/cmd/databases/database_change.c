/* cluster database set, switch and restart. */
#include <poll.h>
#include <stdio.h>

#include "base/clock.h"
#include "base/file.h"
#include "base/hba.h"
#include "base/settings.h"
#include "cmd/common/client.h"
#include "cmd/common/view.h"
#include "cmd/databases/database.h"
#include "cmd/groups/steps.h"

#define OPT_ONLY_PRINT '5'
#define LOOK_MS	       50
#define CONFIGURE_MS   10000

int database_settings(const struct cmdline *line, const char *before, char **ret)
{
	_cleanup_json_ json_t *settings = NULL, *given = json_object();
	struct err err = { 0 };

	(void)settings_parse(before, &settings, &err);
	FOR_ALL(assignment, line->values['s'])
		if (!err.code)
			(void)settings_set(given, assignment, &err);
	FOR_ALL(name, line->values['u'])
		if (!err.code && ju_get_nocase(given, name))
			(void)err_set(&err, -1, "%s is both set and removed; leave out -s or -u", name);
		else if (!err.code && json_object_del(settings, name) < 0)
			(void)err_set(&err, -1, "%s is not set; the settings are: %s", name,
				      *before ? before : "none");
	if (err.code)
		return command_failed(line, EXIT_INVALID, "change the settings", err.text);
	(void)json_object_update(settings, given);
	*ret = settings_format(settings);
	return EXIT_OK;
}

int database_access(const struct cmdline *line, const char *type, char **ret)
{
	const char *path = cmdline_get(line, 'a');
	_cleanup_free_ char *text = NULL;
	struct err err = { 0 };

	if (!path)
		return EXIT_OK;
	if (!type_fits(type, "PARHELION.postgresql_replica"))
		return command_usage(line, "--access is for PostgreSQL; MariaDB has its rules in its accounts");
	if (file_read_text(path, HBA_FILE_MAX, &text, &err) == 0 && hba_to_property(text, ret, &err) < 0)
		(void)err_prefix(&err, err.code, "%s", path);
	return err.code ? command_failed(line, EXIT_INVALID, "set the access rules", err.text) : EXIT_OK;
}

static bool needs_restart(const struct resource_on_node *on)
{
	return *instance_value(on, "restart");
}

/* Waits until the running servers have the properties, and says whether that was enough. */
static int await_configured(const struct cmdline *line, struct objects *objects)
{
	_cleanup_shape_ const struct get_resource_reply *now = NULL;
	int64_t end_ms = monotonic_ms() + CONFIGURE_MS;
	bool open = true, restart = false;
	struct database db;
	int r = CLIENT_READ(line, "read the database", "GetResource",
			    ju_pack("{ss}", "resource", line->operands.v[0]), get_resource_reply, &now);

	while (r == EXIT_OK && open && monotonic_ms() < end_ms) {
		(void)poll(NULL, 0, LOOK_MS);
		r = database_read(line, "change", objects, &db);
		if (r != EXIT_OK)
			return r;
		open = restart = false;
		FOR_ALL(on, db.instances->nodes) {
			open |= on->values && strtoll(instance_value(on, "configured"), NULL, 10) < now->seq;
			restart |= needs_restart(on);
		}
	}
	if (restart)
		(void)printf("This needs a restart of the servers: cluster database restart %s\n",
			     line->operands.v[0]);
	return r;
}

int cluster_database_set(const struct cmdline *line)
{
	_cleanup_(objects_done) struct objects objects = { 0 };
	_cleanup_free_ char *settings = NULL, *access = NULL;
	struct strlist words = { 0 };
	struct database db;
	int code, r = database_read(line, "change", &objects, &db);

	r = r ?: database_settings(line, resource_prop(db.config, "Settings")->value, &settings);
	r = r ?: database_access(line, db.config->type, &access);
	if (r != EXIT_OK)
		return r;
	step_words(&words, "clresource set");
	if (cmdline_has(line, 's') || cmdline_has(line, 'u'))
		step_property(&words, "Settings", settings);
	if (access)
		step_property(&words, "Access_rules", access);
	FOR_ALL(property, line->values['p']) {
		strlist_add(&words, "-p");
		strlist_add(&words, property);
	}
	strlist_add(&words, db.config->name);
	code = step_run(line, &words);
	return code || cmdline_has(line, OPT_ONLY_PRINT) ? EXIT_NUMBER + code
							 : await_configured(line, &objects);
}

/* ---- switch and restart ---- */

static bool is_replica(const struct resource_on_node *on)
{
	return streq(instance_value(on, "role"), "replica");
}

/* The replica with the least lag; NULL: there is none. */
static const char *best_replica(const struct objects *objects, const struct database *db)
{
	const struct resource_on_node *best = NULL;

	FOR_ALL(on, db->instances->nodes) {
		const struct node_status *node = node_find(&objects->status->nodes, on->node);

		if (is_replica(on) && node && !*node->standby &&
		    (!best || strtoll(instance_value(on, "lag_bytes"), NULL, 10) <
				      strtoll(instance_value(best, "lag_bytes"), NULL, 10)))
			best = on;
	}
	return best ? best->node : NULL;
}

static int on_node(const struct cmdline *line, const char *subcommand, const char *node, const char *group)
{
	_cleanup_free_ char *command = xasprintf("clresourcegroup %s -n %s", subcommand, node);
	int code = step_on(line, command, group);

	return code ? EXIT_NUMBER + code : EXIT_OK;
}

int cluster_database_switch(const struct cmdline *line)
{
	_cleanup_(objects_done) struct objects objects = { 0 };
	_cleanup_free_ char *what = xasprintf("switch database %s", line->operands.v[0]), *why = NULL;
	const struct resource_on_node *on;
	const struct node_status *named;
	const char *node;
	struct database db;
	int r = database_read(line, "switch", &objects, &db);

	if (r != EXIT_OK)
		return r;
	node = cmdline_get(line, 'n') ?: best_replica(&objects, &db);
	if (!node)
		return command_failed(line, EXIT_STATE, what,
				      "it has no replica now; see cluster database status");
	named = node_find(&objects.status->nodes, node);
	on = named ? FIND(db.instances->nodes, node, named->name) : NULL;
	if (on && db.primary && streq(on->node, db.primary)) {
		(void)printf("%s is the primary already.\n", db.primary);
		return EXIT_OK;
	}
	why = on ? xasprintf("%s has no replica of it now; see cluster database status", node)
		 : xasprintf("%s is none of its nodes: %s", node,
			     group_prop(group_config(&objects, db.config->group), "Nodelist"));
	if (!on || (db.primary && !is_replica(on)))
		return command_failed(line, on ? EXIT_STATE : EXIT_NO_OBJECT, what, why);
	return on_node(line, cmdline_has(line, OPT_UNFIT) ? "switch --force" : "switch", on->node,
		       db.role_config->group);
}

static int restart_replicas(const struct cmdline *line, const struct database *db, bool all)
{
	int r = EXIT_OK;

	FOR_ALL(on, db->instances->nodes) {
		if (r == EXIT_OK && all && !is_replica(on) && !streq(on->node, db->primary))
			(void)printf("%s is left out, because it has no replica now.\n", on->node);
		if (r != EXIT_OK || !is_replica(on) || !(all || needs_restart(on)))
			continue;
		r = on_node(line, "restart", on->node, db->config->group);
		if (r == EXIT_OK && !cmdline_has(line, OPT_ONLY_PRINT))
			r = database_await_replicas(line, on->node);
	}
	return r;
}

/* The primary restarts when it gives up its role.  Replicas can lower a limit only after the primary has. */
int cluster_database_restart(const struct cmdline *line)
{
	_cleanup_(objects_done) struct objects objects = { 0 };
	const char *next;
	struct database db;
	int r = database_read(line, "restart", &objects, &db);

	if (r == EXIT_OK && !db.primary)
		return command_failed(line, EXIT_STATE, "restart the database",
				      "it has no primary; see cluster database status");
	r = r ?: restart_replicas(line, &db, true) ?: database_read(line, "restart", &objects, &db);
	if (r != EXIT_OK || !db.primary)
		return r;
	next = best_replica(&objects, &db);
	r = on_node(line, next ? "switch" : "restart", next ?: db.primary, db.role_config->group);
	if (r != EXIT_OK || cmdline_has(line, OPT_ONLY_PRINT))
		return r;
	return database_await_replicas(line, NULL)
		       ?: database_read(line, "restart", &objects, &db) ?: restart_replicas(line, &db, false);
}
