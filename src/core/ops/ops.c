/* The driver.  After every event, each open request continues as far as it can, from phase to phase:
 *
 *   NEW ──> [VALIDATING: Validate on every node of the group] ──> [COMMITTING: the CCR table] ──> [UPDATING] ──> SETTLING
 *
 * The result is multicast (OPS_RESPONSE), for the node that has sent the request.  A change of the cluster itself has steps of its own (change.c).
 * Requests live in the president's memory only: when it dies, the node that has sent the request sends it again, to the next president. */
#include "core/ops/op.h"

#include <errno.h>
#include <stdarg.h>
#include <stdio.h>

#include "core/ccr/ccr.h"
#include "core/cmm/cmm.h"
#include "core/dev/inventory.h"
#include "core/ops/output.h"
#include "core/ops/survey.h"
#include "core/rgm/boot.h"
#include "core/rgm/containers.h"
#include "core/rgm/decide.h"
#include "core/rgm/deps.h"
#include "core/rgm/draft.h"
#include "core/rgm/links.h"

#define ADOPT_AGAIN_MS 5000     /* after a plan could not be undone, as with a full disk */
#define OPS_MAX 512             /* open requests; a further one is refused */

int op_fail(struct op *op, scha_err_t code, const char *fmt, ...)
{
	char text[1200];

	TEXT_FORMAT(text, fmt);
	op->code = code;
	set_text(&op->text, text);
	op->phase = OP_DONE;
	return -EINVAL;
}

void op_succeed(struct op *op, const char *note)
{
	set_text(&op->text, *note ? note : NULL);
	op->phase = OP_DONE;
}

void op_decide(struct op *op, struct rgm_decision *decision, struct core_update *u)
{
	decision->op = op->id;
	op_send(op, RGM_DECISION, decision, u);
	decision_done(decision);
}

void op_send(struct op *op, enum rgm_message_type type, const void *body, struct core_update *u)
{
	op->in_flight++;
	op->acted = true;
	u_send(u, type, body);
}

void op_commit_tables(struct op *op, const char *tx, json_t *tables, json_t *online, uint64_t base, nodeset among, struct core_update *u)
{
	core_push(&u->commit, ju_pack("{ss,sO,sO*,ss,ss,sI,ss*,sI,so}", "tx", tx, "tables", tables, "online", online, "by", op->by, "cmd",
				      op->args.cmd ?: "", "run", (json_int_t)op->args.run, "message", op->args.message, "base",
				      (json_int_t)base, "among", nodeset_to_json(among)));
	op->phase = OP_COMMITTING;
}

void op_commit(struct op *op, const char *table, json_t *data, uint64_t base, nodeset among, struct core_update *u)
{
	_cleanup_json_ json_t *tables = ju_pack("{so}", table, json_deep_copy(data));

	op_commit_tables(op, op->id, tables, NULL, base, among, u);
}

/* ---- methods ---- */

void op_add_run(struct run **list, const struct run *run)
{
	struct run *copy = xcalloc(1, sizeof *copy);

	while (*list)
		list = &(*list)->next;
	*copy = *run;
	copy->rs = xstrdup(run->rs);
	copy->type = xstrdup(run->type);
	copy->rg = xstrdup(run->rg);
	*list = copy;
}

void op_runs_free(struct run **list)
{
	while (*list) {
		struct run *run = *list;

		*list = run->next;
		free(run->rs);
		free(run->type);
		free(run->rg);
		json_decref(run->args);
		free(run);
	}
}

/* ---- arguments ---- */

struct rgm_rg *need_rg(struct rgm *rgm, struct op *op)
{
	const char *name = op->args.rg;
	struct rgm_rg *rg = rg_find(rgm, name);

	if (!rg)
		op_fail(op, SCHA_ERR_RG, "resource group %s does not exist", name);
	else
		(void)snprintf(op->rg, sizeof op->rg, "%s", rg->name);
	return rg;
}

struct rgm_rs *need_rs_named(struct rgm *rgm, struct op *op, const char *name)
{
	struct rgm_rs *rs = rs_find(rgm, name);

	if (!rs)
		op_fail(op, SCHA_ERR_RSRC, "resource %s does not exist", name);
	else
		(void)snprintf(op->rg, sizeof op->rg, "%s", rs->rg->name);
	return rs;
}

struct rgm_rs *need_rs(struct rgm *rgm, struct op *op)
{
	return need_rs_named(rgm, op, op->args.rs);
}

