/* Walks through the steps of an operation.  Pure.
 *
 *     running --> done
 *      |  ^ `---> failed       past the point of no return
 *      v  |
 *     undoing --> undone       back to running if the operation has taken effect after all
 *          `----> failed */
#include "operations/operation.h"

#include "operations/runner.h"

#define LOOK_MS	    100
#define LOOK_MAX_MS 1000
#define HURRY	    4 /* times as often, while clients wait */
#define RETRY_MS    1000
#define RETRIES	    5

static const struct subject_class *class_of(const struct operation_status *operation)
{
	static const struct subject_class *const classes[] = {
		[SUBJECT_DATABASE] = &database_class,
		[SUBJECT_SERVICE] = &service_class,
		[SUBJECT_NODE] = &node_class,
		[SUBJECT_CLUSTER] = &cluster_class,
	};

	return classes[operation_subject(operation).sort];
}

const struct operation_kind *operation_kind_find(const struct operation_status *operation)
{
	const struct operation_kind *const *kind = class_of(operation)->kinds;

	while (*kind && !streq((*kind)->name, operation->kind))
		kind++;
	return *kind;
}

const struct operation_step *operation_step_find(const struct operation_status *operation)
{
	const struct operation_kind *kind = operation_kind_find(operation);

	for (const struct operation_step *step = kind ? kind->steps : NULL; step && step->name; step++)
		if (!*operation->step || streq(step->name, operation->step))
			return step;
	return NULL;
}

/* ---- the record ---- */

static char *work_text(const struct operation_work *work)
{
	struct operation_work copy = *work;
	_cleanup_json_ json_t *json = NULL;

	copy.json = NULL; /* so that changed members count */
	json = operation_work_json(&copy);
	return ju_dump(json);
}

json_t *operation_begin_request(const struct operation_kind *kind, const char *subject,
				const struct operation_work *work, const struct operation_status *last)
{
	_cleanup_free_ char *text = work_text(work);

	return ju_pack("{ss,ss,ss,ss,sI}", "op", "operation_begin", "rs", subject, "kind", kind->name, "work",
		       text, "base", (json_int_t)last->serial);
}

const struct operation_work *operation_work_get(const json_t *table, const char *subject)
{
	_cleanup_json_ json_t *json = json_loads(operation_table_work(table, subject), 0, NULL);

	return operation_work_read(json);
}

/* The record is written first.  The next turn then comes to the same effect again. */
static void write_if_changed(struct runner *r)
{
	_cleanup_free_ char *work = work_text(&r->work);
	const struct operation_status *stored = r->stored;
	const char *doing = r->kind->doing ? r->kind->doing(r) : r->step->doing;
	bool has_had_effect = r->work.is_final || r->kind->has_work_left;

	if (streq(r->state, stored->state) && streq(r->step->name, stored->step) &&
	    streq(work, operation_table_work(r->scene->table, stored->database)))
		return;
	operation_effect_done(r->effect);
	r->effect->kind = OPERATION_WRITE;
	r->effect->request = ju_pack("{ss,ss,sI,ss,s{ss,ss,ss,ss*,ss*}}", "op", "operation_write", "rs",
				     stored->database, "base", (json_int_t)stored->serial, "work", work,
				     "data", "state", r->state, "step", r->step->name, "doing", doing,
				     "pending", r->kind->pending ? r->kind->pending(r) : NULL, "untold",
				     has_had_effect && r->kind->is_unrepeatable ? r->work.goal
				     : r->kind->creates				? ""
										: NULL);
}

/* ---- the memory ---- */

void operation_memory_done(struct operation_memory *memory)
{
	json_decref(TAKE_PTR(memory->answers));
	json_decref(TAKE_PTR(memory->times));
}

void operation_effect_done(struct operation_effect *effect)
{
	json_decref(TAKE_PTR(effect->request));
	free(TAKE_PTR(effect->cmd));
	free(TAKE_PTR(effect->key));
}

void operation_answered(struct operation_memory *memory, const struct operation_effect *effect, int64_t code,
			const char *text, const json_t *reply)
{
	ju_set_new(memory->answers, effect->key,
		   ju_pack("{sI,ss,sO*}", "code", (json_int_t)code, "text", text, "reply", reply));
}

/* A node that comes or goes makes all answers void.  The step then begins anew, as after the loss of its
 * runner. */
static void refresh_memory(struct runner *r)
{
	struct operation_memory *m = r->memory;
	bool is_new = !m->step;
	unsigned members = 0;

	FOR_ALL(node, r->scene->status->nodes)
		members += node->member; /* a joining node becomes a member without a new epoch */
	if (m->step == r->step && m->undoes == runner_undoes(r) && m->epoch == r->scene->status->epoch &&
	    m->members == members)
		return;
	operation_memory_done(m);
	*m = (struct operation_memory){ .answers = json_object(),
					.times = json_object(),
					.step = r->step,
					.undoes = runner_undoes(r),
					.is_resumed = is_new ? *r->stored->step != '\0' : m->is_resumed,
					.epoch = r->scene->status->epoch,
					.members = members,
					.acted_ms = r->scene->now_ms,
					.began_ms = is_new ? r->scene->now_ms : m->began_ms };
}

/* ---- one turn ---- */

static void pass_point_of_no_return(struct runner *r)
{
	if (r->work.is_final || !r->kind->has_taken_effect || !r->kind->has_taken_effect(r))
		return;
	if (runner_undoes(r) && !r->stored->is_abandoned)
		runner_note(r, "The %s has taken effect after all, so it is finished", r->kind->name);
	r->state = OPERATION_RUNNING;
	r->work.code = 0;
	while (!r->step->is_final)
		r->step++;
	r->work.is_final = true;
}

