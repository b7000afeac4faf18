#include "core/lease/turns.h"

#include "base/macros.h"

void turns_heard(struct turns *turns, uint64_t now_ns, size_t link, const struct lease_beat *beat)
{
	struct turns_peer *peer = &turns->peer[beat->from];

	if (beat->number > peer->number + 1)
		peer->doubt = TURNS_DOUBT_BEATS;
	peer->number = beat->number;
	peer->heard_ns[link] = now_ns;
}

static bool has_silent_link(const struct turns_peer *peer, const struct lease *lease, unsigned links)
{
	uint64_t round_ns = (uint64_t)(__builtin_popcount(links) + 1) * lease->setting.beat_ms * NS_PER_MS;

	for (unsigned link = 0; link < TURNS_LINKS_MAX; link++)
		if (links >> link & 1 && peer->heard_ns[link] + round_ns < lease->sent_ns)
			return true;
	return false;
}

static unsigned nth_link(unsigned links, uint64_t n)
{
	for (n %= (unsigned)__builtin_popcount(links); n > 0; n--)
		links &= links - 1;
	return links & -links;
}

unsigned turns_links(struct turns *turns, const struct lease *lease, uint32_t to, unsigned links)
{
	struct turns_peer *peer = &turns->peer[to];
	bool last_is_confirmed = lease->peer[to].confirmed && lease->peer[to].confirmed + 1 >= lease->beat;

	if (!last_is_confirmed || lease_beat_to(lease, to).urgent || has_silent_link(peer, lease, links))
		peer->doubt = TURNS_DOUBT_BEATS;
	if (!peer->doubt)
		return links ? nth_link(links, lease->beat + to) : 0;
	peer->doubt--;
	return links;
}
