/* Is there one order of all operations that explains what each program has seen?  The history must be linearizable: an operation takes effect
 * at one moment between its begin and its end.
 *
 * The search is that of Wing and Gong (1993), with the table of seen states by Lowe (2017), for each file alone: a history is linearizable if
 * that of each object is.  The state of an object is small, and an operation is one bit.
 *
 * Four kinds of operations need not be in the order:
 * - without an answer, because their node has died;
 * - writes whose node has died before the server, and that nobody has synced.  But if a living node has seen one, only an order with it fits;
 * - reads of such a node, because they may have seen such writes;
 * - the last early writes of a node that has died, and its stores that were not written back.
 *
 * An early chmod counts as a write.  It also sets the modification time, so no write may be carried out again after it. */
#include "sim.h"

enum { EVENTS_MAX = 2048, PART_MAX = 256, SEEN_MIN = 1 << 10, SEEN_MAX = 1 << 22 };

static struct event events[EVENTS_MAX];
static size_t n_events;

void history_new(void) { n_events = 0; }

struct event *history_add(const struct event *event)
{
	if (n_events == EVENTS_MAX)
		sim_fail("the history is too long");
	events[n_events] = *event;
	return &events[n_events++];
}

static bool changes_data(const struct event *e) { return e->what == WRITE_CELL || e->what == TRUNCATE_ALL || e->what == APPEND_LOG; }
static bool is_write(const struct event *e) { return changes_data(e) || (e->what == CHMOD_FILE && e->early); }
static bool is_read(const struct event *e) { return e->what == READ_CELL || e->what == READ_LOG || e->what == STAT_FILE; }

static bool is_synced(const struct event *write)
{
	uint64_t end = write->stored ? write->written : write->end;

	for (size_t i = 0; end && i < n_events; i++)
		if (events[i].what == SYNC_FILE && events[i].file == write->file && events[i].begin > end && events[i].end)
			return true;
	return false;
}

/* The node may have seen the write. */
static void may_lose(struct event *w)
{
	w->optional = w->end;
	for (size_t k = 0; k < n_events; k++)
		if (events[k].node == w->node && events[k].life == w->life && events[k].file == w->file && is_read(&events[k]) &&
		    events[k].end > w->begin)
			events[k].ignored = true;
}

void history_written_back(uint32_t node, uint64_t file, uint64_t cell, uint64_t moment)
{
	for (struct event *e = events; e < events + n_events; e++)
		if (e->dirty && e->node == node && e->file == file && e->cell == cell && e->end < moment) {
			e->dirty = false;
			e->written = sim_stamp();
		}
}

void history_lose_stores(uint32_t node, uint32_t life)
{
	for (struct event *e = events; e < events + n_events; e++)
		if (e->dirty && e->node == node && e->life == life) {
			e->dirty = false;
			e->end = 0;             /* its page may still be on its way */
			may_lose(e);
		}
}

void history_crash(uint32_t node, uint32_t life)
{
	for (size_t i = 0; i < n_events; i++) {
		struct event *w = &events[i];

		if (w->node == node && w->life == life && is_write(w) && !(w->end && is_synced(w)))
			may_lose(w);
	}
}

/* A close counts only on the node of the write: elsewhere it neither reads nor syncs. */
static bool is_followed(const struct event *write)
{
	for (size_t i = 0; i < n_events; i++)
		if (events[i].file == write->file && events[i].begin > write->end && events[i].end && !events[i].early &&
		    (events[i].what != FLUSH_FILE || events[i].node == write->node))
			return true;
	return false;
}

void history_node_died(uint32_t node, uint32_t life)
{
	for (size_t i = 0; i < n_events; i++)
		if (events[i].node == node && events[i].life == life && events[i].early && !is_followed(&events[i]))
			events[i].optional = true;
}

/* ---- the objects ---- */

struct object { uint64_t v[LOG_MAX]; uint32_t n; struct attributes attributes; };

static bool is_touched_unseen;                  /* a store, or a write that may be lost, can have set the time of the file at any moment */

static uint64_t final_log[LOG_MAX + 1];         /* at the end of the run; so the order of the appends is known */

