/* The words for "timer_advice" of a Status, when takeover_time is too short.  Pure. */
#pragma once
#include <jansson.h>

/* A problem as in problems.h; caller decrefs.  NULL: the timers are long enough. */
json_t *timer_warning(const json_t *status);
/* The same as one paragraph; caller frees.  NULL: the timers are long enough. */
char *timer_warning_text(const json_t *status);
