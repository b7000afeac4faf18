/* Steps that ask the archiver of a node for a task (src/databases/backups/task.c).  Pure. */
#include <inttypes.h>

#include "operations/databases/steps.h"

#define PROGRESS_MS 10000 /* each news is a commit */

/* The tool returns whenever the task has news, and is then asked again with the text that was seen. */
enum step_result backup_task(struct runner *r, const char *node, const char *task, json_t *given)
{
	const char *seen = runner_text(r, "seen %s %s", task, node);
	_cleanup_json_ json_t *request = given;

	ju_set_str(request, "do", task);
	for (;;) {
		_cleanup_shape_ const struct task_answer *answer = NULL;
		struct tool_run run = { "backup", node, task };
		const json_t *output = NULL;
		enum step_result result;

		if (ju_str(r->memory->answers, seen, NULL))
			ju_set_str(request, "seen", ju_str(r->memory->answers, seen, ""));
		run.input = runner_dump(r, json_incref(request));
		result = runner_tool(r, &run, &output);
		answer = task_answer_read(output);
		if (streq(answer->state, "done") && *answer->text)
			runner_say(r, "%s", answer->text);
		if (result || streq(answer->state, "done"))
			return result;
		if (!streq(answer->state, "running")) {
			(void)runner_fail(r, SCHA_ERR_STATE, "on %s: %s", node, answer->text);
			r->failure.is_refusal = true;
			return STEP_FAILED;
		}
		if (runner_is_due(r, "progress", PROGRESS_MS))
			r->work.progress = runner_text(r, "%s: %s", node, answer->text);
		ju_set_str(r->memory->answers, seen, answer->text);
		runner_forget(r, &run);
	}
}

const char *backup_task_id(struct runner *r)
{
	return runner_text(r, "%" PRId64 " %s", r->work.run, r->step->name);
}

enum step_result backup_flush(struct runner *r)
{
	if (!r->db.primary || !*database_value(&r->db, "Backup") || database_follows(&r->db))
		return STEP_DONE;
	return runner_only_warn(
		r, backup_task(r, r->db.primary, "flush", ju_pack("{ss}", "id", backup_task_id(r))));
}

enum step_result backup_if_needed(struct runner *r)
{
	if (!*database_value(&r->db, "Backup"))
		return STEP_DONE;
	return await_primary(r)
		       ?: backup_task(r, r->db.primary, "backup",
				      ju_pack("{ss,sb}", "id", backup_task_id(r), "if_needed", true));
}

enum step_result backup_offer(struct runner *r)
{
	const char *node = NULL;

	FOR_ALL(on, r->db.instances->nodes)
		node = node ?: database_has_member(&r->db, on->node) ? on->node : NULL;
	if (!*database_value(&r->db, "Backup") || r->scene->only_prints)
		return STEP_DONE;
	return runner_await(r, node)
		       ?: runner_only_warn(r, runner_tool(r,
							  &(struct tool_run){ "backup", node, "offer",
									      "{\"do\":\"offer\"}" },
							  NULL));
}
