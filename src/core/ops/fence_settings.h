/* The rules for settings of fencing, whichever request changes them.  Private to src/core/ops. */
#pragma once
#include "base/err.h"
#include "base/json.h"

struct fence_tables {
	const json_t *infrastructure, *disks;
};

int fence_settings_check_policy(const char *value, struct err *err);
/* One property of a node, such as "fence.1.agent".  An empty value is always allowed: it removes the key. */
int fence_settings_check_key(const char *key, const char *value, struct err *err);
/* Refuses a change that needs a higher level, or that would leave a node without the fencing that is
 * required. What is wrong already does not count, so that it can be mended step by step. */
int fence_settings_check(struct fence_tables before, struct fence_tables after, struct err *err);
/* For a change that leaves a node without the fencing that the policy requires; else NULL.  Caller frees. */
char *fence_settings_warning(struct fence_tables before, struct fence_tables after);
