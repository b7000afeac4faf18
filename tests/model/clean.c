/* clean-model: searches all runs of a small cluster for an epoch that calls a node clean which still acts.
 *
 * The rule is in src/core/cmm/clean.c.  There is no time here: as in a paused machine, a node acts until it
 * leaves or is fenced.  A node that crashes just makes no more steps.  Unlike in lease-model, two proposals
 * may have the same number, and an abandoned one may have the highest.  A member that is behind stores
 * nothing. */
#include <stdio.h>

#include "base/macros.h"

enum { NODES = 3, ALL = (1 << NODES) - 1, PROPOSALS_MAX = 4 };

/* Whose records count for the next proposal. */
enum rule { SINCE_LAST_SEEN, HIGHEST_EPOCH, ANY_RECORD };

struct node {
	uint8_t epoch, seen, clean; /* on its disk */
	uint8_t view;		    /* 1 + the proposal of its view; 0: none */
	uint8_t in_force, acts;
};

struct proposal {
	uint8_t members, behind, number, clean, stored;
};

struct state {
	struct node node[NODES];
	struct proposal proposal[PROPOSALS_MAX];
	uint8_t proposals;
};

struct search {
	enum rule rule;
	unsigned proposals_max, table_bits;
	struct state *table; /* open addressing; a state without proposals marks a free place */
	size_t count;
};

static bool has(unsigned set, unsigned node)
{
	return set >> node & 1;
}

static uint8_t agreed_clean(const struct state *s, unsigned members, enum rule rule)
{
	unsigned from = 0, all = ALL, any = 0;

	for (unsigned i = 0; i < NODES; i++)
		if (has(members, i))
			from = MAX(from,
				   (unsigned)(rule == HIGHEST_EPOCH ? s->node[i].epoch : s->node[i].seen));
	for (unsigned i = 0; i < NODES; i++)
		if (has(members, i) && s->node[i].epoch >= from) {
			all &= s->node[i].clean;
			any |= s->node[i].clean;
		}
	return (uint8_t)((rule == ANY_RECORD ? any : all) & ~members);
}

static struct state propose(struct state s, unsigned members, unsigned behind, enum rule rule)
{
	struct proposal p = { .members = (uint8_t)members,
			      .behind = (uint8_t)behind,
			      .stored = (uint8_t)behind,
			      .clean = agreed_clean(&s, members, rule) };

	for (unsigned i = 0; i < NODES; i++)
		if (has(members, i)) {
			p.number = MAX(p.number, (uint8_t)(s.node[i].epoch + 1));
			s.node[i].view = s.proposals + 1;
			s.node[i].in_force = false;
		}
	s.proposal[s.proposals++] = p;
	return s;
}

/* Stores the proposal; puts it in force; notes that on the disk. */
static struct state go_on(struct state s, unsigned i)
{
	struct node *n = &s.node[i];
	struct proposal *p = &s.proposal[n->view - 1];

	if (!has(p->stored, i)) {
		p->stored |= 1u << i;
		n->epoch = p->number;
		n->clean = p->clean;
	} else if (n->in_force) {
		n->seen = has(p->behind, i) ? n->seen : p->number;
	} else if (p->stored == p->members) {
		n->in_force = n->acts = true;
	}
	return s;
}

/* Node i learns that the other one has left in order, or is fenced. */
static struct state remove_node(struct state s, unsigned i, unsigned other)
{
	if (!has(s.proposal[s.node[i].view - 1].behind, i))
		s.node[i].clean |= 1u << other;
	s.node[other].view = s.node[other].in_force = s.node[other].acts = 0;
	return s;
}

static bool is_majority(unsigned set)
{
	return __builtin_popcount(set) > NODES / 2;
}

/* A node whose proposal all members have stored may begin to act at any time. */
static bool next_proposal_is_wrong(const struct state *s, enum rule rule)
{
	unsigned may_act = 0;

	for (unsigned i = 0; i < NODES; i++) {
		const struct node *n = &s->node[i];

		if (n->acts ||
		    (n->view && s->proposal[n->view - 1].stored == s->proposal[n->view - 1].members))
			may_act |= 1u << i;
	}
	for (unsigned members = 1; members <= ALL; members++)
		if (is_majority(members) && (agreed_clean(s, members, rule) & may_act))
			return true;
	return false;
}

/* Clears what has no effect any more, so that equal states have equal bytes. */
static struct state simplify(struct state s)
{
	unsigned used = 0;

	for (unsigned i = 0; i < NODES; i++)
		used |= 1u << s.node[i].view;
	for (unsigned k = 0; k < s.proposals; k++)
		if (!has(used, k + 1))
			s.proposal[k] = (struct proposal){ 0 };
	return s;
}

static bool is_new(struct search *search, const struct state *s)
{
	const size_t mask = ((size_t)1 << search->table_bits) - 1;
	uint64_t hash = 0;
	size_t at;

	for (size_t i = 0; i < sizeof *s; i++)
		hash = (hash ^ ((const uint8_t *)s)[i]) * 0x9e3779b97f4a7c15u;
	for (at = hash >> (64 - search->table_bits); search->table[at].proposals; at = (at + 1) & mask)
		if (memcmp(&search->table[at], s, sizeof *s) == 0)
			return false;
	assert(search->count < mask);
	search->table[at] = *s;
	search->count++;
	return true;
}

static bool finds_fault(struct search *search, struct state s);

static bool node_leads_to_fault(struct search *search, const struct state *s, unsigned i)
{
	const struct node *n = &s->node[i];

	for (unsigned other = 0; other < NODES && n->in_force; other++)
		if (finds_fault(search, remove_node(*s, i, other)))
			return true;
	return n->view && finds_fault(search, go_on(*s, i));
}

static bool finds_fault(struct search *search, struct state s)
{
	s = simplify(s);
	if (!is_new(search, &s))
		return false;
	if (next_proposal_is_wrong(&s, search->rule))
		return true;
	for (unsigned members = 1; members <= ALL && s.proposals < search->proposals_max; members++)
		for (unsigned behind = 0; behind <= ALL; behind++)
			if (!(behind & ~members) && is_majority(members & ~behind) &&
			    finds_fault(search, propose(s, members, behind, search->rule)))
				return true;
	for (unsigned i = 0; i < NODES; i++)
		if (node_leads_to_fault(search, &s, i))
			return true;
	return false;
}

static bool ends_as_expected(const char *name, enum rule rule, unsigned proposals_max)
{
	unsigned bits = proposals_max == PROPOSALS_MAX ? 25 : 22;
	struct search search = { rule, proposals_max, bits,
				 xcalloc((size_t)1 << bits, sizeof(struct state)) };
	struct state first = { 0 };
	bool fault;

	for (unsigned i = 0; i < NODES; i++)
		first.node[i].clean = ALL;
	fault = finds_fault(&search, first);
	printf("%10zu states  %u proposals, %s: %s\n", search.count, proposals_max + 1, name,
	       fault ? "fault found" : "no fault");
	free(search.table);
	return fault == (rule != SINCE_LAST_SEEN);
}

int main(int argc, char **argv)
{
	bool is_long = argc == 2 && streq(argv[1], "--long"), good = true;

	if (argc > 1 && !is_long) {
		(void)fputs("usage: clean-model [--long]\n", stderr);
		return 2;
	}
	good &= ends_as_expected("one record is enough", ANY_RECORD, 3);
	good &= ends_as_expected("only the highest epoch counts", HIGHEST_EPOCH, 3);
	good &= ends_as_expected("the rule", SINCE_LAST_SEEN, is_long ? PROPOSALS_MAX : 3);
	return !good;
}
