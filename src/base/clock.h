/* Reads the clocks of the kernel.  That cannot fail. */
#pragma once
#include <stdint.h>
#include <time.h>

static inline uint64_t clock_ns(clockid_t clock)
{
	struct timespec now = { 0 };

	(void)clock_gettime(clock, &now);
	return (uint64_t)now.tv_sec * 1000000000 + (uint64_t)now.tv_nsec;
}

static inline uint64_t clock_ms(clockid_t clock)
{
	return clock_ns(clock) / 1000000;
}

/* Signed, so that the time until a deadline can be negative. */
static inline int64_t monotonic_ms(void)
{
	return (int64_t)clock_ms(CLOCK_MONOTONIC);
}

static inline int64_t realtime_ms(void)
{
	return (int64_t)clock_ms(CLOCK_REALTIME);
}
