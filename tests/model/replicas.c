/* replicas-model: searches all runs of a replicated database for a lost commit.
 *
 * The rules are in src/core/rgm/README.md, "Elections".  There is no time here: a primary that the cluster
 * has replaced may go on writing and acknowledging.  An election for the next term is always open, and its
 * answers can be forgotten at any moment.  That covers each way in which the real one begins, ends or begins
 * again.
 *
 * A database may begin as the follower of a peer.  Its holder then receives the log instead of writing it,
 * and the peer chooses the major positions.
 *
 * A machine may revert to a snapshot once.  It then has less log, and does not know.  No rule can save every
 * commit from that; check_election() and check_cut() say what still holds. */
#include <stdio.h>

#include "base/macros.h"

enum { NODES_MAX = 5, LOG_MAX = 3, TERMS_MAX = 4 };
/* The entries of the peer have terms of their own. */
enum { PEER_FIRST = TERMS_MAX + 1, PEER_LAST = PEER_FIRST + 1 };

enum peer {
	NO_PEER,
	PEER_CLUSTER, /* it obeys rule 7, and may hand over */
	PEER_FOREIGN, /* two of its terms may share a major position */
};

/* The rule that is switched off. */
enum rule {
	ALL_RULES,
	LOOSEN_FIRST,
	TIGHTEN_LAST,
	ASK_ENOUGH,
	STOP_RECEIVING,
	OLD_ORDERS,
	LOST_DATA,
	UNIQUE_MAJOR,
	WRITE_AGAIN,
	HAND_OVER,
	HOLDER_IS_EXACT,
	ABOVE_PEER,
	STILL_ELECTED,
	COMPARE_CONTENT,
	MEMBERS_HAVE_ALL,
	ABOVE_FLOOR,
	HOLDER_IS_LAST,
	KEEP_PROOF
};

enum reverted { NO_REVERT, HOLDER_REVERTED, HOLDER_WON_REVERTED, OTHER_REVERTED };

struct log {
	uint8_t len, term[LOG_MAX];
};

/* Every commit is on at least `acks` of `members`. */
struct set {
	uint8_t members, acks;
};

/* Other nodes are named by masks. */
struct node {
	struct log log;
	uint8_t elected; /* the term that it has won, as far as it knows; 0: none */
	uint8_t promoted;
	uint8_t leads;	  /* it was promoted to receive from the peer, not to write */
	uint8_t blank;	  /* it has lost data */
	uint8_t promised; /* the last term in which it has answered */
	uint8_t answer;	  /* 1 + its position in the open election; 0: none */
	uint8_t order;	  /* the term of an order to follow that is on its way */
	uint8_t mark;	  /* 1 + its log length after the last change of config; 0: not read yet */
	uint8_t upstream, order_names;
	struct set config, recorded; /* what the database waits for; the record, as far as it knows */
	uint8_t known[NODES_MAX];    /* the log length that each replica has reported */
};

struct state {
	struct node node[NODES_MAX];
	uint8_t term, holder; /* with `set`: the record */
	struct set set;
	struct set late; /* a write of the record that has outlived its writer; acks 0: none */
	uint8_t timeline[PEER_LAST + 1]; /* with a peer, or without UNIQUE_MAJOR: the major of each term */
	uint8_t writes;
	struct log acked;
	struct log peer;
	uint8_t peer_term; /* 0: the database follows no peer */
	uint8_t first_own_term;
	int8_t offset; /* afterwards: the major position of a term, less that term */
	/* Only with reverts.  Positions are in the form of an answer. */
	uint8_t reverted;
	uint8_t position;      /* of the holder at its election */
	uint8_t end_term, end; /* the last term whose holder has answered afterwards, and that answer */
	struct log floor;
	struct log lost; /* what was acknowledged before a reverted holder's answer counted */
};

struct bounds { /* NOLINT(clang-analyzer-optin.performance.Padding): in the order of the tables */
	unsigned nodes, terms, writes;
	bool wipes;
	enum rule without;
	const char *name;
	/* Not 0: the first record has all other nodes and so many acks.  A later set has at least
	 * `fewest` members, and no more acks. */
	short acks, fewest;
	enum peer peer;
	bool reverts;
};

