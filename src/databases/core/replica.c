/* Whom an instance follows, and what its data need before that. */
#include "databases/core/private.h"

#define LEAVE_RECORD_MS	 5000 /* before a new copy; with ALWAYS the last replica never leaves */
#define RETRY_MS	 200
#define FAILURES_TO_COPY 3 /* starts of a server whose data are incomplete or diverged */

/* The next election needs the answer of this node, and no node can give it the data. */
static bool must_ask_peer(const struct keeper *k)
{
	return k->stance.follows_peer && !k->role.primary && k->facts.memory.state != DATA_COMPLETE &&
	       (keeper_is_first(k) || k->role.record.holder == k->setup.self);
}

uint32_t replica_upstream(const struct keeper *k)
{
	if (k->stance.leads || must_ask_peer(k))
		return PEER;
	return k->role.primary != k->setup.self && k->role.term >= k->promised ? k->role.primary : 0;
}

/* ---- to follow, and to leave ---- */

static void disconnected(struct keeper *k)
{
	if (k->err.code)
		return;
	keeper_enter(k, KEEPER_DETACHED);
	k->replica.look.streaming = false;
}

void replica_disconnect(struct keeper *k)
{
	k->err.code = 0;
	if (k->state == KEEPER_FOLLOWING && k->facts.server)
		ORDER(k, disconnected, DO_DISCONNECT);
	else if (k->state == KEEPER_FOLLOWING)
		disconnected(k);
}

void replica_leave(struct keeper *k)
{
	keeper_chain(k, replica_disconnect, keeper_note_trouble);
}

/* -EALREADY: the server is still starting, as after a copy.  upstream.c has it try again. */
static void followed(struct keeper *k)
{
	if (k->err.code != -EALREADY)
		keeper_note_trouble(k);
}

/* The state stays after a failure, so that the next election disconnects. */
void replica_follow(struct keeper *k, uint32_t node)
{
	keeper_enter(k, KEEPER_FOLLOWING);
	k->answer = (struct log_position){ 0 };
	if (k->replica.term != k->role.term)
		k->replica.silences = 0;
	k->replica.node = node;
	k->replica.term = k->role.term;
	k->replica.seen_ms = k->now_ms;
	k->replica.look.flushed = 0;
	k->replica.receiver = 0;
	k->replica.has_asked_again = false;
	ORDER(k, followed, DO_FOLLOW, .node = node);
}

/* By its answer in the election, the log of this node is a part of the winner's.  Rule 10 is the exception.
 */
bool replica_fits_winner(const struct keeper *k)
{
	const struct record_view *record = &k->role.record;
	bool peer_may_have_written =
		k->stance.follows_peer || k->facts.memory.promotion != k->stance.promotion.id;

	return replica_upstream(k) && !peer_may_have_written && k->answer.major &&
	       k->promised == record->term && k->answer.major == record->major &&
	       k->answer.minor <= record->minor;
}

/* Rule 7: a replica must know the major of each term before it can get into the record. */
static bool lacks_offset(const struct keeper *k)
{
	return is_complete(k) && !k->stance.follows_peer &&
	       k->facts.memory.promotion == k->stance.promotion.id &&
	       k->facts.memory.major_offset + k->role.term <= (int64_t)k->role.record.major;
}

static bool may_follow_winner(const struct keeper *k)
{
	return k->state == KEEPER_DETACHED && k->facts.server && is_complete(k) && !k->replica.recopy_ms &&
	       replica_fits_winner(k) && !lacks_offset(k);
}

void replica_follow_winner(struct keeper *k)
{
	if (may_follow_winner(k))
		replica_follow(k, replica_upstream(k));
}

/* ---- the comparison with the primary ---- */

/* Data of another database are never overwritten. */
static void claim_unknown(struct keeper *k)
{
	struct memory memory = { .state = DATA_BEHIND, .major_offset = INT32_MIN };

	memcpy(memory.identity, k->event->data.identity, sizeof memory.identity);
	k->chores_ms = 0;
	if (k->err.code)
		keeper_note_trouble(k);
	else if (streq(memory.identity, k->replica.compared.identity))
		data_remember(k, memory, keeper_note_trouble);
	else
		(void)err_set(&k->trouble, -EEXIST, "%s has other data than the primary; move them away",
			      k->setup.data_dir);
}

static void learn_offset(struct keeper *k)
{
	struct memory memory = k->facts.memory;

	memory.major_offset = (int64_t)k->replica.compared.primary.major - k->role.term;
	k->replica.try_ms = 0;
	data_remember(k, memory, keeper_note_trouble);
}

static bool needs_new_data(const struct keeper *k)
{
	return k->data.standing < STANDING_BEHIND || k->replica.recopy_ms ||
	       (k->data.standing == STANDING_BEHIND && k->server.failed_starts >= FAILURES_TO_COPY);
}

