/* The call SetProjects: weights, caps and processor sets for the cgroups in tree_place(). */
#pragma once
#include "node/pmfd/pmf.h"

void projects_call_set(struct vl_call *call, json_t *params, void *ctx);
