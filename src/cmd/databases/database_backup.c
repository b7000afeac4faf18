/* cluster database backup, and what set and status do for backups. */
#include <inttypes.h>
#include <stdio.h>
#include <time.h>

#include "base/clock.h"
#include "base/json.h"
#include "base/plain.h"
#include "base/shapes/backups.h"
#include "cmd/cluster/cluster.h"
#include "cmd/common/cl_print.h"
#include "cmd/common/client.h"
#include "cmd/common/print.h"
#include "cmd/common/view.h"
#include "cmd/databases/backup.h"
#include "cmd/databases/operation.h"
#include "cmd/groups/steps.h"

enum { OPT_FULL = 'F' };

char *backup_time_text(int64_t seconds)
{
	time_t when = (time_t)seconds;
	struct tm tm = { 0 };
	char text[40] = "";

	(void)strftime(text, sizeof text, "%Y-%m-%d %H:%M:%S%z", localtime_r(&when, &tm) ?: &tm);
	return xstrdup(text);
}

static const char *place_of(const struct database_view *db)
{
	return resource_prop(db->config, "Backup")->value;
}

int backup_need_place(const struct cmdline *line, const char *what, const struct database_view *db)
{
	_cleanup_free_ char *why = xasprintf(
		"it has no backup repository; name one with cluster database set -p Backup=PLACE %s",
		db->config->name);

	return *place_of(db) ? EXIT_OK : command_failed(line, EXIT_STATE, what, why);
}

int backup_need_writable(const struct cmdline *line, const char *what, const struct database_view *db)
{
	return database_follows(db)
		       ? command_failed(line, EXIT_STATE, what,
					"it follows a peer; run the command where the primary is")
		       : EXIT_OK;
}

/* ---- the tool ---- */

static int fail_on(const struct cmdline *line, const char *what, const char *node, const char *said)
{
	_cleanup_free_ char *plain = plain_text(said), *why = xasprintf("on %s: %s", node, plain);

	if (database_time_is_up(line))
		return command_failed(
			line, EXIT_TIMEOUT, what,
			"it is not done yet, and continues in the background; --deadline waits longer");
	return command_failed(line, EXIT_STATE, what, why);
}

int backup_run_step(const struct cmdline *line, const char *what, const char *node, const char *step,
		    json_t *request, json_t **ret)
{
	_cleanup_free_ char *input = NULL, *output = NULL;
	_cleanup_json_ json_t *answer = NULL;
	bool ok = false;
	int r;

	ju_set_str(request, "do", step);
	input = ju_dump(request);
	r = database_run_tool(line, "backup", node, input, &ok, &output);
	if (r != EXIT_OK)
		return r;
	answer = ok ? json_loads(output, 0, NULL) : NULL;
	if (!answer)
		return fail_on(line, what, node, output);
	if (ret)
		*ret = TAKE_PTR(answer);
	return EXIT_OK;
}

static int run_task(const struct cmdline *line, const char *what, const char *node, const char *task,
		    const json_t *given)
{
	_cleanup_json_ json_t *request = json_deep_copy(given);

	for (;;) {
		_cleanup_json_ json_t *json = NULL;
		int r = backup_run_step(line, what, node, task, request, &json);
		_cleanup_shape_ const struct task_answer *answer = task_answer_read(json);
		const char *state = answer->state, *text = answer->text;

		if (r != EXIT_OK || streq(state, "done"))
			return r;
		if (!streq(state, "running") || database_time_is_up(line))
			return fail_on(line, what, node, text);
		if (!streq(text, ju_str(request, "seen", "")))
			(void)printf("  %s: %s\n", node, text);
		(void)fflush(stdout);
		ju_set_str(request, "seen", text);
	}
}

/* ---- cluster database backup ---- */

static int read_list(const struct cmdline *line, const char *what, const struct objects *objects,
		     const struct database_view *db, const struct backup_listing **ret)
{
	_cleanup_json_ json_t *request = json_object(), *json = NULL;
	const char *node = db->primary;
	int r;

	FOR_ALL(on, db->instances->nodes)
		if (!node && (node_find(&objects->status->nodes, on->node) ?: &no_node_status)->member)
			node = on->node;
	if (!node)
		return command_failed(line, EXIT_STATE, what, "none of its nodes is a member; start one");
	r = backup_run_step(line, what, node, "list", request, &json);
	if (r == EXIT_OK)
		*ret = backup_listing_read(json);
	return r;
}

