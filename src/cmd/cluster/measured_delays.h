/* The part of "cluster timers" that shows the delays of the last week, and the advice from them.  A status
 * without them gives no output. */
#pragma once
#include "base/shapes/cluster.h"

struct cmm_timers;

void measured_delays_print(const struct status_reply *status, const struct cmm_timers *timers);
/* Adds "measured" and "advice" to out. */
void measured_delays_add(const struct status_reply *status, const struct cmm_timers *timers, json_t *out);
