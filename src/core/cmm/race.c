/* Races for the quorum devices that do not wait for a new ring.
 *
 * If the nodes that still confirm this node have no majority without a device, its lease ends soon.  Another node may be dead or cut off,
 * its failfastd may hang, or a firewall may drop the beats.  failfastd reports this (lease_on_report), and two things begin:
 *
 * - This node takes the devices for itself and the nodes that confirm it.  Each device that it takes counts for its own lease at once
 *   (own).  So the lease does not depend on a new ring.  This does not change the epoch, and the other nodes are not told.
 * - If the ring is whole, all nodes are told, so that a node that is left out puts its key on again.  The epoch stays:
 *
 *     device.race: for these nodes ──> each of them takes the device ──> device.won: the keys of all other nodes are gone
 *
 * `own` has to contain all nodes that could take the device.  These are the nodes for which it was taken, and the nodes that have put their
 * keys on the device since the take began, according to the log.
 *
 * `keyed` has to contain all nodes that could take the device, too, and is the same on all nodes that read the log.  A node that has put
 * its key on after device.race was read may have done so after the take, so it stays in keyed.  That is why a device.won of an earlier
 * race is ignored. */
#include "core/cmm/state.h"

#define HEAD_BEATS 4u           /* head start; the other side may notice the silence up to three beats later */

static unsigned count(nodeset set) { return (unsigned)__builtin_popcountll(set); }

static uint64_t loss_of(const struct cmm *cmm, const struct cmm_stakes *stakes, nodeset side, nodeset others)
{
	if (!stakes->loss || !side || !others)
		return 0;
	return stakes->loss(stakes->ctx, side, others);
}

/* The side with the head start in a race for a device: a public network, then the higher cost of its loss, then more nodes with services,
 * then more votes, then the lowest node id. */
bool cmm_favours(const struct cmm *cmm, const struct cmm_stakes *stakes, nodeset here, nodeset there)
{
	unsigned serve_here = count(here & stakes->serving), serve_there = count(there & stakes->serving);
	uint32_t votes_here = cmm_node_votes(cmm, here), votes_there = cmm_node_votes(cmm, there);
	uint64_t loss_here = loss_of(cmm, stakes, here, there), loss_there = loss_of(cmm, stakes, there, here);

	if (there && !(here & ~stakes->unable) != !(there & ~stakes->unable))
		return here & ~stakes->unable;
	if (loss_here != loss_there)
		return loss_here > loss_there;
	if (!there || serve_here != serve_there)
		return !there || serve_here > serve_there;
	return votes_here != votes_there ? votes_here > votes_there : nodeset_next(here, 0) < nodeset_next(there, 0);
}

/* When this node sent the last beat that a majority has confirmed. */
static uint64_t confirmed_ms(const struct cmm *cmm) { return cmm->lease.until_ms - cmm->config.timers.lease_ms; }

bool race_is_needed(const struct cmm *cmm)
{
	return cmm->now_ms >= confirmed_ms(cmm) + LEASE_SILENT_BEATS * cmm->config.timers.beat_ms;
}

/* A side without a public network cannot tell the other side so.  That one may wait for its second turn, so this one waits even longer.
 * tests/model/race.c has the times. */
uint64_t race_last_turn_ms(const struct cmm *cmm, nodeset side, bool favoured)
{
	const struct cmm_timers *t = &cmm->config.timers;
	uint64_t since_ms = MIN(confirmed_ms(cmm), cmm->in_force ? cmm->now_ms : cmm->view_ms);     /* beats may go on after a new view */

	if ((side & ~cmm->stakes.unable) || !(cmm->membership.ready & ~side & ~cmm->left) || !cmm_is_ready(cmm))
		return 0;
	return since_ms + cmm_last_turn_ms(t, cmm->lease.parks) + (favoured ? 0 : t->head_ms);
}

/* The favoured side starts first.  The race takes 11 beats at most and the device two more; a
 * lease lasts 16 beats. */
static uint64_t begin_due_ms(const struct cmm *cmm, nodeset near)
{
	bool favoured = cmm_favours(cmm, &cmm->stakes, near, cmm->membership.ready & ~near);
	uint64_t last_ms = race_last_turn_ms(cmm, near, favoured);

	if (favoured || last_ms)
		return last_ms;
	return confirmed_ms(cmm) + (LEASE_SILENT_BEATS + 1 + HEAD_BEATS) * cmm->config.timers.beat_ms;
}

static void take_alone(struct device *d, nodeset near)
{
	if (!d->in_race.keep && (!d->own || (d->own & ~near)))
		d->in_race = (struct take) { .keep = near, .alone = true };
}

void race_begin(struct cmm *cmm, nodeset near, struct cmm_update *u)
{
	struct cmm_race race = { .view = cmm->view, .keep = near, .race = cmm->now_ms << 6 | cmm->config.self };

	if (!cmm_is_ready(cmm) || cmm->leaving || cmm->now_ms < begin_due_ms(cmm, near) ||
	    cmm_is_quorate(cmm, near) || !cmm_may_be_quorate(cmm, near))
		return;
	FOR_EACH_DEVICE(cmm, id) {
		const struct cmm_device_config *device = &cmm->config.votes.device[id];

		if (!device->enabled || !device->votes || !nodeset_has(device->ports, cmm->config.self) || !quorum_key_usable(&cmm->device[id]))
			continue;
		take_alone(&cmm->device[id], near);
		race.devices |= device_bit(id);
	}
	if (cmm->in_force && race.devices)
		cmm_send(u, CMM_RACE, &race);
}

void race_on_race(struct cmm *cmm, const struct cmm_event *event, struct cmm_update *u)
{
	const struct cmm_race *race = message_body(event->message);
	struct take take = { .race = race->race, .keep = race->keep & cmm->view };

	(void)u;
	if (!cmm->in_force || race->view != cmm->view)
		return;
	FOR_EACH_DEVICE_IN(cmm, id, race->devices) {
		struct device *d = &cmm->device[id];

		d->race = take.race;
		d->keyed_since = 0;
		if (nodeset_has(take.keep, cmm->config.self))
			d->in_race = take;
	}
}

void race_ended(struct cmm *cmm, uint32_t id, struct take take, struct cmm_update *u)
{
	cmm_send(u, CMM_WON, &(struct cmm_won) { .view = cmm->view, .keep = take.keep, .device = id, .race = take.race });
}

void race_on_won(struct cmm *cmm, const struct cmm_event *event, struct cmm_update *u)
{
	const struct cmm_won *won = message_body(event->message);
	uint32_t from = event->message->from;
	struct device *d;

	if (!quorum_has(cmm, won->device) || !cmm->in_force || won->view != cmm->view)
		return;
	d = &cmm->device[won->device];
	if (won->race != d->race)
		return;
	FOR_EACH_NODE(other, d->keyed & ~won->keep & ~d->keyed_since)
		cmm_note(u, "CMM: Node %u: quorum device %s is taken without node %u, which sends no beats.  Its failfastd hangs, or "
			 "a firewall drops UDP port %u.", from, cmm->config.votes.device[won->device].name, other, LEASE_PORT);
	d->keyed = (d->keyed & (won->keep | d->keyed_since)) | node_bit(from);
	d->good &= won->keep;
	if (!nodeset_has(won->keep, cmm->config.self)) {
		d->key = KEY_BAD;               /* the key was removed: this node puts it on again */
		d->said_good_view = 0;
	}
}
