/* Finds the delays of this node in samples of its clocks, its lease and its links.  Pure. */
#pragma once
#include "base/infrastructure.h"
#include "base/nodeset.h"
#include "node/clusterd/ring/delay_week.h"

#define DELAY_TICK_MS	   50u /* between two ticks; a pause seems shorter by up to this time */
#define DELAY_LINK_SAMPLES 8u  /* a round trip counts if it lasts for so many samples, one a second */
#define DELAY_STUCK_TRIES  5u  /* samples in which corosync began a ring, since it last completed one */

struct delay_tick {
	uint64_t now_ms;
	uint64_t busy_ms; /* processor time of the calling thread so far; its own work is no pause */
	int64_t hour;
	bool member;
	nodeset view;
	uint64_t lease_until_ms;
	uint32_t lease_ms, beat_ms;
};

struct delay_links {
	uint32_t round_trip_us[NODE_ID_MAX + 1][LINKS_MAX]; /* 0: the link is down */
	uint64_t rings_begun, rings_completed;		    /* counters of corosync */
};

/* All zero at the start. */
struct delay_meter {
	struct delay_week week;
	bool changed;		/* the week; the caller clears it */
	uint32_t round_trip_ms; /* of the slowest link, at present */
	/* private */
	struct delay_tick last;
	uint64_t settled_ms;	  /* until then the lease may be one of other timers */
	struct delay renewal;	  /* that is late now */
	struct delay_links least; /* of the present samples; the newest counters */
	unsigned samples, ring_tries;
};

void delay_meter_tick(struct delay_meter *meter, const struct delay_tick *tick);
void delay_meter_links(struct delay_meter *meter, const struct delay_links *links);
/* The report of this node; caller decrefs.  "round_trip_now_ms", "no_ring", and for each of delay_names:
 * {"worst_ms","recurring_ms"}. */
json_t *delay_meter_report(const struct delay_meter *meter);
