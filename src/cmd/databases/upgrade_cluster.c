/* What the steps of cluster database upgrade have in common. */
#include <stdio.h>

#include "base/clock.h"
#include "base/json.h"
#include "cmd/common/client.h"
#include "cmd/common/dialogue.h"
#include "cmd/common/view.h"
#include "cmd/databases/upgrade.h"
#include "cmd/groups/resource_tool.h"
#include "cmd/groups/steps.h"

#define LOOK_MS	    25
#define ELECTION_MS 30000

int upgrade_look(struct upgrade_run *run)
{
	int r = database_read(&run->line, "upgrade", &run->objects, &run->db);

	if (r != EXIT_OK)
		return r;
	(void)upgrade_parse(resource_prop(run->db.config, "Upgrade")->value, &run->state, NULL);
	return client_need_current(&run->line, run->what, run->objects.status);
}

int upgrade_refuse(const struct upgrade_run *run, enum command_exit code, const char *fmt, ...)
{
	_cleanup_free_ char *why = XFORMAT(fmt);

	return command_failed(&run->line, code, run->what, why);
}

void upgrade_say(const char *fmt, ...)
{
	_cleanup_free_ char *text = XFORMAT(fmt);

	(void)puts(text);
	(void)fflush(stdout);
}

const struct resource_on_node *upgrade_instance(const struct upgrade_run *run, const char *node)
{
	const struct resource_on_node *on = FIND(run->db.instances->nodes, node, node);
	const struct node_status *status = node_find(&run->objects.status->nodes, node);

	return on && status && status->member && !streq(on->state, "OFFLINE") ? on : NULL;
}

const char *upgrade_step_on(const struct upgrade_run *run, const char *node)
{
	const struct resource_on_node *on = upgrade_instance(run, node);

	if (!on || !streq(instance_value(on, "upgrade"), upgrade_phase_name(run->state.phase)))
		return "";
	return instance_value(on, "upgrade_step");
}

static void print_progress(const struct upgrade_run *run, json_t *said)
{
	FOR_ALL(on, run->db.instances->nodes) {
		const char *step = upgrade_step_on(run, on->node);

		if (!streq(instance_value(on, "role"), "upgrading") || !*step || streq(step, "failed") ||
		    streq(ju_str(said, on->node, ""), on->message))
			continue;
		upgrade_say("  %s: %s", on->node, on->message);
		ju_set_str(said, on->node, on->message);
	}
}

int upgrade_await(struct upgrade_run *run, int (*result)(struct upgrade_run *run))
{
	_cleanup_json_ json_t *said = json_object();
	const struct major_upgrade before = run->state;

	for (run->wait_began_ms = monotonic_ms();;) {
		int r = upgrade_look(run);

		if (r != EXIT_OK)
			return r;
		if (run->state.phase != before.phase || run->state.began != before.began)
			return upgrade_refuse(
				run, EXIT_STATE,
				"another command has changed the upgrade; see cluster database status");
		print_progress(run, said);
		r = result(run);
		if (r != UPGRADE_WAITS)
			return r;
		if (!database_pause(&run->line, LOOK_MS))
			return upgrade_refuse(
				run, EXIT_TIMEOUT,
				"the time is over; repeat the command with a longer --deadline");
	}
}

static int phase_is_seen(struct upgrade_run *run)
{
	FOR_ALL(on, run->db.instances->nodes)
		if (upgrade_instance(run, on->node) && !*upgrade_step_on(run, on->node))
			return UPGRADE_WAITS;
	return EXIT_OK;
}

int upgrade_await_phase_seen(struct upgrade_run *run)
{
	return upgrade_await(run, phase_is_seen);
}

/* The version and its programs change with one commit. */
int upgrade_store(struct upgrade_run *run, const struct major_upgrade *state)
{
	_cleanup_(strlist_done) struct strlist words = { 0 };
	_cleanup_free_ char *value = upgrade_format(state);
	int code;

	step_words(&words, "clresource set");
	step_property(&words, "Upgrade", value);
	if (!streq(state->old_bin, state->new_bin) &&
	    (state->phase == UPGRADE_SWITCHED || state->phase == UPGRADE_BACK))
		step_property(&words, "Bin_dir",
			      state->phase == UPGRADE_BACK ? state->old_bin : state->new_bin);
	strlist_add(&words, run->line.operands.v[0]);
	code = dialogue_run(&words);
	return code ? EXIT_NUMBER + code : upgrade_look(run);
}