static struct search {
	struct bounds bounds;
	uint64_t *seen; /* hashes, with open addressing */
	size_t places, count;
	struct state *stack;
	size_t depth, room;
	const char *loss;
} search;

/* Visits the state that the statements make of `s`.  They change `t`, in which `me` is node i. */
#define STEP(...)                                 \
	do {                                      \
		struct state t = *s;              \
		struct node *me = &t.node[i];     \
		__VA_ARGS__;                      \
		(void)me;                         \
		if (memcmp(&t, s, sizeof t) != 0) \
			visit(&t);                \
	} while (0)

static bool holds(enum rule rule)
{
	return search.bounds.without != rule;
}

static uint8_t bit(unsigned node)
{
	return (uint8_t)(1U << node);
}

static unsigned node_of(unsigned mask)
{
	return (unsigned)__builtin_ctz(mask);
}

static int count(unsigned mask)
{
	return (int)(0x4332322132212110 >> 4 * (mask & 15) & 15) + (int)(mask >> 4 & 1);
}

static bool implies(struct set a, struct set b)
{
	return !b.acks || a.acks - count(a.members & ~b.members) >= b.acks;
}

static unsigned common_length(const struct log *a, const struct log *b)
{
	unsigned len = 0;

	while (len < LOG_MAX && len < a->len && a->term[len] == b->term[len])
		len++;
	return len;
}

static bool is_prefix(const struct log *a, const struct log *b)
{
	return common_length(a, b) == a->len;
}

static struct log first_of(struct log log, unsigned len)
{
	for (unsigned i = len; i < LOG_MAX; i++)
		log.term[i] = 0;
	log.len = (uint8_t)len;
	return log;
}

static void append(struct log *log, uint8_t term)
{
	if (log->len < LOG_MAX)
		log->term[log->len++] = term;
}

static uint8_t major_of(const struct state *s, const struct log *log)
{
	uint8_t term = log->len ? log->term[log->len - 1] : 0;

	return holds(UNIQUE_MAJOR) && !search.bounds.peer ? term : s->timeline[term];
}

static uint8_t position_of(const struct state *s, const struct log *log)
{
	return (uint8_t)(1 + major_of(s, log) * (LOG_MAX + 1) + log->len);
}

static int major_in(uint8_t position)
{
	return (position - 1) / (LOG_MAX + 1);
}

/* Whether a replica takes its log for a part of the other one. */
static bool seems_prefix(const struct state *s, const struct log *a, const struct log *b)
{
	const struct log as_long = first_of(*b, a->len);

	if (holds(COMPARE_CONTENT))
		return is_prefix(a, b);
	return a->len <= b->len && major_of(s, a) == major_of(s, &as_long);
}

/* ---- the search ---- */

static uint64_t hash_bytes(const void *bytes, size_t size)
{
	uint64_t hash = 0;

	for (size_t at = 0; at < size; at += sizeof hash) {
		uint64_t word = 0;

		memcpy(&word, (const char *)bytes + at, MIN(sizeof word, size - at));
		hash = (hash ^ word) * 0x9e3779b97f4a7c15;
		hash = (hash ^ hash >> 32) * 0xbf58476d1ce4e5b9;
		hash ^= hash >> 29;
	}
	return hash;
}

static uint8_t renamed(uint8_t mask, const unsigned place[NODES_MAX])
{
	unsigned to = 0;

	for (unsigned i = 0; i < NODES_MAX; i++)
		to |= (mask >> i & 1U) << place[i];
	return (uint8_t)to;
}

/* Sorts the nodes by what does not name other nodes.  So most states that differ only in names become one. */
static struct state sorted(const struct state *s)
{
	unsigned place[NODES_MAX] = { 0 };
	uint64_t key[NODES_MAX];
	struct state t = *s;

