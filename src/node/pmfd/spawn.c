/* Uses clone3(2) without shared memory, so that the child may run ordinary code.  The child starts inside its cgroup, so it can never fork
 * outside of it. */
#include "node/pmfd/spawn.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/close_range.h>
#include <linux/sched.h>
#include <signal.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "base/macros.h"

enum step { STEP_SESSION, STEP_CWD, STEP_STDIO, STEP_LIMITS, STEP_GROUPS, STEP_GID, STEP_UID, STEP_EXEC, STEP_COUNT };

static const char *const step_texts[STEP_COUNT] = {
	[STEP_SESSION] = "cannot make a session",
	[STEP_CWD] = "cannot change to its directory",
	[STEP_STDIO] = "cannot set up its input and output",
	[STEP_LIMITS] = "cannot set the limits of its user for",
	[STEP_GROUPS] = "cannot set its groups",
	[STEP_GID] = "cannot set its group id",
	[STEP_UID] = "cannot set its user id",
	[STEP_EXEC] = "cannot execute",
};

static bool oom_protected;              /* file scope, because the kernel's setting is also for the whole process */

const char *spawn_step_text(int step)
{
	return step >= 0 && step < STEP_COUNT ? step_texts[step] : "cannot start";
}

static int write_text(const char *path, const char *text)
{
	int fd = open(path, O_WRONLY | O_CLOEXEC), r = 0;

	if (fd < 0)
		return -errno;
	if (write(fd, text, strlen(text)) < 0)
		r = -errno;
	close(fd);
	return r;
}

void spawn_protect_from_oom(void)
{
	oom_protected = write_text("/proc/self/oom_score_adj", "-1000") == 0;
}

void spawn_reset_signals(void)
{
	/* The struct of the kernel; all zero means SIG_DFL.  We use the system call, because libc does not allow changes of its own signals
	 * (32 and 33), and our parent may have left them ignored. */
	struct { void *handler; unsigned long flags; void *restorer; uint64_t mask; } dflt = { 0 };
	sigset_t none;

	for (int sig = 1; sig < NSIG; sig++)
		(void)syscall(SYS_rt_sigaction, sig, &dflt, NULL, sizeof dflt.mask);    /* fails for KILL and STOP, which is fine */
	sigemptyset(&none);
	(void)sigprocmask(SIG_SETMASK, &none, NULL);
}

void spawn_seal_fds(bool close_them)
{
	(void)syscall(SYS_close_range, 3u, ~0u, close_them ? 0 : CLOSE_RANGE_CLOEXEC);
}

pid_t spawn_fork(int cgroup_fd, int *ret_pidfd)
{
	struct clone_args args = { .exit_signal = SIGCHLD };
	int pidfd = -1;
	long pid;

	if (ret_pidfd) {
		args.flags |= CLONE_PIDFD;
		args.pidfd = (uintptr_t)&pidfd;
	}
	if (cgroup_fd >= 0) {
		args.flags |= CLONE_INTO_CGROUP;
		args.cgroup = (uint64_t)cgroup_fd;
	}
	pid = syscall(SYS_clone3, &args, sizeof args);
	if (pid < 0)
		return -errno;
	if (pid > 0 && ret_pidfd)
		*ret_pidfd = pidfd;
	return (pid_t)pid;
}

static int child_stdio(const struct spawn *spawn)
{
	int null = open("/dev/null", O_RDWR | O_CLOEXEC), out;

	if (null < 0)
		return -1;
	out = spawn->out_fd >= 0 ? spawn->out_fd : null;
	return dup2(null, 0) < 0 || dup2(out, 1) < 0 || dup2(out, 2) < 0 ? -1 : 0;
}

/* Uses system calls, because libc changes the ids of all threads and waits for them.  If pmfd forked while its log thread was starting, libc
 * would wait for that thread, which does not exist in this process. */
static int child_ids(const struct spawn *spawn)
{
	if (!spawn->set_ids)
		return -1;
	if (!spawn->keep_groups && geteuid() == 0 && syscall(SYS_setgroups, 1, &spawn->gid) < 0)
		return STEP_GROUPS;
	if (syscall(SYS_setresgid, spawn->gid, spawn->gid, spawn->gid) < 0)
		return STEP_GID;
	if (syscall(SYS_setresuid, spawn->uid, spawn->uid, spawn->uid) < 0)
		return STEP_UID;
	return -1;
}

/* su and runuser -l call pam_systemd, which would move the process into the cgroup of a login session.  For this class logind makes no session. */
static void avoid_login_session(void)
{
	if (access("/run/systemd/system", F_OK) == 0)
		(void)setenv("XDG_SESSION_CLASS", "none", 1);   /* if it fails, parking.c finds the process */
}

static int child_run(const struct spawn *spawn)
{
	int step;

	if (setsid() < 0)
		return STEP_SESSION;
	if (oom_protected)
		(void)write_text("/proc/self/oom_score_adj", "0");      /* if this fails, the child stays protected as pmfd is */
	if (child_stdio(spawn) < 0)
		return STEP_STDIO;
	umask(spawn->umask);
	if (spawn->caller && (errno = -caller_apply(spawn->caller)) != 0)
		return STEP_LIMITS;
	step = child_ids(spawn);
	if (step >= 0)
		return step;
	if (chdir(spawn->cwd ? spawn->cwd : "/") < 0)           /* after the change of ids, so that the rights of the user apply */
		return STEP_CWD;
	spawn_reset_signals();
	spawn_seal_fds(false);
	environ = (char **)(uintptr_t)spawn->envp;              /* execvp() reads PATH from it */
	avoid_login_session();
	execvp(spawn->argv[0], spawn->argv);
	return STEP_EXEC;
}

pid_t spawn_child(const struct spawn *spawn, int *ret_pidfd)
{
	pid_t pid = spawn_fork(spawn->cgroup_fd, ret_pidfd);

	if (pid == 0) {
		struct spawn_failure failure = { .step = child_run(spawn) };

		failure.error = errno;
		if (spawn->report_fd >= 0)
			(void)!write(spawn->report_fd, &failure, sizeof failure);       /* if this fails, the exit status still shows the error */
		_exit(127);
	}
	return pid;
}

pid_t spawn_helper(const char *path, int in_fd, int out_fd)
{
	pid_t pid = spawn_fork(-1, NULL);

	if (pid != 0)
		return pid;
	spawn_reset_signals();
	if (dup2(in_fd, STDIN_FILENO) >= 0 && dup2(out_fd, STDOUT_FILENO) >= 0) {
		spawn_seal_fds(true);
		execl(path, path, (char *)NULL);
	}
	_exit(127);
}
