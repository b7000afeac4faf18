/* Lost nodes were ready members and are gone.  They may still run services until their lease is over, they have left in order, or they
 * are fenced. */
#include "core/cmm/state.h"

static void declare_dead(struct cmm *cmm, uint32_t id, const char *how, struct cmm_update *u)
{
	cmm->membership.lost &= ~node_bit(id);
	cmm->dead_sent &= ~node_bit(id);
	cmm->left &= ~node_bit(id);
	cmm_note_as(u, "membership", "CMM: Node %u is dead (%s).", id, how);
}

void lost_add(struct cmm *cmm, uint32_t id, uint64_t incarnation)
{
	cmm->membership.lost |= node_bit(id);
	cmm->lost_incarnation[id] = incarnation;
	cmm->fence_due_ms[id] = 0;
}

bool cmm_needs_disk_fencing(const struct cmm *cmm, uint32_t id)
{
	return cmm->config.votes.fence_required && !nodeset_has(cmm->clean, id);
}

/* When the last promises of all members to a lost node are over.  0: not known yet, or waiting is not enough (fencing is required). */
static uint64_t dead_due_ms(const struct cmm *cmm, uint32_t id)
{
	if (nodeset_has(cmm->left, id))
		return 1;       /* at once */
	if (cmm_needs_disk_fencing(cmm, id) && nodeset_has(cmm->config.votes.fence, id))
		return 0;
	return lease_all_stopped(cmm) ? MAX(cmm->promised_ms[id], (uint64_t)1) : 0;
}

bool cmm_speaks_for_cluster(const struct cmm *cmm)
{
	return cmm_is_president(cmm) && !cmm->proposal && cmm->in_force && !cmm->leaving && !cmm_is_parked(cmm, cmm->now_ms);
}

static void say_dead(struct cmm *cmm, struct cmm_dead dead, struct cmm_update *u)
{
	dead.incarnation = cmm->lost_incarnation[dead.node];
	dead.silent_ms = cmm->lease.heard_ms[dead.node] ? cmm->now_ms - cmm->lease.heard_ms[dead.node] : 0;
	cmm->dead_sent |= node_bit(dead.node);
	cmm_send(u, CMM_DEAD, &dead);
}

void lost_say_dead(struct cmm *cmm, uint32_t id, enum cmm_death how, const char *by, struct cmm_update *u)
{
	say_dead(cmm, (struct cmm_dead) { .node = id, .how = how, .by = by }, u);
}

nodeset cmm_expired(const struct cmm *cmm)
{
	nodeset expired = 0;

	if (cmm_speaks_for_cluster(cmm) && !cmm->stale)
		FOR_EACH_NODE(id, cmm->membership.lost & ~cmm->dead_sent & ~cmm->left) {
			uint64_t due = dead_due_ms(cmm, id);

			if (due && due <= cmm->now_ms)
				expired |= node_bit(id);
		}
	return expired;
}

void lost_on_isolated(struct cmm *cmm, const struct cmm_event *event, struct cmm_update *u)
{
	bool parked = parking_held_ms(cmm, event->node) > cmm->now_ms;

	if (nodeset_has(cmm_expired(cmm), event->node))
		say_dead(cmm, (struct cmm_dead) { .node = event->node, .how = DEATH_LEASE, .by = event->how ? event->how : "", .parked = parked,
						  .exposed = parked && event->exposed }, u);
}

/* A lost node is dead when it has sent `leave`, when its lease is over and it is isolated, or when a fence agent has succeeded. */
void lost_announce(struct cmm *cmm, uint64_t now_ms, struct cmm_update *u)
{
	/* If this node was paused, the cluster may have gone on without it, and the lost node may be a member again, which must not be
	 * fenced.  So this node acts only if at least half of its lease is left: then a majority has confirmed it a moment ago. */
	cmm->stale = !lease_is_fresh(cmm, now_ms);
	if (!cmm_speaks_for_cluster(cmm) || cmm->stale)
		return;
	FOR_EACH_NODE(id, cmm->membership.lost & ~cmm->dead_sent & cmm->left)
		lost_say_dead(cmm, id, DEATH_LEFT, "", u);
}

uint64_t lost_due_ms(const struct cmm *cmm)
{
	uint64_t due = 0;

	if (!cmm_speaks_for_cluster(cmm) || !cmm->membership.lost)
		return 0;
	if (cmm->stale)
		return cmm->now_ms + cmm->config.timers.beat_ms;
	FOR_EACH_NODE(id, cmm->membership.lost & ~cmm->dead_sent) {
		uint64_t when = dead_due_ms(cmm, id);

		if (when > cmm->now_ms)
			sooner(&due, when);
	}
	return due;
}

void lost_on_dead(struct cmm *cmm, const struct cmm_event *event, struct cmm_update *u)
{
	const struct cmm_dead *dead = message_body(event->message);
	nodeset absent = node_bit(dead->node) & ~cmm->membership.members;

	if (!cmm->in_force && !event->missed)
		return;         /* the president of the next epoch declares the node dead again */
	cmm->declared |= node_bit(dead->node);
	if (dead->parked) {
		cmm->membership.parked |= absent & ~cmm->ended;
		cmm->membership.exposed |= dead->exposed ? absent & ~cmm->ended : 0;
	} else {
		parking_release(cmm, dead->node);
		if (dead->how != DEATH_LEASE || !nodeset_has(cmm->config.votes.fence | cmm->unguarded, dead->node))
			clean_add(cmm, absent, u);
	}
	if (nodeset_has(cmm->membership.lost, dead->node))
		declare_dead(cmm, dead->node, cmm_death_names[dead->how], u);
}

uint64_t cmm_lost_incarnation(const struct cmm *cmm, uint32_t id)
{
	return cmm->lost_incarnation[id];
}
