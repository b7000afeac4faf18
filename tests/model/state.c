/* States as short bit strings, so that millions fit into memory.  Each state is stored only once.
 *
 * The table gives the kind of each field.  Packing and renumbering of views and nodes use it. */
#include "model.h"

#include <stddef.h>
#include <stdio.h>
#include <string.h>

#include "base/macros.h"

enum kind { FLAG, FLAGS, SET, VIEW, TICKS, COUNT };
enum used { ALWAYS, WITH_VOTES, WITH_SHORTER, WITH_LATE, WITH_REJOINS, WITH_STALLS, WITH_DEVICES, WITH_RACES = WITH_DEVICES + DEVICES_MAX,
	    WITH_ALONE = WITH_RACES + DEVICES_MAX };

struct field { uint16_t offset; uint8_t kind, used; };

#define OF_KEY(d) \
	{ offsetof(struct node, key[d].held), FLAG, WITH_DEVICES + (d) }, \
	{ offsetof(struct node, key[d].keyed), SET, WITH_DEVICES + (d) }, \
	{ offsetof(struct node, key[d].usable), FLAG, WITH_DEVICES + (d) }, \
	{ offsetof(struct node, key[d].said), COUNT, WITH_DEVICES + (d) }, \
	{ offsetof(struct node, key[d].counted), SET, WITH_DEVICES + (d) }, \
	{ offsetof(struct node, key[d].take), SET, WITH_DEVICES + (d) }, \
	{ offsetof(struct node, key[d].take_view), VIEW, WITH_DEVICES + (d) }, \
	{ offsetof(struct node, key[d].race), FLAG, WITH_RACES + (d) }, \
	{ offsetof(struct node, key[d].won), SET, WITH_RACES + (d) }, \
	{ offsetof(struct node, key[d].since), SET, WITH_RACES + (d) }, \
	{ offsetof(struct node, key[d].lives), FLAG, WITH_ALONE + (d) }, \
	{ offsetof(struct node, key[d].got), SET, WITH_ALONE + (d) }, \
	{ offsetof(struct node, key[d].got_since), SET, WITH_ALONE + (d) }, \
	{ offsetof(struct node, key[d].own), SET, WITH_ALONE + (d) }

static const struct field node_fields[] = {
	{ offsetof(struct node, flags), FLAGS },
	{ offsetof(struct node, view), VIEW },
	{ offsetof(struct node, ring), SET },
	{ offsetof(struct node, stored_said), SET },
	{ offsetof(struct node, stopped_said), SET },
	{ offsetof(struct node, settled), FLAG },
	{ offsetof(struct node, epoch), VIEW },
	{ offsetof(struct node, members), SET },
	{ offsetof(struct node, since), VIEW },
	{ offsetof(struct node, seen), VIEW },
	{ offsetof(struct node, seen_with), SET },
	{ offsetof(struct node, on_disk), VIEW, WITH_STALLS },
	{ offsetof(struct node, on_disk_with), SET, WITH_STALLS },
	{ offsetof(struct node, behind), SET, WITH_STALLS },
	{ offsetof(struct node, confirms), SET },
	{ offsetof(struct node, votes), COUNT, WITH_VOTES },
	{ offsetof(struct node, shorter), FLAG, WITH_SHORTER },
	{ offsetof(struct node, lease), TICKS },
	{ offsetof(struct node, undoing), TICKS, WITH_REJOINS },
	OF_KEY(0),
	OF_KEY(1),
};

/* One byte for each other node. */
static const struct field peer_fields[] = {
	{ offsetof(struct node, promised), TICKS },
	{ offsetof(struct node, confirmed), TICKS },
	{ offsetof(struct node, late), TICKS, WITH_LATE },
	{ offsetof(struct node, wait), TICKS },
};

static const struct field state_fields[] = {
	{ offsetof(struct state, on_device[0]), SET, WITH_DEVICES },
	{ offsetof(struct state, on_device[1]), SET, WITH_DEVICES + 1 },
	{ offsetof(struct state, excluded), SET },
	{ offsetof(struct state, rings), VIEW },
	{ offsetof(struct state, reboots), COUNT },
	{ offsetof(struct state, pauses), COUNT },
	{ offsetof(struct state, deaths), COUNT },
	{ offsetof(struct state, races), COUNT, WITH_RACES },
	{ offsetof(struct state, alone), COUNT, WITH_ALONE },
	{ offsetof(struct state, rejoins), COUNT, WITH_REJOINS },
	{ offsetof(struct state, stalls), COUNT, WITH_STALLS },
};

#define FOR_EACH_FIELD(f, table) for (const struct field *f = (table); f < (table) + ARRAY_SIZE(table); f++)