	for (unsigned i = 0; i < search.bounds.nodes; i++)
		key[i] = hash_bytes(&s->node[i], offsetof(struct node, upstream)) +
			 4UL * !s->node[i].upstream + 2UL * !(s->set.members & bit(i)) +
			 !(s->node[node_of(s->holder)].config.members & bit(i));
	for (unsigned i = 0; i < search.bounds.nodes; i++)
		for (unsigned k = 0; k < search.bounds.nodes; k++)
			place[i] += key[k] < key[i] || (key[k] == key[i] && k < i);
	for (unsigned i = 0; i < search.bounds.nodes; i++) {
		struct node *n = &t.node[place[i]];

		*n = s->node[i];
		n->upstream = renamed(n->upstream, place);
		n->order_names = renamed(n->order_names, place);
		n->config.members = renamed(n->config.members, place);
		n->recorded.members = renamed(n->recorded.members, place);
		for (unsigned k = 0; k < search.bounds.nodes; k++)
			n->known[place[k]] = s->node[i].known[k];
	}
	t.holder = renamed(t.holder, place);
	t.set.members = renamed(t.set.members, place);
	t.late.members = renamed(t.late.members, place);
	return t;
}

static bool is_new(const struct state *s)
{
	uint64_t hash = hash_bytes(s, sizeof *s) ?: 1;
	size_t at = hash & (search.places - 1);

	for (; search.seen[at]; at = (at + 1) & (search.places - 1))
		if (search.seen[at] == hash)
			return false;
	search.seen[at] = hash;
	search.count++;
	return true;
}

static void visit(const struct state *unsorted)
{
	const struct state s = sorted(unsorted);
	const struct node *holder = &s.node[node_of(s.holder)];

	if (!holder->blank && !s.reverted && !is_prefix(&s.acked, &holder->log))
		search.loss = "the holder lacks an acknowledged commit";
	if (!is_new(&s))
		return;
	if (search.depth == search.room) {
		search.room = 2 * search.room + 1024;
		search.stack = xrealloc(search.stack, search.room * sizeof s);
	}
	search.stack[search.depth++] = s;
}

/* ---- a primary ---- */

static bool have(const struct node *primary, struct set set, unsigned len)
{
	int n = 0;

	for (unsigned i = 0; i < search.bounds.nodes; i++)
		n += (set.members & bit(i)) && primary->known[i] >= len;
	return n >= set.acks;
}

static void demote(struct node *n)
{
	n->promoted = n->leads = n->mark = 0;
	n->config = (struct set){ 0 };
	memset(n->known, 0, sizeof n->known);
}

static void forget_answers(struct state *s)
{
	for (unsigned i = 0; i < NODES_MAX; i++)
		s->node[i].answer = 0;
}

static void change_record(struct state *s, struct set set)
{
	s->set = s->node[node_of(s->holder)].recorded = set;
	s->late = (struct set){ 0 };
	forget_answers(s);
}

/* A replaced primary may still count a node that has reverted since.  Nothing protects such a commit. */
static void acknowledge(const struct state *s, unsigned i)
{
	const struct node *p = &s->node[i];

	for (unsigned len = 1; len <= p->log.len && (!s->reverted || p->elected == s->term); len++) {
		struct log commit = first_of(p->log, len);

		if (commit.term[len - 1] != p->elected || !have(p, p->config, len) ||
		    is_prefix(&commit, &s->acked))
			continue;
		if (is_prefix(&s->acked, &commit))
			STEP(t.acked = commit);
		else
			search.loss = "two histories were acknowledged";
	}
}

static void change_to(const struct state *s, unsigned i, struct set set)
{
	const struct node *p = &s->node[i];
	bool caught_up = p->mark && have(p, set, p->mark - 1U);

	if (implies(set, p->recorded) || !holds(LOOSEN_FIRST))
		STEP(me->config = set; me->mark = 0);
	if (s->term != p->elected || !implies(p->config, set))
		return;
	if (!implies(p->recorded, set) && !caught_up && holds(TIGHTEN_LAST))
		return;
	STEP(change_record(&t, set));
	if (!holds(WRITE_AGAIN)) /* with the rule, it arrives before the next promotion or never */
		STEP(demote(me); t.late = set);
}

/* The configuration changes.  A holder goes on as it is, until the next election.  But the winner of the
 * present term may still be waiting for its promotion, so the offset must do for that term, too. */
static void stop_following(struct state *s, const struct node *leader)
{
	uint8_t highest = MAX(s->timeline[PEER_FIRST], s->timeline[PEER_LAST]);

	s->offset = (int8_t)((holds(ABOVE_PEER) ? highest : major_of(s, &leader->log)) + 1 - s->term);
	s->peer_term = 0;
	s->first_own_term = s->term;
}

