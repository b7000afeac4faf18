/* Without a level, the tag is alive while the supervisor has any descendant.  Orphans become children of the supervisor, so waitpid() returns
 * ECHILD exactly when the last one is gone, and SIGCHLD reports each death.
 *
 * With a level N, the tag is alive while a process of fork depth <= N is alive (the command has depth 0).  The depth of a process is the depth
 * of its parent plus one.  The supervisor finds new processes by walking /proc: after a start, when a known process of depth <= N dies
 * (each is watched through a pidfd), at SIGCHLD, before a signal, a few times soon after a start, when commands fork most, and then each second
 * while the command lives.  Signals go only to the monitored processes: a deeper one may be a server that a fault monitor has restarted.
 * Limits: the depth of an orphan that no walk has seen with its parent is an estimate (orphan_depth()).  It may be too low, so the process is
 * monitored although it need not be.  Depth 0 has no such limits.
 * (The process connector of the kernel reports every fork, but it works only in the initial pid namespace.) */
#include "node/pmfd/super.h"

#include <errno.h>
#include <fcntl.h>
#include <grp.h>
#include <poll.h>
#include <pwd.h>
#include <signal.h>
#include <stdio.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/timerfd.h>
#include <sys/un.h>
#include <sys/wait.h>

#include "base/macros.h"
#include "base/paths.h"
#include "base/portable.h"
#include "base/scan.h"
#include "node/pmfd/freeze.h"
#include "node/pmfd/output_log.h"

#define KNOWN_MAX   1024                /* processes whose depth is remembered; further ones count as too deep */
#define ROUNDS_MAX  8                   /* walks for one signal, if the processes keep forking */
#define GROUPS_MAX  1024
#define WATCHED_MAX 256                 /* pidfds */
#define ALONE_MAX_MS (600 * 1000)       /* time that a supervisor without processes waits for a new pmfd */
#define OUTPUT_S    1                   /* new output is reported after this time, so a talkative program costs pmfd little */
#define PIECES_MAX  4                   /* pieces of output that are read after the last process has died */

enum { FD_CTL = 3, FD_GROUP, FD_OUT, FD_LISTEN, FD_FREE };

static const int look_again_ms[] = { 1, 2, 5, 10, 20, 50, 100, 200, 500, 1000 };

struct known {
	pid_t              pid;
	unsigned long long start;
	int                depth;
	int                pidfd;       /* -1: not watched */
	bool               signalled;   /* it has got the signal that is being sent */
};

struct super {
	struct super_spec spec;
	struct pollfd     fds[5 + WATCHED_MAX];         /* orders, SIGCHLD, connection of the next pmfd, output, its timer, watched processes */
	enum { WITH_PMFD, ALONE, DISMISSED } mode;      /* DISMISSED: the tag is gone */
	pid_t             command, action;              /* 0: not running */
	int               status, action_status;        /* of the command; of the last action */
	bool              running;                      /* the command is monitored, and SUPER_DIED was not sent yet */
	bool              killing;                      /* also kill processes that appear later */
	bool              killing_monitored;            /* the same, but only down to the level */
	bool              group_spoilt;                 /* see group_renew() */
	unsigned          groups;                       /* number of cgroups that group_renew() has made */
	size_t            looks;                        /* index into look_again_ms */
	struct known      known[KNOWN_MAX];
	size_t            known_n;
	char              said[SUPER_SAID_MAX - 1];     /* the last output of the processes */
	size_t            said_n;
};

static void report_event(const struct super *s, const struct super_event *event)
{
	(void)!send(FD_CTL, event, sizeof *event, MSG_NOSIGNAL);        /* fails if pmfd is gone; the next one gets SUPER_STATE */
}

/* ---- output ---- */

/* A program that writes must not block for long, and must not get SIGPIPE.  So one pipe exists as long as the tag, and the supervisor keeps
 * both ends open. */
