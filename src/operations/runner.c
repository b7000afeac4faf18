#include "operations/runner.h"

#define LINES_MAX  200 /* beyond that, only errors are kept */
#define LINE_BYTES 1500
#define REBOOT_MS  30000 /* how long the other nodes may take to boot after a power cut */
#define TOOL_S	   (7 * 86400)

bool runner_undoes(const struct runner *r)
{
	return streq(r->state, OPERATION_UNDOING);
}

static const char *keep(struct runner *r, char *text)
{
	strlist_take(&r->texts, text);
	return text;
}

const char *runner_text(struct runner *r, const char *fmt, ...)
{
	return keep(r, XFORMAT(fmt));
}

json_t *runner_object(struct runner *r)
{
	json_t *object = json_object();

	r->objects = r->objects ?: json_array();
	ju_push(r->objects, object);
	return object;
}

const char *runner_dump(struct runner *r, json_t *json)
{
	const char *text = keep(r, ju_dump(json));

	json_decref(json);
	return text;
}

/* ---- words ---- */

void runner_add_line(struct runner *r, const char *tone, const char *text)
{
	const char *step = runner_text(r, "%s%s", runner_undoes(r) ? "undo " : "", r->step->name);
	_cleanup_json_ json_t *line = NULL;
	char cut[LINE_BYTES];

	text_printf(cut, sizeof cut, "%s", text);
	line = operation_line_json(&(struct operation_line){ .tone = tone, .step = step, .text = cut });
	for (size_t i = 0; i < json_array_size(r->work.lines); i++)
		if (json_equal(line, json_array_get(r->work.lines, i)))
			return;
	if (json_array_size(r->work.lines) < LINES_MAX || streq(tone, TONE_ERROR))
		ju_push(r->work.lines, TAKE_PTR(line));
}

void runner_say(struct runner *r, const char *fmt, ...)
{
	runner_add_line(r, TONE_PLAIN_LINE, keep(r, XFORMAT(fmt)));
}

void runner_note(struct runner *r, const char *fmt, ...)
{
	runner_add_line(r, TONE_NOTE, keep(r, XFORMAT(fmt)));
}

enum step_result runner_fail(struct runner *r, int64_t code, const char *fmt, ...)
{
	r->failure.code = code;
	r->failure.text = keep(r, XFORMAT(fmt));
	r->failure.is_refusal = false;
	return STEP_FAILED;
}

enum step_result runner_only_warn(struct runner *r, enum step_result result)
{
	if (result != STEP_FAILED)
		return result;
	runner_note(r, "Warning: %s", r->failure.text);
	return STEP_DONE;
}

/* ---- time ---- */

enum step_result runner_await(const struct runner *r, bool condition)
{
	return condition || r->scene->only_prints ? STEP_DONE : STEP_WAITS;
}

bool runner_lasts(struct runner *r, const char *name, bool condition, int64_t ms)
{
	int64_t since_ms = ju_int(r->memory->times, name, r->scene->now_ms);

	if (condition)
		ju_set_int(r->memory->times, name, since_ms);
	else
		(void)json_object_del(r->memory->times, name);
	return condition && r->scene->now_ms - since_ms >= ms;
}

bool nodes_may_boot(const struct runner *r)
{
	return r->memory->is_resumed && r->scene->now_ms - r->memory->began_ms < REBOOT_MS;
}

bool runner_is_due(struct runner *r, const char *name, int64_t period_ms)
{
	if (r->scene->now_ms < ju_int(r->memory->times, name, 0))
		return false;
	ju_set_int(r->memory->times, name, r->scene->now_ms + period_ms);
	return true;
}

/* ---- effects ---- */

static enum step_result refuse(struct runner *r, int64_t code, const char *text)
{
	(void)runner_fail(r, code, "%s", text);
	r->failure.is_refusal = true;
	return STEP_FAILED;
}

/* Takes the request.  *ret_reply is borrowed. */
static enum step_result call(struct runner *r, enum operation_effect_kind kind, const char *key,
			     json_t *request, json_t **ret_reply)
{
	const json_t *answer = ju_obj(r->memory->answers, key);

	*ret_reply = ju_obj(answer, "reply");
	if (!answer && !(r->scene->only_prints && kind == OPERATION_REQUEST)) {
		assert(!r->effect->request);
		*r->effect = (struct operation_effect){ kind, .request = request, .key = xstrdup(key) };
		return STEP_WAITS;
	}
	json_decref(request);
	return ju_int(answer, "code", 0) ? refuse(r, ju_int(answer, "code", 0), ju_str(answer, "text", ""))
					 : STEP_DONE;
}

enum step_result runner_request(struct runner *r, json_t *request, const char *cmd)
{
	json_t *json = NULL;
	enum step_result result =
		call(r, OPERATION_REQUEST, runner_dump(r, json_incref(request)), request, &json);
	_cleanup_shape_ const struct request_reply *reply = request_reply_read(json);