static void take_from_peer(struct node *n, const struct log *peer)
{
	if (is_prefix(&n->log, peer)) {
		if (n->log.len < peer->len)
			append(&n->log, peer->term[n->log.len]);
		return;
	}
	n->log = first_of(n->log, common_length(&n->log, peer));
	n->mark = 0;
	memset(n->known, 0, sizeof n->known);
}

/* A handover promises the whole log of the peer.  A promotion by hand promises nothing of it. */
static void leader_steps(const struct state *s, unsigned i)
{
	const struct node *p = &s->node[i];

	STEP(take_from_peer(me, &s->peer));
	if (!s->peer_term)
		return;
	STEP(stop_following(&t, me));
	if (search.bounds.peer == PEER_CLUSTER && is_prefix(&s->peer, &p->log) &&
	    (have(p, p->config, s->peer.len) || !holds(MEMBERS_HAVE_ALL)) && s->term == p->elected)
		STEP(stop_following(&t, me); t.acked = t.peer);
}

/* No election follows the last term, so its primary cannot lose its own commits, and needs no set. */
static void primary_steps(const struct state *s, unsigned i)
{
	STEP(demote(me));
	if (s->node[i].elected == search.bounds.terms)
		return;
	if (s->node[i].leads)
		leader_steps(s, i);
	else if (s->writes < search.bounds.writes)
		STEP(append(&me->log, me->elected); t.writes++);
	acknowledge(s, i);
	if (!s->node[i].mark)
		STEP(me->mark = 1 + me->log.len);
	for (uint8_t members = 0; members < bit(search.bounds.nodes); members++)
		for (uint8_t acks = members != 0; !(members & bit(i)) && acks <= count(members); acks++)
			if (!search.bounds.acks ||
			    (count(members) >= search.bounds.fewest && acks <= search.bounds.acks))
				change_to(s, i, (struct set){ members, acks });
}

/* ---- a replica ---- */

static void resign(struct node *n)
{
	n->elected = 0;
	n->recorded = (struct set){ 0 };
}

/* The holder of that term wrote this log, and has answered with less. */
static bool proves_loss(const struct state *s, const struct log *log)
{
	return s->end && major_of(s, log) == s->end_term && position_of(s, log) > s->end && holds(KEEP_PROOF);
}

/* What a reverted holder has lost stays on each replica that has it. */
static void check_cut(const struct state *s, const struct log *log, unsigned len)
{
	if (s->reverted == HOLDER_WON_REVERTED && common_length(log, &s->lost) > len)
		search.loss = "a replica discards a commit that the holder has lost";
}

static void follow(const struct state *s, unsigned i)
{
	const struct node *r = &s->node[i], *named = &s->node[node_of(r->order_names)];

	if (r->order < r->promised && holds(OLD_ORDERS))
		return;
	/* Only a promoted node is a reason to give up a part of the log. */
	if (seems_prefix(s, &r->log, &named->log))
		STEP(me->upstream = me->order_names; me->order = me->order_names = 0; resign(me));
	else if (named->promoted && named->elected == r->order && !proves_loss(s, &r->log))
		STEP(check_cut(s, &r->log, common_length(&r->log, &named->log));
		     me->log = first_of(me->log, common_length(&me->log, &named->log));
		     me->upstream = me->order_names; me->order = me->order_names = 0; resign(me));
}

static void receive(const struct state *s, unsigned i)
{
	const struct node *r = &s->node[i], *from = &s->node[node_of(r->upstream)];

	if (!seems_prefix(s, &r->log, &from->log))
		return;
	if (r->log.len < from->log.len)
		STEP(append(&me->log, from->log.term[me->log.len]));
	else if (r->blank && from->promoted)
		STEP(me->blank = 0);
	if (from->promoted && from->known[i] != r->log.len)
		STEP(t.node[node_of(r->upstream)].known[i] = me->log.len);
}

static void answer(struct state *s, struct node *n)
{
	if (holds(STOP_RECEIVING))
		n->upstream = 0;
	resign(n);
	n->promised = s->term + 1;
	n->answer = position_of(s, &n->log);
	if (n->order < n->promised && holds(OLD_ORDERS))
		n->order = n->order_names = 0;
}