static void print_list(const struct database_view *db, const struct backup_listing *list)
{
	static const struct cl_column columns[] = { { "Backup", 35 }, { "Kind", 14 },	  { "Ended", 26 },
						    { "Size", 12 },   { "Timeline", 10 }, { "Version", 9 },
						    { "Trial", 7 } };
	_cleanup_free_ char *title = xasprintf("Backups of %s in %s", db->config->name, place_of(db));
	struct cl_table table = { columns, ARRAY_SIZE(columns) };

	cl_title(title);
	FOR_ALL(backup, list->backups) {
		_cleanup_free_ char *ended = backup_time_text(backup->ended);
		_cleanup_free_ char *size = xasprintf("%" PRId64 " MiB", backup->bytes >> 20);
		_cleanup_free_ char *timeline = xasprintf("%" PRId64, backup->timeline);
		const char *const cells[] = { backup->label, backup->kind,    ended,	    size,
					      timeline,	     backup->version, backup->trial };

		for (size_t cell = 0; cell < ARRAY_SIZE(cells); cell++)
			cl_cell(&table, cells[cell]);
	}
	cl_table_print(&table);
	if (list->left_out)
		(void)printf("%" PRId64 " older backups are not shown.\n", list->left_out);
}

int cluster_database_list_backups(const struct cmdline *line)
{
	_cleanup_free_ char *what = xasprintf("list the backups of database %s", line->operands.v[0]);
	_cleanup_(objects_done) struct objects objects = { 0 };
	_cleanup_shape_ const struct backup_listing *list = NULL;
	struct database_view db;
	int r = database_read(line, "list the backups of", &objects, &db);

	r = r ?: backup_need_place(line, what, &db) ?: read_list(line, what, &objects, &db, &list);
	if (list && cmdline_has(line, OPT_JSON))
		print_json(list->json);
	else if (list)
		print_list(&db, list);
	return r;
}

int cluster_database_backup(const struct cmdline *line)
{
	_cleanup_free_ char *what = xasprintf("back up database %s", line->operands.v[0]);
	_cleanup_free_ char *id = xasprintf("%" PRId64, line->run);
	_cleanup_json_ json_t *request = ju_pack("{ss,sb}", "id", id, "full", cmdline_has(line, OPT_FULL));
	_cleanup_(objects_done) struct objects objects = { 0 };
	_cleanup_shape_ const struct backup_listing *list = NULL;
	struct database_view db;
	int r = database_read(line, "back up", &objects, &db);

	r = r ?: backup_need_place(line, what, &db) ?: database_need_primary(line, "back up", &db);
	r = r ?: backup_need_writable(line, what, &db) ?: read_list(line, what, &objects, &db, &list);
	if (r != EXIT_OK)
		return r;
	(void)printf("%s %s a backup to %s.\n", db.primary,
		     cmdline_has(line, OPT_ONLY_PRINT) ? "would write" : "writes", place_of(&db));
	(void)fflush(stdout);
	if (cmdline_has(line, OPT_ONLY_PRINT))
		return EXIT_OK;
	shape_free(TAKE_PTR(list));
	r = run_task(line, what, db.primary, "backup", request)
		    ?: read_list(line, what, &objects, &db, &list);
	if (list)
		(void)printf("The backup %s is complete.\n",
			     list->backups.n ? list->backups.v[list->backups.n - 1]->label : "");
	return r;
}

