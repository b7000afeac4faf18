/* cluster database add-node, remove-node and recopy.  Each step is left out if it is done, so a second run
 * finishes one that was interrupted. */
#include <stdio.h>

#include "cmd/common/client.h"
#include "cmd/common/view.h"
#include "cmd/databases/database.h"
#include "cmd/groups/steps.h"

#define LOOK_MS 100

/* The database as it was before the first step. */
struct change {
	const struct cmdline *line;
	struct objects objects;
	struct database db;
	const struct node_status *node;
	const struct group_config *role, *instances, *readers; /* without readers: an empty record */
	char *what;
};

static void change_done(struct change *c)
{
	objects_done(&c->objects);
	free(c->what);
}

static int refuse(const struct change *c, enum command_exit code, const char *fmt, ...) _printf_(3, 4);
static int refuse(const struct change *c, enum command_exit code, const char *fmt, ...)
{
	_cleanup_free_ char *why = XFORMAT(fmt);

	return command_failed(c->line, code, c->what, why);
}

static int change_init(struct change *c, const struct cmdline *line, const char *verb)
{
	int r = database_read(line, verb, &c->objects, &c->db);

	c->line = line;
	c->what = xasprintf("%s database %s", verb, line->operands.v[0]);
	if (r != EXIT_OK)
		return r;
	c->role = group_config(&c->objects, c->db.role_config->group);
	c->instances = group_config(&c->objects, c->db.config->group);
	c->readers = group_config(&c->objects, database_readers_group(&c->objects, &c->db));
	c->node = node_find(&c->objects.status->nodes, cmdline_get(line, 'n'));
	if (!c->node)
		return refuse(c, EXIT_NO_OBJECT, "there is no node %s; name one that clnode list shows",
			      cmdline_get(line, 'n'));
	return client_need_current(line, c->what, c->objects.status);
}

static bool only_prints(const struct change *c)
{
	return cmdline_has(c->line, OPT_ONLY_PRINT);
}

static bool has_node(const struct change *c, const struct group_config *group)
{
	return *group->name && FIND(group_status(&c->objects, group->name)->nodes, node, c->node->name);
}

static size_t node_count(const struct change *c, const struct group_config *group)
{
	return group_status(&c->objects, group->name)->nodes.n;
}

static bool runs_on_node(const struct change *c, const struct group_config *group)
{
	_cleanup_(strlist_done) struct strlist masters = { 0 };

	group_masters(&c->objects, group->name, &masters);
	return strlist_has(&masters, c->node->name);
}

static bool is_primary(const struct change *c)
{
	return streq(c->db.primary ?: "", c->node->name);
}

static bool is_in_record(const struct database *db, const char *node)
{
	const struct election_record *record = &db->role->election.record;

	return streq(record->holder, node) || strlist_has(&record->members, node);
}

/* The number of replicas, besides the named node, that commits can wait for. */
static size_t other_replicas(const struct change *c)
{
	size_t count = 0;

	FOR_ALL(on, c->db.instances->nodes)
		count += !streq(on->node, c->node->name) && instance_can_take_over(&c->db, on);
	return count;
}

/* ---- steps; each returns EXIT_OK, or the exit code after an error message ---- */

static int on_node(const struct change *c, const char *subcommand, const struct group_config *group)
{
	return database_step_on_node(c->line, subcommand, c->node->name, group->name);
}

static int run_on(const struct change *c, struct strlist *words, const char *name)
{
	int code;

	strlist_add(words, name);
	code = step_run(c->line, words);
	return code ? EXIT_NUMBER + code : EXIT_OK;
}

static int set_property(const struct change *c, const char *resource, const char *name,
			const struct strlist *items)
{
	_cleanup_free_ char *value = strlist_join(items, ",");
	struct strlist words = { 0 };

	step_words(&words, "clresource set");
	step_property(&words, name, value);
	return run_on(c, &words, resource);
}

/* An item is VALUE@NODE. */
static bool is_for_node(const struct change *c, const char *item)
{
	return strchr(item, '@') && node_find(&c->objects.status->nodes, strchr(item, '@') + 1) == c->node;
}

/* A node that NetIfList does not name takes any adapter in the subnet. */
static int add_adapter(const struct change *c, const struct resource_config *address)
{
	_cleanup_(strlist_done) struct strlist items = { 0 };
	bool same = true;
	size_t len;

	strlist_split(&items, resource_prop(address, "NetIfList")->value, ",");
	if (!items.n)
		return EXIT_OK;
	len = strcspn(items.v[0], "@");
	FOR_ALL(item, items) {
		if (is_for_node(c, item))
			return EXIT_OK;
		same &= strncmp(item, items.v[0], len + 1) == 0;
	}
	if (!same) {
		command_note(
			c->line,
			"%s will use any adapter in the subnet of %s; to choose one, add it to NetIfList",
			c->node->name, address->name);
		return EXIT_OK;
	}
	strlist_take(&items, xasprintf("%.*s@%s", (int)len, items.v[0], c->node->name));
	return set_property(c, address->name, "NetIfList", &items);
}

