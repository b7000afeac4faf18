/* ccradm: reads and changes single tables, for repair.  If clusterd runs on this node, the cluster checks and makes the change.
 * Otherwise ccradm changes the files of this node, for example because the cluster cannot start.
 *
 * A table that is changed in its file gets a higher generation than all that this node knows, so one generation never has two
 * contents.  When the cluster forms the next time, this copy is the newest, unless the other nodes have changed the table in the
 * meantime.  With -o the generation is so high that this copy wins in any case (CCR_OVERRIDE_STEP).  A running cluster ignores
 * the change: a node that joins takes over the tables of the cluster. */
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <libgen.h>
#include <stdio.h>

#include "base/clock.h"
#include "base/file.h"
#include "base/json.h"
#include "base/paths.h"
#include "base/scan.h"
#include "base/varlink.h"
#include "core/ccr/ccr.h"
#include "core/ccr/history.h"
#include "core/ccr/schema.h"
#include "core/migration/migration.h"
#include "cmd/cmd.h"
#include "cmd/common/client.h"
#include "cmd/config/ccradm.h"
#include "cmd/config/change.h"
#include "node/clusterd/disk/bundles.h"

#define HISTORY_DIR  "/var/cluster/ccr"
#define HISTORY_FILE "/var/cluster/ccr/history"
#define ASK_MS 2000

struct table {
	const struct cmdline *line;
	const char *name;
	char    *what;          /* "change table X", for messages */
	bool     online;        /* clusterd runs: the table of the cluster */
	bool     edited;        /* -i: somebody edited the file, so its content before that is unknown */
	bool     there;         /* a file or a table of this name */
	uint64_t gen;           /* the generation it was made from; 0: none */
	json_t  *before;        /* NULL: no such table */
	json_t  *data;          /* the copy to change */
};

static void table_done(struct table *t)
{
	free(t->what);
	json_decref(t->before);
	json_decref(t->data);
}

static int fail(const struct table *t, const char *why)
{
	return command_failed(t->line, EXIT_REFUSED, t->what, why);
}

bool ccradm_clusterd_runs(void)
{
	struct vl_conn *conn = NULL;
	bool runs = vl_conn_open(path_state(PATH_CLUSTERD_SOCK), ASK_MS, &conn, NULL) == 0;

	vl_conn_close(conn);
	return runs;
}

/* A table may also be given by its path. */
static const char *table_name(const char *given)
{
	const char *dir = path_state(PATH_CCR);
	size_t n = strlen(dir);

	return strncmp(given, dir, n) == 0 && given[n] == '/' ? given + n + 1 : given;
}

static char *table_path(const char *name)
{
	return xasprintf("%s/%s", path_state(PATH_CCR), name);
}

/* ---- reading ---- */

/* After a power cut the last commit may be only in its bundle. */
static int unpack_bundles(const struct cmdline *line)
{
	int r = bundles_settle();

	return r < 0 ? command_failed(line, EXIT_REFUSED, "write the tables of the last change from " PATH_BUNDLES, strerror(-r)) : EXIT_OK;
}

static int read_here(struct table *t, const char *path, bool lenient)
{
	_cleanup_free_ char *text = NULL;
	struct err err = { 0 };
	size_t len;
	int r = lenient ? file_read_text(path, CCR_TABLE_BYTES_MAX, &text, &err) : file_read(path, CCR_TABLE_BYTES_MAX, &text, &len, &err);

	if (r == -ENOENT)
		return EXIT_OK;
	t->there = true;
	if (r == 0)
		r = lenient ? ccr_parse_lenient(text, strlen(text), &t->gen, &t->before, &err) : ccr_parse(text, len, &t->gen, &t->before, &err);
	if (r == 0)
		return EXIT_OK;
	_cleanup_free_ char *said = xasprintf("%.800s", err.text);

	if (!lenient && r == -EBADMSG)
		(void)err_set(&err, r, "%s; \"ccradm recover -o %s\" accepts it as it is", said, t->name);
	return fail(t, err.text);
}

