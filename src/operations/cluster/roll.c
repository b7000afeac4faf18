/* The operation "roll": one node after the other is emptied, changed, and put back into service.  Pure.
 *
 *     prepare -> choose -> check -> drain -> RUN -> reboot -> inspect -> return -> settle
 *        ^-----------------------------------------------------------------------------'
 *
 * 1. A node is changed only while it is empty, and the services are whole on the other nodes.
 * 2. The command runs at most once on a node.  The node sees to that (roll_task.c), because a request may
 *    come twice.
 * 3. A reboot is ordered only in the step that has had the verdict of check-stop, and for one named boot.
 * 4. A failure before RUN puts the node back into service.  A later one leaves it as it is.
 * 5. The last unchanged node of a group is changed only when the group has proved well on a changed one.
 * 6. The roll ends only a standby that a roll has begun (the request roll_standby).
 *
 * Groups prefer the nodes that are not pending any more (by_roll() of src/core/rgm/placement.c).  So a group
 * moves twice only if none of its nodes is finished when it must leave. */
#include "base/paths.h"
#include "base/shapes/forecast.h"
#include "operations/cluster/apply.h"
#include "operations/cluster/roll_steps.h"

#define FIRST_CHECK_MS 5000 /* check-stop may refuse so long before the first node */
#define CHECK_AGAIN_MS 2000
#define OWN_HOLD_MS    5000 /* a hold that lasts longer is not that of drain() */

static struct roll_facts *facts(const struct runner *r)
{
	return RUNNER_FACTS(r, roll_facts);
}

/* ---- the nodes ---- */

static const struct node_status *turn_of(const struct runner *r)
{
	return status_machine(r->scene->status, facts(r)->node);
}

bool roll_is_pending(const struct runner *r, const char *node)
{
	return text_has_word(facts(r)->pending, ",", node);
}

bool roll_stops(const struct runner *r, const struct group_status *group, const char *node)
{
	return facts(r)->stops_bound && group->has.bound &&
	       streq(status_machine(r->scene->status, group->bound.node)->name, node);
}

/* check-stop has shown that all other groups can leave. */
static bool is_strict(const struct runner *r)
{
	FOR_ALL(group, r->scene->status->groups)
		if (roll_stops(r, group, facts(r)->node))
			return true;
	return false;
}

static bool has_pending_node(const struct runner *r)
{
	return *facts(r)->pending;
}

bool roll_leaves_out(const struct node_status *node)
{
	return !node->member && *node->standby && !node->standby_by_roll;
}

/* Also drops the nodes that were removed from the cluster. */
static void drop_pending(struct runner *r, const char *name)
{
	const char *rest = "";

	FOR_ALL(node, r->scene->status->nodes)
		if (roll_is_pending(r, node->name) && !streq(node->name, name))
			rest = runner_text(r, "%s%s%s", rest, *rest ? "," : "", node->name);
	facts(r)->pending = rest;
}

static void end_turn(struct runner *r)
{
	drop_pending(r, facts(r)->node);
	facts(r)->node = facts(r)->boot = "";
	facts(r)->position = TURN_IS_NEW;
}

static const char *pending_nodes(const struct runner *r)
{
	return facts(r)->pending;
}

static const char *doing(struct runner *r)
{
	return text_ends_with(r->step->doing, " ") ? runner_text(r, "%s%s", r->step->doing, facts(r)->node)
						   : r->step->doing;
}

/* ---- questions to the nodes ---- */

/* *ret_text (may be NULL) lives as long as the turn. */
static enum step_result run_task(struct runner *r, const char *node, const char *name, const char **ret_text)
{
	const struct roll_task task = { .task = name,
					.id = r->work.run,
					.command = facts(r)->command,
					.reboots = facts(r)->reboots,
					.boot = facts(r)->boot };
	const struct tool_run run = { name, node, .input = runner_dump(r, roll_task_json(&task)) };
	const json_t *json = NULL;
	enum step_result result = runner_tool(r, &run, &json);
	_cleanup_shape_ const struct task_answer *answer = task_answer_read(json);