static bool is_used(const struct model *m, const struct field *f)
{
	switch (f->used) {
	case ALWAYS:       return true;
	case WITH_VOTES:   return m->votes;
	case WITH_SHORTER: return m->shorter;
	case WITH_LATE:    return m->late;
	case WITH_REJOINS: return m->rejoins;
	case WITH_STALLS:  return m->stalls;
	default:
		if (f->used < WITH_RACES)
			return m->devices > f->used - WITH_DEVICES;
		return f->used < WITH_ALONE ? m->races && m->devices > f->used - WITH_RACES : m->alone && m->devices > f->used - WITH_ALONE;
	}
}

static uint8_t *byte_of(struct node *n, uint8_t offset) { return (uint8_t *)n + offset; }

/* ---- packing ---- */

static unsigned bits_for(unsigned highest) { return highest ? 32u - (unsigned)__builtin_clz(highest) : 0; }

static void add_part(struct layout *l, const struct model *m, size_t base, const struct field *f)
{
	const unsigned bits[] = {
		[FLAG] = 1, [FLAGS] = 8, [SET] = m->nodes, [VIEW] = bits_for(m->rings + 2u), [TICKS] = bits_for(m->ticks),
		[COUNT] = bits_for(COUNT_MAX),
	};

	if (!is_used(m, f))
		return;
	l->part[l->parts].offset = (uint16_t)(base + f->offset);
	l->part[l->parts++].bits = (uint16_t)bits[f->kind];
}

static void add_offset(struct offsets *list, const struct field *f) { list->at[list->count++] = (uint8_t)f->offset; }

void layout_init(struct layout *l, const struct model *m)
{
	unsigned bits = 0;

	*l = (struct layout) { 0 };
	static_assert(sizeof(struct node) < 256 && ARRAY_SIZE(node_fields) <= NODE_FIELDS_MAX, "offsets fit");
	FOR_EACH_FIELD(f, node_fields)
		if (is_used(m, f))
			add_offset(f->kind == SET ? &l->sets : f->kind == VIEW ? &l->views : &l->others, f);
	FOR_EACH_FIELD(f, peer_fields)
		if (is_used(m, f))
			add_offset(&l->peers, f);
	for (unsigned i = 0; i < m->nodes; i++) {
		size_t base = offsetof(struct state, node) + i * sizeof(struct node);

		FOR_EACH_FIELD(f, node_fields)
			add_part(l, m, base, f);
		FOR_EACH_FIELD(f, peer_fields)
			for (unsigned j = 0; j < m->nodes; j++)
				if (j != i)
					add_part(l, m, base + j, f);
	}
	FOR_EACH_FIELD(f, state_fields)
		add_part(l, m, 0, f);
	for (unsigned p = 0; p < l->parts; p++)
		bits += l->part[p].bits;
	l->bytes = (bits + 7) / 8;
}

void pack(const struct layout *l, const struct state *s, uint8_t *ret_packed)
{
	const uint8_t *from = (const uint8_t *)s;
	uint64_t word = 0;
	unsigned filled = 0;

	for (unsigned p = 0; p < l->parts; p++) {
		word |= (uint64_t)from[l->part[p].offset] << filled;
		filled += l->part[p].bits;
		for (; filled >= 8; filled -= 8, word >>= 8)
			*ret_packed++ = (uint8_t)word;
	}
	if (filled)
		*ret_packed = (uint8_t)word;
}

void unpack(const struct layout *l, const uint8_t *packed, struct state *ret_s)
{
	uint8_t *to = (uint8_t *)ret_s;
	uint64_t word = 0;
	unsigned filled = 0;

	memset(ret_s, 0, sizeof *ret_s);
	for (unsigned p = 0; p < l->parts; p++) {
		unsigned bits = l->part[p].bits;

		for (; filled < bits; filled += 8)
			word |= (uint64_t)*packed++ << filled;
		to[l->part[p].offset] = (uint8_t)(word & ((1u << bits) - 1));
		word >>= bits;
		filled -= bits;
	}
}

/* ---- values without effect are cleared ---- */

/* Confirmations that do not extend the lease matter only if the lease is counted again (rule 7). */
static void forget_confirmations(const struct model *m, struct node *n)
{
	bool may_recount = n->votes < m->votes || m->devices;

	for (unsigned j = 0; j < m->nodes; j++) {
		if (!may_recount && n->confirmed[j] <= n->lease)
			n->confirmed[j] = 0;
		if (n->late[j] <= n->confirmed[j] || (!may_recount && n->late[j] <= n->lease))
			n->late[j] = 0;
	}
}

static bool is_gone(const struct model *m, const struct state *s, unsigned i)
{
	return !s->node[i].up && !s->node[i].undoing && s->reboots >= m->reboots;
}

