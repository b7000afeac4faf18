/* clnode remove -F, clnode clear -F: checks all nodes, and begins the operation that removes them. */
#include "base/json.h"
#include "cmd/common/client.h"
#include "cmd/config/tables.h"
#include "cmd/disks/device_groups.h"
#include "cmd/nodes/emergency.h"
#include "cmd/operations/order.h"
#include "core/ccr/ccr.h"
#include "operations/cluster/node_removal.h"

static int find_nodes(const struct cmdline *line, const struct status_reply *status, struct strlist *ret)
{
	FOR_ALL(name, line->operands) {
		const struct node_status *node = node_find(&status->nodes, name);
		_cleanup_free_ char *what = xasprintf("remove node %s", name);

		if (!node)
			return command_failed(line, EXIT_NO_OBJECT, what, "there is no object of this name");
		if (!strlist_has(ret, node->name))
			strlist_add(ret, node->name);
	}
	return EXIT_OK;
}

/* Config lists all nodes for a group without a Nodelist.  Such a group must not get one: it is to have the
 * machine that replaces this one, too.  So this reads the tables. */
static int find_groups(const struct cmdline *line, const struct config_reply *config, struct strlist *ret)
{
	_cleanup_json_ json_t *tables = NULL, *generations = NULL;
	int r = tables_read(line, &tables, &generations);

	FOR_ALL(group, config->groups) {
		_cleanup_free_ char *table = xasprintf(GROUP_TABLE "%s", group->name);

		if (*group_setting(ju_obj(tables, table), "Nodelist"))
			strlist_add(ret, group->name);
	}
	return r;
}

static int carry_out(const struct cmdline *line, const char *what, const struct view *view,
		     const struct node_removal_facts *facts)
{
	const struct cmdline patient = cmdline_without_deadline(line);
	_cleanup_free_ char *subject = xasprintf(NODE_SUBJECT "%s", facts->nodes.n ? facts->nodes.v[0] : "");
	_cleanup_free_ char *names = strlist_join(&facts->nodes, ", ");
	_cleanup_free_ char *why = node_removal_obstacle(view->config, view->status, facts);
	const struct operation_target target = { view->status, subject, names };
	const struct operation_order order = { &operation_node_removal, names, .replaces = true,
					       .facts = ORDER_FACTS(node_removal_facts, facts) };
	int r;

	if (why)
		return command_failed(line, EXIT_STATE, what, why);
	return operation_meets_open(&patient, &target, &order, &r)
		       ? r
		       : operation_carry_out(&patient, &target, &order, false);
}

int clnode_remove_by_force(const struct cmdline *line)
{
	_cleanup_free_ char *names = strlist_join(&line->operands, ", ");
	_cleanup_free_ char *what = xasprintf("remove node %s", names);
	_cleanup_(view_done) struct view view = { 0 };
	struct node_removal_facts facts = { 0 };
	int r = view_read(line, false, &view) ?: client_need_current(line, what, view.status);

	r = r ?: view_read_config(line, &view) ?: find_nodes(line, view.status, &facts.nodes);
	r = r ?: find_groups(line, view.config, &facts.groups) ?: carry_out(line, what, &view, &facts);
	strlist_done(&facts.nodes);
	strlist_done(&facts.groups);
	return r;
}
