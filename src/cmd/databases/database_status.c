/* cluster database status. */
#include <inttypes.h>
#include <stdio.h>

#include "base/json.h"
#include "cmd/common/cl_print.h"
#include "cmd/common/client.h"
#include "cmd/common/print.h"
#include "cmd/common/view.h"
#include "cmd/databases/backup.h"
#include "cmd/databases/operation.h"
#include "cmd/databases/pooler.h"
#include "observe/events/databases.h"

static int read_forecast(const struct cmdline *line, const struct objects *objects,
			 const struct database_view *db, json_t **ret)
{
	_cleanup_shape_ const struct explain_reply *told = NULL;
	int r = CLIENT_READ(line, "show the database", "Explain",
			    ju_pack("{ss}", "group", db->role_config->group), explain_reply, &told);

	if (r == EXIT_OK)
		*ret = database_forecast(objects->status, told, db->instances, db->role_config->name);
	return r;
}

static char *figure_text(struct figure figure, const char *unknown)
{
	return figure.is_known ? xasprintf("%" PRIu64, figure.n) : xstrdup(unknown);
}

static char *lag_text(const struct instance_report *report)
{
	_cleanup_free_ char *number = figure_text(report->lag_bytes, ""),
			    *bytes = database_bytes_text(number);
	long seconds = (long)report->lag_seconds.n;

	if (!seconds)
		return TAKE_PTR(bytes);
	return report->lag_bytes.n ? xasprintf("%s, %ld s", bytes, seconds) : xasprintf("%ld s", seconds);
}

static const char *status_text(const struct objects *objects, const struct database_view *db,
			       const struct resource_on_node *on)
{
	const struct node_status *node = node_find(&objects->status->nodes, on->node) ?: &no_node_status;

	if (report_read(on->values).role || !streq(on->state, "OFFLINE"))
		return *on->message ? on->message : "-";
	return !node->member	  ? "The node is not a member"
	       : *node->standby	  ? "The node is in standby"
	       : node->held_until ? "The node was evacuated"
	       : !resource_is_on(db->config, false, on->node)
		       ? "The instance is disabled; see clresource enable"
	       : *on->message ? on->message
			      : "-";
}

static void print_exposure(const struct database_view *db, const char *exposure)
{
	const char *waits = resource_prop(db->config, "Wait_for")->value;

	(void)printf("%s\n", exposure);
	if (strieq(database_durability(db), "ASYNC"))
		(void)printf("That is the price of Durability=ASYNC.\n");
	else if (strieq(waits, "OWN_SITE"))
		(void)printf("That is the price of Wait_for=OWN_SITE; ENOUGH_REPLICAS makes commits slower "
			     "and safer.\n");
	else if (strieq(waits, "ENOUGH_REPLICAS"))
		(void)printf("%sMore synchronous standbys need more working replicas, one in another site.\n",
			     database_engine(db)->lacks.several_acks ?: "");
	else
		(void)printf("To let commits wait for enough replicas: cluster database set -p "
			     "Wait_for=ENOUGH_REPLICAS %s\n",
			     db->config->name);
}

static void print_database(const struct objects *objects, const struct database_view *db,
			   const json_t *forecast)
{
	static const struct cl_column columns[] = {
		{ "Node", 10 }, { "Role", 13 }, { "Timeline", 10 }, { "Lag", 11 }, { "Status", 6 }
	};
	_cleanup_free_ char *title =
		xasprintf("Database %s, durability %s", db->config->name, database_durability(db));
	enum peer_link follower = database_report(db, db->primary).follower;
	struct cl_table table = { columns, ARRAY_SIZE(columns) };
	_cleanup_json_ json_t *upgrade = database_upgrade_json(db);
	_cleanup_free_ char *guests = database_describe_guests(db);

	cl_title(title);
	FOR_ALL(on, db->instances->nodes) {
		const struct instance_report report = report_read(on->values);
		_cleanup_free_ char *lag = lag_text(&report), *timeline = figure_text(report.timeline, "-");

		cl_cell(&table, on->node);
		cl_cell(&table, report.role ? instance_role_name(report.role) : "offline");
		cl_cell(&table, timeline);
		cl_cell(&table, lag);
		cl_cell(&table, status_text(objects, db, on));
	}
	cl_table_print(&table);
	(void)printf("%s\n", ju_str(forecast, "text", ""));
	if (ju_str(forecast, "exposure", NULL))
		print_exposure(db, ju_str(forecast, "exposure", ""));
	if (follower)
		(void)puts(follower == PEER_STREAMING
				   ? "Another cluster follows it."
				   : "It admits another cluster, but none follows it now.");
	if (guests)
		(void)printf("Warning: %s.\n", guests);
	database_print_tls(db);
	database_print_slot_summary(db);
	if (upgrade)
		(void)printf("%s\n", ju_str(upgrade, "text", ""));
	operation_print_status(db);
	backup_print_status(db);
	database_print_connection_strings(objects, db);
	pooler_print_status(db);
}

static json_t *database_json(const struct objects *objects, const struct database_view *db, json_t *forecast)
{
	json_t *strings = database_connection_strings(objects, db);

	pooler_add_connection_strings(db, strings);
	return ju_pack("{ss,ss,ss,ss?,sb,sO?,so,sO,so,sO*,so*}", "name", db->config->name, "type",
		       db->config->type, "durability", database_durability(db), "primary", db->primary,
		       "follows", database_follows(db), "election", db->role->election.json, "instances",
		       LIST_JSON(db->instances->nodes), "forecast", forecast, "connect", strings, "operation",
		       database_operation(db)->json, "pooler", pooler_json(db));
}

int cluster_database_status(const struct cmdline *line)
{
	_cleanup_(objects_done) struct objects objects = { 0 };
	_cleanup_list_ struct resource_config_list resources = { 0 };
	_cleanup_json_ json_t *all = json_array();
	struct database_view db;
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
