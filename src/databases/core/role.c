/* The role comes and goes: promotion (rules 7 and 9) and demotion. */
#include "databases/core/private.h"

#define ASK_AGAIN_MS  3000 /* after the cluster has refused to move the role */
#define STAND_BACK_MS 300
#define UNSEEN_TERMS  100 /* that a node which a forced first election left out may be ahead */
#define ONE_PROMOTION "each promotion needs an election of its own"
#define PROMOTING     "the server replays its log, and then becomes the primary"

/* ---- promotion ---- */

void role_check_elected(struct keeper *k)
{
	if (k->role.primary != k->setup.self || k->role.term < k->promised)
		(void)err_set(&k->err, -EPERM, "this node was not elected");
	else if (k->role.term == k->holder.term || holds_role(k))
		(void)err_set(&k->err, -EPERM, ONE_PROMOTION);
	else if (k->view.upgrade.phase == UPGRADE_BACK && k->view.upgrade.end &&
		 k->role.term == k->view.upgrade.term)
		(void)err_set(&k->err, -EPERM, "this election began before the upgrade was taken back");
	else if (has_job(k))
		(void)err_set(&k->err, -ENODATA, "this node is %s", keeper_states[k->state].meaning);
}

static void await_members(struct keeper *k)
{
	k->err.code = 0;
	FOR_EACH_NODE(id, k->holder.waited.database.members)
		k->holder.good_ms[id] = k->now_ms;
}

static void forget_error(struct keeper *k)
{
	k->err.code = 0;
}

/* -ENODATA: a part of the elected log is lost. */
static void note_loss(struct keeper *k)
{
	if (k->agenda.failure.code == -ENODATA)
		data_set_state(k, DATA_BEHIND, forget_error);
}

static void fail_promotion(struct keeper *k)
{
	k->agenda.failure = k->err;
	keeper_chain(k, server_kill, note_loss);
}

static bool peer_is_ahead(const struct keeper *k)
{
	return k->holder.peer_major > k->holder.major;
}

static void promoted(struct keeper *k)
{
	struct memory memory = k->facts.memory;

	if (k->err.code) {
		fail_promotion(k);
		return;
	}
	keeper_enter(k, peer_is_ahead(k) ? KEEPER_SUPERSEDED : KEEPER_PRIMARY);
	keeper_note(k, NOTE_NOTICE, "this node is the primary of term %" PRId64, k->holder.term);
	await_members(k);
	memory.promotion = k->stance.promotion.id;
	if (memory.promotion != k->facts.memory.promotion)
		data_remember(k, memory, forget_error); /* without that, comparisons are only more careful */
}

static void promote(struct keeper *k)
{
	if (k->err.code) {
		fail_promotion(k);
		return;
	}
	checks_announce(k, PROMOTING, k->agenda.end_ms);
	ORDER(k, promoted, DO_PROMOTE, .from = { k->role.record.major, k->role.record.minor },
	      .major = k->holder.major,
	      .set = peer_is_ahead(k) ? one_of(node_bit(k->setup.self)) : k->holder.waited.database,
	      .end_ms = k->agenda.end_ms);
}

static void start_to_promote(struct keeper *k)
{
	if (k->err.code || k->facts.server) {
		promote(k);
		return;
	}
	k->server.changed_ms = k->now_ms;
	ORDER(k, promote, DO_START, .failed = k->server.failed_starts != 0, .to_promote = true);
}

/* `major` follows from the term.  So it is new even if the last winner has left no trace on this node. */
static void choose_major(struct keeper *k)
{
	const struct record_view *record = &k->role.record;
	const struct anchor *promotion = &k->stance.promotion;
	struct memory memory = k->facts.memory;

	if (memory.promotion != promotion->id) /* rule 9 */
		memory.major_offset = promotion->timeline - promotion->term;
	if (memory.major_offset + record->term <= (int64_t)record->major)
		memory.major_offset =
			(int64_t)record->major + (record->forced ? UNSEEN_TERMS : 1 - record->term);
	k->holder.major = (uint64_t)(memory.major_offset + record->term);
	if (k->holder.major == memory.promoted_major && memory.major_offset == k->facts.memory.major_offset) {
		(void)err_set(&k->err, -EPERM, ONE_PROMOTION);
		fail_promotion(k);
		return;
	}
	memory.promoted_major = k->holder.major;
	k->data.unchecked = true;
	k->replica.recopy_ms = 0;
	keeper_enter(k, KEEPER_PROMOTING);
	checks_announce(k, PROMOTING, k->agenda.end_ms);
	data_remember(k, memory, start_to_promote);
}