int cluster_database_take_over(const struct cmdline *line)
{
	_cleanup_free_ char *what = xasprintf("take over the repository of database %s", line->operands.v[0]);
	_cleanup_free_ char *id = xasprintf("%" PRId64, line->run);
	_cleanup_json_ json_t *request = ju_pack("{ss}", "id", id);
	_cleanup_(objects_done) struct objects objects = { 0 };
	struct database_view db;
	int r = database_read(line, "back up", &objects, &db) ?: backup_need_place(line, what, &db);

	r = r ?: database_need_primary(line, "back up", &db) ?: backup_need_writable(line, what, &db);
	if (r != EXIT_OK)
		return r;
	(void)printf("This cluster becomes the only one that writes backups of %s to %s.\n"
		     "It will delete those that are older than Backup_keep needs.\n",
		     db.config->name, place_of(&db));
	(void)fflush(stdout);
	if (!cmdline_has(line, 'y') && !cluster_ask_to_continue())
		return command_failed(line, EXIT_REFUSED, what, "it was not confirmed; nothing was changed");
	r = run_task(line, what, db.primary, "take-over", request);
	ju_set_bool(request, "if_needed", true);
	r = r ?: run_task(line, what, db.primary, "backup", request);
	if (r == EXIT_OK)
		(void)puts("This cluster owns the repository, and has a backup there.");
	return r;
}

/* ---- set and status ---- */

int backup_prepare_set(const struct cmdline *line, char **ret_key_file)
{
	const char *key = cmdline_get(line, OPT_BACKUP_KEY);

	return key ? database_store_secret(line, key, cmdline_has(line, OPT_ONLY_PRINT), ret_key_file)
		   : EXIT_OK;
}

int backup_add_passphrase(const struct cmdline *line, struct strlist *words)
{
	const char *file = cmdline_get(line, OPT_BACKUP_PASSPHRASE);
	_cleanup_free_ char *path = NULL;
	int r;

	if (!file)
		return EXIT_OK;
	r = database_store_secret(line, file, cmdline_has(line, OPT_ONLY_PRINT), &path);
	if (r != EXIT_OK)
		return r;
	command_note(line, "Keep this passphrase outside the cluster, too.  No export has it, and no backup "
			   "can be restored without it");
	step_property(words, "Backup_passphrase_file", path);
	return EXIT_OK;
}

/* NULL: the database has no backups. */
static json_t *status_json(const struct database_view *db)
{
	const struct instance_report primary = database_report(db, db->primary);
	int64_t last = primary.backup_at;
	json_t *tasks, *status;

	if (!*place_of(db))
		return NULL;
	tasks = json_object();
	FOR_ALL(on, db->instances->nodes)
		if (report_read(on->values).backup_task)
			ju_set_str(tasks, on->node, backup_task_name(report_read(on->values).backup_task));
	status = ju_pack("{ss,ss,so?,so}", "place", place_of(db), "archive",
			 database_follows(db) ? "rests"
					      : archive_state_name(primary.archive ?: ARCHIVE_UNKNOWN),
			 "last_backup_at", last ? json_integer(last) : NULL, "tasks", tasks);
	verify_add_to_json(&primary, status);
	return status;
}

void backup_add_to_json(const struct database_view *db, json_t *database)
{
	if (*place_of(db))
		ju_set_new(database, "backup", status_json(db));
}

void backup_print_lack(const struct database_view *db)
{
	if (!*place_of(db) && !database_follows(db))
		(void)printf("It has no backups, and its replicas repeat each mistake.  To take some: "
			     "cluster database set -p Backup=DIRECTORY %s\n",
			     db->config->name);
}

void backup_print_status(const struct database_view *db)
{
	_cleanup_json_ json_t *status = status_json(db);
	_cleanup_free_ char *last = backup_time_text(ju_int(status, "last_backup_at", 0));
	const char *archive = ju_str(status, "archive", ""), *node;
	bool has_backup = ju_int(status, "last_backup_at", 0);
	json_t *task;

	backup_print_lack(db);
	if (status && database_follows(db))
		(void)printf("Backups to %s rest while the database follows its peer.\n", place_of(db));
	if (streq(archive, "foreign"))
		(void)printf("This database takes NO backups: another cluster owns %s.\n", place_of(db));
	if (!status || database_follows(db) || streq(archive, "foreign"))
		return;
	(void)printf("%s %s. %s%s.\n",
		     streq(archive, "ok")	 ? "The log is archived to"
		     : streq(archive, "unknown") ? "It is not known whether the log is archived to"
						 : "The log is NOT archived to",
		     place_of(db),
		     has_backup ? "The last good backup has ended at " : "No good backup is known",
		     has_backup ? last : "");
	json_object_foreach(ju_obj(status, "tasks"), node, task)
		(void)printf("A %s runs on %s.\n", json_string_value(task), node);
	verify_print_status(db);
}
