/* Steps of apply: read the file, read the present tables, show the difference, let the president check every change, then commit one table after the
 * other.  Nothing is changed until all checks have passed.  Another administrator may still change a table between two commits; then the command
 * reports which tables were applied and which were not. */
#include "cmd/config/apply.h"

#include <inttypes.h>
#include <stdio.h>

#include "base/json.h"
#include "base/secret.h"
#include "cmd/common/client.h"
#include "cmd/common/print.h"
#include "cmd/config/change.h"
#include "cmd/config/converge.h"
#include "cmd/config/stages.h"
#include "cmd/groups/removal.h"

#define BASE_ANY (-1)           /* the generation that the table has now */

/* ---- apply: what the file wants ---- */

struct apply {
	const struct cmdline *line;
	json_t *wanted;         /* array of {"table","base","data","line","now":{..}|null,"generation","set"} */
	json_t *history;
	const char *why;        /* reason for the history when the user gives none; NULL: none */
	bool all_or_nothing;
	bool only_check;
	bool silent;            /* the caller shows the changes */
	json_t *changes;        /* gets {TABLE: set|null} instead of the output; NULL: none */
};

static json_t *wanted_find(const struct apply *a, const char *table)
{
	json_t *v;
	size_t i;

	json_array_foreach(a->wanted, i, v)
		if (streq(ju_str(v, "table", ""), table))
			return v;
	return NULL;
}

/* Adds a table to the wanted ones.  data NULL: it is to be removed. */
static void want(json_t *wanted, const char *table, int64_t base, json_t *data)
{
	ju_push(wanted, ju_pack("{ss,sI,sO?}", "table", table, "base", (json_int_t)base, "data", data));
}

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

/* The first release wrote the disks among the quorum devices.  They have a table of their own, which apply never changes. */
static void drop_old_disks(json_t *tables, const json_t *present)
{
	if (ju_obj(tables, DISKTABLE) || !ju_obj(present, DISKTABLE))
		return;
	export_move_disks(tables);
	if (ju_obj(tables, DISKTABLE))
		ju_set_new(tables, DISKTABLE, json_deep_copy(ju_obj(present, DISKTABLE)));
}

static int read_wanted(struct apply *a)
{
	_cleanup_(export_file_done) struct export_file file = { 0 };
	_cleanup_json_ json_t *present = NULL;
	int r = export_file_read(a->line, &file, &present);
	const char *table;
	json_t *data;

	if (r != EXIT_OK)
		return r;
	a->wanted = json_array();
	drop_old_disks(file.tables, present);
	json_object_foreach(file.tables, table, data) {
		keep_secrets(&file, table, data, ju_obj(present, table));
		want(a->wanted, table, ju_int(file.generations, table, 0), data);
	}
	json_object_foreach(cmdline_has(a->line, OPT_PRUNE) ? present : NULL, table, data)
		if (!wanted_find(a, table) && !streq(table, INFRASTRUCTURE))
			want(a->wanted, table, BASE_ANY, NULL);
	return EXIT_OK;
}

/* ---- and what is there ---- */

static int look_up(struct apply *a)
{
	json_t *v, *now;
	size_t i;
	int r = EXIT_OK;

	json_array_foreach(a->wanted, i, v) {
		now = NULL;
		r = change_table(a->line, ju_str(v, "table", ""), &now);
		if (r != EXIT_OK)
			return r;
		if (ju_int(v, "base", 0) == BASE_ANY)
			ju_set_int(v, "base", ju_int(now, "generation", 0));
		ju_set_int(v, "generation", ju_int(now, "generation", 0));
		ju_set_new(v, "set", change_between(ju_obj(now, "data"), ju_obj(v, "data")));
		ju_set_bool(v, "there", ju_obj(now, "data") != NULL);
		json_decref(now);
	}
	return a->silent ? EXIT_OK : change_history(a->line, NULL, 0, 0, &a->history);
}

/* True if this table has to change. */
static bool is_change(const json_t *v)
{
	return json_object_size(ju_obj(v, "set")) > 0 || ju_bool(v, "there", false) != json_is_object(json_object_get(v, "data"));
}

/* The newest commit of the table that the file does not know; NULL: the history does not have it. */
static const json_t *came_between(const struct apply *a, const char *table, int64_t base)
{
	json_t *e;
	size_t i;

	json_array_foreach(ju_arr(a->history, "entries"), i, e)
		if (streq(ju_str(e, "table", ""), table) && ju_int(e, "n", 0) > base)
			return e;
	return NULL;
}

