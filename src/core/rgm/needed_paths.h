/* The directories that the resources on this node write to, as far as their properties say. */
#pragma once
#include "core/rgm/rgm.h"

/* An array of NeededPath; caller decrefs. */
json_t *rgm_needed_paths(const struct rgm *rgm);
