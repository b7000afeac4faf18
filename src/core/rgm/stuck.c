/* For a method that timed out: what pmfd saw of its processes (org.parhelion.Pmf, Run), for the log and the reports. */
#include "core/rgm/method_exec.h"

#define NOTED_MAX 8                     /* processes that are logged */

const char *result_stuck(const struct method_result *result)
{
	return result->timed_out && *result->stuck.line ? result->stuck.line : NULL;
}

/* The stack is written as "do_wait < kernel_wait4". */
static void note_process(const struct pmf_stuck *p, struct core_update *u)
{
	_cleanup_(buf_done) struct buf stack = { 0 };

	FOR_ALL(function, p->stack)
		buf_printf(&stack, "%s%s", stack.len ? " < " : "", function);
	core_note(u, "notice", "process %lld (%s), child of %lld: %s, state %s%s%s%s%s%s%s", (long long)p->pid, p->name, (long long)p->parent,
	       p->command, p->has.state ? p->state : "?", *p->wchan ? ", in " : "", p->wchan, *p->syscall ? ", system call " : "", p->syscall,
	       stack.len ? ", stack " : "", stack.len ? stack.s : "");
}

void note_stuck(const char *method, const char *rs, const struct method_result *result, struct core_update *u)
{
	const char *kind;
	json_t *v;

	if (!result_stuck(result))
		return;
	core_note(u, "error", "%s of resource %s timed out: %s", method, rs, result_stuck(result));
	for (size_t i = 0; i < result->stuck.processes.n && i < NOTED_MAX; i++)
		note_process(result->stuck.processes.v[i], u);
	json_object_foreach(result->stuck.pressure, kind, v)
		core_note(u, "notice", "pressure on %s at that time: %s", kind, json_string_value(v) ? json_string_value(v) : "");
}