static void complain_stale(const struct apply *a, const json_t *v)
{
	const char *table = ju_str(v, "table", "");
	int64_t base = ju_int(v, "base", 0);
	const json_t *e = came_between(a, table, base);
	_cleanup_free_ char *who = e ? change_who(e) : xstrdup("somebody");
	_cleanup_free_ char *what = xasprintf("apply table %s", table);
	_cleanup_free_ char *now = ju_bool(v, "there", false) ? xasprintf("now %" PRId64, ju_int(v, "generation", 0))
							      : xstrdup("now removed");
	_cleanup_free_ char *why = xasprintf("table %s was changed by %s since this file was exported (generation %" PRId64 ", %s)",
					     table, who, base, now);

	(void)command_failed(a->line, EXIT_STATE, what, why);
}

static int check_generations(const struct apply *a)
{
	int r = EXIT_OK;
	json_t *v;
	size_t i;

	json_array_foreach(a->wanted, i, v) {
		if (!ju_bool(v, "there", false))
			ju_set_int(v, "base", 0);       /* it was removed since the export, so creating it overwrites nothing */
		if (!is_change(v) || ju_int(v, "base", 0) == ju_int(v, "generation", 0))
			continue;
		complain_stale(a, v);
		r = EXIT_STATE;
	}
	return r;
}

/* ---- the order: a group needs its types, so types come before groups, and leave after them ---- */

static int rank(const json_t *v)
{
	const char *table = ju_str(v, "table", "");
	bool leaves = !json_is_object(json_object_get(v, "data"));

	if (streq(table, "infrastructure"))
		return 0;
	if (strncmp(table, "rgm_rt_", 7) == 0)
		return leaves ? 4 : 1;
	return leaves ? 3 : 2;
}

static void sort_wanted(struct apply *a)
{
	json_t *sorted = json_array(), *v;
	size_t i;

	for (int r = 0; r <= 4; r++)
		json_array_foreach(a->wanted, i, v)
			if (rank(v) == r && is_change(v))
				json_array_append(sorted, v);
	json_decref(a->wanted);
	a->wanted = sorted;
}

/* ---- asking and doing ---- */

/* Other tables of the same file that the check of this table needs. */
static json_t *neighbours(const struct apply *a)
{
	json_t *types = json_object(), *groups = json_array(), *v;
	size_t i;

	json_array_foreach(a->wanted, i, v) {
		const char *table = ju_str(v, "table", "");

		if (rank(v) == 1)
			ju_set_str(types, table + strlen("rgm_rt_"), ju_str(ju_obj(v, "data"), "rtr", ""));
		else if (rank(v) > 1 && rank(v) < 4)
			ju_push(groups, ju_string(table));
	}
	return ju_pack("{so,so}", "types", types, "groups", groups);
}

static int send(const struct apply *a, const json_t *v, bool check)
{
	const char *table = ju_str(v, "table", "");
	json_t *request = change_request(table, ju_int(v, "base", 0), ju_obj(v, "data"), check, check ? neighbours(a) : NULL);

	if (a->why)
		ju_set_str(request, "message", a->why);
	return request_run(a->line, request, "apply table %s", table);
}

static int check_all(const struct apply *a)
{
	int first = EXIT_OK;
	json_t *v;
	size_t i;

	json_array_foreach(a->wanted, i, v) {
		int r = send(a, v, true);

		first = first == EXIT_OK ? r : first;
		if (r == EXIT_NO_DAEMON || r == EXIT_PERMISSION || r == EXIT_DEADLINE)
			break;
	}
	return first;
}

static void tell_rest(const struct apply *a)
{
	struct buf done = { 0 }, left = { 0 };
	json_t *v;
	size_t i;

	json_array_foreach(a->wanted, i, v)
		buf_printf(ju_bool(v, "applied", false) ? &done : &left, " %s", ju_str(v, "table", ""));
	(void)fprintf(stderr, "Applied:%s.  Not applied:%s.\n", done.s ? done.s : " nothing", left.s ? left.s : " nothing");
	buf_done(&done);
	buf_done(&left);
}