static enum step_result run_step(struct runner *r)
{
	const struct operation_step *step = r->step;

	if (runner_undoes(r))
		return step->undo ? step->undo(r) : STEP_DONE;
	if (*r->stored->cancelled_by && !r->work.is_final)
		return runner_fail(r, SCHA_ERR_STATE, "%s has cancelled it", r->stored->cancelled_by);
	r->work.is_final |= step->is_final;
	return step->is_done && step->is_done(r) ? STEP_DONE : step->act(r);
}

static void leave_step(struct runner *r)
{
	const struct operation_kind *kind = r->kind;
	bool is_last = !r->step[1].name;

	r->work.progress = "";
	if (runner_undoes(r) && r->step == kind->steps) {
		r->state = OPERATION_UNDONE;
	} else if (runner_undoes(r)) {
		r->step--;
	} else if (kind->has_work_left ? !kind->has_work_left(r) : is_last) {
		r->state = OPERATION_DONE;
	} else {
		r->step = is_last ? kind->steps : r->step + 1;
		r->work.is_final &= !is_last;
	}
}

static bool retry(struct runner *r)
{
	struct operation_memory *m = r->memory;

	if (!r->failure.is_refusal || !(r->step->insists || runner_undoes(r)) || m->retries == RETRIES)
		return false;
	m->retries++;
	m->retry_ms = r->scene->now_ms + RETRY_MS;
	(void)json_object_clear(m->answers);
	return true;
}

static void give_up(struct runner *r, bool can_undo)
{
	if (*r->failure.text) /* else the step has said it */
		runner_add_line(r, TONE_ERROR, r->failure.text);
	if (r->kind->tell_stop)
		r->kind->tell_stop(r);
	r->work.code = r->work.code ?: r->failure.code;
	r->state = can_undo ? OPERATION_UNDOING : OPERATION_FAILED;
}

static void walk(struct runner *r)
{
	const struct subject_class *class = class_of(r->stored);

	while (streq(r->state, OPERATION_RUNNING) || runner_undoes(r)) {
		enum step_result result;

		if (class->look && !class->look(r) && !(runner_undoes(r) && r->kind->creates)) {
			(void)runner_fail(r, SCHA_ERR_RSRC, "the %s was removed",
					  operation_subject(r->stored).noun);
			give_up(r, false);
			return;
		}
		pass_point_of_no_return(r);
		refresh_memory(r);
		result = r->scene->now_ms < r->memory->retry_ms ? STEP_WAITS : run_step(r);
		if (result == STEP_WAITS || (result == STEP_FAILED && retry(r)))
			return;
		if (result == STEP_FAILED)
			give_up(r, !r->work.is_final && !runner_undoes(r) && !r->scene->only_prints);
		else
			leave_step(r);
	}
}

/* The steps change a copy of the facts.  Its first member, the JSON, is cleared so that changed members
 * count. */
static void take_turn(struct runner *r)
{
	const struct shape_info *type = r->kind->facts;
	_cleanup_shape_ const void *stored = type ? shape_read(type, r->work.facts) : NULL;
	_cleanup_free_ json_t **copy = type ? memcpy(xcalloc(1, type->size), stored, type->size) : NULL;
	_cleanup_json_ json_t *changed = NULL;

	if (copy)
		*copy = NULL;
	r->facts = (void *)copy;
	walk(r);
	changed = type ? shape_write(type, (void *)copy) : NULL;
	r->work.facts = changed;
	write_if_changed(r);
}

/* Until all members of a new cluster have joined, its groups look as if somebody had switched them off. */
static bool is_forming(const struct status_reply *status)
{
	bool has_started_group = false;

	FOR_ALL(group, status->groups)
		has_started_group |= !group->admin_offline || group->moved_at;
	return !has_started_group && FIND(status->nodes, state, "JOINING");
}

/* A node that is being stopped sees services go down, and would take that for a failure. */
static bool can_judge(const struct status_reply *status)
{
	return status_is_current(status) && *status->president && !is_forming(status) &&
	       !status_machine(status, status->self)->leaving;
}

int operation_pause_ms(int64_t waited_ms)
{
	return (int)MIN(LOOK_MS + waited_ms / 10, (int64_t)LOOK_MAX_MS);
}

void operation_next(struct operation_memory *memory, const struct operation_scene *scene,
		    struct operation_effect *ret)
{
	_cleanup_shape_ const struct operation_status *stored =
		operation_table_get(scene->table, scene->subject);
	_cleanup_shape_ const struct operation_work *work = operation_work_get(scene->table, scene->subject);
	_cleanup_shape_ const struct operation_focus *focus = operation_focus_read(work->facts);
	_cleanup_json_ json_t *lines = json_copy(work->lines) ?: json_array();
	struct runner r = { .scene = scene,
			    .memory = memory,
			    .effect = ret,
			    .stored = stored,
			    .kind = operation_kind_find(stored),
			    .step = operation_step_find(stored),
			    .state = stored->state,
			    .focus = focus,
			    .work = *work };

	*ret = (struct operation_effect){ operation_is_open(stored) ? OPERATION_PAUSE : OPERATION_ENDED,
					  LOOK_MS };
	if (!operation_is_open(stored) || !r.kind || !r.step || !can_judge(scene->status))
		return;
	r.work.lines = lines;
	take_turn(&r);
	if (ret->request)
		memory->acted_ms = scene->now_ms;
	ret->pause_ms =
		operation_pause_ms(scene->now_ms - memory->acted_ms) / (r.step->stops_clients ? HURRY : 1);
	strlist_done(&r.texts);
	json_decref(r.objects);
}
