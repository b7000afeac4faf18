/* Members whose disks an epoch does not wait for.  README.md has the rules, "Members that are behind".
 *
 *   a node is late, and the others are enough ──> again: the view begins anew ──> its hello says `behind`
 *        ──> if need be, the others take the quorum devices without it ──> the epoch names it
 *
 * It comes back in the same way. */
#include "core/cmm/state.h"

#define TAKE_MS 1000u /* for the quorum devices; then the epoch is proposed with all disks */

static nodeset voters(const struct cmm *cmm)
{
	return cmm->view & cmm->config.votes.configured;
}

nodeset cmm_writers(const struct cmm *cmm)
{
	if (cmm->proposal)
		return voters(cmm) & ~cmm->proposal->epoch.behind;
	return cmm->in_force ? cmm->membership.members & ~cmm->membership.behind : 0;
}

nodeset cmm_awaited_disks(const struct cmm *cmm)
{
	return cmm_writers(cmm) & ~(cmm->proposal ? cmm->stored : cmm->stopped);
}

/* ---- this node ---- */

void behind_wish(struct cmm *cmm, bool behind, struct cmm_update *u)
{
	cmm->behind.wish = behind;
	if (cmm->behind.asked || behind != nodeset_has(cmm_writers(cmm), cmm->config.self))
		return;
	cmm->behind.asked = true;
	cmm_send(u, CMM_AGAIN,
		 &(struct cmm_again){ .view = cmm->view, .ring = cmm->ring, .round = cmm->behind.round });
}

bool cmm_wishes_behind(const struct cmm *cmm)
{
	return cmm->behind.wish;
}

void behind_on_again(struct cmm *cmm, const struct cmm_event *event, struct cmm_update *u)
{
	const struct cmm_again *again = message_body(event->message);

	if (again->view != cmm->view || again->ring != cmm->ring || again->round != cmm->behind.round)
		return;
	cmm->behind.round++;
	cmm_begin_view(cmm, cmm->view, u);
}

void behind_note(const struct cmm *cmm, nodeset before, struct cmm_update *u)
{
	const struct cmm_membership *m = &cmm->membership;

	FOR_EACH_NODE(id, m->behind & ~before)
		cmm_note(u, "CMM: The cluster goes on without the system disk of node %u.", id);
	FOR_EACH_NODE(id, before & m->members & ~m->behind)
		cmm_note(u, "CMM: The system disk of node %u counts again.", id);
}

/* ---- the proposer; all hellos are in ---- */

static nodeset wishing(const struct cmm *cmm)
{
	nodeset set = 0;

	FOR_EACH_NODE(id, voters(cmm))
		set |= cmm->hello[id] && cmm->hello[id]->behind ? node_bit(id) : 0;
	return set;
}

nodeset behind_proposed(const struct cmm *cmm)
{
	nodeset set = wishing(cmm);

	return cmm_is_quorate(cmm, cmm->view & ~set) ? set : 0;
}

nodeset behind_takers(const struct cmm *cmm)
{
	nodeset rest = cmm->view & ~wishing(cmm);

	if (rest == cmm->view || cmm->proposed || cmm->proposal || cmm->in_force ||
	    (cmm->asked && cmm->now_ms >= cmm->behind.taken_by_ms))
		return 0;
	return !cmm_is_quorate(cmm, rest) && cmm_may_be_quorate(cmm, rest) ? rest : 0;
}

void behind_ask(struct cmm *cmm, struct cmm_update *u)
{
	nodeset takers = cmm->asked ? 0 : behind_takers(cmm);

	cmm->behind.taken_by_ms = takers ? cmm->now_ms + TAKE_MS : 0;
	quorum_ask(cmm, takers, cmm->now_ms, u);
}

uint64_t behind_due_ms(const struct cmm *cmm)
{
	if (!behind_takers(cmm))
		return 0;
	return cmm->asked ? cmm->behind.taken_by_ms : cmm->now_ms + cmm->config.timers.beat_ms;
}
