/* What the kinds of this folder have in common.  Pure. */
#pragma once
#include "operations/databases/kinds.h"
#include "operations/runner.h"

/* ---- groups.c: as the subcommands of clresourcegroup ---- */

bool group_has_node(const struct runner *r, const char *group, const char *node);
bool group_is_on(const struct runner *r, const char *group, const char *node);
enum step_result group_bring_online(struct runner *r, const char *group);
enum step_result group_ask_online(struct runner *r, const char *group); /* once; also for the role */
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

step_fn await_primary;
step_fn await_replicas;	  /* until each instance that runs is the primary or a replica */
step_fn await_protection; /* the same, and until a replica could take over */
step_fn await_node;	  /* the same for the node in focus */
step_fn await_data;	  /* until that node can answer in an election */
enum step_result await_instance(struct runner *r, const char *node); /* as await_node() */

/* ---- backup_steps.c ---- */

/* A task of the archiver.  Takes the request. */
enum step_result backup_task(struct runner *r, const char *node, const char *task, json_t *request);
const char *backup_task_id(struct runner *r); /* the same whenever this step runs */
step_fn backup_flush;			      /* archives the last commits; a failure is only a warning */
step_fn backup_if_needed;
step_fn backup_offer; /* lets the peer have the repository, if it names the same one */

/* ---- subject.c ---- */

enum step_result runner_best_replica(struct runner *r, const char **ret);

/* ---- create.c ---- */

bool create_was_elected(const struct runner *r);
step_fn create_configure, create_remove_groups, create_start, create_end_adoption;

/* ---- restart.c ---- */

step_fn check_switch;	      /* fails if a switch would lose what the user wants to keep */
step_fn restart_where_needed; /* restarts each replica that has pending settings, in turn */
step_fn restart_choose_primary, restart_primary, restart_await_all;
bool restart_has_new_primary(const struct runner *r);
