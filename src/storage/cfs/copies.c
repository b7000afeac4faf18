#define FUSE_USE_VERSION 314
#include "storage/cfs/copies.h"

#include <errno.h>
#include <fcntl.h>
#include <fuse3/fuse_lowlevel.h>
#include <pthread.h>
#include <stdio.h>

#include "base/clock.h"
#include "base/scan.h"
#include "storage/cfs/extensions.h"

#define LOOK_MS 5       /* the kernel has no event for the end of a loan, or for a thread that has run */

struct drop {
	struct drop *next;
	struct copies *copies;
	struct fuse_session *session;
	uint64_t tag;
	struct copy copy[CFS_FILES_MAX];
	pthread_t thread;
	bool has_thread;
	bool pages_gone;                /* atomic: set by the thread */
	bool is_block;                  /* nobody waits for it; it blocks the directory copy[0] until its names are back */
};

struct expiry {                         /* a thread that takes the names of a directory back; it may outlive its drop */
	struct expiry *next;
	struct copies *copies;
	struct fuse_session *session;
	uint64_t directory, number;
	struct strlist names;
	pthread_t thread;
	bool failed, ended;             /* ended is atomic */
};

struct copies {
	const struct copies_events *events;
	void *owner;
	struct drop *drops;
	struct expiry *expiries;
	struct loans *loans;
	bool can_expire;
	bool can_inspect;               /* /proc shows what threads do; otherwise no names are lent */
	uv_async_t wake;
	uv_timer_t timer;
};

/* This clock advances with the ticks by which the kernel ends a loan. */
static uint64_t coarse_ms(void) { return clock_ms(CLOCK_MONOTONIC_COARSE); }

/* ---- threads of programs ---- */

/* Does not read /proc/N/stat: that waits for an execve() of the program, which may wait for cfsd. */
static enum loan_thread inspect_thread(uint32_t thread, uint64_t *ret_run_ns)
{
	char text[256];                 /* the state is in the third line */
	ssize_t r = scan_text(text, sizeof text, "/proc/%u/status", thread);

	if (r == -ENOENT || r == -ESRCH || (r >= 0 && !strstr(text, "\nState:\tR")))
		return LOAN_THREAD_ASLEEP_OR_GONE;
	if (r < 0 || scan_text(text, sizeof text, "/proc/%u/schedstat", thread) < 0)
		return LOAN_THREAD_UNKNOWN;
	*ret_run_ns = strtoull(text, NULL, 10);
	return LOAN_THREAD_RUNNABLE;
}

/* ---- drops ---- */

static void *drop_pages(void *arg)
{
	struct drop *d = arg;

	for (size_t i = 0; i < CFS_FILES_MAX; i++)
		if (d->copy[i].pages)           /* -ENOENT: the kernel has forgotten it */
			(void)fuse_lowlevel_notify_inval_inode(d->session, d->copy[i].file, (off_t)d->copy[i].offset, (off_t)d->copy[i].length);
	__atomic_store_n(&d->pages_gone, true, __ATOMIC_RELEASE);
	(void)uv_async_send(&d->copies->wake);
	return NULL;
}

static void on_timer(uv_timer_t *timer);

void copies_tick_soon(struct copies *c)
{
	if (!uv_is_active((uv_handle_t *)&c->timer))
		(void)uv_timer_start(&c->timer, on_timer, LOOK_MS, 0);
}

static void *expire_names(void *arg)
{
	struct expiry *e = arg;

	for (size_t i = 0; i < e->names.n; i++)
		e->failed |= extensions_expire(e->session, e->directory, e->names.v[i]) < 0;
	__atomic_store_n(&e->ended, true, __ATOMIC_RELEASE);
	(void)uv_async_send(&e->copies->wake);
	return NULL;
}

/* If this fails, the loans end with their time. */
static void start_expiry(struct copies *c, struct fuse_session *session, uint64_t directory)
{
	struct expiry *e = c->expiries;

	while (e && e->directory != directory)
		e = e->next;
	if (e || !c->can_expire || !session)
		return;
	e = xcalloc(1, sizeof *e);
	*e = (struct expiry){ .next = c->expiries, .copies = c, .session = session, .directory = directory };
	e->number = loans_names(c->loans, directory, &e->names);
	if (e->number && pthread_create(&e->thread, NULL, expire_names, e) == 0) {
		c->expiries = e;
		return;
	}
	strlist_done(&e->names);
	free(e);
}

static void finish_expiries(struct copies *c)
{
	for (struct expiry **at = &c->expiries, *e; (e = *at); ) {
		if (!__atomic_load_n(&e->ended, __ATOMIC_ACQUIRE)) {
			at = &e->next;
			continue;
		}
		*at = e->next;
		(void)pthread_join(e->thread, NULL);
		if (e->failed)
			c->can_expire = false;
		else
			loans_taken_back(c->loans, e->directory, e->number);
		strlist_done(&e->names);
		free(e);
		copies_tick_soon(c);
	}
}

bool copies_is_blocked(const struct copies *c, uint64_t directory)
{
	for (const struct drop *d = c->drops; d; d = d->next)
		if (d->is_block && d->copy[0].file == directory)
			return true;
	return false;
}

/* The block goes to the end of the list, because finish_drops() may be walking it. */
void copies_block(struct copies *c, struct fuse_session *session, uint64_t directory)
{
	struct drop **at = &c->drops;

	if (copies_is_blocked(c, directory))
		return;
	while (*at)
		at = &(*at)->next;
	*at = xcalloc(1, sizeof **at);
	**at = (struct drop){ .copies = c, .session = session, .copy = { { .file = directory } }, .is_block = true };
	copies_tick_soon(c);
}

