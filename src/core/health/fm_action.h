/* Decides what a fault monitor does after a probe: nothing, a restart or a failover.  Keeps a sliding window of probe results; the RGM counts
 * the restarts.  Pure: no clock, no cluster.
 *
 * A result is 0 (good) to 100 (dead), or FM_IMMEDIATE.  The results within the interval are added up.  At a sum of 100, the monitor restarts the
 * resource if there were fewer than retry_count restarts within the interval; else it fails over.  A good result does not reduce the sum.  Only
 * old results drop out of it. */
#pragma once
#include <stdint.h>

#include "base/macros.h"

#define FM_COMPLETE     100
#define FM_IMMEDIATE    201
#define FM_HISTORY_MAX  128             /* results that are kept; when it is full, the oldest one is dropped early */

enum fm_action { FM_NOTHING, FM_RESTART, FM_FAILOVER, FM_LIMIT, FM_ACTION_COUNT };      /* LIMIT: Failover_mode forbids the action */
extern const char *const fm_action_names[FM_ACTION_COUNT];

enum fm_mode {
	FM_MODE_NORMAL,         /* Failover_mode NONE, SOFT, HARD */
	FM_MODE_RESTART_ONLY,   /* also Failover_enabled FALSE */
	FM_MODE_LOG_ONLY,
	FM_MODE_COUNT
};

struct fm_config {
	int64_t      retry_count;       /* -1: any number of restarts */
	uint64_t     retry_interval_ms;
	enum fm_mode mode;
};

struct fm {                             /* zero-initialised: no history */
	struct { uint64_t at_ms; int status; } history[FM_HISTORY_MAX];
	size_t  count;
	int64_t forgiven;               /* restarts that do not count any more, because a failover was refused after them */
};

struct fm_event {
	uint64_t now_ms;
	int      status;                /* result of the probe; other values than 0..100 and FM_IMMEDIATE count as FM_COMPLETE */
	int64_t  restarts;              /* number of restarts within the interval, from the RGM */
};

enum fm_action fm_probe(struct fm *fm, const struct fm_config *config, const struct fm_event *event);
int  fm_sum(const struct fm *fm);       /* sum of the results in the window */
/* Call it after the restart that fm_probe() asked for.  Clears the window, so the next action needs a sum of 100 again. */
void fm_restarted(struct fm *fm);
/* Call it when the failover was refused.  Clears the history, so that the next complete failure restarts the resource on this node. */
void fm_refused(struct fm *fm, int64_t restarts);