/* Carries out the operation; false: it cannot have had this result in this state. */
static bool step(struct object *o, const struct event *e)
{
	const struct change_request *c = &e->change;

	o->attributes.is_touched |= changes_data(e);
	switch (e->what) {
	case CHMOD_FILE:
		o->attributes = (struct attributes){ .mode = (uint16_t)e->value };
		return true;
	case STAT_FILE:
		if (e->is_touched != o->attributes.is_touched && !is_touched_unseen && (e->is_touched || e->is_exact))
			return false;
		return o->attributes.mode == e->value;
	case READ_CELL:
		return o->v[e->cell] == e->value;
	case WRITE_CELL:
		o->v[e->cell] = e->value;
		return true;
	case TRUNCATE_ALL:
		memset(o->v, 0, sizeof o->v);
		return true;
	case APPEND_LOG:
		if (e->value != final_log[o->n])
			return false;
		o->v[o->n++] = e->value;
		return true;
	case READ_LOG:
		return e->n_seen == o->n && !memcmp(e->seen, o->v, o->n * sizeof o->v[0]);
	case LOOK_NAMES:
		return !memcmp(e->seen, o->v, NAMES * sizeof o->v[0]);
	case CHANGE_NAMES:
		if (c->change == CREATE ? o->v[c->name] : !o->v[c->name])
			return !e->end || e->error;
		if (e->end && e->error)
			return false;
		if (c->change == CREATE)
			o->v[c->name] = e->value;
		else if (c->change == UNLINK)
			o->v[c->name] = 0;
		else if (c->name != c->to) {
			o->v[c->to] = o->v[c->name];
			o->v[c->name] = 0;
		}
		return true;
	case SYNC_FILE:
	case FLUSH_FILE:
		break;
	}
	return false;
}

/* ---- the search ---- */

struct mask { uint64_t w[PART_MAX / 64]; };

static struct {
	const struct event *e[PART_MAX];
	uint64_t begin[PART_MAX], end[PART_MAX];        /* end UINT64_MAX: need not be in the order */
	size_t n;
	uint64_t seen[SEEN_MAX];        /* states from which the rest cannot be explained, as hashes */
	size_t n_seen, size;            /* the part of it that is in use */
} part;

static bool has(const struct mask *m, size_t i) { return m->w[i / 64] >> (i % 64) & 1; }

/* True: this state is new. */
static bool remember(const struct mask *done, const struct object *o)
{
	uint64_t h = (HASH_START ^ (o->attributes.mode * 2u + o->attributes.is_touched)) * 0x9e3779b97f4a7c15ULL;

	for (size_t i = 0; i < ARRAY_SIZE(done->w); i++)
		h = (h ^ done->w[i]) * 0x9e3779b97f4a7c15ULL, h ^= h >> 29;
	for (size_t i = 0; i < LOG_MAX && (i < o->n || i < CELLS); i++)
		h = (h ^ o->v[i]) * 0x9e3779b97f4a7c15ULL, h ^= h >> 32;
	h |= 1;
	for (size_t i = h % part.size; ; i = (i + 1) % part.size) {
		if (part.seen[i] == h)
			return false;
		if (!part.seen[i]) {
			part.seen[i] = h;
			part.n_seen++;
			return true;
		}
	}
}

/* 1: there is an order.  0: there is none.  -1: the table is too small. */
static int search(const struct mask *done, const struct object *object)
{
	uint64_t first_end = UINT64_MAX;

	for (size_t i = 0; i < part.n; i++)
		if (!has(done, i))
			first_end = MIN(first_end, part.end[i]);
	if (first_end == UINT64_MAX)
		return 1;
	if (!remember(done, object))
		return 0;
	if (part.n_seen > part.size / 2)
		return -1;
	for (size_t i = 0; i < part.n; i++) {
		struct object next = *object;
		struct mask more = *done;

		if (has(done, i) || part.begin[i] > first_end || !step(&next, part.e[i]))
			continue;
		more.w[i / 64] |= 1ULL << (i % 64);
		int found = search(&more, &next);
		if (found)
			return found;
	}
	return 0;
}