	if (result != STEP_DONE)
		return result;
	if (!streq(answer->state, "done"))
		return runner_fail(r, SCHA_ERR_STATE, "on %s, %s", node, answer->text);
	if (ret_text)
		*ret_text = runner_text(r, "%s", answer->text);
	return STEP_DONE;
}

/* Without a reboot the node keeps its vote. */
static enum step_result judge_stop(struct runner *r, const char *node)
{
	json_t *json = NULL;
	enum step_result result = runner_check_stop(r, node, &json);
	_cleanup_shape_ const struct stop_verdict *verdict = stop_verdict_read(json);

	if (result != STEP_DONE)
		return result;
	if (facts(r)->reboots && !verdict->keeps_quorum)
		return runner_fail(r, SCHA_ERR_STATE,
				   "without %s the cluster would lose its quorum; see clnode check-stop %s",
				   node, node);
	if (facts(r)->reboots && verdict->waits_for_disks.n)
		return runner_fail(
			r, SCHA_ERR_STATE,
			"without %s the cluster would wait for the system disk of %s; see cluster status",
			node, verdict->waits_for_disks.v[0]);
	if (*verdict->loss)
		return runner_fail(r, SCHA_ERR_STATE, "without %s, %s", node, verdict->loss);
	FOR_ALL(group, verdict->stranded)
		if (!roll_stops(r, FIND(r->scene->status->groups, name, group) ?: &no_group_status, node))
			return runner_fail(
				r, SCHA_ERR_STATE,
				"without %s, group %s would not serve; give it another node or take it "
				"offline, and see clnode check-stop %s",
				node, group, node);
	return STEP_DONE;
}

/* A node that has just joined may lack its network, or its key on a quorum device, for a moment. */
static enum step_result await_verdict(struct runner *r, const char *node, int64_t patience_ms)
{
	const char *timer = runner_text(r, "refused %s", node);
	enum step_result result = judge_stop(r, node);

	if (result == STEP_WAITS || runner_lasts(r, timer, result == STEP_FAILED, patience_ms) ||
	    result == STEP_DONE)
		return result;
	r->work.progress = runner_text(r, "Waiting: %s", r->failure.text);
	if (runner_is_due(r, "check", CHECK_AGAIN_MS))
		runner_forget_check(r, node);
	return STEP_WAITS;
}

/* ---- before the first node ---- */

static bool is_checked(const struct runner *r)
{
	return facts(r)->is_checked;
}

/* While an earlier roll keeps a node empty, the verdicts about the others would be too strict. */
static enum step_result check_all(struct runner *r)
{
	enum step_result result = STEP_DONE;
	bool lacks_node = false;

	FOR_ALL(node, r->scene->status->nodes)
		lacks_node |= node->standby_by_roll;
	FOR_ALL(node, r->scene->status->nodes)
		if (!result && node->member && roll_is_pending(r, node->name))
			result = run_task(r, node->name, "find", NULL)
					 ?: lacks_node ? STEP_DONE
						       : await_verdict(r, node->name, FIRST_CHECK_MS);
	return result;
}

static enum step_result leave_out_absent(struct runner *r)
{
	FOR_ALL(node, r->scene->status->nodes) {
		if (!roll_is_pending(r, node->name) || !roll_leaves_out(node))
			continue;
		if (nodes_may_boot(r))
			return STEP_WAITS;
		runner_note(r, "%s is left out, because it is down and on standby", node->name);
		drop_pending(r, node->name);
	}
	if (!turn_of(r)->json || !roll_is_pending(r, facts(r)->node))
		end_turn(r);
	return STEP_DONE;
}

static enum step_result prepare(struct runner *r)
{
	enum step_result result;

	result = leave_out_absent(r) ?: roll_take_baseline(r) ?: roll_await_whole(r) ?: check_all(r);
	if (result != STEP_DONE)
		return result;
	if (facts(r)->position == TURN_MAY_HAVE_RUN)
		runner_note(r,
			    "The last roll has started the command on %s, without a known success. It runs "
			    "there again",
			    facts(r)->node);
	facts(r)->is_checked = true;
	return STEP_DONE;
}

/* ---- the order of the nodes ---- */

