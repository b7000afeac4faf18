/* commits-model: searches all runs of a small cluster for a formation that loses an acknowledged change.
 *
 * The rules are in "Members that are behind" of src/core/cmm/README.md.  A disk works through its queue at
 * any speed, or fails.  There is no time, and only one cluster at a time: lease-model shows that. */
#include <stdio.h>

#include "base/macros.h"

enum { NODES = 3, QUEUE_MAX = 5, COMMITS_MAX = 2, FAILURES_MAX = 1 };

/* The rule that a search leaves out. */
enum trap { NONE, MAJORITY, TAKE, NO_NEW_KEY, KEEP_SYNCED, KEEP_KEY, AWAIT };

/* The kind of a request is in its high bits, the value in the low ones. */
enum { TABLES = 0x10, SYNCED = 0x20, USABLE = 0x30, MARK = 0x40, KIND = 0xf0, VALUE = 0x0f };

enum key { KEY_GOOD, KEY_BAD, KEY_CLEARING };

/* Tables are a set of commits.  A later commit has a higher bit, so the value is also a generation. */
struct node {
	uint8_t synced, tables, usable; /* on its disk */
	uint8_t queue[QUEUE_MAX];
	uint8_t broken; /* a write has failed, and the tables are not written again yet */
	uint8_t key;
};

struct state {
	struct node node[NODES];
	uint8_t epoch, members, writers, tables, commits, failures;
	uint8_t left; /* writers that the last commit waits for */
	uint8_t acknowledged, on_device;
};

struct search {
	const char *name;
	unsigned nodes, device_votes, epochs;
	enum trap trap;
	uint64_t *hashes;
	size_t count;
};

#define TABLE_BITS 25

static bool has(unsigned set, unsigned node)
{
	return set >> node & 1;
}

/* False: the queue is full, and the search does not go there. */
static bool request(struct node *n, unsigned what)
{
	size_t len = strnlen((const char *)n->queue, QUEUE_MAX);

	if (len < QUEUE_MAX)
		n->queue[len] = (uint8_t)what;
	return len < QUEUE_MAX;
}

static bool is_majority(const struct search *m, unsigned set, bool with_device)
{
	return 2 * ((unsigned)__builtin_popcount(set) + (with_device ? m->device_votes : 0)) >
	       m->nodes + m->device_votes;
}

static bool can_take(const struct search *m, const struct state *s, unsigned set)
{
	for (unsigned i = 0; i < m->nodes; i++)
		if (has(set & s->on_device, i) && s->node[i].usable)
			return true;
	return false;
}

/* The tables with which these nodes would form a cluster. */
static uint8_t newest_tables(const struct search *m, const struct state *s, unsigned members)
{
	unsigned best = 0;

	for (unsigned i = 0; i < m->nodes; i++)
		if (has(members, i))
			best = MAX(best, (unsigned)s->node[i].synced << 4 | s->node[i].tables);
	return best & VALUE;
}

/* All nodes may lose power now. */
static bool loses_a_change(const struct search *m, const struct state *s)
{
	for (unsigned members = 1; members < 1u << m->nodes; members++)
		if (is_majority(m, members, can_take(m, s, members)) &&
		    (s->acknowledged & ~newest_tables(m, s, members)))
			return true;
	return false;
}

static bool write_tables(struct state *s, unsigned i)
{
	return s->node[i].broken || request(&s->node[i], TABLES | s->tables);
}

static bool mark(struct state *s, unsigned i)
{
	return s->node[i].broken || request(&s->node[i], MARK | s->tables);
}

static void lose_memory(struct node *n)
{
	*n = (struct node){ n->synced, n->tables, n->usable };
}

static bool take_device(const struct search *m, struct state *s, unsigned members, unsigned writers)
{
	unsigned keep = m->trap == TAKE ? members : writers;

	if (is_majority(m, writers, false) || m->trap == MAJORITY)
		return is_majority(m, members, false);
	if (!is_majority(m, writers, true) || !can_take(m, s, writers))
		return false;
	s->on_device &= keep;
	return true;
}

