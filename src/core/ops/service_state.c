/* The requests that change SERVICE_TABLE. */
#include <errno.h>

#include "base/type_name.h"
#include "core/ops/job_record.h"
#include "core/ops/op.h"
#include "core/rgm/bindings.h"
#include "core/rgm/deps.h"
#include "core/rgm/guards.h"
#include "core/rgm/record.h"

#define TEXT_MAX 256

/* A copy of the table, without the resources and groups that are gone.  Caller decrefs. */
static json_t *pruned_table(const struct rgm *rgm)
{
	json_t *data = json_copy((json_t *)ccr_table(rgm->ccr, SERVICE_TABLE)) ?: json_object(), *value;
	const char *key;
	void *next;

	json_object_foreach_safe(data, next, key, value)
		if ((text_after(key, JOB_KEY) && !rs_find(rgm, text_after(key, JOB_KEY))) ||
		    (text_after(key, BOUND_KEY) && !rs_find(rgm, text_after(key, BOUND_KEY))) ||
		    (text_after(key, FLOOR_KEY) && !rs_find(rgm, text_after(key, FLOOR_KEY))) ||
		    (text_after(key, FILES_KEY) && !rg_find(rgm, text_after(key, FILES_KEY))))
			json_object_del(data, key);
	return data;
}

void service_state_prune(const struct rgm *rgm, json_t *tables)
{
	_cleanup_json_ json_t *data = pruned_table(rgm);

	if (json_object_size(data) < json_object_size(ccr_table(rgm->ccr, SERVICE_TABLE)))
		json_object_set(tables, SERVICE_TABLE, data);
}

static void copy_table(const struct rgm *rgm, struct op *op)
{
	op->rg[0] = '\0'; /* a method may wait for the answer, so the answer cannot wait for the group */
	op->table = xstrdup(SERVICE_TABLE);
	op->data = pruned_table(rgm);
}

/* Only the node that has the job may change its record.  NULL: op_fail() was called. */
static const struct job_record *need_record(struct rgm *rgm, struct op *op)
{
	const struct rgm_rs *rs = need_rs(rgm, op);

	if (!rs)
		return NULL;
	copy_table(rgm, op);
	if (strlen(op->args.text ?: "") > TEXT_MAX)
		op_fail(op, SCHA_ERR_INVAL, "the text has more than %d bytes", TEXT_MAX);
	else if (rs->all.on[op->from].state == RS_OFFLINE)
		op_fail(op, SCHA_ERR_STATE, "job %s is offline on %s", rs->name,
			rgm_node_name(rgm, op->from));
	else
		return job_record_get(op->data, rs->name);
	return NULL;
}

int start_job_schedule(struct rgm *rgm, struct op *op, struct core_update *u)
{
	_cleanup_shape_ const struct job_record *last = need_record(rgm, op);
	struct job_record next;

	if (!last)
		return -EINVAL;
	next = *last;
	next.schedule = op->args.text;
	job_pass(&next, op->args.due);
	job_record_put(op->data, op->args.rs, &next);
	return 0;
}

/* Only the runs of a schedule are due at a whole minute.  So a late job_begin for a requested run cannot pass
 * for one of them. */
static bool is_of_schedule(int64_t due_ms)
{
	return due_ms % 60000 == 0;
}

