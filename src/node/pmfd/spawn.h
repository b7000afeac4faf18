/* Starts one program in a clean process: own session, default signals, no inherited descriptors. */
#pragma once
#include <sys/types.h>

#include "node/pmfd/caller.h"

struct spawn {
	char *const   *argv;            /* argv[0] without a slash is searched in PATH of envp */
	char *const   *envp;
	const char    *cwd;             /* NULL: "/" */
	mode_t         umask;
	bool           set_ids;         /* false: keep our ids */
	uid_t          uid;
	gid_t          gid;
	bool           keep_groups;     /* keep our supplementary groups; else they become { gid } */
	const struct caller *caller;    /* limits for the program; NULL: ours */
	int            out_fd;          /* stdout and stderr; -1: /dev/null */
	int            cgroup_fd;       /* -1: ours */
	int            report_fd;       /* close-on-exec; receives a struct spawn_failure if the program cannot be started */
};

struct spawn_failure { int step, error; };

/* The pid; negative errno.  ret_pidfd may be NULL. */
pid_t spawn_child(const struct spawn *spawn, int *ret_pidfd);
/* A program of the cluster, without arguments, with these descriptors as 0 and 1.  The pid; negative errno. */
pid_t spawn_helper(const char *path, int in_fd, int out_fd);
/* The step of a spawn_failure as text: "cannot execute". */
const char *spawn_step_text(int step);
/* Protects this process from the OOM killer.  Its children get oom_score_adj 0 again. */
void spawn_protect_from_oom(void);
/* Resets all signals to default and unblocks them.  For forked children that do not exec. */
void spawn_reset_signals(void);
/* Closes all descriptors from 3 on; close false: only marks them close-on-exec. */
void spawn_seal_fds(bool close);
/* fork(2) into a cgroup (-1: ours). */
pid_t spawn_fork(int cgroup_fd, int *ret_pidfd);