/* A node that should lose a tie answers one less than it has. */
static bool may_yield(const struct state *s, unsigned i)
{
	const struct log *log = &s->node[i].log;
	unsigned first = 1U + major_of(s, log) * (LOG_MAX + 1);

	if (s->set.acks != 1 || !log->len || (s->holder == bit(i) && holds(HOLDER_IS_EXACT)))
		return false;
	for (unsigned k = 0; k < search.bounds.nodes; k++)
		if (k != i && (s->set.members & bit(k)) && s->node[k].answer >= first + log->len &&
		    s->node[k].answer <= first + LOG_MAX)
			return true;
	return false;
}

static void promote(struct state *s, struct node *n)
{
	n->promoted = true;
	n->upstream = n->order = n->order_names = 0;
	if (holds(HAND_OVER))
		n->config = n->recorded;
	if (!holds(UNIQUE_MAJOR) && !s->timeline[n->elected])
		s->timeline[n->elected] = 1 + major_of(s, &n->log);
	n->leads = s->peer_term != 0;
	if (search.bounds.peer && !n->leads && !s->timeline[n->elected])
		s->timeline[n->elected] = (uint8_t)MAX(s->offset + n->elected, 1 + major_of(s, &n->log));
}

static void replica_steps(const struct state *s, unsigned i)
{
	const struct node *r = &s->node[i];

	if (s->holder != bit(i) && r->order != s->term && (s->term >= r->promised || !holds(OLD_ORDERS)))
		STEP(me->order = s->term; me->order_names = s->holder);
	if (r->order)
		follow(s, i);
	if (r->upstream)
		receive(s, i);
	if (s->term < search.bounds.terms && !r->answer && (!r->blank || !holds(LOST_DATA))) {
		STEP(answer(&t, me));
		if (may_yield(s, i))
			STEP(answer(&t, me); me->answer--);
	}
	if (r->elected && !r->blank && (r->elected >= s->first_own_term || !holds(STILL_ELECTED)))
		STEP(promote(&t, me));
	if (search.bounds.wipes)
		STEP(me->log = (struct log){ 0 }; me->blank = 1; me->upstream = 0; resign(me));
}

static void revert(struct state *s, unsigned i, unsigned len)
{
	struct node *n = &s->node[i];

	s->reverted = s->holder == bit(i) ? HOLDER_REVERTED : OTHER_REVERTED;
	*n = (struct node){ .log = first_of(n->log, len), .promised = n->promised };
}

/* ---- the cluster ---- */

static bool is_below_floor(const struct state *s, uint8_t answer)
{
	return s->floor.len && answer < position_of(s, &s->floor) && holds(ABOVE_FLOOR);
}

static bool holder_has_lost_log(const struct state *s)
{
	uint8_t answer = s->node[node_of(s->holder)].answer;

	if (!search.bounds.reverts || !answer)
		return false;
	for (unsigned k = 0; k < search.bounds.nodes && holds(HOLDER_IS_LAST); k++)
		if (s->node[k].answer > answer && major_in(s->node[k].answer) > major_in(s->position))
			return true;
	return is_below_floor(s, answer) || answer < s->position;
}

static bool may_win(const struct state *s, unsigned i)
{
	unsigned not_ahead = 0;

	for (unsigned k = 0; k < search.bounds.nodes; k++)
		not_ahead |= s->node[k].answer && s->node[k].answer <= s->node[i].answer ? bit(k) : 0;
	if (holder_has_lost_log(s))
		not_ahead &= ~s->holder;
	return s->node[i].answer && !is_below_floor(s, s->node[i].answer) &&
	       ((not_ahead & s->holder) ||
		count(s->set.members & ~not_ahead) < s->set.acks + !holds(ASK_ENOUGH) * !!s->set.acks);
}

/* The winner has the floor.  After a revert of the holder, it has each commit of a node that has answered
 * without yielding. */
static void check_election(struct state *s, const struct log *winner)
{
	unsigned kept = common_length(&s->acked, winner);
	bool is_holders_loss = s->reverted == HOLDER_REVERTED && kept < s->acked.len;

	if (!is_prefix(&s->floor, winner))
		search.loss = "the winner lacks the floor";
	for (unsigned k = 0; k < search.bounds.nodes && is_holders_loss; k++)
		if (s->node[k].answer == position_of(s, &s->node[k].log) &&
		    common_length(&s->acked, &s->node[k].log) > kept)
			search.loss = "the winner lacks a commit of a node that has answered";
	s->lost = is_holders_loss ? s->acked : (struct log){ 0 };
	s->reverted = is_holders_loss ? HOLDER_WON_REVERTED : OTHER_REVERTED;
	s->acked = first_of(s->acked, kept);
}

