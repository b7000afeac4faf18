/* Makes the cluster equal to an export, for "cluster apply --exact" and "cluster restore".
 *
 * The work is a list of stages (converge.c).  Each compares the wanted tables with the present ones, and
 * takes the steps that an administrator would take.  The list runs twice: first it only plans and checks,
 * then it acts.  The second run is a *pass*, and can be repeated after an interruption.
 *
 * A pass that changes only types and groups is one request.  Any other one is the step of an operation, and
 * runs on the president (converge_operation.c).  The command runs it only if the file is too large for a
 * record. */
#pragma once
#include "cmd/common/objects.h"
#include "cmd/config/export_file.h"
#include "cmd/config/submit.h"

#define OPT_PRUNE '6'
#define OPT_FORCE 'F'

int cluster_apply_exact(const struct cmdline *line);
int cluster_restore(const struct cmdline *line);
int converge_pass(const char *serial); /* see ARG_PASS; returns the exit code for the shell */

/* ---- between the stages ---- */

struct converge {
	const struct cmdline *line;
	const struct export_file *file;
	bool exact; /* removes what the file lacks, and goes back after the first failure; else it goes on */
	bool keeps_maintenance;	   /* see converge_keeps() */
	bool planning;		   /* no step is taken */
	json_t *now, *generations; /* the present tables */
	json_t *wanted;	      /* the types and groups of the file, written as the cluster would write them */
	json_t *changes;      /* the plan: {TABLE: {key: [old, new]}, or null for a removal} */
	struct strlist steps; /* the plan: what more than a table is changed, in words */
	struct strlist failures;	 /* what could not be done, in words */
	struct strlist restart;		 /* the tables of groups that failed starts have left offline */
	const char *outcome;		 /* see struct submission */
	bool took_steps, changed_groups; /* this run has changed the cluster itself; its types or groups */
	bool changes_cluster;		 /* the plan has more than types and groups */
	bool devices_change;		 /* so no Validate method can run before the first steps */
	int code;			 /* of the first failure */
};

/* The infrastructure table of the file (NULL: it has none), and the present one. */
static inline const json_t *file_cluster(const struct converge *c)
{
	return ju_obj(c->file->tables, INFRASTRUCTURE);
}

static inline const json_t *present_cluster(const struct converge *c)
{
	return ju_obj(c->now, INFRASTRUCTURE);
}

void converge_done(struct converge *c);
/* Runs all stages. */
void converge_run(struct converge *c, bool planning);
/* After a failure.  Both print what is left.  tables: those before the first step; they are changed.  Returns
 * the exit code of the way back. */
void converge_tell_unchanged(const struct converge *c);
int converge_go_back(struct converge *failed, json_t *tables);

bool converge_stopped(const struct converge *c);
/* Reads the present tables again. */
void converge_refresh(struct converge *c);
/* Plans or sends a request, which is taken.  False: it has failed. */
bool converge_step(struct converge *c, json_t *request, const char *what_fmt, ...) _printf_(3, 4);
/* Notes a failure whose reason was printed. */
void converge_failed(struct converge *c, int code, const char *what);
/* Prints "Failed to WHAT - REASON", and notes it. */
void converge_refuse(struct converge *c, int code, const char *what, const char *reason_fmt, ...)
	_printf_(4, 5);

/* An object is in maintenance, and the file says that it is not.  True: it stays so, and the user is told.
 * state: "on standby"; cure: the command that ends it, without the name. */
bool converge_keeps(const struct converge *c, const char *name, const char *state, const char *cure);

/* converge_operation.c.  The first one returns the exit code. */
int converge_await_earlier(const struct cmdline *line);
bool converge_needs_operation(const struct converge *c);
/* Takes the place of the pass, and of the way back.  False: it has not begun, or was not seen to end. */
bool converge_by_operation(struct converge *c, bool *ret_changed);
/* converge_cluster.c */
/* The request that sets the properties, if they have a new fence password; else NULL.  Caller decrefs. */
json_t *converge_new_passwords(const struct converge *c);
void converge_nodes(struct converge *c);
void converge_settings(struct converge *c);
void converge_policy(struct converge *c);
void converge_remove_containers(struct converge *c);
/* converge_devices.c */
/* A request of several commits stops if the president dies together with its sender.  This finishes or
 * removes what it has left.  earlier: {TABLE: {key: anything}}, what earlier passes have changed. */
void converge_leftovers(struct converge *c, const json_t *earlier);
void converge_disks(struct converge *c);
void converge_quorum(struct converge *c);
void converge_remove_disks(struct converge *c);
/* converge_wanted.c: sets c->wanted */
void converge_wanted(struct converge *c);
/* converge_groups.c */
void converge_groups(struct converge *c);