static int add_to_group(const struct change *c, const struct group_config *group)
{
	int r = EXIT_OK;

	if (!*group->name || has_node(c, group))
		return EXIT_OK;
	FOR_ALL(resource, group->resources)
		r = r ?: add_adapter(c, resource);
	return r ?: on_node(c, "add-node", group);
}

static int remove_items(const struct change *c, const struct group_config *group, const char *property)
{
	int r = EXIT_OK;

	FOR_ALL(resource, group->resources) {
		_cleanup_(strlist_done) struct strlist items = { 0 }, rest = { 0 };

		strlist_split(&items, resource_prop(resource, property)->value, ",");
		FOR_ALL(item, items)
			if (!is_for_node(c, item))
				strlist_add(&rest, item);
		if (r == EXIT_OK && rest.n < items.n)
			r = set_property(c, resource->name, property, &rest);
	}
	return r;
}

static int remove_from_group(const struct change *c, const struct group_config *group)
{
	return (has_node(c, group) ? on_node(c, "remove-node", group) : EXIT_OK)
		       ?: remove_items(c, group, "NetIfList");
}

static int set_instance_count(const struct change *c, size_t count)
{
	_cleanup_free_ char *text = xasprintf("%zu", count);
	struct strlist words = { 0 };

	if (streq(group_prop(c->instances, "Maximum_primaries"), text) &&
	    streq(group_prop(c->instances, "Desired_primaries"), text))
		return EXIT_OK;
	step_words(&words, "clresourcegroup set");
	step_property(&words, "Maximum_primaries", text);
	step_property(&words, "Desired_primaries", text);
	return run_on(c, &words, c->instances->name);
}

/* Only the primary changes the record. */
static int await_record(const struct change *c, bool with_node)
{
	_cleanup_(objects_done) struct objects objects = { 0 };
	struct database db;

	while (!only_prints(c)) {
		int r = database_read(c->line, "wait for", &objects, &db);

		if (r != EXIT_OK || is_in_record(&db, c->node->name) == with_node)
			return r;
		if (!database_pause(c->line, LOOK_MS))
			return refuse(
				c, EXIT_TIMEOUT,
				"commits %s for %s; see cluster database status, then repeat the command",
				with_node ? "do not wait yet" : "still wait", c->node->name);
	}
	return EXIT_OK;
}

static int await_replica(const struct change *c)
{
	return only_prints(c) ? EXIT_OK : database_await_replicas(c->line, c->node->name);
}

static int tell_if_unfinished(const struct change *c, int r)
{
	if (r != EXIT_OK)
		command_note(c->line,
			     "The change is not complete.  Remove the cause, then repeat the command");
	return r;
}

/* ---- the commands ---- */

/* The role comes last: an election would ask the node, which has no data before. */
int cluster_database_add_node(const struct cmdline *line)
{
	_cleanup_(change_done) struct change c = { 0 };
	int r = change_init(&c, line, "add a node to") ?: database_need_primary(line, "add a node to", &c.db);

	if (r != EXIT_OK)
		return r;
	if (!c.node->member || *c.node->standby)
		return refuse(&c, EXIT_STATE, "%s is %s", c.node->name,
			      c.node->member ? "in standby; end that with clnode unstandby"
					     : "not a member now; start it first");
	r = add_to_group(&c, c.readers) ?: add_to_group(&c, c.instances);
	r = r ?: set_instance_count(&c, node_count(&c, c.instances) + !has_node(&c, c.instances));
	if (r == EXIT_OK && !runs_on_node(&c, c.instances))
		r = on_node(&c, "online", c.instances);
	r = r ?: await_replica(&c) ?: add_to_group(&c, c.role) ?: await_record(&c, true);
	if (r == EXIT_OK && !only_prints(&c))
		(void)printf("%s is a node of database %s, and has its data.\n", c.node->name,
			     c.db.config->name);
	return tell_if_unfinished(&c, r);
}

static int check_removal(const struct change *c)
{
	const struct group_config *const groups[] = { c->instances, c->role };

	for (size_t i = 0; i < ARRAY_SIZE(groups); i++)
		if (has_node(c, groups[i]) && node_count(c, groups[i]) <= 2)
			return refuse(
				c, EXIT_INVALID,
				"it needs two nodes%s; add another one first with cluster database add-node",
				i ? " that can be the primary" : "");
	if (database_need_primary(c->line, "remove a node from", &c->db) != EXIT_OK)
		return EXIT_STATE;
	if (is_in_record(&c->db, c->node->name) && other_replicas(c) <= (size_t)is_primary(c))
		return refuse(c, EXIT_STATE,
			      "without %s it would have no replica now; see cluster database status",
			      c->node->name);
	return EXIT_OK;
}

