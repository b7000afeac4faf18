/* Methods that are no step of a start or stop, such as Validate; they run on request of the president.
 * Private to src/core/rgm.  method_exec.h has the functions that add one. */
#pragma once
#include "core/rgm/method_exec.h"

/* Launches the waiting methods whose turn has come. */
void ad_hoc_launch(struct rgm *rgm, struct core_update *u);
/* Takes the result of a run.  False: the run was no ad hoc method. */
bool ad_hoc_ran(struct rgm *rgm, uint64_t run, const struct method_result *result, struct core_update *u);
