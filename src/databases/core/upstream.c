/* A replica watches the log that it gets. */
#include "databases/core/private.h"

#define SILENCE_MS	  INT64_C(2000) /* without the log, until the replica looks for the cause */
#define SILENCE_DOUBLINGS 4
#define STALLED_MS	  5000
#define DEAF_MS		  1000 /* after the primary has said that it has more */

bool upstream_is_stalled(const struct keeper *k)
{
	return lag_clock_stalled_ms(&k->replica.lag, k->now_ms) >= STALLED_MS;
}

bool upstream_is_deaf(const struct keeper *k)
{
	return k->state == KEEPER_FOLLOWING && k->replica.lacks_ms &&
	       k->now_ms - k->replica.lacks_ms >= DEAF_MS;
}

/* A receiver that hangs does not hear that there is more. */
static void count_lag_from_upstream(struct keeper *k, struct upstream *look)
{
	struct replica_state *r = &k->replica;
	const struct instance_report *upstream = &k->view.reports[r->node];
	bool lacks = look->streaming && upstream->term.n == (uint64_t)r->term &&
		     upstream->log_end.n > look->flushed;

	r->lacks_ms = lacks && look->flushed == r->look.flushed ? r->lacks_ms ?: k->now_ms : 0;
	if (lacks && !k->setup.traits.counts_transactions)
		look->lag = MAX(look->lag, upstream->log_end.n - look->applied);
}

/* The majors of a peer have nothing to do with our terms. */
static struct memory learn_offset(const struct keeper *k)
{
	struct memory memory = k->facts.memory;

	if (!k->stance.follows_peer) {
		memory.major_offset = (int64_t)k->replica.look.major - k->replica.term;
		memory.promotion = k->stance.promotion.id;
	}
	return memory;
}

/* Rule 6: the replica counts again when it has what the primary had at the comparison. */
static bool has_caught_up(const struct keeper *k)
{
	const struct log_position *goal = &k->replica.compared.primary;
	const struct upstream *look = &k->replica.look;

	return k->data.standing == STANDING_BEHIND && look->flushed >= goal->minor &&
	       (k->stance.follows_peer ? look->major >= goal->major : look->major == goal->major);
}

static void follow_as_complete(struct keeper *k)
{
	keeper_note_trouble(k);
	if (k->err.code)
		return;
	keeper_note(k, NOTE_NOTICE, "this replica has caught up with %s", name_of(k, k->replica.node));
	k->data.standing = STANDING_COMPLETE;
	keeper_hurry(k);
	replica_follow(k, k->replica.node);
}

/* The offset changes only when the record is made anew, or a follower is promoted. */
static void note_progress(struct keeper *k)
{
	struct memory memory = learn_offset(k);
	bool has_learnt = memory.major_offset != k->facts.memory.major_offset ||
			  memory.promotion != k->facts.memory.promotion;

	if (has_caught_up(k)) {
		memory.state = DATA_COMPLETE;
		data_remember(k, memory, follow_as_complete);
	} else if (is_complete(k) && has_learnt && k->replica.look.major > k->role.record.major) {
		data_remember(k, memory, keeper_note_trouble);
	}
}

/* A slow connection must not be cut again and again, so the patience grows. */
static bool is_silent_too_long(const struct keeper *k)
{
	unsigned doublings = k->replica.look.connecting ? SILENCE_DOUBLINGS : k->replica.silences;

	return k->now_ms - k->replica.seen_ms > SILENCE_MS << doublings;
}

/* The server reconnects by itself, but in a follower the other side may have another history by then. */
static bool must_compare_again(const struct keeper *k)
{
	const struct instance_report *upstream = &k->view.reports[k->replica.node];

	if (k->replica.look.is_rerouted)
		return true;
	if (upstream->role == (k->stance.follows_peer ? INSTANCE_PRIMARY : INSTANCE_STANDBY_LEADER) &&
	    upstream->term.n == (uint64_t)k->replica.term)
		return true;
	return k->stance.follows_peer && k->replica.receiver &&
	       k->replica.look.receiver != k->replica.receiver;
}

static void judge_stream(struct keeper *k, bool is_current)
{
	struct replica_state *r = &k->replica;

	if (r->look.ready && must_compare_again(k)) {
		r->copied_in = 0;
		keeper_chain(k, replica_leave, keeper_hurry);
	} else if (r->look.streaming) {
		r->receiver = r->look.receiver;
		r->seen_ms = k->now_ms;
		r->copied_in = 0;
		/* On an old timeline, the first look after each connection counts as progress. */
		if (is_current)
			r->silences = 0;
		k->trouble.code = 0;
		note_progress(k);
	} else if (r->look.ready && is_silent_too_long(k)) {
		r->silences = MIN(r->silences + 1, (unsigned)SILENCE_DOUBLINGS);
		r->copied_in = 0;
		replica_leave(k);
	}
}

static void looked(struct keeper *k)
{
	struct upstream look = k->event->upstream;
	bool is_current = k->stance.follows_peer || look.major > k->role.record.major;

	if (k->err.code == -EINTR)
		return;
	/* A replica that has diverged asks for the end of an old history again and again. */
	look.streaming &= is_current || look.flushed > k->replica.look.flushed;
	look.flushed = MAX(look.flushed, k->replica.look.flushed);
	count_lag_from_upstream(k, &look);
	k->replica.look = look;
	if (look.ready) {
		k->server.served = k->facts.server;
		lag_clock_note(&k->replica.lag, look.received, look.applied, k->now_ms);
	}
	if (look.ready && k->now_ms - k->server.changed_ms > SILENCE_MS)
		k->server.failed_starts = 0;
	if (k->state == KEEPER_FOLLOWING)
		judge_stream(k, is_current);
}

/* During an election the server has better things to do. */
void upstream_watch(struct keeper *k)
{
	if (k->facts.server && !(k->role.is_open && keeper_hurries(k, k->now_ms)))
		ORDER(k, looked, DO_LOOK_UPSTREAM);
}
