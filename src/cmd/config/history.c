#include "cmd/config/history.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdio.h>

#include "base/json.h"
#include "cmd/config/apply.h"
#include "cmd/config/change.h"
#include "cmd/common/client.h"
#include "cmd/common/print.h"

#define COUNT_DEFAULT 20

/* ---- history ---- */

/* Several commits may belong to one run of a command. */
static bool is_same_command(const json_t *a, const json_t *b)
{
	return a == b || (ju_int(a, "run", 0) && ju_int(a, "run", 0) == ju_int(b, "run", 0) && streq(ju_str(a, "by", ""), ju_str(b, "by", "")));
}

static void print_commit(const json_t *e)
{
	_cleanup_free_ char *at = change_time(ju_int(e, "at", 0));
	const char *what = ju_bool(e, "removed", false) ? " (removed)" : ju_bool(e, "made", false) ? " (new)" : "";

	(void)printf("%6" PRId64 "  %s  ", ju_int(e, "n", 0), at);
	print_padded(20, ju_str(e, "by", "?"));
	(void)printf("%s%s\n", ju_str(e, "table", "?"), what);
}

static void print_command(const json_t *e)
{
	_cleanup_free_ char *cmd = change_command(e);

	(void)printf("        %s\n", cmd);
	if (*ju_str(e, "message", ""))
		(void)printf("        # %s\n", ju_str(e, "message", ""));
}

int cluster_history(const struct cmdline *line)
{
	const char *given = cmdline_get(line, 'n');
	int count = COUNT_DEFAULT, r;
	json_t *reply = NULL, *e;
	size_t i;

	if (given && number_parse(given, 1, INT32_MAX, &count) < 0)
		return command_usage(line, "-n takes a number from 1 on, not \"%s\"", given);
	r = change_history(line, cmdline_get(line, '4'), 0, count, &reply);
	if (r == EXIT_OK && cmdline_has(line, OPT_JSON))
		print_json(reply);
	else if (r == EXIT_OK)
		json_array_foreach(ju_arr(reply, "entries"), i, e) {
			const json_t *next = json_array_get(ju_arr(reply, "entries"), i + 1);

			print_commit(e);
			if (!next || !is_same_command(e, next))         /* commits of one run are listed together, with the command below them */
				print_command(e);
		}
	json_decref(reply);
	return r;
}

/* ---- diff ---- */

static int take_number(const struct cmdline *line, size_t at, int64_t *ret)
{
	const char *text = line->operands.v[at];
	char *end = NULL;

	*ret = strtoll(text, &end, 10);
	if (!isdigit((unsigned char)text[0]) || *end)
		return command_usage(line, "\"%s\" is not the number of a commit; cluster history lists them", text);
	return EXIT_OK;
}

/* Merges the commits in (low, high], newest first, into one change for each table: the oldest "old" and the newest "new". */
static void fold(json_t *tables, const json_t *e)
{
	const char *table = ju_str(e, "table", "?"), *key;
	json_t *set = ju_obj(tables, table), *pair;

	if (!set) {
		set = json_object();
		ju_set_new(tables, table, set);
	}
	json_object_foreach(ju_obj(e, "set"), key, pair) {
		json_t *known = json_object_get(set, key);

		ju_set_new(set, key, ju_pack("[O,O]", json_array_get(pair, 0), json_array_get(known ? known : pair, 1)));
	}
}

static bool is_known(const json_t *entries, int64_t n)
{
	json_t *e;
	size_t i;

	json_array_foreach(entries, i, e)
		if (ju_int(e, "n", 0) == n)
			return true;
	return false;
}