/* Sends one stage of a new table.  The first stage has base 0, so it fails if the table exists meanwhile. */
static int send_step(const struct apply *a, json_t *v, json_t *step)
{
	json_t *now = NULL;
	int r = ju_bool(v, "begun", false) ? change_table(a->line, ju_str(v, "table", ""), &now) : EXIT_OK;

	ju_set_int(step, "base", ju_int(now, "generation", 0));
	json_decref(now);
	r = r == EXIT_OK ? send(a, step, false) : r;
	if (r == EXIT_OK)
		ju_set_bool(v, "begun", true);
	return r;
}

static bool is_new_group(const json_t *v) { return rank(v) == 2 && !ju_bool(v, "there", false); }
static const char *group_of(const json_t *v) { return ju_str(v, "table", "") + strlen("rgm_rg_"); }

/* Reads the objects anew, because the removal of another group may have changed their dependencies. */
static int remove_new_group(const struct apply *a, const json_t *v)
{
	struct objects objects = { 0 };
	int r = objects_read(a->line, &objects);
	const json_t *group = r == EXIT_OK ? object_find(objects_groups(&objects), group_of(v)) : NULL;

	if (group)
		r = group_remove_forced(a->line, &objects, group);
	objects_done(&objects);
	return r;
}

/* Removes what earlier stages have created.  False: something is left. */
static bool take_away_new(const struct apply *a, size_t from)
{
	bool gone = true;

	for (size_t i = json_array_size(a->wanted); i-- > from;)
		if (ju_bool(json_array_get(a->wanted, i), "begun", false))
			gone &= remove_new_group(a, json_array_get(a->wanted, i)) == EXIT_OK;
	return gone;
}

/* Removes a new table, or gives the changed keys their old values.  Other keys may have been changed by others meanwhile. */
static int revert_table(const struct apply *a, const json_t *v)
{
	const char *table = ju_str(v, "table", ""), *key;
	_cleanup_json_ json_t *now = NULL;
	int r = change_table(a->line, table, &now);
	json_t *data = ju_bool(v, "there", false) ? ju_obj(now, "data") : NULL, *pair;

	if (r != EXIT_OK)
		return r;
	json_object_foreach(data ? ju_obj(v, "set") : NULL, key, pair)
		if (json_is_string(json_array_get(pair, 0)))
			json_object_set(data, key, json_array_get(pair, 0));
		else
			json_object_del(data, key);
	return request_run(a->line, change_request(table, ju_int(now, "generation", 0), data, false, NULL), "revert table %s", table);
}

static void revert_all(const struct apply *a, size_t failed)
{
	bool reverted = take_away_new(a, 0);

	while (failed-- > 0)
		if (!is_new_group(json_array_get(a->wanted, failed)))
			reverted &= revert_table(a, json_array_get(a->wanted, failed)) == EXIT_OK;
	(void)fputs(reverted ? "The earlier steps were undone.\n"
			     : "Not all earlier steps could be undone: see \"cluster history\" and \"cluster undo\".\n", stderr);
}

/* The groups come online as in a cluster that starts with this configuration. */
static int start_new(const struct apply *a)
{
	int first = EXIT_OK;
	json_t *v;
	size_t i;

	json_array_foreach(a->wanted, i, v) {
		const json_t *data = ju_obj(v, "data");
		int r = EXIT_OK;

		if (is_new_group(v) && stages_group_starts(data))
			r = request_run(a->line, ju_pack("{ss,ss,sb}", "op", "group_switch", "rg", group_of(v), "preferred", true),
					"bring online resource group %s", group_of(v));
		first = first == EXIT_OK ? r : first;
	}
	return first;
}

static int send_steps(const struct apply *a, json_t *steps /* taken */)
{
	json_t *step;
	int r = EXIT_OK;
	size_t i;

	json_array_foreach(steps, i, step)
		r = r == EXIT_OK ? send_step(a, wanted_find(a, ju_str(step, "table", "")), step) : r;
	json_decref(steps);
	return r;
}

/* The first `committed` tables were committed.  New groups from the index `incomplete` on are removed. */
static void give_up(const struct apply *a, size_t committed, size_t incomplete)
{
	bool gone, removed = false;
	json_t *v;
	size_t i;

	if (a->all_or_nothing) {
		revert_all(a, committed);
		return;
	}
	gone = take_away_new(a, incomplete);    /* it reports its failures */
	json_array_foreach(a->wanted, i, v) {
		bool leaves = i >= incomplete && ju_bool(v, "begun", false);

		ju_set_bool(v, "applied", i < committed && !leaves);
		removed |= leaves;
	}
	if (a->silent)
		return;
	tell_rest(a);
	if (removed && gone)
		(void)fputs("The new groups that are not applied were removed again.  To create a group in two steps, see cluster(1m).\n", stderr);
}

