#include "storage/mount/watch.h"

#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <sys/socket.h>
#include <sys/sysmacros.h>
#include <sys/wait.h>

#include "base/buf.h"
#include "base/clock.h"
#include "base/scan.h"

#define LOOK_MS 1000

/* From the child to the parent, one datagram each. */
enum say { SAY_MOVES, SAY_REPORT, SAY_RESULT };
struct message { enum say say; int result; struct err err; };

void watch_say(int say, const char *text)
{
	struct message m = { .say = text ? SAY_REPORT : SAY_MOVES };

	text_printf(m.err.text, sizeof m.err.text, "%s", text ? text : "");
	(void)send(say, &m, sizeof m, MSG_NOSIGNAL);    /* fails if the parent has given up */
}

static void work_in_child(int say, int (*work)(void *data, int say, struct err *err), void *data)
{
	struct message m = { .say = SAY_RESULT };

	m.result = work(data, say, &m.err);
	(void)send(say, &m, sizeof m, MSG_NOSIGNAL);
	_exit(0);
}

/* The number of accesses that the disk has completed.  See Documentation/block/stat of the kernel. */
static uint64_t completed(dev_t disk)
{
	unsigned long long reads, writes;
	char text[256];

	scan_text(text, sizeof text, "/sys/dev/block/%u:%u/stat", major(disk), minor(disk));
	return sscanf(text, "%llu %*u %*u %*u %llu", &reads, &writes) == 2 ? reads + writes : 0;
}

/* 1: no result yet. */
static int receive(const struct watch *watch, int fd, int64_t *moved_ms, struct err *err)
{
	struct message m;
	ssize_t n = recv(fd, &m, sizeof m, 0);

	if (n != sizeof m)
		return err_set(err, -EIO, "the process that did the work has died");
	*moved_ms = monotonic_ms();
	if (m.say == SAY_REPORT && watch->report)
		watch->report(watch->ctx, m.err.text);
	if (m.say == SAY_RESULT && m.result < 0 && err)
		*err = m.err;
	return m.say == SAY_RESULT ? m.result : 1;
}

static int wait_for_result(const struct watch *watch, int fd, struct err *err)
{
	int64_t began_ms = monotonic_ms(), moved_ms = began_ms;
	uint64_t before = completed(watch->disk);

	for (;;) {
		struct pollfd p = { .fd = fd, .events = POLLIN };
		uint64_t now;
		int r = poll(&p, 1, LOOK_MS) > 0 ? receive(watch, fd, &moved_ms, err) : 1;

		if (r <= 0)
			return r;
		now = completed(watch->disk);
		if (now != before)
			moved_ms = monotonic_ms();
		before = now;
		if (watch->disk && monotonic_ms() - moved_ms >= watch->quiet_ms)
			return err_set(err, -ETIMEDOUT, "the disk has not answered for %lld s", (long long)watch->quiet_ms / 1000);
		if (monotonic_ms() - began_ms >= watch->limit_ms)
			return err_set(err, -ETIMEDOUT, "it takes longer than %lld s", (long long)watch->limit_ms / 1000);
	}
}

int watch_run(const struct watch *watch, int (*work)(void *data, int say, struct err *err), void *data, struct err *err)
{
	int pair[2], r;
	pid_t pid;

	if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, pair) < 0)
		return err_set(err, -errno, "cannot make a socket: %s", strerror(errno));
	pid = fork();
	if (pid == 0) {
		close(pair[0]);
		work_in_child(pair[1], work, data);
	}
	close(pair[1]);
	r = pid < 0 ? err_set(err, -errno, "cannot start a process: %s", strerror(errno)) : wait_for_result(watch, pair[0], err);
	close(pair[0]);
	if (pid > 0) {
		if (r == -ETIMEDOUT)
			(void)kill(pid, SIGKILL);
		(void)waitpid(pid, NULL, r == -ETIMEDOUT ? WNOHANG : 0);
	}
	return r;
}
