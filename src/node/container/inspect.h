/* A container as its machine sees it: a pid namespace directly below that of the machine.  Trusts only the kernel, not the container. */
#pragma once
#include <sys/types.h>

#include "base/err.h"

struct container {
	pid_t init;                     /* its first process, as the machine numbers it; 0: there is no container */
	ino_t pid_namespace;
	uid_t root;                     /* the user of the first process, as the machine numbers it */
	int   pidfd;                    /* of the first process.  Readable when all processes of the container have ended */
	int   network;                  /* its network namespace; -1: the container is ending */
	int   pmfd;                     /* O_PATH of the socket of its pmfd; -1: none */
};

/* The container of a process that must be its root.  -EPERM: it is not; -ESRCH: the process is in no container; -ENOENT: no pmfd runs there. */
int  container_of_caller(pid_t pid, uid_t uid, struct container *ret, struct err *err);
/* A text by which another process finds this life of the container again; caller frees. */
char *container_identity(const struct container *container);
/* -ESRCH: that life has ended. */
int  container_find(const char *identity, struct container *ret);
/* The cgroup that has the processes of the container, and no others; NULL: there is none.  caller: one of them.  Caller frees. */
char *container_cgroup(const struct container *container, pid_t caller);
void container_done(struct container *container);
