/* holdings-model: searches all runs of three nodes for a cluster that goes on without node 0, and does not
 * know that node 0 holds a disk.
 *
 * The rule is in src/core/rgm/holdings.c.  There is no time here: node 0 may take the disk whenever its rule
 * allows that, even in an epoch that the others have left. */
#include <stdio.h>

#include "base/macros.h"

enum { NODES = 3, ALL = (1 << NODES) - 1, HOLDER = 0, EPOCHS_MAX = 5, TABLE_BITS = 20 };

enum rule { THE_RULE, OWN_ECHO, MAJORITY, LOST_AT_ONCE, FORMS_EMPTY };

struct node {
	uint8_t epoch;	 /* in force; 0: it has booted, and has no state */
	uint8_t members; /* of that epoch */
	uint8_t seen;	 /* the newest epoch on its disk */
	uint8_t knows;	 /* it would wait for the holder */
};

struct state {
	struct node node[NODES];
	uint8_t epochs, acks, taken;
};

struct search {
	enum rule rule;
	struct state *table; /* open addressing; a state without epochs marks a free place */
	size_t count;
};

static bool has(unsigned set, unsigned node)
{
	return set >> node & 1;
}

static bool is_majority(unsigned set)
{
	return __builtin_popcount(set) > NODES / 2;
}

static struct state boot(struct state s, unsigned i)
{
	s.node[i] = (struct node){ .seen = s.node[i].seen };
	if (i == HOLDER)
		s.acks = s.taken = 0;
	return s;
}

/* A node that has missed an epoch loses its state.  Members catch up with each other, and joiners get a
 * snapshot.  If no node has the state, nothing is known about the absent ones. */
static struct state form_epoch(struct state s, unsigned members, enum rule rule)
{
	unsigned newest = 0, knows = false, has_state = false;

	for (unsigned i = 0; i < NODES; i++)
		if (has(members, i))
			newest = MAX(newest, (unsigned)(s.node[i].epoch ?: s.node[i].seen));
	for (unsigned i = 0; i < NODES; i++)
		if (has(members, i) && s.node[i].epoch < newest)
			s = boot(s, i);
	for (unsigned i = 0; i < NODES; i++)
		if (has(members, i) && s.node[i].epoch) {
			has_state = true;
			knows |= s.node[i].knows;
		}
	if (has(members, HOLDER) && !s.node[HOLDER].epoch)
		knows = false; /* it is back, and holds nothing */
	else if (!has_state)
		knows = rule != FORMS_EMPTY;
	if (has(members, HOLDER))
		s.acks = 0;
	s.epochs++;
	for (unsigned i = 0; i < NODES; i++)
		if (has(members, i))
			s.node[i] =
				(struct node){ s.epochs, (uint8_t)members, s.node[i].seen, (uint8_t)knows };
	return s;
}

/* `stopped` of all members shows that each has the epoch on its disk. */
static bool is_settled(const struct state *s)
{
	for (unsigned i = 0; i < NODES; i++)
		if (has(s->node[HOLDER].members, i) && s->node[i].seen != s->node[HOLDER].epoch)
			return false;
	return true;
}

static bool may_take(const struct state *s, enum rule rule)
{
	unsigned missing = s->node[HOLDER].members & ~s->acks;

	if (!s->node[HOLDER].epoch || !has(s->acks, HOLDER))
		return false;
	if (rule == OWN_ECHO || (rule == MAJORITY && is_majority(s->acks)))
		return true;
	return !missing && (rule == LOST_AT_ONCE || is_settled(s));
}

/* A later epoch lacks the holder, and would not wait for it. */
static bool is_wrong(const struct state *s)
{
	for (unsigned i = 0; i < NODES && s->taken; i++) {
		const struct node *n = &s->node[i];

		if (n->epoch > s->node[HOLDER].epoch && !has(n->members, HOLDER) && !n->knows)
			return true;
	}
	return false;
}

static bool is_new(struct search *search, const struct state *s)
{
	const size_t mask = ((size_t)1 << TABLE_BITS) - 1;
	uint64_t hash = 0;
	size_t at;

	for (size_t i = 0; i < sizeof *s; i++)
		hash = (hash ^ ((const uint8_t *)s)[i]) * 0x9e3779b97f4a7c15u;
	for (at = hash >> (64 - TABLE_BITS); search->table[at].epochs; at = (at + 1) & mask)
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
	struct state stores = *s, reads = *s, acks = *s;
	const struct node *n = &s->node[i];

	if (!n->epoch)
		return false;
	stores.node[i].seen = n->epoch;
	if (n->epoch == s->node[HOLDER].epoch) {
		reads.node[i].knows = true;
		acks.acks |= (uint8_t)(n->knows << i);
	}
	return finds_fault(search, stores) || finds_fault(search, reads) || finds_fault(search, acks) ||
	       finds_fault(search, boot(*s, i));
}

static bool finds_fault(struct search *search, struct state s)
{
	if (!is_new(search, &s))
		return false;
	if (is_wrong(&s))
		return true;
	for (unsigned members = 1; members <= ALL && s.epochs < EPOCHS_MAX; members++)
		if (is_majority(members) && finds_fault(search, form_epoch(s, members, search->rule)))
			return true;
	for (unsigned i = 0; i < NODES; i++)
		if (node_leads_to_fault(search, &s, i))
			return true;
	s.taken |= may_take(&s, search->rule);
	return finds_fault(search, s);
}

static bool ends_as_expected(const char *name, enum rule rule)
{
	struct search search = { rule, xcalloc((size_t)1 << TABLE_BITS, sizeof(struct state)) };
	struct state first = { .epochs = 1 };
	bool fault;

	for (unsigned i = 0; i < NODES; i++)
		first.node[i] = (struct node){ .epoch = 1, .members = ALL, .seen = 1 };
	fault = finds_fault(&search, first);
	printf("%10zu states  %s: %s\n", search.count, name, fault ? "fault found" : "no fault");
	free(search.table);
	return fault == (rule != THE_RULE);
}

int main(void)
{
	bool good = true;

	good &= ends_as_expected("the echo of the log is enough", OWN_ECHO);
	good &= ends_as_expected("a majority is enough", MAJORITY);
	good &= ends_as_expected("a lost node is excused at once", LOST_AT_ONCE);
	good &= ends_as_expected("in a new cluster, absent nodes hold nothing", FORMS_EMPTY);
	good &= ends_as_expected("the rule", THE_RULE);
	return !good;
}
