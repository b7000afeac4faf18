/* Turns the results of Validate and of nodecheck on several nodes into findings.  Pure. */
#pragma once
#include "core/rgm/model.h"

/* One program that has run for one resource. */
struct results {
	nodeset answered, failed;
	char *output[CMM_NODE_ID_MAX + 1];
};
void results_add(struct results *results, uint32_t node, const struct rgm_ran *ran);
void results_clear(struct results *results);

/* These append GroupFinding to the array.  Where nodes differ, the one that runs the group is right; if there
 * is none, the first of the Nodelist. */
void findings_of_validate(json_t *found, const struct rgm_rs *rs, const struct results *results);
void findings_of_nodecheck(json_t *found, const struct rgm_rs *rs, const struct results *results);
void findings_of_files(json_t *found, const struct rgm_rs *rs, const struct results *results);