static bool would_move_twice(const struct runner *r, const struct group_status *group, const char *from)
{
	bool is_there = false;

	FOR_ALL(on, group->nodes) {
		const struct node_status *node = status_machine(r->scene->status, on->node);

		if (node->member && !*node->standby && !roll_is_pending(r, node->name))
			return false;
		is_there |= streq(node->name, from) && group_runs_on(r->scene->status, on);
	}
	return is_there && group_primaries(r->scene->status, group) == 1;
}

/* The lowest goes next.  A node on standby is empty already.  The president comes late, because each reboot
 * of it interrupts the runner. */
static size_t cost_of(const struct runner *r, const struct node_status *node)
{
	size_t moves = 0;

	if (*node->standby)
		return !node->standby_by_roll;
	FOR_ALL(group, r->scene->status->groups)
		moves += would_move_twice(r, group, node->name);
	return 2 + 2 * moves + streq(node->name, r->scene->status->president);
}

/* A roll that goes on after a failure has a node already. */
static enum step_result choose(struct runner *r)
{
	const struct node_status *best = NULL;
	enum step_result result = roll_await_whole(r) ?: leave_out_absent(r);

	if (result != STEP_DONE)
		return result;
	FOR_ALL(node, r->scene->status->nodes)
		if (roll_is_pending(r, node->name) && (!best || cost_of(r, node) < cost_of(r, best)))
			best = node;
	if (best && !*facts(r)->node)
		facts(r)->node = best->name;
	facts(r)->was_off = *turn_of(r)->standby;
	return STEP_DONE;
}

/* ---- the turn of a node ---- */

static enum step_result check(struct runner *r)
{
	return roll_await_whole(r) ?: await_verdict(r, facts(r)->node, ABSENCE_MS) ?: roll_await_work(r);
}

static enum step_result set_standby(struct runner *r, bool enabled)
{
	const char *node = facts(r)->node;

	return runner_request(r,
			      ju_pack("{ss,ss,sb,so*}", "op", "roll_standby", "node", node, "enabled",
				      enabled, "strict", enabled && is_strict(r) ? json_true() : NULL),
			      runner_text(r, "cluster roll: %s %s", enabled ? "standby" : "unstandby", node));
}

/* As clnode standby does it. */
static enum step_result drain(struct runner *r)
{
	const char *node = facts(r)->node;

	runner_say(r, "%s: moving its groups away", node);
	return set_standby(r, true)
		       ?: runner_request(r, ju_pack("{ss,ss,si,sb}", "op", "evacuate", "node", node, "seconds", 1,
						    is_strict(r) ? "strict" : "yields", true), "cluster roll")
		       ?: roll_await_empty(r) ?: roll_await_proof(r);
}

/* A node that an earlier roll has left on standby may be half changed. */
static enum step_result undo_drain(struct runner *r)
{
	return facts(r)->was_off || !turn_of(r)->json ? STEP_DONE : set_standby(r, false);
}

static bool has_run(const struct runner *r)
{
	return !facts(r)->command.n || facts(r)->position >= TURN_HAS_RUN;
}

/* A power cut may have come since the drain.  An answer that is there counts in any case. */
static enum step_result run(struct runner *r)
{
	const char *node = facts(r)->node;
	enum step_result result = runner_has_run(r, &(struct tool_run){ "run", node })
					  ? STEP_DONE
					  : roll_await_node(r) ?: roll_await_empty(r);

	if (result != STEP_DONE)
		return result;
	facts(r)->position = TURN_MAY_HAVE_RUN;
	runner_say(r, "%s: running the command; its output goes to " PATH_ROLL_OUTPUT " there", node);
	result = run_task(r, node, "run", NULL);
	if (result == STEP_DONE)
		facts(r)->position = TURN_HAS_RUN;
	return result;
}

static bool has_rebooted(const struct runner *r)
{
	return !facts(r)->reboots || facts(r)->position >= TURN_HAS_REBOOTED;
}

/* The command may have taken long, so the stop is checked again.  The step begins anew when the node leaves,
 * and when it joins. */
static enum step_result reboot(struct runner *r)
{
	const char *node = facts(r)->node, *boot = "";
	enum step_result result = roll_await_node(r) ?: run_task(r, node, "boot", &boot);

