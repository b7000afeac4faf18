/* Is preloaded into corosync, so that its main loop never waits for the system disk.
 *
 * At each new ring corosync writes the number of the ring to STATE_DIR/ringid_N, by creat(), write() and
 * close(), and exits if that fails.  It reads the file only at its start, and goes on with a higher number.
 * So any number will do that is not below the last one used.  Here creat() returns a pipe instead.  A thread
 * reads the numbers, and keeps the file well ahead of them.  A corosync without this library can use it. */
#undef _FILE_OFFSET_BITS /* it would rename creat() */
#undef _TIME_BITS
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdint.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/resident.h"

#define RESERVE	    65536 /* a ring takes 4 numbers */
#define RETRY_MS    10000
#define LOG_BYTES   (1 << 20)
#define STACK_BYTES (128 << 10) /* corosync locks it in memory */

static struct {
	int file, pipe[2];
	uint64_t reserved;
	bool runs;
} ring;

static bool reserve_after(uint64_t number)
{
	number += RESERVE;
	if (pwrite(ring.file, &number, sizeof number, 0) != sizeof number || fdatasync(ring.file) < 0)
		return false;
	ring.reserved = number;
	return true;
}

/* Returns the last number in the pipe, or `last` if it is empty. */
static uint64_t drain(uint64_t last)
{
	for (uint64_t number; read(ring.pipe[0], &number, sizeof number) == sizeof number;)
		last = number;
	return last;
}

/* The number also jumps, to the reserve of a node that has booted. */
static void *keep_ahead(void *unused)
{
	struct pollfd news = { .fd = ring.pipe[0], .events = POLLIN };

	for (uint64_t number = 0;;) {
		bool is_ahead = number + RESERVE / 2 <= ring.reserved || reserve_after(number);

		(void)poll(&news, 1, is_ahead ? -1 : RETRY_MS);
		number = drain(number);
	}
	return NULL;
}

static bool start_thread(void)
{
	pthread_attr_t attr;
	pthread_t thread;
	sigset_t all, old;
	int r;

	sigfillset(&all);
	pthread_sigmask(SIG_SETMASK, &all, &old);
	pthread_attr_init(&attr);
	pthread_attr_setstacksize(&attr, STACK_BYTES);
	r = pthread_create(&thread, &attr, keep_ahead, NULL);
	pthread_attr_destroy(&attr);
	pthread_sigmask(SIG_SETMASK, &old, NULL);
	return r == 0;
}

/* Waits for the disk, but corosync is in no ring yet. */
static bool take_over(const char *path)
{
	uint64_t last = 0;

	ring.file = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
	if (ring.file < 0)
		return false;
	if (pread(ring.file, &last, sizeof last, 0) != sizeof last)
		last = 0;
	(void)reserve_after(last); /* else the thread tries again */
	if (pipe2(ring.pipe, O_CLOEXEC | O_NONBLOCK) == 0) {
		if (start_thread())
			return true;
		close(ring.pipe[0]);
		close(ring.pipe[1]);
	}
	close(ring.file);
	return false;
}

int creat(const char *path, mode_t mode)
{
	bool is_ring_file = strstr(path, "/ringid_");

	if (is_ring_file && !ring.runs)
		ring.runs = take_over(path);
	if (!is_ring_file || !ring.runs)
		return open(path, O_WRONLY | O_CREAT | O_TRUNC | O_LARGEFILE, mode);
	(void)drain(0); /* the pipe must not fill up while the thread waits for the disk */
	return fcntl(ring.pipe[1], F_DUPFD_CLOEXEC, 0);
}

int creat64(const char *path, mode_t mode)
{
	return creat(path, mode);
}

/* The main loop writes the log, too.  Lines are lost when the reader of that socket or pipe stands still. */
static void unblock_log(void)
{
	struct stat st;

	if (fstat(STDERR_FILENO, &st) < 0 || !(S_ISSOCK(st.st_mode) || S_ISFIFO(st.st_mode)))
		return;
	(void)fcntl(STDERR_FILENO, F_SETPIPE_SZ, LOG_BYTES); /* fails for a socket */
	(void)fcntl(STDERR_FILENO, F_SETFL, fcntl(STDERR_FILENO, F_GETFL) | O_NONBLOCK);
}

__attribute__((constructor)) static void prepare(void)
{
	if (strcmp(program_invocation_short_name, "corosync") != 0)
		return;
	unblock_log();
	(void)stay_resident(); /* corosync does that only if it may raise its limits; not in a container */
}