/* A group in ERROR_STOP_FAILED refuses changes and switches.  While methods run, they are accepted, and carried out afterwards. */
int need_steady(const struct rgm *rgm, struct op *op, const struct rgm_rg *rg)
{
	nodeset bad = rg_nodes_in(rg, IN(RG_ERROR_STOP_FAILED));

	if (bad)
		return op_fail(op, SCHA_ERR_STATE, "resource group %s is in ERROR_STOP_FAILED on %s: kill its leftover processes by "
			       "hand, then clear the flag (scswitch -c -h %s -j RESOURCE -f STOP_FAILED)", rg->name,
			       rgm_node_name(rgm, nodeset_next(bad, 0)), rgm_node_name(rgm, nodeset_next(bad, 0)));
	return 0;
}

int parse_nodes(const struct rgm *rgm, struct op *op, const struct rgm_rg *rg, nodeset *ret)
{
	json_t *v;
	size_t i;

	*ret = 0;
	json_array_foreach(op->args.nodes, i, v) {
		const char *name = json_string_value(v);
		uint32_t id = rgm_node_id(rgm, name);

		if (!id)
			return op_fail(op, SCHA_ERR_NODE, "node %s is not in the configuration", name);
		if (rg && !nodeset_has(rg_nodelist(rg), id))
			return op_fail(op, SCHA_ERR_NODE, "node %s is not in the Nodelist of resource group %s", name, rg->name);
		*ret |= node_bit(id);
	}
	return 0;
}

/* ---- the driver ---- */

void op_free(struct op *op)
{
	free(op->id);
	free(op->by);
	json_decref(op->request);
	free(op->text);
	free(op->table);
	free(op->same);
	json_decref(op->data);
	json_decref(op->tool_output);
	op_runs_free(&op->validate);
	op_runs_free(&op->update);
	change_free(op->change);
	survey_free(op->survey);
	config_change_free(op->config);
	json_decref(op->results);
	free(op);
}

static void ops_drop(struct ops *ops)
{
	while (ops->first) {
		struct op *op = ops->first;

		ops->first = op->next;
		op_free(op);
	}
}

static void on_request(struct ops *ops, const struct core_context *c, const struct message *message, struct core_update *u)
{
	const struct ops_request *request = message_body(message);
	struct op **tail = &ops->first, *op;
	struct err err = { 0 };
	size_t n = 0;

	(void)u;
	/* The request was for an earlier president.  The node that has sent it repeats it for the present president, or has given up. */
	if (!ops->presiding || (request->to && request->to != c->self))
		return;
	for (; *tail; tail = &(*tail)->next, n++)
		if (streq((*tail)->id, request->id))
			return;         /* the request was repeated, and is still open */
	op = xcalloc(1, sizeof *op);
	op->ops = ops;
	op->id = xstrdup(request->id);
	op->by = xstrdup(request->by);
	op->request = json_deep_copy(message->json);
	op->from = message_sender(ops->rgm, message);
	op->machine = message->from;
	op->kind = op_kind_find(request->op);
	*tail = op;
	if (!op->kind || (!op->kind->start && !op->kind->aim && !op->kind->has_parts))
		op_fail(op, SCHA_ERR_INVAL, "the president does not know the request \"%s\"", request->op);
	else if (op_check_args(op->kind, op->request, false, &err) < 0)
		op_fail(op, SCHA_ERR_INVAL, "%s", err.text);
	else if (c->cmm && ops_need_level(request->op, cmm_level(c->cmm), &err) < 0)
		op_fail(op, SCHA_ERR_STATE, "%s", err.text);
	else if (n >= OPS_MAX)
		op_fail(op, SCHA_ERR_RECONF, "too many requests at once; try again");
	else
		op_read_args(op);
	op_set_deadline(op, c);
}

static struct op *op_find(struct ops *ops, const char *id)
{
	struct op *found = NULL;

	for (struct op *op = ops->first; op && !found; op = op->next)
		found = streq(op->id, id) ? op : op->config ? config_change_find(op, id) : NULL;
	return found;
}

static void on_withdraw(struct ops *ops, const struct core_context *c, const struct ops_withdraw *withdraw)
{
	struct op *op = op_find(ops, withdraw->id);

	if (op)
		op->until_ms = c->now_ms;
}

/* A message for the request `id` has come back through the log; NULL: the message belongs to no request. */
static void landed(struct ops *ops, const char *id)
{
	struct op *op = id ? op_find(ops, id) : NULL;

	if (op && op->in_flight)
		op->in_flight--;
}

