/* write_watcher: a child of clusterd that notes where the resources write.  README.md has the design. */
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <poll.h>
#include <sched.h>
#include <sys/fanotify.h>
#include <sys/stat.h>
#include <unistd.h>

#include "api/dsdl/local_files.h"
#include "api/dsdl/mount_alias.h"
#include "base/clock.h"
#include "base/lines.h"
#include "base/log.h"
#include "base/scan.h"
#include "base/shapes/daemons.h"
#include "network/gate/cgroup_owner.h"
#include "node/writes/record.h"

#define NS_FOR_EACH_MS 2000 /* the budget of processor time */
#define BURST_NS       (50 * INT64_C(1000000))
#define PAUSE_MS       1000  /* when the budget is spent, beyond the time that pays its debt */
#define FORGET_MS      60000 /* the busy directories */
#define SETTLE_MS      2000  /* a temporary file is then renamed or removed */
#define PENDING_MAX    256
#define ALIASES_MAX    32

struct pending {
	int fd; /* O_PATH */
	int64_t due_ms;
	char *resource;
	uint64_t mount;
};

struct watcher {
	int fd;
	struct strlist resources;
	int64_t budget_ns, budget_ms, spent_ns;
	int64_t resume_ms, forget_ms; /* 0: not due */
	struct pending pending[PENDING_MAX];
	size_t first, count;
	struct alias aliases[ALIASES_MAX];
	size_t alias_count;
};

/* ---- who has written where ---- */

static struct alias *alias_of(struct watcher *w, uint64_t mount)
{
	for (size_t i = 0; i < ALIASES_MAX; i++)
		if (w->aliases[i].mount == mount && w->aliases[i].outside)
			return &w->aliases[i];
	return NULL;
}

static bool learn_alias(struct watcher *w, pid_t pid, uint64_t mount)
{
	struct alias *next = &w->aliases[w->alias_count % ALIASES_MAX];

	if (alias_of(w, mount))
		return true;
	alias_done(next);
	w->alias_count++;
	return alias_find(pid, mount, next);
}

/* As the writer sees it. */
static void path_of(int fd, char ret[static PATH_MAX])
{
	char link[32];

	text_printf(link, sizeof link, "/proc/self/fd/%d", fd);
	ret[MAX(readlink(link, ret, PATH_MAX - 1), (ssize_t)0)] = '\0';
}

static void settle_first(struct watcher *w)
{
	struct pending *p = &w->pending[w->first];
	struct alias *alias = alias_of(w, p->mount);
	_cleanup_free_ char *resource = p->resource, *outside = NULL;
	_cleanup_close_ int fd = p->fd;
	struct stat written, named;
	char inside[PATH_MAX];

	w->first = (w->first + 1) % PENDING_MAX;
	w->count--;
	path_of(fd, inside);
	if (!alias || fstat(fd, &written) < 0 || !written.st_nlink || !S_ISREG(written.st_mode) ||
	    path_is_scratch(inside))
		return;
	outside = alias_outside(alias, inside);
	if (!outside || lstat(outside, &named) < 0 || named.st_ino != written.st_ino)
		alias_done(alias); /* the kernel uses the id of a mount again */
	else if (!path_is_scratch(outside) && !strchr(outside, '\n') && strlist_has(&w->resources, resource))
		record_add(resource, outside);
}

/* The descriptor of an event would keep a server from getting a lease on the file. */
static void take_event(struct watcher *w, const struct fanotify_event_metadata *event, int64_t now_ms)
{
	_cleanup_free_ char *resource = event->pid > 0 ? cgroup_owner_of_process(event->pid) : NULL, *link = NULL;
	struct statx st;
	int fd;

	if (!resource || !strlist_has(&w->resources, resource) ||
	    statx(event->fd, "", AT_EMPTY_PATH, STATX_MNT_ID, &st) < 0 ||
	    !learn_alias(w, event->pid, st.stx_mnt_id))
		return;
	link = xasprintf("/proc/self/fd/%d", event->fd);
	fd = open(link, O_PATH | O_CLOEXEC);
	if (fd < 0)
		return;
	if (w->count == PENDING_MAX)
		settle_first(w);
	w->pending[(w->first + w->count++) % PENDING_MAX] =
		(struct pending){ fd, now_ms + SETTLE_MS, TAKE_PTR(resource), st.stx_mnt_id };
}

/* ---- what the kernel reports ---- */

static void unsubscribe(const struct watcher *w)
{
	(void)fanotify_mark(w->fd, FAN_MARK_FLUSH | FAN_MARK_FILESYSTEM, 0, AT_FDCWD, "/");
}