static bool is_seen(const struct event *write)
{
	for (size_t i = 0; write->what == APPEND_LOG && i < LOG_MAX; i++)
		if (final_log[i] == write->value)
			return true;
	for (size_t i = 0; i < n_events; i++) {
		const struct event *r = &events[i];

		if (r->file != write->file || r->ignored || !r->end)
			continue;
		if ((r->what == READ_CELL || r->what == STAT_FILE) && r->value == write->value)
			return true;
		for (size_t k = 0; r->what == READ_LOG && k < r->n_seen; k++)
			if (r->seen[k] == write->value)
				return true;
	}
	return false;
}

static const char *const what_names[] = {
	[READ_CELL] = "read", [WRITE_CELL] = "write", [TRUNCATE_ALL] = "truncate", [READ_LOG] = "read log", [APPEND_LOG] = "append",
	[LOOK_NAMES] = "look", [CHANGE_NAMES] = "change", [SYNC_FILE] = "sync", [FLUSH_FILE] = "flush", [CHMOD_FILE] = "chmod",
	[STAT_FILE] = "stat",
};

static void print_part(void)
{
	for (size_t i = 0; i < part.n; i++) {
		const struct event *e = part.e[i];

		printf("  %6lu - %6lu  node %u.%u %s", e->begin, e->end, e->node, e->life, what_names[e->what]);
		if (e->what == READ_CELL || e->what == WRITE_CELL)
			printf(" cell %lu", e->cell);
		if (e->what == CHANGE_NAMES)
			printf(" %s %c %c", (const char *[]){ "create", "unlink", "rename" }[e->change.change], 'a' + e->change.name,
			       'a' + e->change.to);
		if (e->what != READ_LOG)
			printf(" %lu%s", e->value, e->is_touched ? ", written since" : "");
		for (size_t k = 0; k < e->n_seen; k++)
			printf(" %lu", e->seen[k]);
		printf("%s%s\n", e->error ? " (error)" : "", e->optional ? " (may be lost)" : "");
	}
}

static void check_file(uint64_t file)
{
	int found = -1;

	part.n = 0;
	is_touched_unseen = false;
	for (size_t i = 0; i < n_events; i++) {
		const struct event *e = &events[i];
		bool must = e->end && !e->optional;

		is_touched_unseen |= e->file == file && changes_data(e) && (!must || e->stored);
		if (e->file != file || e->ignored || e->what == SYNC_FILE || e->what == FLUSH_FILE ||
		    (!must && (is_read(e) || e->what == LOOK_NAMES)) ||
		    (!must && (e->what == WRITE_CELL || e->what == APPEND_LOG) && !is_seen(e)) || (e->what == CHANGE_NAMES && !must && e->error))
			continue;
		if (part.n == PART_MAX)
			sim_fail("the history of file %lu is too long", file);
		part.e[part.n] = e;
		part.begin[part.n] = e->begin;
		part.end[part.n++] = must ? e->end : UINT64_MAX;
	}
	if (!part.n)
		return;
	for (part.size = SEEN_MIN; found < 0 && part.size <= SEEN_MAX; part.size *= 4) {
		memset(part.seen, 0, part.size * sizeof part.seen[0]);
		part.n_seen = 0;
		found = search(&(struct mask){ 0 }, &(struct object){ 0 });
	}
	if (found > 0)
		return;
	if (found < 0)
		sim_fail("the history of file %lu is too hard to check", file);
	print_part();
	sim_fail("no order of the operations on file %lu explains what the programs have seen", file);
}

/* What a program would see after the end of the run. */
static void stat_at_end(uint64_t file)
{
	struct attributes now = disk_attributes(file);
	struct event *e = history_add(&(struct event){ .what = STAT_FILE, .file = file, .value = now.mode, .is_touched = now.is_touched });

	e->begin = sim_stamp();
	e->end = sim_stamp();
}

void history_check(void)
{
	for (uint64_t file = FILE_A; file < FILES_MAX; file++)
		if (disk_exists(file) && file != DIRECTORY && file != FILE_LOG)
			stat_at_end(file);
	memset(final_log, 0, sizeof final_log);
	(void)disk_log(final_log);
	for (uint64_t file = FILE_A; file < FILES_MAX; file++)
		check_file(file);
}