	if (result != STEP_DONE)
		return result;
	if (*facts(r)->boot && !streq(facts(r)->boot, boot)) {
		facts(r)->position = TURN_HAS_REBOOTED;
		return STEP_DONE;
	}
	facts(r)->boot = boot;
	result = roll_await_whole(r) ?: await_verdict(r, node, ABSENCE_MS);
	if (result != STEP_DONE)
		return result;
	runner_say(r, "%s: rebooting", node);
	result = run_task(r, node, "reboot", NULL);
	if (runner_lasts(r, "stays", result == STEP_DONE, ROLL_ABSENCE_MS))
		return runner_fail(r, SCHA_ERR_STATE, "%s does not begin its reboot; see its journal", node);
	return result ?: STEP_WAITS;
}

static enum step_result inspect(struct runner *r)
{
	return roll_await_node(r) ?: roll_await_fit(r);
}

static enum step_result give_back(struct runner *r)
{
	return set_standby(r, false);
}

/* An evacuation keeps groups off its node for a second, which can outlast a short turn.  The groups of the
 * next node would then go to a pending one, and move twice. */
static enum step_result await_end_of_hold(struct runner *r)
{
	bool is_held = turn_of(r)->held_until;

	return runner_await(r, runner_lasts(r, "held", is_held, OWN_HOLD_MS) || !is_held);
}

static enum step_result settle(struct runner *r)
{
	enum step_result result = roll_await_node(r) ?: roll_await_whole(r);

	if (result == STEP_WAITS && *r->stored->cancelled_by)
		return runner_fail(r, SCHA_ERR_STATE, "%s has cancelled it", r->stored->cancelled_by);
	result = result ?: await_end_of_hold(r);
	if (result != STEP_DONE)
		return result;
	runner_say(r, "%s: finished%s", facts(r)->node,
		   *turn_of(r)->standby ? "; it stays on the standby that an administrator has set" : "");
	end_turn(r);
	if (!has_pending_node(r))
		runner_say(r, "The roll is done.");
	return STEP_DONE;
}

static void tell_stop(struct runner *r)
{
	const struct node_status *node = turn_of(r);
	bool is_given_back = r->step->undo && !runner_undoes(r) && !facts(r)->was_off;
	bool is_changed = r->work.is_final || facts(r)->position != TURN_IS_NEW;

	if (node->standby_by_roll && !is_given_back)
		runner_note(r, "%s stays on standby. To let it run services as it is: clnode unstandby %s",
			    node->name, node->name);
	else if (node->json && !is_changed)
		runner_note(r, "The roll has not changed %s", node->name);
	else if (node->json && (is_given_back || !*node->standby))
		runner_note(r,
			    "The roll has changed %s, and it may run services. To prevent that: clnode "
			    "standby %s",
			    node->name, node->name);
	runner_note(
		r,
		"The roll has not finished %s. To continue with it, remove the cause, and repeat the command "
		"within a day",
		facts(r)->pending);
}

/* The name of the node follows a text that ends with a blank. */
static const struct operation_step steps[] = {
	{ "prepare", "checking all nodes", is_checked, prepare, .insists = true },
	{ "choose", "choosing the next node", NULL, choose },
	{ "check", "checking ", NULL, check },
	{ "drain", "moving the groups away from ", NULL, drain, undo_drain },
	{ "run", "running the command on ", has_run, run, .is_final = true, .insists = true },
	{ "reboot", "rebooting ", has_rebooted, reboot, .insists = true },
	{ "inspect", "checking the groups for ", NULL, inspect, .insists = true },
	{ "return", "ending the standby of ", NULL, give_back, .insists = true },
	{ "settle", "waiting for the services after the return of ", NULL, settle },
	{ 0 },
};

const struct operation_kind operation_roll = { OPERATION_ROLL,
					       "roll",
					       steps,
					       &roll_facts_shape,
					       .is_unrepeatable = true,
					       .has_work_left = has_pending_node,
					       .tell_stop = tell_stop,
					       .doing = doing,
					       .pending = pending_nodes };

const struct subject_class cluster_class = { (const struct operation_kind *const[]){
	&operation_roll, &operation_apply, &operation_restore_export, NULL } };
