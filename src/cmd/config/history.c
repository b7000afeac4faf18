#include "cmd/config/history.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdio.h>

#include "base/json.h"
#include "cmd/config/apply.h"
#include "cmd/config/change.h"
#include "cmd/common/client.h"
#include "cmd/common/print.h"
#include "cmd/config/tables.h"
#include "cmd/services/service.h"
#include "core/rgm/record.h"

#define COUNT_DEFAULT 20
#define TABLES_SHOWN 10         /* of one commit; --json has all */

/* ---- history ---- */

/* Several commits may belong to one run of a command. */
static bool is_same_command(const struct history_entry *a, const struct history_entry *b)
{
	return a->n == b->n || (a->run && a->run == b->run && streq(a->by, b->by));
}

/* place: among the tables of its commit. */
static void print_commit(const struct history_entry *e, size_t place, bool is_last)
{
	_cleanup_free_ char *at = change_time(e->at);
	const char *what = e->removed ? " (removed)" : e->made ? " (new)" : "";

	if (place == TABLES_SHOWN && is_last)
		place = 1;
	if (place >= TABLES_SHOWN && is_last)
		(void)printf("%49s... and %zu more tables\n", "", place + 1 - TABLES_SHOWN);
	else if (place && place < TABLES_SHOWN)
		(void)printf("%49s%s%s\n", "", e->table, what);
	if (place)
		return;
	(void)printf("%6" PRId64 "  %s  ", e->n, at);
	print_padded(20, e->by);
	(void)printf("%s%s\n", e->table, what);
}

static void print_command(const struct history_entry *e)
{
	_cleanup_free_ char *cmd = change_command(e);

	(void)printf("        %s\n", cmd);
	if (*e->message)
		(void)printf("        # %s\n", e->message);
}

int cluster_history(const struct cmdline *line)
{
	const char *given = cmdline_get(line, 'n');
	int count = COUNT_DEFAULT, r;
	_cleanup_shape_ const struct history_reply *reply = NULL;

	if (given && number_parse(given, 1, INT32_MAX, &count) < 0)
		return command_usage(line, "-n takes a number from 1 on, not \"%s\"", given);
	r = change_history(line, cmdline_get(line, '4'), 0, count, &reply);
	if (r == EXIT_OK && cmdline_has(line, OPT_JSON))
		print_json(reply->json);
	else if (r == EXIT_OK)
		for (size_t i = 0, place = 0; i < reply->entries.n; i++) {
			const struct history_entry *e = reply->entries.v[i], *next = reply->entries.v[i + 1];

			print_commit(e, place, !next || next->n != e->n);
			place = next && next->n == e->n ? place + 1 : 0;
			if (!next || !is_same_command(e, next))         /* commits of one run are listed together, with the command below them */
				print_command(e);
		}
	return r;
}

/* ---- diff ---- */

static int take_number(const struct cmdline *line, size_t at, int64_t *ret)
{
	const char *text = line->operands.v[at];
	char *end = NULL;

	*ret = strtoll(text, &end, 10);
	if (!isdigit((unsigned char)text[0]) || *end)
		return command_usage(line, "\"%s\" is not the number of a configuration change; cluster history lists them", text);
	return EXIT_OK;
}

/* Merges the commits in (low, high], newest first, into one change for each table: the oldest "old" and the newest "new". */
static void fold(json_t *tables, const struct history_entry *e)
{
	const char *table = e->table, *key;
	json_t *set = ju_obj(tables, table), *pair;

	if (!set) {
		set = json_object();
		ju_set_new(tables, table, set);
	}
	json_object_foreach(e->set, key, pair) {
		json_t *known = json_object_get(set, key);

		ju_set_new(set, key, ju_pack("[O,O]", json_array_get(pair, 0), json_array_get(known ? known : pair, 1)));
	}
}

static const struct history_entry *commit_find(const struct history_entry_list *entries, int64_t n)
{
	FOR_ALL(e, *entries)
		if (e->n == n)
			return e;
	return NULL;
}

