/* Finds and ends all processes that a program has started, also those in a new session or cgroup.
 *
 * A reaper is the parent of the program, and adopts its orphans (PR_SET_CHILD_SUBREAPER).  So each of these
 * processes stays a descendant of the reaper. */
#pragma once
#include <signal.h>
#include <sys/types.h>

#define DESCENDANTS_MAX 8192	/* further ones are not listed */
#define REAPER_KILL	SIGUSR1 /* a reaper then kills its children until none is left */

/* Parents come before their children; root itself is left out.  Returns their number, at most max. */
size_t descendants_list(pid_t root, pid_t *pids, size_t max);

/* ---- for the caller of a program with a time limit ---- */

struct reaper {
	pid_t pid;     /* a child of the caller.  It ends when the program does, and with the same status */
	pid_t program; /* leads a process group */
};

/* Like fork(2): 0 in the process of the program, 1 in the caller, or a negative errno.  tied: the program
 * is killed when the caller ends. */
int reaper_fork(struct reaper *ret, bool tied);
/* Sends the signal to all processes of the program.  After KILL the reaper ends with the last of them. */
void reaper_signal(const struct reaper *reaper, int sig);

/* ---- for a reaper ---- */

/* Call it before the program is started.  Blocks all signals; ret_mask, if not NULL, gets the old mask. */
void reaper_begin(const char *name, sigset_t *ret_mask);
/* Returns the wait status of the program, when it has ended. */
int reaper_await(pid_t program);
/* Returns when no child is left. */
void reaper_await_all(void);
