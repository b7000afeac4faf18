/* Members that the ring has lost may come back.  So a view delays the epoch without them:
 *
 *   - while they still send beats;
 *   - after a fault that has parked this node, too;
 *   - while they are silent, for their patience (src/core/patience).
 *
 * No epoch is in force meanwhile, so nothing is decided, and nobody is fenced.  A member that needs a
 * decision sends `hurry`.  No safety rule depends on any of this: a proposal may be late for any reason. */
#include "core/cmm/state.h"

static nodeset missing_members(const struct cmm *cmm)
{
	return cmm->membership.ready & ~cmm->view & ~cmm->left & cmm->config.votes.configured;
}

/* ---- members that live ---- */

/* When the last of the missing members counts as silent; 0: all do.  A node that is cut off or dead has
 * already been silent for longer when the ring reports its loss. */
static uint64_t silent_from_ms(const struct cmm *cmm)
{
	nodeset missing = missing_members(cmm) & ~cmm->lease.outside;
	uint64_t latest = 0, beat_ms = cmm->config.timers.beat_ms;

	if (missing & cmm->lease.relayed)
		return cmm->now_ms + beat_ms;
	FOR_EACH_NODE(id, missing)
		if (cmm->lease.heard_ms[id])
			latest = MAX(latest, cmm->lease.heard_ms[id] + LEASE_SILENT_BEATS * beat_ms);
	/* The others count as silent only if this node has sent a beat since.  Otherwise its failfastd may
	 * hang, and then it does not hear any node. */
	if (latest <= cmm->lease.sent_ms)
		return 0;
	return latest > cmm->now_ms ? latest : cmm->now_ms + beat_ms;
}

/* After a fault that has parked this node, the others may come back one after the other.  Returns until when
 * to wait for those that have not been heard since; 0: do not wait. */
static uint64_t stragglers_due_ms(const struct cmm *cmm)
{
	/* The ring may be faster than the beats. */
	uint64_t since = cmm->parked_ms ? cmm->possible_since_ms : cmm->resumed_ms;
	uint64_t end = since + cmm->config.timers.formation_ms;

	if (!since || cmm->now_ms >= end)
		return 0;
	FOR_EACH_NODE(id, missing_members(cmm) & ~cmm->lease.ended)
		if (cmm->lease.heard_ms[id] + cmm->config.timers.beat_ms < since)
			return MIN(end, cmm->now_ms + cmm->config.timers.beat_ms);
	return 0;
}

uint64_t waiting_for_living_ms(const struct cmm *cmm)
{
	const struct cmm_timers *t = &cmm->config.timers;
	uint64_t since = MAX(cmm->apart_ms, cmm->resumed_ms), silent = silent_from_ms(cmm);
	uint64_t end = MAX(since, cmm->wait.patient_ms) + t->formation_ms + t->takeover_ms;

	if (!cmm_is_ready(cmm))
		return 0;
	return silent && cmm->now_ms < end ? MIN(silent, end) : stragglers_due_ms(cmm);
}

/* ---- silent members ---- */

void cmm_set_patience(struct cmm *cmm, uint32_t id, uint32_t ms)
{
	cmm->wait.patience_ms[id] = ms;
}

/* A node that pauses again before the ring has found it gets its patience anew, but not for ever. */
static uint64_t patience_end_ms(const struct cmm *cmm, uint32_t id)
{
	const struct cmm_timers *t = &cmm->config.timers;
	uint64_t ms = cmm->wait.patience_ms[id];

	if (ms <= t->takeover_ms)
		return 0;
	if (cmm->wait.hurries || cmm->membership.lost)
		ms = MIN(ms, (uint64_t)t->takeover_ms + CMM_HURRY_MS);
	return MIN(cmm->lease.heard_ms[id], cmm->wait.missed_ms[id] + ms + t->formation_ms) + ms;
}

uint64_t cmm_patient_until_ms(const struct cmm *cmm)
{
	uint64_t until = UINT64_MAX, silence_ms = (uint64_t)LEASE_SILENT_BEATS * cmm->config.timers.beat_ms;
	nodeset missing = missing_members(cmm);

	if (!missing || !cmm_is_ready(cmm) || (missing & (cmm->lease.ended | cmm->lease.outside)))
		return 0;
	FOR_EACH_NODE(id, missing)
		if (cmm->lease.heard_ms[id] + silence_ms <= cmm->now_ms)
			until = MIN(until, patience_end_ms(cmm, id));
	/* A parked node may need a new epoch to go on.  So it waits only for takeover_time, which is enough
	 * to take a quorum device. */
	if (cmm->parked_ms && until != UINT64_MAX)
		until = MIN(until, cmm->parked_ms + cmm->config.timers.takeover_ms);
	return until != UINT64_MAX && until > cmm->now_ms ? until : 0;
}

/* Beats are no events, so it looks for them. */
uint64_t waiting_due_ms(const struct cmm *cmm)
{
	uint64_t until = cmm_patient_until_ms(cmm);

	return until ? MIN(until, cmm->now_ms + cmm->config.timers.beat_ms) : waiting_for_living_ms(cmm);
}

bool cmm_can_hurry(const struct cmm *cmm)
{
	return !cmm->wait.has_urged && cmm_patient_until_ms(cmm);
}

void waiting_urge(struct cmm *cmm, struct cmm_update *u)
{
	cmm->wait.has_urged = true;
	cmm_send(u, CMM_HURRY, &(struct cmm_hurry){ 0 });
}

void waiting_on_hurry(struct cmm *cmm, const struct cmm_event *event, struct cmm_update *u)
{
	if (!cmm->wait.hurries && cmm_patient_until_ms(cmm))
		cmm_note_as(u, "patience", "CMM: Node %u needs a decision, so the members wait no longer.",
			    event->message->from);
	cmm->wait.hurries = true;
}

void waiting_view(struct cmm *cmm, nodeset old)
{
	FOR_EACH_NODE(id, old & ~cmm->view)
		cmm->wait.missed_ms[id] = cmm->now_ms;
	cmm->wait.hurries = cmm->wait.has_urged = false;
}

void waiting_work(struct cmm *cmm, struct cmm_update *u)
{
	uint64_t until = cmm_patient_until_ms(cmm);

	if (!until)
		return;
	if (cmm->wait.patient_ms < cmm->view_ms && cmm_may_be_quorate(cmm, cmm->view))
		cmm_note_as(u, "patience", "CMM: Node %u may be pausing; the members wait up to %u ms more.",
			    nodeset_next(missing_members(cmm), 0), (unsigned)(until - cmm->now_ms));
	cmm->wait.patient_ms = cmm->now_ms;
}