int start_job_run(struct rgm *rgm, struct op *op, struct core_update *u)
{
	const struct rgm_rs *rs = need_rs(rgm, op);
	_cleanup_shape_ const struct job_record *last = NULL;
	struct job_record next;

	if (!rs)
		return -EINVAL;
	copy_table(rgm, op);
	last = job_record_get(op->data, rs->name);
	if (!text_after(rs->rt->name, JOB_TYPE) || op->args.due <= 0 || op->args.due == last->due ||
	    is_of_schedule(op->args.due))
		return op_fail(op, SCHA_ERR_INVAL, "%s is no job, or due names no new run", rs->name);
	if (!(rg_nodes_in(rs->rg, RG_MASK_ONLINE) & switch_nodes(rs, &rs->enabled)))
		return op_fail(op, SCHA_ERR_STATE, "it is offline; see clresourcegroup explain %s",
			       rs->rg->name);
	deps_index(rgm);
	FOR_EACH_NODE(id, rg_nodes_in(rs->rg, RG_MASK_ONLINE))
		if (rs->all.on[id].state == RS_OFFLINE && rs_waits_for(rs, id))
			return op_fail(op, SCHA_ERR_STATE, "it is offline until %s runs",
				       rs_waits_for(rs, id)->name);
	if (streq(last->outcome, JOB_RUNNING) || last->requested)
		return op_fail(op, SCHA_ERR_STATE,
			       "a run is under way, or about to begin; see cluster job list");
	next = *last;
	next.requested = op->args.due;
	next.has.requested = true;
	job_record_put(op->data, rs->name, &next);
	return 0;
}

int start_job_begin(struct rgm *rgm, struct op *op, struct core_update *u)
{
	_cleanup_shape_ const struct job_record *last = need_record(rgm, op);
	bool is_requested = last && last->requested && last->requested == op->args.due;
	struct job_record next;

	if (!last)
		return -EINVAL;
	if (streq(last->outcome, JOB_RUNNING))
		return op_fail(op, SCHA_ERR_STATE, "the last run of job %s has not ended", op->args.rs);
	if (op->args.again
		    ? op->args.due != last->due || !job_may_repeat(last)
		    : !is_requested && !(is_of_schedule(op->args.due) && job_may_begin(last, op->args.due)))
		return op_fail(op, SCHA_ERR_SEQID, "this run of job %s has begun before", op->args.rs);
	next = *last;
	next.due = op->args.due;
	next.began = op->args.at;
	next.ended = 0;
	next.node = rgm_node_name(rgm, op->from);
	next.outcome = JOB_RUNNING;
	next.how = "";
	next.tries = op->args.again ? last->tries + 1 : 1;
	if (is_requested) /* the schedule does not count it */
		next.requested = next.has.requested = 0;
	else if (!op->args.again)
		job_pass(&next, next.due);
	job_record_put(op->data, op->args.rs, &next);
	return 0;
}

int start_job_end(struct rgm *rgm, struct op *op, struct core_update *u)
{
	static const char *const outcomes[] = { JOB_OK, JOB_FAILED, JOB_INTERRUPTED };
	_cleanup_shape_ const struct job_record *last = need_record(rgm, op);
	struct job_record next;

	if (!last)
		return -EINVAL;
	if (!IS_ONE_OF(op->args.kind, outcomes))
		return op_fail(op, SCHA_ERR_INVAL, "kind must be ok, failed or interrupted");
	if (!streq(last->outcome, JOB_RUNNING) || last->due != op->args.due)
		return op_fail(op, SCHA_ERR_SEQID, "this run of job %s has ended before", op->args.rs);
	next = *last;
	next.ended = MAX(op->args.at, last->began);
	next.outcome = op->args.kind;
	next.how = op->args.text;
	next.interruptions += streq(next.outcome, JOB_INTERRUPTED);
	job_record_put(op->data, op->args.rs, &next);
	return 0;
}

int start_files_synced(struct rgm *rgm, struct op *op, struct core_update *u)
{
	const struct rgm_rg *rg = need_rg(rgm, op);

	if (!rg || op_check_name(op, "bundle", op->args.name) < 0)
		return -EINVAL;
	copy_table(rgm, op);
	if (!streq(synced_bundle(op->data, rg->name), op->args.other) &&
	    !streq(synced_bundle(op->data, rg->name), op->args.name))
		return op_fail(op, SCHA_ERR_SEQID, "another sync of %s has come between; repeat the command",
			       rg->name);
	ju_set_strf(op->data, op->args.name, FILES_KEY "%s", rg->name);
	return 0;
}

