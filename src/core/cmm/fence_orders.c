/* When fence agents run.  The president has a node fenced until that has worked or the node is back, also
 * after the end of its lease: a machine whose daemons hang does not end itself.  A node that joins is
 * unfenced before it becomes ready. */
#include "core/cmm/state.h"

#include "base/buf.h"

#define RETRY_MS      1000u  /* while groups wait */
#define RETRY_LATE_MS 60000u /* for a node that is declared dead */

/* ---- fencing ---- */

nodeset cmm_unfenced(const struct cmm *cmm)
{
	nodeset absent = cmm->membership.lost | (~cmm->membership.members & ~cmm->excluded);

	return absent & cmm->config.votes.fence & ~cmm->clean & ~cmm->left;
}

/* A node that was missing when this one joined may still be booting. */
static uint64_t first_try_ms(const struct cmm *cmm, uint32_t id)
{
	return cmm->lost_incarnation[id] ? 1 : cmm->joined_ms + cmm->config.votes.startup_delay_ms;
}

bool cmm_fencing_is_delayed(const struct cmm *cmm, uint32_t id)
{
	return nodeset_has(cmm_unfenced(cmm), id) && first_try_ms(cmm, id) > cmm->now_ms;
}

/* A node that parks may come back without a reboot until its second deadline. */
static nodeset spared(const struct cmm *cmm)
{
	if (!parking_grace_ms(cmm) || cmm->config.votes.fence_required)
		return 0;
	return (cmm->membership.lost | cmm->membership.parked) & ~cmm->awaited;
}

static nodeset to_order(const struct cmm *cmm)
{
	return cmm->config.votes.fence && cmm_speaks_for_cluster(cmm)
		       ? cmm_unfenced(cmm) & ~cmm->fencing & ~cmm->fence_said & ~spared(cmm)
		       : 0;
}

static uint64_t next_try_ms(const struct cmm *cmm, uint32_t id)
{
	return MAX(first_try_ms(cmm, id), cmm->fence_due_ms[id]);
}

void fence_orders_give(struct cmm *cmm, struct cmm_update *u)
{
	FOR_EACH_NODE(id, cmm->stale ? 0 : to_order(cmm))
		if (cmm->now_ms >= next_try_ms(cmm, id)) {
			cmm->fencing |= node_bit(id);
			u->fence |= node_bit(id);
		}
}

uint64_t fence_orders_due_ms(const struct cmm *cmm)
{
	uint64_t due = 0;

	FOR_EACH_NODE(id, to_order(cmm))
		sooner(&due, cmm->stale ? cmm->now_ms + cmm->config.timers.beat_ms : next_try_ms(cmm, id));
	return due;
}

bool cmm_fence_wanted(const struct cmm *cmm, uint32_t id, uint64_t incarnation)
{
	return cmm_speaks_for_cluster(cmm) && nodeset_has(cmm_unfenced(cmm) & ~cmm->fence_said, id) &&
	       cmm->lost_incarnation[id] == incarnation;
}

static void say_fenced(struct cmm *cmm, uint32_t id, const char *by, struct cmm_update *u)
{
	cmm->fence_said |= node_bit(id);
	if (nodeset_has(cmm->membership.lost & ~cmm->dead_sent, id))
		lost_say_dead(cmm, id, DEATH_FENCED, by, u);
	else
		cmm_send(u, CMM_FENCED, &(struct cmm_fenced){ .node = id, .by = by });
}

void fence_orders_ended(struct cmm *cmm, const struct cmm_event *event, struct cmm_update *u)
{
	uint32_t id = event->node;

	cmm->fencing &= ~node_bit(id);
	if (event->error) {
		cmm_note(u, "CMM: Node %u could not be fenced: %s", id, event->error);
		cmm->fence_due_ms[id] =
			event->now_ms + (nodeset_has(cmm->membership.lost | cmm->membership.parked, id)
						 ? RETRY_MS
						 : RETRY_LATE_MS);
	} else if (cmm_fence_wanted(cmm, id, event->incarnation)) {
		say_fenced(cmm, id, event->how ? event->how : "", u);
	}
}

void fence_orders_confirmed(struct cmm *cmm, uint32_t id, struct cmm_update *u)
{
	if (cmm_speaks_for_cluster(cmm) && nodeset_has(~cmm->membership.members & ~cmm->fence_said, id))
		say_fenced(cmm, id, "an administrator", u);
}

void fence_orders_on_fenced(struct cmm *cmm, const struct cmm_event *event, struct cmm_update *u)
{
	const struct cmm_fenced *fenced = message_body(event->message);

	if (!cmm->in_force && !event->missed)
		return;
	cmm_note(u, "CMM: Node %u is fenced by %s.", fenced->node, fenced->by);
	parking_release(cmm, fenced->node);
	clean_add(cmm, node_bit(fenced->node) & ~cmm->membership.members, u);
}

/* ---- unfencing ---- */

/* It runs only in an epoch in force, because no order to fence this node is left then. */
bool unfence_is_done(struct cmm *cmm, struct cmm_update *u)
{
	if (!nodeset_has(cmm->config.votes.fence, cmm->config.self))
		return true;
	if (cmm->unfence == UNFENCE_DUE && cmm->now_ms >= cmm->unfence_due_ms) {
		cmm->unfence = UNFENCE_RUNS;
		u->unfence = true;
	}
	return cmm->unfence == UNFENCE_DONE;
}

void unfence_ended(struct cmm *cmm, const struct cmm_event *event, struct cmm_update *u)
{
	if (cmm->unfence != UNFENCE_RUNS || event->epoch != cmm->membership.epoch)
		return;
	if (event->error && !streq(event->error, cmm->unfence_error))
		cmm_note(u, "CMM: This node could not be unfenced: %s", event->error);
	text_printf(cmm->unfence_error, sizeof cmm->unfence_error, "%s", event->error ? event->error : "");
	cmm->unfence = event->error ? UNFENCE_DUE : UNFENCE_DONE;
	cmm->unfence_due_ms = event->error ? event->now_ms + RETRY_MS : 0;
}

char *unfence_waiting_for(const struct cmm *cmm)
{
	if (!nodeset_has(cmm->config.votes.fence, cmm->config.self) || cmm->unfence == UNFENCE_DONE)
		return NULL;
	return xasprintf("waiting until its fence agents have unfenced this node%s%s",
			 cmm->unfence_error[0] ? ": " : "", cmm->unfence_error);
}
