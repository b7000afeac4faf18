/* The requests that change a service, one after the other.  Pure.  Before each of them the record gets the
 * request that takes it back.  That one touches only what the edit has touched. */
#include "operations/services/steps.h"

static const struct group_status *device_group_with(const struct runner *r, const char *resource)
{
	FOR_ALL(group, r->scene->status->device_groups)
		if (FIND(group->resources, name, resource))
			return group;
	return NULL;
}

static bool exists(const struct runner *r, const struct change_step *step)
{
	const struct status_reply *status = r->scene->status;

	if (text_after(step->op, "resource_"))
		return service_config(r, step->rs)->json || device_group_with(r, step->rs);
	return FIND(status->groups, name, step->rg) || FIND(status->device_groups, name, step->rg);
}

/* A request is whole or absent, so one step that shows is proof.  Other requests can be repeated. */
static bool has_taken_effect(const struct runner *r, const struct change_step *request)
{
	FOR_EACH_READ(change_step, step, request->steps)
		if (text_has_word("resource_add group_add resource_remove group_remove", " ", step->op))
			return exists(r, step) == text_ends_with(step->op, "_add");
	return false;
}

/* ---- the way back ---- */

/* key: "NAME" or "NAME{NODE}". */
static const char *resource_value(const struct resource_config *resource, const char *key)
{
	_cleanup_free_ char *name = xstrndup(key, strcspn(key, "{"));
	const char *rest = text_after(key + strlen(name), "{") ?: "";
	_cleanup_free_ char *node = xstrndup(rest, strcspn(rest, "}"));

	FOR_ALL(property, resource->properties)
		if (strieq(property->name, name))
			return ju_str(property->values, node, property->value);
	return "";
}

static const char *group_value(const struct group_config *group, const char *key)
{
	const char *name;
	json_t *value;

	json_object_foreach(group->properties, name, value)
		if (strieq(name, key))
			return json_string_value(value);
	return "";
}

/* The values that a change of properties replaces; NULL: there are none. */
static json_t *old_values(const struct runner *r, const struct change_step *step, json_t *changed)
{
	const struct group_config *group = FIND(r->scene->config->groups, name, step->rg) ?: &no_group_config;
	json_t *old = changed ? json_object() : NULL, *value;
	const char *key;

	json_object_foreach(changed, key, value)
		ju_set_str(old, key,
			   *step->rs ? resource_value(service_config(r, step->rs), key)
				     : group_value(group, key));
	return old;
}

/* NULL: the step needs none. */
static json_t *opposite_of(const struct runner *r, const struct change_step *step)
{
	bool is_change = streq(step->op, "resource_change") || streq(step->op, "group_change");

	if (streq(step->op, "resource_add"))
		return ju_pack("{ss,ss}", "op", "resource_remove", "rs", step->rs);
	if (streq(step->op, "group_add"))
		return ju_pack("{ss,ss}", "op", "group_remove", "rg", step->rg);
	if (streq(step->op, "resource_enable") || streq(step->op, "resource_disable"))
		return change_step_json(&(struct change_step){
			.op = streq(step->op, "resource_enable") ? "resource_disable" : "resource_enable",
			.names = step->names });
	if (!is_change || !exists(r, step))
		return NULL;
	_cleanup_json_ json_t *props = old_values(r, step, step->props),
			      *ext = old_values(r, step, step->ext), *any = old_values(r, step, step->any);

	return change_step_json(&(struct change_step){ .op = step->op,
						       .rs = step->has.rs ? step->rs : NULL,
						       .rg = step->has.rg ? step->rg : NULL,
						       .props = props,
						       .ext = ext,
						       .any = any,
						       .running = step->running });
}

/* Without Validate, because these settings have worked. */
static json_t *way_back(const struct runner *r, const struct change_step *request)
{
	json_t *steps = json_array();
	bool removes = false, validates = false;

	FOR_EACH_READ(change_step, step, request->steps) {
		(void)json_array_insert_new(steps, 0, opposite_of(r, step)); /* fails for NULL */
		removes |= streq(step->op, "resource_add") || streq(step->op, "group_add");
		validates |= text_ends_with(step->op, "_change");
	}
	return ju_pack("{ss,so,sb,sb}", "op", "config_change", "steps", steps, "stop", removes, "force",
		       validates);
}

/* ---- the steps ---- */

/* The cluster holds a change back during a start. */
static enum step_result await_no_start(struct runner *r, const struct change_step *request)
{
	_cleanup_shape_ const struct change_step *first = change_step_read(json_array_get(request->steps, 0));

	if (!request->steps || streq(first->op, "resource_enable"))
		return STEP_DONE;
	return facts(r)->ends_start ? service_end_start(r) : service_await_no_start(r);
}

/* *ret_part: a start or a stop that has failed after the change; its code is 0 if there is none. */
static enum step_result send(struct runner *r, json_t *json, int64_t limit_ms, struct part_result *ret_part)
{
	_cleanup_shape_ const struct change_step *request = change_step_read(json);
	enum step_result result;

