/* Carries out a request config_change: Validate of all parts, the commits of the plan, Update, the answer.
 *
 * Between the commits of a longer plan, PLAN_TABLE has the old content of each table that the plan changes:
 *
 *   id, machine, by, cmd, run   of the request
 *   rgm_*                       that table as JSON; "null": it did not exist
 *   online                      JSON, {group: true}: the plan takes them offline
 *   dropped.TABLE.NODE          that dead node has left the Nodelist meanwhile, and stays out of it
 *
 * A failure undoes the plan from that table.  So does a president that finds one which it has not made. */
#include <errno.h>
#include <inttypes.h>

#include "core/ccr/ccr.h"
#include "core/ops/plan.h"
#include "core/rgm/handover.h"

#define PARALLEL  32   /* parts that run a method, or move a group, at a time */
#define AHEAD_MS  2000 /* a plan waits so long before groups go ahead of it, and between such commits */
#define UNDOS_MAX 12   /* commits; a plan needs five */
#define ORPHANED  "the president of the cluster changed in the middle of the change; run the command again"

enum step { PROPOSE, VALIDATE, COMMIT, AWAIT_COMMIT, AWAIT_STAGE, MOVE, UPDATE, AWAIT_STARTS, AWAIT_PARTS };

struct config_change {
	enum step step;
	struct proposal p;
	size_t stage; /* of p.plan */
	size_t at;    /* the parts, or the groups in `awaited`, before it are done with this step */
	struct strlist awaited;
	size_t first_move;	 /* the parts from here on move groups */
	nodeset nodes;		 /* that have the draft; 0: it was not sent for this stage */
	bool is_fresh;		 /* p was made in this event */
	uint64_t infrastructure; /* its generation when p was made */
	json_t *undo;		 /* the content of PLAN_TABLE; NULL: the request has none */
	scha_err_t code;	 /* not 0: why the plan is being undone */
	char *why;
	unsigned undos;
	uint64_t ahead_ms; /* of the next look for groups that can go ahead; 0: the plan has not waited yet */
	bool goes_ahead;   /* such a commit is under way */
	size_t offline;	   /* suspended groups before the last round of starts */
};

static json_t *stage_member(const struct config_change *c, const char *member)
{
	return ju_obj(json_array_get(ju_arr(c->p.plan, "stages"), c->stage), member);
}

static bool is_last_stage(const struct config_change *c)
{
	return c->stage + 1 >= json_array_size(ju_arr(c->p.plan, "stages"));
}

static void begin(struct config_change *c, enum step step)
{
	c->step = step;
	c->at = step == MOVE ? c->first_move : 0;
}

/* ---- failures ---- */

/* Call it after op_fail().  The request ends only when the tables are as before. */
static void undo(struct op *op)
{
	struct config_change *c = op->config;

	if (!c->undo || !streq(ju_str(plan_open(op), "id", ""), op->id))
		return;
	if (c->code) { /* the undo has failed, too */
		c->undos = UNDOS_MAX;
	} else {
		c->code = op->code;
		c->why = xstrdup(op->text);
	}
	op->committed = ccr_table_gen(op->ops->rgm->ccr, PLAN_TABLE);
	op->phase = OP_UPDATING;
	begin(c, COMMIT);
}

static bool fails(struct op *op)
{
	const struct op *first = proposal_report(&op->config->p, op);

	if (first)
		op_fail(op, first->code, "%s", first->text);
	return first;
}

/* Call it after op_fail(): says which table the failure belongs to. */
static int blame(struct op *op, const struct rgm_rg *rg)
{
	json_decref(op->results);
	op->results = ju_pack("[{so,si,ss}]", "table", json_sprintf(TABLE_RG "%s", rg->name), "code",
			      op->code, "message", op->text);
	return -EINVAL;
}

/* The tables that are not yet as the open plan will leave them. */
static json_t *goal_of(const struct op *op)
{
	const struct config_change *c = op->config;
	const json_t *stages = ju_arr(c->p.plan, "stages");
	json_t *tables = json_object(), *text;
	const char *table;

	if (c->code) {
		json_object_foreach(c->undo, table, text)
			if (text_after(table, "rgm_"))
				ju_set_new(tables, table,
					   json_loads(json_string_value(text), JSON_DECODE_ANY, NULL));
	} else {
		json_object_update(tables,
				   ju_obj(json_array_get(stages, json_array_size(stages) - 1), "tables"));
	}
	plan_keep_drops(op, tables);
	tables_drop_present(tables, op->ops->rgm->ccr);
	return tables;
}

