/* The holder of the role chooses the replicas that commits wait for, and keeps the record (rules 1, 2 and 8).
 */
#include "databases/core/private.h"

#define ASYNC_RETURN_MS 5000 /* a replica that lagged stays out of the record so long */
#define STEPS_AT_A_TIME 4
#define WRITE_MS	2000  /* the wait for a write of the record in one tick */
#define LAST_WRITE_MS	5000  /* before a stop; no tick follows */
#define OPEN_WRITE_MS	60000 /* then a write without an answer is made again */

static bool is_async(const struct keeper *k)
{
	return k->view.durability == DURABILITY_ASYNC;
}

/* An election asks only the nodes of the role. */
nodeset holder_others(const struct keeper *k)
{
	return k->role.nodes & k->view.nodes & ~node_bit(k->setup.self);
}

/* ---- which replicas count ---- */

/* A replica is good while it has all of the log, or gets more of it. */
static void judge_replicas(struct holder *h, int64_t now_ms)
{
	FOR_EACH_NODE(id, h->look.streaming) {
		if (h->look.has[id] >= h->look.flushed || h->look.has[id] > h->had[id])
			h->good_ms[id] = now_ms;
		h->had[id] = h->look.has[id];
	}
}

static void note_stuck_replicas(struct keeper *k)
{
	struct holder *h = &k->holder;
	bool any = false;

	FOR_EACH_NODE(id, holder_others(k) & k->view.online)
		any |= k->view.reports[id].role == INSTANCE_REPLICA && h->good_ms[id] < k->now_ms;
	h->stuck_ms = any ? h->stuck_ms ?: k->now_ms : 0;
}

static nodeset good_replicas(const struct keeper *k)
{
	const struct holder *h = &k->holder;
	nodeset good = 0;

	FOR_EACH_NODE(id,
		      holder_others(k) & k->view.online & (h->look.streaming | h->waited.database.members))
		good |= k->now_ms - h->good_ms[id] < k->view.replica_timeout_ms ? node_bit(id) : 0;
	return good;
}

/* An election needs the answers of the members of the record, and the one with the most log must start. */
static nodeset fit_replicas(const struct keeper *k)
{
	nodeset fit = 0;

	FOR_EACH_NODE(id, k->role.enabled)
		fit |= k->view.reports[id].ready != SAID_NO ? node_bit(id) : 0;
	return fit;
}

static bool could_elect(const struct keeper *k, nodeset nodes)
{
	const struct ack_set *record = &k->holder.waited.record;

	return __builtin_popcountll(record->members & ~(nodes & k->view.online & fit_replicas(k))) <
	       record->acks;
}

bool holder_members_are_fit(const struct keeper *k)
{
	return could_elect(k, k->view.online);
}

bool holder_is_protected(const struct keeper *k)
{
	return could_elect(k, k->holder.look.streaming);
}

bool holder_record_covers(const struct keeper *k, uint64_t minor)
{
	const struct waited_set *waited = &k->holder.waited;

	return is_async(k) || (!waited->unsure && waited_implies(waited->database, waited->record) &&
			       waited_have(waited->database, k->holder.look.has, minor));
}

/* Invariant 7.  The replicas also fall silent when this node is sick. */
static bool may_go_alone(const struct keeper *k)
{
	const struct probe_report *probe = &k->checks.probe;
	bool probe_runs = probe->disk.since_ms || probe->server.since_ms ||
			  k->checks.probe_read_ms - probe->at_ms < HEALTH_FRESH_MS;

	FOR_EACH_NODE(id, probe_runs ? k->holder.waited.record.members & k->view.online : 0)
		if (probe->passed_ms < k->holder.good_ms[id])
			return false;
	return true;
}

/* What the property Wait_for asks of these replicas. */
static struct ack_set choose_set(const struct keeper *k, nodeset replicas)
{
	int minority = __builtin_popcountll(holder_others(k)) / 2;

	if (k->view.wait_for == WAIT_FOR_OWN_SITE)
		return one_of((replicas & k->facts.beside) ?: replicas);
	if (k->view.wait_for == WAIT_FOR_ONE_REPLICA)
		return one_of(replicas);
	return waited_enough(replicas, k->facts.beside, k->setup.traits.counts_acks ? MAX(minority, 1) : 1,
			     k->holder.waited.database.members);
}

/* An impaired replica would win an election if only it had the last commit.  So it is left out, unless that
 * costs an acknowledgement, or the copy in another site. */
