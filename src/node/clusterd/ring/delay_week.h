/* The worst delays of this node in each hour of the last week.  Pure.
 *
 * The worst delay of the week is only shown.  Advice rests on the recurring one: the delay that was reached
 * in three different hours, outages left out.  So a single pause or a failover causes no advice.
 *
 * As JSON, with the delays in ms in the order of enum delay_kind, and hours since 1970:
 *   {"version":1,"hours":[{"hour":499506,"worst":[1,2400,2380],"ordinary":[1,12,0]},...]} */
#pragma once
#include <jansson.h>

#include "core/cmm/advice.h"

#define WEEK_HOURS	168
#define RECURRING_HOURS 3
#define OUTAGE_MS	2000u /* no takeover_time should cover such a delay */

struct delay_hour {
	int64_t hour; /* 0: unused */
	uint32_t worst_ms[DELAY_COUNT];
	uint32_t ordinary_ms[DELAY_COUNT]; /* the worst one without outages */
};

struct delay_week {
	struct delay_hour hours[WEEK_HOURS]; /* by hour modulo WEEK_HOURS */
	int64_t last_pause_ms; /* engine_last_pause_ms(); "last_pause" in the JSON, unless it is 0 */
};

struct delay {
	enum delay_kind kind;
	uint32_t ms;
	bool outage; /* the members changed meanwhile */
};

/* True: the week has changed. */
bool delay_week_note(struct delay_week *week, int64_t hour, struct delay delay);
uint32_t delay_week_worst_ms(const struct delay_week *week, int64_t hour, enum delay_kind kind);
uint32_t delay_week_recurring_ms(const struct delay_week *week, int64_t hour, enum delay_kind kind);

/* Caller frees. */
char *delay_week_format(const struct delay_week *week);
/* -EBADMSG: damaged, or of a newer release; *ret is then unchanged. */
int delay_week_parse(const char *text, size_t len, struct delay_week *ret, struct err *err);
