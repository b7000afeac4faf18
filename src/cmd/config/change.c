#include "cmd/config/change.h"

#include <stdio.h>
#include <time.h>

#include "base/buf.h"
#include "base/json.h"
#include "cmd/common/client.h"
#include "cmd/config/config_text.h"

#define COMMAND_SHOWN 300       /* bytes of a command line that are shown; --json has all of it */
#define VALUE_SHOWN 160         /* characters of a value that are shown */

static void print_value(const json_t *value)
{
	const char *text = json_string_value(value);
	_cleanup_free_ char *escaped = text ? config_text_escape(text) : NULL;
	size_t len = escaped ? strlen(escaped) : 0;

	if (!escaped) {
		(void)printf("(not set)");
		return;
	}
	if (len > VALUE_SHOWN) {
		escaped[VALUE_SHOWN] = '\0';
		text_trim(escaped);
	}
	(void)printf("\"%s\"", escaped);
	if (len > VALUE_SHOWN)
		(void)printf("... (%zu characters)", len);
}

void change_print(const char *table, const json_t *set)
{
	_cleanup_free_ const char **keys = ju_keys(set);
	json_t *pair;

	if (!keys[0])
		return;
	(void)printf("table %s\n", table);
	for (size_t i = 0; keys[i]; i++) {
		pair = json_object_get(set, keys[i]);
		(void)printf("  %s: ", keys[i]);
		print_value(json_array_get(pair, 0));
		(void)printf(" -> ");
		print_value(json_array_get(pair, 1));
		(void)printf("\n");
	}
}

void changes_print(const json_t *changes, const char *then)
{
	const char *table;
	json_t *set;

	for (int rank = 0; rank < 4; rank++)    /* the cluster, types, groups, removals */
		json_object_foreach((json_t *)changes, table, set) {
			if (rank == 3 && json_is_null(set))
				(void)printf("table %s is removed\n", table);
			else if (rank == (text_after(table, "rgm_rg_") ? 2 : text_after(table, "rgm_") != NULL))
				change_print(table, set);
		}
	if (then)
		(void)puts(then);
	(void)fflush(stdout);
}

char *change_time(int64_t wall_ms)
{
	time_t seconds = wall_ms / 1000;
	struct tm tm;
	char text[32];

	if (!localtime_r(&seconds, &tm) || !strftime(text, sizeof text, "%Y-%m-%d %H:%M:%S", &tm))
		return xstrdup("?");
	return xstrdup(text);
}

char *change_command(const struct history_entry *commit)
{
	_cleanup_free_ char *cut = xstrndup(commit->cmd, COMMAND_SHOWN);

	text_trim(cut);
	return xasprintf("%s%s", cut, strlen(commit->cmd) > COMMAND_SHOWN ? "..." : "");
}

char *change_who(const struct history_entry *commit)
{
	_cleanup_free_ char *at = change_time(commit->at), *cmd = change_command(commit);

	return xasprintf("%s at %s with \"%s\"", commit->by, at, cmd);
}

/* ---- clusterd ---- */

int change_history(const struct cmdline *line, const char *table, int64_t after, int64_t limit, const struct history_reply **ret)
{
	json_t *params = ju_pack("{ss*,sI}", "table", table, "after", (json_int_t)after);

	if (limit)
		ju_set_int(params, "limit", limit);
	return CLIENT_READ(line, "read the history of the configuration", "History", params, history_reply, ret);
}

int change_table(const struct cmdline *line, const char *table, const struct get_table_reply **ret)
{
	_cleanup_free_ char *what = xasprintf("read table %s", table);
	bool missing = false;

	if (client_probe(line, "org.parhelion.Cluster.GetTable", ju_pack("{ss}", "table", table), &missing) != EXIT_OK && missing) {
		*ret = get_table_reply_read(NULL);
		return EXIT_OK;
	}
	return CLIENT_READ(line, what, "GetTable", ju_pack("{ss}", "table", table), get_table_reply, ret);
}

json_t *change_request(const char *table, int64_t base, const json_t *data, bool check)
{
	json_t *o = ju_pack("{ss,ss,sI}", "op", "table_change", "table", table, "base", (json_int_t)base);

	ju_set_new(o, "data", data ? json_incref((json_t *)data) : json_null());
	if (check)
		ju_set_bool(o, "check", true);
	return o;
}
