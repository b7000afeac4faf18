/* labnode: the part of clusterlab that is written in C: namespaces, mounts, the keeper and pid 1 of a node. */
#pragma once
#include <stddef.h>
#include <sys/types.h>

/* Prints one line on stderr, `clusterlab: WHO: text: strerror(errno)`, and calls _exit(1).  No cleanup is needed: each process here is
* short-lived, or has a keeper that notices its end. */
[[noreturn]] void die_errno(const char *fmt, ...) __attribute__((format(printf, 1, 2)));
[[noreturn]] void die(const char *fmt, ...) __attribute__((format(printf, 1, 2)));

/* ---- ports.c: the switch ports of a node ---- */
#define PORTS_MAX 8
struct ports {
	int rtnl; /* rtnetlink socket in the network namespace of the switch */
	size_t count;
	int ifindex[PORTS_MAX]; /* chosen by clusterlab, so they are known before the ports exist */
};
void ports_open(struct ports *ports, pid_t switch_pid);
/* After this call no frame passes, in either direction.  Ignores ports that do not exist. */
void ports_disable(const struct ports *ports);
/* After this call the names and indices can be used again.  The kernel would delete the ports only later. */
void ports_delete(const struct ports *ports);

/* ---- devices.c: /dev of a node ---- */
/* Mounts it at DEV, which is still outside the root of the caller. */
void devices_make(const char *dev);

/* ---- disk.c: connects a node to a shared disk ---- */
int verb_disk(int argc, char **argv);

/* ---- distance.c: delays what the switch routes between sites ---- */
int distance_open(void);
[[noreturn]] void distance_relay(int tun, long long delay_ns);

/* ---- boot.c: starts a node or the switch ---- */
int verb_boot(int argc, char **argv);
/* Forks a process that outlives this one.  It has only stderr, until it is ready, and its end of the pipe. */
pid_t fork_keeper(int *ret_ready);
/* 0: the process has written a byte.  1: it has failed. */
int wait_ready(int fd);
int verb_switch(int argc, char **argv);

/* ---- enter.c: functions for a running node ---- */
int verb_exec(int argc, char **argv);
int verb_spawn(int argc, char **argv);
int verb_net(int argc, char **argv);
int verb_signal(int argc, char **argv);
int verb_uevent(int argc, char **argv);
int verb_crash(int argc, char **argv);

/* ---- labnode.c ---- */
/* Moves the calling process into the cgroup whose directory was opened by cgroup_open(); -1: there is none. */
int cgroup_open(const char *dir);
void cgroup_join(int procs_fd);
/* Sends SIGKILL to all processes in the cgroup.  DIR: its directory, or "-". */
void cgroup_kill(const char *dir);
void stdio_to_null(void);
pid_t parse_pid(const char *text);
long long now_ns(void);
