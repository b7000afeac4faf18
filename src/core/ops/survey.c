#include "core/ops/survey.h"

#include "base/shapes/cluster.h"
#include "core/ops/findings.h"
#include "core/rgm/boot.h"
#include "core/rgm/placement.h"

#define PATIENCE_MS	    20000 /* for groups that do not come to rest */
#define NODECHECK_TIMEOUT_S 60

struct survey {
	json_t *left; /* names of the groups that are still to be checked */
	uint64_t patient_until_ms;
	struct {
		char *name; /* NULL: no group is being checked */
		uint64_t ver, gen;
		bool interrupted;
		size_t step; /* that runs; each resource has two: nodecheck, then Validate */
		json_t *found;
	} group;
	struct results results;
};

static void forget_group(struct survey *s)
{
	free(s->group.name);
	json_decref(s->group.found);
	memset(&s->group, 0, sizeof s->group);
	results_clear(&s->results);
}

void survey_free(struct survey *survey)
{
	if (!survey)
		return;
	forget_group(survey);
	json_decref(survey->left);
	free(survey);
}

void survey_ran(struct survey *survey, uint32_t node, const struct rgm_ran *ran)
{
	survey->group.interrupted |= ran->yielded;
	results_add(&survey->results, node, ran);
}

static void begin(struct op *op)
{
	op->survey = xcalloc(1, sizeof *op->survey);
	op->survey->left = json_object();
	op->survey->patient_until_ms = op->ops->context->now_ms + PATIENCE_MS;
	op->phase = OP_SURVEYING;
}

void survey_add(struct op *op, const struct rgm_rg *rg)
{
	if (!op->survey)
		begin(op);
	ju_set_bool(op->survey->left, rg->name, true);
}

int start_cluster_check(struct rgm *rgm, struct op *op, struct core_update *u)
{
	(void)u;
	begin(op);
	for (size_t g = 0; g < rgm->rg_count; g++)
		if (!op->args.again || rgm->rgs[g]->all.findings)
			survey_add(op, rgm->rgs[g]);
	return 0;
}

static nodeset present_nodes(const struct rgm_rg *rg)
{
	return rg_nodelist(rg) & rgm_running_nodes(rg->rgm) & ~rgm_draining_nodes(rg->rgm);
}

/* The present nodes where the cluster would start the resource. */
static nodeset starting_nodes(const struct rgm_rs *rs)
{
	nodeset nodes = rs->rg->managed ? present_nodes(rs->rg) & switch_nodes(rs, &rs->enabled) : 0;
	char why[WHY_NOT_SIZE];

	for (uint32_t id = nodeset_next(nodes, 0); id; id = nodeset_next(nodes, id))
		if (rg_why_not(rs->rg->rgm, rs->rg, id, why) == REASON_TYPE_MISSING)
			nodes &= ~node_bit(id);
	return nodes;
}

/* Agents refuse while the storage that they depend on is online nowhere.  That says nothing about a node. */
static bool can_validate(const struct rgm_rs *rs)
{
	for (size_t i = 0; i < rs->dep_count; i++) {
		const struct rgm_rs *target = rs->deps[i].target;
		bool online = !target || rs_is_address(target);

		FOR_EACH_NODE(id, target ? rs->rg->rgm->known : 0)
			online |= IN(target->all.on[id].state) & (IN(RS_ONLINE) | IN(RS_ONLINE_NOT_MONITORED));
		if (!online)
			return false;
	}
	return rs->rt->methods[METHOD_VALIDATE];
}

static void run_step(struct op *op, const struct rgm_rg *rg, size_t step, struct core_update *u)
{
	const struct rgm_rs *rs = rg->rs[step / 2];
	struct run run = { .method = METHOD_COUNT,
			   .program = NODECHECK,
			   .rs = rs->name,
			   .type = rs->rt->name,
			   .rg = rg->name,
			   .timeout = NODECHECK_TIMEOUT_S,
			   .nodes = starting_nodes(rs) };

	if (step % 2) {
		run.method = METHOD_VALIDATE;
		run.mode = "-u";
		run.yields = true;
		run.timeout = rs_method_timeout(rs, METHOD_VALIDATE);
		run.nodes &= can_validate(rs) ? rs_init_nodes(rg, rs->rt) : 0;
	}
	op_run(rg->rgm, op, &run, u);
}

