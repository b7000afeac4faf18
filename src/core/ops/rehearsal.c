/* The request rehearse: Validate for a dry run.  The nodes do the work (src/node/nodecheck/rehearse.c); the
 * driver judges their results as those of a real change. */
#include <errno.h>

#include "base/feature.h"
#include "core/ops/op.h"

#define STEPS_MAX_BYTES 100000 /* they are one argument of a program, and Linux allows 128 KiB */
#define SIMULATION_S	60
#define VALIDATE_MAX_S	86400

int start_rehearse(struct rgm *rgm, struct op *op, struct core_update *u)
{
	const json_t *last = json_array_get(op->args.steps, json_array_size(op->args.steps) - 1);
	_cleanup_free_ char *steps = ju_dump(op->args.steps);
	bool changes = level_has(rgm->level, FEATURE_CHANGE_REHEARSAL) &&
		       streq(ju_str(last, "op", ""), "resource_change");
	const struct rgm_rs *rs = changes ? rs_find(rgm, ju_str(last, "rs", "")) : NULL;
	struct run run = { .method = METHOD_COUNT,
			   .program = REHEARSE,
			   .rs = (char *)ju_str(last, "rs", ""),
			   .type = (char *)ju_str(last, "type", ""),
			   .rg = rs ? rs->rg->name : (char *)ju_str(last, "rg", "") };

	if ((!rs && !streq(ju_str(last, "op", ""), "resource_add")) || !rgm_name_ok(run.rs) ||
	    !rgm_name_ok(run.rg))
		return op_fail(op, SCHA_ERR_INVAL,
			       "the last step must be a resource_add or a resource_change with valid names");
	if (strlen(steps) > STEPS_MAX_BYTES)
		return op_fail(op, SCHA_ERR_INVAL, "the steps have more than %d bytes", STEPS_MAX_BYTES);
	if (op->args.seconds < 1)
		return op_fail(op, SCHA_ERR_INVAL, "seconds must be at least 1");
	if (parse_nodes(rgm, op, NULL, &run.nodes) < 0)
		return -EINVAL;
	if (run.nodes & rgm->containers)
		return op_fail(op, SCHA_ERR_NODE, "a container cannot rehearse; name only machines");
	run.timeout = MIN(op->args.seconds, (int64_t)VALIDATE_MAX_S) + SIMULATION_S;
	run.args = ju_pack("[s]", steps);
	op_add_run(&op->validate, &run);
	op->args.check = true;
	return 0;
}
