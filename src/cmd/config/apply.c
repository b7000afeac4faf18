/* cluster apply: reads the file, shows how it differs from the present tables, and sends those that do as one change. */
#include "cmd/config/apply.h"

#include <inttypes.h>
#include <stdio.h>

#include "base/json.h"
#include "base/secret.h"
#include "cmd/common/print.h"
#include "cmd/config/converge.h"
#include "core/ccr/history.h"

/* A file has no passwords, and text of version 1 lacks more.  The cluster keeps what it has. */
static void keep_secrets(const struct export_file *file, const char *table, json_t *data, const json_t *now)
{
	bool has_secrets = streq(table, INFRASTRUCTURE) || streq(table, DISKTABLE);
	const char *key;
	json_t *v;

	json_object_foreach((json_t *)now, key, v) {
		const char *said = ju_str(data, key, NULL);
		bool secret = has_secrets && secret_is_name(key);

		if (said ? secret && streq(said, SECRET_HIDDEN)
			 : secret || (export_lacked(key) && file->version == 1 && !file->is_xml && (file->is_old_text || !strstr(key, "_file"))))
			json_object_set(data, key, v);
	}
}

/* Only cldevice changes the table of disks. */
static void drop_old_disks(const struct export_file *file)
{
	if (file->has_migrated_disks && ju_obj(file->present, DISKTABLE))
		ju_set_new(file->tables, DISKTABLE, json_deep_copy(ju_obj(file->present, DISKTABLE)));
}

/* Names the newest commit of the table that the file does not know. */
static int complain_stale(const struct cmdline *line, const char *table, int64_t base, int64_t now)
{
	_cleanup_shape_ const struct history_reply *history = NULL;
	int r = change_history(line, table, base, 1, &history);
	_cleanup_free_ char *who = r == EXIT_OK && history->entries.n ? change_who(history->entries.v[0]) : xstrdup("somebody");
	_cleanup_free_ char *what = xasprintf("apply table %s", table);
	_cleanup_free_ char *why = xasprintf("table %s was changed by %s since this file was exported (generation %" PRId64 ", now %" PRId64 ")",
					     table, who, base, now);

	return r ?: command_failed(line, EXIT_STATE, what, why);
}

/* Drops the tables that would not change, and adds the differences of the others to `changes`. */
static int compare(const struct cmdline *line, const struct application *a, json_t *changes)
{
	int r = EXIT_OK;
	const char *table;
	json_t *data;
	void *tmp;

	json_object_foreach_safe(a->tables, tmp, table, data) {
		json_t *is = ju_obj(a->present, table);

		if (json_equal(data, is ?: json_null())) {
			json_object_del(a->tables, table);
			continue;
		}
		if (is && ju_int(a->bases, table, 0) != ju_int(a->generations, table, 0))
			r = complain_stale(line, table, ju_int(a->bases, table, 0), ju_int(a->generations, table, 0));
		ju_set_new(changes, table, json_is_null(data) ? data : history_difference(is, data));
	}
	secret_hide(ju_obj(changes, INFRASTRUCTURE));
	if (r == EXIT_STATE && a->is_export)
		command_note(line, "Export again and repeat your edit there, or overwrite the later changes with --exact");
	return r;
}

int apply_tables(const struct cmdline *line, const struct application *a)
{
	_cleanup_json_ json_t *changes = json_object(), *request = NULL, *out = NULL;
	struct submission s = { 0 };
	int r = compare(line, a, changes);

	if (r != EXIT_OK)
		return r;
	if (!cmdline_has(line, OPT_JSON))
		changes_print(changes, json_object_size(changes) ? NULL : NOTHING_TO_CHANGE);
	s.request = request = change_of_tables(a->tables, a->bases, a->present, false);
	ju_set_bool(request, "check", cmdline_has(line, OPT_SHOW_ONLY));
	if (a->why)
		ju_set_str(request, "message", a->why);
	r = json_object_size(changes) ? change_submit(line, &s) : EXIT_OK;
	strlist_done(&s.refused);
	if (r != EXIT_OK && (s.changed || s.outcome))
		(void)fprintf(stderr, "%s\n", s.changed ? "The configuration is stored.  See: cluster status" : s.outcome);
	if (r == EXIT_OK && cmdline_has(line, OPT_JSON))
		print_json(out = ju_pack("{sb,sO}", "changed", json_object_size(changes) > 0, "tables", changes));
	return r;
}

int cluster_apply(const struct cmdline *line)
{
	_cleanup_(export_file_done) struct export_file file = { 0 };
	int r = export_file_read(line, &file);
	const char *table;
	json_t *data;

	if (r != EXIT_OK)
		return r;
	drop_old_disks(&file);
	json_object_foreach(file.tables, table, data)
		keep_secrets(&file, table, data, ju_obj(file.present, table));
	json_object_foreach(cmdline_has(line, OPT_PRUNE) ? file.present : NULL, table, data)
		if (!json_object_get(file.tables, table) && !streq(table, INFRASTRUCTURE)) {
			json_object_set(file.tables, table, json_null());
			json_object_set(file.generations, table, json_object_get(file.present_generations, table));
		}
	return apply_tables(line, &(struct application) { file.tables, file.generations, file.present, file.present_generations, .is_export = true });
}