	if (result == STEP_WAITS && cmd)
		r->effect->cmd = xstrdup(cmd);
	if (*reply->warning)
		runner_note(r, "%s", reply->warning);
	return result;
}

enum step_result runner_command(struct runner *r, json_t *request, const char *fmt, ...)
{
	const char *cmd = keep(r, XFORMAT(fmt));

	runner_say(r, "  %s", cmd);
	return runner_request(r, request, cmd);
}

enum step_result runner_request_within(struct runner *r, json_t *request, int64_t limit_ms)
{
	enum step_result result = runner_request(r, request, NULL);

	if (result == STEP_WAITS)
		r->effect->limit_ms = limit_ms;
	return result;
}

static const char *key_of(struct runner *r, const json_t *request)
{
	return keep(r, ju_dump(request));
}

bool runner_has_answer(struct runner *r, const json_t *request)
{
	return json_object_get(r->memory->answers, key_of(r, request));
}

json_t *runner_reply(struct runner *r, const json_t *request)
{
	return ju_obj(ju_obj(r->memory->answers, key_of(r, request)), "reply");
}

void runner_forget_answer(struct runner *r, const json_t *request)
{
	(void)json_object_del(r->memory->answers, key_of(r, request));
}

enum step_result runner_try(struct runner *r, json_t *request)
{
	runner_forget_answer(r, request);
	return runner_request(r, request, NULL);
}

enum step_result runner_set(struct runner *r, const char *resource, json_t *properties, bool is_shown)
{
	json_t *request = ju_pack("{ss,ss,so}", "op", "resource_change", "rs", resource, "any", properties),
	       *value;
	const char *cmd = "clresource set", *name;

	json_object_foreach(properties, name, value) {
		const char *quote = strpbrk(json_string_value(value), "; [") ? "'" : "";

		cmd = runner_text(r, "%s -p %s%s=%s%s", cmd, quote, name, json_string_value(value), quote);
	}
	cmd = runner_text(r, "%s %s", cmd, resource);
	return is_shown ? runner_command(r, request, "%s", cmd) : runner_request(r, request, cmd);
}

enum step_result runner_explain(struct runner *r, const char *group, json_t **ret)
{
	return call(r, OPERATION_EXPLAIN, "explain", ju_pack("{ss}", "group", group), ret);
}

enum step_result runner_check_stop(struct runner *r, const char *node, json_t **ret)
{
	return call(r, OPERATION_CHECK_STOP, runner_text(r, "check-stop %s", node),
		    ju_pack("{ss}", "node", node), ret);
}

void runner_forget_check(struct runner *r, const char *node)
{
	(void)json_object_del(r->memory->answers, runner_text(r, "check-stop %s", node));
}

enum step_result runner_pass(struct runner *r, json_t **ret)
{
	return call(r, OPERATION_PASS, "pass", json_object(), ret);
}

/* ---- tools ---- */

static json_t *tool_request(const struct runner *r, const struct tool_run *run)
{
	if (!r->resource)
		return ju_pack("{ss,ss,ss}", "op", "roll_task", "node", run->node, "tool_input", run->input);
	return ju_pack("{ss,ss,ss,ss*,s[s],si}", "op", "resource_tool", "rs", r->resource, "tool", run->tool,
		       "tool_input", run->input, "nodes", run->node, "seconds", TOOL_S);
}

static const char *tool_key(struct runner *r, const struct tool_run *run)
{
	return runner_text(r, "%s %s %s", run->tool, run->node, run->name ?: "");
}

enum step_result runner_tool_text(struct runner *r, const struct tool_run *run, const char **ret)
{
	json_t *json = NULL;
	enum step_result result = call(r, OPERATION_REQUEST, tool_key(r, run), tool_request(r, run), &json);
	_cleanup_shape_ const struct request_reply *reply = request_reply_read(json);
	const struct tool_result *ran = FIND(reply->tool_output, node, run->node);

	if (result != STEP_DONE)
		return result;
	if (!ran || !ran->ok)
		return refuse(r, SCHA_ERR_STATE,
			      runner_text(r, "on %s: %s", run->node,
					  ran ? ran->output : "the node is not a member of the cluster now"));
	*ret = runner_text(r, "%s", ran->output);
	return STEP_DONE;
}

enum step_result runner_tool(struct runner *r, const struct tool_run *run, const json_t **ret)
{
	const char *text = "";
	enum step_result result = runner_tool_text(r, run, &text);
	json_t *answer = ju_obj(r->memory->answers, tool_key(r, run));

	if (result != STEP_DONE)
		return result;
	if (!json_object_get(answer, "output"))
		ju_set_new(answer, "output", json_loads(text, 0, NULL) ?: json_null());
	if (ret)
		*ret = ju_obj(answer, "output");
	return STEP_DONE;
}

bool runner_has_run(struct runner *r, const struct tool_run *run)
{
	return json_object_get(r->memory->answers, tool_key(r, run));
}

void runner_forget(struct runner *r, const struct tool_run *run)
{
	(void)json_object_del(r->memory->answers, tool_key(r, run));
}
