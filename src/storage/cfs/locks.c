/* Each file with locks has one entry: the locks that are held, and the requests that wait for one, in the order of their arrival.
 *
 * 1. Two locks that overlap belong to the same owner, or both are shared, or one is of fcntl and the other of flock.
 * 2. The locks of one owner do not overlap, and neighbours of the same type are one lock.
 * 3. A request waits only while a lock of another owner is in its way.  A file that loses a lock is put on the list `freed`, and locks_next()
 *    looks at its requests again. */
#include "storage/cfs/locks.h"

#include <errno.h>

#include "storage/cfs/map.h"

#define CHAIN_MAX 64    /* owners that wait for each other in a row; a longer circle is not noticed */

struct entry {
	uint32_t node;
	bool     seen;                  /* by the current search for a circle */
	uint64_t id;                    /* of a request that waits */
	struct cfs_lock lock;
};

struct entries { struct entry *v; size_t n, size; };

struct file {
	struct map_entry map;
	struct entries held, waiting;
	bool is_freed;
	struct file *next_freed;
};

struct locks {
	struct map files;
	struct file *freed;
};

static struct file *file_find(const struct locks *locks, uint64_t id) { return MAP_OWNER(map_find(&locks->files, id), struct file, map); }
static struct file *file_next(const struct locks *locks, const struct file *f)
{
	return MAP_OWNER(map_next(&locks->files, f ? &f->map : NULL), struct file, map);
}

static void add(struct entries *e, const struct entry *entry)
{
	if (e->n == e->size) {
		e->size = e->size ? e->size * 2 : 4;
		e->v = xrealloc(e->v, e->size * sizeof *e->v);
	}
	e->v[e->n++] = *entry;
}

static void remove_at(struct entries *e, size_t i)
{
	memmove(&e->v[i], &e->v[i + 1], (e->n - i - 1) * sizeof *e->v);
	e->n--;
}

static void mark_freed(struct locks *locks, struct file *f)
{
	if (f->is_freed)
		return;
	f->is_freed = true;
	f->next_freed = locks->freed;
	locks->freed = f;
}

static void file_free(struct locks *locks, struct file *f)
{
	map_remove(&locks->files, &f->map);
	free(f->held.v);
	free(f->waiting.v);
	free(f);
}

struct locks *locks_new(void) { return xcalloc(1, sizeof(struct locks)); }

struct locks *locks_free(struct locks *locks)
{
	if (!locks)
		return NULL;
	for (struct file *f; (f = MAP_OWNER(map_any(&locks->files), struct file, map)); )
		file_free(locks, f);
	map_done(&locks->files);
	free(locks);
	return NULL;
}

static bool is_owner(const struct entry *e, uint32_t node, const struct cfs_lock *lock)
{
	return e->node == node && e->lock.owner == lock->owner && e->lock.flock == lock->flock;
}

static bool overlaps(const struct cfs_lock *a, const struct cfs_lock *b) { return a->start <= b->end && b->start <= a->end; }

static bool is_next(const struct cfs_lock *a, const struct cfs_lock *b) { return a->end != UINT64_MAX && a->end + 1 == b->start; }

static bool is_in_the_way(const struct entry *e, uint32_t node, const struct cfs_lock *lock)
{
	return e->lock.flock == lock->flock && !is_owner(e, node, lock) && overlaps(&e->lock, lock) &&
	       (e->lock.type == CFS_EXCLUSIVE || lock->type == CFS_EXCLUSIVE);
}

static const struct entry *blocker(const struct file *f, uint32_t node, const struct cfs_lock *lock)
{
	for (size_t i = 0; f && lock->type != CFS_UNLOCK && i < f->held.n; i++)
		if (is_in_the_way(&f->held.v[i], node, lock))
			return &f->held.v[i];
	return NULL;
}

/* Removes the range from the locks of this owner. */
static void cut(struct locks *locks, struct file *f, uint32_t node, const struct cfs_lock *range)
{
	for (size_t i = f->held.n; i-- > 0; ) {
		struct entry old = f->held.v[i], rest = old;

		if (!is_owner(&old, node, range) || !overlaps(&old.lock, range))
			continue;
		remove_at(&f->held, i);
		mark_freed(locks, f);
		if (old.lock.start < range->start) {
			rest.lock.end = range->start - 1;
			add(&f->held, &rest);
		}
		if (old.lock.end > range->end) {
			rest.lock = old.lock;
			rest.lock.start = range->end + 1;
			add(&f->held, &rest);
		}
	}
}

/* Sets the type of the range; the owner's older locks there are replaced. */
static void set(struct locks *locks, struct file *f, uint32_t node, const struct cfs_lock *lock)
{
	struct entry new = { .node = node, .lock = *lock };

	new.lock.wait = false;
	cut(locks, f, node, lock);
	if (lock->type == CFS_UNLOCK)
		return;
	for (size_t i = f->held.n; i-- > 0; ) {
		struct cfs_lock *old = &f->held.v[i].lock;

		if (!is_owner(&f->held.v[i], node, lock) || old->type != lock->type || (!is_next(old, &new.lock) && !is_next(&new.lock, old)))
			continue;
		new.lock.start = MIN(new.lock.start, old->start);
		new.lock.end = MAX(new.lock.end, old->end);
		remove_at(&f->held, i);
	}
	add(&f->held, &new);
}

