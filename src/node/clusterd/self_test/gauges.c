/* The files stay open, so they can be read when no descriptor is left.  A missing file means that there is no
 * such limit.  It is tried again each time, because a module such as nf_conntrack may be loaded later.
 *
 * A node in a container sees its own cgroup as the root.  The root of a machine has no limits. */
#include "node/clusterd/self_test/gauges.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include "base/paths.h"
#include "base/shapes/cluster.h"
#include "node/clusterd/self_test/rules.h"

#define CGROUP	  "/sys/fs/cgroup/"
#define TEXT_SIZE 16384 /* /proc/vmstat has about 4 KB */

enum source {
	MEMINFO,
	VMSTAT,
	PRESSURE,
	GROUP_MEMORY_MAX,
	GROUP_MEMORY,
	GROUP_MEMORY_STAT,
	GROUP_PRESSURE,
	LOADAVG,
	PID_MAX,
	THREADS_MAX,
	GROUP_PIDS_MAX,
	GROUP_PIDS,
	FILE_NR,
	CONNTRACK_MAX,
	CONNTRACK,
	SOURCE_COUNT
};

/* The second path is that of cgroup v1. */
static const char *const paths[SOURCE_COUNT][2] = {
	[MEMINFO] = { "/proc/meminfo" },
	[VMSTAT] = { "/proc/vmstat" },
	[PRESSURE] = { "/proc/pressure/memory" },
	[GROUP_MEMORY_MAX] = { CGROUP "memory.max", CGROUP "memory/memory.limit_in_bytes" },
	[GROUP_MEMORY] = { CGROUP "memory.current", CGROUP "memory/memory.usage_in_bytes" },
	[GROUP_MEMORY_STAT] = { CGROUP "memory.stat", CGROUP "memory/memory.stat" },
	[GROUP_PRESSURE] = { CGROUP "memory.pressure" },
	[LOADAVG] = { "/proc/loadavg" },
	[PID_MAX] = { "/proc/sys/kernel/pid_max" },
	[THREADS_MAX] = { "/proc/sys/kernel/threads-max" },
	[GROUP_PIDS_MAX] = { CGROUP "pids.max", CGROUP "pids/pids.max" },
	[GROUP_PIDS] = { CGROUP "pids.current", CGROUP "pids/pids.current" },
	[FILE_NR] = { "/proc/sys/fs/file-nr" },
	[CONNTRACK_MAX] = { "/proc/sys/net/netfilter/nf_conntrack_max" },
	[CONNTRACK] = { "/proc/sys/net/netfilter/nf_conntrack_count" },
};

/* The descriptors of clusterd and pmfd grow with their clients and services. */
struct daemon {
	pid_t pid;
	DIR *descriptors; /* NULL: the process is not known yet */
};

struct gauges {
	int fd[SOURCE_COUNT];
	char text[TEXT_SIZE];
	struct daemon clusterd, pmfd;
	struct memory_sample memory;
	struct verdict verdicts[IMPAIRMENT_COUNT];
	const char *causes[IMPAIRMENT_COUNT]; /* the name of the limit */
};

/* Of several limits of one thing, the one that is nearest. */
struct nearest {
	struct usage usage;
	const char *name;
};

/* The text lives until the next call.  "": the file cannot be read. */
static const char *read_source(struct gauges *g, enum source source)
{
	int *fd = &g->fd[source];
	ssize_t n = 0;

	for (size_t i = 0; i < ARRAY_SIZE(paths[source]) && paths[source][i] && *fd < 0; i++)
		*fd = open(paths[source][i], O_RDONLY | O_CLOEXEC);
	if (*fd >= 0)
		n = pread(*fd, g->text, sizeof g->text - 1, 0);
	if (n < 0 && errno != ENOMEM) {
		close(*fd);
		*fd = -1;
	}
	g->text[n > 0 ? n : 0] = '\0';
	return g->text;
}

/* 0: the key is missing, or a word such as "max" follows. */
static uint64_t number_after(const char *text, const char *key)
{
	const char *at = strstr(text, key);

	return at ? strtoull(at + strlen(key), NULL, 10) : 0;
}

static uint64_t read_number(struct gauges *g, enum source source)
{
	return number_after(read_source(g, source), "");
}

static void consider(struct nearest *nearest, const char *name, uint64_t used, uint64_t limit)
{
	if (!nearest->name || usage_is_higher((struct usage){ used, limit }, nearest->usage))
		*nearest = (struct nearest){ { used, limit }, name };
}

static void consider_files(struct gauges *g, struct nearest *nearest, const char *name, enum source used,
			   enum source max)
{
	uint64_t limit = read_number(g, max);

	consider(nearest, name, limit ? read_number(g, used) : 0, limit);
}

/* ---- memory ---- */

/* In cgroup v1, only the keys with "total_" include the cgroups below. */
static uint64_t counter(const char *text, const char *name)
{
	char key[64];

	text_printf(key, sizeof key, "\n%s%s ", strstr(text, "\ntotal_") ? "total_" : "", name);
	return number_after(text, key);
}

static uint64_t refaults(const char *text)
{
	return counter(text, "workingset_refault_file") + counter(text, "workingset_refault_anon");
}

static void read_pressure(struct gauges *g, enum source source, struct memory_sample *sample)
{
	const char *full = strstr(read_source(g, source), "full ");

	sample->has_psi = full;
	sample->stalled_us = full ? number_after(full, "total=") : 0;
}

