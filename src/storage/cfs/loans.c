#include "storage/cfs/loans.h"

#include "storage/cfs/map.h"

struct directory {
	struct map_entry map;
	unsigned lookups;               /* since its last change */
	unsigned borrowers;
	uint64_t end_ms;                /* of the confirmed loans */
};

struct borrower {                       /* a thread that may not have taken its answer yet */
	struct directory *directory;
	uint64_t file;
	uint32_t thread;
	unsigned length_ms;
	uint64_t enough_ns;             /* with this processor time it has taken the answer; 0: not inspected yet */
};

struct loans {
	struct map directories;
	struct borrower borrower[LOAN_THREADS_MAX];
	size_t borrowers;
};

struct loans *loans_new(void) { return xcalloc(1, sizeof(struct loans)); }

struct loans *loans_free(struct loans *l)
{
	if (!l)
		return NULL;
	for (struct map_entry *e; (e = map_any(&l->directories)); )
		loans_forget(l, e->key);
	map_done(&l->directories);
	free(l);
	return NULL;
}

static struct directory *directory_find(const struct loans *l, uint64_t id)
{
	return MAP_OWNER(map_find(&l->directories, id), struct directory, map);
}

/* The last borrower takes the place of `b`. */
static void start_loan(struct loans *l, struct borrower *b, uint64_t now_ms)
{
	b->directory->end_ms = MAX(b->directory->end_ms, now_ms + b->length_ms + LOAN_ROUNDING_MS);
	b->directory->borrowers--;
	*b = l->borrower[--l->borrowers];
}

void loans_confirm(struct loans *l, uint32_t thread, uint64_t now_ms)
{
	for (size_t i = l->borrowers; i-- > 0; )
		if (l->borrower[i].thread == thread)
			start_loan(l, &l->borrower[i], now_ms);
}

unsigned loans_lend(struct loans *l, uint64_t directory, uint64_t file, uint32_t thread, uint64_t now_ms)
{
	struct directory *d = directory_find(l, directory);
	unsigned length_ms;

	loans_confirm(l, thread, now_ms);
	if (!d) {
		d = xcalloc(1, sizeof *d);
		map_add(&l->directories, &d->map, directory);
	}
	if (d->lookups < LOAN_MAX_MS * LOAN_LOOKUPS_PER_MS)
		d->lookups++;
	length_ms = d->lookups / LOAN_LOOKUPS_PER_MS;
	if (length_ms < LOAN_MIN_MS || l->borrowers == LOAN_THREADS_MAX)
		return 0;
	d->borrowers++;
	l->borrower[l->borrowers++] = (struct borrower){ .directory = d, .file = file, .thread = thread, .length_ms = length_ms };
	return length_ms;
}

bool loans_is_pending(const struct loans *l, uint64_t file)
{
	for (size_t i = 0; i < l->borrowers; i++)
		if (l->borrower[i].file == file)
			return true;
	return false;
}

/* The answer has made the thread runnable, and it does not sleep again before it has taken the answer. */
bool loans_inspect(struct loans *l, enum loan_thread (*inspect)(uint32_t thread, uint64_t *ret_run_ns), uint64_t (*clock_ms)(void))
{
	for (size_t i = l->borrowers; i-- > 0; ) {
		struct borrower *b = &l->borrower[i];
		uint64_t run_ns = 0;
		enum loan_thread state = inspect(b->thread, &run_ns);

		if (state == LOAN_THREAD_RUNNABLE && !b->enough_ns)
			b->enough_ns = run_ns + LOAN_RUN_NS;
		if (state == LOAN_THREAD_ASLEEP_OR_GONE || (state == LOAN_THREAD_RUNNABLE && run_ns >= b->enough_ns))
			start_loan(l, b, clock_ms());
	}
	return l->borrowers;
}

bool loans_recall(struct loans *l, uint64_t directory, uint64_t now_ms)
{
	const struct directory *d = directory_find(l, directory);

	if (d && (d->borrowers || now_ms < d->end_ms))
		return false;
	loans_forget(l, directory);
	return true;
}

void loans_forget(struct loans *l, uint64_t directory)
{
	struct directory *d = directory_find(l, directory);

	if (!d)
		return;
	for (size_t i = l->borrowers; i-- > 0; )
		if (l->borrower[i].directory == d)
			l->borrower[i] = l->borrower[--l->borrowers];
	map_remove(&l->directories, &d->map);
	free(d);
}
