/* cluster list, list-cmds, show, show-netprops and status: listings of the whole cluster, as blocks that -t selects. */
#include <stdio.h>
#include <unistd.h>

#include "base/infrastructure.h"
#include "base/json.h"
#include "cmd/common/cl_print.h"
#include "cmd/status/cl_blocks.h"
#include "cmd/disks/device_groups.h"
#include "cmd/common/client.h"
#include "cmd/cluster/cluster.h"
#include "cmd/cmd.h"
#include "cmd/status/overview.h"
#include "cmd/common/print.h"
#include "cmd/groups/rgm_blocks.h"
#include "observe/events/last_panic.h"

/* ---- -t ---- */

/* Documented types of objects.  Types that are not built yet have no functions. */
struct kind {
	const char *name, *alias;
	void (*status)(const struct view *view, bool verbose);
	void (*show)(const struct view *view, bool verbose);
	const char *members[2]; /* member of the reply of Status, for --json */
	const char *config;     /* member of the reply of Config that show needs */
	bool only_named;        /* without -t, another type includes it */
};


static void status_node(const struct view *view, bool verbose)
{
	_cleanup_shape_ const struct node_status_list *nodes = status_all_nodes(view->status);

	block_node_status(nodes, verbose);
}

static void show_node(const struct view *view, bool verbose)    { block_nodes(view, &view->status->nodes, verbose); }
static void show_global(const struct view *view, bool verbose)  { (void)verbose; block_cluster(view); }
static void status_paths(const struct view *view, bool verbose) { (void)verbose; block_path_status(view, &(struct strlist) { 0 }); }
static void status_dg(const struct view *view, bool verbose)    { block_devicegroup_status(view, &view->status->device_groups, verbose); }
static void show_dg(const struct view *view, bool verbose)
{
	if (view->status->device_groups.n)
		block_devicegroups(&view->status->device_groups, verbose);
}

static void status_rg(const struct view *view, bool verbose)    { (void)verbose; block_group_status(&view->status->groups); }

static void status_quorum(const struct view *view, bool verbose)
{
	block_quorum_status(view, &view->status->nodes, &view->status->quorum.devices, verbose);
}

static void status_disks(const struct view *view, bool verbose)
{
	block_disk_status(&view->status->disks, &(struct strlist) { 0 }, verbose);
}

static void show_disks(const struct view *view, bool verbose)
{
	if (view->status->disks.n)
		block_disks(&view->status->disks, verbose);
}

static void show_quorum(const struct view *view, bool verbose)
{
	if (view->status->quorum.devices.n)
		block_quorum_devices(&view->status->quorum.devices, verbose);
}

/* ---- types, groups and resources ---- */

static void show_rt(const struct view *view, bool verbose)
{
	block_types(&view->config->types, verbose);
}

static void show_rg(const struct view *view, bool verbose)
{
	block_groups(&view->config->groups, &(struct strlist) { 0 }, verbose);
}

/* type NULL: of all types. */
static void show_resources(const struct view *view, const char *type, bool verbose)
{
	_cleanup_(objects_unindex) struct objects objects = objects_index(view->config, view->status);
	_cleanup_list_ struct resource_config_list kept = { 0 };

	FOR_ALL(group, view->config->groups)
		FOR_ALL(rs, group->resources)
			if (!type || type_fits(rs->type, type))
				LIST_ADD(kept, rs);
	block_resources(&objects, &kept, &(struct strlist) { 0 }, verbose);
}

static void show_rs(const struct view *view, bool verbose)   { show_resources(view, NULL, verbose); }
static void show_rslh(const struct view *view, bool verbose) { show_resources(view, "SUNW.LogicalHostname", verbose); }
static void show_rssa(const struct view *view, bool verbose) { show_resources(view, "SUNW.SharedAddress", verbose); }

static void status_resources(const struct view *view, const char *type)
{
	_cleanup_list_ struct resource_status_list kept = { 0 };

	FOR_ALL(group, view->status->groups)
		FOR_ALL(rs, group->resources)
			if (!type || type_fits(rs->type, type))
				LIST_ADD(kept, rs);
	block_resource_status(&kept);
}

