/* write_watcher: a child of clusterd that finds where the resources keep data.  README.md has the design. */
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <sched.h>
#include <unistd.h>

#include "api/dsdl/local_files.h"
#include "base/clock.h"
#include "base/file.h"
#include "base/lines.h"
#include "base/log.h"
#include "base/shapes/daemons.h"
#include "network/gate/cgroup_owner.h"
#include "node/writes/findings.h"
#include "node/writes/names.h"

constexpr int64_t NS_FOR_EACH_MS = 2000; /* the budget of processor time */
constexpr int64_t BURST_NS = 250 * INT64_C(1000000);
constexpr int64_t PAUSE_MS = 1000;   /* when the budget is spent, beyond the time that pays its debt */
constexpr int64_t FORGET_MS = 60000; /* the files and directories that are ignored */
constexpr unsigned SETTLE_READS = 64;

#define WRITE_EVENTS (FAN_MODIFY | FAN_CLOSE_WRITE)
#define IGNORE	     (FAN_MARK_ADD | FAN_MARK_IGNORED_MASK | FAN_MARK_IGNORED_SURV_MODIFY)

enum group { OF_WRITES, OF_NAMES, GROUP_COUNT };

struct watcher {
	int fd[GROUP_COUNT]; /* -1: the kernel does not have it */
	struct strlist resources, file_systems;
	int64_t budget_ns, budget_ms, spent_ns;
	int64_t resume_ms, forget_ms; /* 0: not due */
	struct findings findings;
	int64_t awaiting; /* the id of the order that waits for findings; 0: none does */
};

/* ---- what the kernel reports ---- */

static void unsubscribe(const struct watcher *w)
{
	for (int group = 0; group < GROUP_COUNT; group++)
		(void)fanotify_mark(w->fd[group], FAN_MARK_FLUSH | FAN_MARK_FILESYSTEM, 0, AT_FDCWD, "/");
}

/* A file system that is not mounted has no files to lose. */
static void subscribe(struct watcher *w)
{
	w->resume_ms = 0;
	strlist_done(&w->file_systems);
	if (!w->resources.n) {
		unsubscribe(w);
		return;
	}
	local_file_systems(&w->file_systems);
	FOR_ALL(directory, w->file_systems)
		for (int group = 0; group < GROUP_COUNT; group++)
			(void)fanotify_mark(w->fd[group], FAN_MARK_ADD | FAN_MARK_FILESYSTEM,
					    group == OF_WRITES ? WRITE_EVENTS : NAME_EVENTS, AT_FDCWD,
					    directory);
}

static void forget(struct watcher *w)
{
	for (int group = 0; group < GROUP_COUNT; group++)
		(void)fanotify_mark(w->fd[group], FAN_MARK_FLUSH, 0, AT_FDCWD, "/");
	json_decref(TAKE_PTR(w->findings.told));
	w->forget_ms = 0;
}

/* The event that spends the budget is probably from a busy directory, which would hide the others. */
static void ignore_directory(struct watcher *w, int fd)
{
	_cleanup_free_ char *directory = findings_directory_of(&w->findings, fd);

	if (!directory)
		return;
	/* An ignore mask covers the files of a directory only if the mark watches them. */
	(void)fanotify_mark(w->fd[OF_WRITES], IGNORE, WRITE_EVENTS, AT_FDCWD, directory);
	(void)fanotify_mark(w->fd[OF_WRITES], FAN_MARK_ADD, WRITE_EVENTS | FAN_EVENT_ON_CHILD, AT_FDCWD,
			    directory);
	(void)fanotify_mark(w->fd[OF_NAMES], IGNORE, FAN_CREATE | FAN_MOVED_TO, AT_FDCWD, directory);
}

static bool has_budget(struct watcher *w, int64_t now_ms)
{
	int64_t spent_ns = (int64_t)clock_ns(CLOCK_PROCESS_CPUTIME_ID);

	w->budget_ns = MIN(w->budget_ns + (now_ms - w->budget_ms) * NS_FOR_EACH_MS, BURST_NS) -
		       (spent_ns - w->spent_ns);
	w->budget_ms = now_ms;
	w->spent_ns = spent_ns;
	return w->budget_ns >= 0;
}

static void take_event(struct watcher *w, enum group group, const struct fanotify_event_metadata *event,
		       int64_t now_ms)
{
	_cleanup_free_ char *resource = event->pid > 0 ? cgroup_owner_of_process(event->pid) : NULL;
	bool is_watched = resource && strlist_has(&w->resources, resource);
	_cleanup_close_ int named = group == OF_NAMES && is_watched ? name_open(event, &w->file_systems) : -1;
	int fd = group == OF_NAMES ? named : event->fd;

	w->forget_ms = w->forget_ms ?: now_ms + FORGET_MS;
	if (is_watched && fd >= 0)
		findings_add(&w->findings, resource, fd, group == OF_NAMES ? 0 : event->pid, now_ms);
	if ((event->mask & WRITE_EVENTS) ==
	    FAN_MODIFY) /* the file is still open, so more writes will follow */
		(void)fanotify_mark(w->fd[OF_WRITES], IGNORE, FAN_MODIFY, fd, NULL);
	if (has_budget(w, now_ms))
		return;
	if (fd >= 0)
		ignore_directory(w, fd);
	unsubscribe(w);
	w->resume_ms = now_ms + PAUSE_MS - w->budget_ns / NS_FOR_EACH_MS;
}

