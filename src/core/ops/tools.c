/* The request resource_tool: a command runs a tool of a resource on other nodes.  A tool that its type
 * names in #$tools is the program TYPE_TOOL in RT_basedir; those of all resources are service_TOOL.  A tool
 * gets the arguments of a method, and "-x Input=TEXT".  It does not wait for the methods, nor they for it.
 * The request roll_task runs a tool, too, but one without a resource. */
#include <errno.h>

#include "core/ccr/ccr.h"
#include "core/ops/op.h"
#include "core/ops/operation_table.h"
#include "core/ops/output.h"

#define INPUT_MAX_BYTES 100000 /* it is one argument of a program, and Linux allows 128 KiB */
#define TOOL_MAX_S	(7 * 86400)

static int add_tool(struct op *op, const struct run *run)
{
	if (strlen(op->args.tool_input ?: "") > INPUT_MAX_BYTES)
		return op_fail(op, SCHA_ERR_INVAL, "the input has more than %d bytes", INPUT_MAX_BYTES);
	op_add_run(&op->validate, run);
	op->args.check = op->acted = true;
	op->tool_output = json_array();
	return 0;
}

int start_resource_tool(struct rgm *rgm, struct op *op, struct core_update *u)
{
	const struct rgm_rs *rs = need_rs(rgm, op);
	struct run run = { .method = METHOD_COUNT, .program = TOOL, .mode = op->args.tool };

	if (!rs || parse_nodes(rgm, op, rs->rg, &run.nodes) < 0)
		return -EINVAL;
	if (!tool_is_common(op->args.tool) && !strlist_has(&rs->rt->tools, op->args.tool))
		return op_fail(op, SCHA_ERR_INVAL, "resource %s has no tool \"%s\"", rs->name, op->args.tool);
	if (op->args.seconds < 1)
		return op_fail(op, SCHA_ERR_INVAL, "seconds must be at least 1");
	run.rs = rs->name;
	run.type = rs->rt->name;
	run.rg = rs->rg->name;
	run.timeout = MIN(op->args.seconds, (int64_t)TOOL_MAX_S);
	return add_tool(op, &run);
}

int start_roll_task(struct rgm *rgm, struct op *op, struct core_update *u)
{
	_cleanup_shape_ const struct operation_status *roll =
		operation_table_get(ccr_table(rgm->ccr, OPERATION_TABLE), ROLL_RECORD);
	uint32_t id = rgm_node_id(rgm, op->args.node);
	char none[] = "";

	if (!nodeset_has(rgm->configured, id))
		return op_fail(op, SCHA_ERR_NODE, "node %s is not in the configuration", op->args.node);
	if (!operation_is_open(roll))
		return op_fail(op, SCHA_ERR_STATE, "no roll is open; run cluster roll");
	return add_tool(op, &(struct run){ .method = METHOD_COUNT,
					   .program = TOOL,
					   .mode = TOOL_OF_ROLL,
					   .rs = none,
					   .type = none,
					   .rg = none,
					   .timeout = (int64_t)TOOL_MAX_S,
					   .nodes = node_bit(id) });
}

/* The tools of a roll or a database have their own timeouts, and a snapshot must not fail them. */
void tool_forget_hung_nodes(const struct rgm *rgm, struct op *op)
{
	FOR_EACH_NODE(id, op->args.tool && tool_is_common(op->args.tool) ? op->waiting & rgm_hung_nodes(rgm)
									 : 0) {
		op->waiting &= ~node_bit(id);
		ju_push(op->tool_output,
			tool_result_json(&(struct tool_result){ .node = rgm_node_name(rgm, id),
								.output = "its system disk hangs" }));
	}
}

void tool_ran(struct op *op, const char *node, const struct rgm_ran *ran)
{
	const char *output = ran->tool_output ?: ran->output;
	_cleanup_free_ char *reason = output_for_people(output);
	struct tool_result result = { .node = node, .ok = ran->exit == 0 && !ran->timed_out };

	result.output = result.ok	 ? output
			: ran->timed_out ? "the time is over"
			: *reason	 ? reason
					 : "the tool has ended without a message";
	ju_push(op->tool_output, tool_result_json(&result));
}
