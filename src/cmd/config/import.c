/* cluster import: compat/pacemaker translates the file into tables, and apply.c checks and commits them.  Nothing is started, because Pacemaker may
 * still run the same services. */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>

#include "base/file.h"
#include "base/plain.h"
#include "cmd/common/client.h"
#include "cmd/common/view.h"
#include "cmd/config/apply.h"
#include "cmd/config/change.h"
#include "compat/foreign/foreign.h"
#include "compat/pacemaker/pacemaker.h"

#define OPT_FILE      '3'
#define OPT_ONLY_SHOW '5'
#define OPT_PARTIAL   '6'
#define START_COMMAND "  clresourcegroup online -M "    /* one for each group: with several groups it would ignore their order */

struct import {
	const struct cmdline *line;
	json_t *present;        /* the tables of the cluster: name -> {"generation","data"}; empty: a dry run without a cluster */
	json_t *result;         /* of pacemaker_translate() */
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
	static const char method[] = "org.parhelion.Cluster.ListTables";
	_cleanup_json_ json_t *list = NULL;
	bool missing;
	int r;

	if (cmdline_has(im->line, OPT_ONLY_SHOW) && client_probe(im->line, method, NULL, &missing) == EXIT_NO_DAEMON)
		return EXIT_OK;
	r = client_call(im->line, "list the tables", method, NULL, &list);
	for (size_t i = 0; r == EXIT_OK && i < json_array_size(ju_arr(list, "tables")); i++) {
		const char *name = ju_str(json_array_get(ju_arr(list, "tables"), i), "table", "");
		json_t *table = NULL;

		r = change_table(im->line, name, &table);
		if (r == EXIT_OK)
			ju_set_new(im->present, name, table);
	}
	return r;
}

static const json_t *present_data(const struct import *im, const char *table) { return ju_obj(ju_obj(im->present, table), "data"); }

static int read_type(void *ctx, const char *type, char **ret_text, struct err *err)
{
	_cleanup_free_ char *table = xasprintf("rgm_rt_%s", type), *note = NULL;        /* on roles; the report covers them */
	const char *registered = ju_str(present_data(ctx, table), "rtr", NULL);

	if (!registered)
		return foreign_rtr(type, ret_text, &note, err);
	*ret_text = xstrdup(registered);
	return 0;
}

static int translate_file(struct import *im, const json_t *node_names)
{
	struct pacemaker_input input = { .infrastructure = present_data(im, "infrastructure"), .node_names = node_names, .read_type = read_type,
					 .ctx = im };
	_cleanup_free_ char *text = NULL;
	struct err err = { 0 };

	if (file_read_given(cmdline_get(im->line, OPT_FILE), CIB_MAX_BYTES, &text, &input.len, &err) < 0)
		return refuse(im, EXIT_IO, err.text);
	input.text = text;
	return pacemaker_translate(&input, &im->result, &err) < 0 ? refuse(im, EXIT_INVALID, err.text) : EXIT_OK;
}

/* Returns their number. */
static size_t print_notes(const struct import *im, bool lost, const char *title)
{
	size_t i, count = 0;
	json_t *note;

	json_array_foreach(ju_arr(im->result, "notes"), i, note)
		if (ju_bool(note, "lost", false) == lost)
			(void)printf("%s  line %" PRId64 ": %s\n", count++ ? "" : title, ju_int(note, "line", 0), ju_str(note, "text", ""));
	if (count)
		(void)printf("\n");
	return count;
}

static void print_tables(const struct import *im)
{
	const char *name;
	json_t *data;

	json_object_foreach(ju_obj(im->result, "tables"), name, data) {
		_cleanup_json_ json_t *set = change_between(NULL, data);

		change_print(name, set);
	}
	(void)printf("\nNo cluster runs on this machine, so no cluster has checked these tables.\n");
}

static int commit_tables(const struct import *im)
{
	_cleanup_json_ json_t *wanted = json_array();
	const char *name;
	json_t *data;

	json_object_foreach(ju_obj(im->result, "tables"), name, data) {
		if (!present_data(im, name) || streq(name, "infrastructure")) {
			ju_push(wanted, ju_pack("{ss,sI,sO}", "table", name, "base", (json_int_t)ju_int(ju_obj(im->present, name), "generation", 0),
						"data", data));
		} else if (strncmp(name, "rgm_rg_", 7) == 0) {
			_cleanup_free_ char *why = xasprintf("resource group %s exists already; delete it, or change the id in the file", name + 7);

			return refuse(im, EXIT_EXISTS, why);
		}
	}
	return apply_tables_or_nothing(im->line, TAKE_PTR(wanted));
}

static int carry_out(const struct import *im)
{
	_cleanup_free_ char *groups = names_joined(ju_arr(im->result, "start"), "\n" START_COMMAND);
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
		(void)printf("\nNothing was started.  When Pacemaker has stopped these services, run:\n" START_COMMAND "%s\n", groups);
	return r;
}

int cluster_import(const struct cmdline *line)
{
	_cleanup_json_ json_t *node_names = json_object(), *present = json_object();
	struct import im = { .line = line, .present = present };
	int r = read_node_names(line, node_names);

	if (r == EXIT_OK)
		r = read_present(&im);
	if (r == EXIT_OK)
		r = translate_file(&im, node_names);
	if (r == EXIT_OK)
		r = carry_out(&im);
	json_decref(im.result);
	return r;
}
