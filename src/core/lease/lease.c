#include "core/lease/lease.h"

#include <stdio.h>

#include "base/macros.h"

/* How long a node whose lease is over waits for the answer to an urgent beat.  So if machines were paused at the same time, all can go on. */
#define ANSWER_NS (10 * NS_PER_MS)
/* A panic takes less than this: to log the reason and reset the machine. */
#define END_NS    (24 * NS_PER_MS)
/* The margin for a lease of another node, which may be longer than that of this node.  Each clock may be wrong by half a per cent, and a node
 * resets within 36 ms. */
#define MARGIN_MS(lease_ms) ((lease_ms) / 100 + 37)
/* A grace on the clock of another node. */
#define WITH_DRIFT_MS(grace_ms) ((grace_ms) + (grace_ms) / 100)

void lease_init(struct lease *l, uint64_t now_ns)
{
	*l = (struct lease) { .start_ns = now_ns };
}

/* ---- the lease of this node ---- */

/* The lease also runs while the machine is suspended. */
static uint64_t lease_clock(const struct lease *l, uint64_t now_ns) { return now_ns + l->slept_ns; }

static bool is_majority(const struct lease_count *count, nodeset set)
{
	uint32_t votes = 0;

	FOR_EACH_NODE(id, set)
		votes += count->node[id];
	for (size_t i = 0; i <= LEASE_DEVICES_MAX; i++)
		if (count->device[i].keyed && !(count->device[i].keyed & ~set))
			votes += count->device[i].votes;
	return count->needed && votes >= count->needed;
}

/* Nodes that have confirmed this beat or a later one, this node included. */
static nodeset confirmed_by(const struct lease *l, uint64_t beat)
{
	nodeset set = node_bit(l->setting.self);

	FOR_EACH_NODE(id, l->setting.nodes)
		if (l->peer[id].confirmed >= beat)
			set |= node_bit(id);
	return set;
}

/* The newest beat that a majority has confirmed; 0: there is none. */
static uint64_t confirmed_beat(const struct lease *l, const struct lease_count *count)
{
	uint64_t best = is_majority(count, node_bit(l->setting.self)) ? l->beat : 0;

	FOR_EACH_NODE(id, l->setting.nodes) {
		uint64_t beat = l->peer[id].confirmed;

		if (beat > best && is_majority(count, confirmed_by(l, beat)))
			best = beat;
	}
	return best;
}

/* The end of the lease that this beat gives; 0: none. */
static uint64_t end_of(const struct lease *l, uint64_t beat)
{
	return beat && beat + LEASE_BEATS_KEPT > l->beat ? l->end_ns[beat % LEASE_BEATS_KEPT] : 0;
}

/* A longer grace counts from the first lease that was promised with it. */
static void extend(struct lease *l, uint64_t beat)
{
	if (end_of(l, beat) < l->until_ns)
		return;
	l->until_ns = end_of(l, beat);
	if (beat && beat >= l->grace_from)
		l->grace_ms = l->setting.grace_ms;
}

/* False also if a device has only been taken or lost. */
static bool votes_differ(const struct lease_count *a, const struct lease_count *b)
{
	for (size_t i = 0; i <= LEASE_DEVICES_MAX; i++)
		if (a->device[i].votes && b->device[i].votes && a->device[i].votes != b->device[i].votes)
			return true;
	return a->needed != b->needed || memcmp(a->node, b->node, sizeof a->node) != 0;
}

/* A new count is used as soon as a majority by the new count has confirmed the lease, too.  After that the old count is not used any more.  So
 * two nodes always use the same count or successive ones, and their majorities have a voter in common.  A parked node keeps its votes,
 * but a device that it has taken may give it a lease again. */
static void renew(struct lease *l, uint64_t now_ns)
{
	uint64_t beat, next;

	extend(l, confirmed_beat(l, &l->count));
	if (l->next.number == l->count.number)
		return;
	beat = confirmed_beat(l, &l->next);
	next = end_of(l, beat);
	if (beat < l->grace_from && l->acts && l->grace_ms)
		return;                 /* that beat has asked for another grace */
	if (l->acts && l->grace_ms && l->until_ns <= lease_clock(l, now_ns) && votes_differ(&l->count, &l->next))
		return;
	if (l->acts && (next + 2 * l->setting.beat_ms * NS_PER_MS < l->until_ns || next <= lease_clock(l, now_ns)))
		return;
	l->count = l->next;
	l->until_ns = 0;
	extend(l, beat);
}

