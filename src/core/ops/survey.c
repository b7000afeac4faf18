#include "core/ops/survey.h"

#include <inttypes.h>

#include "base/shapes/cluster.h"
#include "core/ops/findings.h"
#include "core/rgm/boot.h"
#include "core/rgm/containers.h"
#include "core/rgm/files.h"
#include "core/rgm/placement.h"

#define PATIENCE_MS	    20000 /* for groups that do not come to rest */
#define NODECHECK_TIMEOUT_S 60
#define LANES		    16 /* groups that are checked at the same time */
#define MANY_LEFT	    64 /* if so many groups are not at rest, the next look at them waits */
#define LOOK_AGAIN_MS	    100

struct lane {
	char *group; /* NULL: the lane is free */
	uint64_t ver, gen;
	bool interrupted;
	size_t step; /* that runs; each resource has two: nodecheck, then Validate.  The files come last */
	unsigned run;
	nodeset waiting;
	json_t *found;
	struct results results;
};

struct survey {
	json_t *left;  /* names of the groups that wait for a lane */
	json_t *clean; /* the keys of nodecheck_key() that have had no findings */
	uint64_t patient_until_ms, look_ms;
	unsigned runs;
	struct lane lanes[LANES];
};

static void clear_lane(struct lane *lane)
{
	free(lane->group);
	json_decref(lane->found);
	results_clear(&lane->results);
	*lane = (struct lane){ 0 };
}

void survey_free(struct survey *survey)
{
	if (!survey)
		return;
	for (size_t i = 0; i < LANES; i++)
		clear_lane(&survey->lanes[i]);
	json_decref(survey->left);
	json_decref(survey->clean);
	free(survey);
}

void survey_ran(struct survey *survey, unsigned run, uint32_t node, const struct rgm_ran *ran)
{
	for (struct lane *lane = survey->lanes; lane < survey->lanes + LANES; lane++)
		if (lane->run == run && nodeset_has(lane->waiting, node)) {
			lane->waiting &= ~node_bit(node);
			lane->interrupted |= ran->yielded;
			results_add(&lane->results, node, ran);
		}
}

static void begin(struct op *op)
{
	op->survey = xcalloc(1, sizeof *op->survey);
	op->survey->left = json_object();
	op->survey->clean = json_object();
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
	const json_t *name;
	size_t i;

	begin(op);
	json_array_foreach(op->args.names, i, name)
		if (rg_find(rgm, json_string_value(name)))
			survey_add(op, rg_find(rgm, json_string_value(name)));
	for (size_t g = 0; !op->args.names && g < rgm->rg_count; g++)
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
			online |=
				IN(target->all.on[id].state) & (IN(RS_ONLINE) | IN(RS_ONLINE_NOT_MONITORED));
		if (!online)
			return false;
	}
	return rs->rt->methods[METHOD_VALIDATE];
}

/* Resources with the same key give nodecheck the same things to look at: the methods of their type, and the
 * programs that their properties name.  NULL: it also looks at ports or users, which depends on more. */
static char *nodecheck_key(const struct rgm_rs *rs)
{
	_cleanup_(buf_done) struct buf key = { 0 };

	if (*(rs_prop(rs, "Port_list") ?: ""))
		return NULL;
	buf_printf(&key, "%s %" PRIx64 " %d", rs->rt->name, starting_nodes(rs), runs_on_machine(rs->rt, rs));
	for (const struct rt_param *p = rs->rt->params; p && p < rs->rt->params + rs->rt->param_count; p++) {
		const char *value = p->extension ? rs_prop(rs, p->name) : "";

		if ((*value && strcasestr(p->name, "user")) || (*value == '/' && p->per_node))
			return NULL;
		if (*value == '/')
			buf_printf(&key, "\n%s", value);
	}
	return buf_take(&key);
}

static void run_step(struct op *op, struct lane *lane, const struct rgm_rg *rg, struct core_update *u)
{
	const struct rgm_rs *rs = rg->rs[lane->step / 2];
	_cleanup_free_ char *key = lane->step % 2 ? NULL : nodecheck_key(rs);
	struct run run = { .method = METHOD_COUNT,
			   .program = NODECHECK,
			   .rs = rs->name,
			   .type = rs->rt->name,
			   .rg = rg->name,
			   .timeout = NODECHECK_TIMEOUT_S,
			   .nodes = key && json_object_get(op->survey->clean, key) ? 0 : starting_nodes(rs),
			   .number = lane->run = ++op->survey->runs };

	if (lane->step % 2) {
		run.method = METHOD_VALIDATE;
		run.mode = "-u";
		run.yields = true;
		run.timeout = rs_method_timeout(rs, METHOD_VALIDATE);
		run.nodes &= can_validate(rs) ? rs_init_nodes(rg, rs->rt) : 0;
	}
	op_run(rg->rgm, op, &run, u);
	lane->waiting = op->waiting;
	op->waiting = 0;
}

