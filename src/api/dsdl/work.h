/* Do the processes of a service work?  Reads /proc. */
#pragma once
#include <sys/types.h>

#include "api/lib/method.h"
#include "core/health/health.h"

struct processes {
	pid_t *v;
	size_t n;
	int64_t cpu_ms; /* of their cgroup, with those that have ended; 0: unknown */
};

void processes_add(struct processes *list, pid_t pid);
/* cgroup: of an application that pmfd does not run; else "".  False: pmfd does not answer. */
bool processes_of_resource(const struct method *m, const char *cgroup, struct processes *ret);
void processes_done(struct processes *list);

/* It begins as { 0 }. */
struct work_meter {
	int64_t at_ms, cpu_ms, runnable_ms, bytes;
	bool counts_waits; /* for a processor, also as some work: the node may be loaded */
};

/* Since the last call.  The first one sees only stopped processes, and those that wait for a disk. */
enum work work_measure(struct work_meter *meter, const struct processes *list, int64_t now_ms);
/* For people: "4 threads of nginx sleep in do_epoll_wait; 1 ...".  Caller frees. */
char *threads_describe(const struct processes *list);
