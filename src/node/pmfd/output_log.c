#include "node/pmfd/output_log.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <pthread.h>
#include <sched.h>
#include <stdatomic.h>
#include <stdio.h>
#include <sys/file.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <time.h>

#include "base/clock.h"
#include "base/paths.h"

#define BACKLOG_BYTES (1 << 20) /* wait for the thread */
#define PIECE_BYTES   4096
#define STAMP_BYTES   sizeof "2000-01-01T00:00:00.000000Z "

static struct {
	char path[PATH_MAX], previous[PATH_MAX];
	int pipe[2];
	pthread_t thread;
	bool runs, in_line;
	atomic_size_t dropped;
	atomic_bool is_adding; /* `dropped` does not have the last write yet */
} kept;

/* ---- the thread.  It allocates no memory, because the supervisor forks meanwhile. ---- */

static int open_file(void)
{
	const int flags = O_WRONLY | O_APPEND | O_CREAT | O_NOFOLLOW | O_CLOEXEC;
	int fd = open(kept.path, flags, 0600);

	if (fd >= 0 || errno != ENOENT)
		return fd;
	for (char *slash = kept.path; (slash = strchr(slash + 1, '/')); *slash = '/') {
		*slash = '\0';
		(void)mkdir(kept.path, 0755);
	}
	return open(kept.path, flags, 0600);
}

/* The supervisors of a resource share the file.  The lock lets only one of them rename it. */
static void append(const char *text, size_t len)
{
	_cleanup_close_ int fd = open_file();
	struct stat own, named;

	if (fd < 0 || write(fd, text, len) != (ssize_t)len) {
		kept.dropped += len;
		return;
	}
	if (fstat(fd, &own) == 0 && own.st_size >= OUTPUT_FILE_BYTES && flock(fd, LOCK_EX) == 0 &&
	    stat(kept.path, &named) == 0 && named.st_ino == own.st_ino)
		(void)rename(kept.path, kept.previous);
}

static size_t put_stamp(char to[static STAMP_BYTES])
{
	uint64_t now_us = (uint64_t)clock_ns(CLOCK_REALTIME) / 1000;
	time_t now = (time_t)(now_us / 1000000);
	struct tm tm;
	size_t n = strftime(to, STAMP_BYTES, "%Y-%m-%dT%H:%M:%S", gmtime_r(&now, &tm));

	return n + (size_t)snprintf(to + n, STAMP_BYTES - n, ".%06uZ ", (unsigned)(now_us % 1000000));
}

static void write_lines(const char *data, size_t len)
{
	static char text[PIECE_BYTES * STAMP_BYTES];
	char stamp[STAMP_BYTES];
	size_t n = 0, stamp_len = put_stamp(stamp);

	for (size_t i = 0; i < len; i++) {
		if (!kept.in_line) {
			memcpy(text + n, stamp, stamp_len);
			n += stamp_len;
		}
		text[n++] = data[i];
		kept.in_line = data[i] != '\n';
	}
	append(text, n);
}

static void write_gap(void)
{
	size_t dropped = atomic_exchange(&kept.dropped, 0);
	char text[80];

	if (dropped)
		write_lines(text,
			    (size_t)snprintf(text, sizeof text, "%s[%zu bytes of output were dropped]\n",
					     kept.in_line ? "\n" : "", dropped));
}

static void *write_all(void *unused)
{
	char piece[PIECE_BYTES];
	ssize_t n;
	int backlog;

	while ((n = read(kept.pipe[0], piece, sizeof piece)) > 0) {
		write_lines(piece, (size_t)n);
		while (kept.is_adding)
			(void)sched_yield();
		if (kept.dropped && ioctl(kept.pipe[0], FIONREAD, &backlog) == 0 && backlog == 0)
			write_gap(); /* the dropped bytes came after the backlog */
	}
	write_gap();
	if (kept.in_line)
		write_lines("\n", 1);
	return NULL;
}

/* ---- the supervisor ---- */

void output_log_init(const char *of)
{
	const char *comma = strchr(of, ',');

	if (!comma || strchr(of, '/') ||
	    snprintf(kept.path, sizeof kept.path, "%s/%.*s/%s/" OUTPUT_FILE, path_state(PATH_RESOURCE_LOGS),
		     (int)(comma - of), of, comma + 1) >= PATH_MAX ||
	    snprintf(kept.previous, sizeof kept.previous, "%s" PREVIOUS_FILE, kept.path) >= PATH_MAX)
		*kept.path = '\0';
}

/* Only at the first output, because most processes have none. */
static bool start_thread(void)
{
	if (!*kept.path || pipe2(kept.pipe, O_CLOEXEC) < 0)
		return false;
	(void)fcntl(kept.pipe[1], F_SETFL, O_NONBLOCK);
	(void)fcntl(kept.pipe[1], F_SETPIPE_SZ, BACKLOG_BYTES); /* else the backlog is shorter */
	if (pthread_create(&kept.thread, NULL, write_all, NULL) == 0)
		return true;
	close(kept.pipe[0]);
	close(kept.pipe[1]);
	return false;
}

void output_log_add(const char *data, size_t len)
{
	kept.runs = kept.runs || start_thread();
	if (!kept.runs)
		return;
	kept.is_adding = true;
	kept.dropped += len - (size_t)MAX(write(kept.pipe[1], data, len), (ssize_t)0);
	kept.is_adding = false;
}

void output_log_finish(void)
{
	if (!kept.runs)
		return;
	close(kept.pipe[1]);
	(void)pthread_join(kept.thread, NULL);
}
