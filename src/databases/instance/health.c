#include "databases/instance/health.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/inotify.h>
#include <sys/stat.h>
#include <sys/uio.h>

#include "databases/instance/control.h"

#define READ_TRIES 3

static uint64_t checksum(const uint8_t *bytes, size_t size)
{
	uint64_t sum = size;

	for (size_t i = 0; i < size; i++)
		sum = sum * 1099511628211U + bytes[i];
	return sum;
}

static int open_report(const char *role, const char *name, int flags)
{
	_cleanup_free_ char *dir = control_dir(role), *path = xasprintf("%s/%s", dir, name);

	return open(path, flags | O_CLOEXEC, 0600);
}

/* In place, so that it also works when /run is full.  The reader notices a failure by the age. */
static void put(const char *role, const char *name, const void *report, size_t size)
{
	_cleanup_close_ int fd = open_report(role, name, O_WRONLY | O_CREAT);
	uint64_t sum = checksum(report, size);
	_unused_ ssize_t n =
		pwritev(fd, (struct iovec[]){ { &sum, sizeof sum }, { (void *)report, size } }, 2, 0);
}

static void get(const char *role, const char *name, void *report, size_t size)
{
	_cleanup_close_ int fd = open_report(role, name, O_RDONLY);
	uint64_t sum = 0;

	for (int i = 0; i < READ_TRIES; i++)
		if (preadv(fd, (struct iovec[]){ { &sum, sizeof sum }, { report, size } }, 2, 0) ==
			    (ssize_t)(sizeof sum + size) &&
		    sum == checksum(report, size))
			return;
	memset(report, 0, size);
}

void keeper_report_write(const char *role, const struct keeper_report *report)
{
	put(role, "keeper.report", report, sizeof *report);
}

struct keeper_report keeper_report_read(const char *role)
{
	struct keeper_report report;

	get(role, "keeper.report", &report, sizeof report);
	return report;
}

void probe_report_write(const char *role, const struct probe_report *report)
{
	put(role, "probe.report", report, sizeof *report);
}

struct probe_report probe_report_read(const char *role)
{
	struct probe_report report;

	get(role, "probe.report", &report, sizeof report);
	return report;
}

void news_tell(const char *role)
{
	_cleanup_close_ int fd = open_report(role, "news", O_RDONLY | O_CREAT);

	(void)futimens(fd, NULL); /* without the file, nobody waits for it */
}

int news_open(const char *role)
{
	_cleanup_free_ char *dir = control_dir(role), *path = xasprintf("%s/news", dir);
	_cleanup_close_ int fd = inotify_init1(IN_NONBLOCK | IN_CLOEXEC);

	(void)mknod(path, S_IFREG | 0600, 0);
	return inotify_add_watch(fd, path, IN_ATTRIB) < 0 ? -1 : TAKE_FD(fd);
}

void news_take(int fd)
{
	char events[4096];

	while (read(fd, events, sizeof events) > 0)
		;
}

void news_await(int fd, int other_fd, int64_t ms)
{
	struct pollfd fds[] = { { .fd = fd, .events = POLLIN }, { .fd = other_fd, .events = POLLIN } };

	if (poll(fds, ARRAY_SIZE(fds), (int)ms) > 0)
		news_take(fd);
}