/* `stays`: the members that were members before.  If there are none, a cluster forms. */
static bool new_epoch(const struct search *m, struct state *s, unsigned members, unsigned writers,
		      unsigned stays)
{
	unsigned awaited = writers & ~(m->trap == AWAIT ? stays : s->writers & stays);
	bool fits = true;

	if (s->epoch == m->epochs || (writers & ~members) || (stays & ~(members & s->members)) ||
	    !take_device(m, s, members, writers))
		return false;
	if (!stays) {
		s->tables = newest_tables(m, s, members);
		s->left = 0;
	}
	s->epoch++;
	for (unsigned i = 0; i < m->nodes; i++) {
		struct node *n = &s->node[i];

		if (!has(stays, i))
			lose_memory(n);
		if (!has(members, i))
			continue;
		n->key = has(s->on_device, i) && n->usable && n->key == KEY_GOOD ? KEY_GOOD : KEY_BAD;
		fits &= (has(stays, i) || write_tables(s, i)) && request(n, SYNCED | s->epoch) &&
			(!s->left || !has(awaited, i) || mark(s, i));
	}
	if (s->left && !(s->left = (uint8_t)((s->left | awaited) & writers)))
		s->acknowledged |= s->tables;
	s->members = (uint8_t)members;
	s->writers = (uint8_t)writers;
	return fits;
}

static bool commit(const struct search *m, struct state *s)
{
	bool fits = true;

	if (s->left || s->commits == COMMITS_MAX)
		return false;
	s->tables |= 1u << s->commits++;
	s->left = s->writers;
	for (unsigned i = 0; i < m->nodes; i++)
		fits &= !has(s->members, i) || (write_tables(s, i) && (!has(s->writers, i) || mark(s, i)));
	return fits;
}

static unsigned next_request(struct node *n)
{
	unsigned what = n->queue[0];

	memmove(n->queue, n->queue + 1, QUEUE_MAX - 1);
	n->queue[QUEUE_MAX - 1] = 0;
	return what;
}

static bool disk_writes(const struct search *m, struct state *s, unsigned i)
{
	struct node *n = &s->node[i];
	unsigned what = next_request(n), kind = what & KIND;
	uint8_t value = what & VALUE;

	if (kind == TABLES && !n->broken)
		n->tables = value;
	if (kind == SYNCED && (!n->broken || m->trap == KEEP_SYNCED))
		n->synced = value;
	if (kind == USABLE && (!n->broken || !value || m->trap == KEEP_KEY))
		n->usable = value;
	if (kind == MARK && !n->broken && value == s->tables && s->left && !(s->left &= ~(1u << i)))
		s->acknowledged |= s->tables;
	return what != 0;
}

static bool disk_fails(const struct search *m, struct state *s, unsigned i)
{
	(void)m;
	s->node[i].broken = true;
	return s->failures++ < FAILURES_MAX && next_request(&s->node[i]);
}

static bool repairs(const struct search *m, struct state *s, unsigned i)
{
	struct node *n = &s->node[i];

	(void)m;
	if (!n->broken || n->queue[0])
		return false;
	n->broken = false;
	return write_tables(s, i) && request(n, SYNCED | s->epoch) && mark(s, i);
}

static bool renews_key(const struct search *m, struct state *s, unsigned i)
{
	struct node *n = &s->node[i];

	if (!m->device_votes || !has(m->trap == NO_NEW_KEY ? s->members : s->writers, i) ||
	    n->key == KEY_GOOD)
		return false;
	if (n->key == KEY_BAD) {
		n->key = KEY_CLEARING;
		return request(n, USABLE);
	}
	if (n->usable)
		return false;
	n->key = KEY_GOOD;
	s->on_device |= 1u << i;
	return request(n, USABLE | 1);
}

