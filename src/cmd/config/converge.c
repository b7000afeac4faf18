#include "cmd/config/converge.h"

#include <stdio.h>
#include <unistd.h>

#include "base/infrastructure.h"
#include "base/secret.h"
#include "base/secret_store.h"
#include "cmd/common/client.h"
#include "cmd/common/print.h"
#include "cmd/common/props.h"
#include "cmd/config/change.h"
#include "cmd/databases/database.h"

/* What groups stand on comes before them, and goes after them. */
static void (*const stages[])(struct converge *c) = {
	converge_nodes,	 converge_settings, converge_disks,	   converge_quorum,
	converge_wanted, converge_groups,   converge_remove_disks, converge_remove_containers,
	converge_policy,
};

/* ---- steps ---- */

bool converge_stopped(const struct converge *c)
{
	return c->code != EXIT_OK && (c->exact || exit_is_hopeless(c->code));
}

void converge_failed(struct converge *c, int code, const char *what)
{
	if (c->code == EXIT_OK || exit_is_hopeless(code))
		c->code = code;
	if (!strlist_has(&c->failures, what))
		strlist_add(&c->failures, what);
}

void converge_refuse(struct converge *c, int code, const char *what, const char *reason_fmt, ...)
{
	_cleanup_free_ char *reason = XFORMAT(reason_fmt);

	if (!strlist_has(&c->failures, what))
		converge_failed(c, command_failed(c->line, (enum command_exit)code, what, reason), what);
}

/* Programs apply the same file again and again, and do not know who works on a machine at that moment. */
bool converge_keeps(const struct converge *c, const char *name, const char *state, const char *cure)
{
	if (c->keeps_maintenance && c->planning)
		command_note(c->line, "%s stays %s; to end that, run %s %s", name, state, cure, name);
	return c->keeps_maintenance;
}

void converge_refresh(struct converge *c)
{
	json_t *now = NULL, *generations = NULL;
	int r = exit_is_hopeless(c->code)
			? c->code
			: tables_read_again(c->line, c->now, c->generations, &now, &generations);

	if (r != EXIT_OK) {
		c->code = r;
		return;
	}
	json_decref(c->now);
	json_decref(c->generations);
	c->now = now;
	c->generations = generations;
}

bool converge_step(struct converge *c, json_t *request, const char *what_fmt, ...)
{
	_cleanup_json_ json_t *body = request;
	_cleanup_free_ char *what = NULL;
	int r;

	what = XFORMAT(what_fmt);
	if (converge_stopped(c))
		return false;
	if (c->planning) {
		strlist_add(&c->steps, what);
		c->changes_cluster = true;
		return true;
	}
	r = request_run(c->line, TAKE_PTR(body), "%s", what);
	c->took_steps = true;
	if (r != EXIT_OK)
		converge_failed(c, r, what);
	return r == EXIT_OK;
}

void converge_run(struct converge *c, bool planning)
{
	c->planning = planning;
	for (size_t i = 0; i < ARRAY_SIZE(stages) && !converge_stopped(c); i++) {
		stages[i](c);
		if (!planning)
			converge_refresh(c);
	}
}

/* ---- secrets ---- */

static void list_secret(const json_t *now, const char *table, const char *key, const char *value,
			struct strlist *ret)
{
	const char *rest = text_after(key, "cluster.nodes."), *name = rest ? strchr(rest, '.') : NULL;
	const char *node = name ? infra_node(now, (unsigned)strtoul(rest, NULL, 10), NODE_NAME) : "";
	size_t n = strlen(key) - (strlen(key) > 5 && text_ends_with(key, "_file") ? 5 : 0);
	_cleanup_free_ char *secret = xstrndup(key, n);

	if (!key[n] || *value != '/' || !(secret_is_name(secret) || secret_is_ocf_parameter(secret)) ||
	    access(value, F_OK) == 0)
		return;
	if (name && secret_store_has_path(value))
		strlist_take(ret, xasprintf("clnode set -p %s=PASSWORD %s", secret + (name + 1 - key), node));
	else
		strlist_take(ret, xasprintf("write %s on each node, for root only (%s of table %s)", value,
					    key, table));
}

/* A password that an old table had is "(hidden)" in the file. */
static void list_hidden(const struct converge *c, struct strlist *ret)
{
	const json_t *table = file_cluster(c), *now = present_cluster(c);

	for (unsigned id = infra_next_node(table, 0); id; id = infra_next_node(table, id)) {
		const char *node = infra_node(table, id, NODE_NAME), *key;
		_cleanup_json_ json_t *was = infra_below_node(table, id, "");
		_cleanup_json_ json_t *is = infra_below_node(now, infra_find_node(now, node), "");
		json_t *v;

		json_object_foreach(was, key, v)
			if (streq(json_string_value(v), SECRET_HIDDEN) && !json_object_get(is, key) &&
			    !ju_strf(is, NULL, "%s_file", key))
				strlist_take(ret, xasprintf("clnode set -p %s=PASSWORD %s", key, node));
	}
}

