/* cluster database status. */
#include <stdio.h>

#include "base/json.h"
#include "cmd/common/cl_print.h"
#include "cmd/common/client.h"
#include "cmd/common/print.h"
#include "cmd/common/view.h"
#include "cmd/databases/backup.h"
#include "cmd/databases/database.h"
#include "observe/events/databases.h"

static int read_forecast(const struct cmdline *line, const struct objects *objects, const struct database *db,
			 json_t **ret)
{
	_cleanup_shape_ const struct explain_reply *told = NULL;
	int r = CLIENT_READ(line, "show the database", "Explain",
			    ju_pack("{ss}", "group", db->role_config->group), explain_reply, &told);

	if (r == EXIT_OK)
		*ret = database_forecast(objects->status, told, db->instances, db->role_config->name);
	return r;
}

static char *lag_text(const struct resource_on_node *on)
{
	_cleanup_free_ char *bytes = database_bytes_text(instance_value(on, "lag_bytes"));
	long seconds = strtol(instance_value(on, "lag_seconds"), NULL, 10);

	return seconds ? xasprintf("%s%s%ld s", streq(bytes, "0") ? "" : bytes, streq(bytes, "0") ? "" : ", ",
				   seconds)
		       : TAKE_PTR(bytes);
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

static void print_exposure(const struct database *db, const char *exposure)
{
	const char *waits = resource_prop(db->config, "Wait_for")->value;

	(void)printf("%s\n", exposure);
	if (strieq(resource_prop(db->config, "Durability")->value, "ASYNC"))
		(void)printf("That is the price of Durability=ASYNC.\n");
	else if (strieq(waits, "OWN_SITE"))
		(void)printf("That is the price of Wait_for=OWN_SITE; ENOUGH_REPLICAS makes commits slower "
			     "and safer.\n");
	else if (strieq(waits, "ENOUGH_REPLICAS"))
		(void)printf(
			"%sCommits can wait for more only with working replicas, also in another site.\n",
			database_is_mariadb(db) ? "A MariaDB commit waits for one replica at most.  " : "");
	else
		(void)printf("To let commits wait for enough replicas: %scluster database set -p "
			     "Wait_for=ENOUGH_REPLICAS %s\n",
			     *waits ? "" : "scversions -c, then ", db->config->name);
}

static void print_database(const struct objects *objects, const struct database *db, const json_t *forecast)
{
	static const struct cl_column columns[] = {
		{ "Node", 10 }, { "Role", 13 }, { "Timeline", 10 }, { "Lag", 11 }, { "Status", 6 }
	};
	_cleanup_free_ char *title = xasprintf("Database %s, durability %s", db->config->name,
					       resource_prop(db->config, "Durability")->value);
	const char *follower = instance_value(resource_on(db->instances, db->primary ?: ""), "follower");
	struct cl_table table = { columns, ARRAY_SIZE(columns) };
	_cleanup_json_ json_t *upgrade = database_upgrade_json(db);

	cl_title(title);
	FOR_ALL(on, db->instances->nodes) {
		_cleanup_free_ char *lag = lag_text(on);

		cl_cell(&table, on->node);
		cl_cell(&table, *instance_value(on, "role") ? instance_value(on, "role") : "offline");
		cl_cell(&table, *instance_value(on, "timeline") ? instance_value(on, "timeline") : "-");
		cl_cell(&table, lag);
		cl_cell(&table, status_text(objects, on));
	}
	cl_table_print(&table);
	(void)printf("%s\n", ju_str(forecast, "text", ""));
	if (ju_str(forecast, "exposure", NULL))
		print_exposure(db, ju_str(forecast, "exposure", ""));
	if (*follower)
		(void)puts(streq(follower, "streaming")
				   ? "Another cluster follows it."
				   : "It admits another cluster, but none follows it now.");
	database_print_slot_summary(db);
	if (upgrade)
		(void)printf("%s\n", ju_str(upgrade, "text", ""));
	backup_print_status(db);
	database_print_connection_strings(objects, db);
}

static json_t *database_json(const struct objects *objects, const struct database *db, json_t *forecast)
{
	return ju_pack("{ss,ss,ss,ss?,sb,sO?,so,sO,so}", "name", db->config->name, "type", db->config->type,
		       "durability", resource_prop(db->config, "Durability")->value, "primary", db->primary,
		       "follows", database_follows(db), "election", db->role->election.json, "instances",
		       LIST_JSON(db->instances->nodes), "forecast", forecast, "connect",
		       database_connection_strings(objects, db));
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
		_cleanup_json_ json_t *forecast = NULL;

		if ((line->operands.n && !streq(rs->name, line->operands.v[0])) ||
		    !database_find(&objects, rs->name, &db))
			continue;
		r = read_forecast(line, &objects, &db, &forecast);
		if (r != EXIT_OK)
			return r;
		ju_push(all, database_json(&objects, &db, forecast));
		(void)json_object_set_new(json_array_get(all, json_array_size(all) - 1), "upgrade",
					  database_upgrade_json(&db)); /* left out if there is none */
		backup_add_to_json(&db, json_array_get(all, json_array_size(all) - 1));
		if (!cmdline_has(line, OPT_JSON))
			print_database(&objects, &db, forecast);
	}
	if (cmdline_has(line, OPT_JSON))
		print_json(all);
	else if (!json_array_size(all))
		(void)printf(
			"There is no database. To make one: cluster database create [--address HOST] NAME\n");
	return EXIT_OK;
}
