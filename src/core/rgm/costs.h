/* What the members learn about the cost of a takeover, for src/core/patience: how long a start takes, and
 * whether clients keep sessions.  It is in the snapshot, but not in the digest. */
#pragma once
#include "core/rgm/model.h"

/* Call it before the state of the resource on that node changes.  at_ms: by the clock of that node. */
void costs_state_changes(struct rgm_rs *rs, uint32_t node, enum rs_state to, int64_t at_ms);
void costs_on_sessions(struct rgm *rgm, const struct message *message, struct core_update *u);
