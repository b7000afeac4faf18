/* A commit of a file: sync its data, then tell the nodes that have written to it, then wait until they have confirmed.
 *
 *     IDLE ── somebody needs it ──> SYNCING ── disk ──> SYNCED ── told the writers ──> TELLING ── all have confirmed ──> IDLE
 *
 * A write that comes while a commit runs belongs to the next one.  So each commit has a number, the ticket, which is given out before the commit
 * starts.  File 0 stands for all files. */
#include "storage/cfs/commits.h"

#include "storage/cfs/map.h"

enum state { IDLE, SYNCING, SYNCED, TELLING };

struct dirty {                  /* nodes that have written */
	nodeset nodes;
	bool    dead;           /* a node that is gone has, too */
	bool    attributes;     /* one of the writes is a CFS_SET */
};

struct file {
	struct map_entry map;
	enum state state;
	struct dirty after, during;     /* since the last commit has started; before, so that the running commit contains it */
	uint64_t written;               /* the last write */
	uint64_t number;                /* the running commit contains all changes up to here */
	uint64_t wanted, started, finished;     /* tickets; wanted 0: no further commit is needed */
	uint64_t calls;
	bool is_active;
	struct file *next_active;
};

struct commits {
	struct map files;               /* with writes that are not committed, or with a commit */
	struct file *active;            /* wanted, or not IDLE */
	uint64_t last;                  /* ticket */
};

struct commits *commits_new(void) { return xcalloc(1, sizeof(struct commits)); }

static struct file *file_find(const struct commits *c, uint64_t id) { return MAP_OWNER(map_find(&c->files, id), struct file, map); }
static struct file *file_next(const struct commits *c, const struct file *f)
{
	return MAP_OWNER(map_next(&c->files, f ? &f->map : NULL), struct file, map);
}

static struct file *file_get(struct commits *c, uint64_t id)
{
	struct file *f = file_find(c, id);

	if (!f) {
		f = xcalloc(1, sizeof *f);
		f->finished = c->last;
		map_add(&c->files, &f->map, id);
	}
	return f;
}

static void file_free(struct commits *c, struct file *f)
{
	map_remove(&c->files, &f->map);
	free(f);
}

struct commits *commits_free(struct commits *c)
{
	if (!c)
		return NULL;
	for (struct file *f; (f = MAP_OWNER(map_any(&c->files), struct file, map)); )
		file_free(c, f);
	map_done(&c->files);
	free(c);
	return NULL;
}

void commits_add(struct commits *c, uint64_t id, uint32_t node, uint64_t number)
{
	struct file *f = file_get(c, id);

	f->written = number;
	if (node)
		f->after.nodes |= node_bit(node);
	else
		f->after.dead = true;
}

void commits_add_attributes(struct commits *c, uint64_t id) { file_find(c, id)->after.attributes = true; }

bool commits_has_attributes(const struct commits *c, uint64_t id)
{
	const struct file *f = file_find(c, id);

	return f && (f->after.attributes || f->during.attributes);
}

static void bury(struct dirty *d, uint32_t node)
{
	d->dead |= nodeset_has(d->nodes, node);
	d->nodes &= ~node_bit(node);
}

void commits_remove_node(struct commits *c, uint32_t node)
{
	for (struct file *f = file_next(c, NULL); f; f = file_next(c, f)) {
		bury(&f->after, node);
		bury(&f->during, node);
	}
}

static bool concerns(const struct dirty *d, uint32_t node, bool own)
{
	return d->dead || (own ? d->nodes : d->nodes & ~node_bit(node));
}

uint64_t commits_need(struct commits *c, uint64_t id, uint32_t node, bool own)
{
	struct file *f = id ? file_find(c, id) : file_get(c, 0);

	if (!f)
		return 0;
	if (id && !concerns(&f->after, node, own))
		return f->state != IDLE && concerns(&f->during, node, own) ? f->started : 0;
	if (!f->wanted)
		f->wanted = ++c->last;
	if (!f->is_active) {
		f->is_active = true;
		f->next_active = c->active;
		c->active = f;
	}
	return f->wanted;
}

bool commits_done(const struct commits *c, const struct callers *callers, uint64_t id, uint64_t ticket, uint32_t node)
{
	const struct file *f = ticket ? file_find(c, id) : NULL;

	/* The node itself gets CFS_COMMITTED before its answer, so it need not confirm first. */
	return !f || f->finished >= ticket ||
	       (f->started >= ticket && f->state == TELLING && callers_quiet(callers, CFS_COMMITTED, id, f->calls, node));
}

static void finish(struct commits *c, struct file *f)
{
	f->state = IDLE;
	f->finished = f->started;
	f->during = (struct dirty){ 0 };
	if (f->map.key)
		return;
	for (struct file *g = file_next(c, NULL), *next; g; g = next) {
		next = file_next(c, g);
		if (g->written > f->number)
			continue;
		g->after = (struct dirty){ 0 };
		if (!g->is_active)
			file_free(c, g);
	}
}

/* One step; false: the commit waits, or there is none. */
static bool step(struct commits *c, struct callers *callers, struct file *f, uint64_t executed, nodeset members, struct cfs_output *out)
{
	struct cfs_message sync = { .kind = CFS_SYNC, .file = { f->map.key } };

	switch (f->state) {
	case IDLE:
		if (!f->wanted)
			return false;
		f->started = f->wanted;
		f->wanted = 0;
		f->number = executed;
		f->during = f->after;
		f->after = (struct dirty){ 0 };
		f->state = SYNCING;
		cfs_output_add(out, CFS_TO_DISK, 0, f->map.key, &sync);
		return false;
	case SYNCED:
		f->calls = callers_tell_committed(callers, f->map.key ? f->during.nodes & members : members, f->map.key, f->number, out);
		f->state = TELLING;
		return true;
	case TELLING:
		if (!callers_quiet(callers, CFS_COMMITTED, f->map.key, f->calls, 0))
			return false;
		finish(c, f);
		return true;
	case SYNCING:
		break;
	}
	return false;
}

void commits_work(struct commits *c, struct callers *callers, uint64_t executed, nodeset members, struct cfs_output *out)
{
	for (struct file **at = &c->active, *f; (f = *at); ) {
		while (step(c, callers, f, executed, members, out))
			;
		if (f->state != IDLE || f->wanted) {
			at = &f->next_active;
			continue;
		}
		*at = f->next_active;
		f->is_active = false;
		if (!f->after.nodes && !f->after.dead)
			file_free(c, f);
	}
}

void commits_synced(struct commits *c, uint64_t id)
{
	struct file *f = file_find(c, id);

	assert(f && f->state == SYNCING);
	f->state = SYNCED;
}

bool commits_syncing(const struct commits *c)
{
	for (const struct file *f = c->active; f; f = f->next_active)
		if (f->state == SYNCING)
			return true;
	return false;
}