/* The lines "same: ..." of Validate must be equal on all nodes.  They contain what the agent has looked up, such as the address of a host name. */
static void compare_same(const struct rgm *rgm, struct op *op, uint32_t from, const char *output)
{
	_cleanup_free_ char *text = output_lines(output, OUTPUT_SAME), *difference = NULL;

	if (!text)
		return;
	if (!op->same) {
		op->same = TAKE_PTR(text);
		op->same_on = from;
		return;
	}
	difference = output_difference(rgm_node_name(rgm, op->same_on), op->same, rgm_node_name(rgm, from), text);
	if (difference)
		op_fail(op, SCHA_ERR_METHOD, "the nodes disagree: %s", difference);
}

/* The change goes on.  One warning is enough: the nodes usually have the same. */
static void note_caution(const struct rgm *rgm, struct op *op, uint32_t from, const char *output)
{
	const char *line = text_after(output, OUTPUT_CAUTION) ?: strstr(output, "\n" OUTPUT_CAUTION);
	_cleanup_free_ char *lines = line && !op->text ? output_lines(output, OUTPUT_CAUTION) : NULL;

	if (lines)
		op->text = xasprintf("On %s: %.*s", rgm_node_name(rgm, from),
						      (int)MIN(strcspn(lines, "\n"), (size_t)900), lines);
}

static void on_ran(struct ops *ops, const struct message *message)
{
	const struct rgm_ran *ran = message_body(message);
	const char *number = strchrnul(ran->id, '@');
	_cleanup_free_ char *id = xstrndup(ran->id, (size_t)(number - ran->id));
	struct op *op = op_find(ops, id);
	const struct rgm *rgm = ops->rgm;
	const char *said = !ran->timed_out ? ran->tool_output ?: ran->output : ran->stuck ? ran->stuck : "";
	_cleanup_free_ char *output = NULL;
	uint32_t from = message_sender(rgm, message);

	if (op && op->survey && *number)
		survey_ran(op->survey, (unsigned)strtoul(number + 1, NULL, 10), from, ran);
	if (!op || *number || !nodeset_has(op->waiting, from))
		return;
	op->waiting &= ~node_bit(from);
	if (op->tool_output) {
		tool_ran(op, rgm_node_name(rgm, from), ran);
		return;
	}
	if (ran->exit == 0 && !ran->timed_out) {
		if (op->phase == OP_VALIDATING) {
			compare_same(rgm, op, from, ran->output);
			note_caution(rgm, op, from, ran->output);
		}
		return;
	}
	output = output_for_people(said);
	if (op->phase == OP_VALIDATING) {
		op_fail(op, SCHA_ERR_METHOD, "Validate %s on %s%s%.900s", ran->timed_out ? "timed out" : "refused the change",
			rgm_node_name(rgm, from), *output ? ": " : "", output);
	} else if (op->phase == OP_NEW) {
		fitness_share_failed(op, ran->timed_out ? "" : output);
	} else if (op->phase == OP_CHECKING) {
		op->refused |= node_bit(from);
		op->target = 0;
		op->check_at = 0;
	} else if (!op->code) {         /* Update: the change is made already, so this is only a warning */
		_cleanup_free_ char *text = xasprintf("The change was made, but Update %s on %s%s%.900s", ran->timed_out ? "timed out" : "failed",
						      rgm_node_name(rgm, from), *output ? ": " : "", output);

		set_text(&op->text, text);
	}
}

static void on_tables(void *core, const struct core_context *c, const struct core_change *change, struct core_update *u)
{
	struct ops *ops = core;
	size_t at = ops->commit_at++ % COMMITS_KEPT;

	(void)u;
	(void)snprintf(ops->commits[at].tx, sizeof ops->commits[at].tx, "%s", change->tx);
	ops->commits[at].n = ccr_last_commit(c->ccr);
	ops->commits[at].durable = false;
}

static void on_committed(void *core, const struct core_context *c, const struct core_commit *commit)
{
	struct ops *ops = core;
	struct op *op = op_find(ops, commit->tx);

	(void)c;
	for (size_t i = 0; !commit->error && i < COMMITS_KEPT; i++)
		if (streq(ops->commits[i].tx, commit->tx))
			ops->commits[i].durable = true;
	if (!op || op->phase != OP_COMMITTING)
		return;
	if (op->config) {
		config_change_committed(op, commit);
		return;
	}
	op->phase = OP_UPDATING;
	op->committed = commit->n;
	if (op->change)
		change_committed(op, commit->stale ? NULL : commit->error);
	else if (commit->error && commit->stale)
		op->phase = OP_WAITING_TO_COMMIT;
	else if (commit->error)
		op_fail(op, SCHA_ERR_FAIL, "the configuration could not be changed: %s; nothing was changed", commit->error);
}