static void status_rs(const struct view *view, bool verbose)   { (void)verbose; status_resources(view, NULL); }
static void status_rslh(const struct view *view, bool verbose) { (void)verbose; status_resources(view, "SUNW.LogicalHostname"); }
static void status_rssa(const struct view *view, bool verbose) { (void)verbose; status_resources(view, "SUNW.SharedAddress"); }

/* In the documented order of the blocks. */
static const struct kind kinds[] = {
	{ "global",             NULL,   NULL,          show_global, { "cluster" } },
	{ "node",               NULL,   status_node,   show_node,   { "nodes" } },
	{ "interconnect",       "intr", status_paths,  NULL,        { "paths" } },
	{ "quorum",             NULL,   status_quorum, show_quorum, { "quorum", "nodes" } },
	{ "devicegroup",        "dg",   status_dg,     show_dg,     { "device_groups" } },
	{ "resourcetype",       "rt",   NULL,          show_rt,     { NULL }, "types" },
	{ "resourcegroup",      "rg",   status_rg,     show_rg,     { "groups" }, "groups" },
	{ "resource",           "rs",   status_rs,     show_rs,     { "groups" }, "groups", true },
	{ "reslogicalhostname", "rslh", status_rslh,   show_rslh,   { "groups" }, "groups", true },
	{ "ressharedaddress",   "rssa", status_rssa,   show_rssa,   { "groups" }, "groups", true },
	{ "device",             "dev",  status_disks,  show_disks,  { "disks" } },
	{ "access",   NULL }, { "nasdevice",          "nas" }, { "snmphost",    NULL }, { "snmpmib", "mib" },
	{ "snmpuser", NULL }, { "telemetryattribute", "ta" }, { "zonecluster", "zc" },
};

static bool is_kind(const struct kind *kind, const char *name)
{
	return streq(kind->name, name) || (kind->alias && streq(kind->alias, name));
}

typedef bool has_fn(const struct kind *kind);
static bool has_status(const struct kind *kind) { return kind->status; }
static bool has_show(const struct kind *kind)   { return kind->show; }

/* Without -t the block of the groups includes resources, and the block of the resources includes logical hostnames. */
static bool is_usual(const struct kind *kind, has_fn *has)
{
	return has(kind) && (!kind->only_named || (has == has_status && kind->status == status_rs));
}

/* The types that -t selects as flags; without -t all that are built.  Returns EXIT_OK or the exit code after an error message. */
static int choose(const struct cmdline *line, has_fn *has, bool ret[ARRAY_SIZE(kinds)])
{
	_cleanup_(strlist_done) struct strlist names = { 0 };

	if (cmdline_list(line, 't', &names) < 0)
		return EXIT_USAGE;
	for (size_t i = 0; i < ARRAY_SIZE(kinds); i++)
		ret[i] = !names.n && is_usual(&kinds[i], has);
	for (size_t k = 0; k < names.n; k++) {
		_cleanup_free_ char *what = xasprintf("show objects of type %s", names.v[k]);
		const struct kind *found = NULL;

		for (size_t i = 0; i < ARRAY_SIZE(kinds); i++)
			if (is_kind(&kinds[i], names.v[k]))
				found = &kinds[i];
		if (!found)
			return command_failed(line, EXIT_TYPE, what, "there is no such type");
		if (!has(found))
			return command_failed(line, EXIT_REFUSED, what, "that is not built yet");
		ret[found - kinds] = true;
	}
	return EXIT_OK;
}

static void copy_member(const json_t *from, const char *key, json_t *to)
{
	json_t *value = json_object_get(from, key);

	if (value)
		json_object_set(to, key, value);
}

/* The members of the reply that the selected types need. */
static json_t *chosen_members(const struct view *view, const bool chosen[ARRAY_SIZE(kinds)])
{
	json_t *out = json_object();

	for (size_t i = 0; i < ARRAY_SIZE(kinds); i++)
		for (size_t k = 0; chosen[i] && k < ARRAY_SIZE(kinds[i].members) && kinds[i].members[k]; k++)
			copy_member(view->status->json, kinds[i].members[k], out);
	copy_member(view->status->json, "stale", out);
	return out;
}