static struct ack_set choose_unimpaired_set(const struct keeper *k, nodeset replicas)
{
	struct ack_set all = choose_set(k, replicas), sound = choose_set(k, replicas & ~k->view.impaired);
	bool loses_site = k->view.wait_for == WAIT_FOR_ENOUGH_REPLICAS && (all.members & ~k->facts.beside) &&
			  !(sound.members & ~k->facts.beside);

	return sound.acks == all.acks && !loses_site ? sound : all;
}

/* Without other nodes no commit ends. */
static struct ack_set any_other(const struct keeper *k)
{
	return one_of(holder_others(k) ?: node_bit(k->setup.self));
}

static struct ack_set wanted_set(const struct keeper *k)
{
	const struct ack_set present = k->holder.waited.database;
	nodeset good = good_replicas(k);

	if (good)
		return choose_unimpaired_set(k, (good & fit_replicas(k)) ?: good);
	if (k->view.durability != DURABILITY_ALWAYS)
		return may_go_alone(k) ? one_of(0) : present;
	return present.acks ? present : any_other(k);
}

/* Rules 1 and 2 for the consumers of slots: they wait for a node before the record names it, and until it
 * does not.  Returns the nodes that have all that consumers got. */
static nodeset admit(struct keeper *k, nodeset wanted)
{
	const struct waited_set *waited = &k->holder.waited;

	k->stance.consumers_wait_for =
		wanted | waited->record.members | (waited->unsure ? k->stance.consumers_wait_for : 0);
	return wanted & ~k->facts.streams.ahead_of;
}

static void admit_record(struct keeper *k)
{
	(void)admit(k, 0);
}

/* ---- the record ---- */

/* A standby leader keeps its trouble with the peer, because a person needs to see that. */
static void set_trouble(struct keeper *k)
{
	if (!k->stance.leads || leader_streams(k) || !k->trouble.code)
		k->trouble = k->err;
}

static void read_record(struct keeper *k)
{
	k->holder.waited.record = k->role.record.set;
	k->holder.waited.unsure |= k->role.record.has_strangers;
}

static void end_write(struct keeper *k)
{
	if (k->err.code) {
		k->hurry_until_ms = 0;
		(void)err_prefix(&k->err, -EIO, "cannot change the record of the replicas");
		set_trouble(k);
		return;
	}
	k->holder.waited.unsure = false;
	read_record(k);
}

static void read_back(struct keeper *k)
{
	if (k->err.code != -ETIMEDOUT)
		k->holder.write_began_ms = 0;
	if (k->err.code)
		end_write(k);
	else
		keeper_chain(k, keeper_look, end_write);
}

static void begin_write(struct keeper *k, struct ack_set set, int64_t wait_ms)
{
	assert(is_async(k) || waited_implies(k->holder.waited.database, set)); /* rule 2 */
	k->holder.waited.unsure = true;
	k->holder.write_began_ms = k->now_ms;
	ORDER(k, read_back, DO_WRITE_RECORD, .set = set, .term = k->holder.term,
	      .base = k->role.record.serial, .end_ms = k->now_ms + wait_ms);
}

/* On slow disks a new write would be late again.  So an open one ends first, whatever its set.  Only its
 * answer tells that the record is on the disks. */
static void write_record(struct keeper *k, struct ack_set set)
{
	if (k->holder.write_began_ms && k->now_ms - k->holder.write_began_ms < OPEN_WRITE_MS)
		ORDER(k, read_back, DO_AWAIT_RECORD, .end_ms = k->now_ms + WRITE_MS);
	else
		begin_write(k, set, WRITE_MS);
}

void holder_go_alone(struct keeper *k)
{
	begin_write(k, one_of(0), LAST_WRITE_MS);
}

/* ---- the set of the database ---- */

static void told_database(struct keeper *k)
{
	if (k->err.code)
		set_trouble(k);
	else
		k->holder.waited.database = k->done.set;
}

/* A standby leader has no commits of its own. */
static void tell_database(struct keeper *k, struct ack_set set)
{
	struct waited_set *waited = &k->holder.waited;

	assert(is_async(k) || (!waited->unsure && waited_implies(set, waited->record))); /* rule 1 */
	waited->marked = false;
	if (k->stance.leads)
		waited->database = set;
	else
		ORDER(k, told_database, DO_WAIT_FOR, .set = set);
}

/* Commits that did not wait for the new set were in the log before it came into force. */
static void take_mark(struct keeper *k)
{
	if (k->err.code)
		return;
	k->holder.look = k->event->replicas;
	k->holder.waited.mark = k->holder.look.flushed;
	k->holder.waited.marked = true;
}