/* A promise to a node matters when an epoch without that node comes into force.  Changes of votes and new keys wait for all promises. */
static void forget_promises(const struct model *m, const struct state *s, struct node *n)
{
	bool last_ring = s->rings >= m->rings;

	for (unsigned j = 0; j < m->nodes; j++) {
		if (is_gone(m, s, j) && !m->votes && !m->devices)
			n->promised[j] = n->wait[j] = 0;
		if (last_ring && (n->in_force || !n->view || has(n->ring, j)))
			n->promised[j] = 0;
	}
}

static void forget_view(const struct model *m, struct node *n)
{
	if (!n->view) {
		n->ring = n->behind = 0;
		n->waits = false;
	}
	if (n->in_force)
		n->stored_said = 0;
	if (n->settled)
		n->stopped_said = 0;
	for (unsigned d = 0; d < m->devices; d++)
		if (!n->key[d].take || n->key[d].take_view != n->view)
			n->key[d].take_view = 0;
}

/* The members of an epoch matter as long as the epoch is not in force on one of them. */
static void forget_members(const struct model *m, const struct state *s, struct node *n)
{
	for (unsigned i = 0; i < m->nodes; i++)
		if (!s->node[i].ready || s->node[i].epoch >= n->seen)
			n->seen_with &= (set)~only(i);
	for (unsigned i = 0; i < m->nodes; i++)
		if (!s->node[i].ready || s->node[i].epoch >= n->on_disk)
			n->on_disk_with &= (set)~only(i);
}

static void forget(const struct model *m, struct state *s)
{
	for (unsigned i = 0; i < m->nodes; i++) {
		struct node *n = &s->node[i];

		if (is_gone(m, s, i))
			n->seen = n->on_disk = n->votes = 0;
		if (!n->ready)
			n->since = n->undoing ? n->since : 0;
		else if (!n->in_force)
			n->members = 0;
		forget_members(m, s, n);
		forget_view(m, n);
		forget_confirmations(m, n);
		forget_promises(m, s, n);
	}
	if (!m->available)
		s->excluded = 0;
}

/* ---- views: only their order matters ---- */

static void renumber_views(const struct layout *l, const struct model *m, struct state *s)
{
	uint8_t number[VIEWS_MAX] = { 0 }, last = 0;

	for (unsigned i = 0; i < m->nodes; i++)
		for (unsigned f = 0; f < l->views.count; f++)
			number[*byte_of(&s->node[i], l->views.at[f])] = 1;
	number[0] = 0;
	for (unsigned view = 1; view < VIEWS_MAX; view++)
		if (number[view])
			number[view] = ++last;
	for (unsigned i = 0; i < m->nodes; i++)
		for (unsigned f = 0; f < l->views.count; f++) {
			uint8_t *view = byte_of(&s->node[i], l->views.at[f]);

			*view = number[*view];
		}
}

/* ---- nodes: their numbers do not matter ---- */

static uint64_t mix(uint64_t h, uint64_t value)
{
	h = (h ^ value) * 0xff51afd7ed558ccdull;
	return h ^ h >> 32;
}

/* Returns a hash of the state of node i that does not depend on the numbers of the other nodes. */
static uint64_t look_of(const struct layout *l, const struct model *m, struct state *s, unsigned i)
{
	static const uint8_t sizes[1 << NODES_MAX] = {
		0, 1, 1, 2, 1, 2, 2, 3, 1, 2, 2, 3, 2, 3, 3, 4, 1, 2, 2, 3, 2, 3, 3, 4, 2, 3, 3, 4, 3, 4, 4, 5,
	};
	struct node *n = &s->node[i];
	uint64_t look = has(s->excluded, i);

	for (unsigned f = 0; f < l->views.count; f++)
		look = look * 31 + *byte_of(n, l->views.at[f]);
	for (unsigned f = 0; f < l->others.count; f++)
		look = look * 31 + *byte_of(n, l->others.at[f]);
	for (unsigned f = 0; f < l->sets.count; f++) {
		set nodes = *byte_of(n, l->sets.at[f]);

		look = look * 31 + sizes[nodes] * 2 + has(nodes, i);
	}
	/* A sum of squares does not depend on the order of the other nodes. */
	for (unsigned f = 0; f < l->peers.count; f++)
		for (unsigned j = 0; j < m->nodes; j++)
			look += (uint64_t)byte_of(n, l->peers.at[f])[j] * byte_of(n, l->peers.at[f])[j] << (8 * f + 32);
	for (unsigned d = 0; d < m->devices; d++)
		look = look * 31 + has(s->on_device[d], i);
	return look;
}

/* Returns all that node i knows about node j. */
static uint64_t relation(const struct layout *l, struct state *s, unsigned i, unsigned j)
{
	uint64_t word = 0;

	for (unsigned f = 0; f < l->sets.count; f++)
		word = word << 1 | has(*byte_of(&s->node[i], l->sets.at[f]), j);
	for (unsigned f = 0; f < l->peers.count; f++)
		word = word << 3 | byte_of(&s->node[i], l->peers.at[f])[j];
	return word;
}

