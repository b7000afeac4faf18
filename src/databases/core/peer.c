/* A database and its peer, a server outside the cluster.  While it follows that, the holder of the role is
 * the standby leader: a replica of the peer that keeps the record like a primary.  A change of the property
 * Follows takes effect by an election. */
#include "databases/core/private.h"

#define OFFER_MS       10000 /* an older offer is read again: the peer may have been promoted by force */
#define STRANDED_MS    10000 /* without data and without the peer, until a standby leader makes way */
#define FIRST_SOUND_MS 2000
#define NAMING_MS      5000 /* between two requests to set the property Peer */
#define SOUND_MS       10   /* in each tick */

void peer_adopt_direction(struct keeper *k)
{
	if (holds_role(k) || k->state == KEEPER_FOLLOWING || has_job(k))
		return;
	k->stance.follows_peer = k->view.follows;
	k->stance.promotion = k->view.promotion;
}

/* ---- a primary whose peer was promoted takes no commits ---- */

static bool has_peer_cluster(const struct keeper *k)
{
	return k->view.has_peer && k->view.yields && k->facts.can_sound_peer;
}

static void sounded(struct keeper *k)
{
	k->holder.peer_major = k->event->position.major;
	if (k->state == KEEPER_PRIMARY && k->holder.peer_major > k->holder.major)
		keeper_enter(k, KEEPER_SUPERSEDED);
}

void peer_sound_first(struct keeper *k)
{
	if (has_peer_cluster(k))
		ORDER(k, sounded, DO_SOUND_PEER, .end_ms = k->now_ms + FIRST_SOUND_MS);
}

static void refused_writes(struct keeper *k)
{
	k->trouble = k->err;
	k->holder.refuses_writes = !k->err.code;
	if (!k->err.code)
		keeper_note(k, NOTE_ERROR, "the peer %s was promoted, so this primary is read-only",
			    name_of(k, PEER));
}

/* No commit ends from now on, so the record stays true without care. */
void peer_supersede(struct keeper *k)
{
	if (!k->holder.refuses_writes)
		ORDER(k, refused_writes, DO_REFUSE_WRITES);
}

void peer_watch(struct keeper *k)
{
	bool has_turned = k->view.follows ? is_promoted(k) : k->stance.leads;

	if (k->view.has_peer || !*k->checks.found.peer_hosts)
		k->holder.namings = 0;
	if (has_turned || (k->state == KEEPER_SUPERSEDED && !has_peer_cluster(k))) {
		if (role_may_ask(k))
			ORDER(k, NULL, DO_RESTART_ROLE);
	} else if (k->state == KEEPER_PRIMARY && has_peer_cluster(k) &&
		   k->status.report.follower == PEER_ABSENT) {
		ORDER(k, sounded, DO_SOUND_PEER, .end_ms = k->now_ms + SOUND_MS);
	} else if (k->state == KEEPER_PRIMARY && !k->view.has_peer && *k->checks.found.peer_hosts &&
		   !k->facts.is_telling && k->now_ms >= k->holder.naming_ms) {
		k->holder.naming_ms = k->now_ms + NAMING_MS;
		k->holder.namings++;
		ORDER(k, NULL, DO_NAME_PEER, .text = k->checks.found.peer_hosts);
	}
}

/* ---- the standby leader ---- */

/* The winner has each commit that was acknowledged, and no later term writes. */
static struct offer own_offer(const struct keeper *k)
{
	const struct anchor *handover = &k->view.handover;
	const struct record_view *record = &k->role.record;
	int64_t highest = MAX(handover->timeline + record->term - handover->term, (int64_t)record->major);

	return (struct offer){ handover->id, record->major, record->minor, (uint64_t)highest + 1 };
}

void leader_begin(struct keeper *k)
{
	k->stance.leads = true;
	k->stance.offer = own_offer(k);
	k->server.start_after_ms = k->replica.try_ms = k->chores_ms = 0;
	keeper_note(k, NOTE_NOTICE, "this node is the standby leader of term %" PRId64, k->holder.term);
}

void leader_resign(struct keeper *k)
{
	k->stance.leads = false;
	keeper_note(k, NOTE_NOTICE, "this node is not the standby leader any more");
	replica_leave(k);
}

bool leader_streams(const struct keeper *k)
{
	return k->replica.node == PEER && k->replica.look.streaming;
}

/* Rule 11.  The comparison has shown that this log is a part of the peer's, or has all of it. */
static bool has_offered_log(const struct keeper *k)
{
	const struct comparison *compared = &k->replica.compared;
	const struct offer *offer = &compared->offer;
	const struct upstream *look = &k->replica.look;

	return is_complete(k) &&
	       ((compared->own.major == offer->major && compared->own.minor >= offer->minor) ||
		(look->streaming && look->major >= offer->major && look->flushed >= offer->minor)) &&
	       holder_record_covers(k, offer->minor);
}

static void asked_again(struct keeper *k)
{
	k->replica.has_asked_again = !k->err.code;
	if (!k->err.code && k->event->compared.offer.ticket)
		replica_leave(k);
}

/* The peer may have made its offer between the comparison and the first log.  Later that breaks the
 * connection. */
static void ask_again(struct keeper *k)
{
	if (leader_streams(k) && k->facts.can_sound_peer && !k->replica.has_asked_again &&
	    k->now_ms - k->replica.compared_ms < OFFER_MS)
		ORDER(k, asked_again, DO_COMPARE, .node = PEER);
}

static void take_offer(struct keeper *k)
{
	const struct offer *offer = &k->replica.compared.offer;

	if (k->replica.node != PEER || !k->view.follows)
		return;
	if (!offer->ticket)
		ask_again(k);
	else if (k->now_ms - k->replica.compared_ms > OFFER_MS)
		replica_leave(k);
	else if (has_offered_log(k) && role_may_ask(k))
		ORDER(k, NULL, DO_TAKE_HANDOVER,
		      .promotion = { k->stance.promotion.id + 1, (int64_t)offer->next_major,
				     k->holder.term });
}

/* Only a standby leader with complete data can be promoted. */
static bool is_stranded(const struct keeper *k)
{
	int64_t heard_ms = MAX(k->replica.compared_ms, k->replica.seen_ms);
	nodeset complete = 0;

	FOR_EACH_NODE(id, k->role.record.set.members & k->view.online)
		complete |= k->view.reports[id].complete == SAID_YES ? node_bit(id) : 0;
	return k->trouble.code && !has_job(k) && k->now_ms >= k->job.after_ms &&
	       k->now_ms - heard_ms > STRANDED_MS &&
	       __builtin_popcountll(k->role.record.set.members & ~complete) < k->role.record.set.acks;
}

/* Without complete data it has no replicas.  They stay in the record, so that one of them can take its place.
 */
void leader_tend(struct keeper *k)
{
	struct holder *h = &k->holder;

	if (leader_streams(k))
		h->lost_at = 0;
	else if (h->has_streamed && !h->lost_at)
		h->lost_at = k->event->wall_s;
	h->has_streamed |= leader_streams(k);
	if (k->facts.server && k->server.served == k->facts.server && is_complete(k)) {
		keeper_chain(k, holder_tend, take_offer);
		return;
	}
	h->look = (struct replicas){ 0 };
	h->waited.marked = false; /* a job may cut the log */
	memset(h->had, 0, sizeof h->had);
	if (!is_complete(k) && is_stranded(k) && role_may_ask(k))
		ORDER(k, NULL, DO_MOVE_ROLE,
		      .text = "its copy is not complete, and its peer does not answer");
}