bool op_has_committed(const struct ops *ops, const char *tx)
{
	for (size_t i = 0; i < COMMITS_KEPT; i++)
		if (streq(ops->commits[i].tx, tx))
			return true;
	return false;
}

bool op_resumed(const struct rgm *rgm, struct op *op)
{
	const struct ops *ops = op->ops;
	const char *rs = op->args.rs ? op->args.rs : json_string_value(json_array_get(op->args.names, 0));

	for (size_t i = 0; i < COMMITS_KEPT; i++) {
		const struct rgm_rs *found;

		if (!streq(ops->commits[i].tx, op->id))
			continue;
		found = rs && !op->kind->ignores_group ? rs_find(rgm, rs) : NULL;
		op->committed = ops->commits[i].n;
		op->phase = ops->commits[i].durable ? OP_UPDATING : OP_COMMITTING;
		(void)snprintf(op->rg, sizeof op->rg, "%s", found ? found->rg->name : op->args.rg ? op->args.rg : "");
		return true;
	}
	return false;
}

/* An impaired node does not check a change, unless no other node can. */
static nodeset able_to_check(const struct rgm *rgm, nodeset nodes)
{
	return nodes & ~rgm_impaired_nodes(rgm) ?: nodes;
}

static void note_left_out(const struct rgm *rgm, struct op *op, nodeset nodes, const char *what)
{
	uint32_t id = nodeset_next(nodes, 0);

	if (id && !op->text)
		op->text = xasprintf("%s on %s, which %s", what, rgm_node_name(rgm, id), impairment_words[node_impairment(rgm, id)].state);
}

void op_forget_nodes(const struct rgm *rgm, struct op *op)
{
	nodeset before = op->waiting &= rgm_running_nodes(rgm);

	if (op->tool_output) {
		tool_forget_hung_nodes(rgm, op);
		return;
	}
	if (before && op->phase == OP_VALIDATING) {
		op->waiting &= able_to_check(rgm, op->asked & rgm_running_nodes(rgm));
		note_left_out(rgm, op, before & ~op->waiting, "The change is not validated");
		return;
	}
	if (!before)
		return;
	op->waiting &= ~rgm_hung_nodes(rgm);
	if (op->phase == OP_NEW)
		return;
	if (op->phase != OP_CHECKING) {
		note_left_out(rgm, op, before & ~op->waiting, "The change was made, but Update has not ended");
	} else if (before != op->waiting) {
		op->refused |= before;
		op->target = 0;
		op->check_at = 0;
	}
}

/* Update runs where the resource is enabled and its group online. */
static nodeset run_nodes(const struct rgm *rgm, const struct op *op, const struct run *run)
{
	const struct rgm_rs *rs = rs_find(rgm, run->rs);

	if (run->method == METHOD_VALIDATE || op->survey)
		return able_to_check(rgm, run->nodes & rgm_running_nodes(rgm));
	if (run->method != METHOD_UPDATE)
		return run->nodes & rgm_running_nodes(rgm);
	return rs ? rg_nodes_in(rs->rg, RG_MASK_ONLINE) & switch_nodes(rs, &rs->enabled) & rgm_running_nodes(rgm) : 0;
}

void op_run(struct rgm *rgm, struct op *op, const struct run *run, struct core_update *u)
{
	_cleanup_free_ char *id = run->number ? xasprintf("%s@%u", op->id, run->number) : xstrdup(op->id);
	const struct rgm_run message = {
		.id = id, .method = run->method == METHOD_COUNT ? run->program : rt_method_names[run->method], .rs = run->rs, .type = run->type,
		.rg = run->rg, .mode = run->mode, .timeout = run->timeout, .args = run->args, .nodes = run_nodes(rgm, op, run), .yields = run->yields,
		.tool_input = run->input ?: op->args.tool_input,
		.draft = op->whole && run->method == METHOD_VALIDATE ? op->whole->id : NULL,
	};

	op->waiting = op->asked = message.nodes;
	if (op->phase == OP_VALIDATING && !op->tool_output)
		note_left_out(rgm, op, run->nodes & rgm_running_nodes(rgm) & ~op->asked, "The change is not validated");
	if (op->waiting)
		u_send(u, RGM_RUN, &message);
}

bool op_run_next(struct rgm *rgm, struct op *op, struct run **list, struct core_update *u)
{
	while (!op->waiting && *list) {
		struct run *run = *list;

		*list = TAKE_PTR(run->next);
		op_run(rgm, op, run, u);
		op_runs_free(&run);
	}
	return op->waiting != 0;
}