/* The present state decides each time, because a commit of the last president may have come between. */
static void plan_undo(struct rgm *rgm, struct op *op)
{
	struct config_change *c = op->config;
	_cleanup_json_ json_t *tables = goal_of(op),
			      *online = json_loads(ju_str(c->undo, "online", "{}"), 0, NULL);

	proposal_done(&c->p);
	c->p.plan = c->undos++ < UNDOS_MAX ? plan_make(rgm, tables, online, true, NULL) : NULL;
	c->stage = c->first_move = 0;
}

static void end_undone(struct op *op)
{
	struct config_change *c = op->config;

	op_fail(op, c->code, "%s%s", c->why,
		c->p.plan ? "" : "; the earlier steps could not be undone: see \"cluster history\"");
	op->outcome = c->p.plan ? "undone" : "partial";
}

/* ---- before a commit ---- */

/* Returns the stage before which this method runs. */
static size_t stage_of(const struct config_change *c, const struct run *run)
{
	return (size_t)ju_int(ju_obj(c->p.plan, "late"), run->rs, 0);
}

static void validate_next(struct rgm *rgm, struct op *op, struct op *part, struct core_update *u)
{
	struct config_change *c = op->config;

	for (struct run **at = &part->validate, *run; !part->waiting && !part->code && (run = *at);) {
		if (stage_of(c, run) != c->stage) {
			at = &run->next;
			continue;
		}
		if (!c->nodes) {
			_cleanup_json_ json_t *tables = json_copy(c->p.tables);

			json_object_del(tables, "infrastructure");
			u_send(u, RGM_DRAFT, &(struct rgm_draft){ .id = op->id, .tables = tables });
			c->nodes = rgm_running_nodes(rgm);
		}
		*at = TAKE_PTR(run->next);
		run->nodes &= c->nodes;
		part->phase = OP_VALIDATING;
		set_text(&part->same, NULL);
		op_run(rgm, part, run, u);
		op_runs_free(&run);
	}
}

/* The parts run their methods in parallel, and each part one after the other.  True: all have ended. */
static bool run_methods(struct rgm *rgm, struct op *op, struct core_update *u)
{
	struct config_change *c = op->config;
	size_t busy = 0;

	c->nodes &= rgm_running_nodes(rgm);
	for (size_t i = c->at; i < c->first_move && busy < PARALLEL; i++) {
		struct op *part = c->p.parts[i];

		if (part->code && !part->args.table) /* later steps build on it */
			return true;
		part->waiting = part->code ? 0 : part->waiting;
		op_forget_nodes(rgm, part);
		if (c->step == VALIDATE)
			validate_next(rgm, op, part, u);
		else
			while (op_run_next(rgm, part, &part->update, u) && op_is_emergency(part))
				part->waiting = 0;
		busy += part->waiting != 0;
		c->at += !busy;
	}
	return !busy;
}

/* A second proposal follows the methods of the first, because others may have changed the tables meanwhile.
 */
static bool propose(struct rgm *rgm, struct op *op)
{
	struct config_change *c = op->config;
	struct proposal p;
	int r;

	if (!is_settled_now(rgm, rg_find(rgm, op->rg)))
		return false;
	r = proposal_make(rgm, op, &p);
	for (size_t i = 0; r == 0 && i < MIN(p.part_count, c->p.part_count); i++)
		p.parts[i]->text = TAKE_PTR(c->p.parts[i]->text); /* a warning of Validate */
	proposal_done(r == 0 ? &c->p : &p);
	if (r != 0)
		return false;
	c->p = p;
	c->first_move = p.part_count;
	c->is_fresh = true;
	c->infrastructure = ccr_table_gen(rgm->ccr, "infrastructure");
	op->rg[0] = '\0';
	return op->args.check || !group_in(p.tables, op->args.method_of ?: "") ||
	       op_refuse_method(op, NULL) == 0;
}