void lease_recount(struct lease *l, uint64_t now_ns, const struct lease_count *count)
{
	l->next = *count;
	renew(l, now_ns);
}

void lease_act(struct lease *l, bool acts) { l->acts = acts; }
void lease_set_load(struct lease *l, enum lease_load load) { l->load = load; }

bool lease_parks(const struct lease *l) { return l->grace_ms && l->load != LEASE_LOAD_UNPARKABLE; }
bool lease_is_parked(const struct lease *l) { return l->parked; }

/* When the node panics, including slept_ns; UINT64_MAX: never. */
static uint64_t deadline(const struct lease *l)
{
	if (!l->acts || (lease_parks(l) && l->load == LEASE_LOAD_NONE))
		return UINT64_MAX;
	return l->until_ns + (lease_parks(l) ? l->grace_ms * NS_PER_MS : 0);
}

/* Also an unparkable node has its grace: the others wait that long for its data. */
uint64_t lease_deadline_ns(const struct lease *l)
{
	uint64_t end = l->undo_ns ?: l->until_ns + l->grace_ms * NS_PER_MS;

	return !l->undo_ns && deadline(l) == UINT64_MAX ? 0 : end > l->slept_ns ? end - l->slept_ns : 1;
}

void lease_slept(struct lease *l, uint64_t slept_ns) { l->slept_ns = MAX(l->slept_ns, slept_ns); }

uint64_t lease_until_ns(const struct lease *l) { return l->until_ns > l->slept_ns ? l->until_ns - l->slept_ns : 0; }
uint64_t lease_sent_ns(const struct lease *l) { return l->beat ? l->sent_ns : 0; }
uint64_t lease_heard_ns(const struct lease *l, uint32_t id) { return l->peer[id].heard_ns; }

/* ---- nodes that are confirmed ---- */

static void confirm_nobody(struct lease *l)
{
	for (uint32_t id = 1; id <= NODE_ID_MAX; id++)
		l->peer[id].member = l->peer[id].confirms = 0;
}

/* clusterd has restarted or left.  Earlier promises stay. */
static void begin_life(struct lease *l)
{
	confirm_nobody(l);
	for (uint32_t id = 1; id <= NODE_ID_MAX; id++)
		l->peer[id].confirmed = l->peer[id].heard_ns = 0;
	l->count = l->next = (struct lease_count) { 0 };
	l->epoch = l->told_epoch = l->told_count = l->told_beat = 0;
	l->beat = l->beat_due_ns = l->until_ns = l->urgent_from = l->give_up_ns = 0;
	l->acts = l->parked = l->told_parked = false;
	l->load = LEASE_LOAD_UNPARKABLE;
	l->grace_ms = 0;
	l->grace_from = l->resumes = l->told_resumes = 0;
}

void lease_set(struct lease *l, uint64_t now_ns, const struct lease_setting *setting)
{
	if (setting->incarnation != l->setting.incarnation) {
		begin_life(l);
		l->beat_due_ns = now_ns;
	}
	if (setting->grace_ms != l->setting.grace_ms)
		l->grace_from = l->beat + 1;
	l->grace_ms = MIN(l->grace_ms, setting->grace_ms);
	l->beat_due_ns = MIN(l->beat_due_ns, now_ns + setting->beat_ms * NS_PER_MS);
	l->setting = *setting;
	l->setting.nodes &= ~node_bit(setting->self);
}

void lease_leave(struct lease *l)
{
	begin_life(l);
	l->setting.incarnation = 0;
	l->setting.nodes = 0;
	l->rejoined = false;
}

void lease_begin_undo(struct lease *l)
{
	uint64_t end = deadline(l);

	lease_leave(l);
	l->rejoined = true;
	l->undo_ns = end == UINT64_MAX ? l->undo_ns : MAX(end, (uint64_t)1);
}

