/* A new reaper finds its program in the memory of pmfd.  Later ones come as an order: one packet with the
 * descriptors attached.  A reaper ends when its socket is closed, so also with pmfd. */
#include "node/pmfd/reapers.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include "base/buf.h"
#include "base/reaper.h"

#define IDLE_MAX    128 /* as many methods as clusterd runs at a time */
#define IDLE_MS	    1000
#define STRINGS_MAX 256 /* a program with more or longer arguments and variables gets a new reaper */
#define TEXT_MAX    8192
#define LINK_FD	    3 /* the only descriptor of a reaper that waits */

enum { OUT_FD, REPORT_FD, CGROUP_FD, FD_COUNT };

struct order {
	struct spawn spawn; /* its pointers and descriptors are void in the reaper */
	size_t argc, envc;
	char text[TEXT_MAX]; /* the directory, the arguments and the variables; each ends with NUL */
};

union control {
	struct cmsghdr head;
	char bytes[CMSG_SPACE(FD_COUNT * sizeof(int))];
};

/* File scope: pmfd has one pool. */
static struct {
	struct run_reaper v[IDLE_MAX];
	size_t n, fewest; /* fewest: since the last tick; so many were not needed */
	uv_timer_t timer;
} idle;

/* ---- the reaper ---- */

static bool has_children(void)
{
	pid_t ended;

	do
		ended = waitpid(-1, NULL, WNOHANG);
	while (ended > 0);
	return ended == 0;
}

static char *take_strings(char *at, size_t n, char **ret)
{
	for (size_t i = 0; i < n; i++, at += strlen(at) + 1)
		ret[i] = at;
	ret[n] = NULL;
	return at;
}

/* NULL: pmfd needs this reaper no more. */
static const struct spawn *await_order(void)
{
	static struct order order;
	static char *argv[STRINGS_MAX + 1], *envp[STRINGS_MAX + 1];
	int fds[FD_COUNT] = { -1, -1, -1 };
	union control control;
	struct msghdr message = { .msg_iov = &(struct iovec){ &order, sizeof order },
				  .msg_iovlen = 1,
				  .msg_control = &control,
				  .msg_controllen = sizeof control };

	if (recvmsg(LINK_FD, &message, MSG_CMSG_CLOEXEC) <= 0 || !CMSG_FIRSTHDR(&message) ||
	    message.msg_flags & MSG_CTRUNC)
		return NULL;
	memcpy(fds, CMSG_DATA(&control.head), control.head.cmsg_len - CMSG_LEN(0));
	order.spawn.out_fd = fds[OUT_FD];
	order.spawn.report_fd = fds[REPORT_FD];
	order.spawn.cgroup_fd = fds[CGROUP_FD];
	order.spawn.cwd = order.text;
	order.spawn.argv = argv;
	order.spawn.envp = envp;
	take_strings(take_strings(order.text + strlen(order.text) + 1, order.argc, argv), order.envc, envp);
	return &order.spawn;
}

/* 0 to 2 get harmless descriptors: those of an order must not land there. */
static void keep_only(int link)
{
	int null;

	(void)dup2(link, LINK_FD);
	null = open("/dev/null", O_RDWR);
	for (int fd = 0; fd < LINK_FD; fd++)
		(void)dup2(null, fd);
}

/* pmfd blocks REAPER_KILL, so that it cannot arrive too early. */
[[noreturn]] static void reaper_main(const struct spawn *spawn, int link)
{
	reaper_begin("pmf-run", NULL);
	for (bool is_first = true; spawn; spawn = await_order(), is_first = false) {
		struct run_end end = { .program = spawn_child(spawn, NULL) };

		if (is_first)
			keep_only(link);
		(void)syscall(SYS_close_range, LINK_FD + 1u, ~0u, 0); /* so that pmfd sees the pipes end */
		if (end.program > 0)
			end.status = reaper_await(end.program);
		end.is_idle = !has_children();
		(void)send(LINK_FD, &end, sizeof end, MSG_NOSIGNAL); /* fails if pmfd is gone */
		if (!end.is_idle)
			break;
	}
	reaper_await_all();
	_exit(0);
}

