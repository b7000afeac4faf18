#include "cmd/cluster/patience_table.h"

#include <stdio.h>

#include "base/json.h"
#include "observe/events/patience_text.h"

void patience_table_add(const struct status_reply *status, json_t *out)
{
	json_t *nodes;

	if (!status->has.patience)
		return;
	nodes = json_array();
	FOR_ALL(node, status->nodes)
		ju_push(nodes, ju_pack("{ss,sO*,sO*}", "node", node->name, "patience", node->patience.json,
				       "pauses", node->pauses.json));
	ju_set_new(out, "patience", json_copy(status->patience.json));
	ju_set_new(ju_obj(out, "patience"), "nodes", nodes);
}

static void print_node(const struct status_reply *status, const struct node_status *node)
{
	_cleanup_free_ char *reason = patience_reason(&node->patience);

	(void)printf("%-16s%8lld%9lld", node->name, (long long)node->pauses.count,
		     (long long)node->pauses.longest_ms);
	if (node->member || node->has.patience)
		(void)printf("%16lld  %s", (long long)MAX(node->patience.ms, status->takeover_time_ms),
			     patience_delays(status, node) ? reason : "its patience is within takeover_time");
	(void)printf("\n");
}

void patience_table_print(const struct status_reply *status)
{
	_cleanup_free_ char *advice = patience_advice(status);

	if (status->has.patience && status->nodes.n > 1) {
		(void)printf("\nPatience for a silent node, in ms: max_patience is %lld, and these machines "
			     "%s\n\n",
			     (long long)status->patience.max_ms,
			     status->patience.machines_pause ? "pause" : "count as steady");
		(void)printf("%-16s%8s%9s%16s  %s\n", "node", "pauses", "longest", "given up after",
			     "because");
		FOR_ALL(node, status->nodes)
			print_node(status, node);
	}
	if (advice)
		(void)printf("\n%s\n", advice);
}
