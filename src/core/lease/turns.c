#include "core/lease/turns.h"

#include "base/macros.h"

/* The confirmation of a single beat is also missing when the next one has arrived first. */
#define UNCONFIRMED_MAX 4u

static unsigned link_of(unsigned links, uint64_t turn)
{
	for (turn %= (unsigned)__builtin_popcount(links); turn > 0; turn--)
		links &= links - 1;
	return (unsigned)__builtin_ctz(links);
}

void turns_heard(struct turns *turns, uint64_t now_ns, size_t link, const struct lease_beat *beat)
{
	struct turns_peer *peer = &turns->peer[beat->from];

	if (beat->number > peer->number + 1)
		peer->doubt = TURNS_DOUBT_BEATS;
	peer->number = beat->number;
	peer->heard_ns[link] = now_ns;
	if (peer->links)
		peer->unconfirmed[link_of(peer->links, beat->confirms + beat->from)] = 0;
}

static bool has_bad_link(const struct turns_peer *peer, const struct lease *lease)
{
	uint64_t round_ns =
		(uint64_t)(__builtin_popcount(peer->links) + 1) * lease->setting.beat_ms * NS_PER_MS;

	for (unsigned link = 0; link < TURNS_LINKS_MAX; link++)
		if (peer->links >> link & 1 && (peer->heard_ns[link] + round_ns < lease->sent_ns ||
						peer->unconfirmed[link] >= UNCONFIRMED_MAX))
			return true;
	return false;
}

unsigned turns_links(struct turns *turns, const struct lease *lease, uint32_t to, unsigned links)
{
	struct turns_peer *peer = &turns->peer[to];
	bool is_late = lease->peer[to].confirmed + 2 < lease->beat;
	unsigned link;

	peer->links = links;
	if (!links || is_late || lease_beat_to(lease, to).urgent || has_bad_link(peer, lease))
		peer->doubt = TURNS_DOUBT_BEATS;
	if (peer->doubt) {
		peer->doubt--;
		memset(peer->unconfirmed, 0, sizeof peer->unconfirmed);
		return links;
	}
	link = link_of(links, lease->beat + to);
	peer->unconfirmed[link]++;
	return 1u << link;
}
