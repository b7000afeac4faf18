/* cluster database status. */
#include <stdio.h>

#include "base/json.h"
#include "cmd/common/cl_print.h"
#include "cmd/common/client.h"
#include "cmd/common/print.h"
#include "cmd/common/view.h"
#include "cmd/databases/database.h"

static char *bytes_text(const char *number)
{
	double bytes = strtod(number, NULL);

	if (!*number || bytes == 0)
		return xstrdup(*number ? "0" : "-");
	return bytes < 1 << 20 ? xasprintf("%.0f KiB", bytes / 1024)
			       : xasprintf("%.1f MiB", bytes / (1 << 20));
}

static void print_risk(const struct objects *objects, const struct database *db)
{
	const struct resource_on_node *on =
		db->primary ? FIND(db->instances->nodes, node, db->primary) : NULL;
	_cleanup_free_ char *loss = bytes_text(on ? instance_value(on, "loss_bytes") : "");

	if (!on)
		(void)printf("No primary: %s\n", group_status(objects, db->role_config->group)->why);
	else if (group_status(objects, db->role_config->group)->suspended)
		(void)printf("If %s failed now, no replica would take over until: clrg resume %s\n", on->node,
			     db->role_config->group);
	else if (streq(instance_value(on, "protected"), "yes"))
		(void)printf("If %s failed now, a replica would take over, and %s%s would be lost.\n",
			     on->node, streq(loss, "0") ? "nothing" : "about ", streq(loss, "0") ? "" : loss);
	else
		(void)printf("If %s failed now, the database would wait for it. Only it has %s of the log.\n",
			     on->node, streq(loss, "0") || streq(loss, "-") ? "the end" : loss);
}

static const char *status_text(const struct objects *objects, const struct resource_on_node *on)
{
	const struct node_status *node = node_find(&objects->status->nodes, on->node) ?: &no_node_status;

	if (*instance_value(on, "role") || !streq(on->state, "OFFLINE"))
		return *on->message ? on->message : "-";
	return !node->member	  ? "The node is not a member"
	       : *node->standby	  ? "The node is in standby"
	       : node->held_until ? "The node was evacuated"
	       : *on->message	  ? on->message
				  : "-";
}

static void print_database(const struct objects *objects, const struct database *db)
{
	static const struct cl_column columns[] = {
		{ "Node", 10 }, { "Role", 13 }, { "Timeline", 10 }, { "Lag", 11 }, { "Status", 6 }
	};
	_cleanup_free_ char *title = xasprintf("Database %s, durability %s", db->config->name,
					       resource_prop(db->config, "Durability")->value);
	struct cl_table table = { columns, ARRAY_SIZE(columns) };

	cl_title(title);
	FOR_ALL(on, db->instances->nodes) {
		_cleanup_free_ char *lag = bytes_text(instance_value(on, "lag_bytes"));

		cl_cell(&table, on->node);
		cl_cell(&table, *instance_value(on, "role") ? instance_value(on, "role") : "offline");
		cl_cell(&table, *instance_value(on, "timeline") ? instance_value(on, "timeline") : "-");
		cl_cell(&table, lag);
		cl_cell(&table, status_text(objects, on));
	}
	cl_table_print(&table);
	print_risk(objects, db);
}

static json_t *database_json(const struct database *db)
{
	return ju_pack("{ss,ss,ss,ss?,sO?,so}", "name", db->config->name, "type", db->config->type,
		       "durability", resource_prop(db->config, "Durability")->value, "primary", db->primary,
		       "election", db->role->election.json, "instances", LIST_JSON(db->instances->nodes));
}

int cluster_database_status(const struct cmdline *line)
{
	_cleanup_(objects_done) struct objects objects = { 0 };
	_cleanup_list_ struct resource_config_list resources = { 0 };
	_cleanup_json_ json_t *all = json_array();
	struct database db;
	int r = line->operands.n ? database_read(line, "show", &objects, &db) : objects_read(line, &objects);

	if (r != EXIT_OK)
		return r;
	resources = objects_resources(&objects);
	FOR_ALL(rs, resources) {
		if ((line->operands.n && !streq(rs->name, line->operands.v[0])) ||
		    !database_find(&objects, rs->name, &db))
			continue;
		ju_push(all, database_json(&db));
		if (!cmdline_has(line, OPT_JSON))
			print_database(&objects, &db);
	}
	if (cmdline_has(line, OPT_JSON))
		print_json(all);
	else if (!json_array_size(all))
		(void)printf(
			"There is no database. To make one: cluster database create --address HOST NAME\n");
	return EXIT_OK;
}
