/* The request cluster_check: runs nodecheck and Validate for each resource on each node of its group, one
 * resource of a group at a time, and several groups at once.  Pure.
 *
 * A group is checked while it is at rest, because Validate may fail while a disk is on its way.  If the group
 * changes meanwhile, its check begins again. */
#pragma once
#include "core/ops/op.h"

/* Checks this group for another request, whose start function is then called again. */
void survey_add(struct op *op, const struct rgm_rg *rg);
/* Describes a call of service_files for the group.  The caller must set run.nodes. */
struct run survey_files_run(const struct rgm_rg *rg);
void survey_step(struct rgm *rgm, struct op *op, struct core_update *u);
/* run: the number of struct run. */
void survey_ran(struct survey *survey, unsigned run, uint32_t node, const struct rgm_ran *ran);
void survey_free(struct survey *survey); /* NULL is fine */
