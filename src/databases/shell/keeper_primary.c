/* The primary: its promotion, the replicas that its commits wait for, and its record. */
#include <assert.h>
#include <errno.h>
#include <inttypes.h>
#include <sys/wait.h>

#include "api/lib/ask.h"
#include "base/clock.h"
#include "base/log.h"
#include "databases/shell/keeper.h"
#include "databases/shell/role.h"

#define RECORD_MS	5000 /* for a write of the record */
#define ASYNC_RETURN_MS 5000 /* a replica that lagged stays out of the record so long */
#define ASK_AGAIN_MS	3000 /* after the cluster has refused to move the role */
#define STAND_BACK_MS	300
#define STEPS_AT_A_TIME 4
#define UNSEEN_TERMS	100 /* that a node which a forced first election left out may be ahead */
#define PROMOTING	"the server replays its log, and then becomes the primary"
#define MIB		(UINT64_C(1) << 20)

enum durability keeper_durability(const struct keeper *k)
{
	const char *word = method_str(k->in->m, "Durability", "");

	return strieq(word, "ALWAYS")  ? DURABILITY_ALWAYS
	       : strieq(word, "ASYNC") ? DURABILITY_ASYNC
				       : DURABILITY_WHILE_POSSIBLE;
}

/* An election asks only the nodes of the role. */
static nodeset others(const struct keeper *k)
{
	nodeset nodes = 0;

	FOR_ALL(node, k->role->nodes)
		nodes |= instance_node(k->in, node->node) ? node_bit(instance_node(k->in, node->node)) : 0;
	return nodes & k->nodes & ~node_bit(k->in->self);
}

/* ---- the record ---- */

static void read_record(struct keeper *k)
{
	const struct election_record *record = &k->role->election.record;
	struct waited_set *waited = &k->primary.waited;

	waited->record = (struct ack_set){ .acks = (int)record->acks };
	FOR_ALL(name, record->members) {
		uint32_t id = instance_node(k->in, name);

		waited->record.members |= id ? node_bit(id) : 0;
		waited->unsure |= !id;
	}
	waited->record.acks = MIN(waited->record.acks, __builtin_popcountll(waited->record.members));
}

static int write_record(struct keeper *k, struct ack_set set)
{
	json_t *nodes = json_array(), *request;
	struct err err = { 0 };

	assert(keeper_durability(k) == DURABILITY_ASYNC ||
	       waited_implies(k->primary.waited.database, set)); /* rule 2 */
	FOR_EACH_NODE(id, set.members)
		ju_push(nodes, ju_string(k->in->names[id]));
	request = ju_pack("{ss,ss,sI,sI,so,si}", "op", "record_write", "rs", k->role->name, "term",
			  (json_int_t)k->primary.last_term, "base",
			  (json_int_t)k->role->election.record.serial, "nodes", nodes, "acks", set.acks);
	k->primary.waited.unsure = true;
	if (ask_cluster(ASK_CLUSTER("Request"),
			ju_pack("{so,ss}", "request", request, "cmd", "change the replicas of the primary"),
			RECORD_MS, NULL, &err) != SCHA_ERR_NOERR ||
	    keeper_look(k, &err) < 0) {
		k->hurry_until_ms = 0;
		return err_set(&k->trouble, -EIO, "cannot change the record of the replicas: %s", err.text);
	}
	k->primary.waited.unsure = false;
	read_record(k);
	return 0;
}

/* ---- which replicas count ---- */

/* A replica is good while it has all of the log, or gets more of it. */
static void judge_replicas(struct keeper *k)
{
	const struct replicas *look = &k->primary.look;

	FOR_EACH_NODE(id, look->streaming) {
		if (look->has[id] >= look->flushed || look->has[id] > k->primary.had[id])
			k->primary.good_ms[id] = k->now_ms;
		k->primary.had[id] = look->has[id];
	}
}

static nodeset good_replicas(const struct keeper *k)
{
	int64_t timeout_ms = method_int(k->in->m, "Replica_timeout", 0) * 1000;
	nodeset good = 0;

	FOR_EACH_NODE(id, others(k) & k->online &
				  (k->primary.look.streaming | k->primary.waited.database.members))
		good |= k->now_ms - k->primary.good_ms[id] < timeout_ms ? node_bit(id) : 0;
	return good;
}

