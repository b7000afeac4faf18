/* cluster database set, switch and restart. */
#include <poll.h>
#include <stdio.h>

#include "api/lib/ask.h"
#include "base/clock.h"
#include "base/file.h"
#include "cmd/common/client.h"
#include "cmd/common/view.h"
#include "cmd/databases/backup.h"
#include "cmd/databases/database.h"
#include "cmd/groups/steps.h"
#include "databases/core/hba.h"
#include "databases/core/settings.h"

#define LOOK_MS	       50
#define PROBE_ROUND_MS 3000 /* in this time the primary notices a new table */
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
		return command_usage(line,
				     "--access is for PostgreSQL; MariaDB has its rules in its accounts");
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
	_cleanup_free_ char *settings = NULL, *access = NULL, *backup_key = NULL;
	_cleanup_(strlist_done) struct strlist words = { 0 };
	struct database db;
	int code, r = database_read(line, "change", &objects, &db);

	r = r ?: database_settings(line, resource_prop(db.config, "Settings")->value, &settings);
	r = r ?: backup_prepare_set(line, &objects, &backup_key);
	r = r ?: database_access(line, db.config->type, &access);
	step_words(&words, "clresource set");
	r = r ?: database_add_peer_login(line, &objects, db.config->type, &words);
	if (r != EXIT_OK)
		return r;
	steps_begin(line);
	if (cmdline_has(line, 's') || cmdline_has(line, 'u'))
		step_property(&words, "Settings", settings);
	if (backup_key)
		step_property(&words, "Backup_key_file", backup_key);
	if (access)
		step_property(&words, "Access_rules", access);
	FOR_ALL(property, line->values['p']) {
		strlist_add(&words, "-p");
		strlist_add(&words, property);
	}
	strlist_add(&words, db.config->name);
	code = steps_end(line, step_run(line, &words));
	return code || cmdline_has(line, OPT_ONLY_PRINT) ? code : await_configured(line, &objects);
}

/* ---- switch and restart ---- */

static bool is_replica(const struct resource_on_node *on)
{
	return streq(instance_value(on, "role"), "replica");
}

static bool is_ready(const struct resource_on_node *on)
{
	return !streq(instance_value(on, "ready"), "no");
}

bool instance_can_take_over(const struct database *db, const struct resource_on_node *on)
{
	return is_replica(on) && is_ready(on) && FIND(db->role->nodes, node, on->node);
}

static bool is_spare(const struct explain_reply *told, const struct resource_on_node *on)
{
	return !told || !(FIND(told->nodes, node, on->node) ?: &no_node_verdict)->has.no_takeover;
}

static bool is_better(const struct explain_reply *told, const struct resource_on_node *on,
		      const struct resource_on_node *best)
{
	if (is_ready(on) == is_ready(best) && is_spare(told, on) != is_spare(told, best))
		return is_spare(told, on);
	if (is_ready(on) != is_ready(best))
		return is_ready(on);
	return strtoll(instance_value(on, "lag_bytes"), NULL, 10) <
	       strtoll(instance_value(best, "lag_bytes"), NULL, 10);
}

/* One that is ready, whose node can take over, with the least lag; NULL: there is none. */
static const struct resource_on_node *best_replica(const struct objects *objects, const struct database *db)
{
	const struct resource_on_node *best = NULL;
	_cleanup_shape_ const struct explain_reply *told = NULL;

	/* Without an answer, the switch itself refuses a wrong choice. */
	(void)ASK_READ("Explain", ju_pack("{ss}", "group", db->role_config->group), explain_reply, &told,
		       NULL);
	FOR_ALL(on, db->instances->nodes) {
		const struct node_status *node = node_find(&objects->status->nodes, on->node);

		if (is_replica(on) && node && !*node->standby && FIND(db->role->nodes, node, on->node) &&
		    (!best || is_better(told, on, best)))
			best = on;
	}
	return best;
}

static const char *primary_value(const struct database *db, const char *name)
{
	return instance_value(FIND(db->instances->nodes, node, db->primary ?: "") ?: &no_resource_on_node,
			      name);
}

static void warn_of_loss(const struct cmdline *line, const struct database *db, const char *step)
{
	if (*primary_value(db, "left_behind"))
		command_note(line, "Warning: by a %s, database %s would lose %s", step, db->config->name,
			     primary_value(db, "left_behind"));
}

