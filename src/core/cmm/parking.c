/* The second deadline.  A node whose lease is over may be parked: its services stand still, but its kernel
 * can write.  So it is declared dead in two steps:
 *
 *   the promises for its lease are over ──> dead, with `parked` ──> those for its data are over ──> ended
 *
 * Fencing, or its return with a new incarnation, replaces the second step.  src/core/lease/README.md has the
 * rules. */
#include "core/cmm/state.h"

#include <stdio.h>

/* After a pause beyond the second deadline, the other nodes may need this time to wake up, too. */
#define LAST_CHANCE_MS 1000u
/* A node with data keeps this part of its time for undoing them. */
#define UNDO_DIVISOR 4u

uint32_t parking_grace_ms(const struct cmm *cmm)
{
	return cmm_grace_ms(cmm->config.timers.takeover_ms, cmm->config.votes.heartbeat_ms);
}

uint32_t cmm_heartbeat_ms(const struct cmm *cmm)
{
	return parking_grace_ms(cmm) ? cmm->config.votes.heartbeat_ms : cmm->config.timers.takeover_ms;
}

/* ---- this node ---- */

bool cmm_parks(const struct cmm *cmm)
{
	return cmm->lease.parks;
}

bool cmm_is_parked(const struct cmm *cmm, uint64_t now_ms)
{
	return cmm->lease.parks && cmm_lease_is_over(cmm, now_ms);
}

void cmm_set_undoes(struct cmm *cmm, bool undoes)
{
	cmm->undoes = undoes;
}

static uint64_t own_deadline_ms(const struct cmm *cmm)
{
	uint32_t stays_ms = parking_grace_ms(cmm);

	if (cmm->undoes) {
		stays_ms -= MIN(cmm->lease.watchdog_lead_ms, stays_ms / 2);
		stays_ms -= stays_ms / UNDO_DIVISOR;
	}
	return MAX(cmm->lease.until_ms + stays_ms, cmm->parked_ms + LAST_CHANCE_MS);
}

bool parking_is_over(struct cmm *cmm, char *reason, size_t size)
{
	if (!cmm_is_parked(cmm, cmm->now_ms)) {
		cmm->resumed_ms = cmm->parked_ms ? cmm->now_ms : cmm->resumed_ms;
		cmm->parked_ms = 0;
		return false;
	}
	if (!cmm->parked_ms)
		cmm->parked_ms = cmm->now_ms;
	if (deaf_gives_up(cmm)) {
		(void)snprintf(reason, size,
			       "CMM: Only the beats of this node are lost (UDP port %u); the others go on",
			       LEASE_PORT);
		return true;
	}
	if (cmm->now_ms < own_deadline_ms(cmm))
		return false;
	(void)snprintf(reason, size,
		       "CMM: No majority has confirmed this node within %sheartbeat_timeout (%u ms)",
		       cmm->undoes ? "most of " : "", cmm_heartbeat_ms(cmm));
	return true;
}

/* ---- absent nodes ---- */

void cmm_set_awaited(struct cmm *cmm, nodeset awaited)
{
	cmm->awaited = awaited;
}

nodeset cmm_awaited(const struct cmm *cmm)
{
	return cmm->awaited;
}

uint64_t parking_held_ms(const struct cmm *cmm, uint32_t id)
{
	return nodeset_has(cmm->clean | cmm->ended, id) ? 0 : cmm->held_ms[id];
}

void parking_release(struct cmm *cmm, uint32_t id)
{
	cmm->membership.parked &= ~node_bit(id);
	cmm->membership.exposed &= ~node_bit(id);
	cmm->ended |= node_bit(id);
}

static nodeset to_end(const struct cmm *cmm)
{
	if (!cmm->membership.parked || !cmm_speaks_for_cluster(cmm) || !lease_all_stopped(cmm))
		return 0;
	return cmm->membership.parked & ~cmm->ended_sent;
}

void parking_announce(struct cmm *cmm, struct cmm_update *u)
{
	FOR_EACH_NODE(id, cmm->stale ? 0 : to_end(cmm))
		if (parking_held_ms(cmm, id) <= cmm->now_ms) {
			cmm->ended_sent |= node_bit(id);
			cmm_send(u, CMM_ENDED, &(struct cmm_ended){ .node = id });
		}
}

void parking_on_ended(struct cmm *cmm, const struct cmm_event *event, struct cmm_update *u)
{
	const struct cmm_ended *ended = message_body(event->message);

	if (!cmm->in_force && !event->missed)
		return; /* the president of the next epoch says it again */
	cmm_note(u, "CMM: Node %u holds no data any more (heartbeat_timeout).", ended->node);
	parking_release(cmm, ended->node);
	clean_add(cmm,
		  node_bit(ended->node) & ~cmm->membership.members & ~cmm->config.votes.fence &
			  ~cmm->unguarded,
		  u);
}

uint64_t parking_due_ms(const struct cmm *cmm)
{
	uint64_t due = 0, next_beat = cmm->now_ms + cmm->config.timers.beat_ms;

	if (cmm->parked_ms)
		return MIN(next_beat, own_deadline_ms(cmm));
	FOR_EACH_NODE(id, to_end(cmm))
		sooner(&due, cmm->stale ? next_beat : parking_held_ms(cmm, id));
	return due;
}