/* The stop of an earlier stage may have failed, or somebody has started the group again. */
static int need_stopped(struct rgm *rgm, struct op *op, const struct rgm_rg *rg, const json_t *after)
{
	const json_t *tables = stage_member(op->config, "tables");
	nodeset here = rg_nodes_in(rg, ~IN(RG_OFFLINE));
	bool hands_over = false;

	for (size_t i = 0; i < rg->rs_count; i++)
		hands_over |= handover_is_possible(rg->rs[i], tables);
	if (group_loses_standbys(rg, after))
		return op_fail(op, SCHA_ERR_STATE,
			       "resource group %s still has standbys; see: clresourcegroup explain %s",
			       rg->name, rg->name);
	if (here && ((group_goes_offline(rg, after) && !hands_over) ||
		     runs_outside(rgm, rg, ju_str(after, "rg.prop.Nodelist", ""))))
		return op_fail(op, SCHA_ERR_STATE,
			       "resource group %s has not left %s; see: clresourcegroup explain %s", rg->name,
			       rgm_node_name(rgm, nodeset_next(here, 0)), rg->name);
	for (size_t i = 0; i < rg->rs_count; i++)
		FOR_EACH_NODE(id, ju_strf(after, NULL, "rs.%s.type", rg->rs[i]->name) ? 0 : here)
			if (rg->rs[i]->all.on[id].state != RS_OFFLINE &&
			    !handover_is_possible(rg->rs[i], tables))
				return op_fail(op, SCHA_ERR_STATE, "resource %s is %s on %s", rg->rs[i]->name,
					       rs_state_names[rg->rs[i]->all.on[id].state],
					       rgm_node_name(rgm, id));
	return 0;
}

static int check_stage(struct rgm *rgm, struct op *op)
{
	struct config_change *c = op->config;
	const char *table;
	json_t *data;

	json_object_foreach(stage_member(c, "tables"), table, data) {
		const struct rgm_rg *rg = rg_find(rgm, text_after(table, TABLE_RG) ?: "");

		if (streq(table, "infrastructure") && ccr_table_gen(rgm->ccr, table) != c->infrastructure)
			return op_fail(op, SCHA_ERR_SEQID,
				       "table %s was changed meanwhile; this request is refused", table);
		if (!c->undo && need_no_plan(op, table, data) < 0)
			return -EINVAL;
		if (rg && (c->undo || op->args.stop) &&
		    need_stopped(rgm, op, rg, json_is_object(data) ? data : NULL) < 0)
			return blame(op, rg);
	}
	return 0;
}

static json_t *undo_table(const struct rgm *rgm, const struct op *op)
{
	json_t *plan = ju_pack("{ss,so,ss,ss,so}", "id", op->id, "machine", json_sprintf("%u", op->machine),
			       "by", op->by, "cmd", op->args.cmd ?: "", "run",
			       json_sprintf("%lld", (long long)op->args.run));
	_cleanup_json_ json_t *online = json_object();
	const char *name;
	json_t *stage, *v;
	size_t i;

	json_array_foreach(ju_arr(op->config->p.plan, "stages"), i, stage) {
		json_object_foreach(ju_obj(stage, "tables"), name, v)
			if (text_after(name, "rgm_") && !json_object_get(plan, name)) {
				_cleanup_free_ char *text =
					ccr_table(rgm->ccr, name) ? ju_dump(ccr_table(rgm->ccr, name)) : NULL;

				ju_set_str(plan, name, text ?: "null");
			}
		json_object_foreach(ju_obj(stage, "online"), name, v)
			if (json_is_false(v) && !rg_find(rgm, name)->all.admin_offline)
				ju_set_bool(online, name, true);
	}
	_cleanup_free_ char *text = ju_dump(online);

	ju_set_str(plan, "online", text);
	return plan;
}

/* Only the last commit has the id of the request, so only then does another president take it as done. */
static void commit_stage(struct rgm *rgm, struct op *op, struct core_update *u)
{
	struct config_change *c = op->config;
	_cleanup_json_ json_t *tables = json_copy(stage_member(c, "tables")) ?: json_object();
	_cleanup_free_ char *tx = is_last_stage(c)
					  ? xasprintf("%s%s", op->id, c->code ? "/undone" : "")
					  : xasprintf("%s/after-%" PRIu64, op->id, ccr_last_commit(rgm->ccr));
	json_t *online = stage_member(c, "online");

	if (c->undo)
		plan_keep_drops(op, tables);
	tables_drop_present(tables, rgm->ccr);
	if (!c->undo && !is_last_stage(c))
		c->undo = undo_table(rgm, op);
	if (c->undo)
		json_object_set(tables, PLAN_TABLE, is_last_stage(c) ? json_null() : (json_t *)plan_open(op) ?: c->undo);
	if (!json_object_size(tables)) { /* groups only start */
		_cleanup_free_ char *table =
			xasprintf(TABLE_RG "%s", json_object_iter_key(json_object_iter(online)));

		json_object_set(tables, table, (json_t *)ccr_table(rgm->ccr, table));
	}
	if (!c->code) /* a new job or group must not inherit the state of an earlier one with its name */
		service_state_prune(rgm, tables);
	op_commit_tables(op, tx, tables, json_object_size(online) ? online : NULL,
			 ccr_tables_gen(rgm->ccr, tables), 0, u);
	begin(c, AWAIT_COMMIT);
}

