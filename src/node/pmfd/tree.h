/* All descendants of a process.  They are found by their cgroup, which is exact and can be killed at once.  Without cgroups they are found
 * through /proc, below a process that adopts the orphans (PR_SET_CHILD_SUBREAPER). */
#pragma once
#include <stdbool.h>
#include <stddef.h>
#include <sys/types.h>

#define TREE_PIDS_MAX 8192              /* further ones are signalled in the next round */

/* Makes a cgroup with a random name for all our trees, or takes over the one of the previous pmfd (before; NULL: there was none).
 * False: cgroups cannot be used, and all trees are found through /proc. */
bool tree_setup(const char *before);
const char *tree_place(void);           /* the path for `before` of the next pmfd; NULL: no cgroups */
int  tree_place_fd(void);               /* borrowed; -1: no cgroups */
void tree_kill_place(void);             /* kills the processes in all our cgroups */
bool tree_remove_place(void);           /* removes them; false: some processes have not ended yet, so call it again */
/* Is the process neither in our cgroups nor in that of pmfd itself? */
bool tree_has_left(pid_t pid);
void tree_cleanup(void);                /* removes our cgroups if they are empty */

#define TREE_NAME_MAX 256

struct tree {
	int fd;                         /* of the cgroup; -1: none */
	char name[TREE_NAME_MAX];
};

/* Never fails: without a cgroup fd is -1. */
void tree_new(struct tree *tree);
/* Opens a tree that the previous pmfd made. */
void tree_adopt(struct tree *tree, const char *name);
/* Removes the cgroup.  Its remaining processes continue in another one. */
void tree_free(struct tree *tree);

/* The same, but the remaining processes go into a cgroup of their owner (stale_owner.h); owner NULL: as tree_free(). */
void tree_leave(struct tree *tree, const char *owner);
/* Opens the cgroup in which tree_leave() left processes of this owner; fd is -1 if there is none. */
void tree_left_by(struct tree *tree, const char *owner);
/* Closes a tree that tree_left_by() opened, and removes the cgroup if it is empty. */
void tree_drop(struct tree *tree);
/* If this is the name of such a cgroup, returns its owner; else NULL. */
const char *tree_is_left(const char *name);
/* The name of the tree that a process is in; "": none of ours. */
void tree_name_of(pid_t pid, char name[TREE_NAME_MAX]);

/* All processes of the tree: those of its cgroup, or without one the descendants of root.  Returns their number, at most max. */
size_t tree_pids(const struct tree *tree, pid_t root, pid_t *pids, size_t max);
/* The descendants of root, without root itself.  Returns their number, at most max. */
size_t tree_descendants(pid_t root, pid_t *pids, size_t max);
/* Sends sig to every process of the tree, as tree_pids() finds them.  Repeats until there is no new process.  Returns the number of
 * processes. */
size_t tree_signal(const struct tree *tree, pid_t root, int sig);
