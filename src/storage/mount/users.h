/* What uses a file system: processes, and users inside the kernel that no signal can end.
 *
 * It reads /proc only, never the file system itself, because its disk may hang. */
#pragma once
#include <sys/types.h>

#include "base/buf.h"

#define MOUNT_USERS_MAX 256             /* processes in one answer.  When they have ended, the next answer has the others */

/* The mounts in question.  device: also each file whose file system has this number, wherever it is mounted; 0: only the mounts. */
struct mount_scope {
	const char *point;              /* the kernel reports some users only by path */
	dev_t       device;
	int        *ids;                /* struct mount_entry.id */
	size_t      id_count;
};

struct mount_user {
	pid_t pid;
	int   fd;                       /* a pidfd: readable when the process has ended */
	char  name[16];
	bool  has_terminal;
	bool  is_cluster;               /* a daemon of the cluster, which nobody may kill */
};
struct mount_users {
	struct mount_user v[MOUNT_USERS_MAX];
	size_t            n;
	struct strlist    kernel;       /* "swap file /data/swap" */
};

void mount_users_find(const struct mount_scope *scope, struct mount_users *ret);        /* without this process and its parent */
void mount_users_done(struct mount_users *users);
/* "process 12 (postgres), swap file /data/swap"; at most a few are named.  "": there are none.  Caller frees. */
char *mount_users_text(const struct mount_users *users);
