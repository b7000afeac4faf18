/* Runs the methods of this node, and handles their results.  Private to the resource group manager and src/core/ops. */
#pragma once
#include "core/rgm/model.h"

#define OUTPUT_IN_REPORT 400    /* bytes of a failed method's output that the report contains */

void rg_states_changed(struct rgm_rg *rg);
void exec_wake_waiting(struct rgm *rgm, struct core_update *u); /* after events: groups that waited for another one may continue */
/* The agent has restarted rs on `node` itself: restart the resources here that have a restart dependency on it. */
void exec_follow_restart(struct rgm *rgm, struct rgm_rs *rs, uint32_t node, struct core_update *u);
void exec_direct(struct rgm *rgm, struct rgm_rg *rg, enum directive directive, struct core_update *u);
/* Before a restart by an administrator: the group drains, and its resources that depend on this one restart, too. */
void exec_prepare_restart(struct rgm_rs *rs);
void exec_restart(struct rgm *rgm, struct rgm_rs *rs, bool fail_over, struct core_update *u);
void exec_kill(struct rgm_rg *rg, struct core_update *u);
void exec_ignore_failed_start(struct rgm_rs *rs);
void exec_set_proxy_state(struct rgm *rgm, struct rgm_rs *rs, bool online, struct core_update *u);
void exec_clear_failed_stop(struct rgm *rgm, struct rgm_rs *rs, struct core_update *u);
void exec_run_next(struct rgm *rgm, struct rgm_rg *rg, struct core_update *u);
void exec_go_on(struct rgm *rgm, struct rgm_rg *rg, struct core_update *u);     /* the same, and an Update that waits */
void exec_run_for_request(struct rgm *rgm, const struct message *message, struct core_update *u);
void exec_position(struct rgm *rgm, const struct rgm_rs *rs, uint64_t asked, struct core_update *u);
/* Monitor_check, Update, Position or a method that yields runs here for this resource, so its other methods must wait. */
bool exec_is_checking(const struct rgm *rgm, const char *rs);
void exec_make_way(struct rgm *rgm, const char *rs, struct core_update *u);     /* kills its method that yields */
uint64_t exec_begin_run(struct rgm_rg *rg);     /* the number of a new run, by which its result finds the group */
/* Requests a method run; takes argv.  In a guest the method runs in the container, or with the argument -Z on its machine. */
void exec_launch(const struct rgm *rgm, bool on_machine, struct method_run run, json_t *argv, struct core_update *u);
/* In a guest: no process of the container runs any more.  Takes all groups offline. */
void exec_container_ended(struct rgm *guest, struct core_update *u);
void exec_free(struct rgm *rgm);
int64_t result_exit(const struct method_result *result);        /* -1: unknown */
/* What the method waited for when it timed out; NULL: no timeout, or unknown. */
const char *result_stuck(const struct method_result *result);
/* Why the process monitor did not run the method, or what the method waited for when it timed out; else NULL. */
const char *failure_cause(const struct method_result *result);
/* The message of a method that failed: its first line at level error, without the log prefix; else its last line.  "": no output. */
void last_words(const struct method_result *result, char said[OUTPUT_IN_REPORT]);
/* For the log: what each of its processes was doing. */
void note_stuck(const char *method, const char *rs, const struct method_result *result, struct core_update *u);
json_t *method_argv(const struct rgm *rgm, const struct rt *rt, enum rt_method method, const char *rs, const char *rg);