/* Looks at the file, not at the cluster: a missing secret may be the reason why an object was not restored.
 */
static void list_secrets(const struct converge *c, struct strlist *ret)
{
	const char *table, *key;
	json_t *data, *v;

	json_object_foreach(c->file->tables, table, data)
		json_object_foreach(data, key, v) {
			const char *is = ju_str(ju_obj(c->now, table), key, NULL);

			if (!secret_store_has_path(is) || access(is, F_OK) != 0)
				list_secret(data, table, key, json_string_value(v), ret);
		}
	list_hidden(c, ret);
}

/* ---- reports ---- */

static bool has_plan(const struct converge *c)
{
	return json_object_size(c->changes) || c->steps.n;
}

static void print_list(FILE *to, const char *title, const struct strlist *list)
{
	(void)fflush(stdout);
	if (list->n)
		(void)fprintf(to, "%s\n", title);
	for (size_t i = 0; i < list->n; i++)
		(void)fprintf(to, "  %s\n", list->v[i]);
}

static void print_plan(const struct converge *c)
{
	changes_print(c->changes, has_plan(c) || c->failures.n ? NULL : NOTHING_TO_CHANGE);
	print_list(stdout, "steps", &c->steps);
	(void)fflush(stdout);
}

static void note_gaps(const struct converge *c)
{
	if (c->file->is_old_text)
		command_note(c->line,
			     "This export has version 1, which may lack fence passwords and properties with "
			     "\"token\", \"secret\" or \"passw\" in their names. Check those, and run clnode "
			     "fence-test");
	else if (c->file->is_xml && c->file->version == 1)
		command_note(c->line, "This XML has version 1, which has no disks, no fence settings and no "
				      "properties of the cluster and the nodes. Set those again");
}

static void note_force(const struct converge *c)
{
	for (size_t i = 0; i < c->failures.n && !cmdline_has(c->line, OPT_FORCE); i++)
		if (text_after(c->failures.v[i], "add quorum device") ||
		    text_after(c->failures.v[i], "add disk")) {
			command_note(c->line, "If a device belongs to the old cluster, and that cluster is "
					      "gone, use --force");
			return;
		}
}

static void report(const struct converge *c, bool changed)
{
	_cleanup_(strlist_done) struct strlist secrets = { 0 };

	if (!c->exact && !exit_is_hopeless(c->code)) {
		list_secrets(c, &secrets);
		note_gaps(c);
		note_force(c);
	}
	if (cmdline_has(c->line, OPT_JSON)) {
		_cleanup_json_ json_t *out =
			ju_pack("{sb,sO,so,so,so*}", "changed", changed, "tables", c->changes, "steps",
				strings_json(&c->steps), "failed", strings_json(&c->failures), "secrets",
				c->exact ? NULL : strings_json(&secrets));

		print_json(out);
		return;
	}
	print_list(stdout, "Enter these secrets again:", &secrets);
	if (!c->exact)
		print_list(stderr,
			   "Not done; remove the causes above, and run the command again:", &c->failures);
}

/* ---- the commands ---- */

void converge_done(struct converge *c)
{
	json_decref(c->now);
	json_decref(c->generations);
	json_decref(c->wanted);
	json_decref(c->changes);
	strlist_done(&c->steps);
	strlist_done(&c->failures);
	strlist_done(&c->restart);
}

/* Others may have changed the cluster meanwhile.  Their tables stay as they are now. */
static void keep_foreign(const struct converge *c, json_t *tables)
{
	_cleanup_json_ json_t *names = json_copy(tables);
	const char *table;
	json_t *data;

	json_object_update(names, c->now);
	json_object_foreach(names, table, data) {
		if (text_after(table, "rgm_") ? c->changed_groups && json_object_get(c->changes, table)
					      : c->took_steps)
			continue;
		if (ju_obj(c->now, table))
			json_object_set(tables, table, ju_obj(c->now, table));
		else
			json_object_del(tables, table);
	}
}

void converge_tell_unchanged(const struct converge *c)
{
	(void)fprintf(stderr, "%s\n", c->outcome ?: "Nothing was changed.");
}

