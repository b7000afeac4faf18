#include "node/clusterd/ring/delay_meter.h"

#include "base/json.h"

static uint32_t excess_ms(uint64_t ms, uint64_t usual_ms)
{
	return ms > usual_ms ? (uint32_t)MIN(ms - usual_ms, (uint64_t)UINT32_MAX) : 0;
}

static void note(struct delay_meter *m, struct delay delay)
{
	m->changed |= delay_week_note(&m->week, m->last.hour, delay);
}

/* A beat is confirmed with the next beat of the other node, so the newest confirmed one is up to two beats
 * old.  Only the end of a late renewal shows whether it was an outage.  Until then it counts as one. */
static void watch_lease(struct delay_meter *m, const struct delay_tick *tick, bool same_view)
{
	uint32_t late_ms =
		excess_ms(tick->now_ms + tick->lease_ms, tick->lease_until_ms + 2ull * tick->beat_ms);

	if (!late_ms) {
		note(m, m->renewal);
		m->renewal = (struct delay){ 0 };
		return;
	}
	m->renewal =
		(struct delay){ DELAY_RENEWAL, MAX(m->renewal.ms, late_ms), m->renewal.outage || !same_view };
	note(m, (struct delay){ DELAY_RENEWAL, late_ms, true });
}

void delay_meter_tick(struct delay_meter *m, const struct delay_tick *tick)
{
	const struct delay_tick before = m->last;

	m->last = *tick;
	if (tick->lease_ms != before.lease_ms && before.member)
		m->settled_ms = tick->now_ms + MAX(tick->lease_ms, before.lease_ms);
	if (before.member)
		note(m, (struct delay){ DELAY_SCHEDULING,
					excess_ms(tick->now_ms - before.now_ms,
						  DELAY_TICK_MS + tick->busy_ms - before.busy_ms) });
	if (tick->member && tick->lease_until_ms && tick->now_ms >= m->settled_ms)
		watch_lease(m, tick, tick->view == before.view);
	else
		m->renewal = (struct delay){ 0 };
}

void delay_meter_links(struct delay_meter *m, const struct delay_links *links)
{
	uint32_t slowest_us = 0;

	if (links->rings_completed != m->least.rings_completed)
		m->ring_tries = 0;
	else if (links->rings_begun != m->least.rings_begun)
		m->ring_tries++;
	m->least.rings_begun = links->rings_begun;
	m->least.rings_completed = links->rings_completed;
	for (size_t id = 1; id <= NODE_ID_MAX; id++)
		for (size_t link = 0; link < LINKS_MAX; link++) {
			uint32_t *least_us = &m->least.round_trip_us[id][link],
				 us = links->round_trip_us[id][link];

			*least_us = m->samples ? MIN(*least_us, us) : us;
			slowest_us = MAX(slowest_us, *least_us);
		}
	if (++m->samples < DELAY_LINK_SAMPLES)
		return;
	m->samples = 0;
	m->round_trip_ms = slowest_us / 1000 + (slowest_us % 1000 != 0);
	note(m, (struct delay){ DELAY_ROUND_TRIP, m->round_trip_ms });
}

json_t *delay_meter_report(const struct delay_meter *m)
{
	json_t *report = ju_pack("{sI, sb}", "round_trip_now_ms", (json_int_t)m->round_trip_ms, "no_ring",
				 m->ring_tries >= DELAY_STUCK_TRIES);

	for (enum delay_kind kind = 0; kind < DELAY_COUNT; kind++)
		ju_set_new(report, delay_names[kind],
			   ju_pack("{sI, sI}", "worst_ms",
				   (json_int_t)delay_week_worst_ms(&m->week, m->last.hour, kind),
				   "recurring_ms",
				   (json_int_t)delay_week_recurring_ms(&m->week, m->last.hour, kind)));
	return report;
}