void lease_undone(struct lease *l) { l->undo_ns = 0; }

void lease_stop_others(struct lease *l, const struct lease_members *members)
{
	l->epoch = members->epoch;
	l->told_epoch = 0;
	for (uint32_t id = 1; id <= NODE_ID_MAX; id++) {
		struct lease_peer *peer = &l->peer[id];
		uint64_t member = nodeset_has(members->members, id) ? members->incarnation[id] : 0;

		if (member != peer->member)
			peer->confirms = 0;
		peer->member = member;
	}
}

/* Nodes that have confirmed one of the last beats, if they are not a majority; else 0. */
static nodeset last_confirmers(const struct lease *l)
{
	nodeset set = l->acts && l->beat > LEASE_SILENT_BEATS ? confirmed_by(l, l->beat - LEASE_SILENT_BEATS) : 0;

	return is_majority(&l->count, set) ? 0 : set;
}

bool lease_has_news(const struct lease *l)
{
	return l->epoch && (l->epoch != l->told_epoch || l->count.number != l->told_count || l->parked != l->told_parked ||
			    l->resumes != l->told_resumes || (l->beat != l->told_beat && last_confirmers(l)));
}

struct lease_report lease_report(struct lease *l, uint64_t now_ns)
{
	uint64_t first = l->start_ns + l->setting.longest_ms * NS_PER_MS;
	uint64_t first_held = first + WITH_DRIFT_MS(l->setting.longest_grace_ms) * NS_PER_MS;
	struct lease_report report = { .epoch = l->epoch, .counted = l->count.number, .confirmers = last_confirmers(l), .resumes = l->resumes };

	for (uint32_t id = 1; id <= NODE_ID_MAX; id++) {
		uint64_t promised = MAX(l->peer[id].promised_ns, first), held = MAX(l->peer[id].held_ns, first_held);

		if (promised > now_ns)
			report.left_ms[id] = (uint32_t)((promised - now_ns) / NS_PER_MS + 1);
		if (held > MAX(promised, now_ns))
			report.held_ms[id] = (uint32_t)((held - now_ns) / NS_PER_MS + 1);
	}
	l->told_parked = l->parked;
	l->told_resumes = l->resumes;
	l->told_epoch = report.epoch;
	l->told_count = report.counted;
	l->told_beat = l->beat;
	return report;
}

/* ---- beats ---- */

bool lease_beat_due(const struct lease *l, uint64_t now_ns)
{
	return l->setting.incarnation && now_ns >= l->beat_due_ns;
}

/* A node that confirms a beat also confirms the earlier ones, but promises only the lease in this beat.  So when the lease has become
 * shorter, the earlier beats must not give a lease beyond end_ns. */
static void end_no_later(struct lease *l, uint64_t end_ns)
{
	if (l->end_ns[l->beat % LEASE_BEATS_KEPT] <= end_ns)
		return;
	for (size_t i = 0; i < LEASE_BEATS_KEPT; i++)
		l->end_ns[i] = MIN(l->end_ns[i], end_ns);
}

void lease_begin_beat(struct lease *l, uint64_t now_ns)
{
	uint64_t end_ns = lease_clock(l, now_ns) + l->setting.lease_ms * NS_PER_MS;

	end_no_later(l, end_ns);
	l->beat++;
	l->end_ns[l->beat % LEASE_BEATS_KEPT] = end_ns;
	l->asked_ms = l->setting.lease_ms;
	l->sent_ns = now_ns;
	l->beat_due_ns = now_ns + l->setting.beat_ms * NS_PER_MS;
	renew(l, now_ns);       /* this node may be a majority by itself */
}

struct lease_beat lease_beat_to(const struct lease *l, uint32_t to)
{
	return (struct lease_beat) {
		.from = l->setting.self, .to = to, .incarnation = l->setting.incarnation, .number = l->beat,
		.lease_ms = l->beat ? l->asked_ms : l->setting.lease_ms, .grace_ms = l->setting.grace_ms, .urgent = l->urgent_from || l->parked,
		.confirms_incarnation = l->peer[to].member, .confirms = l->peer[to].confirms, .rejoined = l->rejoined,
	};
}