/* ---- after a commit ---- */

static void await_groups(struct config_change *c, const struct rgm *rgm, uint64_t gen)
{
	strlist_done(&c->awaited);
	for (size_t g = 0; g < rgm->rg_count; g++)
		if (rgm->rgs[g]->gen == gen || json_object_get(stage_member(c, "online"), rgm->rgs[g]->name))
			strlist_add(&c->awaited, rgm->rgs[g]->name);
	begin(c, AWAIT_STAGE);
}

void config_change_committed(struct op *op, const struct core_commit *commit)
{
	struct config_change *c = op->config;
	bool is_first = !c->stage && !c->code;

	op->phase = OP_UPDATING;
	if (c->goes_ahead) { /* after a failure, the last stage still has these tables */
		c->goes_ahead = false;
		return;
	}
	if (!commit->error) {
		op->committed = commit->n;
		return;
	}
	if (is_first) {
		json_decref(TAKE_PTR(c->undo));
		op->phase = OP_WAITING_TO_COMMIT;
	}
	begin(c, COMMIT);
	if (commit->stale && (is_first || c->code))
		return;
	if (c->code) { /* the plan stays, and is undone later */
		proposal_done(&c->p);
		end_undone(op);
		return;
	}
	op_fail(op, SCHA_ERR_FAIL, "the configuration could not be changed: %s%s", commit->error,
		is_first ? "; nothing was changed" : "");
	undo(op);
}

/* A lost node may still run a group, so a later stage waits until it is dead. */
static bool stage_has_settled(struct rgm *rgm, struct op *op)
{
	struct config_change *c = op->config;

	for (; c->at < c->awaited.n; c->at++) {
		const struct rgm_rg *rg = rg_find(rgm, c->awaited.v[c->at]);

		if (!is_settled_now(rgm, rg) ||
		    (rg && !is_last_stage(c) && (rg_nodes_in(rg, ~IN(RG_OFFLINE)) & rg_might_run(rg))))
			return false;
	}
	return !rgm->records.tx[0];
}

static void add_moves(struct rgm *rgm, struct op *op)
{
	struct config_change *c = op->config;
	const char *group;
	json_t *list;

	FOR_ALL(name, c->awaited)
		if (rg_find(rgm, name) && stop_failed(rgm, op, rg_find(rgm, name))) {
			(void)blame(op, rg_find(rgm, name));
			return;
		}
	json_object_foreach(stage_member(c, "moves"), group, list)
		(void)proposal_add(&c->p, op,
				   ju_pack("{ss,ss,sO}", "op", "group_switch", "rg", group, "nodes", list));
	begin(c, MOVE);
}

/* The driver takes the parts up to `end` to their result, so many at a time. */
static bool parts_have_ended(struct rgm *rgm, struct config_change *c, size_t end, size_t parallel,
			     struct core_update *u)
{
	size_t busy = 0;

	for (size_t i = c->at; i < end && busy < parallel; i++) {
		op_forget_nodes(rgm, c->p.parts[i]);
		op_step(rgm, c->p.parts[i], u);
		busy += c->p.parts[i]->phase != OP_DONE;
		c->at += !busy;
	}
	return !busy;
}

/* The part then fails as resource_enable does, if a resource that is about to start cannot. */
static void await_starts(struct op *part, const struct rgm_rg *rg)
{
	nodeset here = rg_nodes_in(rg, RG_MASK_ONLINE);
	json_t *names;

	if (part->args.names) /* it has gone ahead */
		return;
	names = json_array();
	for (size_t i = 0; here && i < rg->rs_count; i++)
		if (rg->rs[i]->all.on[nodeset_next(here, 0)].state != RS_START_FAILED)
			ju_push(names, ju_string(rg->rs[i]->name));
	ju_set_new(part->request, "names", names);
	part->args.names = names;
	part->was_online = here;
	part->kind = op_kind_find("resource_enable");
}

