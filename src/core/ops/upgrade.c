/* Requests of an upgrade: a higher level of the cluster, and the new declaration of a resource type. */
#include "base/feature.h"
#include "core/ops/change.h"

#include "core/ccr/ccr.h"
#include "core/migration/migration.h"
#include "core/ops/operation_table.h"
#include "core/rgm/refresh.h"

int ops_need_level(const char *op, uint32_t level, struct err *err)
{
	const struct op_kind *kind = op_kind_find(op);

	return kind ? level_require(level, kind->feature, "this", err) : 0;
}

/* An open change could write tables from before the migration, to go on or to go back. */
static void need_no_open_change(struct change *r, context *c)
{
	_cleanup_json_ json_t *operations = operation_table_list(ccr_table(c->ccr, OPERATION_TABLE));

	if (ccr_table(c->ccr, PLAN_TABLE))
		change_refuse(r, SCHA_ERR_STATE,
			      "a change of the configuration has not ended; cluster status names it");
	FOR_EACH_READ(operation_status, operation, operations)
		if (operation_is_open(operation))
			change_refuse(r, SCHA_ERR_STATE, OPERATION_BUSY_TEXT, operation->kind, operation->by,
				      operation_subject(operation).name);
}

void aim_level_commit(struct change *r, context *c, json_t *goal)
{
	bool is_needed = cmm_membership(c->cmm)->level > cmm_config_votes(c->cmm)->level;

	if (is_needed || r->progress == CHANGE_NEW)
		change_need_all_nodes(r, c, "an upgrade can be committed only");
	if (is_needed)
		need_no_open_change(r, c);
	if (!is_needed || r->error[0])
		return;
	r->also = migration_changes(c->ccr, NULL);
	(void)json_object_clear(goal);
	(void)json_object_update(goal, ju_obj(r->also, "infrastructure"));
}

int start_type_refresh(struct rgm *rgm, struct op *op, struct core_update *u)
{
	_cleanup_(rt_freep) struct rt *rt = NULL;
	_cleanup_free_ char *text = NULL;
	const struct rt *old;
	struct err err = { 0 };
	int r;

	(void)u;
	if (rtr_parse(op->args.rtr, strlen(op->args.rtr), "RTR file", &rt, NULL, &err) < 0)
		return op_fail(op, SCHA_ERR_INVAL, "%s", err.text);
	old = type_find(rgm, rt->name);
	if (!old || !streq(old->name, rt->name))
		return op_fail(op, SCHA_ERR_RT, "resource type %s is not registered", rt->name);
	r = rt_refresh(old, op->args.rtr, &text, &err);
	if (r <= 0)
		return r ? op_fail(op, SCHA_ERR_INVAL, "%s", err.text) : 0;
	op->table = xasprintf("rgm_rt_%s", rt->name);
	op->data = json_deep_copy(ccr_table(rgm->ccr, op->table));
	ju_set_str(op->data, "rtr", text);
	return 0;
}