int database_step_on_node(const struct cmdline *line, const char *subcommand, const char *node,
			  const char *group)
{
	_cleanup_free_ char *command = xasprintf("clresourcegroup %s -n %s", subcommand, node);
	int code = step_on(line, command, group);

	return code ? EXIT_NUMBER + code : EXIT_OK;
}

/* on NULL: there is no replica. */
static int switch_to(const struct cmdline *line, const struct database *db, const struct resource_on_node *on)
{
	_cleanup_free_ char *what = xasprintf("switch database %s", db->config->name), *why = NULL;
	bool force = cmdline_has(line, OPT_UNFIT);

	if (!on)
		return command_failed(line, EXIT_STATE, what,
				      "it has no replica now; see cluster database status");
	if (db->primary && !is_replica(on))
		why = xasprintf("%s has no replica of it now; see cluster database status", on->node);
	else if (db->primary && !is_ready(on) && !force)
		why = xasprintf(
			"%s is not ready (%s); remove the cause, or use cluster database switch --force",
			on->node, instance_value(on, "obstacle"));
	if (why)
		return command_failed(line, EXIT_STATE, what, why);
	warn_of_loss(line, db, "switch");
	return database_step_on_node(line, force ? "switch --force" : "switch", on->node,
				     db->role_config->group);
}

int database_switch_away(const struct cmdline *line, const struct objects *objects, const struct database *db)
{
	return switch_to(line, db, best_replica(objects, db));
}

int cluster_database_switch(const struct cmdline *line)
{
	_cleanup_(objects_done) struct objects objects = { 0 };
	const char *node = NULL;
	struct database db;
	int r = database_read(line, "switch", &objects, &db);

	if (r == EXIT_OK && !cmdline_has(line, 'n'))
		return database_switch_away(line, &objects, &db);
	r = r ?: database_named_node(line, "switch", &objects, &db, &node);
	if (r != EXIT_OK)
		return r;
	if (!streq(node, db.primary ?: ""))
		return switch_to(line, &db, FIND(db.instances->nodes, node, node));
	(void)printf("%s is the primary already.\n", db.primary);
	return EXIT_OK;
}

static int restart_replicas(const struct cmdline *line, const struct database *db, bool all)
{
	int r = EXIT_OK;

	FOR_ALL(on, db->instances->nodes) {
		if (r == EXIT_OK && all && !is_replica(on) && !streq(on->node, db->primary))
			(void)printf("%s is left out, because it has no replica now.\n", on->node);
		if (r != EXIT_OK || !is_replica(on) || !(all || needs_restart(on)))
			continue;
		r = database_step_on_node(line, "restart", on->node, db->config->group);
		if (r == EXIT_OK && !cmdline_has(line, OPT_ONLY_PRINT))
			r = database_await_replicas(line, on->node);
	}
	return r;
}

/* The primary restarts when it gives up its role.  Replicas can lower a limit only after the primary has. */
int cluster_database_restart(const struct cmdline *line)
{
	_cleanup_(objects_done) struct objects objects = { 0 };
	const struct resource_on_node *next;
	struct database db;
	int64_t noticed_ms = monotonic_ms() + (cmdline_has(line, OPT_ONLY_PRINT) ? 0 : PROBE_ROUND_MS);
	bool stays;
	int r = database_read(line, "restart", &objects, &db);

	if (r == EXIT_OK && !db.primary)
		return command_failed(line, EXIT_STATE, "restart the database",
				      "it has no primary; see cluster database status");
	r = r ?: restart_replicas(line, &db, true);
	if (r != EXIT_OK)
		return r;
	(void)poll(NULL, 0, (int)MAX(noticed_ms - monotonic_ms(), INT64_C(0)));
	r = database_read(line, "restart", &objects, &db);
	if (r != EXIT_OK || !db.primary)
		return r;
	stays = *primary_value(&db, "left_behind") && streq(primary_value(&db, "restart_keeps"), "yes");
	if (stays)
		(void)printf("The primary restarts on %s, because a switch would lose %s.\n", db.primary,
			     primary_value(&db, "left_behind"));
	else
		warn_of_loss(line, &db, "restart");
	next = stays ? NULL : best_replica(&objects, &db);
	r = next && is_ready(next)
		    ? database_step_on_node(line, "switch", next->node, db.role_config->group)
		    : database_step_on_node(line, "restart", db.primary, db.role_config->group);
	if (r != EXIT_OK || cmdline_has(line, OPT_ONLY_PRINT))
		return r;
	return database_await_replicas(line, NULL)
		       ?: database_read(line, "restart", &objects, &db) ?: restart_replicas(line, &db, false);
}