/* A resource has failed to stop in a container that is being killed for it.  So the group will go on. */
static bool awaits_end_of_container(const struct rgm *rgm, const struct rgm_rg *rg)
{
	FOR_EACH_NODE(id, rgm->containers)
		for (size_t i = 0; rgm_is_ending(rgm, id) && i < rg->rs_count; i++)
			if (rg->rs[i]->all.on[id].state == RS_STOP_FAILED && !runs_on_machine(rg->rs[i]->rt, rg->rs[i]))
				return true;
	return false;
}

bool is_settled(struct rgm *rgm, const struct op *op, const struct rgm_rg *rg)
{
	struct rg_action a;

	if (rg->president.decided_ver == rg->all.ver || awaits_end_of_container(rgm, rg))
		return false;
	rg_next_action(rgm, rg, &a);
	if (a.what != ACTION_NONE)
		return false;
	for (uint32_t id = nodeset_next(rgm_up_nodes(rgm), 0); id; id = nodeset_next(rgm_up_nodes(rgm), id))
		if ((rg->all.on[id].state != RG_OFFLINE && rg->all.on[id].settled < op->committed) || (op->committed && rg_unprepared(rg, id)))
			return false;
	return true;
}

/* Begins with the group that was not settled at the last event.  So an event seldom costs a pass over those that are. */
bool all_are_settled(struct rgm *rgm, struct op *op)
{
	for (size_t i = 0; i < rgm->rg_count; i++, op->unsettled++) {
		op->unsettled %= rgm->rg_count;
		if (!is_settled(rgm, op, rgm->rgs[op->unsettled]))
			return false;
	}
	return true;
}

/* A command has many requests open, and an event changes one group.  A group that runs methods cannot settle before its
 * version rises, so the other requests need not look at theirs. */
static void note_busy(const struct rgm *rgm, struct op *op, const struct rgm_rg *rg)
{
	if (!rg->managed || !(rg_nodes_in(rg, RG_MASK_PENDING) & rgm_up_nodes(rgm)) || rg_nodes_in(rg, IN(RG_ERROR_STOP_FAILED)) ||
	    rg_is_device_group(rg))
		return;
	op->busy.at = rg_position(rgm, rg->name);
	op->busy.ver = rg->all.ver;
}

static bool is_still_busy(const struct rgm *rgm, const struct op *op)
{
	const struct rgm_rg *rg = op->busy.ver && op->busy.at < rgm->rg_count ? rgm->rgs[op->busy.at] : NULL;

	return rg && rg->all.ver == op->busy.ver && streq(rg->name, op->rg);
}

static void settle(struct rgm *rgm, struct op *op, struct core_update *u)
{
	const struct rgm_rg *rg;

	if (is_still_busy(rgm, op))
		return;
	rg = op->rg[0] ? rg_find(rgm, op->rg) : NULL;
	if (rg)
		note_busy(rgm, op, rg);
	if (op->kind->settled && !op->kind->settled(rgm, op))
		return;
	if (op->committed && rgm->records.tx[0])        /* the next request may create a deleted resource again */
		return;
	if (rg && (op_waits_behind_method(rgm, op, rg) || !is_settled(rgm, op, rg)))
		return;
	op->kind->outcome(rgm, op, u);
	op->phase = OP_DONE;
}

bool op_somebody_commits(const struct ops *ops)
{
	for (const struct op *op = ops->first; op; op = op->next)
		if (op->phase == OP_COMMITTING)
			return true;
	return false;
}

/* A change is computed from the present configuration.  Another request may have changed the same table meanwhile, so rebuild() computes the
 * change again before the commit. */
static void commit_change(struct rgm *rgm, struct op *op, struct core_update *u)
{
	const struct rgm_rg *rg;

	if (op_somebody_commits(op->ops) || plan_lets_pass(op, u) || need_no_plan(op, op->table, op->data) < 0)
		return;
	rg = rg_find(rgm, op->rg);
	op->was_online = rg && rg_nodes_in(rg, RG_MASK_ONLINE);
	op_commit(op, op->table, op->data, ccr_table_gen(rgm->ccr, op->table), 0, u);
}

