/* The parts of change.c.  Pure. */
#pragma once
#include "operations/runner.h"
#include "operations/services/kinds.h"

static inline struct change_facts *facts(const struct runner *r)
{
	return RUNNER_FACTS(r, change_facts);
}

/* ---- instances.c; a missing object is an empty record ---- */

const struct group_status *service_group(const struct runner *r);
const struct resource_status *service_resource(const struct runner *r);
const struct resource_config *service_config(const struct runner *r, const char *resource);
bool service_should_run(const struct runner *r); /* it exists, and nobody has switched it off */
bool instance_is_well(const struct runner *r, const struct resource_on_node *on);
bool service_is_well(const struct runner *r); /* it runs, and each instance that has clients is well */
bool service_starts(const struct runner *r);
const char *service_nodes(struct runner *r); /* where its group is online or starts, with commas */
enum step_result restart_on(struct runner *r, const char *node); /* drained */
step_fn service_bring_online;
step_fn service_start_if_down;	/* after a start that was killed */
step_fn service_begin_start;	/* does not wait for its end */
step_fn service_end_start;	/* takes its group offline */
step_fn service_stop;		/* the same if it runs */
step_fn service_await_no_start; /* on the way back it kills the start, which may be that of a bad version */

/* ---- standbys.c ---- */

const char *clients_node(const struct runner *r);    /* of the front; "": there is none, or it is offline */
bool standbys_await_clients(const struct runner *r); /* one is well, and the address is on no node yet */
/* With a hot standby, only the instances that a change has reached show whether it is good. */
bool instance_is_on_trial(const struct runner *r, const char *node);
/* As service_nodes(), but the standbys come first, and of these the well ones.  Notes the ill ones. */
const char *nodes_in_turn(struct runner *r);
step_fn standbys_start_missing; /* those whose starts have failed; they would have tried the change */
/* Moves the clients away from this node, if another instance is well. */
enum step_result move_clients_from(struct runner *r, const char *node);
/* The instance there has had the clients all the time, and the change has not reached it. */
bool instance_is_untouched(const struct runner *r, const char *node);

/* ---- edits.c ---- */

step_fn edits_make, edits_take_back;

/* ---- files.c ---- */

step_fn files_change, files_take_back;
enum step_result reload_on(struct runner *r, const char *node);

/* ---- proof.c ---- */

/* Notes the first fault of the service, and returns STEP_DONE.  node: "" is any that is not well. */
enum step_result note_fault(struct runner *r, const char *node, int64_t code, const char *text);
/* Does that for the failure of a start or a reload. */
enum step_result blame_service(struct runner *r, const char *node, enum step_result result);
step_fn proof_await;
step_fn proof_quote; /* says what the program has written last */
