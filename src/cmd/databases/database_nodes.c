/* cluster database add-node, remove-node and recopy: the checks before their operations. */
#include <stdio.h>

#include "cmd/common/view.h"
#include "cmd/databases/operation.h"

struct change {
	const struct cmdline *line;
	struct database_view db;
	const char *node;
	struct operation_order order;
};

static int refuse(const struct change *c, enum command_exit code, const char *fmt, ...) _printf_(3, 4);
static int refuse(const struct change *c, enum command_exit code, const char *fmt, ...)
{
	_cleanup_free_ char *why = XFORMAT(fmt),
			    *what = xasprintf("%s database %s", c->order.kind->verb, c->db.config->name);

	return command_failed(c->line, code, what, why);
}

static int need_primary(const struct change *c)
{
	return database_need_primary(c->line, c->order.kind->verb, &c->db);
}

static int begin(const struct change *c, struct order_facts facts)
{
	struct operation_order order = c->order;

	order.facts = facts;
	return operation_run(c->line, &c->db, &order);
}

static int add_node(struct change *c)
{
	const struct node_status *node = status_machine(c->db.cluster, c->node);
	const struct add_node_facts facts = { .node = c->node,
					      .is_new = !FIND(c->db.instances->nodes, node, c->node) };
	int r = need_primary(c);

	if (r == EXIT_OK && (!node->member || *node->standby))
		return refuse(c, EXIT_STATE, "%s is %s", node->name,
			      node->member ? "in standby; end that with clnode unstandby"
					   : "not a member now; start it first");
	return r ?: begin(c, ORDER_FACTS(add_node_facts, &facts));
}

static int remove_node(struct change *c)
{
	const struct resource_status *const resources[] = { c->db.instances, c->db.role };
	const struct remove_node_facts facts = { .node = c->node,
						 .was_off = !instance_is_up(&c->db, c->node) };

	for (size_t i = 0; i < ARRAY_SIZE(resources); i++)
		if (FIND(resources[i]->nodes, node, c->node) && resources[i]->nodes.n <= 2)
			return refuse(
				c, EXIT_INVALID,
				"it needs two nodes%s; add another one first with cluster database add-node",
				i ? " that can be the primary" : "");
	if (need_primary(c) != EXIT_OK)
		return EXIT_STATE;
	if (database_is_in_record(&c->db, c->node) &&
	    database_other_replicas(&c->db, c->node) <= (size_t)database_is_primary(&c->db, c->node))
		return refuse(c, EXIT_STATE,
			      "without %s it would have no replica now; see cluster database status",
			      c->node);
	return begin(c, ORDER_FACTS(remove_node_facts, &facts));
}

static int check_recopy(const struct change *c)
{
	if (!FIND(c->db.instances->nodes, node, c->node))
		return refuse(c, EXIT_NO_OBJECT, "%s is none of its nodes: %s", c->node,
			      group_prop(database_group_config(&c->db, c->db.config->group), "Nodelist"));
	if (database_is_primary(&c->db, c->node) && !database_follows(&c->db))
		return refuse(c, EXIT_STATE, "%s is the primary; name a replica, or switch first", c->node);
	if (!instance_is_online(&c->db, c->node))
		return refuse(c, EXIT_STATE, "its instance on %s is not online; start it first", c->node);
	if (!database_is_in_record(&c->db, c->node) || database_other_replicas(&c->db, c->node))
		return EXIT_OK;
	if (!database_always_waits(&c->db))
		command_note(
			c->line,
			"Warning: %s is the only replica, so the database cannot fail over during the copy",
			c->node);
	else if (cmdline_has(c->line, OPT_UNFIT))
		command_note(c->line, "Warning: %s is the only replica, so commits wait during the copy",
			     c->node);
	else
		return refuse(c, EXIT_STATE,
			      "%s is the only replica, so commits would wait during the copy; set "
			      "Durability=WHILE_POSSIBLE for that time, or use --force",
			      c->node);
	return EXIT_OK;
}

static int recopy(struct change *c)
{
	const struct recopy_facts facts = { .node = c->node };
	bool only_prints = cmdline_has(c->line, OPT_ONLY_PRINT);
	int r = need_primary(c) ?: check_recopy(c);

	if (r != EXIT_OK)
		return r;
	(void)printf("The data in %s on %s %s replaced by a copy from %s.\n",
		     database_value(&c->db, "Data_dir"), c->node, only_prints ? "would be" : "will be",
		     database_is_primary(&c->db, c->node) ? "the peer" : c->db.primary);
	return only_prints ? EXIT_OK : begin(c, ORDER_FACTS(recopy_facts, &facts));
}

static int change_node(const struct cmdline *line, const struct operation_kind *kind,
		       int (*run)(struct change *c))
{
	_cleanup_(objects_done) struct objects objects = { 0 };
	struct change c = { line, .order.kind = kind };
	int r = database_read(line, kind->verb, &objects, &c.db);

	if (r != EXIT_OK)
		return r;
	c.node = (node_find(&objects.status->nodes, cmdline_get(line, 'n')) ?: &no_node_status)->name;
	if (!*c.node)
		return refuse(&c, EXIT_NO_OBJECT, "there is no node %s; name one that clnode list shows",
			      cmdline_get(line, 'n'));
	c.order.goal = c.node;
	return operation_preempts(line, &c.db, &c.order, &r) ? r : run(&c);
}

int cluster_database_add_node(const struct cmdline *line)
{
	return change_node(line, &operation_add_node, add_node);
}

int cluster_database_remove_node(const struct cmdline *line)
{
	return change_node(line, &operation_remove_node, remove_node);
}

int cluster_database_recopy(const struct cmdline *line)
{
	return change_node(line, &operation_recopy, recopy);
}
