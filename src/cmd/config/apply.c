/* Steps of apply: read the file, read the present tables, show the difference, let the president check every change, then commit one table after the
 * other.  Nothing is changed until all checks have passed.  Another administrator may still change a table between two commits; then the command
 * reports which tables were applied and which were not. */
#include "cmd/config/apply.h"

#include <inttypes.h>
#include <stdio.h>

#include "base/json.h"
#include "base/secret.h"
#include "cmd/common/by_name.h"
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
	struct wanted_tables wanted;    /* borrowed */
	const char *why;        /* reason for the history when the user gives none; NULL: none */
	bool all_or_nothing;
	bool is_export;         /* the user has given the generations, in a file */
	bool only_check;
	bool silent;            /* the caller shows the changes */
	json_t *changes;        /* gets {TABLE: set|null} instead of the output; NULL: none */
};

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

static int read_wanted(const struct cmdline *line, struct wanted_tables *ret)
{
	_cleanup_(export_file_done) struct export_file file = { 0 };
	_cleanup_json_ json_t *present = NULL;
	int r = export_file_read(line, &file, &present);
	const char *table;
	json_t *data;

	if (r != EXIT_OK)
		return r;
	drop_old_disks(file.tables, present);
	json_object_foreach(file.tables, table, data) {
		keep_secrets(&file, table, data, ju_obj(present, table));
		wanted_add(ret, table, ju_int(file.generations, table, 0), json_incref(data));
	}
	json_object_foreach(cmdline_has(line, OPT_PRUNE) ? present : NULL, table, data)
		if (!FIND(*ret, table, table) && !streq(table, INFRASTRUCTURE))
			wanted_add(ret, table, BASE_ANY, NULL);
	return EXIT_OK;
}

/* ---- and what is there ---- */

static int look_up(const struct apply *a)
{
	FOR_ALL(v, a->wanted) {
		_cleanup_shape_ const struct get_table_reply *now = NULL;
		int r = change_table(a->line, v->table, &now);

		if (r != EXIT_OK)
			return r;
		if (v->base == BASE_ANY)
			v->base = now->generation;
		v->generation = now->generation;
		v->set = change_between(now->data, v->data);
		v->there = now->has.data;
	}
	return EXIT_OK;
}

/* True if this table has to change. */
static bool is_change(const struct wanted_table *v)
{
	return json_object_size(v->set) > 0 || v->there != (v->data != NULL);
}

/* The newest commit of the table that the file does not know; NULL: the history does not have it. */
static const struct history_entry *came_between(const struct history_reply *history, const struct wanted_table *v)
{
	FOR_ALL(e, history->entries)
		if (streq(e->table, v->table) && e->n > v->base)
			return e;
	return NULL;
}

static void complain_stale(const struct apply *a, const struct history_reply *history, const struct wanted_table *v)
{
	const struct history_entry *e = came_between(history, v);
	_cleanup_free_ char *who = e ? change_who(e) : xstrdup("somebody");
	_cleanup_free_ char *what = xasprintf("apply table %s", v->table);
	_cleanup_free_ char *now = v->there ? xasprintf("now %" PRId64, v->generation) : xstrdup("now removed");
	_cleanup_free_ char *why = xasprintf("table %s was changed by %s since this file was exported (generation %" PRId64 ", %s)",
					     v->table, who, v->base, now);

	(void)command_failed(a->line, EXIT_STATE, what, why);
}

static int check_generations(const struct apply *a)
{
	_cleanup_shape_ const struct history_reply *history = NULL;
	int r = a->silent ? EXIT_OK : change_history(a->line, NULL, 0, 0, &history);

	if (r != EXIT_OK)
		return r;
	FOR_ALL(v, a->wanted) {
		if (!v->there)
			v->base = 0;            /* it was removed since the export, so creating it overwrites nothing */
		if (!is_change(v) || v->base == v->generation)
			continue;
		complain_stale(a, history ?: &no_history_reply, v);
		r = EXIT_STATE;
	}
	if (r != EXIT_OK && a->is_export)
		command_note(a->line, "Export again and repeat your edit there, or overwrite the later changes with --exact");
	return r;
}

/* ---- the order: a group needs its types, so types come before groups, and leave after them ---- */

static int rank(const struct wanted_table *v)
{
	if (streq(v->table, "infrastructure"))
		return 0;
	if (strncmp(v->table, "rgm_rt_", 7) == 0)
		return v->data ? 1 : 4;
	return v->data ? 2 : 3;
}

static void sort_changes(const struct wanted_tables *wanted, struct wanted_tables *ret)
{
	for (int r = 0; r <= 4; r++)
		FOR_ALL(v, *wanted)
			if (rank(v) == r && is_change(v))
				LIST_ADD(*ret, v);
}

/* ---- asking and doing ---- */

/* What the check of one table must know about the others of the same file. */
struct neighbours {
	json_t *types;          /* the RTR text of each type that changes */
	const char *group;      /* one of the groups that change; NULL: none does */
};

