#define FUSE_USE_VERSION 314
#include "storage/cfs/copies.h"

#include <errno.h>
#include <fcntl.h>
#include <fuse3/fuse_lowlevel.h>
#include <pthread.h>
#include <stdio.h>

#include "base/clock.h"
#include "base/scan.h"
#include "storage/cfs/loans.h"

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
};

struct copies {
	void (*dropped)(void *owner, uint64_t tag);
	void *owner;
	struct drop *drops;
	struct loans *loans;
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
		if (d->copy[i].pages)
			(void)fuse_lowlevel_notify_inval_inode(d->session, d->copy[i].file, 0, 0);      /* -ENOENT: the kernel has forgotten it */
	__atomic_store_n(&d->pages_gone, true, __ATOMIC_RELEASE);
	(void)uv_async_send(&d->copies->wake);
	return NULL;
}

static void on_timer(uv_timer_t *timer);

static void look_soon(struct copies *c)
{
	if (!uv_is_active((uv_handle_t *)&c->timer))
		(void)uv_timer_start(&c->timer, on_timer, LOOK_MS, 0);
}

static bool is_finished(struct copies *c, const struct drop *d)
{
	for (size_t i = 0; i < CFS_FILES_MAX; i++)
		if (!loans_recall(c->loans, d->copy[i].file, coarse_ms()) || loans_is_pending(c->loans, d->copy[i].file)) {
			look_soon(c);
			return false;
		}
	return !d->has_thread || __atomic_load_n(&d->pages_gone, __ATOMIC_ACQUIRE);
}

static void finish_drops(struct copies *c)
{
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
		c->dropped(c->owner, d->tag);
		free(d);
	}
}

static void on_wake(uv_async_t *wake) { finish_drops(wake->data); }

static void on_timer(uv_timer_t *timer)
{
	struct copies *c = timer->data;

	if (loans_inspect(c->loans, inspect_thread, coarse_ms))
		look_soon(c);
	finish_drops(c);
}

/* The kernel may still have what earlier drops have not finished. */
static struct copy add_unfinished(const struct copies *c, struct copy copy)
{
	for (const struct drop *d = c->drops; d; d = d->next)
		for (size_t i = 0; i < CFS_FILES_MAX; i++)
			if (d->copy[i].file == copy.file) {
				copy.attributes |= d->copy[i].attributes;
				copy.pages |= d->copy[i].pages;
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

bool copies_is_dropping(const struct copies *c) { return c->drops; }

/* ---- names ---- */

double copies_lend_name(struct copies *c, uint64_t directory, uint64_t file, pid_t thread)
{
	unsigned length_ms;

	if (c->drops || !c->can_inspect || !thread)     /* 0: the thread is outside our pid namespace */
		return 0;
	length_ms = loans_lend(c->loans, directory, file, (uint32_t)thread, coarse_ms());
	if (length_ms)
		look_soon(c);
	return length_ms / 1000.0;
}

void copies_note_request(struct copies *c, pid_t thread) { loans_confirm(c->loans, (uint32_t)thread, coarse_ms()); }
void copies_forget(struct copies *c, uint64_t file) { loans_forget(c->loans, file); }

struct copies *copies_new(uv_loop_t *loop, void (*dropped)(void *owner, uint64_t tag), void *owner)
{
	struct copies *c = xcalloc(1, sizeof *c);
	uint64_t run_ns;
	int r = uv_async_init(loop, &c->wake, on_wake);

	assert(r == 0);
	(void)uv_timer_init(loop, &c->timer);           /* always succeeds */
	c->wake.data = c->timer.data = c;
	c->dropped = dropped;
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
