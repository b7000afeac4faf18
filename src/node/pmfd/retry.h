/* Decides whether and when a tag that died is restarted.  Counts failures over a period, and delays the restart of commands that die quickly.
 * Pure: the caller passes the time. */
#pragma once
#include <stdint.h>

#define RETRY_MAX       100             /* largest number of retries that a user can set */
#define RETRY_UNLIMITED (-1)
#define RETRY_FOREVER   (-1)            /* period: failures are never forgotten */
#define RETRY_NOTES     (RETRY_MAX + 1)

struct retry {
	int      retries;               /* -1 ... RETRY_MAX */
	int      period_min;            /* minutes; -1: for ever */
	uint32_t noted;                 /* number of entries in notes_ms, oldest first */
	uint64_t notes_ms[RETRY_NOTES];
	uint32_t beyond;                /* older failures that still count, but have no entry in notes_ms */
	uint32_t delay_s;               /* last delay of the throttle */
};

struct retry_update {
	bool     restart;               /* false: no retries are left */
	uint64_t delay_ms;              /* before the restart */
};

/* Clears the history. */
void retry_init(struct retry *retry, int retries, int period_min);
/* The tag died at now_ms after having run for ran_ms. */
void retry_step(struct retry *retry, uint64_t now_ms, uint64_t ran_ms, struct retry_update *ret_update);
/* Number of failures within the period. */
uint32_t retry_count(const struct retry *retry, uint64_t now_ms);