bool lease_receive(struct lease *l, uint64_t now_ns, const struct lease_beat *beat)
{
	uint64_t promised = now_ns + (beat->lease_ms + MAX(l->setting.margin_ms, MARGIN_MS(beat->lease_ms))) * NS_PER_MS;
	struct lease_peer *peer;
	bool is_new, hurries;

	if (!l->setting.incarnation || beat->to != l->setting.self || !nodeset_has(l->setting.nodes, beat->from))
		return false;
	peer = &l->peer[beat->from];
	/* Confirmations for an earlier incarnation of this node do not count. */
	if (beat->confirms_incarnation == l->setting.incarnation && beat->confirms > peer->confirmed && beat->confirms <= l->beat) {
		peer->confirmed = beat->confirms;
		renew(l, now_ns);
	}
	if (!peer->member || beat->incarnation != peer->member || beat->number < peer->confirms)
		return false;
	/* The promise is noted before the confirmation is sent. */
	peer->promised_ns = MAX(peer->promised_ns, promised);
	peer->held_ns = MAX(peer->held_ns, promised + WITH_DRIFT_MS((uint64_t)beat->grace_ms) * NS_PER_MS);
	peer->heard_ns = now_ns;
	is_new = beat->number > peer->confirms;
	peer->confirms = beat->number;
	/* While takeover_time rises, the next beat of this node may come too late for the short lease that the peer still has. */
	hurries = beat->lease_ms < l->setting.lease_ms || (peer->lease_ms && peer->lease_ms < beat->lease_ms);
	peer->lease_ms = beat->lease_ms;
	return (beat->urgent || hurries) && is_new;          /* only one answer: else two urgent nodes would answer each other for ever */
}

/* ---- the end ---- */

enum lease_verdict lease_judge(struct lease *l, uint64_t now_ns, char reason[LEASE_REASON_MAX])
{
	uint64_t clock = lease_clock(l, now_ns), promised;
	bool over = l->acts && clock >= l->until_ns;

	if (l->undo_ns && clock >= l->undo_ns) {
		(void)snprintf(reason, LEASE_REASON_MAX, "Failfast: Aborting because this node has not given up its data within heartbeat_timeout.");
		return LEASE_OVER;
	}
	l->resumes += l->parked && !over;
	l->parked = over && (l->parked || lease_parks(l));
	if (clock < deadline(l)) {
		l->urgent_from = l->give_up_ns = 0;
		return l->parked ? LEASE_PARKED : LEASE_FINE;
	}
	if (!l->urgent_from) {
		promised = deadline(l) + l->setting.margin_ms * NS_PER_MS;
		l->urgent_from = l->beat + 1;
		l->give_up_ns = now_ns + ANSWER_NS;
		/* If promises to this node may still run, it has to panic before they end. */
		if (clock < promised)
			l->give_up_ns = MIN(l->give_up_ns, now_ns + (promised - clock > END_NS ? promised - clock - END_NS : 0));
		return LEASE_ASK;
	}
	if (now_ns < l->give_up_ns)
		return l->parked ? LEASE_PARKED : LEASE_FINE;
	(void)snprintf(reason, LEASE_REASON_MAX, "Failfast: Aborting because no majority of the cluster has confirmed this node for %llu ms.",
		       (unsigned long long)((clock - l->until_ns) / NS_PER_MS + l->setting.lease_ms));
	return LEASE_OVER;
}

uint64_t lease_due_ns(const struct lease *l)
{
	uint64_t due = l->setting.incarnation ? l->beat_due_ns : UINT64_MAX, end = UINT64_MAX;

	if (l->urgent_from)
		end = l->give_up_ns;
	else if (l->acts && !l->parked)
		end = lease_until_ns(l);
	else if (lease_deadline_ns(l))
		end = lease_deadline_ns(l);
	due = MIN(due, end);
	return due == UINT64_MAX ? 0 : MAX(due, (uint64_t)1);
}
