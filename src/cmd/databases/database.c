/* Finds a database, and waits for it. */
#include "cmd/databases/database.h"

#include <poll.h>
#include <stdio.h>

#include "base/clock.h"
#include "base/json.h"
#include "cmd/common/client.h"
#include "cmd/common/view.h"

#define LOOK_MS	     100
#define TROUBLE_MS   15000 /* an instance that is faulted so long will not mend by itself */
#define PASSING_MS   3000  /* a fault is printed when it has lasted so long */
#define LAST_LOOK_MS 2000  /* before the deadline */

bool database_time_is_up(const struct cmdline *line)
{
	return client_time_left(line) < LAST_LOOK_MS;
}

bool database_pause(const struct cmdline *line, int ms)
{
	if (database_time_is_up(line))
		return false;
	(void)poll(NULL, 0, ms);
	return true;
}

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

int database_need_primary(const struct cmdline *line, const char *verb, const struct database *db)
{
	_cleanup_free_ char *what = xasprintf("%s database %s", verb, db->config->name);

	return db->primary ? EXIT_OK
			   : command_failed(line, EXIT_STATE, what,
					    "it has no primary; see cluster database status");
}

int database_named_node(const struct cmdline *line, const char *verb, const struct objects *objects,
			const struct database *db, const char **ret)
{
	const struct node_status *named = node_find(&objects->status->nodes, cmdline_get(line, 'n'));
	_cleanup_free_ char *what = xasprintf("%s database %s", verb, db->config->name);
	_cleanup_free_ char *why =
		xasprintf("%s is none of its nodes: %s", cmdline_get(line, 'n'),
			  group_prop(group_config(objects, db->config->group), "Nodelist"));

	if (!named || !FIND(db->instances->nodes, node, named->name))
		return command_failed(line, EXIT_NO_OBJECT, what, why);
	*ret = named->name;
	return EXIT_OK;
}

const char *database_readers_group(const struct objects *objects, const struct database *db)
{
	return resource_config(objects, resource_prop(db->config, "Network_resources_used")->value)->group;
}

static int refuse_removal(const struct cmdline *line, const char *kind, const char *name,
			  const struct database *db)
{
	_cleanup_free_ char *what = xasprintf("%s %s", kind, name);
	_cleanup_free_ char *why =
		xasprintf("database %s needs it; to remove all of that: cluster database remove %s",
			  db->config->name, db->config->name);

	return command_failed(line, EXIT_STATE, what, why);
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
		const char *readers, *needed;

		if (!*resource_prop(rs, "Role")->value || !database_find(objects, rs->name, &db))
			continue;
		readers = database_readers_group(objects, &db);
		needed = has_group(groups, rs->group)
				 ? (has_group(groups, db.role_config->group) ? NULL : rs->group)
			 : has_group(groups, readers) ? readers
						      : NULL;
		if (needed)
			return refuse_removal(line, "delete resource group", needed, &db);
	}
	return EXIT_OK;
}

int database_check_resource_removal(const struct cmdline *line, const struct objects *objects,
				    const struct strlist *names)
{
	struct database db;

	FOR_ALL(name, *names)
		if (database_find(objects, name, &db) && !strlist_has(names, db.role_config->name))
			return refuse_removal(line, "delete resource", name, &db);
	return EXIT_OK;
}

int database_check_service_removal(const struct cmdline *line, const struct objects *objects,
				   const char *service, const char *group)
{
	_cleanup_list_ struct resource_config_list resources = objects_resources(objects);
	_cleanup_free_ char *what = xasprintf("remove service %s", service), *why = NULL;
	struct database db;

	FOR_ALL(rs, resources) {
		if (!database_find(objects, rs->name, &db) ||
		    !(streq(group, db.role_config->group) || streq(group, rs->group) ||
		      streq(group, database_readers_group(objects, &db))))
			continue;
		why = xasprintf("it is %sa replicated database; use: cluster database remove %s",
				streq(service, rs->name) ? "" : "a part of ", rs->name);
		return command_failed(line, EXIT_STATE, what, why);
	}
	return EXIT_OK;
}

const char *instance_value(const struct resource_on_node *on, const char *name)
{
	return ju_str(on->values, name, "");
}

bool database_follows(const struct database *db)
{
	return strieq(resource_prop(db->config, "Follows")->value, "TRUE");
}

char *instance_progress(const struct resource_on_node *on)
{
	const char *percent = instance_value(on, "copied_percent");

	return xasprintf("%s%s%s%s", on->message, *percent ? ": " : "", percent, *percent ? " %" : "");
}

/* ---- waiting ---- */

static bool holds_role(const struct resource_on_node *on)
{
	return *instance_value(on, "protected");
}

static bool is_in_service(const struct database *db, const struct resource_on_node *on)
{
	const char *of_holder = database_follows(db) ? "standby_leader" : "primary";

	return streq(instance_value(on, "role"),
		     streq(on->node, db->primary ?: "") ? of_holder : "replica") &&
	       strtoll(instance_value(on, "term"), NULL, 10) == db->role->election.term &&
	       !streq(instance_value(on, "ready"), "unknown");
}

static bool is_protected(const struct database *db, const struct resource_on_node *on)
{
	return is_in_service(db, on) && (!holds_role(on) || streq(instance_value(on, "protected"), "yes"));
}

static bool can_be_elected(const struct database *db, const struct resource_on_node *on)
{
	return streq(instance_value(on, "complete"), "yes") && !*instance_value(on, "starting");
}

/* A primary whose commits wait is faulted, for as long as the first copy takes. */
static bool makes_progress(const struct resource_on_node *on, const struct resource_on_node *faulted)
{
	static const char *const busy[] = { "creating", "copying", "rewinding", "upgrading", "catching_up" };

	return !streq(on->status, "FAULTED") &&
	       (IS_ONE_OF(instance_value(on, "role"), busy) ||
		(holds_role(faulted) && streq(instance_value(on, "role"), "waiting")));
}

static void print_progress(json_t *said, const struct resource_on_node *on)
{
	_cleanup_free_ char *text = instance_progress(on);

	if (!*on->message || streq(ju_str(said, on->node, ""), text) || holds_role(on))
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

	for (int64_t good_ms = monotonic_ms();;) {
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
			if (!is_ready(&db, on) && streq(on->status, "FAULTED") &&
			    (!faulted || !holds_role(on)))
				faulted = on;
		}
		if (!open)
			return EXIT_OK;
		FOR_ALL(on, db.instances->nodes)
			faulted = faulted && !node && makes_progress(on, faulted) ? NULL : faulted;
		good_ms = faulted ? good_ms : monotonic_ms();
		what = xasprintf("wait for the instance on %s", (faulted ?: open)->node);
		if (faulted && monotonic_ms() - good_ms > TROUBLE_MS)
			return command_failed(line, EXIT_STATE, what, faulted->message);
		if (!database_pause(line, LOOK_MS))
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
	return await(line, node, can_be_elected);
}
