/* The membership monitor's side of the lease: settings for failfastd, and its reports.  Protocol: src/core/lease/README.md. */
#include "core/cmm/state.h"

#include <stdio.h>

bool lease_is_fresh(const struct cmm *cmm, uint64_t now_ms)
{
	return cmm->lease.until_ms >= now_ms + cmm->config.timers.lease_ms / 2;
}

/* ---- settings for failfastd ---- */

struct lease_setting cmm_lease_setting(const struct cmm *cmm)
{
	const struct cmm_timers *t = &cmm->config.timers;

	return (struct lease_setting) {
		.self = cmm->config.self, .incarnation = cmm->config.incarnation,
		.nodes = cmm->config.votes.configured & ~node_bit(cmm->config.self),
		.beat_ms = t->beat_ms, .lease_ms = t->lease_ms, .margin_ms = t->margin_ms, .longest_ms = cmm->longest_ms,
		.grace_ms = parking_grace_ms(cmm), .longest_grace_ms = cmm->longest_grace_ms,
	};
}

struct lease_members cmm_lease_members(const struct cmm *cmm)
{
	struct lease_members members = { .epoch = cmm->membership.epoch, .members = cmm->membership.members };

	FOR_EACH_NODE(id, members.members)
		members.incarnation[id] = cmm->membership.member[id].incarnation;
	return members;
}

const struct lease_count *cmm_lease_count(const struct cmm *cmm) { return &cmm->count; }

static struct lease_count count_now(const struct cmm *cmm)
{
	struct lease_count count = { .number = cmm->count.number, .needed = cmm_votes_needed(cmm) };

	static_assert(CMM_DEVICE_ID_MAX <= LEASE_DEVICES_MAX, "every device has a place");
	FOR_EACH_NODE(id, cmm->config.votes.configured)
		count.node[id] = cmm->config.votes.node[id];
	FOR_EACH_DEVICE(cmm, id)
		if (quorum_counts_for_lease(cmm, id)) {
			count.device[id].votes = cmm->config.votes.device[id].votes;
			count.device[id].keyed = quorum_keys_known(cmm, id);
		}
	return count;
}

/* Sends only changes to failfastd, with one exception.  After a change of the table it always sends the count, because all members wait for
 * the report that the lease of this node is counted by the new votes.  The count itself may be the same, for example on a node that does not
 * hold the device whose votes changed. */
void lease_tell(struct cmm *cmm, struct cmm_update *u)
{
	struct lease_setting setting = cmm_lease_setting(cmm);
	struct lease_count count = count_now(cmm);

	if (memcmp(&setting, &cmm->setting, sizeof setting) != 0) {
		cmm->setting = setting;
		u->tell_setting = true;
	}
	if (cmm->recount || memcmp(&count, &cmm->count, sizeof count) != 0) {
		cmm->recount = false;
		count.number++;
		cmm->count = count;
		u->tell_count = true;
	}
	u->acts = cmm_is_ready(cmm) && !cmm->leaving;
}

/* ---- reports of failfastd, which each member passes on in the log ---- */

void lease_say_stopped(struct cmm *cmm, struct cmm_update *u)
{
	const struct lease_report *report = &cmm->report;
	struct cmm_stopped stopped = { .epoch = report->epoch, .counted = report->counted == cmm->count.number,
				       .generation = cmm->config.votes.generation };

	if (!cmm->report_waits || !cmm->in_force || report->epoch != cmm->membership.epoch)
		return;
	if (cmm->seen_stored < report->epoch && !nodeset_has(cmm->membership.behind, cmm->config.self))
		return;
	cmm->report_waits = false;
	for (uint32_t id = 1; id <= CMM_NODE_ID_MAX; id++)
		if (!nodeset_has(cmm->membership.members, id)) {
			struct cmm_promise promise = { id, report->left_ms[id], nodeset_has(cmm->clean, id) ? 0 : report->held_ms[id] };

			if (promise.left_ms || promise.held_ms)
				stopped.promises[stopped.promises_count++] = promise;
		}
	FOR_EACH_DEVICE(cmm, id)
		if (stopped.counted)
			stopped.devices[stopped.devices_count++] = (struct cmm_counted) { id, quorum_keys_known(cmm, id) };
	cmm_send(u, CMM_STOPPED, &stopped);
}

/* The epoch has to be on the disk before "stopped" is sent.  Otherwise this node could reboot and then help a side that was left out.
 * A member that is behind may do that, but each majority has a writer, too. */
void lease_on_report(struct cmm *cmm, const struct lease_report *report, struct cmm_update *u)
{
	if (report->resumes != cmm->report.resumes)
		cmm->resumed_ms = cmm->now_ms;
	cmm->report = *report;
	cmm->report_waits = true;
	lease_say_stopped(cmm, u);
	if (report->confirmers)
		race_begin(cmm, report->confirmers, u);
}

void lease_on_stopped(struct cmm *cmm, const struct cmm_event *event, struct cmm_update *u)
{
	const struct cmm_stopped *stopped = message_body(event->message);
	nodeset from = node_bit(event->message->from);

	(void)u;
	if (!cmm->in_force || stopped->epoch != cmm->membership.epoch)
		return;
	cmm->stopped |= from;
	for (size_t i = 0; i < stopped->promises_count; i++) {
		const struct cmm_promise *promise = &stopped->promises[i];

		cmm->promised_ms[promise->node] = MAX(cmm->promised_ms[promise->node], event->now_ms + promise->left_ms);
		if (promise->held_ms)
			cmm->held_ms[promise->node] = MAX(cmm->held_ms[promise->node], event->now_ms + promise->held_ms);
	}
	cmm->counted &= ~from;
	if (stopped->counted && stopped->generation >= cmm->votes_since)
		cmm->counted |= from;
	/* Devices where the lease of the sender is counted with the key of this node. */
	for (uint32_t id = 1; id <= CMM_DEVICE_ID_MAX; id++)
		cmm->device[id].counted &= ~from;
	for (size_t i = 0; i < stopped->devices_count; i++)
		if (quorum_has(cmm, stopped->devices[i].device) && nodeset_has(stopped->devices[i].keyed, cmm->config.self))
			cmm->device[stopped->devices[i].device].counted |= from;
}

bool cmm_is_settled(const struct cmm *cmm) { return lease_all_stopped(cmm); }

bool lease_all_stopped(const struct cmm *cmm)
{
	return cmm->in_force && !(cmm->membership.members & ~cmm->stopped);
}

uint64_t lease_promised_ms(const struct cmm *cmm)
{
	uint64_t latest = 1;

	FOR_EACH_NODE(id, ~cmm->membership.members) {
		latest = MAX(latest, cmm->promised_ms[id]);
		latest = MAX(latest, parking_held_ms(cmm, id));
	}
	return lease_all_stopped(cmm) ? latest : 0;
}

uint64_t cmm_votes_settled_ms(const struct cmm *cmm)
{
	return cmm->membership.members & ~cmm->counted ? 0 : lease_promised_ms(cmm);
}