static void elect(struct state *s, unsigned i)
{
	struct set set = { s->set.acks ? (s->set.members | s->holder) & ~bit(i) : 0, s->set.acks };
	uint8_t of_holder = s->node[node_of(s->holder)].answer;

	if (holder_has_lost_log(s))
		set = s->set.acks > 1 ? (struct set){ s->set.members & ~bit(i), s->set.acks - 1 }
				      : (struct set){ 0 };
	if (s->reverted)
		check_election(s, &s->node[i].log);
	if (search.bounds.reverts && of_holder && !holder_has_lost_log(s)) {
		s->end_term = s->term;
		s->end = of_holder;
	}
	if (search.bounds.reverts)
		s->position = s->node[i].answer;
	s->holder = bit(i);
	s->node[i].elected = ++s->term;
	change_record(s, s->term < search.bounds.terms ? set : (struct set){ 0 });
}

/* It writes, or fails over to a copy that may be behind. */
static void peer_steps(const struct state *s)
{
	const unsigned i = 0;

	if (s->writes < search.bounds.writes)
		STEP(append(&t.peer, t.peer_term); t.writes++);
	for (unsigned len = 0; s->peer_term < PEER_LAST && len <= s->peer.len; len++)
		for (uint8_t major = search.bounds.peer == PEER_FOREIGN ? 1 : 2; major <= 2; major++)
			STEP(t.peer = first_of(t.peer, len); t.timeline[++t.peer_term] = major);
}

static void steps(const struct state *s)
{
	if (s->peer_term)
		peer_steps(s);
	for (unsigned i = 0; i < search.bounds.nodes; i++) {
		(s->node[i].promoted ? primary_steps : replica_steps)(s, i);
		if (may_win(s, i))
			STEP(elect(&t, i));
		if (s->node[i].answer)
			STEP(me->answer = 0);
		if (s->late.acks && s->holder == bit(i))
			STEP(change_record(&t, s->late));
		for (unsigned len = 0; search.bounds.reverts && !s->reverted && len < s->node[i].log.len;
		     len++)
			STEP(revert(&t, i, len));
		if (search.bounds.reverts && s->node[i].promoted && s->node[i].elected == s->term)
			STEP(t.floor = t.acked);
	}
}

static bool ends_as_expected(const struct bounds *bounds, unsigned table_bits)
{
	const struct set set = { bounds->acks ? bit(bounds->nodes) - 2 : 0, (uint8_t)bounds->acks };
	const struct state first = { .term = 1,
				     .holder = 1,
				     .set = set,
				     .node[0] = { .elected = 1, .recorded = set },
				     .peer_term = bounds->peer ? PEER_FIRST : 0,
				     .timeline[PEER_FIRST] = bounds->peer != NO_PEER };
	size_t places = (size_t)1 << table_bits;

	search = (struct search){ .bounds = *bounds,
				  .places = places,
				  .seen = xcalloc(places, sizeof(uint64_t)) };
	for (visit(&first); search.depth && !search.loss && search.count < places / 8 * 7;) {
		const struct state s = search.stack[--search.depth];

		steps(&s);
	}
	printf("%10zu states  %u nodes, %u terms, %u writes, %s, ", search.count, bounds->nodes,
	       bounds->terms, bounds->writes, bounds->wipes ? "wipes" : "no wipes");
	if (bounds->reverts)
		printf("a revert, ");
	if (bounds->acks)
		printf("acks %d, sets of %d or more, ", bounds->acks, bounds->fewest);
	if (bounds->peer)
		printf("follows %s, ", bounds->peer == PEER_CLUSTER ? "a cluster" : "a foreign server");
	printf("%s: %s\n", bounds->name ?: "all rules",
	       search.loss
		       ?: search.depth ? "NOT EXHAUSTIVE"
				       : "no loss");
	(void)fflush(stdout);
	free(search.seen);
	free(search.stack);
	return bounds->without ? search.loss != NULL : !search.loss && !search.depth;
}

