/* The only step is a pass (src/cmd/config/converge.h).  A pass sends what still differs, so the next
 * president simply runs it again. */
#include "operations/cluster/apply.h"

#include "operations/runner.h"

/* A node that is about to return, or a change that a new president undoes, would make requests fail. */
static bool is_unsettled(const struct runner *r)
{
	bool lacks_node = false;

	FOR_ALL(node, r->scene->status->nodes)
		lacks_node |= !node->member;
	return r->scene->status->has.open_change || (lacks_node && nodes_may_boot(r));
}

/* The tables are large, and the record stays. */
static void drop_tables(struct runner *r)
{
	struct apply_facts *facts = RUNNER_FACTS(r, apply_facts);

	facts->tables = facts->before = facts->generations = runner_object(r);
}

/* The first failure gives the exit code, so the way back changes no outcome. */
static enum step_result pass(struct runner *r)
{
	_cleanup_shape_ const struct pass_answer *answer = NULL;
	json_t *json = NULL;
	enum step_result result = is_unsettled(r) ? STEP_WAITS : runner_pass(r, &json);

	if (result != STEP_DONE)
		return result;
	answer = pass_answer_read(json);
	if (*answer->errors)
		ju_push(r->work.lines,
			operation_line_json(&(struct operation_line){
				.tone = TONE_AS_IS, .step = r->step->name, .text = answer->errors }));
	if (!runner_undoes(r)) {
		RUNNER_FACTS(r, apply_facts)->outcome = runner_object(r);
		json_object_update(RUNNER_FACTS(r, apply_facts)->outcome, answer->outcome.json);
	}
	if (runner_undoes(r) || !answer->goes_back)
		drop_tables(r);
	return answer->outcome.code ? runner_fail(r, CODE_PLAIN, "%s", "") : STEP_DONE;
}

static enum step_result pass_back(struct runner *r)
{
	return json_object_size(RUNNER_FACTS(r, apply_facts)->before) ? pass(r) : STEP_DONE;
}

static void tell_nothing(struct runner *r)
{
	/* The pass has said what is left. */
}

#define DOING "changing the configuration"

static const struct operation_step apply_steps[] = {
	{ "change", DOING, NULL, pass, pass_back, .insists = true }, { 0 }
};
static const struct operation_step restore_steps[] = {
	{ "change", DOING, NULL, pass, .is_final = true, .insists = true }, { 0 }
};

const struct operation_kind operation_apply = { OPERATION_APPLY, "configure", apply_steps, &apply_facts_shape,
						.tell_stop = tell_nothing };
const struct operation_kind operation_restore_export = { OPERATION_RESTORE_EXPORT, "configure", restore_steps,
							 &apply_facts_shape, .tell_stop = tell_nothing };