static int read_online(struct table *t)
{
	_cleanup_shape_ const struct get_table_reply *reply = NULL;
	int r = change_table(t->line, t->name, &reply);

	if (r == EXIT_OK) {
		t->gen = (uint64_t)reply->generation;
		t->before = json_incref(reply->data);
	}
	return r;
}

static int table_open(struct table *t, const struct cmdline *line, const char *verb)
{
	_cleanup_free_ char *path = NULL;
	int r;

	*t = (struct table) { .line = line, .name = table_name(line->operands.v[0]) };
	t->what = xasprintf("%s table %s", verb, t->name);
	if (!streq(cmdline_get(line, 'Z') ?: "global", "global"))
		return fail(t, "zone clusters are not built yet");
	if (!ccr_table_name_ok(t->name))
		return fail(t, "this is not a valid table name");
	t->online = ccradm_clusterd_runs();
	path = table_path(t->name);
	r = t->online ? read_online(t) : unpack_bundles(line) ?: read_here(t, path, false);
	if (r == EXIT_OK)
		t->data = t->before ? json_deep_copy(t->before) : NULL;
	return r;
}

/* ---- writing the files of this node ---- */

/* A generation above all that this node has seen, also in damaged tables. */
static uint64_t next_generation(bool override)
{
	uint64_t last = 0;

	FOR_NAMES(name, "%s", path_state(PATH_CCR)) {
		_cleanup_free_ char *path = table_path(name), *text = NULL;
		json_t *data = NULL;
		uint64_t gen = 0;
		size_t len;

		if (!ccr_table_name_ok(name) || file_read(path, CCR_TABLE_BYTES_MAX, &text, &len, NULL) < 0)
			continue;
		if (ccr_parse_lenient(text, len, &gen, &data, NULL) == 0 || gen)
			last = MAX(last, gen);
		json_decref(data);
	}
	return last + (override ? CCR_OVERRIDE_STEP : 1);
}

/* Adds an entry to the history of this node; a failure is only reported. */
static void record(const struct table *t, uint64_t gen)
{
	_cleanup_free_ char *by = xasprintf("root@%s, by hand", path_hostname());
	const struct ccr_prepare prep = { .n = gen, .by = by, .cmd = t->line->text, .message = cmdline_get(t->line, OPT_MESSAGE),
					  .at = realtime_ms() };
	_cleanup_json_ json_t *parts = ju_pack("[o]", history_part(t->name, t->gen, t->before, t->data));
	json_t *entry = history_entry(&prep, parts);

	if (t->edited) {
		json_object_del(entry, "set");
		json_object_del(entry, "made");
		ju_set_bool(entry, "large", true);
	}
	_cleanup_free_ char *text = ju_dump(entry), *row = xasprintf("%s\n", text);

	json_decref(entry);
	(void)path_mkdirs(path_state(HISTORY_DIR), 0700);
	_cleanup_close_ int fd = open(path_state(HISTORY_FILE), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600);

	if (fd < 0 || write(fd, row, strlen(row)) != (ssize_t)strlen(row) || fsync(fd) < 0)
		command_note(t->line, "The table is changed, but its history could not be written: %s", strerror(errno));
}

static int write_here(const struct table *t, const char *path, bool override)
{
	uint64_t gen = next_generation(override);
	_cleanup_free_ char *text = ccr_format(gen, t->data);
	struct err err = { 0 };

	if (ccradm_clusterd_runs())            /* since the check at the beginning */
		return fail(t, "clusterd was started in the meantime; nothing was changed");
	if (file_write(path, text, strlen(text), 0600, true, &err) < 0)
		return fail(t, err.text);
	record(t, gen);
	return EXIT_OK;
}

/* A table may wait for its migration. */
static int check_schema(const struct table *t, struct err *err)
{
	_cleanup_json_ json_t *data = json_copy(t->data);

	migration_drop_keys(data);
	return schema_check_table(t->name, data, err);
}

