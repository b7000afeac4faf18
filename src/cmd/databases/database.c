/* Finds a database, shows it, and waits for it. */
#include "cmd/databases/database.h"

#include <poll.h>
#include <stdio.h>

#include "base/clock.h"
#include "base/json.h"
#include "cmd/common/cl_print.h"
#include "cmd/common/client.h"
#include "cmd/common/print.h"
#include "cmd/common/view.h"

#define LOOK_MS	     100
#define TROUBLE_MS   15000 /* an instance that is faulted so long will not mend by itself */
#define PASSING_MS   3000  /* a fault is printed when it has lasted so long */
#define LAST_LOOK_MS 2000  /* before the deadline */

bool database_find(const struct objects *objects, const char *name, struct database *ret)
{
	const struct resource_config *config = resource_config(objects, name);
	const char *role = resource_prop(config, "Role")->value;

	*ret = (struct database){ config, resource_config(objects, role), resource_status(objects, name),
				  resource_status(objects, role) };
	FOR_ALL(on, ret->role->nodes)
		if (text_after(on->state, "ONLINE"))
			ret->primary = on->node;
	return *role && type_fits(ret->role_config->type, PRIMARY_TYPE);
}

int database_read(const struct cmdline *line, const char *verb, struct objects *objects, struct database *ret)
{
	_cleanup_free_ char *what = xasprintf("%s database %s", verb, line->operands.v[0]);
	int r;

	objects_done(objects);
	*objects = (struct objects){ 0 };
	r = objects_read(line, objects);
	if (r == EXIT_OK && !database_find(objects, line->operands.v[0], ret))
		return command_failed(line, EXIT_NO_OBJECT, what,
				      "there is none of this name; see cluster database status");
	return r;
}

static bool has_group(const struct group_config_list *groups, const char *name)
{
	return FIND(*groups, name, name);
}

int database_check_removal(const struct cmdline *line, const struct objects *objects,
			   const struct group_config_list *groups)
{
	_cleanup_list_ struct resource_config_list resources = objects_resources(objects);
	struct database db;

	FOR_ALL(rs, resources) {
		_cleanup_free_ char *what = NULL, *why = NULL;
		const char *readers, *needed;

		if (!*resource_prop(rs, "Role")->value || !database_find(objects, rs->name, &db))
			continue;
		readers = resource_config(objects, resource_prop(rs, "Network_resources_used")->value)->group;
		needed = has_group(groups, rs->group)
				 ? (has_group(groups, db.role_config->group) ? NULL : rs->group)
			 : has_group(groups, readers) ? readers
						      : NULL;
		if (!needed)
			continue;
		what = xasprintf("delete resource group %s", needed);
		why = xasprintf("database %s needs it; to remove all of that: cluster database remove %s",
				rs->name, rs->name);
		return command_failed(line, EXIT_STATE, what, why);
	}
	return EXIT_OK;
}

const char *instance_value(const struct resource_on_node *on, const char *name)
{
	return ju_str(on->values, name, "");
}

/* ---- waiting ---- */

static bool is_in_service(const struct database *db, const struct resource_on_node *on)
{
	return streq(instance_value(on, "role"),
		     streq(on->node, db->primary ?: "") ? "primary" : "replica") &&
	       strtoll(instance_value(on, "term"), NULL, 10) == db->role->election.term;
}

static bool is_protected(const struct database *db, const struct resource_on_node *on)
{
	return is_in_service(db, on) && (!streq(instance_value(on, "role"), "primary") ||
					 streq(instance_value(on, "protected"), "yes"));
}

static bool has_data(const struct database *db, const struct resource_on_node *on)
{
	return streq(instance_value(on, "complete"), "yes");
}

static void print_progress(json_t *said, const struct resource_on_node *on)
{
	const char *percent = instance_value(on, "copied_percent");
	_cleanup_free_ char *text =
		xasprintf("%s%s%s%s", on->message, *percent ? ": " : "", percent, *percent ? " %" : "");

	if (!*on->message || streq(ju_str(said, on->node, ""), text) ||
	    streq(instance_value(on, "role"), "primary"))
		return;
	(void)printf("  %s: %s\n", on->node, text);
	(void)fflush(stdout);
	ju_set_str(said, on->node, text);
}

static int await(const struct cmdline *line, const char *node,
		 bool (*is_ready)(const struct database *db, const struct resource_on_node *on))
{
	_cleanup_(objects_done) struct objects objects = { 0 };
	_cleanup_json_ json_t *said = json_object();

	for (int64_t good_ms = monotonic_ms();; (void)poll(NULL, 0, LOOK_MS)) {
		const struct resource_on_node *open = NULL, *faulted = NULL;
		_cleanup_free_ char *what = NULL;
		struct database db;
		int r = database_read(line, "wait for", &objects, &db);

		if (r != EXIT_OK)
			return r;
		FOR_ALL(on, db.instances->nodes) {
			if (node ? !streq(on->node, node) : streq(on->state, "OFFLINE"))
				continue;
			if (!streq(on->status, "UNKNOWN") &&
			    (!streq(on->status, "FAULTED") || monotonic_ms() - good_ms > PASSING_MS))
				print_progress(said, on);
			open = is_ready(&db, on) ? open : on;
			faulted = !is_ready(&db, on) && streq(on->status, "FAULTED") ? on : faulted;
		}
		if (!open)
			return EXIT_OK;
		good_ms = faulted ? good_ms : monotonic_ms();
		what = xasprintf("wait for the instance on %s", (faulted ?: open)->node);
		if (faulted && monotonic_ms() - good_ms > TROUBLE_MS)
			return command_failed(line, EXIT_STATE, what, faulted->message);
		if (client_time_left(line) < LAST_LOOK_MS)
			return command_failed(
				line, EXIT_TIMEOUT, what,
				"it is not ready yet; the cluster goes on, see cluster database status");
	}
}

int database_await_replicas(const struct cmdline *line, const char *node)
{
	return await(line, node, is_in_service);
}

int database_await_protection(const struct cmdline *line)
{
	return await(line, NULL, is_protected);
}

int database_await_data(const struct cmdline *line, const char *node)
{
	return await(line, node, has_data);
}

/* ---- status ---- */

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
