/* Has a change done harm?  The judge of health and the agent say so, in the status.  Pure. */
#include "base/stamp.h"
#include "operations/services/steps.h"

#define QUOTED_LINES 8

static const struct resource_on_node *ill_instance(const struct runner *r)
{
	FOR_ALL(on, service_resource(r)->nodes)
		if (!streq(on->state, "OFFLINE") && instance_is_on_trial(r, on->node) &&
		    !instance_is_well(r, on))
			return on;
	return &no_resource_on_node;
}

enum step_result note_fault(struct runner *r, const char *node, int64_t code, const char *text)
{
	struct change_facts *f = facts(r);

	if (!*f->fault) {
		f->fault = text;
		f->fault_code = code;
		f->fault_node = *node ? node : ill_instance(r)->node;
	}
	return STEP_DONE;
}

enum step_result blame_service(struct runner *r, const char *node, enum step_result result)
{
	if (result != STEP_FAILED)
		return result;
	if (r->failure.code != SCHA_ERR_TIMEOUT)
		return note_fault(r, node, r->failure.code, r->failure.text);
	return note_fault(r, node, SCHA_ERR_FAIL,
			  runner_text(r, "it has not started within %d s, which is its Outage_limit",
				      (int)(facts(r)->limit_ms / 1000)));
}

/* NULL: nothing has failed yet. */
static const char *failure_of(const struct runner *r, const struct resource_on_node *on)
{
	if (streq(on->state, "START_FAILED") || streq(on->state, "STOP_FAILED"))
		return streq(on->state, "START_FAILED") ? "it has failed to start" : "it has failed to stop";
	if (on->restarted_at > r->stored->began || (resource_runs_on(on) && streq(on->status, "FAULTED")))
		return "it has failed";
	return NULL;
}

enum step_result proof_await(struct runner *r)
{
	const struct change_facts *f = facts(r);
	bool is_well = *f->front ? !ill_instance(r)->json : service_is_well(r);
	bool is_proved = runner_lasts(r, "well", is_well, f->watch_ms);

	if (*f->fault || !f->is_watched || !service_should_run(r))
		return STEP_DONE;
	FOR_ALL(on, service_resource(r)->nodes)
		if (instance_is_on_trial(r, on->node) && failure_of(r, on))
			return note_fault(r, on->node, SCHA_ERR_FAIL,
					  runner_text(r, "%s on %s", failure_of(r, on), on->node));
	if (is_proved || (!f->watch_ms && !*service_nodes(r) && !nodes_may_boot(r)))
		return STEP_DONE;
	if (runner_lasts(r, "unproved", true, f->watch_ms + (f->limit_ms ?: ABSENCE_MS)) && !is_well &&
	    (f->limit_ms || !service_starts(r)))
		return note_fault(r, "", SCHA_ERR_FAIL, "it does not become well");
	if (f->watch_ms)
		r->work.progress =
			runner_text(r, "Watching %s for %d s", r->resource, (int)(f->watch_ms / 1000));
	return STEP_WAITS;
}

/* ---- the words of the program ---- */

/* A line without a time has that of the line before. */
static void keep_recent(const char *output, int64_t since_ms, struct strlist *ret)
{
	_cleanup_(strlist_done) struct strlist lines = { 0 };
	int64_t at_us = 0;

	strlist_split(&lines, output, "\n");
	FOR_ALL(line, lines) {
		const char *text = stamp_read(line, &at_us) ?: line;

		if (*text && at_us >= since_ms * 1000)
			strlist_add(ret, text);
	}
}

enum step_result proof_quote(struct runner *r)
{
	const char *node = facts(r)->fault_node, *output = "";
	const char *message = resource_on(service_resource(r), node)->message;
	_cleanup_(strlist_done) struct strlist lines = { 0 };

	if (!*node)
		return STEP_DONE;
	if (runner_tool_text(r, &(struct tool_run){ "output", node }, &output) == STEP_WAITS)
		return STEP_WAITS;
	keep_recent(output, r->stored->began, &lines);
	for (size_t i = lines.n - MIN(lines.n, (size_t)QUOTED_LINES); i < lines.n; i++)
		runner_say(r, "%s: %s", node, lines.v[i]);
	if (*message && !strstr(facts(r)->fault, message))
		facts(r)->fault = runner_text(r, "%s: %s", facts(r)->fault, message);
	return STEP_DONE;
}
