/* cluster import: compat/pacemaker translates the file into tables, and apply.c checks and commits them.  Nothing is started, because Pacemaker may
 * still run the same services. */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>

#include "base/file.h"
#include "base/plain.h"
#include "base/shapes/commands.h"
#include "cmd/common/client.h"
#include "cmd/common/print.h"
#include "cmd/config/apply.h"
#include "cmd/config/tables.h"
#include "cmd/groups/rtr_file.h"
#include "compat/foreign/foreign.h"
#include "compat/pacemaker/pacemaker.h"
#include "core/ccr/history.h"

#define OPT_FILE      '3'
#define OPT_ONLY_SHOW '5'
#define OPT_PARTIAL   '6'
#define START_COMMAND "  clresourcegroup online -M "    /* one for each group: with several groups it would ignore their order */

struct import {
	const struct cmdline *line;
	json_t *present, *generations;  /* the tables of the cluster; NULL: a dry run without a cluster */
	const struct import_result *result;
};

static int refuse(const struct import *im, enum command_exit code, const char *why)
{
	_cleanup_free_ char *what = xasprintf("import %s", cmdline_get(im->line, OPT_FILE)), *plain = plain_text(why);

	(void)fflush(stdout);
	return command_failed(im->line, code, what, plain);
}

static int read_node_names(const struct cmdline *line, json_t *names)
{
	_cleanup_(strlist_done) struct strlist items = { 0 };

	if (cmdline_has(line, 'n') && cmdline_list(line, 'n', &items) < 0)
		return EXIT_USAGE;
	for (size_t i = 0; i < items.n; i++) {
		const char *equals = strchr(items.v[i], '=');

		if (!equals || equals == items.v[i] || !equals[1])
			return command_usage(line, "--node needs OLD=NEW, such as pcmk-1=node1");
		ju_set_strf(names, equals + 1, "%.*s", (int)(equals - items.v[i]), items.v[i]);
	}
	return EXIT_OK;
}

static int read_present(struct import *im)
{
	bool missing;

	if (cmdline_has(im->line, OPT_ONLY_SHOW) && client_probe(im->line, "org.parhelion.Cluster.ListTables", NULL, &missing) == EXIT_NO_DAEMON)
		return EXIT_OK;
	return tables_read(im->line, &im->present, &im->generations);
}

static const json_t *present_data(const struct import *im, const char *table) { return ju_obj(im->present, table); }

static int read_type(void *ctx, const char *type, char **ret_text, struct err *err)
{
	_cleanup_free_ char *table = xasprintf("rgm_rt_%s", type), *note = NULL;        /* on roles; the report covers them */
	_cleanup_free_ char *shipped_table = NULL;
	_cleanup_json_ json_t *shipped = NULL;
	const char *registered = ju_str(present_data(ctx, table), "rtr", NULL);

	if (!registered && foreign_is_type(type))
		return foreign_rtr(type, ret_text, &note, err);
	if (!registered && rtr_table(type, &shipped_table, &shipped, err) < 0)
		return -ENOENT;
	*ret_text = xstrdup(registered ?: ju_str(shipped, "rtr", ""));
	return 0;
}

static bool has_groups(const struct import *im)
{
	const char *name;
	json_t *data;

	json_object_foreach(im->present, name, data)
		if (text_after(name, "rgm_rg_"))
			return true;
	return false;
}

static int translate_file(struct import *im, const json_t *node_names)
{
	struct pacemaker_input input = { .infrastructure = present_data(im, "infrastructure"), .node_names = node_names, .read_type = read_type,
					 .has_groups = has_groups(im), .ctx = im };
	_cleanup_free_ char *text = NULL;
	_cleanup_json_ json_t *result = NULL;
	struct err err = { 0 };

	if (file_read_given(cmdline_get(im->line, OPT_FILE), CIB_MAX_BYTES, &text, &input.len, &err) < 0)
		return refuse(im, EXIT_IO, err.text);
	input.text = text;
	if (pacemaker_translate(&input, &result, &err) < 0)
		return refuse(im, EXIT_INVALID, err.text);
	im->result = import_result_read(result);
	return EXIT_OK;
}