/* False: there were none. */
static bool read_events(struct watcher *w, enum group group)
{
	struct fanotify_event_metadata events[64];
	ssize_t n = read(w->fd[group], events, sizeof events);
	int64_t now_ms = monotonic_ms();
	bool has_any = n > 0;

	for (struct fanotify_event_metadata *event = events; FAN_EVENT_OK(event, n);
	     event = FAN_EVENT_NEXT(event, n)) {
		_cleanup_close_ _unused_ int fd = event->fd;

		if (!w->resume_ms)
			take_event(w, group, event, now_ms);
	}
	return has_any;
}

/* ---- clusterd ---- */

static void answer(struct watcher *w, int64_t id)
{
	_cleanup_json_ json_t *found = TAKE_PTR(w->findings.found) ?: json_object();
	_cleanup_json_ json_t *json =
		watcher_answer_json(&(struct watcher_answer){ .id = id, .found = found });
	_cleanup_free_ char *text = ju_dump(json), *line = xasprintf("%s\n", text);

	(void)file_write_fd(STDIN_FILENO, line,
			    strlen(line)); /* if clusterd is gone, the next read says so */
}

/* A resource has stopped, so its temporary files are gone. */
static void settle(struct watcher *w, const struct watcher_order *order)
{
	for (int group = 0; group < GROUP_COUNT; group++)
		for (unsigned reads = 0; reads < SETTLE_READS && read_events(w, (enum group)group);)
			reads++;
	findings_settle_resource(&w->findings, order->resource);
	answer(w, order->id);
}

static void on_line(void *ctx, const char *line, size_t length)
{
	_cleanup_json_ json_t *json = json_loadb(line, length, 0, NULL);
	_cleanup_shape_ const struct watched_writers *config = watched_writers_read(json);
	_cleanup_shape_ const struct watcher_order *order = watcher_order_read(json);
	struct watcher *w = ctx;

	if (streq(order->op, "await")) {
		w->awaiting = order->id;
	} else if (streq(order->op, "settle")) {
		settle(w, order);
	} else {
		strlist_done(&w->resources);
		FOR_ALL(name, config->resources)
			strlist_add(&w->resources, name);
		w->budget_ns = BURST_NS; /* a new service writes much at its first start */
		forget(w);
		subscribe(w);
	}
}

static bool read_orders(struct watcher *w, struct buf *input)
{
	char bytes[4096];
	ssize_t n = read(STDIN_FILENO, bytes, sizeof bytes);

	if (n <= 0)
		return n < 0 && (errno == EINTR || errno == EAGAIN);
	buf_add(input, bytes, (size_t)n);
	lines_read(input, on_line, w);
	return true;
}

/* Judges the files that are due, and runs the timers.  Returns the ms until the next one; -1: none. */
static int do_what_is_due(struct watcher *w, int64_t now_ms)
{
	int64_t due_ms = findings_settle(&w->findings, now_ms);

	if (w->findings.found && w->awaiting) {
		answer(w, w->awaiting);
		w->awaiting = 0;
	}
	if (w->resume_ms && w->resume_ms <= now_ms)
		subscribe(w);
	if (w->forget_ms && w->forget_ms <= now_ms)
		forget(w);
	due_ms = MIN(due_ms, w->resume_ms ?: w->forget_ms ?: INT64_MAX);
	return due_ms == INT64_MAX ? -1 : (int)(due_ms - now_ms);
}

int main(void)
{
	static struct watcher w;
	_cleanup_(buf_done) struct buf input = { 0 };

	log_open("write_watcher");
	for (int group = 0; group < GROUP_COUNT; group++)
		w.fd[group] = fanotify_init(FAN_CLASS_NOTIF | FAN_CLOEXEC | FAN_NONBLOCK |
						    (group == OF_NAMES ? NAME_FLAGS : 0u),
					    O_RDONLY | O_NONBLOCK | O_LARGEFILE | O_CLOEXEC);
	if (w.fd[OF_WRITES] < 0)
		log_warn("the kernel does not report written files (%s), so only open ones are noticed",
			 strerror(errno));
	/* It must ask for the cgroup of a writer before that has ended. */
	(void)sched_setscheduler(0, SCHED_RR, &(struct sched_param){ 1 });
	for (;;) {
		struct pollfd fds[] = { { w.fd[OF_WRITES], POLLIN },
					{ w.fd[OF_NAMES], POLLIN },
					{ STDIN_FILENO, POLLIN } };

		if (poll(fds, ARRAY_SIZE(fds), do_what_is_due(&w, monotonic_ms())) < 0 && errno != EINTR)
			return 1;
		for (int group = 0; group < GROUP_COUNT; group++)
			if (fds[group].revents)
				(void)read_events(&w, (enum group)group);
		if (fds[GROUP_COUNT].revents && !read_orders(&w, &input))
			return 0;
	}
}