/* The first other node that runs an instance. */
static const char *other_node(const struct change *c)
{
	FOR_ALL(on, c->db.instances->nodes)
		if (!streq(on->node, c->node->name) && text_after(on->state, "ONLINE"))
			return on->node;
	return c->db.primary;
}

/* The node leaves the record before it leaves the role: an election needs the answers of the record, and
 * asks only the nodes of the role. */
static int remove_node(const struct change *c)
{
	int r = EXIT_OK;

	if (is_primary(c))
		r = database_switch_away(c->line, &c->objects, &c->db);
	if (r == EXIT_OK && runs_on_node(c, c->readers))
		r = database_step_on_node(c->line, "switch", other_node(c), c->readers->name);
	if (r == EXIT_OK && runs_on_node(c, c->instances))
		r = on_node(c, "offline", c->instances);
	r = r ?: await_record(c, false) ?: remove_from_group(c, c->role) ?: await_record(c, false);
	r = r ?: remove_items(c, c->instances, "Load_balancing_weights") ?: remove_from_group(c, c->instances);
	r = r ?: set_instance_count(c, node_count(c, c->instances) - has_node(c, c->instances));
	return r ?: remove_from_group(c, c->readers);
}

int cluster_database_remove_node(const struct cmdline *line)
{
	_cleanup_(change_done) struct change c = { 0 };
	int r = change_init(&c, line, "remove a node from") ?: check_removal(&c);

	if (r != EXIT_OK)
		return r;
	r = remove_node(&c);
	if (r == EXIT_OK && !only_prints(&c))
		(void)printf("%s is no longer a node of database %s.  Its data stay in %s there.\n",
			     c.node->name, c.db.config->name, resource_prop(c.db.config, "Data_dir")->value);
	return tell_if_unfinished(&c, r);
}

static int check_recopy(const struct change *c)
{
	const struct resource_on_node *on = FIND(c->db.instances->nodes, node, c->node->name);

	if (!on)
		return refuse(c, EXIT_NO_OBJECT, "%s is none of its nodes: %s", c->node->name,
			      group_prop(c->instances, "Nodelist"));
	if (is_primary(c) && !database_follows(&c->db))
		return refuse(c, EXIT_STATE, "%s is the primary; name a replica, or switch first", on->node);
	if (!text_after(on->state, "ONLINE"))
		return refuse(c, EXIT_STATE, "its instance on %s is not online; start it first", on->node);
	if (!is_in_record(&c->db, on->node) || other_replicas(c))
		return EXIT_OK;
	if (!strieq(resource_prop(c->db.config, "Durability")->value, "ALWAYS"))
		command_note(
			c->line,
			"Warning: %s is the only replica, so the database cannot fail over during the copy",
			on->node);
	else if (cmdline_has(c->line, OPT_UNFIT))
		command_note(c->line, "Warning: %s is the only replica, so commits wait during the copy",
			     on->node);
	else
		return refuse(c, EXIT_STATE,
			      "%s is the only replica, so commits would wait during the copy; set "
			      "Durability=WHILE_POSSIBLE for that time, or use --force",
			      on->node);
	return EXIT_OK;
}

int cluster_database_recopy(const struct cmdline *line)
{
	static const char verb[] = "copy a replica of";
	_cleanup_(change_done) struct change c = { 0 };
	_cleanup_free_ char *said = NULL;
	int r = change_init(&c, line, verb) ?: database_need_primary(line, verb, &c.db) ?: check_recopy(&c);
	bool ok = false;

	if (r != EXIT_OK)
		return r;
	(void)printf("The data in %s on %s %s replaced by a copy from %s.\n",
		     resource_prop(c.db.config, "Data_dir")->value, c.node->name,
		     only_prints(&c) ? "would be" : "will be", is_primary(&c) ? "the peer" : c.db.primary);
	(void)fflush(stdout);
	if (only_prints(&c))
		return EXIT_OK;
	r = database_run_tool(line, "recopy", c.node->name, NULL, &ok, &said);
	if (r == EXIT_OK && !ok)
		return refuse(&c, EXIT_STATE, "%s", said);
	r = r ?: await_replica(&c);
	if (r == EXIT_OK)
		(void)printf("%s is %s again.\n", c.node->name,
			     is_primary(&c) ? "the standby leader" : "a replica");
	return r;
}