int start_service_bind(struct rgm *rgm, struct op *op, struct core_update *u)
{
	const struct rgm_rs *rs = need_rs(rgm, op);
	_cleanup_(strlist_done) struct strlist places = { 0 };
	_cleanup_free_ char *record = NULL;

	if (!rs)
		return -EINVAL;
	op->rg[0] = '\0'; /* a stop of the group may wait for the answer */
	if (rs->rg->all.on[op->from].state == RG_OFFLINE)
		return op_fail(op, SCHA_ERR_STATE, "resource group %s is offline on %s", rs->rg->name,
			       rgm_node_name(rgm, op->from));
	for (size_t i = 0; i < json_array_size(op->args.names); i++) {
		const char *place = json_string_value(json_array_get(op->args.names, i));

		if (*place != '/' || strlen(place) >= TEXT_MAX || strpbrk(place, ",\n"))
			return op_fail(op, SCHA_ERR_INVAL,
				       "a place is a full path of less than %d bytes, without a comma",
				       TEXT_MAX);
		strlist_add(&places, place);
	}
	record = binding_with(rs, op->from, &places, streq(op->args.kind ?: "", "named"));
	if (!record)
		return 0;
	copy_table(rgm, op);
	ju_set_strf(op->data, record, BOUND_KEY "%s", rs->name);
	return 0;
}

int start_service_unbind(struct rgm *rgm, struct op *op, struct core_update *u)
{
	const struct rgm_rs *rs = need_rs(rgm, op);
	uint32_t home = rs ? rs->rg->bound.node : 0;

	if (!home)
		return rs ? 0 : -EINVAL;
	if (nodeset_has(rgm_up_nodes(rgm), home))
		return op_fail(op, SCHA_ERR_STATE,
			       "%s is a member, so its data are not lost; see cluster status",
			       rgm_node_name(rgm, home));
	copy_table(rgm, op);
	for (size_t i = 0; i < rs->rg->rs_count; i++) {
		_cleanup_free_ char *key = xasprintf(BOUND_KEY "%s", rs->rg->rs[i]->name);

		(void)json_object_del(op->data, key);
	}
	return 0;
}

int start_record_floor(struct rgm *rgm, struct op *op, struct core_update *u)
{
	const struct rgm_rs *rs = need_rs(rgm, op);
	const struct position floor = { (uint64_t)op->args.major, (uint64_t)op->args.minor };
	_cleanup_free_ char *text = record_floor_text((uint64_t)op->args.term, floor);

	if (!rs || need_primary_of_term(rgm, op, rs) < 0)
		return -EINVAL;
	if (op->args.major < 0 || op->args.minor < 0)
		return op_fail(op, SCHA_ERR_INVAL, "a position has no negative part");
	copy_table(rgm, op);
	ju_set_strf(op->data, text, FLOOR_KEY "%s", rs->name);
	return 0;
}

int start_node_guard(struct rgm *rgm, struct op *op, struct core_update *u)
{
	_cleanup_free_ char *key = xasprintf(GUARD_KEY "%u", op->machine);

	if (*op->args.kind && !streq(op->args.kind, GUARD_WATCHDOG) && !streq(op->args.kind, GUARD_VIRTUAL))
		return op_fail(op, SCHA_ERR_INVAL, "kind must be watchdog, virtual or empty");
	copy_table(rgm, op);
	if (*op->args.kind)
		ju_set_str(op->data, key, op->args.kind);
	else
		(void)json_object_del(op->data, key);
	return 0;
}

int start_service_forget(struct rgm *rgm, struct op *op, struct core_update *u)
{
	copy_table(rgm, op);
	if (!ccr_table(rgm->ccr, PLAN_TABLE)) /* its undo may bring a binding back */
		(void)bindings_prune(rgm, op->data);
	return 0;
}