/* Runs the same stages, with the earlier tables as their goal. */
int converge_go_back(struct converge *failed, json_t *tables)
{
	struct export_file before = { .tables = tables, .version = EXPORT_VERSION };
	_cleanup_(converge_done) struct converge c = {
		.line = failed->line, .file = &before, .exact = true, .restart = failed->restart
	};

	failed->restart = (struct strlist){ 0 };
	c.code = exit_is_hopeless(failed->code) ? failed->code : EXIT_OK;
	keep_foreign(failed, tables);
	converge_refresh(&c);
	converge_run(&c, false);
	(void)fputs(c.code == EXIT_OK ? "The earlier steps were undone.\n"
				      : "A part may be changed: see \"cluster history\". Run the command "
					"again for the rest.\n",
		    stderr);
	return c.code;
}

/* An operator may stop services, but could not finish the work.  So this asks before the first step. */
static void check_right(struct converge *c)
{
	static const char what[] = "change the configuration";
	int64_t base = ju_int(c->generations, INFRASTRUCTURE, 0);
	json_t *request = change_request(INFRASTRUCTURE, base, present_cluster(c), true);
	int r = request_run(c->line, request, "%s", what);

	if (r != EXIT_OK)
		converge_failed(c, r, what);
}

static int await_databases(const struct converge *c, const json_t *before)
{
	_cleanup_(strlist_done) struct strlist new_groups = { 0 };
	const char *table;
	json_t *data;

	json_object_foreach(c->now, table, data)
		if (text_after(table, "rgm_rg_") && !ju_obj(before, table))
			strlist_add(&new_groups, text_after(table, "rgm_rg_"));
	return databases_await_restored(c->line, &new_groups);
}

/* tables: those before the first step. */
static int finish_by_operation(struct converge *c, const json_t *tables)
{
	bool changed = false, has_ended = converge_by_operation(c, &changed);

	if (has_ended || cmdline_has(c->line, OPT_JSON))
		report(c, changed);
	if (has_ended && !c->exact && !exit_is_hopeless(c->code))
		return await_databases(c, tables) ?: c->code;
	return c->code;
}

static int converge(const struct cmdline *line, bool exact)
{
	_cleanup_(export_file_done) struct export_file file = { 0 };
	_cleanup_(converge_done) struct converge c = {
		.line = line, .file = &file, .exact = exact, .keeps_maintenance = exact
	};
	_cleanup_json_ json_t *before = NULL, *tables = NULL;
	int r = cmdline_has(line, OPT_SHOW_ONLY) ? EXIT_OK : converge_await_earlier(line);
	bool changed;

	r = r ?: export_file_read(line, &file);
	if (r != EXIT_OK)
		return r;
	if (file.is_cut)
		return command_failed(
			line, EXIT_REFUSED, "read the configuration",
			"the line \"# end of export\" is missing, so the file may be cut off; use a "
			"whole copy, or add that line");
	if (exact && file.is_part)
		return command_failed(line, EXIT_REFUSED, "read the configuration",
				      "the XML is not an export of the whole cluster, and --exact would "
				      "delete what it lacks; use a file of \"cluster export\", or leave out "
				      "--exact");
	c.changes = json_object();
	c.now = json_incref(file.present);
	c.generations = json_incref(file.present_generations);
	before = json_incref(c.generations);
	tables = json_deep_copy(c.now);
	converge_run(&c, true);
	secret_hide(ju_obj(c.changes, INFRASTRUCTURE));
	if (!cmdline_has(line, OPT_JSON) && !converge_stopped(&c))
		print_plan(&c);
	if (cmdline_has(line, OPT_SHOW_ONLY)) {
		report(&c, has_plan(&c));
		return c.code;
	}
	if (has_plan(&c) && !converge_stopped(&c))
		check_right(&c);
	if (!converge_stopped(&c) && converge_needs_operation(&c))
		return finish_by_operation(&c, tables);
	if (has_plan(&c) && !converge_stopped(&c))
		converge_run(&c, false);
	changed = (c.took_steps || c.changed_groups) && !json_equal(before, c.generations);
	report(&c, changed);
	if (!exact && !exit_is_hopeless(c.code))
		return await_databases(&c, tables) ?: c.code;
	if (!exact || c.code == EXIT_OK)
		return c.code;
	if (c.planning || (!changed && !exit_is_hopeless(c.code)))
		converge_tell_unchanged(&c);
	else
		(void)converge_go_back(&c, tables);
	return c.code;
}

int cluster_apply_exact(const struct cmdline *line)
{
	return converge(line, true);
}

int cluster_restore(const struct cmdline *line)
{
	return converge(line, false);
}
