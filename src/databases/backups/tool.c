/* The tool "backup", by which the commands reach a node.  Its input and its output are JSON. */
#include <errno.h>
#include <stdio.h>

#include "databases/backups/backup.h"

#define LISTED_MAX 250 /* the output of a tool has at most 64 KiB */

static int list(struct instance *in, const json_t *request, json_t **ret, struct err *err)
{
	_cleanup_(repository_done) struct repository repo = { 0 };
	_cleanup_(backups_done) struct backups backups = { 0 };
	_cleanup_free_ char *mark = NULL;
	int r = repository_init(&repo, in, NULL, err) ?: place_read_mark(&repo, &mark, err);
	size_t left_out;

	r = r ?: in->db->backups->list(&repo, &backups, err);
	(void)ledger_read_trials(&repo, &backups, NULL); /* the status reports a failure */
	left_out = backups.n - MIN(backups.n, (size_t)LISTED_MAX);
	*ret = ju_pack("{s[],sI}", "backups", "left_out", (json_int_t)left_out);
	for (size_t i = left_out; i < backups.n; i++) {
		const struct backup *b = &backups.v[i];

		ju_push(ju_arr(*ret, "backups"),
			ju_pack("{ss,ss,sI,sI,sI,sI,ss,ss}", "label", b->label, "kind",
				b->full ? "full" : "differential", "began", (json_int_t)b->began, "ended",
				(json_int_t)b->ended, "bytes", (json_int_t)b->bytes, "timeline",
				(json_int_t)b->major, "version", b->version, "trial",
				verdict_name(b->trial.verdict)));
	}
	return r;
}

/* A request with another id replaces the recovery. */
static int discard(struct instance *in, const json_t *request, json_t **ret, struct err *err)
{
	_cleanup_json_ json_t *other = json_deep_copy(request);

	ju_set_str(other, "id", "discard");
	return task_await(in, streq(ju_str(request, "do", ""), "discard") ? "restore" : "trial", other, ret,
			  err);
}

int backup_tool_run(struct instance *in, struct err *err)
{
	static const char *const tasks[] = { "backup", "flush", "relist", "restore", "take-over", "trial" };
	static const struct {
		const char *name;
		int (*run)(struct instance *in, const json_t *request, json_t **ret, struct err *err);
	} steps[] = {
		{ "list", list },
		{ "offer", owner_offer },
		{ "properties", properties_fetch },
		{ "plan", restore_plan },
		{ "state", restore_state },
		{ "commit", restore_commit },
		{ "yield", restore_yield },
		{ "install", restore_install },
		{ "finish", restore_finish },
		{ "undo", restore_undo },
		{ "discard", discard },
		{ "end-trial", discard },
	};
	_cleanup_json_ json_t *request = json_loads(method_str(in->m, "Input", ""), 0, NULL), *answer = NULL;
	_cleanup_free_ char *text = NULL;
	const char *what = ju_str(request, "do", "");
	int r = err_set(err, -EINVAL, "the tool has no step \"%s\"", what);

	if (IS_ONE_OF(what, tasks))
		r = task_await(in, what, request, &answer, err);
	for (size_t i = 0; i < ARRAY_SIZE(steps); i++)
		if (streq(what, steps[i].name))
			r = steps[i].run(in, request, &answer, err);
	text = answer ? ju_dump(answer) : xstrdup("{}");
	if (r == 0)
		(void)puts(text);
	return r;
}