/* An election needs the answers of the members of the record, and the one with the most log must start. */
static nodeset fit_replicas(const struct keeper *k)
{
	nodeset fit = 0;

	FOR_ALL(node, k->role->nodes) {
		uint32_t id = instance_node(k->in, node->node);

		fit |= id && node->enabled && !streq(node_value(k, id, "ready"), "no") ? node_bit(id) : 0;
	}
	return fit;
}

static bool could_elect(const struct keeper *k, nodeset nodes)
{
	const struct ack_set *record = &k->primary.waited.record;

	return __builtin_popcountll(record->members & ~(nodes & k->online & fit_replicas(k))) < record->acks;
}

bool primary_members_are_fit(const struct keeper *k)
{
	return could_elect(k, k->online);
}

bool primary_is_protected(const struct keeper *k)
{
	return could_elect(k, k->primary.look.streaming);
}

bool primary_record_covers(const struct keeper *k, uint64_t minor)
{
	const struct waited_set *waited = &k->primary.waited;

	return keeper_durability(k) == DURABILITY_ASYNC ||
	       (!waited->unsure && waited_implies(waited->database, waited->record) &&
		waited_have(waited->database, k->primary.look.has, minor));
}

/* The replicas also fall silent when this node is sick.  Without them in the record, none could replace it.
 */
static bool may_go_alone(const struct keeper *k)
{
	bool probe_runs = k->probe.disk.since_ms || k->probe.server.since_ms ||
			  k->now_ms - k->probe.at_ms < HEALTH_FRESH_MS;

	FOR_EACH_NODE(id, probe_runs ? k->primary.waited.record.members & k->online : 0)
		if (k->probe.passed_ms < k->primary.good_ms[id])
			return false;
	return true;
}

/* What the property Wait_for asks of these replicas. */
static struct ack_set choose_set(const struct keeper *k, nodeset replicas)
{
	const char *word = method_str(k->in->m, "Wait_for", "");
	int minority = __builtin_popcountll(others(k)) / 2;

	if (strieq(word, "OWN_SITE"))
		return one_of((replicas & k->in->beside) ?: replicas);
	if (!strieq(word, "ENOUGH_REPLICAS"))
		return one_of(replicas);
	return waited_enough(replicas, k->in->beside, k->in->db->counts_acks ? MAX(minority, 1) : 1,
			     k->primary.waited.database.members);
}

static struct ack_set wanted_set(const struct keeper *k)
{
	const struct ack_set present = k->primary.waited.database;
	nodeset good = good_replicas(k);

	if (good)
		return choose_set(k, (good & fit_replicas(k)) ?: good);
	if (keeper_durability(k) != DURABILITY_ALWAYS)
		return may_go_alone(k) ? one_of(0) : present;
	return present.acks ? present : one_of(others(k) ?: node_bit(k->in->self));
}

static int tell_database(struct keeper *k, struct ack_set set)
{
	int r;

	assert(keeper_durability(k) == DURABILITY_ASYNC ||
	       (!k->primary.waited.unsure && waited_implies(set, k->primary.waited.record))); /* rule 1 */
	r = k->in->peer.leads ? 0 : k->in->db->wait_for(k->in, set, &k->trouble);
	k->primary.waited.marked = false;
	if (r == 0)
		k->primary.waited.database = set;
	return r;
}

/* Commits that did not wait for the new set were in the log before it came into force. */
static int read_mark(struct keeper *k, struct ack_set set)
{
	struct instance *in = k->in;
	struct err err = { 0 };

	if ((!in->peer.leads && in->db->waits_for(in, set, &err) <= 0) ||
	    in->db->look_at_replicas(in, &k->primary.look, &err) < 0)
		return -EAGAIN;
	k->primary.waited.mark = k->primary.look.flushed;
	k->primary.waited.marked = true;
	return 0;
}

static void approach(struct keeper *k, struct ack_set wanted)
{
	int r = 0;

	for (int i = 0; i < STEPS_AT_A_TIME && r == 0; i++) {
		struct ack_set set;

		switch (waited_next(&k->primary.waited, wanted, k->primary.look.has, &set)) {
		case WAITED_WRITE_RECORD:
			r = write_record(k, set);
			break;
		case WAITED_TELL_DATABASE:
			r = tell_database(k, set);
			if (k->primary.look.waits_as_told)
				keeper_hurry(k);
			break;
		case WAITED_READ_MARK:
			r = read_mark(k, set);
			break;
		case WAITED_NOTHING:
			return;
		}
	}
}

