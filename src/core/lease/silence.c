#include "core/lease/silence.h"

#include "base/macros.h"

/* A node that was paused or cut off itself has heard nobody, and must not blame the others. */
static bool was_listening(const struct silences *s, const struct lease *l, uint64_t since_ns, uint64_t now_ns)
{
	uint64_t fresh_ms = l->setting.lease_ms - LEASE_SILENT_BEATS * l->setting.beat_ms;

	return s->lapsed_ns < since_ns && lease_until_ns(l) > now_ns + fresh_ms * NS_PER_MS;
}

void silences_hear(struct silences *s, const struct lease *l, uint64_t now_ns, const struct lease_beat *beat)
{
	struct silence *peer = &s->of[beat->from];
	bool is_same_life = beat->incarnation == peer->last.incarnation;
	bool is_farewell = !beat->incarnation; /* after a pause it may come before the next beat */
	bool has_gone_on = peer->last.incarnation && (is_same_life || is_farewell || beat->rejoined);
	bool has_our_timers = peer->last.lease_ms == l->setting.lease_ms;

	if (lease_until_ns(l) <= now_ns)
		s->lapsed_ns = now_ns;
	if (is_same_life && beat->number <= peer->last.number)
		return;
	if (!is_farewell && beat->incarnation == peer->life && beat->number <= peer->number)
		return; /* a late beat must not undo a farewell */
	if (has_gone_on && has_our_timers && was_listening(s, l, peer->heard_ns, now_ns) &&
	    now_ns - peer->heard_ns > (uint64_t)PAUSE_BEATS * l->setting.beat_ms * NS_PER_MS) {
		peer->pause_ns = now_ns - peer->heard_ns;
		peer->back_ns = now_ns;
	}
	if (!is_farewell) {
		peer->life = beat->incarnation;
		peer->number = beat->number;
	}
	peer->last = *beat;
	peer->heard_ns = now_ns;
}

nodeset silences_ended(const struct silences *s, const struct lease *l)
{
	nodeset ended = 0;

	FOR_EACH_NODE(id, l->setting.nodes)
		if (l->peer[id].member && s->of[id].last.incarnation != l->peer[id].member)
			ended |= node_bit(id);
	return ended;
}

struct lease_beat silence_farewell(const struct lease *l, uint32_t to)
{
	return (struct lease_beat){ .from = l->setting.self, .to = to, .number = l->beat };
}