static void finish_parts(struct rgm *rgm, struct op *op, struct core_update *u)
{
	struct config_change *c = op->config;
	const json_t *online = stage_member(c, "online");

	for (size_t i = 0; i < c->first_move; i++) {
		struct op *part = c->p.parts[i];
		struct rgm_rg *rg = rg_find(rgm, part->rg[0] ? part->rg : text_after(part->table ?: "", TABLE_RG) ?: "");
		bool starts = rg && json_object_get(online, rg->name);

		text_printf(part->rg, sizeof part->rg, "%s", rg ? rg->name : "");
		part->committed = rg ? rg->gen : 0;
		part->phase = OP_SETTLING;
		if (starts && (part->args.table || part->kind->start == start_group_manage)) {
			part->kind = op_kind_find("group_bring");
		} else if (rg && rg->managed && part->args.table && op->args.stop) {
			await_starts(part, rg);
		} else if (rg && part->kind->after_commit) {
			part->kind->after_commit(rg, part, u);
		}
	}
	begin(c, UPDATE);
}

/* While the plan waits for some groups, others may get their last table already. */
static void go_ahead(struct rgm *rgm, struct op *op, struct core_update *u)
{
	struct config_change *c = op->config;
	uint64_t now_ms = op->ops->context->now_ms;
	bool is_due = c->ahead_ms && now_ms >= c->ahead_ms;
	_cleanup_json_ json_t *goal = NULL, *tables = NULL;
	_cleanup_free_ char *tx = NULL;

	if (!c->undo || !streq(ju_str(plan_open(op), "id", ""), op->id) || op_somebody_commits(op->ops) ||
	    ccr_busy(rgm->ccr))
		return;
	if (now_ms >= c->ahead_ms)
		c->ahead_ms = now_ms + AHEAD_MS;
	core_wake(u, c->ahead_ms);
	if (!is_due)
		return;
	goal = goal_of(op);
	tables = plan_ahead(rgm, goal);
	if (!json_object_size(tables))
		return;
	for (size_t i = 0; i < c->first_move; i++) {
		struct op *part = c->p.parts[i];

		if (part->args.table && json_object_get(tables, part->args.table))
			await_starts(part, rg_find(rgm, text_after(part->args.table, TABLE_RG)));
	}
	/* With this table, the commit lapses if the plan has ended meanwhile. */
	json_object_set(tables, PLAN_TABLE, (json_t *)plan_open(op));
	tx = xasprintf("%s/after-%" PRIu64, op->id, ccr_last_commit(rgm->ccr));
	c->goes_ahead = true;
	op_commit_tables(op, tx, tables, NULL, ccr_tables_gen(rgm->ccr, tables), 0, u);
}

/* ---- the driver ---- */

static bool is_ready_to_undo(struct rgm *rgm, struct op *op)
{
	struct config_change *c = op->config;

	for (; c->at < rgm->rg_count; c->at++)
		if (group_in(c->undo, rgm->rgs[c->at]->name) && !is_settled_now(rgm, rgm->rgs[c->at]))
			return false;
	plan_undo(rgm, op);
	return check_stage(rgm, op) == 0;
}

/* There is one PLAN_TABLE, so plans take turns. */
static bool awaits_other_plan(const struct op *op)
{
	return !op->config->undo && !is_last_stage(op->config) && plan_open(op);
}

static bool is_ready_to_commit(struct rgm *rgm, struct op *op)
{
	const struct config_change *c = op->config;

	for (size_t i = 0; !c->undo && i < c->p.part_count; i++)
		if (op_awaits_start(rgm, c->p.parts[i]))
			return false;
	if (awaits_other_plan(op) || (!c->undo && !c->is_fresh && !propose(rgm, op)))
		return false;
	return check_stage(rgm, op) == 0 && !awaits_other_plan(op);
}

/* False: it has to wait. */
static bool go_on_before_commit(struct rgm *rgm, struct op *op, struct core_update *u)
{
	struct config_change *c = op->config;

	if (c->step == PROPOSE) {
		if (!propose(rgm, op))
			return false;
		begin(c, VALIDATE);
	} else if (c->step == VALIDATE) {
		if (!run_methods(rgm, op, u) || fails(op))
			return false;
		c->nodes = 0;
		begin(c, COMMIT);
		if (op->args.check)
			op->phase = OP_DONE;
	} else if (op_somebody_commits(op->ops) || ccr_busy(rgm->ccr) ||
		   !(c->code ? is_ready_to_undo(rgm, op) : is_ready_to_commit(rgm, op))) {
		return false;
	} else if (!c->code && !stage_member(c, "tables")) { /* nothing changes */
		finish_parts(rgm, op, u);
	} else {
		commit_stage(rgm, op, u);
	}
	return true;
}