/* Without waiting, the record names the replicas that lack at most Max_loss. */
static void record_close_replicas(struct keeper *k)
{
	uint64_t limit = (uint64_t)method_int(k->in->m, "Max_loss", 0) * MIB;
	const struct replicas *look = &k->primary.look;
	struct waited_set *waited = &k->primary.waited;
	nodeset close = 0;

	FOR_EACH_NODE(id, others(k) & k->online & look->streaming)
		if (look->has[id] + limit >= look->flushed &&
		    (!k->primary.dropped_ms[id] || k->now_ms - k->primary.dropped_ms[id] > ASYNC_RETURN_MS))
			close |= node_bit(id);
		else if (nodeset_has(waited->record.members, id))
			k->primary.dropped_ms[id] = k->now_ms;
	close = slots_admit(k, (close & fit_replicas(k)) ?: close);
	if (waited->database.acks)
		(void)tell_database(k, one_of(0));
	if (waited->unsure || !ack_set_equal(one_of(close), waited->record))
		(void)write_record(k, one_of(close));
}

void primary_step(struct keeper *k)
{
	struct instance *in = k->in;
	struct err err = { 0 };
	int r = in->db->look_at_replicas(in, &k->primary.look, &err);

	if (r == -EINTR)
		return;
	if (r < 0) {
		k->trouble = err; /* the probe finds out whether the server is sick */
		return;
	}
	k->trouble.code = 0;
	read_record(k);
	judge_replicas(k);
	if (!k->primary.look.waits_as_told) {
		k->primary.waited.database = one_of(0);
		k->primary.waited.marked = false;
	}
	if (keeper_durability(k) == DURABILITY_ASYNC)
		record_close_replicas(k);
	else
		approach(k, wanted_set(k));
	if (keeper_durability(k) != DURABILITY_ASYNC)
		(void)slots_admit(k, 0); /* consumers wait for the same set as commits */
}

bool primary_is_idle(const struct keeper *k)
{
	const struct waited_set *waited = &k->primary.waited;
	const struct replicas *look = &k->primary.look;
	nodeset replicas = others(k) & k->online;

	if (look->streaming != replicas || !look->waits_as_told || waited->unsure)
		return false;
	FOR_EACH_NODE(id, replicas)
		if (look->has[id] < look->flushed)
			return false;
	if (keeper_durability(k) == DURABILITY_ASYNC)
		return waited->record.members == ((replicas & fit_replicas(k)) ?: replicas);
	return ack_set_equal(waited->database, wanted_set(k)) &&
	       ack_set_equal(waited->database, waited->record);
}

/* ---- the role comes and goes ---- */

static struct ack_set first_set(const struct keeper *k)
{
	nodeset answered = 0;

	if (keeper_durability(k) == DURABILITY_ASYNC)
		return one_of(0);
	if (k->primary.waited.record.acks)
		return k->primary.waited.record;
	if (keeper_durability(k) == DURABILITY_ALWAYS)
		return one_of(others(k) ?: node_bit(k->in->self));
	FOR_ALL(answer, k->role->election.answers)
		if (answer->major && instance_node(k->in, answer->node))
			answered |= node_bit(instance_node(k->in, answer->node));
	return one_of(answered & others(k) & k->online);
}

static int check_elected(struct keeper *k, struct err *err)
{
	const struct election *election = &k->role->election;

	if (instance_node(k->in, election->primary) != k->in->self || election->term < k->promised)
		return err_set(err, -EPERM, "this node was not elected");
	if (election->term == k->primary.last_term)
		return err_set(err, -EPERM, "each promotion needs an election of its own");
	if (upgrade_check_data(k->in, err) < 0)
		return -ENODATA;
	k->standing = memory_judge(k->in, err);
	return k->standing == STANDING_COMPLETE && k->job.kind == JOB_NONE ? 0 : -ENODATA;
}

