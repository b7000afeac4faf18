/* Functions for a running node: run a command, start a daemon, send a signal to all processes, cut the power. */
#include <errno.h>
#include <fcntl.h>
#include <linux/netlink.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/macros.h"
#include "base/portable.h"
#include "labnode.h"

#define NODE_NAMESPACES	  (CLONE_NEWNS | CLONE_NEWNET | CLONE_NEWUTS | CLONE_NEWIPC)
#define EXIT_NOT_FOUND	  127
#define EXIT_NOT_RUNNABLE 126

struct target {
	int pidfd;
	int cgroup; /* -1: none */
	int namespaces;
};

/* After this call, children of the caller belong to the pid namespace of the node.  The caller itself stays outside. */
static struct target target_open(const char *pid, const char *cgroup)
{
	struct target target = {.pidfd = pidfd_open(parse_pid(pid), 0), .namespaces = NODE_NAMESPACES};

	if (target.pidfd < 0 || setns(target.pidfd, CLONE_NEWPID) < 0)
		die_errno("the node is not up; clusterlab boot");
	target.cgroup = cgroup_open(cgroup);
	if (target.cgroup >= 0)
		target.namespaces |= CLONE_NEWCGROUP;
	return target;
}

/* The environment of commands in the node.  From the caller's environment it takes only TERM, PS1 and LAB*. */
static char **node_environment(char **outside)
{
	static const char *const fixed[] = {
		"PATH=/usr/cluster/bin:/usr/cluster/lib/sc:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/"
		"bin:"
		"/run/lab",
		"HOME=/root",
		"USER=root",
		"LOGNAME=root",
		"LANG=C.UTF-8",
	};
	size_t n = 0, count = 0;
	char **env;

	while (outside[count])
		count++;
	env = calloc(count + ARRAY_SIZE(fixed) + 1, sizeof *env);
	if (!env)
		die_errno("environment");
	for (size_t i = 0; i < ARRAY_SIZE(fixed); i++)
		env[n++] = (char *)fixed[i];
	for (size_t i = 0; i < count; i++)
		if (strncmp(outside[i], "LAB", 3) == 0 || strncmp(outside[i], "TERM=", 5) == 0 ||
		    strncmp(outside[i], "PS1=", 4) == 0)
			env[n++] = outside[i];
	return env;
}

static void target_enter(const struct target *target)
{
	cgroup_join(target->cgroup);
	if (setns(target->pidfd, target->namespaces) < 0 || chdir("/") < 0)
		die_errno("cannot enter the node");
	environ = node_environment(environ);
}

[[noreturn]] static void run(char **cmd)
{
	execvp(cmd[0], cmd);
	int code = errno == ENOENT ? EXIT_NOT_FOUND : EXIT_NOT_RUNNABLE;
	fprintf(stderr, "clusterlab: %s: %s\n", cmd[0], strerror(errno));
	_exit(code);
}

static void reap(pid_t child, int *ret_status)
{
	while (waitpid(child, ret_status, 0) < 0 && errno == EINTR)
		;
}

/* Forks a process that is a child of the node's pid 1.  Returns true in the new process, with its pid in the node, and false in the caller.
* The process between them ends at once, and pid 1 of the namespace adopts the orphan.  A process with a parent outside would prevent the
* end of a dying node until that parent, or pid 1 of the host, reaps it. */
static bool fork_adopted(pid_t *ret_pid)
{
	pid_t middle = fork();

	if (middle < 0)
		die_errno("fork; is the node dying?");
	if (middle > 0) {
		int status = 0;
		reap(middle, &status);
		if (!WIFEXITED(status) || WEXITSTATUS(status) != 0)
			die("the node died");
		return false;
	}
	*ret_pid = fork();
	if (*ret_pid < 0)
		die_errno("fork; is the node dying?");
	if (*ret_pid > 0)
		_exit(0);
	*ret_pid = getpid();
	return true;
}

/* ---- exec: the caller outside, a minder inside, and the command as a child of the minder ----
* They share the terminal.  Over a socket, the caller sends signal numbers, and the minder sends the exit code.  When the socket closes,
* the other side has died.  So a frozen or dead node does not block the caller, and a killed caller does not affect the node. */

static int signal_descriptor(const int *list, size_t count, sigset_t *ret_before)
{
	sigset_t signals;
	int fd;

	sigemptyset(&signals);
	for (size_t i = 0; i < count; i++)
		sigaddset(&signals, list[i]);
	sigprocmask(SIG_BLOCK, &signals, ret_before);
	fd = signalfd(-1, &signals, SFD_CLOEXEC);
	if (fd < 0)
		die_errno("signalfd");
	return fd;
}

static int exit_code(int status)
{
	return WIFSIGNALED(status) ? 128 + WTERMSIG(status) : WEXITSTATUS(status);
}

/* Waits until one of them is readable, and returns it.  Prefers the first. */
static int wait_either(int first, int second)
{
	struct pollfd fds[] = {{.fd = first, .events = POLLIN}, {.fd = second, .events = POLLIN}};

	while (poll(fds, ARRAY_SIZE(fds), -1) < 0 && errno == EINTR)
		;
	return fds[0].revents ? first : second;
}

/* Runs inside the node: forwards signals to the command until it ends. */
[[noreturn]] static void mind(pid_t command, int signals, int caller)
{
	int status, signum;

	while (waitpid(command, &status, WNOHANG) == 0) {
		if (wait_either(signals, caller) == signals) {
			struct signalfd_siginfo info;
			(void)!read(signals, &info, sizeof info); /* the command receives signals other than SIGCHLD itself */
		} else {
			bool alive = read(caller, &signum, sizeof signum) == sizeof signum;
			kill(command, alive ? signum : SIGKILL); /* if the caller was killed, kill the command */
			caller = alive ? caller : -1;		 /* poll() ignores -1 */
		}
	}
	status = exit_code(status);
	(void)!send(caller, &status, sizeof status, MSG_NOSIGNAL);
	_exit(0);
}

