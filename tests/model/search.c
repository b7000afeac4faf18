/* Breadth-first search through all states.  Each state is stored once, packed, with its predecessor. */
#include "model.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "base/macros.h"

enum { PACKED_MAX = 256, TRACE_MAX = 400 };     /* bytes; steps.  No model reaches these limits */
enum { BATCH = 32 };                            /* states that are looked up together */

struct store {
	const struct model *model;
	struct layout layout;
	uint8_t  *packed;               /* `layout.bytes` for each state */
	uint32_t *parent;
	uint64_t  count, room, max;
	uint32_t *table;                /* hash -> number of the state + 1; 0: free */
	uint64_t  mask;
	uint64_t  current;              /* the state whose next states are being generated */
	bool      full;
	bool      fault;
	bool      trace;
	struct { uint64_t hash; uint8_t packed[PACKED_MAX]; } batch[BATCH];     /* follow from `current`, and are not stored yet */
	unsigned  batched;
};

/* ---- the set of states ---- */

static uint64_t hash(const uint8_t *packed, unsigned bytes)
{
	uint64_t h = 0x9e3779b97f4a7c15ull, word;

	for (; bytes >= 8; bytes -= 8, packed += 8) {
		memcpy(&word, packed, 8);
		h = (h ^ word) * 0xff51afd7ed558ccdull;
		h ^= h >> 32;
	}
	word = 0;
	memcpy(&word, packed, bytes);
	h = (h ^ word) * 0xc4ceb9fe1a85ec53ull;
	return h ^ h >> 29;
}

static const uint8_t *packed_state(const struct store *st, uint64_t number) { return st->packed + number * st->layout.bytes; }

/* Returns the place of this state in the table, or a free place for it. */
static uint64_t find_place(const struct store *st, const uint8_t *packed, uint64_t its_hash)
{
	uint64_t place = its_hash & st->mask;

	while (st->table[place] && memcmp(packed_state(st, st->table[place] - 1), packed, st->layout.bytes) != 0)
		place = (place + 1) & st->mask;
	return place;
}

static void grow_table(struct store *st)
{
	free(st->table);
	st->mask = st->mask * 2 + 1;
	st->table = xcalloc(st->mask + 1, sizeof *st->table);
	for (uint64_t i = 0; i < st->count; i++) {
		uint64_t place = hash(packed_state(st, i), st->layout.bytes) & st->mask;

		while (st->table[place])
			place = (place + 1) & st->mask;
		st->table[place] = (uint32_t)(i + 1);
	}
}

static void grow(struct store *st)
{
	if (st->count == st->room) {
		st->room = MIN(st->room + st->room / 2, st->max);
		st->packed = xrealloc(st->packed, st->room * st->layout.bytes);
		st->parent = xrealloc(st->parent, st->room * sizeof *st->parent);
	}
	if (st->count * 5 > st->mask * 3)
		grow_table(st);
}

static void store_state(struct store *st, const uint8_t *packed, uint64_t its_hash)
{
	uint64_t place = find_place(st, packed, its_hash);

	if (st->table[place])
		return;
	if (st->count == st->max) {
		st->full = true;
		return;
	}
	st->table[place] = (uint32_t)(st->count + 1);
	memcpy(st->packed + st->count * st->layout.bytes, packed, st->layout.bytes);
	st->parent[st->count++] = (uint32_t)st->current;
	grow(st);
}

/* Each look-up waits twice for the memory.  Those of a batch wait at the same time. */
static void store_batch(struct store *st)
{
	for (unsigned i = 0; i < st->batched; i++)
		for (uint64_t place = st->batch[i].hash & st->mask, n = 0; st->table[place] && n < 3; place = (place + 1) & st->mask, n++)
			__builtin_prefetch(packed_state(st, st->table[place] - 1));
	for (unsigned i = 0; i < st->batched; i++)
		store_state(st, st->batch[i].packed, st->batch[i].hash);
	st->batched = 0;
}

