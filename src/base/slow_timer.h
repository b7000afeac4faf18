/* Timers that are too slow for most tests.  A lab shortens one by a file with its name in SLOW_TIMERS, which
 * has the milliseconds.  No timer of membership or fencing may use this. */
#pragma once
#include <stdint.h>

#define SLOW_TIMERS "/run/lab-timers"

/* Never more than the default.  It reads the file at each call. */
int64_t slow_timer_ms(const char *name, int64_t default_ms);