static int table_write(const struct table *t)
{
	_cleanup_free_ char *path = table_path(t->name);
	struct err err = { 0 };

	if (t->data && check_schema(t, &err) < 0)
		return fail(t, err.text);
	if (t->online)
		return request_run(t->line, change_request(t->name, (int64_t)t->gen, t->data, false), "%s", t->what);
	return write_here(t, path, false);
}

/* ---- pairs ---- */

static int show_key(const struct cmdline *line)
{
	_cleanup_(table_done) struct table t = { 0 };
	const char *value;
	int r = table_open(&t, line, "read");

	if (r != EXIT_OK)
		return r;
	value = ju_str(t.data, cmdline_get(line, 'k'), NULL);
	if (!value)
		return fail(&t, t.data ? "there is no such key" : "there is no such table");
	(void)printf("%s\n", value);
	return EXIT_OK;
}

/* Whether the key must exist or must not exist. */
static int edit_key(const struct cmdline *line, bool must_be, bool remove)
{
	_cleanup_(table_done) struct table t = { 0 };
	const char *key = cmdline_get(line, 'k');
	int r = table_open(&t, line, "change");

	if (r != EXIT_OK)
		return r;
	if (!t.data)
		return fail(&t, "there is no such table");
	if (must_be != (json_object_get(t.data, key) != NULL))
		return fail(&t, must_be ? "there is no such key" : "there is such a key already");
	if (remove)
		json_object_del(t.data, key);
	else
		ju_set_str(t.data, key, cmdline_get(line, 'v'));
	return table_write(&t);
}

static int add_key(const struct cmdline *line)    { return edit_key(line, false, false); }
static int change_key(const struct cmdline *line) { return edit_key(line, true, false); }
static int delete_key(const struct cmdline *line) { return edit_key(line, true, true); }

/* ---- tables ---- */

static int add_table(const struct cmdline *line)
{
	_cleanup_(table_done) struct table t = { 0 };
	int r = table_open(&t, line, "create");

	if (r != EXIT_OK)
		return r;
	if (t.data)
		return fail(&t, "there is such a table already");
	t.data = json_object();
	return table_write(&t);
}

static int remove_table(const struct cmdline *line)
{
	_cleanup_(table_done) struct table t = { 0 };
	int r = table_open(&t, line, "remove");

	if (r != EXIT_OK)
		return r;
	if (!t.data)
		return fail(&t, "there is no such table");
	if (streq(t.name, "infrastructure"))
		return fail(&t, "no node could find its cluster without it");
	json_decref(TAKE_PTR(t.data));
	return table_write(&t);
}

static int replace_table(const struct cmdline *line)
{
	_cleanup_(table_done) struct table t = { 0 };
	_cleanup_free_ char *text = NULL;
	struct err err = { 0 };
	uint64_t gen;
	int r = table_open(&t, line, "replace");

	if (r != EXIT_OK)
		return r;
	if (!t.data)
		return fail(&t, "there is no such table; \"ccradm addtab\" creates it");
	json_decref(TAKE_PTR(t.data));
	if (file_read_text(cmdline_get(line, 'i'), CCR_TABLE_BYTES_MAX, &text, &err) < 0)
		return fail(&t, err.text);
	if (ccr_parse_lenient(text, strlen(text), &gen, &t.data, &err) < 0 || !t.data)
		return fail(&t, err.text[0] ? err.text : "the file says that the table is removed; use remtab");
	return table_write(&t);
}

/* ---- a file that was edited or damaged ---- */