/* Adds the parts of the configuration that show needs. */
static void add_config(const struct view *view, const bool chosen[ARRAY_SIZE(kinds)], json_t *out)
{
	json_t *config = json_object();

	for (size_t i = 0; i < ARRAY_SIZE(kinds); i++)
		if (chosen[i] && kinds[i].config)
			copy_member(view->config->json, kinds[i].config, config);
	if (json_object_size(config))
		json_object_set(out, "config", config);
	json_decref(config);
}

/* ---- status ---- */

static void print_status(const struct cmdline *line, const struct view *view, const bool chosen[ARRAY_SIZE(kinds)])
{
	_cleanup_free_ char *panic = last_panic_notice();

	for (size_t i = 0; i < ARRAY_SIZE(kinds); i++)
		if (chosen[i])
			kinds[i].status(view, cmdline_has(line, 'v'));
	view_notes(line, view);
	if (panic)
		command_note(line, "%s", panic);
}

int cluster_status(const struct cmdline *line)
{
	bool chosen[ARRAY_SIZE(kinds)];
	struct view view = { 0 };
	int r = choose(line, has_status, chosen);

	if (r == EXIT_OK)
		r = view_read(line, false, &view);
	if (r != EXIT_OK) {
		view_done(&view);
		return r;
	}
	/* On a terminal the overview, else the documented tables. */
	if (cmdline_has(line, '5') || (isatty(STDOUT_FILENO) && !cmdline_has(line, 't') && !cmdline_has(line, 'v') && !cmdline_has(line, OPT_JSON)))
		overview_print(line, &view);
	else if (cmdline_has(line, OPT_JSON) && cmdline_has(line, 't')) {
		json_t *out = chosen_members(&view, chosen);

		print_json(out);
		json_decref(out);
	} else if (cmdline_has(line, OPT_JSON))
		print_json(view.status->json);
	else
		print_status(line, &view, chosen);
	view_done(&view);
	return r;
}

/* ---- show, list ---- */

int cluster_show(const struct cmdline *line)
{
	bool chosen[ARRAY_SIZE(kinds)];
	struct view view = { 0 };
	int r = choose(line, has_show, chosen);

	if (r == EXIT_OK)
		r = view_read(line, true, &view);
	for (size_t i = 0; r == EXIT_OK && !view.config && i < ARRAY_SIZE(kinds); i++)
		if (chosen[i] && kinds[i].config)
			r = view_read_config(line, &view);
	if (r == EXIT_OK && cmdline_has(line, OPT_JSON)) {
		json_t *out = chosen_members(&view, chosen);

		add_config(&view, chosen, out);
		json_object_set(out, "configuration", view.table);
		print_json(out);
		json_decref(out);
	}
	for (size_t i = 0; r == EXIT_OK && !cmdline_has(line, OPT_JSON) && i < ARRAY_SIZE(kinds); i++)
		if (chosen[i])
			kinds[i].show(&view, cmdline_has(line, 'v'));
	view_done(&view);
	return r;
}

int cluster_show_netprops(const struct cmdline *line)
{
	struct view view = { 0 };
	int r = view_read_table(line, &view);

	if (r == EXIT_OK && cmdline_has(line, OPT_JSON)) {
		json_t *out = infra_below_cluster(view.table, "properties");

		print_json(out);
		json_decref(out);
	} else if (r == EXIT_OK) {
		block_netprops(&view);
	}
	view_done(&view);
	return r;
}

int cluster_list(const struct cmdline *line)
{
	struct view view = { 0 };
	int r = view_read(line, false, &view);

	if (r == EXIT_OK && cmdline_has(line, OPT_JSON)) {
		json_t *out = ju_pack("[s]", view.status->cluster);

		print_json(out);
		json_decref(out);
	} else if (r == EXIT_OK) {
		(void)printf("%s\n", view.status->cluster);
	}
	view_done(&view);
	return r;
}

int cluster_list_cmds(const struct cmdline *line)
{
	for (size_t i = 0; i < command_entry_count; i++) {
		const struct command_entry *c = &command_entries[i];

		if (strncmp(c->name, "cl", 2) != 0 || c->short_for || streq(c->name, "clinfo"))
			continue;               /* clinfo predates this family of commands */
		if (cmdline_has(line, 'v'))
			print_padded(20, c->name);
		(void)printf("%s\n", cmdline_has(line, 'v') ? command_summary(c) : c->name);
	}
	return EXIT_OK;
}
