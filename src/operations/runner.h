/* What a step can see and do.  Pure, and private to this folder.
 *
 * A step is called again and again from its beginning.  The first call of runner_request() makes the effect,
 * and returns STEP_WAITS; later calls return its result. */
#pragma once
#include "operations/databases/view.h"
#include "operations/operation.h"
#include "scha_err.h"

#define ABSENCE_MS 60000 /* a step waits so long for a node or a primary before it gives up, or says so */

struct runner {
	const struct operation_scene *scene;
	struct operation_memory *memory;
	struct operation_effect *effect;
	const struct operation_status *stored;
	const struct operation_kind *kind;
	const char *resource;		     /* whose tools it runs; NULL: those of the roll */
	struct database_view db;	     /* if that is its subject */
	const struct operation_focus *focus; /* as the turn has begun */

	/* The record as it is to be.  A step changes only the facts and the progress. */
	const struct operation_step *step;
	const char *state;
	struct operation_work work;
	void *facts; /* use RUNNER_FACTS() */

	struct {
		int64_t code;
		const char *text;
		bool is_refusal; /* of a request or a tool */
	} failure;
	struct strlist texts;
	json_t *objects;
};

/* The facts as a struct TYPE.  That must be the type of this kind. */
#define RUNNER_FACTS(r, type) (assert((r)->kind->facts == &type##_shape), (struct type *)(r)->facts)

/* What the operations of one sort of subject have in common. */
struct subject_class {
	const struct operation_kind *const *kinds; /* ends with NULL */
	bool (*look)(struct runner *r); /* begins each turn; false: the subject is gone.  May be NULL */
};
extern const struct subject_class database_class, service_class, node_class, cluster_class;

/* ---- runner.c ---- */

bool runner_undoes(const struct runner *r);
const char *runner_text(struct runner *r, const char *fmt, ...)
	_printf_(2, 3);			 /* lives as long as the turn */
json_t *runner_object(struct runner *r); /* an empty one; the same */

/* A step says each text once, however often it is called. */
void runner_add_line(struct runner *r, const char *tone, const char *text);
void runner_say(struct runner *r, const char *fmt, ...) _printf_(2, 3);
void runner_note(struct runner *r, const char *fmt, ...) _printf_(2, 3);
enum step_result runner_fail(struct runner *r, int64_t code, const char *fmt, ...) _printf_(3, 4);
enum step_result runner_only_warn(struct runner *r,
				  enum step_result result); /* makes a warning of a failure */

enum step_result runner_await(const struct runner *r, bool condition);
/* Has the condition of this name been true at each call for so long? */
bool runner_lasts(struct runner *r, const char *name, bool condition, int64_t ms);
/* True for REBOOT_MS after an operation is resumed: after a power cut, other nodes may still be booting. */
bool nodes_may_boot(const struct runner *r);
/* True at the first call, and then once in each period. */
bool runner_is_due(struct runner *r, const char *name, int64_t period_ms);

/* These take the request.  cmd: the same as a command, for the history; may be NULL. */
enum step_result runner_request(struct runner *r, json_t *request, const char *cmd);
/* Also shows the command to the user. */
enum step_result runner_command(struct runner *r, json_t *request, const char *fmt, ...) _printf_(3, 4);
/* Fails with SCHA_ERR_TIMEOUT if the answer takes longer than limit_ms, unless that is 0. */
enum step_result runner_request_within(struct runner *r, json_t *request, int64_t limit_ms);
bool runner_has_answer(struct runner *r, const json_t *request);
json_t *runner_reply(struct runner *r, const json_t *request); /* borrowed; may be NULL */
void runner_forget_answer(struct runner *r, const json_t *request);
/* For a request whose answer does not count.  It is sent whenever this is called. */
enum step_result runner_try(struct runner *r, json_t *request);
/* Changes a resource.  Takes the properties: {NAME: VALUE}. */
enum step_result runner_set(struct runner *r, const char *resource, json_t *properties, bool is_shown);
/* *ret: an ExplainReply; borrowed. */
enum step_result runner_explain(struct runner *r, const char *group, json_t **ret);
/* *ret: a StopVerdict; borrowed. */
enum step_result runner_check_stop(struct runner *r, const char *node, json_t **ret);
void runner_forget_check(struct runner *r, const char *node);
/* *ret: a PassAnswer; borrowed. */
enum step_result runner_pass(struct runner *r, json_t **ret);

struct tool_run {
	const char *tool, *node;
	const char *name; /* tells it from other runs of that tool on that node in this step */
	const char *input;
};
/* *ret (may be NULL): its output, or NULL if that is no JSON; borrowed. */
enum step_result runner_tool(struct runner *r, const struct tool_run *run, const json_t **ret);
/* The same for a tool that writes for people.  *ret lives as long as the turn. */
enum step_result runner_tool_text(struct runner *r, const struct tool_run *run, const char **ret);
bool runner_has_run(struct runner *r, const struct tool_run *run);
void runner_forget(struct runner *r, const struct tool_run *run); /* it runs anew at the next call */
const char *runner_dump(struct runner *r, json_t *json /* taken */);