static bool go_on_after_commit(struct rgm *rgm, struct op *op, struct core_update *u)
{
	struct config_change *c = op->config;

	if (c->step == AWAIT_COMMIT) {
		if (op->phase == OP_COMMITTING)
			return false;
		if (c->first_move && is_last_stage(c))
			finish_parts(rgm, op, u);
		else
			await_groups(c, rgm, op->committed);
	} else if (c->step == AWAIT_STAGE) {
		if (!stage_has_settled(rgm, op))
			return false;
		if (!is_last_stage(c))
			add_moves(rgm, op);
		else if (c->code)
			end_undone(op);
		else
			op->phase = OP_DONE;
	} else if (c->step == MOVE) {
		if (!parts_have_ended(rgm, c, c->p.part_count, PARALLEL, u) || (!c->code && fails(op)))
			return false;
		c->stage++;
		begin(c, c->code ? COMMIT : VALIDATE);
	} else if (c->step == UPDATE) {
		if (!run_methods(rgm, op, u))
			return false;
		begin(c, AWAIT_STARTS);
	} else if (c->step == AWAIT_STARTS) {
		if (!parts_are_at_rest(rgm, c->p.parts, c->first_move, &c->at) ||
		    parts_start_suspended(rgm, c->p.parts, c->first_move, &c->offline, u))
			return false;
		begin(c, AWAIT_PARTS);
	} else {
		if (!parts_have_ended(rgm, c, c->first_move, 1, u))
			return false;
		(void)proposal_report(&c->p, op);
		await_groups(c, rgm, op->committed);
	}
	return true;
}

/* The last president may have made commits for this request. */
static void look_back(struct rgm *rgm, struct op *op)
{
	struct config_change *c = op->config;
	_cleanup_free_ char *undone = xasprintf("%s/undone", op->id);

	if (!c->undo && streq(ju_str(plan_open(op), "id", ""), op->id)) {
		c->undo = json_incref((json_t *)plan_open(op));
		op_fail(op, SCHA_ERR_FAIL, ORPHANED);
	} else if ((!c->undo || !plan_open(op)) && op_resumed(rgm, op)) {
		proposal_done(&c->p);
		free(c->why);
		json_decref(c->undo);
		strlist_done(&c->awaited);
		*c = (struct config_change){ .step = AWAIT_COMMIT };
		op->code = SCHA_ERR_NOERR;
		set_text(&op->text, NULL);
	} else if (c->undo ? !plan_open(op) : op_has_committed(op->ops, undone)) {
		op_fail(op, SCHA_ERR_FAIL, "%s", c->why ?: ORPHANED);
		op->outcome = "undone";
	}
}

void config_change_step(struct rgm *rgm, struct op *op, struct core_update *u)
{
	struct config_change *c = op->config = op->config ?: xcalloc(1, sizeof *op->config);
	bool goes_on = !c->goes_ahead;

	c->is_fresh = false;
	while (goes_on && op->phase != OP_DONE) {
		if (c->step == PROPOSE || c->step == COMMIT)
			look_back(rgm, op);
		if (op->phase != OP_DONE)
			goes_on = (c->step <= COMMIT ? go_on_before_commit : go_on_after_commit)(rgm, op, u);
		if (op->phase == OP_DONE && op->code && !op->outcome) {
			undo(op);
			goes_on = true;
		}
	}
	if (op->phase != OP_DONE)
		go_ahead(rgm, op, u);
}

struct op *config_change_find(struct op *op, const char *id)
{
	const char *rest = text_after(text_after(id, op->id) ?: "", "/");
	int part = 0;

	if (!rest || !op->config)
		return NULL;
	if (number_parse(rest, 0, INT32_MAX, &part) < 0)
		return op;
	return (size_t)part < op->config->p.part_count ? op->config->p.parts[part] : NULL;
}

void config_change_free(struct config_change *c)
{
	if (!c)
		return;
	proposal_done(&c->p);
	strlist_done(&c->awaited);
	json_decref(c->undo);
	free(c->why);
	free(c);
}