/* Why the history cannot show all changes in (low, high]; NULL: it can.  Caller frees. */
static char *gap(const struct history_entry_list *entries, int64_t low, int64_t high)
{
	FOR_ALL(e, *entries) {
		if (e->n <= low || e->n > high)
			continue;
		if (e->large)
			return xasprintf("commit %" PRId64 " has more changes of table %s than the history keeps", e->n, e->table);
		if (e->was > low && !commit_find(entries, e->was))
			return xasprintf("commit %" PRId64 " of table %s is not in the history any more", e->was, e->table);
	}
	return NULL;
}

static void print_tables(const json_t *tables, bool backwards)
{
	_cleanup_free_ const char **names = ju_keys(tables);
	const char *key;
	json_t *set, *pair;
	void *tmp;

	for (size_t i = 0; names[i]; i++) {
		set = ju_obj(tables, names[i]);
		json_object_foreach_safe(set, tmp, key, pair) {
			json_t *a = json_array_get(pair, 0), *b = json_array_get(pair, 1);

			if (json_equal(a, b))
				json_object_del(set, key);      /* the key has its old value again */
			else if (backwards)
				ju_set_new(set, key, ju_pack("[O,O]", b, a));
		}
		change_print(names[i], set);
	}
}

static int diff(const struct cmdline *line, const struct history_reply *reply, int64_t from, int64_t to)
{
	int64_t low = MIN(from, to), high = MAX(from, to), last = reply->last_commit;
	_cleanup_free_ char *why = gap(&reply->entries, low, high);
	json_t *tables;

	if (!why && high > last)
		why = xasprintf("there is no commit %" PRId64 "; the newest is %" PRId64, high, last);
	if (why)
		return command_failed(line, EXIT_REFUSED, "tell the difference", why);
	tables = json_object();
	FOR_ALL(e, reply->entries)
		if (e->n > low && e->n <= high)
			fold(tables, e);
	print_tables(tables, from > to);
	json_decref(tables);
	return EXIT_OK;
}

int cluster_diff(const struct cmdline *line)
{
	int64_t from = 0, to = 0;
	_cleanup_shape_ const struct history_reply *reply = NULL;
	int r = take_number(line, 0, &from);

	if (r == EXIT_OK && line->operands.n > 1)
		r = take_number(line, 1, &to);
	if (r == EXIT_OK)
		r = change_history(line, NULL, 0, 0, &reply);
	if (r == EXIT_OK)
		r = diff(line, reply, from, line->operands.n > 1 ? to : reply->last_commit);
	return r;
}

/* ---- undo: a command may have made several commits, and they go together ---- */

static bool is_whole(const struct history_entry *e)
{
	return e->made || e->removed || e->large;
}

/* A later commit that the undo would overwrite: their common key, or "" for the whole table; NULL: none. */
static const char *shared_key(const struct history_entry *undone, const struct history_entry *later)
{
	const char *key;
	json_t *v;

	if (!streq(undone->table, later->table) || later->n <= undone->n)
		return NULL;
	if (is_whole(undone) || is_whole(later))
		return "";
	json_object_foreach(undone->set, key, v)
		if (json_object_get(later->set, key))
			return key;
	return NULL;
}

static bool may_be_migration(const struct history_entry *commit)
{
	return streq(commit->table, INFRASTRUCTURE) && (commit->large || json_object_get(commit->set, "cluster.properties.level"));
}

/* Why this commit cannot be undone; NULL: it can.  Caller frees. */
static char *in_the_way(const struct history_entry_list *entries, const struct history_entry *undone)
{
	if (text_after(undone->table, RECORD_TABLE))
		return xasprintf("the cluster keeps table %s itself: an older record would name nodes that lack commits", undone->table);
	if (undone->large)
		return xstrdup("it changed more than the history keeps");
	FOR_ALL(e, *entries) {
		const char *key = is_same_command(e, undone) ? NULL : shared_key(undone, e);
		_cleanup_free_ char *who = key ? change_who(e) : NULL;

		if (e->n >= undone->n && may_be_migration(e))
			return xasprintf("commit %" PRId64 " has upgraded the tables; make the change with the commands instead", e->n);
		if (!key)
			continue;
		return xasprintf("%s%s of table %s was changed since by commit %" PRId64 " of %s; undo that one first", *key ? "" :
				 "the whole", key, e->table, e->n, who);
	}
	return NULL;
}

