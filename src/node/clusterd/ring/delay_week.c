#include "node/clusterd/ring/delay_week.h"

#include <errno.h>

#include "base/shapes/daemons.h"

#define VERSION 1

static bool raise_to(uint32_t *value, uint32_t ms)
{
	bool lower = *value < ms;

	*value = MAX(*value, ms);
	return lower;
}

bool delay_week_note(struct delay_week *week, int64_t hour, struct delay delay)
{
	struct delay_hour *h;
	bool changed;

	if (hour <= 0 || !delay.ms)
		return false;
	h = &week->hours[hour % WEEK_HOURS];
	if (h->hour != hour)
		*h = (struct delay_hour){ .hour = hour };
	changed = raise_to(&h->worst_ms[delay.kind], delay.ms);
	if (!delay.outage && delay.ms < OUTAGE_MS)
		changed |= raise_to(&h->ordinary_ms[delay.kind], delay.ms);
	return changed;
}

/* Hours in the future are kept, but do not count: the clock may be wrong for a while after a boot. */
static bool counts(const struct delay_hour *h, int64_t hour)
{
	return h->hour <= hour && h->hour > hour - WEEK_HOURS;
}

uint32_t delay_week_worst_ms(const struct delay_week *week, int64_t hour, enum delay_kind kind)
{
	uint32_t worst_ms = 0;

	for (size_t i = 0; i < WEEK_HOURS; i++)
		if (counts(&week->hours[i], hour))
			worst_ms = MAX(worst_ms, week->hours[i].worst_ms[kind]);
	return worst_ms;
}

uint32_t delay_week_recurring_ms(const struct delay_week *week, int64_t hour, enum delay_kind kind)
{
	uint32_t top_ms[RECURRING_HOURS] = { 0 }; /* the longest first */

	for (size_t i = 0; i < WEEK_HOURS; i++) {
		uint32_t ms = counts(&week->hours[i], hour) ? week->hours[i].ordinary_ms[kind] : 0;

		for (size_t k = 0; k < RECURRING_HOURS; k++) {
			uint32_t shorter_ms = MIN(ms, top_ms[k]);

			top_ms[k] = MAX(ms, top_ms[k]);
			ms = shorter_ms;
		}
	}
	return top_ms[RECURRING_HOURS - 1];
}

/* ---- as text ---- */

static json_t *delays_json(const uint32_t ms[DELAY_COUNT])
{
	json_t *list = json_array();

	for (size_t kind = 0; kind < DELAY_COUNT; kind++)
		ju_push(list, json_integer(ms[kind]));
	return list;
}

char *delay_week_format(const struct delay_week *week)
{
	json_t *hours = json_array();
	_cleanup_json_ json_t *all = ju_pack("{si, so}", "version", VERSION, "hours", hours);

	for (const struct delay_hour *h = week->hours; h < week->hours + WEEK_HOURS; h++)
		if (h->hour)
			ju_push(hours,
				ju_pack("{sI, so, so}", "hour", (json_int_t)h->hour, "worst",
					delays_json(h->worst_ms), "ordinary", delays_json(h->ordinary_ms)));
	if (week->last_pause_ms)
		ju_set_int(all, "last_pause", week->last_pause_ms);
	return ju_dump(all);
}

/* Takes the JSON, because a struct intlist does not show an item of another type. */
static bool read_delays(const json_t *list, uint32_t ret_ms[DELAY_COUNT])
{
	for (size_t kind = 0; kind < DELAY_COUNT; kind++) {
		const json_t *ms = json_array_get(list, kind);

		if (!json_is_integer(ms) || json_integer_value(ms) < 0 || json_integer_value(ms) > UINT32_MAX)
			return false;
		ret_ms[kind] = (uint32_t)json_integer_value(ms);
	}
	return true;
}

int delay_week_parse(const char *text, size_t len, struct delay_week *ret, struct err *err)
{
	_cleanup_json_ json_t *json = json_loadb(text, len, 0, NULL);
	_cleanup_shape_ const struct delay_file *all = delay_file_read(json);
	struct delay_week week = { .last_pause_ms = all->last_pause };

	if (all->version > VERSION)
		return err_set(err, -EBADMSG, "a newer release has written it");
	if (all->version != VERSION || !all->has.hours)
		return err_set(err, -EBADMSG, "it is damaged");
	for (size_t i = 0; i < all->hours.n; i++) {
		const struct delay_file_hour *item = all->hours.v[i];
		struct delay_hour h = { .hour = item->hour };

		if (h.hour <= 0 || !read_delays(ju_arr(item->json, "worst"), h.worst_ms) ||
		    !read_delays(ju_arr(item->json, "ordinary"), h.ordinary_ms))
			return err_set(err, -EBADMSG, "its entry %zu is damaged", i + 1);
		week.hours[h.hour % WEEK_HOURS] = h;
	}
	*ret = week;
	return 0;
}
