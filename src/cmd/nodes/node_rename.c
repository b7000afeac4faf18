#include "cmd/nodes/node_rename.h"

#include <fnmatch.h>

#include "base/file.h"
#include "base/infrastructure.h"
#include "base/json.h"
#include "base/paths.h"
#include "base/scan.h"
#include "cmd/config/ccradm.h"
#include "core/dev/disktable.h"
#include "core/dev/unclaimed.h"
#include "core/ops/nodetable.h"

#define INFRASTRUCTURE "infrastructure"

struct rename {
	const struct cmdline *line;
	const char *what, *from, *to;
};

/* The lists whose items name a node: "NODE", "NODE:container" or "NODE:disk", perhaps behind an "@". */
static const struct {
	const char *table, *key;
	bool behind_at;
} lists[] = {
	{ DISKTABLE, "*.nodes" },
	{ DISKTABLE, "*.unmonitored" },
	{ "rgm_rt_*", "installed_nodes" },
	{ "rgm_rg_*", "rg.prop.Nodelist" },
	{ "rgm_rg_*", "rs.*.ext.AuxNodeList" },
	{ "rgm_rg_*", "rs.*.ext.NetIfList", true },
	{ "rgm_rg_*", "rs.*.prop.Load_balancing_weights", true },
	{ "rgm_rg_*", "rs.*.prop.Resource_dependencies*", true },
};

static char *renamed_list(const struct rename *r, const char *list, bool behind_at)
{
	_cleanup_(strlist_done) struct strlist items = { 0 }, renamed = { 0 };

	strlist_split(&items, list, ",");
	for (size_t i = 0; i < items.n; i++) {
		const char *item = items.v[i], *at = strchr(item, '@');
		const char *node = !behind_at ? item : at ? at + 1 : "", *rest = text_after(node, r->from);

		if (rest && (!*rest || *rest == ':'))
			strlist_take(&renamed, xasprintf("%.*s%s%s", (int)(node - item), item, r->to, rest));
		else
			strlist_add(&renamed, item);
	}
	return strlist_join(&renamed, ",");
}

static char *renamed_value(const struct rename *r, const char *table, const char *key, const char *value)
{
	for (size_t i = 0; i < ARRAY_SIZE(lists); i++)
		if (fnmatch(lists[i].table, table, 0) == 0 && fnmatch(lists[i].key, key, FNM_CASEFOLD) == 0)
			return renamed_list(r, value, lists[i].behind_at);
	return xstrdup(value);
}

/* "4.path.NODE" */
static char *renamed_key(const struct rename *r, const char *table, const char *key)
{
	int digits = (int)strspn(key, "0123456789");
	bool of_disks = streq(table, DISKTABLE) || streq(table, UNCLAIMED_TABLE);
	const char *node = of_disks ? text_after(key + digits, ".path.") : NULL;

	return node && streq(node, r->from) ? xasprintf("%.*s.path.%s", digits, key, r->to) : xstrdup(key);
}

static json_t *renamed_table(const struct rename *r, const char *table, json_t *data)
{
	json_t *renamed = json_object(), *v;
	const char *key;

	json_object_foreach(data, key, v) {
		_cleanup_free_ char *new_key = renamed_key(r, table, key);
		_cleanup_free_ char *value = renamed_value(r, table, key, json_string_value(v));

		ju_set_str(renamed, new_key, value);
	}
	return renamed;
}

/* The configuration of DRBD has the names of both hosts. */
static int check_no_pair(const struct rename *r, json_t *tables)
{
	const char *table;
	json_t *data;

	json_object_foreach(tables, table, data) {
		const char *key;
		json_t *v;

		json_object_foreach(data, key, v) {
			_cleanup_free_ char *renamed = renamed_list(r, json_string_value(v), false);
			_cleanup_free_ char *why = NULL;

			if (fnmatch("rs.*.ext.Devices", key, 0) != 0 || !strchr(renamed, ':') ||
			    streq(renamed, json_string_value(v)))
				continue;
			why = xasprintf(
				"the DRBD pair %s has one of its disks; delete that device group first",
				text_after(table, "rgm_rg_") ?: table);
			return command_failed(r->line, EXIT_STATE, r->what, why);
		}
	}
	return EXIT_OK;
}

/* The name of the node changes last, so the command can be repeated after a failure. */
static int write_tables(const struct rename *r, json_t *tables, uint32_t id)
{
	json_t *data, *infrastructure = json_object_get(tables, INFRASTRUCTURE);
	const char *table;
	int code = EXIT_OK;

	json_object_foreach(tables, table, data) {
		_cleanup_json_ json_t *renamed = renamed_table(r, table, data);

		if (code == EXIT_OK && !json_equal(renamed, data))
			code = ccradm_write_here(r->line, table, renamed);
	}
	infra_set_node(infrastructure, id, NODE_NAME, r->to);
	return code ? code : ccradm_write_here(r->line, INFRASTRUCTURE, infrastructure);
}

/* 0: there is no such node. */
static uint32_t find_node(const json_t *infrastructure, const char *name)
{
	char own[16] = "";
	int id = 0;

	if (name)
		return infra_find_node(infrastructure, name);
	(void)scan_text(own, sizeof own, "%s", path_state("/etc/cluster/nodeid"));
	own[strcspn(own, "\n")] = '\0';
	(void)number_parse(own, 1, NODE_ID_MAX, &id);
	return *infra_node(infrastructure, (uint32_t)id, NODE_NAME) ? (uint32_t)id : 0;
}

int clnode_rename(const struct cmdline *line)
{
	const char *given = line->operands.n ? line->operands.v[0] : NULL;
	_cleanup_free_ char *what = given ? xasprintf("rename node %s", given) : xstrdup("rename this node");
	_cleanup_free_ char *from = NULL;
	_cleanup_json_ json_t *tables = NULL;
	struct rename r = { .line = line, .what = what, .to = cmdline_get(line, 'n') };
	struct err err = { 0 };
	const json_t *infrastructure;
	uint32_t id;
	int code;

	if (ccradm_clusterd_runs())
		return command_failed(line, EXIT_STATE, what,
				      "the cluster runs here; stop it on all nodes first, see clnode(1m)");
	code = ccradm_read_all_here(line, &tables);
	if (code != EXIT_OK)
		return code;
	infrastructure = json_object_get(tables, INFRASTRUCTURE);
	id = infrastructure ? find_node(infrastructure, given) : 0;
	if (!id)
		return command_failed(line, EXIT_NO_OBJECT, what,
				      "the tables of this machine have no such node");
	if (nodetable_check_name(infrastructure, r.to, &err) < 0)
		return command_failed(line, EXIT_INVALID, what, err.text);
	r.from = from = xstrdup(infra_node(infrastructure, id, NODE_NAME));
	code = check_no_pair(&r, tables) ?: write_tables(&r, tables, id);
	if (code == EXIT_OK)
		command_note(line,
			     "Node %s is now called %s.  On each other node run: clnode rename -n %s %s",
			     from, r.to, r.to, from);
	return code;
}