static void read_mark(struct keeper *k)
{
	if (k->stance.leads || (!k->err.code && k->event->yes))
		ORDER(k, take_mark, DO_LOOK_AT_REPLICAS);
	else
		k->holder.steps_left = 0;
}

static void take_one_step(struct keeper *k)
{
	struct holder *h = &k->holder;
	struct ack_set set;

	switch (waited_next(&h->waited, h->wanted, h->look.has, &set)) {
	case WAITED_WRITE_RECORD:
		write_record(k, set);
		break;
	case WAITED_TELL_DATABASE:
		if (h->look.waits_as_told)
			keeper_hurry(k);
		tell_database(k, set);
		break;
	case WAITED_READ_MARK:
		if (k->stance.leads)
			read_mark(k);
		else
			ORDER(k, read_mark, DO_CHECK_WAITING, .set = set);
		break;
	case WAITED_NOTHING:
		h->steps_left = 0;
		break;
	}
}

static void approach(struct keeper *k)
{
	if (k->err.code || !k->holder.steps_left)
		return;
	k->holder.steps_left--;
	keeper_chain(k, take_one_step, approach);
}

/* ---- without waiting, the record names the replicas that lack at most Max_loss ---- */

static nodeset close_replicas(struct keeper *k)
{
	struct holder *h = &k->holder;
	nodeset close = 0;

	FOR_EACH_NODE(id, holder_others(k) & k->view.online & h->look.streaming)
		if (h->look.has[id] + k->view.max_loss >= h->look.flushed &&
		    (!h->dropped_ms[id] || k->now_ms - h->dropped_ms[id] > ASYNC_RETURN_MS))
			close |= node_bit(id);
		else if (nodeset_has(h->waited.record.members, id))
			h->dropped_ms[id] = k->now_ms;
	return admit(k, (close & fit_replicas(k)) ?: close);
}

static void stop_waiting(struct keeper *k)
{
	if (k->holder.waited.database.acks)
		tell_database(k, one_of(0));
}

static void record_wanted(struct keeper *k)
{
	if (k->holder.waited.unsure || !ack_set_equal(k->holder.wanted, k->holder.waited.record))
		write_record(k, k->holder.wanted);
}

/* ---- each tick ---- */

static void act_on_replicas(struct keeper *k)
{
	struct holder *h = &k->holder;

	if (k->err.code != -EINTR)
		set_trouble(k); /* the probe finds out whether the server is sick */
	if (k->err.code)
		return;
	h->look = k->event->replicas;
	read_record(k);
	judge_replicas(h, k->now_ms);
	note_stuck_replicas(k);
	if (!h->look.waits_as_told) {
		h->waited.database = one_of(0);
		h->waited.marked = false;
	}
	h->wanted = is_async(k) ? one_of(close_replicas(k)) : wanted_set(k);
	h->steps_left = STEPS_AT_A_TIME;
	if (is_async(k))
		keeper_chain(k, stop_waiting, record_wanted);
	else
		keeper_chain(k, approach, admit_record);
}

void holder_tend(struct keeper *k)
{
	ORDER(k, act_on_replicas, DO_LOOK_AT_REPLICAS);
}

bool holder_is_idle(const struct keeper *k)
{
	const struct waited_set *waited = &k->holder.waited;
	const struct replicas *look = &k->holder.look;
	nodeset replicas = holder_others(k) & k->view.online;

	if (look->streaming != replicas || !look->waits_as_told || waited->unsure)
		return false;
	FOR_EACH_NODE(id, replicas)
		if (look->has[id] < look->flushed)
			return false;
	if (is_async(k))
		return waited->record.members == ((replicas & fit_replicas(k)) ?: replicas);
	return ack_set_equal(waited->database, wanted_set(k)) &&
	       ack_set_equal(waited->database, waited->record);
}

/* ---- a new term ---- */

static struct ack_set first_set(const struct keeper *k)
{
	if (is_async(k))
		return one_of(0);
	if (k->role.record.set.acks)
		return k->role.record.set;
	return k->view.durability == DURABILITY_ALWAYS
		       ? any_other(k)
		       : one_of(k->role.with_data & holder_others(k) & k->view.online);
}

void holder_begin(struct keeper *k)
{
	k->holder = (struct holder){ .term = k->role.term, .began_ms = k->now_ms };
	read_record(k);
	k->holder.waited.database = first_set(k);
	admit_record(k);
}