/* Keeps the lines as they are and corrects the first two (generation and checksum). */
static int repair(struct table *t, const char *from, const char *path, bool override, bool any_key)
{
	struct err err = { 0 };
	int r;

	if (ccradm_clusterd_runs())
		return fail(t, "clusterd runs on this node and has its own copy: stop the cluster here first, or use \"ccradm replace\"");
	r = read_here(t, from, true);
	if (r != EXIT_OK)
		return r;
	if (!t->there)
		return fail(t, "there is no such file");
	t->data = TAKE_PTR(t->before);
	t->edited = true;
	if (t->data && !any_key && check_schema(t, &err) < 0)
		return fail(t, err.text);
	return unpack_bundles(t->line) ?: write_here(t, path, override);
}

int ccradm_override(const struct cmdline *line, const char *table, const json_t *changes)
{
	_cleanup_(table_done) struct table t = { .line = line, .name = table, .what = xasprintf("change table %s", table) };
	_cleanup_free_ char *path = table_path(table);
	int r = unpack_bundles(line) ?: read_here(&t, path, false);

	if (r != EXIT_OK || !t.before)
		return r != EXIT_OK ? r : fail(&t, "there is no such table");
	t.data = json_deep_copy(t.before);
	(void)json_object_update(t.data, (json_t *)changes);
	return write_here(&t, path, true);
}

int ccradm_read_all_here(const struct cmdline *line, json_t **ret)
{
	_cleanup_(strlist_done) struct strlist names = { 0 };
	int r = unpack_bundles(line);

	FOR_NAMES(name, "%s", path_state(PATH_CCR))
		if (ccr_table_name_ok(name) && !text_ends_with(name, ".damaged") && !text_ends_with(name, ".tmp") && !text_ends_with(name, ".intent"))
			strlist_add(&names, name);
	strlist_sort(&names);
	*ret = json_object();
	for (size_t i = 0; i < names.n && r == EXIT_OK; i++) {
		_cleanup_(table_done) struct table t = { .line = line, .name = names.v[i], .what = xasprintf("read table %s", names.v[i]) };
		_cleanup_free_ char *path = table_path(t.name);

		r = read_here(&t, path, false);
		if (t.before)
			ju_set_new(*ret, t.name, TAKE_PTR(t.before));
	}
	return r;
}

int ccradm_write_here(const struct cmdline *line, const char *table, json_t *data)
{
	_cleanup_(table_done) struct table t = { .line = line, .name = table, .what = xasprintf("change table %s", table),
						 .data = json_incref(data) };
	_cleanup_free_ char *path = table_path(table);

	return read_here(&t, path, false) ?: write_here(&t, path, false);
}

static int recover(const struct cmdline *line)
{
	_cleanup_(table_done) struct table t = { .line = line, .name = table_name(line->operands.v[0]) };
	_cleanup_free_ char *path = NULL;

	t.what = xasprintf("recover table %s", t.name);
	if (!streq(cmdline_get(line, 'Z') ?: "global", "global"))
		return fail(&t, "zone clusters are not built yet");
	if (!ccr_table_name_ok(t.name))
		return fail(&t, "this is not a valid table name");
	path = table_path(t.name);
	return repair(&t, path, path, true, cmdline_has(line, 'f'));
}

/* The path of Sun Cluster 3.0 is a link, but an editor may have replaced it by a file. */
static int repair_linked(struct table *t, const char *link)
{
	_cleanup_free_ char *path = table_path(t->name);
	int r = repair(t, link, path, cmdline_has(t->line, 'o'), false);

	if (r == EXIT_OK && (unlink(link) < 0 || symlink("global/infrastructure", link) < 0))
		return fail(t, strerror(errno));
	return r;
}

static int repair_file(const struct cmdline *line)
{
	const char *path = cmdline_get(line, 'i');
	_cleanup_free_ char *copy = xstrdup(path);
	_cleanup_(table_done) struct table t = { .line = line, .name = basename(copy) };

	t.what = xasprintf("recover %s", path);
	if (!ccr_table_name_ok(t.name))
		return fail(&t, "the name of the file is not a valid table name");
	if (streq(path, path_state("/etc/cluster/ccr/infrastructure")))
		return repair_linked(&t, path);
	return repair(&t, path, path, cmdline_has(line, 'o'), false);
}

