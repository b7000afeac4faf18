/* Draining: before a planned stop, the requests that run may end, and new clients wait.  Private to
 * src/core/rgm; src/network/drain/README.md has the whole design.
 *
 *   the decision ──> DRAIN_DUE: the monitors stop ──> DRAIN_RUNS: the program drain ──> the stop methods
 *
 * Only the node that stops knows of it.  No result of the program keeps the group from stopping. */
#pragma once
#include "core/rgm/model.h"

#define DRAIN "Drain" /* the name of that run */

bool rg_has_drain_timeout(const struct rgm_rg *rg);
bool stop_is_planned(const struct rgm_rg *rg); /* on this node: no failure is its cause */
/* For the decision that stops the group on this node, before it changes the state. */
bool drain_is_wanted(const struct rgm_rg *rg);
bool drain_precedes_restart(const struct rgm_rs *rs); /* by an administrator */
void drain_advance(struct rgm_rg *rg, struct core_update *u);
/* Takes the result of a run.  False: the run was no drain of this group. */
bool drain_ran(struct rgm_rg *rg, uint64_t run, const struct method_result *result, struct core_update *u);
void drain_kill(struct rgm_rg *rg, struct core_update *u);

#define HOLD_ALL "Hold_all=TRUE" /* after -x: Start of the address holds all new connections */
/* True: new clients of this address wait until all servers of the group have started.  Otherwise a proxy
 * could accept a request before its backend listens. */
bool drain_holds_all(const struct rgm_rs *rs);
/* The Start of an address has held new clients back, until their server is there. */
void drain_note_start(struct rgm_rs *rs);
/* Ends the holds of the group: it has started, or its stop has ended. */
void drain_release(struct rgm_rg *rg, struct core_update *u);
