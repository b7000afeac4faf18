/* The projects of the resources on this node, from RG_slm_* and the *_project_name properties. */
#pragma once
#include "base/buf.h"
#include "core/rgm/rgm.h"

/* The project that the methods of a resource run in; NULL: none.  Caller frees. */
char *rgm_project_of(const struct rgm *rgm, const char *resource);
/* The projects of the groups that are not offline here: an array of Project of org.parhelion.Pmf.  Those
 * of /etc/project have no shares yet.  Adds a sentence to `faults` for each setting without effect. */
json_t *rgm_projects(const struct rgm *rgm, struct strlist *faults);