/* ---- the table of commands ---- */

#define ZONE { 'Z', NULL, "ZC", "global; zone clusters are not built yet" }
static const struct option_info file_options[] = {
	{ 'i', NULL, "FILE", "correct the checksum of an edited table" },
	{ 'o', NULL, NULL,   "override: this copy wins at the next formation" },
};
static const struct option_info recover_options[] = {
	ZONE,
	{ 'f', NULL, NULL, "even when keys are unknown" },
	{ 'o', NULL, NULL, "override: this copy wins at the next formation" },
};
static const struct option_info replace_options[] = { ZONE, { 'i', NULL, "NEWDATA", "lines of key, tab, value" } };
static const struct option_info table_options[] = { ZONE };
static const struct option_info pair_options[] = {
	ZONE, { 'k', NULL, "KEY", "the key" }, { 'v', NULL, "VALUE", "the value" },
};

#define TABLE_OPERAND NULL, { "TABLE", 1, 1 }
static const struct form file_forms[] = {
	{ "i", "o", NULL, PRIVILEGE_CHANGE, "correct the checksum of an edited table", repair_file },
};
static const struct form recover_forms[] = {
	{ "o", "Zf", NULL, PRIVILEGE_CHANGE, "accept a table of this node as it is, and let it win", recover, TABLE_OPERAND },
};
static const struct form replace_forms[] = {
	{ "i", "Z", NULL, PRIVILEGE_CHANGE, "replace the contents of a table", replace_table, TABLE_OPERAND },
};
static const struct form addtab_forms[] = { { "", "Z", NULL, PRIVILEGE_CHANGE, "make an empty table", add_table, TABLE_OPERAND } };
static const struct form remtab_forms[] = { { "", "Z", NULL, PRIVILEGE_CHANGE, "remove a table", remove_table, TABLE_OPERAND } };
static const struct form addkey_forms[] = { { "vk", "Z", NULL, PRIVILEGE_CHANGE, "add a pair", add_key, TABLE_OPERAND } };
static const struct form changekey_forms[] = {
	{ "vk", "Z", NULL, PRIVILEGE_CHANGE, "change the value of a key", change_key, TABLE_OPERAND },
};
static const struct form delkey_forms[] = { { "k", "Z", NULL, PRIVILEGE_CHANGE, "delete a pair", delete_key, TABLE_OPERAND } };
static const struct form showkey_forms[] = { { "k", "Z", NULL, PRIVILEGE_NONE, "print the value of a key", show_key, TABLE_OPERAND } };

#define TABLE(o, n, f) o, n, f, ARRAY_SIZE(f)
static const struct command_info old_form = {
	"ccradm", "repair a table that was edited", TABLE(file_options, ARRAY_SIZE(file_options), file_forms),
};
static const struct command_info subcommands[] = {
	{ "ccradm addkey",    "add a pair to a table",             TABLE(pair_options, 3, addkey_forms) },
	{ "ccradm addtab",    "make an empty table",               TABLE(table_options, 1, addtab_forms) },
	{ "ccradm changekey", "change the value of a key",         TABLE(pair_options, 3, changekey_forms) },
	{ "ccradm delkey",    "delete a pair from a table",        TABLE(pair_options, 2, delkey_forms) },
	{ "ccradm recover",   "accept a table as it is",         TABLE(recover_options, 3, recover_forms) },
	{ "ccradm remtab",    "remove a table",                    TABLE(table_options, 1, remtab_forms) },
	{ "ccradm replace",   "replace the contents of a table",   TABLE(replace_options, 2, replace_forms) },
	{ "ccradm showkey",   "print the value of a key",          TABLE(pair_options, 2, showkey_forms) },
};
const struct command_family ccradm_family = {
	"ccradm", "the tables of the configuration repository, one by one, for repair", subcommands, ARRAY_SIZE(subcommands),
	.plain = &old_form, .shell_only = true,
};