static void subscribe(struct watcher *w)
{
	_cleanup_(strlist_done) struct strlist directories = { 0 };

	w->resume_ms = 0;
	if (!w->resources.n) {
		unsubscribe(w);
		return;
	}
	local_file_systems(&directories);
	for (size_t i = 0; i < directories.n; i++) /* one that is not mounted has no files to lose */
		(void)fanotify_mark(w->fd, FAN_MARK_ADD | FAN_MARK_FILESYSTEM, FAN_CLOSE_WRITE, AT_FDCWD,
				    directories.v[i]);
}

/* The event that spends the budget is probably from a busy directory, which would hide the others. */
static void ignore_directory(struct watcher *w, int fd, int64_t now_ms)
{
	_cleanup_free_ char *outside = NULL;
	const struct alias *alias = NULL;
	char path[PATH_MAX];
	struct statx st;

	path_of(fd, path);
	if (statx(fd, "", AT_EMPTY_PATH, STATX_MNT_ID, &st) == 0)
		alias = alias_of(w, st.stx_mnt_id);
	outside = alias ? alias_outside(alias, path) : xstrdup(path);
	if (!outside || !strrchr(outside, '/'))
		return;
	strrchr(outside, '/')[1] = '\0';
	/* An ignore mask covers the files of a directory only if the mark watches them. */
	(void)fanotify_mark(w->fd, FAN_MARK_ADD | FAN_MARK_IGNORED_MASK | FAN_MARK_IGNORED_SURV_MODIFY,
			    FAN_CLOSE_WRITE, AT_FDCWD, outside);
	(void)fanotify_mark(w->fd, FAN_MARK_ADD, FAN_CLOSE_WRITE | FAN_EVENT_ON_CHILD, AT_FDCWD, outside);
	w->forget_ms = w->forget_ms ?: now_ms + FORGET_MS;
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

static void read_events(struct watcher *w, int64_t now_ms)
{
	struct fanotify_event_metadata events[32];
	ssize_t n = read(w->fd, events, sizeof events);

	for (struct fanotify_event_metadata *event = events; FAN_EVENT_OK(event, n);
	     event = FAN_EVENT_NEXT(event, n)) {
		_cleanup_close_ int fd = event->fd;

		if (fd < 0 || w->resume_ms)
			continue;
		take_event(w, event, now_ms);
		if (!has_budget(w, now_ms)) {
			ignore_directory(w, fd, now_ms);
			unsubscribe(w);
			w->resume_ms = now_ms + PAUSE_MS - w->budget_ns / NS_FOR_EACH_MS;
		}
	}
}

/* Returns the timeout for poll(). */
static int do_what_is_due(struct watcher *w, int64_t now_ms)
{
	int64_t due_ms;

	while (w->count && w->pending[w->first].due_ms <= now_ms)
		settle_first(w);
	if (w->resume_ms && w->resume_ms <= now_ms)
		subscribe(w);
	if (w->forget_ms && w->forget_ms <= now_ms) {
		(void)fanotify_mark(w->fd, FAN_MARK_FLUSH, 0, AT_FDCWD, "/");
		w->forget_ms = 0;
	}
	due_ms = w->resume_ms ?: w->forget_ms ?: INT64_MAX;
	if (w->count)
		due_ms = MIN(due_ms, w->pending[w->first].due_ms);
	return due_ms == INT64_MAX ? -1 : (int)(due_ms - now_ms);
}

/* ---- clusterd ---- */

static void on_line(void *ctx, const char *line, size_t length)
{
	_cleanup_json_ json_t *json = json_loadb(line, length, 0, NULL);
	_cleanup_shape_ const struct watched_writers *config = watched_writers_read(json);
	struct watcher *w = ctx;

	strlist_done(&w->resources);
	FOR_ALL(name, config->resources)
		strlist_add(&w->resources, name);
	records_keep(&w->resources);
	if (w->fd >= 0)
		subscribe(w);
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

int main(void)
{
	static struct watcher w;
	_cleanup_(buf_done) struct buf input = { 0 };

	log_open("write_watcher");
	w.fd = fanotify_init(FAN_CLASS_NOTIF | FAN_CLOEXEC | FAN_NONBLOCK,
			     O_RDONLY | O_NONBLOCK | O_LARGEFILE | O_CLOEXEC);
	if (w.fd < 0)
		log_warn("the kernel does not report written files (%s), so only open ones are noticed",
			 strerror(errno));
	/* It must ask for the cgroup of a writer before that has ended. */
	(void)sched_setscheduler(0, SCHED_RR, &(struct sched_param){ 1 });
	for (;;) {
		struct pollfd fds[] = { { STDIN_FILENO, POLLIN }, { w.fd, POLLIN } };

		if (poll(fds, ARRAY_SIZE(fds), do_what_is_due(&w, monotonic_ms())) < 0 && errno != EINTR)
			return 1;
		if (fds[0].revents && !read_orders(&w, &input))
			return 0;
		if (fds[1].revents)
			read_events(&w, monotonic_ms());
	}
}
