/* The life of one instance of a promotable clone: what is added to its start, stop and probe, and the
 * changes of its role.  `end` is the time (clock_ms) by which a step must be over. */
#pragma once
#include "compat/foreign/ocf_resource.h"

/* For Validate. */
int clone_check(const struct scds *s, struct err *err);
int clone_before_start(struct ocf_resource *rs, int64_t end, struct err *err);
int clone_after_start(const struct ocf_resource *rs, int64_t end, struct err *err);
/* Demotes the instance if that is needed.  Nothing that fails here keeps the action stop from running. */
void clone_before_stop(struct ocf_resource *rs, int64_t end);
void clone_after_stop(const struct ocf_resource *rs, int64_t end);

int clone_promote(struct ocf_resource *rs, int64_t end, struct err *err);
/* If the action demote fails, the service is stopped instead, and its fault monitor starts it again. */
int clone_demote(struct ocf_resource *rs, int64_t end, struct err *err);

/* A descriptor for the fault monitor, readable after a change of the role; or -1. */
int clone_open_wakeup(const struct ocf_resource *rs);
/* Runs the action monitor, judges its result by the role, and shows the status.  A promoted instance that has
 * failed gives up its role.  Changes the interval of the call to that of the role. */
struct ocf_result clone_probe(struct ocf_resource *rs, struct ocf_call *call, struct verdict *verdict);
