/* Calls that the oldest supported libraries lack: glibc before 2.36, libuv before 1.43.  All systems use
 * these, so the tests run the same code as RHEL 9.  Do not also include <sys/pidfd.h>. */
#pragma once
#include <arpa/inet.h>
#include <errno.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/random.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#define SYS_P_PIDFD ((idtype_t)3)

/* Constants of <linux/mount.h>.  That header conflicts with some versions of <sys/mount.h>. */
enum {
	SYS_FSOPEN_CLOEXEC = 1,
	SYS_FSCONFIG_SET_FLAG = 0,
	SYS_FSCONFIG_SET_STRING = 1,
	SYS_OPEN_TREE_CLONE = 1
};

static inline int pidfd_open(pid_t pid, unsigned flags)
{
	return (int)syscall(SYS_pidfd_open, pid, flags);
}

static inline int pidfd_getfd(int pidfd, int fd, unsigned flags)
{
	return (int)syscall(SYS_pidfd_getfd, pidfd, fd, flags);
}

static inline int pidfd_send_signal(int pidfd, int number, siginfo_t *info, unsigned flags)
{
	return (int)syscall(SYS_pidfd_send_signal, pidfd, number, info, flags);
}

static inline int sys_fsopen(const char *type, unsigned flags)
{
	return (int)syscall(SYS_fsopen, type, flags);
}

static inline int sys_fsconfig(int fd, unsigned command, const char *key, const void *value, int aux)
{
	return (int)syscall(SYS_fsconfig, fd, command, key, value, aux);
}

static inline int sys_open_tree(int dir, const char *path, unsigned flags)
{
	return (int)syscall(SYS_open_tree, dir, path, flags);
}

/* Waits until the kernel has random numbers; after that it cannot fail. */
static inline uint64_t random_u64(void)
{
	uint64_t number;

	if (TEMP_FAILURE_RETRY(getrandom(&number, sizeof number, 0)) != sizeof number)
		abort();
	return number;
}

/* Writes an IPv4 or IPv6 address to ret as text.  Writes nothing for other address families. */
static inline void ip_name(const struct sockaddr *address, char *ret, socklen_t size)
{
	if (address->sa_family == AF_INET)
		(void)inet_ntop(AF_INET, &((const struct sockaddr_in *)address)->sin_addr, ret, size);
	else if (address->sa_family == AF_INET6)
		(void)inet_ntop(AF_INET6, &((const struct sockaddr_in6 *)address)->sin6_addr, ret, size);
}