/* Runs outside: forwards signals from other processes.  Ignores signals from the terminal (ssi_code > 0), because the kernel also sends
* them to the command. */
static int follow(int signals, int minder)
{
	int code;

	while (wait_either(minder, signals) == signals) {
		struct signalfd_siginfo info;
		int signum;
		if (read(signals, &info, sizeof info) != sizeof info || info.ssi_code > 0)
			continue;
		signum = (int)info.ssi_signo;
		(void)!send(minder, &signum, sizeof signum, MSG_NOSIGNAL);
	}
	return read(minder, &code, sizeof code) == sizeof code ? code : 128 + SIGKILL;
}

int verb_exec(int argc, char **argv)
{
	static const int relayed[] = {SIGCHLD, SIGTERM, SIGINT, SIGHUP, SIGQUIT, SIGUSR1, SIGUSR2, SIGALRM};
	struct target target = target_open(argv[1], argv[2]);
	int talk[2], signals;
	sigset_t before;
	pid_t self;

	if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, talk) < 0)
		die_errno("socketpair");
	/* Before the command starts: the caller may send a signal as soon as it sees output.  Each process reads its own signals. */
	signals = signal_descriptor(relayed, ARRAY_SIZE(relayed), &before);
	if (fork_adopted(&self)) {
		pid_t command;
		close(talk[0]);
		target_enter(&target);
		command = fork();
		if (command < 0)
			die_errno("fork");
		if (command == 0) {
			prctl(PR_SET_PDEATHSIG, SIGKILL);
			sigprocmask(SIG_SETMASK, &before, NULL);
			run(argv + 3);
		}
		mind(command, signals, talk[1]);
	}
	close(talk[1]);
	return follow(signals, talk[0]);
}

/* ---- the other verbs ---- */

static void stdio_to_log(const char *path)
{
	int in = open("/dev/null", O_RDONLY | O_CLOEXEC);
	int out = open(path, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0644);

	if (in < 0 || out < 0)
		die_errno("%s in the node", path);
	if (dup2(in, STDIN_FILENO) < 0 || dup2(out, STDOUT_FILENO) < 0 || dup2(out, STDERR_FILENO) < 0)
		die_errno("dup2");
}

/* Prints the pid of the daemon inside the node. */
int verb_spawn(int argc, char **argv)
{
	struct target target = target_open(argv[1], argv[2]);
	pid_t self;

	if (!fork_adopted(&self))
		return 0;
	target_enter(&target);
	if (setsid() < 0)
		die_errno("setsid");
	dprintf(STDOUT_FILENO, "%d\n", (int)self);
	stdio_to_log(argv[3]);
	run(argv + 4);
}

int verb_net(int argc, char **argv)
{
	int pidfd = pidfd_open(parse_pid(argv[1]), 0);

	if (pidfd < 0 || setns(pidfd, CLONE_NEWNET) < 0)
		die_errno("no network namespace of pid %s", argv[1]);
	run(argv + 2);
}

/* Sends a signal to all processes of the node except pid 1, because kill(-1) reaches all processes that the caller can see. */
int verb_signal(int argc, char **argv)
{
	int status = 0, signum = atoi(argv[2]);
	pid_t child;

	(void)target_open(argv[1], "-");
	child = fork();
	if (child < 0)
		die_errno("fork");
	if (child == 0)
		_exit(kill(-1, signum) < 0 && errno != ESRCH);
	reap(child, &status);
	return WIFEXITED(status) ? WEXITSTATUS(status) : 1;
}

/* Sends the text from stdin to the programs in the node that listen for events of devices.  The kernel passes it on as its own, and adds
 * the sequence number.  See uevent_net_rcv_skb() in lib/kobject_uevent.c of the kernel. */
int verb_uevent(int argc, char **argv)
{
	struct {
		struct nlmsghdr header;
		char text[2048];
	} message = {0};
	const struct sockaddr_nl kernel = {.nl_family = AF_NETLINK};
	int pidfd = pidfd_open(parse_pid(argv[1]), 0), fd;
	ssize_t n = read(STDIN_FILENO, message.text, sizeof message.text);

	if (pidfd < 0 || setns(pidfd, CLONE_NEWNET) < 0)
		die_errno("no network namespace of pid %s", argv[1]);
	message.header.nlmsg_len = (uint32_t)(sizeof message.header + (size_t)MAX(n, 0));
	message.header.nlmsg_type = NLMSG_MIN_TYPE;
	message.header.nlmsg_flags = NLM_F_REQUEST;
	fd = socket(AF_NETLINK, SOCK_DGRAM | SOCK_CLOEXEC, NETLINK_KOBJECT_UEVENT);
	if (fd < 0 || sendto(fd, &message, message.header.nlmsg_len, 0, (const struct sockaddr *)&kernel, sizeof kernel) < 0)
		die_errno("cannot send an event of a device");
	return 0;
}

int verb_crash(int argc, char **argv)
{
	pid_t pid = parse_pid(argv[2]);
	struct ports ports = {0};
	long long instant;

	ports_open(&ports, parse_pid(argv[1]));
	for (int i = 3; i < argc && ports.count < PORTS_MAX; i++)
		ports.ifindex[ports.count++] = atoi(argv[i]);
	instant = now_ns();
	ports_disable(&ports);
	if (kill(pid, SIGKILL) < 0)
		die_errno("cannot kill pid 1 of the node");
	printf("%lld\n", instant);
	return 0;
}