/* An absent node keeps its findings, so that no group fails back to it before it has been checked again. */
static void publish(struct op *op, const struct rgm_rg *rg, json_t *found, struct core_update *u)
{
	nodeset unfit = 0, absent = rg_nodelist(rg) & ~present_nodes(rg);

	FOR_EACH_READ(group_finding, old, rg->all.findings)
		if (nodeset_has(absent, rgm_node_id(rg->rgm, old->node)))
			json_array_append(found, old->json);
	FOR_EACH_READ(group_finding, finding, found)
		unfit |= finding->unfit ? node_bit(rgm_node_id(rg->rgm, finding->node)) : 0;
	if (rg->all.findings ? !json_equal(found, rg->all.findings) : json_array_size(found) > 0)
		op_send(op, RGM_FITNESS,
			&(struct rgm_fitness){
				.rg = rg->name, .op = op->id, .findings = found, .unfit = unfit },
			u);
}

static bool is_at_rest(struct rgm *rgm, const struct op *op, const struct rgm_rg *rg)
{
	FOR_EACH_NODE(id, present_nodes(rg))
		if (rg_unprepared(rg, id))
			return false;
	return !rgm->forming && !rg_nodes_in(rg, RG_MASK_PENDING) && is_settled(rgm, op, rg);
}

/* NULL: all groups that are left must wait. */
static const struct rgm_rg *begin_group(struct rgm *rgm, struct op *op)
{
	struct survey *s = op->survey;
	const char *name;
	json_t *v;
	void *next;

	json_object_foreach_safe(s->left, next, name, v) {
		const struct rgm_rg *rg = rg_find(rgm, name);

		if (!rg) {
			json_object_del(s->left, name);
		} else if (is_at_rest(rgm, op, rg)) {
			s->group.name = xstrdup(name);
			s->group.ver = rg->all.ver;
			s->group.gen = rg->gen;
			s->group.found = json_array();
			return rg;
		}
	}
	return NULL;
}

/* Takes the results of the step that has ended.  NULL: no group is being checked any more. */
static const struct rgm_rg *resume_group(struct rgm *rgm, struct survey *s)
{
	const struct rgm_rg *rg = s->group.name ? rg_find(rgm, s->group.name) : NULL;

	if (!rg || s->group.interrupted || rg->all.ver != s->group.ver || rg->gen != s->group.gen) {
		if (s->group.name) { /* the other groups come first */
			json_object_del(s->left, s->group.name);
			ju_set_bool(s->left, s->group.name, true);
		}
		forget_group(s);
		return NULL;
	}
	(s->group.step % 2 ? findings_of_validate
			   : findings_of_nodecheck)(s->group.found, rg->rs[s->group.step / 2], &s->results);
	results_clear(&s->results);
	s->group.step++;
	return rg;
}

static void give_up(struct op *op)
{
	size_t others = json_object_size(op->survey->left) - 1;
	_cleanup_free_ char *more = others ? xasprintf(" (and %zu more)", others) : NULL;

	op_fail(op, SCHA_ERR_STATE,
		"resource group %s%s was not checked, because it is starting or stopping; try again when it "
		"has come to rest",
		json_object_iter_key(json_object_iter(op->survey->left)), more ?: "");
}

void survey_step(struct rgm *rgm, struct op *op, struct core_update *u)
{
	struct survey *s = op->survey;
	uint64_t now_ms = op->ops->context->now_ms;
	const struct rgm_rg *rg;

	while (!op->waiting) {
		rg = resume_group(rgm, s) ?: now_ms < s->patient_until_ms ? begin_group(rgm, op) : NULL;
		if (!rg)
			break;
		if (s->group.step < 2 * rg->rs_count) {
			run_step(op, rg, s->group.step, u);
			continue;
		}
		publish(op, rg, s->group.found, u);
		json_object_del(s->left, rg->name);
		forget_group(s);
		s->patient_until_ms = now_ms + PATIENCE_MS;
	}
	if (op->waiting || op->in_flight)
		return;
	if (op->kind->start != start_cluster_check &&
	    (!json_object_size(s->left) || now_ms >= s->patient_until_ms))
		op->phase = OP_NEW;
	else if (!json_object_size(s->left))
		op_succeed(op, "");
	else if (now_ms >= s->patient_until_ms)
		give_up(op);
	else
		core_wake(u, s->patient_until_ms);
}