/* Why the history cannot show all changes in (low, high]; NULL: it can.  Caller frees. */
static char *gap(const json_t *entries, int64_t low, int64_t high)
{
	json_t *e;
	size_t i;

	json_array_foreach(entries, i, e) {
		int64_t n = ju_int(e, "n", 0), was = ju_int(e, "was", 0);

		if (n <= low || n > high)
			continue;
		if (ju_bool(e, "large", false))
			return xasprintf("commit %" PRId64 " has more changes of table %s than the history keeps", n, ju_str(e, "table", "?"));
		if (was > low && !is_known(entries, was))
			return xasprintf("commit %" PRId64 " of table %s is not in the history any more", was, ju_str(e, "table", "?"));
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

static int diff(const struct cmdline *line, const json_t *reply, int64_t from, int64_t to)
{
	const json_t *entries = ju_arr(reply, "entries");
	int64_t low = MIN(from, to), high = MAX(from, to), last = ju_int(reply, "last_commit", 0);
	_cleanup_free_ char *why = gap(entries, low, high);
	json_t *tables, *e;
	size_t i;

	if (!why && high > last)
		why = xasprintf("there is no commit %" PRId64 "; the newest is %" PRId64, high, last);
	if (why)
		return command_failed(line, EXIT_REFUSED, "tell the difference", why);
	tables = json_object();
	json_array_foreach(entries, i, e)
		if (ju_int(e, "n", 0) > low && ju_int(e, "n", 0) <= high)
			fold(tables, e);
	print_tables(tables, from > to);
	json_decref(tables);
	return EXIT_OK;
}

int cluster_diff(const struct cmdline *line)
{
	int64_t from = 0, to = 0;
	json_t *reply = NULL;
	int r = take_number(line, 0, &from);

	if (r == EXIT_OK && line->operands.n > 1)
		r = take_number(line, 1, &to);
	if (r == EXIT_OK)
		r = change_history(line, NULL, 0, 0, &reply);
	if (r == EXIT_OK)
		r = diff(line, reply, from, line->operands.n > 1 ? to : ju_int(reply, "last_commit", 0));
	json_decref(reply);
	return r;
}

/* ---- undo: a command may have made several commits, and they go together ---- */

static const json_t *commit_find(const json_t *entries, int64_t n)
{
	json_t *e;
	size_t i;

	json_array_foreach(entries, i, e)
		if (ju_int(e, "n", 0) == n)
			return e;
	return NULL;
}

static bool is_whole(const json_t *e)
{
	return ju_bool(e, "made", false) || ju_bool(e, "removed", false) || ju_bool(e, "large", false);
}

/* A later commit that the undo would overwrite: their common key, or "" for the whole table; NULL: none. */
static const char *shared_key(const json_t *undone, const json_t *later)
{
	const char *key;
	json_t *v;

	if (!streq(ju_str(undone, "table", ""), ju_str(later, "table", "")) || ju_int(later, "n", 0) <= ju_int(undone, "n", 0))
		return NULL;
	if (is_whole(undone) || is_whole(later))
		return "";
	json_object_foreach(ju_obj(undone, "set"), key, v)
		if (json_object_get(ju_obj(later, "set"), key))
			return key;
	return NULL;
}

/* Why this commit cannot be undone; NULL: it can.  Caller frees. */
static char *in_the_way(const json_t *entries, const json_t *undone)
{
	json_t *e;
	size_t i;

	if (ju_bool(undone, "large", false))
		return xstrdup("it changed more than the history keeps");
	json_array_foreach(entries, i, e) {
		const char *key = is_same_command(e, undone) ? NULL : shared_key(undone, e);
		_cleanup_free_ char *who = key ? change_who(e) : NULL;

		if (!key)
			continue;
		return xasprintf("%s%s of table %s was changed since by commit %" PRId64 " of %s; undo that one first", *key ? "" :
				 "the whole", key, ju_str(e, "table", "?"), ju_int(e, "n", 0), who);
	}
	return NULL;
}

/* The table as it was before the commit.  data: the table after it; null when there is none. */
static json_t *without(const json_t *commit, const json_t *data)
{
	json_t *before = json_is_object(data) ? json_deep_copy(data) : json_object(), *pair;
	const char *key;

	if (ju_bool(commit, "made", false)) {
		json_decref(before);
		return json_null();
	}
	json_object_foreach(ju_obj(commit, "set"), key, pair) {
		json_t *old = json_array_get(pair, 0);

		if (json_is_string(old))
			json_object_set(before, key, old);
		else
			json_object_del(before, key);
	}
	return before;
}

/* The tables without the commits of this run, newest first. */
static int tables_without(const struct cmdline *line, const json_t *entries, const json_t *undone, json_t *ret_wanted)
{
	json_t *tables = json_object(), *e, *wanted;
	const char *table;
	int r = EXIT_OK;
	size_t i;

	json_array_foreach(entries, i, e) {
		json_t *now = NULL;

		table = ju_str(e, "table", "");
		if (r != EXIT_OK || !is_same_command(e, undone))
			continue;
		if (!ju_obj(tables, table)) {
			r = change_table(line, table, &now);
			ju_set_new(tables, table, ju_pack("{ss,sI,sO}", "table", table, "base", (json_int_t)ju_int(now, "generation", 0), "data",
							  ju_obj(now, "data") ? ju_obj(now, "data") : json_null()));
			json_decref(now);
		}
		wanted = ju_obj(tables, table);
		ju_set_new(wanted, "data", without(e, json_object_get(wanted, "data")));
	}
	json_object_foreach(tables, table, wanted)
		json_array_append(ret_wanted, wanted);
	json_decref(tables);
	return r;
}

/* "cluster service add NAME" runs several commands.  They create the resource NAME in the group NAME-rg, and make the group managed. */
static void suggest_service_remove(const json_t *entries, const json_t *undone)
{
	static const char prefix[] = "rgm_rg_", suffix[] = "-rg";
	const char *table = ju_str(undone, "table", "");
	_cleanup_free_ char *name = NULL, *key = NULL;
	bool is_service = false, is_step = false;
	json_t *e;
	size_t i;

	if (strncmp(table, prefix, strlen(prefix)) != 0 || !streq(table + strlen(table) - strlen(suffix), suffix))
		return;
	name = xstrndup(table + strlen(prefix), strlen(table) - strlen(prefix) - strlen(suffix));
	key = xasprintf("rs.%s.type", name);
	json_array_foreach(entries, i, e) {
		const json_t *set = streq(ju_str(e, "table", ""), table) ? ju_obj(e, "set") : NULL;

		is_service |= json_object_get(set, key) != NULL;
		is_step |= is_same_command(e, undone) && (json_object_get(set, key) || json_object_get(set, "rg.managed"));
	}
	if (is_service && is_step)
		(void)fprintf(stderr, "To stop and remove the whole service: cluster service remove %s\n", name);
}

static int undo(const struct cmdline *line, const json_t *entries, int64_t n)
{
	const json_t *undone = commit_find(entries, n);
	_cleanup_free_ char *what = xasprintf("undo commit %" PRId64, n), *why = NULL, *message = NULL, *command = NULL;
	json_t *wanted, *e;
	size_t i;
	int r;

	if (!undone)
		return command_failed(line, EXIT_REFUSED, what, "there is no such commit in the history (cluster history)");
	json_array_foreach(entries, i, e)
		if (!why && is_same_command(e, undone))
			why = in_the_way(entries, e);
	if (why)
		return command_failed(line, EXIT_REFUSED, what, why);
	command = change_command(undone);
	message = xasprintf("undoes commit %" PRId64 ", \"%s\"", n, command);
	wanted = json_array();
	r = tables_without(line, entries, undone, wanted);
	if (r == EXIT_OK)
		return apply_tables(line, wanted, message);
	json_decref(wanted);
	return r;
}

int cluster_undo(const struct cmdline *line)
{
	json_t *reply = NULL;
	int64_t n;
	int r = take_number(line, 0, &n);

	if (r == EXIT_OK)
		r = change_history(line, NULL, 0, 0, &reply);
	if (r == EXIT_OK && (r = undo(line, ju_arr(reply, "entries"), n)) != EXIT_OK)
		suggest_service_remove(ju_arr(reply, "entries"), commit_find(ju_arr(reply, "entries"), n));
	json_decref(reply);
	return r;
}