static bool any_alike(const uint64_t *look, unsigned count)
{
	for (unsigned i = 0; i < count; i++)
		for (unsigned j = 0; j < i; j++)
			if (look[i] == look[j])
				return true;
	return false;
}

/* Nodes with the same hash may differ in what they know about the others. */
static void look_closer(const struct layout *l, const struct model *m, struct state *s, uint64_t look[NODES_MAX])
{
	uint64_t closer[NODES_MAX];

	for (unsigned i = 0; i < m->nodes; i++) {
		closer[i] = look[i];
		for (unsigned j = 0; j < m->nodes; j++)
			if (j != i)
				closer[i] += mix(mix(look[j], relation(l, s, i, j)), relation(l, s, j, i));
	}
	memcpy(look, closer, sizeof closer[0] * m->nodes);
}

static void rename_nodes(const struct layout *l, const struct model *m, struct state *s, const uint8_t old[NODES_MAX])
{
	struct state before = *s;
	uint8_t new[NODES_MAX];
	set renamed[1 << NODES_MAX] = { 0 };

	for (uint8_t i = 0; i < m->nodes; i++)
		new[old[i]] = i;
	for (unsigned nodes = 1; nodes < 1u << m->nodes; nodes++)
		renamed[nodes] = renamed[nodes & (nodes - 1)] | only(new[__builtin_ctz(nodes)]);
	for (unsigned i = 0; i < m->nodes; i++) {
		struct node *n = &s->node[i], *from = &before.node[old[i]];

		*n = *from;
		for (unsigned f = 0; f < l->sets.count; f++)
			*byte_of(n, l->sets.at[f]) = renamed[*byte_of(from, l->sets.at[f])];
		for (unsigned f = 0; f < l->peers.count; f++)
			for (unsigned j = 0; j < m->nodes; j++)
				byte_of(n, l->peers.at[f])[j] = byte_of(from, l->peers.at[f])[old[j]];
	}
	for (unsigned d = 0; d < m->devices; d++)
		s->on_device[d] = renamed[before.on_device[d]];
	s->excluded = renamed[before.excluded];
}

/* Nodes with equal hashes are nearly always equivalent.  If not, the search only visits some states twice. */
static void sort_nodes(const struct layout *l, const struct model *m, struct state *s)
{
	unsigned alike = m->nodes - m->votes;           /* nodes that lose their vote keep their numbers, which give the order */
	uint8_t old[NODES_MAX] = { 0, 1, 2, 3, 4 };
	uint64_t look[NODES_MAX];
	bool sorted = true;

	for (unsigned i = 0; i < m->nodes; i++)
		look[i] = look_of(l, m, s, i);
	if (any_alike(look, alike))
		look_closer(l, m, s, look);
	for (unsigned i = 1; i < alike; i++)
		for (unsigned j = i; j > 0 && look[old[j - 1]] > look[old[j]]; j--) {
			uint8_t swap = old[j];

			old[j] = old[j - 1];
			old[j - 1] = swap;
			sorted = false;
		}
	if (!sorted)
		rename_nodes(l, m, s, old);
}

void simplify(const struct layout *l, const struct model *m, struct state *s)
{
	forget(m, s);
	renumber_views(l, m, s);
	sort_nodes(l, m, s);
}

/* ---- printing ---- */

static void print_set(const struct model *m, const char *what, set nodes)
{
	printf("%s {", what);
	for (unsigned i = 0; i < m->nodes; i++)
		if (has(nodes, i))
			printf(" %u", i);
	printf(" }");
}

static void print_ticks(const struct model *m, const char *what, const uint8_t ticks[NODES_MAX])
{
	for (unsigned i = 0; i < m->nodes; i++)
		if (ticks[i])
			printf(", %s node %u: %u", what, i, ticks[i]);
}

void print_state(const struct model *m, const struct state *s)
{
	for (unsigned i = 0; i < m->nodes; i++) {
		const struct node *n = &s->node[i];

		if (!n->up) {
			printf("    node %u is down\n", i);
			continue;
		}
		printf("    node %u %s, lease %u", i, n->paused ? "is paused" : n->asks ? "asks" : n->ready ? "acts" : "is not ready", n->lease);
		print_set(m, ", view", n->ring);
		if (n->in_force)
			print_set(m, ", epoch in force", n->members);
		print_set(m, ", confirms", n->confirms);
		print_ticks(m, "promise to", n->promised);
		print_ticks(m, "waits for the end of", n->wait);
		for (unsigned d = 0; d < m->devices; d++)
			if (n->key[d].held)
				print_set(m, ", holds a device with keys of", n->key[d].keyed);
		putchar('\n');
	}
}