static int open_output(struct super *s)
{
	int fds[2];

	if (s->spec.out_fd >= 0 || s->spec.journal || pipe2(fds, O_CLOEXEC) < 0)
		return -1;
	(void)fcntl(fds[0], F_SETFL, O_NONBLOCK);
	s->spec.out_fd = fds[1];
	return fds[0];
}

/* Reads only one piece, so that a program that writes without end does not delay orders.  False: there is no more data. */
static bool read_output(struct super *s)
{
	static char chunk[1 << 16];             /* the size of a pipe */
	ssize_t n = s->fds[3].fd < 0 ? 0 : read(s->fds[3].fd, chunk, sizeof chunk);
	size_t new, old;

	if (n <= 0)
		return false;
	output_log_add(chunk, (size_t)n);
	new = MIN((size_t)n, sizeof s->said);
	old = MIN(s->said_n, sizeof s->said - new);
	memmove(s->said, s->said + s->said_n - old, old);
	memcpy(s->said + old, chunk + n - new, new);
	s->said_n = old + new;
	return true;
}

static void report_with_output(struct super *s, struct super_event *event)
{
	for (int pieces = 0; pieces < PIECES_MAX && read_output(s); pieces++)
		;
	memcpy(event->said, s->said, s->said_n);
	report_event(s, event);
}

/* The timer exists only while there is output to report.  If it cannot be made, the next output tries again. */
static void plan_output_report(struct super *s)
{
	if (s->fds[4].fd >= 0)
		return;
	s->fds[4].fd = timerfd_create(CLOCK_MONOTONIC, TFD_CLOEXEC);
	(void)timerfd_settime(s->fds[4].fd, 0, &(struct itimerspec) { .it_value.tv_sec = OUTPUT_S }, NULL);
}

static void report_output(struct super *s)
{
	close(TAKE_FD(s->fds[4].fd));
	if (s->mode == WITH_PMFD && s->running && s->said_n)
		report_with_output(s, &(struct super_event) { .type = SUPER_OUTPUT });
}

/* ---- the processes of the tag ---- */

static struct known *known_find(struct super *s, pid_t pid)
{
	for (size_t i = 0; i < s->known_n; i++)
		if (s->known[i].pid == pid)
			return &s->known[i];
	return NULL;
}

static void known_add(struct super *s, pid_t pid, unsigned long long start, int depth)
{
	struct known *k;

	if (s->known_n == KNOWN_MAX)
		return;
	k = &s->known[s->known_n++];
	*k = (struct known) { .pid = pid, .start = start, .depth = depth, .pidfd = -1 };
	if (depth <= s->spec.level)
		k->pidfd = pidfd_open(pid, 0);        /* fails if the process is gone; the next walk notices that */
}

static bool known_is_alive(const struct known *k)
{
	struct process_stat st;

	return scan_process(k->pid, &st) && st.start == k->start && st.state != 'Z';
}

/* Removes dead processes from the list.  Returns the lowest depth among them, or -1. */
static int known_sweep(struct super *s)
{
	int least = -1;

	for (size_t i = 0; i < s->known_n;) {
		struct known *k = &s->known[i];

		if (known_is_alive(k)) {
			i++;
			continue;
		}
		if (least < 0 || k->depth < least)
			least = k->depth;
		if (k->pidfd >= 0)
			close(k->pidfd);
		*k = s->known[--s->known_n];
	}
	return least;
}

/* The parent is taken to be the highest known process that has just died: before this walk (gone, from known_sweep()), or during it.  If none
 * has died, the parent was never seen.  So it was not the command, and had a depth of at least 1. */
static int orphan_depth(const struct super *s, int gone)
{
	for (size_t i = 0; i < s->known_n; i++)
		if (s->known[i].depth < (gone < 0 ? 1 : gone) && !known_is_alive(&s->known[i]))
			gone = s->known[i].depth;
	return gone < 0 ? 2 : gone + 1;
}