	*ret_part = (struct part_result){ 0 };
	if (!runner_has_answer(r, json)) {
		if (r->scene->status->has.open_change && r->memory->is_resumed)
			return STEP_WAITS; /* it may be the one that the last runner has sent */
		if (has_taken_effect(r, request) || (request->steps && !json_array_size(request->steps)))
			return STEP_DONE;
		result = await_no_start(r, request);
		if (result != STEP_DONE)
			return result;
	}
	result = runner_request_within(r, json_incref(json), limit_ms);
	if (result == STEP_FAILED && r->failure.code != SCHA_ERR_TIMEOUT && r->memory->is_resumed &&
	    has_taken_effect(r, request))
		return STEP_DONE; /* the request of the last runner was still on its way */
	_cleanup_shape_ const struct request_reply *reply = request_reply_read(runner_reply(r, json));

	FOR_ALL(part, reply->results)
		if (part->code && !ret_part->code)
			*ret_part = (struct part_result){ .code = part->code,
							  .message = runner_text(r, "%s", part->message) };
	if (result == STEP_FAILED && ret_part->code)
		r->failure.text = ret_part->message;
	return result;
}

static void tell_warnings(struct runner *r, const json_t *request)
{
	_cleanup_shape_ const struct request_reply *reply = request_reply_read(runner_reply(r, request));

	FOR_ALL(part, reply->results)
		if (!part->code)
			runner_note(r, "%s", part->message);
}

/* The request of a tool succeeds, even if the tool fails. */
static enum step_result judge_tools(struct runner *r, const json_t *request)
{
	_cleanup_shape_ const struct request_reply *reply = request_reply_read(runner_reply(r, request));
	_cleanup_shape_ const struct change_step *step = change_step_read(request);

	if (!streq(step->op, "resource_tool"))
		return STEP_DONE;
	FOR_ALL(node, step->nodes) {
		const struct tool_result *ran = FIND(reply->tool_output, node, node);

		if (!ran || !ran->ok)
			return runner_fail(r, SCHA_ERR_STATE, "on %s: %s", node,
					   ran ? ran->output
					       : "the node is not a member of the cluster now; boot it, and "
						 "repeat the command");
		if (*ran->output)
			runner_note(r, "%s: %s", node, ran->output);
	}
	return STEP_DONE;
}

static json_t *own_copy(struct runner *r, const json_t *array)
{
	json_t *holder = runner_object(r);

	ju_set_new(holder, "array", json_copy((json_t *)array) ?: json_array());
	return ju_arr(holder, "array");
}

static void keep_what_is_prepared(struct change_facts *f)
{
	for (int64_t i = 0; i <= f->done; i++) {
		_cleanup_shape_ const struct service_edit *edit =
			service_edit_read(json_array_get(f->edits, (size_t)i));

		if (edit->prepares)
			(void)json_array_set_new(f->back, (size_t)i, ju_pack("{s[]}", "steps"));
	}
}

static enum step_result make(struct runner *r, const struct service_edit *edit)
{
	struct change_facts *f = facts(r);
	_cleanup_shape_ const struct change_step *request = change_step_read(edit->request);
	struct part_result part;
	enum step_result result;

	if ((int64_t)json_array_size(f->back) == f->done) {
		if (has_taken_effect(r, request))
			return runner_fail(r, SCHA_ERR_STATE, "another command has changed it meanwhile");
		ju_push(f->back, way_back(r, request));
	}
	result = send(r, edit->request, edit->starts ? f->limit_ms : 0, &part);
	result = result ?: judge_tools(r, edit->request);
	if (result == STEP_DONE && !edit->was_checked)
		tell_warnings(r, edit->request);
	if (result == STEP_FAILED &&
	    ((edit->starts && !request->steps) || (f->limit_ms && r->failure.code == SCHA_ERR_TIMEOUT)))
		return blame_service(r, "", result);
	if (result == STEP_FAILED && !r->memory->is_resumed)
		(void)json_array_remove(f->back, (size_t)f->done); /* it was refused */
	if (result != STEP_DONE || !part.code)
		return result;
	return edit->starts ? note_fault(r, "", part.code, part.message)
			    : runner_fail(r, part.code, "%s", part.message);
}

enum step_result edits_make(struct runner *r)
{
	struct change_facts *f = facts(r);

	f->back = own_copy(r, f->back);
	for (; (size_t)f->done < json_array_size(f->edits); f->done++) {
		_cleanup_shape_ const struct service_edit *edit =
			service_edit_read(json_array_get(f->edits, (size_t)f->done));
		enum step_result result = make(r, edit);

		if (result != STEP_DONE || *f->fault)
			return result;
		if (edit->lasts)
			keep_what_is_prepared(f);
	}
	return STEP_DONE;
}

enum step_result edits_take_back(struct runner *r)
{
	struct change_facts *f = facts(r);

	f->back = own_copy(r, f->back);
	for (size_t n; (n = json_array_size(f->back)); (void)json_array_remove(f->back, n - 1)) {
		struct part_result part;
		enum step_result result = send(r, json_array_get(f->back, n - 1), 0, &part);

		if (result != STEP_DONE)
			return result;
	}
	return STEP_DONE;
}