static bool is_finished(struct copies *c, const struct drop *d)
{
	bool finished = !d->has_thread || __atomic_load_n(&d->pages_gone, __ATOMIC_ACQUIRE);

	for (const struct copy *copy = d->copy; copy < d->copy + CFS_FILES_MAX; copy++) {
		if (!copy->keeps_names && !loans_recall(c->loans, copy->file, coarse_ms())) {
			start_expiry(c, d->session, copy->file);
			if (!d->is_block && c->can_expire && c->events->is_locked(c->owner, copy->file))
				copies_block(c, d->session, copy->file);
			finished &= !d->is_block && copies_is_blocked(c, copy->file);
		}
		finished &= !loans_is_pending(c->loans, copy->file);
	}
	if (!finished)
		copies_tick_soon(c);
	return finished;
}

static void finish_drops(struct copies *c)
{
	finish_expiries(c);
	for (struct drop **at = &c->drops, *d; (d = *at); ) {
		if (!is_finished(c, d)) {
			at = &d->next;
			continue;
		}
		*at = d->next;
		if (d->has_thread)
			(void)pthread_join(d->thread, NULL);
		for (size_t i = 0; i < CFS_FILES_MAX; i++)
			if (d->copy[i].attributes)      /* -1: no pages, so it does not block */
				(void)fuse_lowlevel_notify_inval_inode(d->session, d->copy[i].file, -1, 0);
		if (d->is_block)
			copies_tick_soon(c);
		else
			c->events->dropped(c->owner, d->tag);
		free(d);
	}
}

static void on_wake(uv_async_t *wake) { finish_drops(wake->data); }

static void on_timer(uv_timer_t *timer)
{
	struct copies *c = timer->data;

	if (loans_inspect(c->loans, inspect_thread, coarse_ms))
		copies_tick_soon(c);
	finish_drops(c);
	c->events->tick(c->owner);
}

/* The kernel may still have what earlier drops have not finished. */
static struct copy add_unfinished(const struct copies *c, struct copy copy)
{
	for (const struct drop *d = c->drops; d; d = d->next)
		for (size_t i = 0; i < CFS_FILES_MAX; i++)
			if (d->copy[i].file == copy.file) {
				copy.attributes |= d->copy[i].attributes;
				copy.pages |= d->copy[i].pages && !copy.keeps_pages;
			}
	return copy;
}

void copies_drop(struct copies *c, struct fuse_session *session, uint64_t tag, const struct copy copy[CFS_FILES_MAX])
{
	struct drop *d = xcalloc(1, sizeof *d);
	int r;

	*d = (struct drop){ .next = c->drops, .copies = c, .session = session, .tag = tag };
	for (size_t i = 0; i < CFS_FILES_MAX; i++) {
		d->copy[i] = add_unfinished(c, copy[i]);
		d->has_thread |= d->copy[i].pages;
	}
	c->drops = d;
	r = d->has_thread ? pthread_create(&d->thread, NULL, drop_pages, d) : uv_async_send(&c->wake);
	assert(r == 0);
}

bool copies_is_dropping(const struct copies *c) { return c->drops || c->expiries; }

/* ---- names ---- */

void copies_allow_expiry(struct copies *c, bool allowed) { c->can_expire = allowed; }

double copies_lend_name(struct copies *c, struct loan loan)
{
	unsigned length_ms;

	if (c->drops || !c->can_inspect || !loan.thread)        /* 0: the thread is outside our pid namespace */
		return 0;
	loan.may_be_long = c->can_expire;
	length_ms = loans_lend(c->loans, &loan, coarse_ms());
	if (length_ms)
		copies_tick_soon(c);
	return length_ms / 1000.0;
}

void copies_move_name(struct copies *c, uint64_t from, uint64_t to, const char *name) { loans_move(c->loans, from, to, name, coarse_ms()); }

void copies_note_change(struct copies *c, uint64_t directory, pid_t thread)
{
	loans_change(c->loans, directory, (uint32_t)thread);
	copies_tick_soon(c);
}

bool copies_is_changing(const struct copies *c, uint64_t directory) { return loans_is_changing(c->loans, directory); }

void copies_note_contention(struct copies *c, uint64_t directory)
{
	(void)loans_recall(c->loans, directory, coarse_ms());   /* the present loans may go on */
}

void copies_note_request(struct copies *c, pid_t thread) { loans_confirm(c->loans, (uint32_t)thread, coarse_ms()); }
void copies_forget(struct copies *c, uint64_t file) { loans_forget(c->loans, file); }

struct copies *copies_new(uv_loop_t *loop, const struct copies_events *events, void *owner)
{
	struct copies *c = xcalloc(1, sizeof *c);
	uint64_t run_ns;
	int r = uv_async_init(loop, &c->wake, on_wake);

	assert(r == 0);
	(void)uv_timer_init(loop, &c->timer);           /* always succeeds */
	c->wake.data = c->timer.data = c;
	c->events = events;
	c->owner = owner;
	c->loans = loans_new();
	c->can_inspect = inspect_thread((uint32_t)getpid(), &run_ns) == LOAN_THREAD_RUNNABLE;
	return c;
}

static void on_wake_closed(uv_handle_t *wake)
{
	struct copies *c = wake->data;

	loans_free(c->loans);
	free(c);
}

static void on_timer_closed(uv_handle_t *timer)
{
	struct copies *c = timer->data;

	uv_close((uv_handle_t *)&c->wake, on_wake_closed);
}

void copies_free(struct copies *c) { uv_close((uv_handle_t *)&c->timer, on_timer_closed); }
