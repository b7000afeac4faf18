/* All processes of a run or a tag.  They are the members of its cgroup, which can be killed at once, and the descendants of its root, which
 * adopts the orphans (base/reaper.h).  The root finds those that have left the cgroup, and all of them where there are no cgroups. */
#pragma once
#include <stddef.h>
#include <sys/types.h>

#include "base/reaper.h"

#define TREE_PIDS_MAX DESCENDANTS_MAX   /* further ones are signalled in the next round */

/* Makes a cgroup with a random name for all our trees, or takes over the one of the previous pmfd (before; NULL: there was none).
 * False: cgroups cannot be used, and all trees are found through /proc. */
bool tree_setup(const char *before);
const char *tree_place(void);           /* the path for `before` of the next pmfd; NULL: no cgroups */
int  tree_place_fd(void);               /* borrowed; -1: no cgroups */
const char *tree_home(void);            /* the cgroup of pmfd itself; NULL: none */
/* Is this neither one of our cgroups nor that of pmfd itself? */
bool tree_is_foreign(const char *cgroup);
void tree_cleanup(void);                /* removes our cgroups if they are empty */

#define TREE_NAME_MAX 512
#define TREE_PROJECT "project-"         /* and its name: a cgroup that has the trees of a project, and no processes of its own */
#define TREE_DAEMONS "pmf-daemons"      /* below the cgroup of pmfd, for pmfd and its helpers, when projects need controllers */

struct tree {
	int fd;                         /* of the cgroup; -1: none */
	char name[TREE_NAME_MAX];       /* "t7", or "project-db/t7" */
};

/* Never fails: if there is no cgroup, tree->fd is -1.  project may be "", and owner may be NULL. */
void tree_new(struct tree *tree, const char *project, const char *owner);
/* The project of the tree with this name; "": none.  Returns `project`. */
const char *tree_project(const char *name, char project[TREE_NAME_MAX]);
/* fn is called with the name of each cgroup that is made in tree_place(), before it has processes. */
void tree_on_new_cgroup(void (*fn)(const char *name));
/* Opens a tree that the previous pmfd made. */
void tree_adopt(struct tree *tree, const char *name);
/* Removes the cgroup.  Its remaining processes continue in another one. */
void tree_free(struct tree *tree);

/* The same, but the remaining processes go into a cgroup of their owner (stale_owner.h), and so does a root that still has children.
 * owner NULL: as tree_free(). */
void tree_leave(struct tree *tree, pid_t root, const char *owner);
/* Opens the cgroup in which tree_leave() left processes of this owner; fd is -1 if there is none. */
void tree_left_by(struct tree *tree, const char *owner);
/* Closes a tree that tree_left_by() opened, and removes the cgroup if it is empty. */
void tree_drop(struct tree *tree);
/* If this is the name of such a cgroup, returns its owner; else NULL. */
const char *tree_is_left(const char *name);
/* The name of the tree that a process is in; "": none of ours. */
void tree_name_of(pid_t pid, char name[TREE_NAME_MAX]);

/* All processes of the tree, without root; root 0: those that tree_leave() has left there.  Returns their number, at most max. */
size_t tree_pids(const struct tree *tree, pid_t root, pid_t *pids, size_t max);
/* Thaws the cgroup, in case pmfd or a supervisor has died before freeze_end(). */
void tree_thaw(const struct tree *tree);
/* Sends sig to every process of the tree, as tree_pids() finds them.  Repeats until there is no new process. */
void tree_signal(const struct tree *tree, pid_t root, int sig);
/* Kills all that tree_leave() has left in this tree. */
void tree_kill_left(const struct tree *tree);
