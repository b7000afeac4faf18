/* A member without a lease in a whole ring: a firewall drops its beats, or those that come to it.
 *
 * The others confirm it or wait for it as long as it is a member, so its groups would stand still until
 * heartbeat_timeout.  The beats cannot tell it how the others are, so it asks in the log:
 *
 *     deaf ──> each member with a steady lease: leased ──> these can go on alone: it ends its incarnation
 *
 * If all nodes are deaf, none answers, and all stay parked.  The next incarnation does not become ready
 * without a lease, so this happens once.  It sends `deaf`, too, for the status.  A node whose lease is back
 * answers itself.
 *
 * No safety rule depends on this: a node may end its incarnation at any time. */
#include "core/cmm/state.h"

#define PERIOD_MIN_MS 1000u /* with short timers, a busy machine may need this long to renew its lease */

static uint64_t period_ms(const struct cmm *cmm)
{
	return MAX(2 * cmm->config.timers.takeover_ms, PERIOD_MIN_MS);
}

static bool lacks_lease(const struct cmm *cmm)
{
	return cmm->parked_ms || (cmm->synced && !lease_is_fresh(cmm, cmm->now_ms));
}

/* A parked or joining node has a timer for each beat, so this needs none. */
void deaf_ask(struct cmm *cmm, struct cmm_update *u)
{
	uint64_t since_ms = cmm->parked_ms ?: cmm->now_ms;

	if (!cmm->in_force || cmm->leaving) {
		memset(&cmm->deaf, 0, sizeof cmm->deaf);
	} else if (!lacks_lease(cmm)) {
		if (cmm->deaf.has_asked)
			cmm_send(u, CMM_LEASED, &(struct cmm_leased){ .node = cmm->config.self });
		cmm->deaf.has_asked = false;
		cmm->deaf.due_ms = cmm->deaf.leased = 0;
	} else if (!cmm->deaf.due_ms) {
		/* After a partition the ring may be back before the beats. */
		cmm->deaf.due_ms = MAX(since_ms + period_ms(cmm), cmm->lacked_ms + period_ms(cmm) / 2);
	} else if (cmm->now_ms >= cmm->deaf.due_ms) {
		cmm->deaf.due_ms = cmm->now_ms + period_ms(cmm);
		cmm->deaf.leased = 0;
		cmm->deaf.has_asked = true;
		cmm_send(u, CMM_DEAF, &(struct cmm_deaf){ 0 });
	}
}

/* After a fault of all nodes, the first ones that go on give the last one some time. */
static bool has_steady_lease(const struct cmm *cmm)
{
	return cmm_is_ready(cmm) && !cmm->leaving && lease_is_fresh(cmm, cmm->now_ms) &&
	       (!cmm->resumed_ms || cmm->now_ms >= cmm->resumed_ms + period_ms(cmm) / 2);
}

void deaf_on_deaf(struct cmm *cmm, const struct cmm_event *event, struct cmm_update *u)
{
	uint32_t from = event->message->from;

	if (!cmm->in_force)
		return;
	if (!(cmm->deaf.nodes & node_bit(from)))
		cmm_note(u,
			 "CMM: Node %u is in the ring, but no majority confirms its beats.  A firewall may "
			 "drop UDP port %u.",
			 from, LEASE_PORT);
	cmm->deaf.nodes |= node_bit(from);
	if (nodeset_has(cmm->membership.ready, from) && from != cmm->config.self && has_steady_lease(cmm))
		cmm_send(u, CMM_LEASED, &(struct cmm_leased){ .node = from });
}

void deaf_on_leased(struct cmm *cmm, const struct cmm_event *event, struct cmm_update *u)
{
	const struct cmm_leased *leased = message_body(event->message);
	nodeset from = node_bit(event->message->from);

	(void)u;
	cmm->deaf.nodes &= ~from;
	if (leased->node == cmm->config.self && cmm->deaf.has_asked)
		cmm->deaf.leased |= from & ~node_bit(cmm->config.self);
}

bool deaf_gives_up(const struct cmm *cmm)
{
	return cmm->deaf.leased && cmm->in_force && cmm_side(cmm, cmm->deaf.leased, 0).fate != FATE_ENDS;
}

bool cmm_is_deaf(const struct cmm *cmm, uint32_t id)
{
	return nodeset_has(cmm->deaf.nodes, id);
}