static bool is_new(struct search *m, const struct state *s)
{
	const size_t mask = ((size_t)1 << TABLE_BITS) - 1;
	uint64_t hash = 1;
	size_t at;

	for (size_t i = 0; i < sizeof *s; i++) {
		hash = (hash ^ ((const uint8_t *)s)[i]) * 0x9e3779b97f4a7c15u;
		hash ^= hash >> 32;
	}
	for (at = hash & mask; m->hashes[at]; at = (at + 1) & mask)
		if (m->hashes[at] == hash)
			return false;
	assert(m->count < mask);
	m->hashes[at] = hash;
	m->count++;
	return true;
}

static bool finds_fault(struct search *m, const struct state *s)
{
	static bool (*const steps[])(const struct search *m, struct state *s,
				     unsigned i) = { disk_writes, disk_fails, repairs, renews_key };
	const unsigned all = (1u << m->nodes) - 1;
	struct state next = *s;

	if (!is_new(m, s))
		return false;
	if (loses_a_change(m, s) || (commit(m, &next) && finds_fault(m, &next)))
		return true;
	for (unsigned i = 0; i < m->nodes; i++)
		for (size_t k = 0; k < ARRAY_SIZE(steps); k++) {
			next = *s;
			if (steps[k](m, &next, i) && finds_fault(m, &next))
				return true;
		}
	for (unsigned sets = 0; s->epoch < m->epochs && sets < 1u << 3 * m->nodes; sets++) {
		next = *s;
		if (new_epoch(m, &next, sets & all, sets >> m->nodes & all, sets >> 2 * m->nodes) &&
		    finds_fault(m, &next))
			return true;
	}
	return false;
}

static bool ends_as_expected(struct search m)
{
	const uint8_t all = (uint8_t)((1u << m.nodes) - 1);
	struct state first = { .members = all, .writers = all, .on_device = m.device_votes ? all : 0 };
	bool fault;

	for (unsigned i = 0; i < m.nodes; i++)
		first.node[i].usable = m.device_votes > 0;
	m.hashes = xcalloc((size_t)1 << TABLE_BITS, sizeof *m.hashes);
	fault = finds_fault(&m, &first);
	printf("%10zu states  %u nodes%s, %u epochs, %s: %s\n", m.count, m.nodes,
	       m.device_votes ? " and a device" : "", m.epochs, m.name, fault ? "fault found" : "no fault");
	free(m.hashes);
	return fault == (m.trap != NONE);
}

int main(int argc, char **argv)
{
	static const struct search searches[] = {
		{ "the writers are no majority", 3, 0, 1, MAJORITY },
		{ "the key of a member that is behind stays", 2, 1, 1, TAKE },
		{ "it puts its key on again", 2, 1, 1, NO_NEW_KEY },
		{ "a disk without the tables is synced", 3, 0, 2, KEEP_SYNCED },
		{ "a disk without the tables allows a key", 2, 1, 2, KEEP_KEY },
		{ "commits do not wait for a member that is back", 3, 0, 2, AWAIT },
		{ "the rules", 2, 1, 3, NONE },
		{ "the rules", 3, 0, 1, NONE },
	};
	static const struct search long_searches[] = { { "the rules", 2, 1, 4, NONE },
						       { "the rules", 3, 0, 2, NONE },
						       { "the rules", 3, 2, 1, NONE } };
	bool is_long = argc == 2 && streq(argv[1], "--long"), good = true;

	if (argc > 1 && !is_long) {
		(void)fputs("usage: commits-model [--long]\n", stderr);
		return 2;
	}
	for (size_t i = 0; i < ARRAY_SIZE(searches); i++)
		good &= ends_as_expected(searches[i]);
	for (size_t i = 0; is_long && i < ARRAY_SIZE(long_searches); i++)
		good &= ends_as_expected(long_searches[i]);
	return !good;
}
