/* The kernel does not announce a freeze.  So a worker writes a byte to the page cache again and again.  If
 * that has not ended at the next tick, the kernel tells what it waits for. */
#include "node/clusterd/self_test/freeze.h"

#include <fcntl.h>
#include <stdatomic.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "base/paths.h"
#include "base/scan.h"
#include "core/patience/pauses.h"
#include "node/clusterd/node.h"

#define TICK_MS 250
/* Not the file of the self-test: behind a write of that, this one would wait for the lock of the file. */
#define TEST_FILE "/var/cluster/.freeze_test"

struct freeze_watch {
	struct node *node;
	const char *file;
	uv_timer_t timer;
	uv_work_t work;
	bool is_busy;
	_Atomic pid_t writer; /* the thread */
	uint64_t tell_after_ms;
};

static void write_byte(uv_work_t *work)
{
	struct freeze_watch *w = work->data;
	_cleanup_close_ int fd = -1;

	w->writer = (pid_t)syscall(SYS_gettid);
	fd = open(w->file, O_WRONLY | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0644);
	if (fd >= 0 && pwrite(fd, "", 1, 0) < 0)
		return; /* the self-test reports that */
}

static void on_written(uv_work_t *work, int status)
{
	struct freeze_watch *w = work->data;

	(void)status;
	w->is_busy = false;
}

static void on_tick(uv_timer_t *timer)
{
	struct freeze_watch *w = timer->data;
	struct node *node = w->node;
	struct engine_update u;

	if (!w->is_busy) {
		w->is_busy = true;
		uv_queue_work(node->loop, &w->work, write_byte, on_written);
	} else if (!node->off && uv_now(node->loop) >= w->tell_after_ms && scan_waits_for_thaw(w->writer)) {
		w->tell_after_ms = uv_now(node->loop) + FREEZE_HOLDS_MS / 2;
		engine_frozen(node->engine, node_time(node), &u);
		node_take(node, &u);
	}
}

void freeze_watch_review(struct freeze_watch *w)
{
	if (!engine_freeze_matters(w->node->engine))
		uv_timer_stop(&w->timer);
	else if (!uv_is_active((uv_handle_t *)&w->timer))
		uv_timer_start(&w->timer, on_tick, 0, TICK_MS);
}

struct freeze_watch *freeze_watch_new(struct node *node)
{
	struct freeze_watch *w = xcalloc(1, sizeof *w);

	w->node = node;
	w->file = xstrdup(path_state(TEST_FILE));
	w->timer.data = w->work.data = w;
	uv_timer_init(node->loop, &w->timer);
	return w;
}