/* Rule 14.  The primary of that term wrote this log, and has answered with less in the next election. */
static bool has_lost_commits(const struct keeper *k)
{
	const struct record_view *record = &k->role.record;
	const struct log_position *own = &k->replica.compared.own;

	return record->end_term && !needs_new_data(k) && !k->stance.follows_peer &&
	       k->facts.memory.promotion == k->stance.promotion.id &&
	       (int64_t)own->major == k->facts.memory.major_offset + record->end_term &&
	       own->minor > MAX(k->replica.compared.fork,
				own->major == record->end.major ? record->end.minor : 0) &&
	       own->major >= record->end.major;
}

static void act_on_fit(struct keeper *k, enum fit fit)
{
	if (k->data.standing == STANDING_UNKNOWN) {
		ORDER(k, claim_unknown, DO_INSPECT);
	} else if (fit != FIT_FOLLOWS && has_lost_commits(k)) {
		k->replica.try_ms = k->now_ms + JOB_PAUSE_MS;
		(void)err_set(
			&k->trouble, -ESTALE,
			"it has commits that the primary has lost, as by a return to a snapshot; save them "
			"from this server, then run: cluster database recopy -n %s %s",
			name_of(k, k->setup.self), k->setup.name);
	} else if (needs_new_data(k) || fit == FIT_TOO_OLD) {
		job_begin(k, KEEPER_COPYING);
	} else if (fit != FIT_FOLLOWS) {
		job_begin(k, KEEPER_SAVING_LOG);
	} else if (k->state == KEEPER_UNCHECKED) {
		k->data.unchecked = false;
		keeper_chain(k, server_keep_running, keeper_hurry);
	} else if (lacks_offset(k)) {
		learn_offset(k);
	} else if (k->facts.server) {
		replica_follow(k, k->done.node);
	}
}

/* -EINPROGRESS: the server must recover before a rewind.  -EALREADY: it is still starting. */
static void compared(struct keeper *k)
{
	bool never_recovers = k->err.code == -EINPROGRESS && k->server.failed_starts >= FAILURES_TO_COPY;

	if (k->err.code && !never_recovers) {
		if (k->err.code != -EINTR && !k->server.failed_starts)
			k->trouble = k->err.code == -EALREADY ? (struct err){ 0 } : k->err;
		return;
	}
	k->replica.compared = k->event->compared;
	k->replica.compared_ms = k->now_ms;
	if (never_recovers)
		k->replica.compared.fit = FIT_DIVERGED_FAR;
	act_on_fit(k, k->replica.compared.fit);
}

/* While the record names this node, an election may need its data. */
static bool recopy_must_wait(const struct keeper *k)
{
	return k->replica.recopy_ms && k->now_ms - k->replica.recopy_ms < LEAVE_RECORD_MS &&
	       nodeset_has(k->role.record.set.members, k->setup.self);
}

static void attach(struct keeper *k)
{
	bool is_fresh = k->replica.copied_in && k->replica.copied_in == k->role.term;

	if (may_follow_winner(k)) {
		replica_follow(k, replica_upstream(k));
		return;
	}
	if (k->state == KEEPER_FOLLOWING || !replica_upstream(k) || recopy_must_wait(k) ||
	    k->data.standing == STANDING_UNREADABLE || k->now_ms < MAX(k->replica.try_ms, k->job.after_ms) ||
	    (!needs_new_data(k) && !k->facts.server))
		return;
	k->replica.try_ms = k->now_ms + (keeper_hurries(k, k->now_ms) ? RETRY_MS / 4 : RETRY_MS);
	ORDER(k, compared, DO_COMPARE, .node = replica_upstream(k), .own = !needs_new_data(k) && !is_fresh);
}

/* ---- each tick ---- */

static bool must_create(const struct keeper *k)
{
	return keeper_is_first(k) && !k->stance.follows_peer && k->now_ms >= k->job.after_ms &&
	       k->data.standing != STANDING_UNREADABLE && !is_complete(k) &&
	       (k->data.standing == STANDING_EMPTY || k->view.adopts || k->facts.memory.creating);
}

/* Not while the server still gets the log of an earlier term. */
static void attach_and_watch(struct keeper *k)
{
	if (!k->err.code)
		keeper_chain(k, attach, upstream_watch);
}

void replica_tend(struct keeper *k)
{
	if (has_job(k))
		job_watch(k);
	else if (must_create(k))
		job_begin(k, KEEPER_CREATING);
	else if (k->replica.term != k->role.term)
		keeper_chain(k, replica_leave, attach_and_watch);
	else
		attach_and_watch(k);
}

void replica_recopy(struct keeper *k)
{
	if (k->state == KEEPER_COPYING)
		return;
	if (is_promoted(k)) {
		(void)err_set(&k->err, -EPERM, "this node is the primary; switch to another node first");
	} else if (!replica_upstream(k)) {
		(void)err_set(&k->err, -EAGAIN,
			      "there is no primary to copy from; see cluster database status");
	} else if (k->data.standing == STANDING_UNKNOWN && k->trouble.code == -EEXIST) {
		k->err = k->trouble;
	} else {
		k->replica.recopy_ms = k->replica.recopy_ms ?: k->now_ms;
		if (k->trouble.code == -ESTALE)
			k->trouble.code = 0;
		replica_disconnect(k);
	}
}