static const struct bounds short_searches[] = {
	{ 3, 2, 1, false, LOOSEN_FIRST, "without rule 1" },
	{ 3, 2, 1, false, TIGHTEN_LAST, "without rule 2" },
	{ 3, 2, 1, false, ASK_ENOUGH, "without rule 3" },
	{ 3, 2, 1, false, STOP_RECEIVING, "without rule 4" },
	{ 3, 2, 1, false, OLD_ORDERS, "without rule 5" },
	{ 2, 2, 1, true, LOST_DATA, "without rule 6" },
	{ 2, 3, 2, false, UNIQUE_MAJOR, "without rule 7" },
	{ 2, 2, 1, false, WRITE_AGAIN, "without rule 8" },
	{ 2, 3, 1, false, HAND_OVER, "a new primary ignores the record" },
	{ 3, 2, 2, false, HOLDER_IS_EXACT, "the holder yields in a tie" },
	{ 5, 2, 1, false, ASK_ENOUGH, "without rule 3", 2, 5 },
	{ 2, 3, 3, false, ABOVE_PEER, "without rule 9", .peer = PEER_CLUSTER },
	{ 2, 3, 2, false, STILL_ELECTED, "an old winner is promoted to write", .peer = PEER_CLUSTER },
	{ 2, 3, 3, false, COMPARE_CONTENT, "without rule 10", .peer = PEER_FOREIGN },
	{ 2, 2, 1, false, MEMBERS_HAVE_ALL, "without rule 11", .peer = PEER_CLUSTER },
	{ 2, 2, 1, false, ABOVE_FLOOR, "without rule 12", .reverts = true },
	{ 2, 2, 1, false, HOLDER_IS_LAST, "without rule 13", .reverts = true },
	{ 2, 2, 1, false, KEEP_PROOF, "without rule 14", .reverts = true },
	{ 2, 3, 2, false, .reverts = true },
	{ 2, 3, 2, false, .peer = PEER_CLUSTER },
	{ 5, 2, 1, false, .acks = 2, .fewest = 5 },
	{ 2, 3, 2, true },
	{ 3, 2, 1, true },
};

static const struct bounds long_searches[] = {
	{ 2, 4, 3, true },
	{ 3, 3, 2, true },
	{ 4, 2, 1, true },
	{ 2, 4, 3, false, .reverts = true },
	{ 3, 3, 2, false, .reverts = true },
	{ 2, 3, 3, true, .peer = PEER_CLUSTER },
	{ 2, 4, 3, false, .peer = PEER_FOREIGN },
	{ 3, 2, 2, false, .peer = PEER_CLUSTER },
	{ 3, 3, 1, false, .peer = PEER_CLUSTER },
	{ 5, 2, 1, true, .acks = 2, .fewest = 4 },
	{ 5, 2, 1, false, .acks = 2, .fewest = 2 },
	{ 5, 3, 1, false, .acks = 2, .fewest = 5 },
};

static bool read_bounds(char **argv, struct bounds *ret)
{
	*ret = (struct bounds){ (unsigned)strtoul(argv[1], NULL, 10), (unsigned)strtoul(argv[2], NULL, 10),
				(unsigned)strtoul(argv[3], NULL, 10), streq(argv[4], "wipes") };
	return ret->nodes >= 2 && ret->nodes <= NODES_MAX && ret->terms >= 1 && ret->terms <= TERMS_MAX &&
	       ret->writes <= LOG_MAX && (ret->wipes || streq(argv[4], "no-wipes"));
}

int main(int argc, char **argv)
{
	bool is_long = argc == 2 && streq(argv[1], "--long"), good = true;
	struct bounds own;

	if (argc == 5 && read_bounds(argv, &own))
		return !ends_as_expected(&own, 28);
	if (argc > 1 && !is_long) {
		(void)fprintf(stderr,
			      "usage: replicas-model [--long | NODES TERMS WRITES wipes|no-wipes]\n"
			      "at most %d nodes, %d terms and %d writes\n",
			      NODES_MAX, TERMS_MAX, LOG_MAX);
		return 2;
	}
	for (size_t i = 0; i < ARRAY_SIZE(short_searches); i++)
		good &= ends_as_expected(&short_searches[i], 21);
	for (size_t i = 0; is_long && i < ARRAY_SIZE(long_searches); i++)
		good &= ends_as_expected(&long_searches[i], 26);
	return !good;
}