static void rebuild(struct rgm *rgm, struct op *op, struct core_update *u)
{
	if (op_somebody_commits(op->ops))
		return;
	if (op_resumed(rgm, op))           /* the previous president has already committed this change */
		return;
	if (op_awaits_start(rgm, op))
		return;
	free(op->table);
	op->table = NULL;
	json_decref(op->data);
	op->data = NULL;
	op_runs_free(&op->validate);
	op_runs_free(&op->update);
	if (op->kind->start(rgm, op, u) != 0)
		return;
	op_runs_free(&op->validate);
	if (op->data)
		commit_change(rgm, op, u);
	else if (op->phase == OP_WAITING_TO_COMMIT)     /* another request has made the same change */
		op->phase = OP_UPDATING;
}

bool op_is_emergency(const struct op *op)
{
	return op->args.force && op->kind->may_be_emergency;
}

/* Only `start` knows which group the answer will wait for.  Its messages are not sent if that group waits for the caller. */
static int start(struct rgm *rgm, struct op *op, struct core_update *u)
{
	size_t sent = json_array_size(u->send);
	int r = op->kind->start(rgm, op, u);

	if (r < 0 || op->args.check || op_is_emergency(op) || op_refuse_method(op, op->kind->awaits_all ? NULL : op->rg) == 0)
		return r;
	while (json_array_size(u->send) > sent)
		(void)json_array_remove(u->send, sent);
	return -EINVAL;
}

static void finish_at_once(struct rgm *rgm, struct op *op, struct core_update *u)
{
	while (op_run_next(rgm, op, &op->update, u))
		op->waiting = 0;
	op->phase = OP_DONE;
}

void op_step(struct rgm *rgm, struct op *op, struct core_update *u)
{
	enum op_phase before;

	do {
		before = op->phase;
		switch (op->phase) {
		case OP_NEW:
			if (op_resumed(rgm, op))
				break;
			if (start(rgm, op, u) != 0 || op->phase != OP_NEW)
				break;
			if (op_is_emergency(op))
				op_runs_free(&op->validate);
			op->phase = op->validate ? OP_VALIDATING : op->data ? OP_WAITING_TO_COMMIT : OP_UPDATING;
			break;
		case OP_VALIDATING:
			if (!op->waiting)
				set_text(&op->same, NULL);
			if (!op->waiting && !op_run_next(rgm, op, &op->validate, u))
				op->phase = op->args.check ? OP_DONE : OP_WAITING_TO_COMMIT;
			break;
		case OP_CHECKING:
			check_candidates(rgm, op, u);
			break;
		case OP_SURVEYING:
			survey_step(rgm, op, u);
			break;
		case OP_WAITING_TO_COMMIT:
			rebuild(rgm, op, u);
			break;
		case OP_COMMITTING:
			break;
		case OP_UPDATING:
			if (op->kind->after_commit && rg_find(rgm, op->rg))
				op->kind->after_commit(rg_find(rgm, op->rg), op, u);
			op->phase = OP_SETTLING;
			break;
		case OP_SETTLING:
			if (op_is_emergency(op))
				finish_at_once(rgm, op, u);
			else if (!op->waiting && !op->in_flight && !op_run_next(rgm, op, &op->update, u))
				settle(rgm, op, u);
			break;
		case OP_DONE:
			break;
		}
	} while (op->phase != before);
}

/* Changes of the cluster itself are made one at a time: each starts from the result of the one before. */
static bool is_its_turn(const struct op *op)
{
	for (const struct op *other = op->ops->first; other != op; other = other->next)
		if (other->change)
			return false;
	return true;
}

static void step_change(struct op *op, const struct core_context *c, struct core_update *u)
{
	const struct ops *ops = op->ops;
	const struct cluster cluster = {
		.cmm = c->cmm, .ccr = c->ccr, .fencing = ops->fencing, .inventory = ops->inventory, .now_ms = c->now_ms,
		.table = ccr_table(c->ccr, "infrastructure"), .disks = ccr_table(c->ccr, DISKTABLE),
	};

	change_step(op, &cluster, u);
}

static void advance(struct ops *ops, const struct core_context *c, struct core_update *u)
{
	for (struct op **at = &ops->first; *at;) {
		struct op *op = *at;

		op_forget_nodes(ops->rgm, op);
		op_withdraw_if_due(op, c, u);
		if (op->phase != OP_DONE && op->kind->aim && is_its_turn(op))
			step_change(op, c, u);
		else if (op->phase != OP_DONE && !op->kind->aim)
			(op->kind->has_parts ? config_change_step : op_step)(ops->rgm, op, u);
		if (op->phase != OP_DONE) {
			at = &op->next;
			continue;
		}
		core_send(u, &ops_messages[OPS_RESPONSE], &(struct ops_response) {
			  .id = op->id, .op = op->kind ? op->kind->about.name : NULL, .to = op->machine, .code = op->code,
			  .text = op->text ? op->text : "", .tool_output = op->tool_output, .results = op->results, .outcome = op->outcome });
		*at = op->next;
		op_free(op);
	}
}