static void look_at_tree(struct super *s)
{
	static pid_t pids[KNOWN_MAX];
	int gone = known_sweep(s);
	size_t n = descendants_list(getpid(), pids, ARRAY_SIZE(pids));

	for (size_t i = 0; i < n; i++) {        /* parents come before their children */
		struct process_stat st;
		struct known *up;

		if (known_find(s, pids[i]) || !scan_process(pids[i], &st) || st.state == 'Z')
			continue;
		up = known_find(s, st.parent);
		known_add(s, pids[i], st.start, up ? up->depth + 1 : orphan_depth(s, gone));
	}
}

/* False: all monitored processes have got the signal before. */
static bool signal_known(struct super *s, int sig)
{
	bool any = false;

	for (size_t i = 0; i < s->known_n; i++) {
		struct known *k = &s->known[i];

		if (k->depth > s->spec.level || k->signalled)
			continue;
		(void)kill(k->pid, sig);        /* may have ended */
		any = k->signalled = true;
	}
	return any;
}

/* For a tag with a level.  The level does not apply to its action. */
static void signal_monitored(struct super *s, int sig)
{
	s->killing_monitored |= sig == SIGKILL;
	if (s->action) {
		static pid_t pids[KNOWN_MAX];
		size_t n = descendants_list(s->action, pids, ARRAY_SIZE(pids));

		(void)kill(s->action, sig);
		for (size_t i = 0; i < n; i++)
			(void)kill(pids[i], sig);       /* may have ended */
	} else if (s->spec.level == 0 && s->command) {
		(void)kill(s->command, sig);
	} else if (s->spec.level > 0 && s->running) {
		struct freeze freeze = freeze_begin(s->spec.tree.fd, sig);

		for (size_t i = 0; i < s->known_n; i++)
			s->known[i].signalled = false;
		for (int round = 0; round < ROUNDS_MAX; round++) {
			look_at_tree(s);
			if (!signal_known(s, sig))
				break;
		}
		freeze_end(&freeze);
	}
}

static bool level_alive(struct super *s)
{
	if (s->spec.level == 0)
		return s->command != 0;
	look_at_tree(s);
	if (s->killing_monitored)
		(void)signal_known(s, SIGKILL);
	for (size_t i = 0; i < s->known_n; i++)
		if (s->known[i].depth <= s->spec.level)
			return true;
	return false;
}

static bool tree_alive(struct super *s, bool children)
{
	return s->spec.level == SUPER_ALL_LEVELS ? children : level_alive(s);
}

static void check_tree(struct super *s, bool children)
{
	if (!s->running || tree_alive(s, children))
		return;
	s->running = false;
	report_with_output(s, &(struct super_event) { .type = SUPER_DIED, .status = s->status });
}

/* Returns whether any child is left. */
static bool reap(struct super *s)
{
	int status;
	pid_t pid;

	while ((pid = waitpid(-1, &status, WNOHANG)) > 0) {
		if (pid == s->command) {
			s->command = 0;
			s->status = status;
		} else if (pid == s->action) {
			s->action = 0;
			s->action_status = status;
			report_event(s, &(struct super_event) { .type = SUPER_ACTION_DONE, .status = status });
		}
	}
	if (pid == 0 && s->killing)
		kill_children();                /* orphans have become our children */
	else
		s->killing = false;
	return pid == 0;
}

/* Replaces the cgroup for new processes by a new one inside the tag's cgroup.
 *
 * Reason: since 6.14, and in stable kernels with the same fix, the kernel compares the kill counters of the parent's cgroup and of the new one
 * at fork.  After cgroup.kill was used on a cgroup, every child that is cloned into it gets SIGKILL at once.  Moving a process in after
 * the fork works, but costs 10 to 20 ms.  A new cgroup costs almost nothing.  All processes in the old one are dead. */