/* Would the request wait, over any number of other owners, for a lock of `node` and `self`? */
static bool closes_circle(struct locks *locks, const struct file *f, uint32_t waits, const struct cfs_lock *lock, uint32_t node,
	const struct cfs_lock *self, unsigned depth)
{
	for (size_t i = 0; i < f->held.n; i++) {
		const struct entry *held = &f->held.v[i];

		if (!is_in_the_way(held, waits, lock))
			continue;
		if (is_owner(held, node, self))
			return true;
		for (struct file *g = file_next(locks, NULL); depth < CHAIN_MAX && g; g = file_next(locks, g))
			for (size_t k = 0; k < g->waiting.n; k++) {
				struct entry *w = &g->waiting.v[k];

				if (w->seen || !is_owner(w, held->node, &held->lock))
					continue;
				w->seen = true;
				if (closes_circle(locks, g, w->node, &w->lock, node, self, depth + 1))
					return true;
			}
	}
	return false;
}

static bool would_deadlock(struct locks *locks, const struct file *f, uint32_t node, const struct cfs_lock *lock)
{
	for (struct file *g = file_next(locks, NULL); g; g = file_next(locks, g))
		for (size_t k = 0; k < g->waiting.n; k++)
			g->waiting.v[k].seen = false;
	return closes_circle(locks, f, node, lock, node, lock, 0);
}

int locks_request(struct locks *locks, uint32_t node, uint64_t id, uint64_t file, const struct cfs_lock *lock)
{
	struct file *f = file_find(locks, file);

	if (!f) {
		if (lock->type == CFS_UNLOCK)
			return 0;
		f = xcalloc(1, sizeof *f);
		map_add(&locks->files, &f->map, file);
	}
	/* As flock(2) says: to convert a lock, the old one is given up first.  So two owners that both want more do not wait for each other. */
	if (lock->flock)
		for (size_t i = 0; i < f->held.n; i++)
			if (is_owner(&f->held.v[i], node, lock) && f->held.v[i].lock.type != lock->type) {
				cut(locks, f, node, lock);
				break;
			}
	if (!blocker(f, node, lock)) {
		set(locks, f, node, lock);
		return 0;
	}
	if (!lock->wait)
		return -EAGAIN;
	if (!lock->flock && would_deadlock(locks, f, node, lock))
		return -EDEADLK;
	add(&f->waiting, &(struct entry){ .node = node, .id = id, .lock = *lock });
	return -EINPROGRESS;
}

bool locks_next(struct locks *locks, struct locks_waiter *ret_waiter)
{
	for (struct file *f; (f = locks->freed); ) {
		for (size_t i = 0; i < f->waiting.n; i++) {
			struct entry w = f->waiting.v[i];

			if (blocker(f, w.node, &w.lock))
				continue;
			remove_at(&f->waiting, i);
			set(locks, f, w.node, &w.lock);
			*ret_waiter = (struct locks_waiter){ .node = w.node, .id = w.id };
			return true;
		}
		locks->freed = f->next_freed;
		f->is_freed = false;
		if (!f->held.n && !f->waiting.n)
			file_free(locks, f);
	}
	return false;
}

bool locks_cancel(struct locks *locks, uint32_t node, uint64_t id)
{
	for (struct file *f = file_next(locks, NULL); f; f = file_next(locks, f))
		for (size_t i = 0; i < f->waiting.n; i++)
			if (f->waiting.v[i].node == node && f->waiting.v[i].id == id) {
				remove_at(&f->waiting, i);
				return true;
			}
	return false;
}

void locks_remove_node(struct locks *locks, uint32_t node)
{
	for (struct file *f = file_next(locks, NULL); f; f = file_next(locks, f)) {
		for (size_t i = f->waiting.n; i-- > 0; )
			if (f->waiting.v[i].node == node)
				remove_at(&f->waiting, i);
		for (size_t i = f->held.n; i-- > 0; )
			if (f->held.v[i].node == node)
				remove_at(&f->held, i);
		mark_freed(locks, f);
	}
}

struct cfs_lock locks_test(const struct locks *locks, uint32_t node, uint64_t file, const struct cfs_lock *lock)
{
	const struct entry *e = blocker(file_find(locks, file), node, lock);

	return e ? e->lock : (struct cfs_lock){ .type = CFS_UNLOCK };
}

void locks_weaken(struct locks *locks, uint32_t node, uint64_t file, const struct cfs_lock *lock)
{
	struct file *f = file_find(locks, file);
	struct entries old = { 0 };

	if (!f)
		return;
	for (size_t i = 0; i < f->held.n; i++) {
		const struct entry *e = &f->held.v[i];

		if (is_owner(e, node, lock) && overlaps(&e->lock, lock) && (lock->flock ? e->lock.type != lock->type : e->lock.type > lock->type))
			add(&old, e);
	}
	for (size_t i = 0; i < old.n; i++) {
		struct cfs_lock *part = &old.v[i].lock;

		part->start = MAX(part->start, lock->start);
		part->end = MIN(part->end, lock->end);
		part->type = lock->flock ? CFS_UNLOCK : lock->type;
		set(locks, f, node, part);
	}
	free(old.v);
}

void locks_each(const struct locks *locks, void (*visit)(void *arg, uint32_t node, uint64_t file, const struct cfs_lock *lock), void *arg)
{
	for (const struct file *f = file_next(locks, NULL); f; f = file_next(locks, f))
		for (size_t i = 0; i < f->held.n; i++)
			visit(arg, f->held.v[i].node, f->map.key, &f->held.v[i].lock);
}

void locks_check(const struct locks *locks)
{
	for (const struct file *f = file_next(locks, NULL); f; f = file_next(locks, f))
		for (size_t i = 0; i < f->held.n; i++) {
			const struct entry *a = &f->held.v[i];

			assert(a->lock.type != CFS_UNLOCK && a->lock.start <= a->lock.end);
			for (size_t k = i + 1; k < f->held.n; k++) {
				const struct entry *b = &f->held.v[k];

				assert(!is_in_the_way(a, b->node, &b->lock));
				assert(!is_owner(a, b->node, &b->lock) || !overlaps(&a->lock, &b->lock));
			}
		}
}