static void add_state(struct store *st, const struct state *simple)
{
	uint8_t *packed = st->batch[st->batched].packed;

	pack(&st->layout, simple, packed);
	st->batch[st->batched].hash = hash(packed, st->layout.bytes);
	__builtin_prefetch(&st->table[st->batch[st->batched].hash & st->mask]);
	if (++st->batched == BATCH)
		store_batch(st);
}

/* ---- the trace: the same steps again, but nodes keep their numbers ---- */

struct walk {
	const struct store *store;
	const uint8_t *wanted;          /* the next state of the trace; NULL: the fault */
	struct state next;
	struct step  step;
	bool         found;
};

static bool is_wanted(void *arg, const struct state *next, struct step step)
{
	struct walk *w = arg;
	const struct store *st = w->store;
	struct state simple = *next;
	uint8_t packed[PACKED_MAX];

	if (w->wanted) {
		simplify(&st->layout, st->model, &simple);
		pack(&st->layout, &simple, packed);
	}
	if (w->wanted ? memcmp(packed, w->wanted, st->layout.bytes) != 0 : !find_fault(st->model, next))
		return true;
	w->next = *next;
	w->step = step;
	w->found = true;
	return false;
}

static void print_trace(const struct store *st)
{
	struct state s = first_state(st->model);
	uint64_t path[TRACE_MAX];
	unsigned steps = 0;

	for (uint64_t i = st->current; i; i = st->parent[i]) {
		assert(steps < TRACE_MAX);
		path[steps++] = i;
	}
	for (unsigned i = 0; i <= steps; i++) {
		struct walk w = { .store = st, .wanted = i < steps ? packed_state(st, path[steps - 1 - i]) : NULL };

		each_step(st->model, &s, is_wanted, &w);
		if (!w.found) {         /* two nodes were not equivalent: continue with the stored state */
			printf("  (from here on the nodes have other numbers)\n");
			unpack(&st->layout, packed_state(st, i ? path[steps - i] : 0), &s);
			each_step(st->model, &s, is_wanted, &w);
		}
		assert(w.found);
		print_step(st->model, w.step);
		s = w.next;
	}
	print_state(st->model, &s);
	printf("  FAULT: %s\n", find_fault(st->model, &s));
}

/* ---- the search ---- */

static bool reach(void *arg, const struct state *next, struct step step)
{
	struct store *st = arg;
	struct state simple = *next;

	if (find_fault(st->model, next)) {
		st->fault = true;
		return false;
	}
	simplify(&st->layout, st->model, &simple);
	add_state(st, &simple);
	return !st->full;
}

static double seconds_now(void)
{
	struct timespec t;

	(void)clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &t);
	return (double)t.tv_sec + (double)t.tv_nsec / 1e9;
}

struct result search(const struct model *m, uint64_t states_max, bool trace)
{
	struct store st = { .model = m, .max = states_max, .room = MIN(states_max, (uint64_t)1 << 16), .mask = (1 << 17) - 1 };
	struct state s = first_state(m);
	double begin = seconds_now();
	struct result result;

	layout_init(&st.layout, m);
	assert(st.layout.bytes <= PACKED_MAX);
	st.packed = xcalloc(st.room, st.layout.bytes);
	st.parent = xcalloc(st.room, sizeof *st.parent);
	st.table = xcalloc(st.mask + 1, sizeof *st.table);
	simplify(&st.layout, m, &s);
	add_state(&st, &s);
	store_batch(&st);
	for (; st.current < st.count && !st.full && !st.fault; st.current++) {
		unpack(&st.layout, packed_state(&st, st.current), &s);
		each_step(m, &s, reach, &st);
		store_batch(&st);
		if (st.fault)
			break;
	}
	if (st.fault && trace)
		print_trace(&st);
	result = (struct result) {
		.outcome = st.fault ? FAULT : st.full ? NOT_EXHAUSTIVE : ALL_WELL, .states = st.count, .seconds = seconds_now() - begin,
		.bytes = st.room * (st.layout.bytes + sizeof *st.parent) + (st.mask + 1) * sizeof *st.table,
	};
	free(st.packed);
	free(st.parent);
	free(st.table);
	return result;
}