static bool group_renew(struct super *s)
{
	char name[16];
	int fd;

	if (s->spec.tree.fd != FD_GROUP) {
		close(s->spec.tree.fd);
		(void)snprintf(name, sizeof name, "r%u", s->groups);
		(void)unlinkat(FD_GROUP, name, AT_REMOVEDIR);   /* if it is still busy, it is removed with the tag */
		s->spec.tree.fd = FD_GROUP;
	}
	(void)snprintf(name, sizeof name, "r%u", ++s->groups);
	if (mkdirat(FD_GROUP, name, 0755) < 0)
		return false;
	fd = openat(FD_GROUP, name, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (fd < 0)
		return false;
	s->spec.tree.fd = fd;
	s->group_spoilt = false;
	return true;
}

/* Opens a stream to the journal under the name of the tag.  -1: the journal does not listen; we do not wait for it. */
static int journal_open(const char *tag)
{
	_cleanup_close_ int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	_cleanup_free_ char *head = xasprintf("%s\n\n6\n1\n0\n0\n0\n", tag);     /* no unit, level info, <N> prefixes set the level, no forwarding */
	struct sockaddr_un a = { .sun_family = AF_UNIX };

	if (snprintf(a.sun_path, sizeof a.sun_path, "%s", path_state(PATH_JOURNAL_STDOUT)) >= (int)sizeof a.sun_path)
		return -1;
	if (fd < 0 || connect(fd, (struct sockaddr *)&a, sizeof a) < 0 || write(fd, head, strlen(head)) != (ssize_t)strlen(head))
		return -1;
	(void)shutdown(fd, SHUT_RD);
	(void)fcntl(fd, F_SETFL, 0);            /* programs expect it to block */
	return TAKE_FD(fd);
}

/* Waits until the program runs or has failed to start.  If it runs, the close-on-exec pipe is closed without data. */
static pid_t start_program(struct super *s, char *const *argv, struct spawn_failure *failure)
{
	struct spawn spawn = {
		.argv = argv, .envp = s->spec.envp, .cwd = s->spec.cwd, .umask = s->spec.umask,
		.set_ids = s->spec.set_ids, .uid = s->spec.uid, .gid = s->spec.gid, .keep_groups = true,
		.caller = s->spec.caller, .out_fd = s->spec.out_fd,
	};
	int fds[2];
	ssize_t n;
	pid_t pid;

	*failure = (struct spawn_failure) { .step = -1, .error = EAGAIN };
	if ((s->group_spoilt && !group_renew(s)) || pipe2(fds, O_CLOEXEC) < 0)
		return -1;
	spawn.cgroup_fd = s->spec.tree.fd;
	spawn.report_fd = fds[1];
	if (s->spec.journal)
		spawn.out_fd = journal_open(s->spec.tag);
	pid = spawn_child(&spawn, NULL);
	close(fds[1]);
	if (s->spec.journal && spawn.out_fd >= 0)
		close(spawn.out_fd);
	if (pid < 0) {
		failure->error = -pid;
		close(fds[0]);
		return -1;
	}
	while ((n = read(fds[0], failure, sizeof *failure)) < 0 && errno == EINTR)
		;
	close(fds[0]);
	if (n == 0)
		return pid;
	(void)waitpid(pid, NULL, 0);
	return -1;
}

static void start_command(struct super *s)
{
	struct spawn_failure failure;
	struct process_stat st;
	pid_t pid;

	s->killing = s->killing_monitored = false;
	s->said_n = 0;
	pid = start_program(s, s->spec.argv, &failure);
	if (pid < 0) {
		report_event(s, &(struct super_event) { .type = SUPER_FAILED, .step = failure.step, .error = failure.error });
		return;
	}
	s->command = pid;
	s->running = true;
	s->looks = 0;
	if (s->spec.level > 0 && scan_process(pid, &st))
		known_add(s, pid, st.start, 0);
	report_event(s, &(struct super_event) { .type = SUPER_STARTED, .pid = pid });
}

/* The action may have several words.  The arguments "failed" and the tag are appended. */
static void start_action(struct super *s)
{
	static char words[4096], failed[] = "failed", *argv[128], *save;
	struct spawn_failure failure;
	size_t n = 0;

	(void)snprintf(words, sizeof words, "%s", s->spec.action);
	for (char *w = strtok_r(words, " \t\n", &save); w && n < ARRAY_SIZE(argv) - 3; w = strtok_r(NULL, " \t\n", &save))
		argv[n++] = w;
	argv[n++] = failed;
	argv[n++] = (char *)(uintptr_t)s->spec.tag;
	argv[n] = NULL;
	s->killing = false;
	s->action = start_program(s, argv, &failure);
	if (s->action > 0)
		return;
	s->action = 0;
	report_event(s, &(struct super_event) { .type = SUPER_ACTION_DONE, .status = 127 << 8 });
}

/* Carries out an order of pmfd.  If pmfd has gone, waits for the next one. */
static void obey(struct super *s)
{
	struct super_order order;
	ssize_t n = recv(FD_CTL, &order, sizeof order, MSG_DONTWAIT);

	if (n < 0 && (errno == EINTR || errno == EAGAIN))
		return;
	if (n != sizeof order) {
		s->mode = ALONE;
		s->fds[0].fd = -1;
		return;
	}
	switch (order.type) {
	case SUPER_START:
		start_command(s);
		break;
	case SUPER_ACTION:
		start_action(s);
		break;
	case SUPER_SIGNAL:
		if (s->spec.level != SUPER_ALL_LEVELS) {
			signal_monitored(s, order.signal);
			break;
		}
		s->killing = order.signal == SIGKILL;
		s->group_spoilt |= s->killing && s->spec.tree.fd >= 0;
		if (s->killing && s->spec.tree.fd < 0)
			kill_children();        /* reap() continues this; a walk through /proc is too slow for processes that keep forking */
		else
			tree_signal(&s->spec.tree, getpid(), order.signal);
		break;
	case SUPER_GOODBYE:
		s->mode = DISMISSED;
		s->fds[0].fd = -1;
		break;
	case SUPER_ORDER_COUNT:
		break;
	}
}

/* Accepts the connection of the next pmfd.  Only root can reach the socket. */
static void welcome(struct super *s)
{
	int fd = accept4(FD_LISTEN, NULL, NULL, SOCK_CLOEXEC);

	if (fd < 0)
		return;
	if (s->mode == ALONE) {
		(void)dup3(fd, FD_CTL, O_CLOEXEC);
		s->fds[0].fd = FD_CTL;
		s->mode = WITH_PMFD;
		report_with_output(s, &(struct super_event) { .type = SUPER_STATE, .pid = s->command, .status = s->status, .running = s->running,
						  .acting = s->action != 0, .action_status = s->action_status });
	}
	close(fd);
}

static int next_look_ms(struct super *s, bool children)
{
	if (s->mode == ALONE && !children)
		return ALONE_MAX_MS;
	if (s->spec.level < 1 || !s->running)
		return -1;
	if (s->looks == ARRAY_SIZE(look_again_ms))      /* an orphan that is first seen at the death of the command would count as its child */
		return s->command ? look_again_ms[s->looks - 1] : -1;
	return look_again_ms[s->looks++];
}

static nfds_t fill_fds(struct super *s)
{
	nfds_t n = 5;

	for (size_t i = 0; i < s->known_n && n < ARRAY_SIZE(s->fds); i++)
		if (s->known[i].pidfd >= 0)
			s->fds[n++] = (struct pollfd) { .fd = s->known[i].pidfd, .events = POLLIN };
	return n;
}

/* Sets the supplementary groups that the user has after a login.  A slow name service delays only this tag. */
static void take_groups(const struct super_spec *spec)
{
	struct passwd *user = spec->set_ids && spec->uid != 0 ? getpwuid(spec->uid) : NULL;
	gid_t groups[GROUPS_MAX] = { spec->gid };
	int n = GROUPS_MAX;

	if (!spec->set_ids || spec->uid == 0)
		return;
	if (!user || getgrouplist(user->pw_name, spec->gid, groups, &n) < 0)
		n = 1;
	(void)syscall(SYS_setgroups, (size_t)n, groups);        /* system call as in spawn.c; cannot fail, because we are root */
}

static void place_fd(int *fd, int where)
{
	if (*fd >= 0)
		*fd = dup3(*fd, where, O_CLOEXEC);
	else
		close(where);
}

static int move_high(int fd)
{
	return fd < 0 ? -1 : fcntl(fd, F_DUPFD_CLOEXEC, 64);
}

[[noreturn]] static void super_main(const struct super_spec *spec, int ctl)
{
	static struct super s;
	sigset_t chld;
	int null = open("/dev/null", O_RDWR | O_CLOEXEC);
	bool children = false;
	char name[16];

	s.spec = *spec;
	null = move_high(null);
	ctl = move_high(ctl);
	s.spec.tree.fd = move_high(spec->tree.fd);
	s.spec.out_fd = move_high(spec->out_fd);
	s.spec.listen_fd = move_high(spec->listen_fd);
	place_fd(&ctl, FD_CTL);
	place_fd(&s.spec.tree.fd, FD_GROUP);
	place_fd(&s.spec.out_fd, FD_OUT);
	place_fd(&s.spec.listen_fd, FD_LISTEN);
	for (int fd = 0; fd < 3; fd++)
		(void)dup2(null, fd);
	(void)syscall(SYS_close_range, (unsigned)FD_FREE, ~0u, 0);      /* closes above all pmfd's connection to failfastd */
	spawn_reset_signals();
	sigemptyset(&chld);
	sigaddset(&chld, SIGCHLD);
	sigaddset(&chld, REAPER_KILL);
	(void)sigprocmask(SIG_BLOCK, &chld, NULL);
	(void)setsid();
	(void)prctl(PR_SET_CHILD_SUBREAPER, 1);
	(void)snprintf(name, sizeof name, "pmf:%s", spec->tag);
	(void)prctl(PR_SET_NAME, name);
	take_groups(spec);
	if (spec->output_of)
		output_log_init(spec->output_of);
	s.fds[0] = (struct pollfd) { .fd = FD_CTL, .events = POLLIN };
	s.fds[1] = (struct pollfd) { .fd = signalfd(-1, &chld, SFD_CLOEXEC | SFD_NONBLOCK), .events = POLLIN };
	s.fds[2] = (struct pollfd) { .fd = FD_LISTEN, .events = POLLIN };
	s.fds[3] = (struct pollfd) { .fd = open_output(&s), .events = POLLIN };
	s.fds[4] = (struct pollfd) { .fd = -1, .events = POLLIN };
	while (s.mode != DISMISSED || children) {
		struct signalfd_siginfo info;
		nfds_t n = fill_fds(&s);
		int r = poll(s.fds, n, next_look_ms(&s, children));

		if (r < 0 && errno != EINTR)
			_exit(1);
		if (r == 0 && s.mode == ALONE && !children)
			break;
		if (r > 0 && s.fds[0].revents)
			obey(&s);
		if (r > 0 && s.fds[2].revents)
			welcome(&s);
		if (r > 0 && s.fds[3].revents && read_output(&s))
			plan_output_report(&s);
		if (r > 0 && s.fds[4].revents)
			report_output(&s);
		while (read(s.fds[1].fd, &info, sizeof info) == sizeof info)
			s.killing |= info.ssi_signo == REAPER_KILL && s.mode == DISMISSED;
		children = reap(&s);
		check_tree(&s, children);
	}
	for (int pieces = 0; pieces < PIECES_MAX && read_output(&s); pieces++)
		;
	output_log_finish();
	_exit(0);
}

pid_t super_fork(const struct super_spec *spec, int *ret_ctl_fd, int *ret_pidfd)
{
	int pair[2];
	pid_t pid;

	if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, pair) < 0)
		return -errno;
	pid = spawn_fork(-1, ret_pidfd);
	if (pid == 0)
		super_main(spec, pair[1]);
	close(pair[1]);
	if (pid < 0) {
		close(pair[0]);
		return pid;
	}
	(void)fcntl(pair[0], F_SETFL, O_NONBLOCK);      /* cannot fail on a new socket */
	*ret_ctl_fd = pair[0];
	return pid;
}
