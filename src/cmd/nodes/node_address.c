/* clnode set-address: on a member it changes the configuration of the cluster; on a stopped node, the copy of
 * that node, from which its corosync starts. */
#include "cmd/nodes/node_address.h"

#include <stdio.h>

#include "base/infrastructure.h"
#include "base/paths.h"
#include "cmd/common/client.h"
#include "cmd/common/props.h"
#include "cmd/config/ccradm.h"
#include "core/ops/nodetable.h"

#define INFRASTRUCTURE "infrastructure"

static int change_cluster(const struct cmdline *line, const char *what, const char *node, json_t *links)
{
	_cleanup_shape_ const struct status_reply *status = NULL;
	_cleanup_free_ char *given = strlist_join(&line->values['e'], ",");
	int code = CLIENT_READ(line, what, "Status", NULL, status_reply, &status);

	if (code != EXIT_OK)
		return code;
	if (!status->ready)
		return command_failed(
			line, EXIT_STATE, what,
			"the cluster software runs here, but this node is no member; first run " PREFIX_SC
			"/node-service stop");
	code = request_run(line, ju_pack("{ss, ss, sO}", "op", "node_address", "node", node, "links", links),
			   "%s", what);
	if (code == EXIT_OK)
		(void)printf(
			"The members have the new address. Give it to the adapter of %s, and run there:\n"
			"    clnode set-address -e %s %s\n    " PREFIX_SC "/node-service start\n",
			node, given, node);
	return code;
}

static int change_copy(const struct cmdline *line, const char *what, const char *node, const json_t *links)
{
	_cleanup_json_ json_t *tables = NULL, *goal = NULL;
	struct err err = { 0 };
	int code = ccradm_read_all_here(line, &tables);
	const json_t *table = json_object_get(tables, INFRASTRUCTURE);
	uint32_t id = table ? infra_find_node(table, node) : 0;

	if (code != EXIT_OK)
		return code;
	if (!id)
		return command_failed(line, EXIT_NO_OBJECT, what,
				      "the tables of this machine have no such node");
	goal = json_deep_copy(table);
	if (nodetable_set_addresses(goal, id, links, &err) < 0)
		return command_failed(line, EXIT_INVALID, what, err.text);
	if (!json_equal(goal, table))
		code = ccradm_write_here(line, INFRASTRUCTURE, goal);
	if (code == EXIT_OK)
		(void)printf("This machine has the new address of %s in its tables. The other nodes need the "
			     "same command: "
			     "one member, or each node if the cluster is down.\n",
			     node);
	return code;
}

int clnode_set_address(const struct cmdline *line)
{
	const char *node = line->operands.v[0];
	_cleanup_free_ char *what = xasprintf("change the address of node %s", node);
	_cleanup_json_ json_t *links = links_json(line, 'e');

	if (!links)
		return EXIT_USAGE;
	return ccradm_clusterd_runs() ? change_cluster(line, what, node, links)
				      : change_copy(line, what, node, links);
}