/* The president that has made the plan is gone.  The request comes again only if its client is still there. */
static void adopt_plan(struct ops *ops, const struct core_context *c, struct core_update *u)
{
	const json_t *plan = c->ccr ? ccr_table(c->ccr, PLAN_TABLE) : NULL;
	_cleanup_json_ json_t *json = NULL;
	struct message message;

	if (!plan || op_find(ops, ju_str(plan, "id", "")))
		return;
	if (ops->adopted_ms && c->now_ms < ops->adopted_ms + ADOPT_AGAIN_MS) {
		core_wake(u, ops->adopted_ms + ADOPT_AGAIN_MS);
		return;
	}
	ops->adopted_ms = c->now_ms;
	json = message_write(&ops_messages[OPS_REQUEST], &(struct ops_request) { ju_str(plan, "id", ""), "config_change", ju_str(plan, "by", "") });
	ju_set_str(json, "cmd", ju_str(plan, "cmd", ""));
	ju_set_int(json, "run", strtoll(ju_str(plan, "run", ""), NULL, 10));
	if (message_read(ops_messages, (uint32_t)strtoul(ju_str(plan, "machine", ""), NULL, 10), json, &message, NULL) > 0)
		on_request(ops, c, &message, u);
}

static void on_preside(void *core, const struct core_context *c, bool president, struct core_update *u)
{
	struct ops *ops = core;

	if (president != ops->presiding)
		ops_drop(ops);
	ops->presiding = president;
	if (!president)
		return;
	ops->context = c;
	deps_index(ops->rgm);
	adopt_plan(ops, c, u);
	advance(ops, c, u);
	for (const struct op *op = ops->first; op; op = op->next)
		assert(op->phase != OP_DONE);
}

/* ---- what every member reads ---- */

static void on_response(struct ops *ops, const struct core_context *c, const struct message *message, struct core_update *u)
{
	const struct ops_response *response = message_body(message);
	const struct op_kind *kind = response->op ? op_kind_find(response->op) : NULL;

	if (response->to == c->self)
		core_push(&u->answer, ju_pack("{ss,sI,ss,sO*,sO*,ss*}", "id", response->id, "code", (json_int_t)response->code,
					      "text", response->text,
					      "tool_output", response->tool_output, "results", response->results, "outcome", response->outcome));
	drafts_drop(ops->rgm, response->id, ~(nodeset)0);
	u->shutdown |= kind && kind->ends_cluster && response->code == SCHA_ERR_NOERR;
}

static void on_prepare(const struct core_context *c, const struct message *message, struct core_update *u)
{
	const struct ops_prepare *prepare = message_body(message);

	if (prepare->node == c->self)
		core_push(&u->device, ju_pack("{ss,ss,ss,ss,sI,sb}", "core", ops_core.name, "name", prepare->name, "op", prepare->op,
					      "id", prepare->id, "node", (json_int_t)c->self, "force", prepare->force));
}

static void on_worked(void *core, const struct core_context *c, const struct core_worked *worked, struct core_update *u)
{
	struct ops *ops = core;

	if (worked->disks)
		inventory_scanned(ops->inventory, worked->disks, u);
	core_send(u, &ops_messages[OPS_PREPARED], &(struct ops_prepared) {
		  .id = worked->request->id, .op = worked->request->op, .node = c->self,
		  .name = worked->request->name, .error = worked->error });
}

static void on_prepared(struct ops *ops, const struct message *message)
{
	const struct ops_prepared *done = message_body(message);
	struct op *op = op_find(ops, done->id);

	if (op && op->change)
		change_worked(op, done);
}

static void on_notice(const struct message *message, struct core_update *u)
{
	const struct ops_notice *notice = message_body(message);
	_cleanup_free_ char *text = xasprintf("%s (%s)", notice->text, notice->by);

	/* syslog shows messages of level emerg on every terminal */
	core_push(&u->notes, ju_pack("{ss,ss,ss}", "tag", "Cluster.Framework", "level", "emerg", "text", text));
}

int start_cluster_notice(struct rgm *rgm, struct op *op, struct core_update *u)
{
	(void)rgm;
	core_send(u, &ops_messages[OPS_NOTICE], &(struct ops_notice) { .text = op->args.text, .by = op->by });
	return 0;
}

