/* Puts the files of a sync in force, and reloads the service.  Pure.  src/node/files/README.md has the
 * orders. */
#include "operations/services/steps.h"

static enum step_result order(struct runner *r, const struct tool_run *run, bool is_shown)
{
	const char *output = "";
	enum step_result result = runner_tool_text(r, run, &output);

	if (result == STEP_DONE && is_shown && *output)
		runner_say(r, "%s: %s", run->node, output);
	return result;
}

/* A node that is away installs the bundle when it is back. */
static enum step_result install(struct runner *r, const char *bundle)
{
	enum step_result result = STEP_DONE;

	FOR_ALL(node, facts(r)->sync.nodes) {
		const struct tool_run run = { "files", node, .input = runner_text(r, "install %s", bundle) };

		if (!result && status_machine(r->scene->status, node)->member)
			result = runner_undoes(r) ? runner_only_warn(r, order(r, &run, true))
						  : order(r, &run, true);
	}
	return result;
}

enum step_result reload_on(struct runner *r, const char *node)
{
	const struct tool_run run = { "reload", node };

	return resource_runs_on(resource_on(service_resource(r), node)) || runner_has_run(r, &run)
		       ? order(r, &run, false)
		       : STEP_DONE;
}

/* An instance that starts may have read the other files. */
static enum step_result reload(struct runner *r)
{
	enum step_result started = service_await_no_start(r);

	if (started != STEP_DONE)
		return blame_service(r, "", started);
	if (*facts(r)->front && !runner_undoes(r)) {
		facts(r)->waiting = nodes_in_turn(r);
		return STEP_DONE;
	}
	FOR_ALL(on, service_resource(r)->nodes) {
		enum step_result result = reload_on(r, on->node);

		if (result == STEP_WAITS || (result == STEP_FAILED && !runner_undoes(r)))
			return blame_service(r, on->node, result);
	}
	return STEP_DONE;
}

static enum step_result announce(struct runner *r, const char *bundle, const char *last)
{
	return runner_request(r,
			      ju_pack("{ss,ss,ss,ss}", "op", "files_synced", "rg", facts(r)->group, "name",
				      bundle, "other", last),
			      NULL);
}

enum step_result files_change(struct runner *r)
{
	const struct service_sync *sync = &facts(r)->sync;
	enum step_result result;

	if (!facts(r)->has.sync)
		return STEP_DONE;
	result = announce(r, sync->bundle, sync->last);
	if (result != STEP_DONE)
		return result;
	result = install(r, sync->bundle);
	if (result == STEP_FAILED) { /* that node keeps its edits, and the service is not to blame */
		facts(r)->goes_back = false;
		facts(r)->why_kept = "the other nodes get the files. The service has not reloaded them: "
				     "remove the cause, and repeat the command";
	}
	return result ? blame_service(r, "", result) : reload(r);
}

enum step_result files_take_back(struct runner *r)
{
	const struct service_sync *sync = &facts(r)->sync;
	enum step_result result = *sync->before ? announce(r, sync->before, sync->bundle) : STEP_DONE;

	if (!*sync->before || (result == STEP_FAILED && r->failure.code == SCHA_ERR_SEQID))
		return STEP_DONE; /* this sync has not begun, or a later one has replaced it */
	return result ?: install(r, sync->before) ?: reload(r);
}