static struct nearest read_memory(struct gauges *g, struct memory_sample *sample)
{
	uint64_t limit = read_number(g, GROUP_MEMORY_MAX);
	const char *text = read_source(g, MEMINFO);
	uint64_t total = number_after(text, "MemTotal:") * 1024,
		 available = number_after(text, "MemAvailable:") * 1024;
	struct nearest nearest = { { total - MIN(available, total), total }, "MemTotal" };

	if (limit && limit < total) {
		uint64_t used = read_number(g, GROUP_MEMORY), cache;

		text = read_source(g, GROUP_MEMORY_STAT);
		cache = counter(text, "active_file") + counter(text, "inactive_file");
		consider(&nearest, "memory.max", used - MIN(cache, used), limit);
		sample->refaults = refaults(text);
		read_pressure(g, GROUP_PRESSURE, sample);
	} else {
		read_pressure(g, PRESSURE, sample);
		sample->refaults = sample->has_psi ? 0 : refaults(read_source(g, VMSTAT));
	}
	sample->usage = nearest.usage;
	return nearest;
}

/* ---- process ids and descriptors ---- */

static struct nearest read_pids(struct gauges *g)
{
	uint64_t threads = number_after(read_source(g, LOADAVG), "/");
	struct nearest nearest = { 0 };

	consider(&nearest, "kernel.pid_max", threads, read_number(g, PID_MAX));
	consider(&nearest, "kernel.threads-max", threads, read_number(g, THREADS_MAX));
	consider_files(g, &nearest, "pids.max", GROUP_PIDS, GROUP_PIDS_MAX);
	return nearest;
}

/* 0: it does not accept a connection now. */
static pid_t pid_of_pmfd(void)
{
	_cleanup_close_ int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
	struct sockaddr_un address = { .sun_family = AF_UNIX };
	struct ucred peer;

	text_printf(address.sun_path, sizeof address.sun_path, "%s", path_state(PATH_PMFD_SOCK));
	if (fd < 0 || connect(fd, (struct sockaddr *)&address, sizeof address) < 0 ||
	    getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &peer, &(socklen_t){ sizeof peer }) < 0)
		return 0;
	return peer.pid;
}

static struct daemon daemon_open(pid_t pid)
{
	char path[32];

	text_printf(path, sizeof path, "/proc/%d/fd", (int)pid);
	return (struct daemon){ pid, opendir(path) };
}

/* From Linux 6.2 on, the size of the directory is the count. */
static uint64_t count_descriptors(DIR *descriptors)
{
	uint64_t count = 0;
	struct stat st;

	if (fstat(dirfd(descriptors), &st) == 0 && st.st_size)
		return (uint64_t)st.st_size;
	rewinddir(descriptors);
	for (const struct dirent *entry; (entry = readdir(descriptors));)
		count += entry->d_name[0] != '.';
	return count;
}

static void consider_daemon(struct nearest *nearest, const char *name, const struct daemon *daemon)
{
	struct rlimit limit;

	if (daemon->descriptors && prlimit(daemon->pid, RLIMIT_NOFILE, NULL, &limit) == 0)
		consider(nearest, name, count_descriptors(daemon->descriptors), limit.rlim_cur);
}

static struct nearest read_descriptors(struct gauges *g)
{
	const char *text = read_source(g, FILE_NR); /* allocated, free, limit */
	struct nearest nearest = { 0 };

	if (!g->clusterd.descriptors)
		g->clusterd = daemon_open(getpid());
	if (!g->pmfd.descriptors)
		g->pmfd = daemon_open(pid_of_pmfd());
	consider(&nearest, "fs.file-max", number_after(text, ""),
		 number_after(strrchr(text, '\t') ?: "", ""));
	consider_daemon(&nearest, "LimitNOFILE of clusterd", &g->clusterd);
	consider_daemon(&nearest, "LimitNOFILE of pmfd", &g->pmfd);
	return nearest;
}

/* ---- all ---- */

static void measure(struct gauges *g, struct memory_sample *memory, struct nearest ret[IMPAIRMENT_COUNT])
{
	ret[IMPAIRMENT_MEMORY] = read_memory(g, memory);
	ret[IMPAIRMENT_PIDS] = read_pids(g);
	ret[IMPAIRMENT_DESCRIPTORS] = read_descriptors(g);
	consider_files(g, &ret[IMPAIRMENT_CONNTRACK], "net.netfilter.nf_conntrack_max", CONNTRACK,
		       CONNTRACK_MAX);
}

void gauges_read(struct gauges *g, uint64_t now_ms, json_t *impairments)
{
	struct nearest nearest[IMPAIRMENT_COUNT] = { 0 };
	struct memory_sample memory = { .at_ms = now_ms };

	measure(g, &memory, nearest);
	for (enum impairment_kind kind = IMPAIRMENT_MEMORY; kind < IMPAIRMENT_COUNT; kind++) {
		struct verdict *verdict = &g->verdicts[kind];

		if (kind == IMPAIRMENT_MEMORY)
			judge_memory(verdict, &g->memory, &memory);
		else
			judge_usage(verdict, kind, nearest[kind].usage);
		if (!verdict->kind)
			continue;
		if (!verdict->streak) /* while it ends, another limit may be nearer */
			g->causes[kind] = nearest[kind].name;
		ju_push(impairments, impairment_json(&(struct impairment){ .kind = impairment_codes[kind],
									   .subject = g->causes[kind] }));
	}
	g->memory = memory;
}

struct gauges *gauges_new(void)
{
	struct gauges *g = xcalloc(1, sizeof *g);

	for (size_t i = 0; i < SOURCE_COUNT; i++)
		g->fd[i] = -1;
	measure(g, &(struct memory_sample){ 0 },
		(struct nearest[IMPAIRMENT_COUNT]){ 0 }); /* opens the files */
	return g;
}