static int read_answers(const struct upgrade_run *run, const struct strlist *nodes,
			const struct request_reply *reply, json_t *answers)
{
	int r = EXIT_OK;

	FOR_ALL(node, *nodes) {
		const struct tool_result *result = FIND(reply->tool_output, node, node);

		if (result && result->ok)
			ju_set_new(answers, node, json_loads(result->output, 0, NULL) ?: json_object());
		else
			r = upgrade_refuse(run, EXIT_STATE, "%s: %s", node,
					   result ? result->output : "the node is down; start it");
	}
	return r;
}

int upgrade_run_tool(const struct upgrade_run *run, const char *node, json_t *input, json_t **ret)
{
	_cleanup_json_ json_t *answers = json_object();
	_cleanup_(strlist_done) struct strlist nodes = { 0 };
	_cleanup_shape_ const struct request_reply *reply = NULL;
	_cleanup_free_ char *text = ju_dump(input);
	int r;

	json_decref(input);
	FOR_ALL(on, run->db.instances->nodes)
		if (node ? streq(on->node, node) : upgrade_instance(run, on->node) != NULL)
			strlist_add(&nodes, on->node);
	r = resource_tool_run(&run->line,
			      &(struct tool_call){ run->db.config->name, "upgrade", text, &nodes, run->what },
			      &reply);
	r = r ?: read_answers(run, &nodes, reply, answers);
	if (r == EXIT_OK && ret)
		*ret = TAKE_PTR(answers);
	return r;
}

/* ---- the primary ---- */

int upgrade_stop_primary(const struct upgrade_run *run)
{
	const char *group = run->db.role_config->group;

	return request_run(&run->line, ju_pack("{ss,ss}", "op", "group_offline", "rg", group),
			   "take resource group %s offline", group);
}

/* A refusal is no failure yet: the election goes on, and its result counts. */
static void try_request(const struct upgrade_run *run, json_t *request)
{
	_cleanup_(requests_done) struct requests requests = { 0 };

	requests_add(&requests, request, "%s", run->what);
	(void)requests_send(&run->line, &requests);
}

/* The record is still about the new data, which do not answer any more.  Once an election has changed it, it
 * is about the old data again, and protects their commits. */
static bool old_copy_must_win(const struct upgrade_run *run)
{
	const struct election *election = &run->db.role->election;
	const struct election_answer *answer = FIND(election->answers, node, run->state.kept);

	return run->state.phase == UPGRADE_BACK && run->state.end && election->open &&
	       election->record.term == run->state.term && answer && streq(answer->answer, "given");
}

static int primary_runs(struct upgrade_run *run)
{
	const struct resource_on_node *on = upgrade_instance(run, run->db.primary ?: "");

	if (on && streq(instance_value(on, "role"), "primary") &&
	    streq(upgrade_step_on(run, on->node), "done"))
		return EXIT_OK;
	if (old_copy_must_win(run))
		try_request(run, ju_pack("{ss,ss,sI}", "op", "accept_loss", "rs", run->db.role_config->name,
					 "term", (json_int_t)run->db.role->election.term));
	if (*run->db.role->election.primary || monotonic_ms() - run->wait_began_ms < ELECTION_MS)
		return UPGRADE_WAITS;
	return upgrade_refuse(
		run, EXIT_STATE,
		"no node becomes the primary; see clresourcegroup explain %s, then repeat the command",
		run->db.role_config->group);
}

int upgrade_start_primary(struct upgrade_run *run)
{
	if (!run->db.primary)
		try_request(run, ju_pack("{ss,ss,sb}", "op", "group_switch", "rg", run->db.role_config->group,
					 "preferred", true));
	return upgrade_await(run, primary_runs);
}
