/* What a step can see and do.  Pure, and private to this folder.
 *
 * A step is called again and again from its beginning.  The first call of runner_request() makes the effect,
 * and returns STEP_WAITS; later calls return its result. */
#pragma once
#include "databases/operations/operation.h"
#include "scha_err.h"

#define ABSENCE_MS 60000 /* a step waits so long for a node or a primary before it gives up, or says so */

struct runner {
	const struct operation_scene *scene;
	struct operation_memory *memory;
	struct operation_effect *effect;
	const struct operation_status *stored;
	const struct operation_kind *kind;
	struct database_view db;

	/* The record as it is to be.  A step changes only the facts and the progress. */
	const struct operation_step *step;
	const char *state;
	struct operation_work work;
	struct operation_facts *facts;

	struct {
		int64_t code;
		const char *text;
		bool is_refusal; /* of a request or a tool */
	} failure;
	struct strlist texts;
	json_t *objects;
};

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
/* True at the first call, and then once in each period. */
bool runner_is_due(struct runner *r, const char *name, int64_t period_ms);

/* These take the request.  cmd: the same as a command, for the history; may be NULL. */
enum step_result runner_request(struct runner *r, json_t *request, const char *cmd);
/* Also shows the command to the user. */
enum step_result runner_command(struct runner *r, json_t *request, const char *fmt, ...) _printf_(3, 4);
/* For a request whose answer does not count.  It is sent whenever this is called. */
enum step_result runner_try(struct runner *r, json_t *request);
/* Changes a resource.  Takes the properties: {NAME: VALUE}. */
enum step_result runner_set(struct runner *r, const char *resource, json_t *properties, bool is_shown);
enum step_result runner_best_replica(struct runner *r, const char **ret);
/* *ret: a StopVerdict; borrowed. */
enum step_result runner_check_stop(struct runner *r, const char *node, json_t **ret);
void runner_forget_check(struct runner *r, const char *node);

struct tool_run {
	const char *tool, *node;
	const char *name; /* tells it from other runs of that tool on that node in this step */
	const char *input;
};
/* *ret (may be NULL): its output, or NULL if that is no JSON; borrowed. */
enum step_result runner_tool(struct runner *r, const struct tool_run *run, const json_t **ret);
bool runner_has_run(struct runner *r, const struct tool_run *run);
void runner_forget(struct runner *r, const struct tool_run *run); /* it runs anew at the next call */
const char *runner_dump(struct runner *r, json_t *json /* taken */);

/* ---- groups.c: as the subcommands of clresourcegroup ---- */

bool group_has_node(const struct runner *r, const char *group, const char *node);
bool group_is_on(const struct runner *r, const char *group, const char *node);
enum step_result group_bring_online(struct runner *r, const char *group);
enum step_result group_take_offline(struct runner *r, const char *group, bool is_shown);
enum step_result group_set_online(struct runner *r, const char *group, const char *node, bool online);
enum step_result group_act_on(struct runner *r, const char *verb, const char *group,
			      const char *node); /* switch, restart */
enum step_result group_set_node(struct runner *r, const char *group, const char *node, bool is_listed);
enum step_result group_delete(struct runner *r, const char *group);
/* Asks for an election, and waits until there is a primary.  winner: NULL, or the node with the wanted data;
 * once it has answered, the commits of the other nodes are given up. */
enum step_result elect_primary(struct runner *r, const char *winner);
enum step_result elect_first_primary(struct runner *r);

/* ---- waits.c; each fails if an instance stays faulted ---- */

/* True for REBOOT_MS after an operation is resumed: after a power cut, other nodes may still be booting. */
bool nodes_may_boot(const struct runner *r);
bool instance_is_in_service(const struct database_view *db, const char *node,
			    const struct instance_report *report);
step_fn await_primary;
step_fn await_replicas;	  /* until each instance that runs is the primary or a replica */
step_fn await_protection; /* the same, and until a replica could take over */
step_fn await_node;	  /* the same for the node of the facts */
step_fn await_data;	  /* until that node can answer in an election */

/* ---- backup_steps.c ---- */

/* A task of the archiver.  Takes the request. */
enum step_result backup_task(struct runner *r, const char *node, const char *task, json_t *request);
const char *backup_task_id(struct runner *r); /* the same whenever this step runs */
step_fn backup_flush;			      /* archives the last commits; a failure is only a warning */
step_fn backup_if_needed;
step_fn backup_offer; /* lets the peer have the repository, if it names the same one */

/* ---- create.c ---- */

bool create_was_elected(const struct runner *r);
step_fn create_start, create_end_adoption;

/* ---- restart.c ---- */

void warn_of_loss(struct runner *r, const char *by); /* of what the log does not carry */
step_fn restart_where_needed;			     /* the replicas, one by one */
step_fn restart_choose_primary, restart_primary, restart_await_all;
bool restart_has_new_primary(const struct runner *r);

/* ---- roll.c ---- */

const char *roll_doing(struct runner *r);
bool roll_is_pending(const struct runner *r, const char *node);

/* ---- roll_waits.c; each fails if a fault lasts ---- */

#define ROLL_ABSENCE_MS 1800000 /* a roll waits so long for a node that is down */

step_fn roll_take_baseline; /* notes in the facts what is wrong already; the other waits excuse that */
step_fn roll_await_whole;   /* all nodes are members, all groups serve, and all replicas have caught up */
step_fn roll_await_node;    /* the node of the facts is a member */
step_fn roll_await_empty;   /* the services are whole, and the node of the facts has no group */
step_fn roll_await_work;    /* the jobs and backups that run on it have ended */
step_fn roll_await_proof;   /* the groups that would have no unchanged node without it have been well for a while */
step_fn roll_await_fit;	    /* cluster check finds nothing new on the node of the facts */
