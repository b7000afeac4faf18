#include "storage/cfs/undertaker.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

/* It keeps the connection open until it has acted, so the next cfsd cannot have mounted the same path. */
[[noreturn]] static void wait_and_abort(const char *mount_point, int connection, pid_t cfsd)
{
	sigset_t all;
	siginfo_t signal = { 0 };

	(void)sigfillset(&all);
	(void)sigprocmask(SIG_BLOCK, &all, NULL);
	if (dup2(connection, 0) < 0 || close_range(1, ~0u, 0) < 0 || prctl(PR_SET_PDEATHSIG, SIGUSR1) < 0)
		_exit(1);
	(void)prctl(PR_SET_NAME, "cfs_undertaker");
	/* The signal comes when the main thread ends, even if other threads stay. */
	while (getppid() == cfsd && signal.si_signo != SIGUSR1)
		(void)sigwaitinfo(&all, &signal);
	/* The descriptor keeps it mounted, so programs get errors and not an empty directory. */
	if (open(mount_point, O_PATH) >= 0)
		(void)umount2(mount_point, MNT_FORCE);
	_exit(0);
}

pid_t undertaker_start(const char *mount_point, int connection)
{
	pid_t cfsd = getpid(), pid = fork();

	if (pid == 0)
		wait_and_abort(mount_point, connection, cfsd);
	return pid < 0 ? -errno : pid;
}

void undertaker_stop(pid_t undertaker)
{
	if (undertaker > 0 && kill(undertaker, SIGKILL) == 0)
		(void)waitpid(undertaker, NULL, 0);
}