/* The rgm carries out the decisions of a request.  Here it only matters that they have come back through the log. */
static void on_rgm_message(struct ops *ops, const struct message *message)
{
	const struct rgm_decision *decision = message_body(message);
	const struct rgm_drain *drain = message_body(message);
	const struct rgm_hold *hold = message_body(message);

	switch (message->kind - rgm_messages) {
	case RGM_DECISION: landed(ops, decision->op); break;
	case RGM_DRAIN:    landed(ops, drain->op); break;
	case RGM_HOLD:     landed(ops, hold->op); break;
	case RGM_RECONFIGURE: landed(ops, ((const struct rgm_reconfigure *)message_body(message))->op); break;
	case RGM_FITNESS:  landed(ops, ((const struct rgm_fitness *)message_body(message))->op); break;
	case RGM_RAN:      on_ran(ops, message); break;
	default:           break;
	}
}

static void on_message(void *core, const struct core_context *c, const struct message *message, struct core_update *u)
{
	struct ops *ops = core;

	if (message_is_of(message, rgm_messages)) {
		on_rgm_message(ops, message);
		return;
	}
	if (!message_is_of(message, ops_messages))
		return;
	switch ((enum ops_message_type)(message->kind - ops_messages)) {
	case OPS_REQUEST:  on_request(ops, c, message, u); break;
	case OPS_RESPONSE: on_response(ops, c, message, u); break;
	case OPS_PREPARE:  on_prepare(c, message, u); break;
	case OPS_PREPARED: on_prepared(ops, message); break;
	case OPS_NOTICE:   on_notice(message, u); break;
	case OPS_WITHDRAW: on_withdraw(ops, c, message_body(message)); break;
	case OPS_MESSAGE_COUNT: break;
	}
}

/* ---- the core ---- */

/* README.md, "What stays true".  A request that has ended may still be here: while the members are being agreed on, nobody sends answers. */
static void check(const void *core, bool all)
{
	const struct ops *ops = core;

	assert(ops->presiding || !ops->first);
	for (const struct op *op = all ? ops->first : NULL; op; op = op->next) {
		assert(op->phase != OP_COMMITTING || op->kind);
		assert(!is_still_busy(ops->rgm, op) || !is_settled(ops->rgm, op, rg_find(ops->rgm, op->rg)));
		for (const struct op *later = op->next; later; later = later->next) {
			assert(!streq(op->id, later->id));                      /* 1 */
			assert(!op->change || !later->change || op->phase == OP_DONE);  /* 4: and one such change at a time */
		}
		assert(op->phase != OP_SETTLING || !op->data || op->committed); /* 2 */
		assert(!op->code || op->phase == OP_DONE || op->committed);     /* 3 */
	}
}

const struct core_ops ops_core = {
	.check = check, .name = "ops", .tag = "Cluster.RGM.rgmd", .messages = ops_messages, .message = on_message, .tables = on_tables,
	.committed = on_committed,
	.worked = on_worked, .preside = on_preside,
};

struct ops *ops_new(struct rgm *rgm, const struct fencing *fencing, struct inventory *inventory)
{
	struct ops *ops = xcalloc(1, sizeof *ops);

	ops->rgm = rgm;
	ops->fencing = fencing;
	ops->inventory = inventory;
	return ops;
}

struct ops *ops_free(struct ops *ops)
{
	if (ops)
		ops_drop(ops);
	free(ops);
	return NULL;
}

json_t *ops_request_message(const json_t *request, const char *id, const char *by, uint32_t to)
{
	const char *op = ju_str(request, "op", "");
	const struct op_kind *kind = op_kind_find(op);
	json_t *m;

	if (kind && kind->is_report) {
		m = message_write(&rgm_messages[RGM_STATUS], &(struct rgm_status) {
			.id = id, .rg = ju_str(request, "rg", ""), .rs = ju_str(request, "rs", ""), .status = ju_str(request, "status", ""),
			.msg = ju_str(request, "msg", ""), .found = ju_str(request, "found", NULL), .values = ju_obj(request, "values") });
		if (ju_int(request, "as", 0))
			ju_set_int(m, "as", ju_int(request, "as", 0));
		return m;
	}
	m = message_write(&ops_messages[OPS_REQUEST], &(struct ops_request) { .id = id, .op = op, .by = by, .to = to });
	json_object_update_missing(m, (json_t *)request);
	return m;
}

json_t *ops_withdraw_message(const char *id)
{
	return message_write(&ops_messages[OPS_WITHDRAW], &(struct ops_withdraw) { id });
}