/* `major` follows from the term.  So it is new even if the last winner has left no trace on this node. */
static int promote(struct keeper *k, int64_t end_ms, struct err *err)
{
	const struct election_record *record = &k->role->election.record;
	const struct log_position from = { .major = (uint64_t)record->major,
					   .minor = (uint64_t)record->minor };
	struct instance *in = k->in;
	const struct anchor *promotion = &in->peer.promotion;
	struct memory memory = in->memory;
	int r = 0;

	if (memory.promotion != promotion->id) /* rule 9 */
		memory.major_offset = promotion->timeline - promotion->term;
	if (memory.major_offset + record->term <= record->major)
		memory.major_offset = record->major + 1 - record->term + (record->forced ? UNSEEN_TERMS : 0);
	if (memory.major_offset != in->memory.major_offset)
		r = memory_save(in, &memory, err);
	if (r == 0 && !in->server) {
		in->to_promote = true;
		r = server_start(in, k->failed_starts, err);
		in->to_promote = false;
		k->started_ms = r == 0 ? k->now_ms : 0;
		keeper_report(k, PROMOTING, end_ms);
	}
	if (r < 0)
		return r;
	r = in->db->promote(in, &from, (uint64_t)(memory.major_offset + record->term),
			    k->primary.waited.database, end_ms, err);
	if (r < 0)
		keeper_stop_server(k, 0);
	if (r == -ENODATA)
		(void)memory_set_state(in, DATA_BEHIND, NULL);
	memory.promotion = promotion->id;
	if (r == 0 && in->memory.promotion != promotion->id)
		(void)memory_save(in, &memory, NULL); /* without that, comparisons are only more careful */
	return r;
}

static int become_primary(struct keeper *k, int64_t end_ms, struct err *err)
{
	int r;

	k->primary.promoting = true;
	keeper_report(k, PROMOTING, end_ms);
	r = promote(k, end_ms, err);
	k->primary.promoting = false;
	k->replica.recopy_ms = 0;
	if (r < 0)
		return r;
	k->primary.term = k->primary.last_term;
	log_notice("this node is the primary of term %" PRId64, k->primary.term);
	return 0;
}

int primary_promote(struct keeper *k, int64_t end_ms, struct err *err)
{
	int r = keeper_look(k, err) ?: check_elected(k, err) ?: replica_disconnect(k, err);

	if (r < 0)
		return r;
	memset(&k->primary, 0, sizeof k->primary);
	k->primary.last_term = k->role->election.term;
	k->answer = (struct log_position){ 0 };
	read_record(k);
	k->primary.waited.database = first_set(k);
	(void)slots_admit(k, 0); /* consumers wait for the record from the first moment */
	peer_take_direction(k->in);
	if (k->in->peer.follows)
		leader_begin(k);
	else
		r = become_primary(k, end_ms, err);
	k->now_ms = monotonic_ms();
	FOR_EACH_NODE(id, k->primary.waited.database.members)
		k->primary.good_ms[id] = k->now_ms;
	return r;
}

/* If commits do not wait, only this node has them all.  Then the next election must ask it. */
bool primary_end_sessions(struct keeper *k, int64_t end_ms)
{
	struct err err = { 0 };

	k->in->db->prepare_stop(k->in, k->now_ms + (end_ms - k->now_ms) / 2);
	if (keeper_durability(k) == DURABILITY_ASYNC && keeper_look(k, &err) == 0 &&
	    write_record(k, one_of(0)) < 0)
		log_warn("%s", k->trouble.text);
	return k->in->db->end_sessions && k->in->db->end_sessions(k->in, end_ms);
}

/* If the next primary has enough other replicas, this one would only delay the first commits. */
void primary_demote(struct keeper *k, int64_t end_ms)
{
	keeper_stop_server(k, end_ms);
	if (__builtin_popcountll(k->primary.look.streaming & others(k)) >
	    MAX(k->primary.waited.record.acks, 1))
		k->start_after_ms = monotonic_ms() + STAND_BACK_MS;
	k->chores_ms = 0;
	k->primary.ask_after_ms = monotonic_ms() + ASK_AGAIN_MS; /* the cluster knows */
	log_notice("this node is not the primary any more");
}

void primary_watch_role(struct keeper *k)
{
	const struct resource_instance *here = FIND(k->role->nodes, node, k->in->names[k->in->self]);
	bool loses_nothing_here =
		keeper_durability(k) == DURABILITY_ASYNC && k->standing == STANDING_COMPLETE;

	if (k->primary.asker && waitpid(k->primary.asker, NULL, WNOHANG) != 0)
		k->primary.asker = 0;
	if (k->primary.term || k->in->peer.leads || !here || !state_is_online(here->state) ||
	    k->primary.asker || k->now_ms < k->primary.ask_after_ms)
		return;
	k->primary.ask_after_ms = k->now_ms + ASK_AGAIN_MS;
	k->primary.asker = role_ask_to_move(
		k->role, k->trouble.code ? k->trouble.text : "the server is not the primary any more",
		loses_nothing_here && !k->probe.disk.code);
}