/* ---- pmfd ---- */

static size_t add_strings(struct buf *text, char *const *strings)
{
	size_t n = 0;

	for (; strings[n]; n++)
		buf_add(text, strings[n], strlen(strings[n]) + 1);
	return n;
}

/* The size of the packet; 0: the program does not fit. */
static size_t write_order(const struct spawn *spawn, struct order *order)
{
	_cleanup_(buf_done) struct buf text = { 0 };

	buf_add(&text, spawn->cwd ?: "/", strlen(spawn->cwd ?: "/") + 1);
	order->spawn = *spawn;
	order->argc = add_strings(&text, spawn->argv);
	order->envc = add_strings(&text, spawn->envp);
	if (order->argc > STRINGS_MAX || order->envc > STRINGS_MAX || text.len > TEXT_MAX)
		return 0;
	memcpy(order->text, text.s, text.len);
	return offsetof(struct order, text) + text.len;
}

static bool give_to_idle(const struct spawn *spawn, struct run_reaper *ret)
{
	const int fds[FD_COUNT] = { spawn->out_fd, spawn->report_fd, spawn->cgroup_fd };
	size_t fd_bytes = (spawn->cgroup_fd < 0 ? CGROUP_FD : FD_COUNT) * sizeof(int);
	union control control = {
		.head = { .cmsg_len = CMSG_LEN(fd_bytes), .cmsg_level = SOL_SOCKET, .cmsg_type = SCM_RIGHTS }
	};
	struct order order;
	struct iovec packet = { &order, idle.n ? write_order(spawn, &order) : 0 };
	const struct msghdr message = { .msg_iov = &packet,
					.msg_iovlen = 1,
					.msg_control = &control,
					.msg_controllen = CMSG_SPACE(fd_bytes) };

	memcpy(CMSG_DATA(&control.head), fds, fd_bytes);
	while (packet.iov_len && idle.n) {
		*ret = idle.v[--idle.n];
		idle.fewest = MIN(idle.fewest, idle.n);
		if (sendmsg(ret->fd, &message, MSG_NOSIGNAL) > 0)
			return true;
		close(ret->fd); /* this reaper was killed */
	}
	return false;
}

int reapers_start(const struct spawn *spawn, struct run_reaper *ret)
{
	int fds[2];
	pid_t pid;

	assert(!spawn->caller && !spawn->keep_groups);
	if (give_to_idle(spawn, ret))
		return 0;
	*ret = (struct run_reaper){ .fd = -1 };
	if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, fds) < 0)
		return -errno;
	pid = spawn_fork(-1, NULL);
	if (pid == 0)
		reaper_main(spawn, fds[1]);
	close(fds[1]);
	(void)fcntl(fds[0], F_SETFL, O_NONBLOCK); /* cannot fail */
	*ret = (struct run_reaper){ pid, fds[0] };
	return MIN(pid, 0);
}

static void end_unneeded(uv_timer_t *timer)
{
	for (; idle.fewest; idle.fewest--)
		close(idle.v[--idle.n].fd);
	idle.fewest = idle.n;
	if (!idle.n)
		(void)uv_timer_stop(timer);
}

/* These calls of libuv cannot fail. */
void reapers_keep(uv_loop_t *loop, struct run_reaper reaper)
{
	if (idle.n == IDLE_MAX) {
		close(reaper.fd);
		return;
	}
	idle.v[idle.n++] = reaper;
	if (!idle.timer.loop) {
		(void)uv_timer_init(loop, &idle.timer);
		uv_unref((uv_handle_t *)&idle.timer);
	}
	if (!uv_is_active((uv_handle_t *)&idle.timer))
		(void)uv_timer_start(&idle.timer, end_unneeded, IDLE_MS, IDLE_MS);
}