/* The table as it was before the commit.  data: the table after it.  NULL stands for no table. */
static json_t *without(const struct history_entry *commit, const json_t *data)
{
	json_t *before = data ? json_deep_copy(data) : json_object(), *pair;
	const char *key;

	if (commit->made) {
		json_decref(before);
		return NULL;
	}
	json_object_foreach(commit->set, key, pair) {
		json_t *old = json_array_get(pair, 0);

		if (json_is_string(old))
			json_object_set(before, key, old);
		else
			json_object_del(before, key);
	}
	return before;
}

/* Sets the tables as they are without the commits of this run. */
static int tables_without(const struct cmdline *line, const struct history_entry_list *entries, const struct history_entry *undone,
			  const struct application *ret)
{
	FOR_ALL(e, *entries) {
		_cleanup_shape_ const struct get_table_reply *now = NULL;
		int r = is_same_command(e, undone) && !json_object_get(ret->tables, e->table) ? change_table(line, e->table, &now) : EXIT_OK;

		if (r != EXIT_OK)
			return r;
		if (now) {
			json_object_set(ret->present, e->table, now->data ?: json_null());
			ju_set_int(ret->generations, e->table, now->generation);
		}
		if (is_same_command(e, undone))
			ju_set_new(ret->tables, e->table, without(e, now ? now->data : ju_obj(ret->tables, e->table)) ?: json_null());
	}
	return EXIT_OK;
}

/* "cluster service add" creates the program of the service, and makes its group managed. */
static void suggest_service_remove(const struct cmdline *line, const struct history_entry_list *entries, const struct history_entry *undone)
{
	const char *group = text_after(undone->table, GROUP_TABLE), *name;
	_cleanup_(objects_done) struct objects objects = { 0 };
	bool is_step = false;

	if (!group || objects_read(line, &objects) != EXIT_OK)
		return;
	name = service_in_group(&objects, group, PART_PROGRAM)->name;
	_cleanup_free_ char *key = xasprintf("rs.%s.type", name);

	FOR_ALL(e, *entries)
		is_step |= streq(e->table, undone->table) && is_same_command(e, undone) &&
			   (json_object_get(e->set, key) || json_object_get(e->set, "rg.managed"));
	if (*name && is_step)
		(void)fprintf(stderr, "To stop and remove the whole service: cluster service remove %s\n", name);
}

static int undo(const struct cmdline *line, const struct history_entry_list *entries, int64_t n)
{
	const struct history_entry *undone = commit_find(entries, n);
	_cleanup_free_ char *what = xasprintf("undo commit %" PRId64, n), *why = NULL, *message = NULL, *command = NULL;
	_cleanup_json_ json_t *tables = json_object(), *present = json_object(), *generations = json_object();
	struct application a = { tables, generations, present, generations };

	if (!undone)
		return command_failed(line, EXIT_REFUSED, what, "there is no such commit in the history (cluster history)");
	FOR_ALL(e, *entries)
		if (!why && is_same_command(e, undone))
			why = in_the_way(entries, e);
	if (why)
		return command_failed(line, EXIT_REFUSED, what, why);
	command = change_command(undone);
	a.why = message = xasprintf("undoes commit %" PRId64 ", \"%s\"", n, command);
	return tables_without(line, entries, undone, &a) ?: apply_tables(line, &a);
}

int cluster_undo(const struct cmdline *line)
{
	_cleanup_shape_ const struct history_reply *reply = NULL;
	int64_t n;
	int r = take_number(line, 0, &n);

	if (r == EXIT_OK)
		r = change_history(line, NULL, 0, 0, &reply);
	if (r == EXIT_OK && (r = undo(line, &reply->entries, n)) != EXIT_OK && !exit_is_hopeless(r))
		FOR_ALL(e, reply->entries)
			if (e->n == n)
				suggest_service_remove(line, &reply->entries, e);
	return r;
}