static int start_and_complete(const struct apply *a, json_t *deferred)
{
	int started = start_new(a), r = send_steps(a, json_incref(deferred));

	if (r != EXIT_OK)
		give_up(a, json_array_size(a->wanted), 0);
	return r != EXIT_OK ? r : started;
}

static int commit_all(const struct apply *a)
{
	_cleanup_json_ json_t *deferred = stages_defer(a->wanted);
	bool staged = false;
	json_t *v;
	size_t i;

	if (a->all_or_nothing)
		client_finish_steps();
	json_array_foreach(a->wanted, i, v) {
		int r = EXIT_OK;

		if (rank(v) == 2 && !staged) {
			r = send_steps(a, stages_of(a->wanted));
			staged = true;
		}
		if (r == EXIT_OK)
			r = is_new_group(v) ? send_step(a, v, v) : send(a, v, false);
		if (r == EXIT_OK)
			continue;
		give_up(a, i, json_array_size(deferred) ? 0 : i);
		return r;
	}
	return start_and_complete(a, deferred);
}

static void show(const struct apply *a)
{
	json_t *v;
	size_t i;

	json_array_foreach(a->wanted, i, v) {
		const char *table = ju_str(v, "table", "");
		bool leaves = !json_is_object(json_object_get(v, "data"));
		_cleanup_json_ json_t *set = json_deep_copy(ju_obj(v, "set"));

		if (streq(table, INFRASTRUCTURE))
			secret_hide(set);
		if (a->changes)
			json_object_set(a->changes, table, leaves ? json_null() : set);
		else if (leaves)
			(void)printf("table %s is removed\n", table);
		else
			change_print(table, set);
	}
	if (!json_array_size(a->wanted) && !a->changes)
		(void)printf("Nothing to change: the cluster is as the file says.\n");
	(void)fflush(stdout);
}

static int carry_out(struct apply *a)
{
	int r = look_up(a);

	if (r == EXIT_OK)
		r = check_generations(a);
	if (r != EXIT_OK)
		return r;
	sort_wanted(a);
	if (!a->silent)
		show(a);
	r = check_all(a);
	if (r != EXIT_OK && !a->silent)
		(void)fprintf(stderr, "Nothing was changed.\n");
	if (r == EXIT_OK && !a->only_check && !cmdline_has(a->line, OPT_SHOW_ONLY))
		r = commit_all(a);
	return r;
}

int cluster_apply(const struct cmdline *line)
{
	_cleanup_json_ json_t *changes = cmdline_has(line, OPT_JSON) ? json_object() : NULL;
	struct apply a = { .line = line, .changes = changes };
	int r = read_wanted(&a);

	if (r == EXIT_OK)
		r = carry_out(&a);
	if (r == EXIT_OK && changes) {
		_cleanup_json_ json_t *out = ju_pack("{sb,sO}", "changed", json_object_size(changes) > 0, "tables", changes);

		print_json(out);
	}
	json_decref(a.wanted);
	json_decref(a.history);
	return r;
}

static int carry_out_and_free(struct apply a)
{
	int r = carry_out(&a);

	json_decref(a.wanted);
	json_decref(a.history);
	return r;
}

int apply_tables(const struct cmdline *line, json_t *wanted, const char *why)
{
	return carry_out_and_free((struct apply) { .line = line, .wanted = wanted, .why = why });
}

int apply_tables_or_nothing(const struct cmdline *line, json_t *wanted)
{
	return carry_out_and_free((struct apply) { .line = line, .wanted = wanted, .all_or_nothing = true });
}

int apply_tables_silently(const struct cmdline *line, const json_t *tables, bool only_check)
{
	json_t *wanted = json_array(), *data;
	const char *table;

	json_object_foreach((json_t *)tables, table, data)
		want(wanted, table, BASE_ANY, data);
	return carry_out_and_free((struct apply) { .line = line, .wanted = wanted, .only_check = only_check, .silent = true });
}
