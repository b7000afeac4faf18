/* The words for "timer_advice" of a Status, when takeover_time is too short.  Pure. */
#pragma once
#include "base/shapes/events.h"

/* NULL: the timers are long enough.  The caller calls shape_free(). */
const struct problem *timer_warning(const struct status_reply *status);
/* The same as one paragraph; caller frees.  NULL: the timers are long enough. */
char *timer_warning_text(const struct status_reply *status);
