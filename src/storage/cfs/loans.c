#include "storage/cfs/loans.h"

#include "storage/cfs/map.h"

struct lent {
	struct lent *next;
	uint64_t number, end_ms;
	char name[];
};

struct directory {
	struct map_entry map;
	unsigned lookups;               /* since the last recall */
	uint64_t calm_ms;               /* no long loans before this time */
	uint64_t end_ms;                /* of the confirmed loan that ends last */
	unsigned borrowers;
	struct lent *first, **last;     /* the confirmed loans */
};

struct borrower {                       /* a thread that may not have taken its answer yet */
	struct directory *directory;
	uint64_t file;
	struct lent *lent;              /* NULL: the thread changes the directory */
	bool     has_moved;             /* the name may be in any directory by now */
	uint32_t thread;
	unsigned length_ms;
	uint64_t enough_ns;             /* with this processor time it has taken the answer; 0: not inspected yet */
};

struct loans {
	struct map directories;
	struct borrower borrower[2 * LOAN_THREADS_MAX];        /* the second half is for changes */
	size_t borrowers;
	uint64_t number;                /* of the last confirmed loan */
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

static struct directory *directory_get(struct loans *l, uint64_t id)
{
	struct directory *d = directory_find(l, id);

	if (!d) {
		d = xcalloc(1, sizeof *d);
		d->last = &d->first;
		map_add(&l->directories, &d->map, id);
	}
	return d;
}

static struct lent *lent_new(const char *name)
{
	struct lent *lent = xcalloc(1, sizeof *lent + strlen(name) + 1);

	memcpy(lent->name, name, strlen(name));
	return lent;
}

/* Removes the first loans, as far as they have ended or have at most this number. */
static void prune(struct directory *d, uint64_t now_ms, uint64_t number)
{
	for (struct lent *lent; (lent = d->first) && (lent->end_ms <= now_ms || lent->number <= number); ) {
		d->first = lent->next;
		free(lent);
	}
	if (!d->first)
		d->last = &d->first;
}

static void add_loan(struct loans *l, struct directory *d, struct lent *lent, uint64_t end_ms, uint64_t now_ms)
{
	prune(d, now_ms, 0);
	lent->number = ++l->number;
	lent->end_ms = end_ms;
	d->end_ms = MAX(d->end_ms, end_ms);
	*d->last = lent;
	d->last = &lent->next;
}

/* The last borrower takes the place of `b`. */
static void start_loan(struct loans *l, struct borrower *b, uint64_t now_ms)
{
	if (b->lent)
		add_loan(l, b->directory, b->lent, now_ms + b->length_ms + LOAN_ROUNDING_MS, now_ms);
	b->directory->borrowers--;
	*b = l->borrower[--l->borrowers];
}

void loans_confirm(struct loans *l, uint32_t thread, uint64_t now_ms)
{
	for (size_t i = l->borrowers; i-- > 0; )
		if (l->borrower[i].thread == thread)
			start_loan(l, &l->borrower[i], now_ms);
}

unsigned loans_lend(struct loans *l, const struct loan *loan, uint64_t now_ms)
{
	struct directory *d = directory_get(l, loan->directory);
	unsigned length_ms;

	loans_confirm(l, loan->thread, now_ms);
	if (d->lookups < LOAN_MAX_MS * LOAN_LOOKUPS_PER_MS)
		d->lookups++;
	length_ms = loan->may_be_long && now_ms >= d->calm_ms ? LOAN_LONG_MS : d->lookups / LOAN_LOOKUPS_PER_MS;
	if (length_ms < LOAN_MIN_MS || l->borrowers >= LOAN_THREADS_MAX)
		return 0;
	d->borrowers++;
	l->borrower[l->borrowers++] = (struct borrower){ .directory = d, .file = loan->file, .lent = lent_new(loan->name), .thread = loan->thread,
							 .length_ms = length_ms };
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

static bool has_borrowers(const struct loans *l, const struct directory *d)
{
	for (size_t i = 0; i < l->borrowers; i++)
		if (l->borrower[i].has_moved)
			return true;
	return d->borrowers;
}

bool loans_recall(struct loans *l, uint64_t directory, uint64_t now_ms)
{
	struct directory *d = directory_find(l, directory);

	if (!d)
		return true;
	d->lookups = 0;
	d->calm_ms = now_ms + LOAN_CALM_MS;
	prune(d, now_ms, 0);
	return !d->first && !has_borrowers(l, d);
}

uint64_t loans_names(const struct loans *l, uint64_t directory, struct strlist *ret)
{
	const struct directory *d = directory_find(l, directory);

	if (!d || !d->first || has_borrowers(l, d))
		return 0;
	for (const struct lent *lent = d->first; lent; lent = lent->next)
		strlist_add(ret, lent->name);
	return l->number;
}

void loans_taken_back(struct loans *l, uint64_t directory, uint64_t number)
{
	struct directory *d = directory_find(l, directory);

	if (d)
		prune(d, 0, number);
}

void loans_forget(struct loans *l, uint64_t directory)
{
	struct directory *d = directory_find(l, directory);

	if (!d)
		return;
	for (size_t i = l->borrowers; i-- > 0; )
		if (l->borrower[i].directory == d)
			start_loan(l, &l->borrower[i], 0);
	prune(d, 0, UINT64_MAX);
	map_remove(&l->directories, &d->map);
	free(d);
}

static bool has_loans(const struct directory *d) { return d && (d->first || d->borrowers); }

void loans_move(struct loans *l, uint64_t from, uint64_t to, const char *name, uint64_t now_ms)
{
	const struct directory *d = directory_find(l, from);
	uint64_t end_ms;

	if (!has_loans(d))
		return;
	end_ms = d->end_ms;
	for (struct borrower *b = l->borrower; b < l->borrower + l->borrowers; b++) {
		b->has_moved |= b->directory == d;
		if (b->has_moved && b->lent)
			end_ms = MAX(end_ms, now_ms + LOAN_LONG_MS + LOAN_ROUNDING_MS);
	}
	add_loan(l, directory_get(l, to), lent_new(name), end_ms, now_ms);
}

void loans_change(struct loans *l, uint64_t directory, uint32_t thread)
{
	struct directory *d = directory_find(l, directory);

	if (!has_loans(d) || l->borrowers == ARRAY_SIZE(l->borrower))
		return;
	d->borrowers++;
	l->borrower[l->borrowers++] = (struct borrower){ .directory = d, .file = directory, .thread = thread };
}

bool loans_is_changing(const struct loans *l, uint64_t directory)
{
	for (size_t i = 0; i < l->borrowers; i++)
		if (!l->borrower[i].lent && l->borrower[i].file == directory)
			return true;
	return false;
}