/* A server opens its port only when it starts. */
static void become_primary(struct keeper *k)
{
	keeper_chain(k, k->state == KEEPER_UNCHECKED ? server_shut_down : NULL, choose_major);
}

/* A failover must not wait for the peer.  But a keeper that has seen no primary may be of a site that
 * returns. */
void role_take(struct keeper *k)
{
	bool may_return = !k->holder.term && !k->replica.term;

	k->answer = (struct log_position){ 0 };
	holder_begin(k);
	if (k->stance.follows_peer)
		keeper_chain(k, leader_begin, await_members);
	else
		keeper_chain(k, may_return ? peer_sound_first : NULL, become_primary);
}

/* ---- demotion ---- */

static void note_cluster_knows(struct keeper *k)
{
	k->chores_ms = 0;
	k->holder.ask_after_ms = k->now_ms + ASK_AGAIN_MS;
}

/* If the next primary has enough other replicas, this one would only delay the first commits. */
static void demoted(struct keeper *k)
{
	if (__builtin_popcountll(k->holder.look.streaming & holder_others(k)) >
	    MAX(k->holder.waited.record.acks, 1))
		k->server.start_after_ms = k->now_ms + STAND_BACK_MS;
	note_cluster_knows(k);
	keeper_note(k, NOTE_NOTICE, "this node is not the primary any more");
}

static void stop_primary(struct keeper *k)
{
	server_order_stop(k, k->agenda.end_ms);
}

/* So the address is released during the shutdown.  Postnet_stop waits until the server has ended. */
static void answer_early(struct keeper *k)
{
	k->agenda.is_answered = k->event->yes && k->agenda.cause == KEEPER_DEMOTE;
	if (k->agenda.is_answered)
		ORDER(k, stop_primary, DO_ANSWER, .ok = true, .text = "");
	else
		stop_primary(k);
}

static void end_sessions(struct keeper *k)
{
	if (k->err.code)
		keeper_note(k, NOTE_WARNING, "%s", k->err.text);
	ORDER(k, answer_early, DO_END_SESSIONS, .end_ms = k->agenda.end_ms);
}

static void empty_record(struct keeper *k)
{
	keeper_chain(k, k->err.code ? NULL : holder_go_alone, end_sessions);
}

/* If commits do not wait, only this node has them all.  Then the next election must ask it. */
static void prepared(struct keeper *k)
{
	k->data.unchecked = !k->event->yes;
	if (k->view.durability == DURABILITY_ASYNC)
		keeper_chain(k, keeper_look, empty_record);
	else
		end_sessions(k);
}

static void prepare_stop(struct keeper *k)
{
	checks_announce(k, "the server is stopping", k->agenda.end_ms);
	ORDER(k, prepared, DO_PREPARE_STOP, .end_ms = k->now_ms + (k->agenda.end_ms - k->now_ms) / 2);
}

void role_give_up(struct keeper *k)
{
	if (k->stance.leads)
		keeper_chain(k, leader_resign, note_cluster_knows);
	else if (is_promoted(k))
		keeper_chain(k, prepare_stop, demoted);
}

/* ---- a role without a primary ---- */

bool role_may_ask(struct keeper *k)
{
	if (k->facts.is_asking || k->now_ms < k->holder.ask_after_ms)
		return false;
	k->holder.ask_after_ms = k->now_ms + ASK_AGAIN_MS;
	return true;
}

void role_watch(struct keeper *k)
{
	bool loses_nothing_here = k->view.durability == DURABILITY_ASYNC && is_complete(k);

	if (!holds_role(k) && nodeset_has(k->role.online, k->setup.self) && role_may_ask(k))
		ORDER(k, NULL, DO_MOVE_ROLE,
		      .text = k->trouble.code ? k->trouble.text : "the server is not the primary any more",
		      .in_place = loses_nothing_here && !k->checks.probe.disk.code);
}
