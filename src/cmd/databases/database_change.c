/* cluster database set, switch and restart. */
#include <poll.h>
#include <stdio.h>

#include "api/lib/ask.h"
#include "base/clock.h"
#include "base/file.h"
#include "cmd/common/client.h"
#include "cmd/common/view.h"
#include "cmd/databases/backup.h"
#include "cmd/databases/operation.h"
#include "cmd/databases/pooler.h"
#include "cmd/groups/steps.h"
#include "databases/engines/postgresql/hba.h"

#define LOOK_MS	     50
#define CONFIGURE_MS 10000

int database_access(const struct cmdline *line, const struct engine_profile *engine, char **ret)
{
	const char *path = cmdline_get(line, 'a');
	_cleanup_free_ char *text = NULL;
	struct err err = { 0 };

	if (!path)
		return EXIT_OK;
	if (engine->lacks.access_rules)
		return command_usage(line, "%s", engine->lacks.access_rules);
	if (file_read_text(path, HBA_FILE_MAX, &text, &err) == 0 && hba_to_property(text, ret, &err) < 0)
		(void)err_prefix(&err, err.code, "%s", path);
	return err.code ? command_failed(line, EXIT_INVALID, "set the access rules", err.text) : EXIT_OK;
}

/* Waits until the running servers have the properties, and says whether that was enough. */
static int await_configured(const struct cmdline *line, struct objects *objects)
{
	_cleanup_shape_ const struct get_resource_reply *now = NULL;
	int64_t end_ms = monotonic_ms() + CONFIGURE_MS;
	bool open = true, restart = false;
	struct database_view db;
	int r = CLIENT_READ(line, "read the database", "GetResource",
			    ju_pack("{ss}", "resource", line->operands.v[0]), get_resource_reply, &now);

	while (r == EXIT_OK && open && monotonic_ms() < end_ms) {
		(void)poll(NULL, 0, LOOK_MS);
		r = database_read(line, "change", objects, &db);
		if (r != EXIT_OK)
			return r;
		open = restart = false;
		FOR_ALL(on, db.instances->nodes) {
			const struct instance_report report = report_read(on->values);

			open |= on->values && (int64_t)report.configured.n < now->seq;
			restart |= report.restart;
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
	_cleanup_free_ char *settings = NULL, *files = NULL, *access = NULL, *backup_key = NULL;
	_cleanup_(strlist_done) struct strlist words = { 0 };
	struct database_view db;
	int code, r = database_read(line, "change", &objects, &db);

	r = r ?: pooler_check(line, &objects, database_engine(&db));
	r = r ?: database_settings(line, &objects, db.config, &settings, &files);
	r = r ?: backup_prepare_set(line, &backup_key);
	r = r ?: database_access(line, database_engine(&db), &access);
	step_words(&words, "clresource set");
	r = r ?: database_add_peer_login(line, database_engine(&db), &words);
	r = r ?: backup_add_passphrase(line, &words);
	if (r != EXIT_OK)
		return r;
	steps_begin(line);
	if (cmdline_has(line, 's') || cmdline_has(line, 'u') || files)
		step_property(&words, "Settings", settings);
	if (files)
		step_property(&words, "Setting_files", files);
	if (backup_key)
		step_property(&words, "Backup_key_file", backup_key);
	if (access)
		step_property(&words, "Access_rules", access);
	pooler_add_property(line, &words);
	FOR_ALL(property, line->values['p']) {
		strlist_add(&words, "-p");
		strlist_add(&words, property);
	}
	strlist_add(&words, db.config->name);
	code = steps_end(line, step_run(line, &words) ?: pooler_add(line, &objects, &db));
	return code || cmdline_has(line, OPT_ONLY_PRINT) ? code : await_configured(line, &objects) ?: pooler_await(line);
}

/* ---- switch and restart ---- */

static const char *best_replica(const struct database_view *db)
{
	_cleanup_shape_ const struct explain_reply *told = NULL;

	/* Without an answer, the switch itself refuses a wrong choice. */
	(void)ASK_READ("Explain", ju_pack("{ss}", "group", db->role_config->group), explain_reply, &told,
		       NULL);
	return database_best_replica(db, told ?: &no_explain_reply);
}

/* node NULL: there is no replica. */
static int switch_to(const struct cmdline *line, const struct database_view *db, const char *node)
{
	_cleanup_free_ char *what = xasprintf("switch database %s", db->config->name), *why = NULL,
			    *command = NULL, *guests = database_describe_guests(db);
	const struct instance_report next = database_report(db, node),
				     primary = database_report(db, db->primary);
	bool force = cmdline_has(line, OPT_UNFIT);
	int code;

	if (!node)
		return command_failed(line, EXIT_STATE, what,
				      "it has no replica now; see cluster database status");
	if (db->primary && next.role != INSTANCE_REPLICA)
		why = xasprintf("%s has no replica of it now; see cluster database status", node);
	else if (db->primary && next.ready == SAID_NO && !force)
		why = xasprintf(
			"%s is not ready (%s); remove the cause, or use cluster database switch --force",
			node, next.obstacle);
	why = why ?: why_stays(primary.stays, primary.left_behind, db->config->name);
	if (why)
		return command_failed(line, EXIT_STATE, what, why);
	if (*primary.left_behind)
		command_note(line, "Warning: by a switch, database %s would lose %s", db->config->name,
			     primary.left_behind);
	if (next.certificate == EXPIRY_PAST)
		command_note(line,
			     "Warning: the certificate of %s has expired, so clients that verify it cannot "
			     "connect",
			     node);
	if (db->primary && group_is_unfit_on(database_group(db, db->config->group), db->primary))
		command_note(line,
			     "Warning: cluster check has found %s unfit, so its server may not start again",
			     db->primary);
	if (guests)
		command_note(line, "Warning: %s", guests);
	command = xasprintf("clresourcegroup switch%s -n %s", force ? " --force" : "", node);
	code = step_on(line, command, db->role_config->group);
	return code ? EXIT_NUMBER + code : EXIT_OK;
}

int cluster_database_switch(const struct cmdline *line)
{
	_cleanup_(objects_done) struct objects objects = { 0 };
	const char *node = NULL;
	struct database_view db;
	int r = database_read(line, "switch", &objects, &db);

	if (r == EXIT_OK && !cmdline_has(line, 'n'))
		return switch_to(line, &db, best_replica(&db));
	r = r ?: database_named_node(line, "switch", &objects, &db, &node);
	if (r != EXIT_OK)
		return r;
	if (!database_is_primary(&db, node))
		return switch_to(line, &db, node);
	(void)printf("%s is the primary already.\n", db.primary);
	return EXIT_OK;
}

/* A restart that is under way does not bring a later setting to the servers that have had their turn. */
int cluster_database_restart(const struct cmdline *line)
{
	_cleanup_(objects_done) struct objects objects = { 0 };
	struct operation_order order = { &operation_restart };
	_cleanup_free_ char *config = NULL, *goal = NULL;
	struct database_view db;
	int r = database_read(line, "restart", &objects, &db);

	if (r != EXIT_OK)
		return r;
	config = ju_dump(db.config->json);
	goal = xasprintf("%llx", (unsigned long long)hash_text(HASH_START, config));
	order.goal = goal;
	if (operation_preempts(line, &db, &order, &r))
		return r;
	if (!db.primary)
		return command_failed(line, EXIT_STATE, "restart the database",
				      "it has no primary; see cluster database status");
	return operation_run(line, &db, &order);
}