/* Returns their number. */
static size_t print_notes(const struct import *im, bool lost, const char *title)
{
	size_t count = 0;
	FILE *out = cmdline_has(im->line, OPT_JSON) ? stderr : stdout;

	FOR_ALL(note, im->result->notes)
		if (note->lost == lost)
			(void)fprintf(out, "%s  line %" PRId64 ": %s\n", count++ ? "" : title, note->line, note->text);
	if (count)
		(void)fputc('\n', out);
	return count;
}

static void print_tables(const struct import *im)
{
	_cleanup_json_ json_t *changes = json_object(), *out = ju_pack("{sb,sO}", "changed", true, "tables", changes);
	const char *name;
	json_t *data;

	json_object_foreach(im->result->tables, name, data)
		ju_set_new(changes, name, history_difference(NULL, data));
	if (cmdline_has(im->line, OPT_JSON))
		print_json(out);
	else
		changes_print(changes, "\nNo cluster runs on this machine, so no cluster has checked these tables.");
}

static int commit_tables(const struct import *im)
{
	_cleanup_json_ json_t *tables = json_object();
	const char *name;
	json_t *data;

	json_object_foreach(im->result->tables, name, data) {
		const char *type = text_after(name, "rgm_rt_");
		_cleanup_free_ char *shipped_table = NULL;
		json_t *shipped;

		if (!present_data(im, name) && type && !foreign_is_type(type) && rtr_table(type, &shipped_table, &shipped, NULL) == 0) {
			ju_set_new(tables, shipped_table, shipped);     /* with its path, by which it follows upgrades */
		} else if (!present_data(im, name) || streq(name, "infrastructure")) {
			json_object_set(tables, name, data);
		} else if (strncmp(name, "rgm_rg_", 7) == 0) {
			_cleanup_free_ char *why = xasprintf("resource group %s exists already; delete it, or change the id in the file", name + 7);

			return refuse(im, EXIT_EXISTS, why);
		}
	}
	return apply_tables(im->line, &(struct application) { tables, im->generations, im->present, im->generations });
}

static int carry_out(const struct import *im)
{
	_cleanup_free_ char *groups = strlist_join(&im->result->start, "\n" START_COMMAND);
	bool dry = cmdline_has(im->line, OPT_ONLY_SHOW), refused;
	int r = EXIT_OK;

	(void)print_notes(im, false, "Different here:\n");
	refused = print_notes(im, true, "Left out:\n") && !cmdline_has(im->line, OPT_PARTIAL);
	if (dry && !json_object_size(im->present))
		print_tables(im);
	else if (dry || !refused)
		r = commit_tables(im);
	if (r == EXIT_OK && refused)
		return refuse(im, EXIT_REFUSED, "the parts under \"Left out\" have no counterpart; edit the file, or import the rest with --partial");
	if (r == EXIT_OK && !dry && *groups)
		(void)printf("\nAs in Pacemaker, one failed monitor is a failure.  "
			     "To cure a hung server in seconds and leave a busy one alone, run:\n"
			     "  clresource set -p Outage_limit=45 RESOURCE\n");
	if (r == EXIT_OK && !dry && *groups)
		(void)printf("\nNothing was started.  When Pacemaker has stopped these services, run:\n" START_COMMAND "%s\n", groups);
	return r;
}

int cluster_import(const struct cmdline *line)
{
	_cleanup_json_ json_t *node_names = json_object();
	struct import im = { .line = line };
	int r = read_node_names(line, node_names);

	if (r == EXIT_OK)
		r = read_present(&im);
	if (r == EXIT_OK)
		r = translate_file(&im, node_names);
	if (r == EXIT_OK)
		r = carry_out(&im);
	shape_free(im.result);
	json_decref(im.present);
	json_decref(im.generations);
	return r;
}