static json_t *neighbours_of(const struct neighbours *all, const struct wanted_table *v)
{
	json_t *types = json_object(), *value;
	const char *key;

	json_object_foreach(v->data, key, value)
		if (text_ends_with(key, ".type") && json_object_get(all->types, json_string_value(value)))
			json_object_set(types, json_string_value(value), json_object_get(all->types, json_string_value(value)));
	return ju_pack("{so,so}", "types", types, "groups", all->group ? ju_pack("[s]", all->group) : json_array());
}

/* check: NULL to commit the table. */
static int send(const struct apply *a, const struct wanted_table *v, const struct neighbours *check)
{
	json_t *request = change_request(v->table, v->base, v->data, check, check ? neighbours_of(check, v) : NULL);

	if (a->why)
		ju_set_str(request, "message", a->why);
	return request_run(a->line, request, "apply table %s", v->table);
}

static int check_all(const struct apply *a)
{
	_cleanup_json_ json_t *types = json_object();
	struct neighbours neighbours = { types };
	int first = EXIT_OK;

	FOR_ALL(v, a->wanted)
		if (rank(v) == 1)
			ju_set_str(types, v->table + strlen("rgm_rt_"), ju_str(v->data, "rtr", ""));
		else if (rank(v) > 1 && rank(v) < 4)
			neighbours.group = v->table;
	FOR_ALL(v, a->wanted) {
		int r = send(a, v, &neighbours);

		first = first == EXIT_OK ? r : first;
		if (r == EXIT_NO_DAEMON || r == EXIT_PERMISSION || r == EXIT_DEADLINE)
			break;
	}
	return first;
}

/* Sends one stage of a new table.  The first stage has base 0, so it fails if the table exists meanwhile. */
static int send_step(const struct apply *a, struct wanted_table *v, struct wanted_table *step)
{
	_cleanup_shape_ const struct get_table_reply *now = NULL;
	int r = v->begun ? change_table(a->line, v->table, &now) : EXIT_OK;

	step->base = now ? now->generation : 0;
	r = r == EXIT_OK ? send(a, step, NULL) : r;
	v->begun |= r == EXIT_OK;
	return r;
}

static bool is_new_group(const struct wanted_table *v) { return rank(v) == 2 && !v->there; }
static const char *group_of(const struct wanted_table *v) { return v->table + strlen("rgm_rg_"); }

/* Reads the objects anew, because the removal of another group may have changed their dependencies. */
static int remove_new_group(const struct apply *a, const struct wanted_table *v)
{
	struct objects objects = { 0 };
	int r = objects_read(a->line, &objects);
	const struct group_config *group = r == EXIT_OK ? FIND(objects.config->groups, name, group_of(v)) : NULL;

	if (group)
		r = group_remove_forced(a->line, &objects, group);
	objects_done(&objects);
	return r;
}

/* Removes what earlier stages have created.  False: something is left. */
static bool take_away_new(const struct apply *a, size_t from)
{
	bool gone = true;

	for (size_t i = a->wanted.n; i-- > from;)
		if (a->wanted.v[i]->begun)
			gone &= remove_new_group(a, a->wanted.v[i]) == EXIT_OK;
	return gone;
}

/* Removes a new table, or gives the changed keys their old values.  Other keys may have been changed by others meanwhile. */
static int revert_table(const struct apply *a, const struct wanted_table *v)
{
	_cleanup_shape_ const struct get_table_reply *now = NULL;
	int r = change_table(a->line, v->table, &now);
	json_t *data, *pair;
	const char *key;

	if (r != EXIT_OK)
		return r;
	data = v->there ? now->data : NULL;
	json_object_foreach(data ? v->set : NULL, key, pair)
		if (json_is_string(json_array_get(pair, 0)))
			json_object_set(data, key, json_array_get(pair, 0));
		else
			json_object_del(data, key);
	return request_run(a->line, change_request(v->table, now->generation, data, false, NULL), "revert table %s", v->table);
}

static void revert_all(const struct apply *a, size_t failed)
{
	bool reverted = take_away_new(a, 0);

	while (failed-- > 0)
		if (!is_new_group(a->wanted.v[failed]))
			reverted &= revert_table(a, a->wanted.v[failed]) == EXIT_OK;
	(void)fputs(reverted ? "The earlier steps were undone.\n"
			     : "Not all earlier steps could be undone: see \"cluster history\" and \"cluster undo\".\n", stderr);
}

/* The groups come online as in a cluster that starts with this configuration. */
static int start_new(const struct apply *a)
{
	int first = EXIT_OK;

	FOR_ALL(v, a->wanted) {
		int r = EXIT_OK;

		if (is_new_group(v) && stages_group_starts(v->data))
			r = request_run(a->line, ju_pack("{ss,ss,sb}", "op", "group_switch", "rg", group_of(v), "preferred", true),
					"bring online resource group %s", group_of(v));
		first = first == EXIT_OK ? r : first;
	}
	return first;
}