struct run survey_files_run(const struct rgm_rg *rg)
{
	const struct rgm_rs *rs = rg_service(rg);

	return (struct run){ .method = METHOD_COUNT,
			     .program = TOOL,
			     .mode = FILES_CHECK,
			     .rs = rs->name,
			     .type = rs->rt->name,
			     .rg = rg->name,
			     .timeout = NODECHECK_TIMEOUT_S };
}

static void compare_files(struct op *op, struct lane *lane, const struct rgm_rg *rg, struct core_update *u)
{
	struct run run = survey_files_run(rg);

	run.nodes = present_nodes(rg) & ~rg->rgm->containers;
	run.number = lane->run = ++op->survey->runs;
	op_run(rg->rgm, op, &run, u);
	lane->waiting = op->waiting;
	op->waiting = 0;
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
static const struct rgm_rg *begin_group(struct rgm *rgm, struct op *op, struct lane *lane)
{
	struct survey *s = op->survey;
	uint64_t now_ms = op->ops->context->now_ms;
	const char *name;
	json_t *v;
	void *next;

	if (now_ms < s->look_ms || now_ms >= s->patient_until_ms)
		return NULL;
	json_object_foreach_safe(s->left, next, name, v) {
		const struct rgm_rg *rg = rg_find(rgm, name);

		if (rg && !is_at_rest(rgm, op, rg))
			continue;
		json_object_del(s->left, name);
		if (!rg)
			continue;
		*lane = (struct lane){ xstrdup(rg->name), rg->all.ver, rg->gen, .found = json_array() };
		return rg;
	}
	s->look_ms = json_object_size(s->left) >= MANY_LEFT ? now_ms + LOOK_AGAIN_MS : 0;
	return NULL;
}

static void take_nodecheck(struct survey *s, struct lane *lane, const struct rgm_rs *rs)
{
	_cleanup_free_ char *key = lane->results.answered == starting_nodes(rs) ? nodecheck_key(rs) : NULL;

	findings_of_nodecheck(lane->found, rs, &lane->results);
	if (key && !json_array_size(lane->found))
		ju_set_bool(s->clean, key, true);
}

/* Takes the results of the step that has ended.  NULL: the lane is free. */
static const struct rgm_rg *resume_group(struct rgm *rgm, struct survey *s, struct lane *lane)
{
	const struct rgm_rg *rg = lane->group ? rg_find(rgm, lane->group) : NULL;

	if (!lane->group)
		return NULL;
	if (!rg || lane->interrupted || rg->all.ver != lane->ver || rg->gen != lane->gen) {
		ju_set_bool(s->left, lane->group, true); /* the other groups come first */
		clear_lane(lane);
		return NULL;
	}
	if (lane->step == 2 * rg->rs_count)
		findings_of_files(lane->found, rg_service(rg), &lane->results);
	else if (lane->step % 2)
		findings_of_validate(lane->found, rg->rs[lane->step / 2], &lane->results);
	else if (lane->results.answered)
		take_nodecheck(s, lane, rg->rs[lane->step / 2]);
	results_clear(&lane->results);
	lane->step++;
	return rg;
}

/* Goes on until a program runs, or no group is at rest. */
static void step_lane(struct rgm *rgm, struct op *op, struct lane *lane, struct core_update *u)
{
	const struct rgm_rg *rg;

	while (!lane->waiting && (rg = resume_group(rgm, op->survey, lane) ?: begin_group(rgm, op, lane))) {
		if (lane->step < 2 * rg->rs_count) {
			run_step(op, lane, rg, u);
			continue;
		}
		if (lane->step == 2 * rg->rs_count && rg_has_files(rg)) {
			compare_files(op, lane, rg, u);
			continue;
		}
		publish(op, rg, lane->found, u);
		clear_lane(lane);
		op->survey->patient_until_ms = op->ops->context->now_ms + PATIENCE_MS;
	}
}

static void give_up(struct op *op)
{
	size_t others = json_object_size(op->survey->left) - 1;
	_cleanup_free_ char *more = others ? xasprintf(" (and %zu more)", others) : NULL;

	op_fail(op, SCHA_ERR_STATE,
		"resource group %s%s was not checked, because it is starting or stopping; try again when it "
		"is online or offline",
		json_object_iter_key(json_object_iter(op->survey->left)), more ?: "");
}

void survey_step(struct rgm *rgm, struct op *op, struct core_update *u)
{
	struct survey *s = op->survey;
	uint64_t now_ms = op->ops->context->now_ms;
	nodeset running = rgm_running_nodes(rgm), waiting = 0;

	for (struct lane *lane = s->lanes; lane < s->lanes + LANES; lane++) {
		lane->waiting &= running & ~rgm_hung_nodes(rgm);
		step_lane(rgm, op, lane, u);
		waiting |= lane->waiting;
	}
	if (s->look_ms > now_ms)
		core_wake(u, s->look_ms);
	if (waiting || op->in_flight)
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
