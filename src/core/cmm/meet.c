/* Ready members that were split meet again in a view: decides which of them go on, and which have to panic.
 *
 * A broken ring alone is no reason to panic.  Messages that come while no epoch is in force change nothing (the engine of clusterd
 * ignores them), so members of one epoch differ at most in the last messages before the break.  The member that has read the most
 * sends the missing messages to the others.
 *
 * A ring may also break while an epoch comes into force.  Then some members have read the last `stored`, and others have not.  A member
 * that has not read it never sent `stopped`, so no node was declared dead in that epoch.  The epoch was proposed to this member, so it
 * takes the epoch over now, and gets the messages that the others have read in it.
 *
 * A member must panic when
 *
 *   - others were in a newer epoch that was not proposed to it: they may have taken over its services;
 *   - it has read other messages than the side with the most votes.  That happens when a message reached only some nodes just before the
 *     ring broke. */
#include "core/cmm/state.h"

/* How far a ready member has read the log of an epoch.  A member that takes over the newest epoch has read nothing in it yet. */
struct progress { uint64_t epoch, place; const uint64_t *hashes; size_t count; };
static const uint64_t first_hash = 0;

/* If member `id` received the same proposal of `epoch` as node `by`: the position in the log at which the ring of `id` broke.  Else -1. */
static int64_t place_of_offer(const struct cmm *cmm, uint32_t id, uint64_t epoch, uint32_t by)
{
	const struct cmm_hello *hello = cmm->hello[id];

	for (size_t i = 0; i < hello->offers_count; i++)
		if (hello->offers[i].epoch == epoch && hello->offers[i].stamp == cmm->hello[by]->stamp)
			return (int64_t)hello->offers[i].place;
	return -1;
}

/* ---- epochs that were missed ---- */

/* False if the epoch was proposed to one of the ready members: that member never sent `stopped`, so no node was declared dead in it. */
static bool were_left_behind(const struct cmm *cmm, nodeset ready, uint64_t epoch, uint32_t by)
{
	FOR_EACH_NODE(id, ready)
		if (place_of_offer(cmm, id, epoch, by) >= 0)
			return false;
	return true;
}

static void look_at_epochs(const struct cmm *cmm, struct progress *read, struct cmm_meeting *m)
{
	FOR_EACH_NODE(id, m->ready)
		if (!m->other || read[id].epoch > read[m->other].epoch)
			m->other = id;
	m->epoch = read[m->other].epoch;
	m->stamp = m->other ? cmm->hello[m->other]->stamp : 0;
	FOR_EACH_NODE(id, m->ready) {
		if (read[id].epoch == m->epoch)
			continue;
		if (place_of_offer(cmm, id, m->epoch, m->other) == (int64_t)read[id].place) {
			m->take_over |= node_bit(id);
			read[id] = (struct progress) { .epoch = m->epoch, .hashes = &first_hash, .count = 1 };
		} else {
			m->ending |= node_bit(id);
			m->went_on = m->epoch;
		}
	}
	/* Nodes that are not ready may have seen newer epochs, too: they were joining in one, or have rebooted since. */
	FOR_EACH_NODE(id, cmm->view & cmm->config.votes.configured) {
		uint64_t seen = cmm->hello[id]->seen;

		if (seen > m->epoch && seen > m->went_on && were_left_behind(cmm, m->ready, seen, id)) {
			m->ending = m->ready;
			m->other = id;
			m->went_on = seen;
		}
	}
}

/* ---- messages that were read last ---- */

/* a has read all messages that b has read, and perhaps more. */
static bool has_read_more(const struct progress *a, const struct progress *b)
{
	uint64_t more = a->place - b->place;

	return a->place >= b->place && more < a->count && a->hashes[more] == b->hashes[0];
}

static nodeset side_of(const struct progress *read, nodeset ready, uint32_t id)
{
	nodeset side = 0;

	FOR_EACH_NODE(other, ready)
		if (has_read_more(&read[id], &read[other]))
			side |= node_bit(other);
	return side;
}

/* The leader is the member that has read the most on the side with the most votes. */
static void look_at_places(const struct cmm *cmm, const struct progress *read, struct cmm_meeting *m)
{
	uint32_t best_votes = 0;

	FOR_EACH_NODE(id, m->ready) {
		uint32_t votes = cmm_node_votes(cmm, side_of(read, m->ready, id));

		if (!m->leader || votes > best_votes || (votes == best_votes && read[id].place > read[m->leader].place)) {
			m->leader = id;
			best_votes = votes;
		}
	}
	if (!m->leader)
		return;
	m->ending = m->ready & ~side_of(read, m->ready, m->leader);
	m->other = m->leader;
	m->from = read[m->leader].place;
	FOR_EACH_NODE(id, m->ready)
		m->from = MIN(m->from, read[id].place);
	m->level = m->from == read[m->leader].place;
}

struct cmm_meeting meet(const struct cmm *cmm)
{
	struct progress read[CMM_NODE_ID_MAX + 1] = { 0 };
	struct cmm_meeting m = { .level = true };

	FOR_EACH_NODE(id, cmm->view & cmm->config.votes.configured) {
		const struct cmm_hello *hello = cmm->hello[id];

		if (!hello->greeting.ready)
			continue;
		m.ready |= node_bit(id);
		read[id] = (struct progress) { hello->active, hello->place, hello->hashes, hello->hashes_count };
	}
	look_at_epochs(cmm, read, &m);
	if (!m.ending)
		look_at_places(cmm, read, &m);
	return m;
}