static int send_steps(const struct apply *a, const struct wanted_tables *steps)
{
	_cleanup_(name_index_done) struct name_index tables = name_index_new(a->wanted.v, a->wanted.n, offsetof(struct wanted_table, table));
	int r = EXIT_OK;

	FOR_ALL(step, *steps)
		r = r == EXIT_OK ? send_step(a, (struct wanted_table *)name_index_find(&tables, step->table), step) : r;
	return r;
}

/* The first `committed` tables were committed.  New groups from the index `incomplete` on are removed. */
static void give_up(const struct apply *a, size_t committed, size_t incomplete)
{
	_cleanup_(buf_done) struct buf done = { 0 }, left = { 0 };
	bool gone, removed = false;

	if (a->all_or_nothing) {
		revert_all(a, committed);
		return;
	}
	gone = take_away_new(a, incomplete);    /* it reports its failures */
	for (size_t i = 0; i < a->wanted.n; i++) {
		bool leaves = i >= incomplete && a->wanted.v[i]->begun;

		buf_printf(i < committed && !leaves ? &done : &left, " %s", a->wanted.v[i]->table);
		removed |= leaves;
	}
	if (a->silent)
		return;
	(void)fprintf(stderr, "Applied:%s.  Not applied:%s.\n", done.s ? done.s : " nothing", left.s ? left.s : " nothing");
	if (removed && gone)
		(void)fputs("The new groups that are not applied were removed again.  To create a group in two steps, see cluster(1m).\n", stderr);
}

static int start_and_complete(const struct apply *a, const struct wanted_tables *deferred)
{
	int started = start_new(a), r = send_steps(a, deferred);

	if (r != EXIT_OK)
		give_up(a, a->wanted.n, 0);
	return r != EXIT_OK ? r : started;
}

static int commit_all(const struct apply *a)
{
	_cleanup_(wanted_done) struct wanted_tables stages = { 0 }, deferred = { 0 };
	bool staged = false;

	stages_defer(&a->wanted, &deferred);
	if (a->all_or_nothing)
		client_finish_steps();
	for (size_t i = 0; i < a->wanted.n; i++) {
		struct wanted_table *v = a->wanted.v[i];
		int r = EXIT_OK;

		if (rank(v) == 2 && !staged) {
			stages_of(&a->wanted, &stages);
			r = send_steps(a, &stages);
			staged = true;
		}
		if (r == EXIT_OK)
			r = is_new_group(v) ? send_step(a, v, v) : send(a, v, NULL);
		if (r == EXIT_OK)
			continue;
		give_up(a, i, deferred.n ? 0 : i);
		return r;
	}
	return start_and_complete(a, &deferred);
}

static void show(const struct apply *a)
{
	FOR_ALL(v, a->wanted) {
		_cleanup_json_ json_t *set = json_deep_copy(v->set);

		if (streq(v->table, INFRASTRUCTURE))
			secret_hide(set);
		if (a->changes)
			json_object_set(a->changes, v->table, v->data ? set : json_null());
		else if (!v->data)
			(void)printf("table %s is removed\n", v->table);
		else
			change_print(v->table, set);
	}
	if (!a->wanted.n && !a->changes)
		(void)printf("Nothing to change: the cluster is as the file says.\n");
	(void)fflush(stdout);
}

static int carry_out(struct apply *a)
{
	_cleanup_list_ struct wanted_tables changes = { 0 };
	int r = look_up(a);

	if (r == EXIT_OK)
		r = check_generations(a);
	if (r != EXIT_OK)
		return r;
	sort_changes(&a->wanted, &changes);
	a->wanted = changes;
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
	_cleanup_(wanted_done) struct wanted_tables wanted = { 0 };
	int r = read_wanted(line, &wanted);

	if (r == EXIT_OK)
		r = carry_out(&(struct apply) { .line = line, .wanted = wanted, .is_export = true, .changes = changes });
	if (r == EXIT_OK && changes) {
		_cleanup_json_ json_t *out = ju_pack("{sb,sO}", "changed", json_object_size(changes) > 0, "tables", changes);

		print_json(out);
	}
	return r;
}

int apply_tables(const struct cmdline *line, const struct wanted_tables *wanted, const char *why)
{
	return carry_out(&(struct apply) { .line = line, .wanted = *wanted, .why = why });
}

int apply_tables_or_nothing(const struct cmdline *line, const struct wanted_tables *wanted)
{
	return carry_out(&(struct apply) { .line = line, .wanted = *wanted, .all_or_nothing = true });
}

int apply_tables_silently(const struct cmdline *line, const json_t *tables, bool only_check)
{
	_cleanup_(wanted_done) struct wanted_tables wanted = { 0 };
	const char *table;
	json_t *data;

	json_object_foreach((json_t *)tables, table, data)
		wanted_add(&wanted, table, BASE_ANY, json_incref(data));
	return carry_out(&(struct apply) { .line = line, .wanted = wanted, .only_check = only_check, .silent = true });
}
