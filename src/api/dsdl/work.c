#include "api/dsdl/work.h"

#include "api/dsdl/pmf_client.h"
#include "base/clock.h"
#include "base/plain.h"
#include "base/scan.h"

/* Less than this is only timers, and the answers to the probes. */
#define SOME_CPU_PERCENT  5
#define SOME_BYTES_PER_MS 200
#define FULL_PERCENT	  80 /* of the time in which a thread runs, or waits for a processor */
#define THREADS_MAX	  2000
#define KINDS_TOLD	  6

void processes_add(struct processes *list, pid_t pid)
{
	list->v = xrealloc(list->v, (list->n + 1) * sizeof *list->v);
	list->v[list->n++] = pid;
}

void processes_done(struct processes *list)
{
	free(list->v);
	*list = (struct processes){ 0 };
}

static void add_cgroup(const char *cgroup, struct processes *list)
{
	FOR_LINES(pid, "/sys/fs/cgroup%s/cgroup.procs", cgroup)
		processes_add(list, (pid_t)strtol(pid, NULL, 10));
	FOR_LINES(line, "/sys/fs/cgroup%s/cpu.stat", cgroup)
		if (text_after(line, "usage_usec "))
			list->cpu_ms = strtoll(text_after(line, "usage_usec "), NULL, 10) / 1000;
}

bool processes_of_resource(const struct method *m, const char *cgroup, struct processes *ret)
{
	_cleanup_free_ char *prefix = xasprintf("%s,%s,", m->rg, m->rs);
	_cleanup_shape_ const struct pmf_status_reply *status = NULL;

	if (*cgroup) {
		add_cgroup(cgroup, ret);
		return true;
	}
	if (pmf_list(prefix, false, &status, NULL) < 0)
		return false;
	FOR_ALL(tag, status->tags)
		for (size_t i = 0; i < tag->pids.n && !text_ends_with(tag->tag, ".mon"); i++)
			processes_add(ret, (pid_t)tag->pids.v[i]);
	return true;
}

struct tally {
	struct work_meter sum;
	unsigned threads;
	bool is_stopped, awaits_disk;
};

static void add_thread(struct tally *t, pid_t pid, pid_t thread)
{
	struct process_stat stat;
	char text[96], *rest;
	int64_t ran_ns;

	if (!scan_process(thread, &stat))
		return;
	t->is_stopped |= stat.state == 'T';
	t->awaits_disk |= stat.state == 'D';
	(void)scan_text(text, sizeof text, "/proc/%d/task/%d/schedstat", (int)pid, (int)thread);
	ran_ns = strtoll(text, &rest, 10);
	t->sum.runnable_ms += (ran_ns + strtoll(rest, NULL, 10)) / 1000000;
}

static void add_process(struct tally *t, pid_t pid)
{
	clockid_t clock;

	if (clock_getcpuclockid(pid, &clock) == 0)
		t->sum.cpu_ms += (int64_t)clock_ms(clock);
	FOR_LINES(line, "/proc/%d/io", (int)pid)
		t->sum.bytes += strtoll(text_after(line, "rchar:") ?: text_after(line, "wchar:") ?: "0", NULL, 10);
	FOR_NAMES(thread, "/proc/%d/task", (int)pid)
		if (t->threads++ < THREADS_MAX)
			add_thread(t, pid, (pid_t)strtol(thread, NULL, 10));
}

/* The sums fall when a process ends that has worked, and that is work, too. */
enum work work_measure(struct work_meter *meter, const struct processes *list, int64_t now_ms)
{
	const struct work_meter last = *meter;
	struct tally t = { .sum = { now_ms, .counts_waits = last.counts_waits } };
	int64_t ms = MAX(now_ms - last.at_ms, INT64_C(1)), cpu_ms;

	for (size_t i = 0; i < list->n; i++)
		add_process(&t, list->v[i]);
	t.sum.cpu_ms = list->cpu_ms ?: t.sum.cpu_ms;
	*meter = t.sum;
	cpu_ms = llabs(t.sum.cpu_ms - last.cpu_ms);
	if (t.awaits_disk)
		return WORK_FULL;
	if (last.at_ms && MAX(cpu_ms, t.sum.runnable_ms - last.runnable_ms) * 100 >= ms * FULL_PERCENT)
		return WORK_FULL;
	if (t.is_stopped)
		return WORK_STOPPED;
	if (last.counts_waits)
		cpu_ms = MAX(cpu_ms, t.sum.runnable_ms - last.runnable_ms);
	if (last.at_ms && (cpu_ms * 100 >= ms * SOME_CPU_PERCENT ||
			   llabs(t.sum.bytes - last.bytes) >= ms * SOME_BYTES_PER_MS))
		return WORK_SOME;
	return WORK_NONE;
}

static const char *state_in_words(char state)
{
	switch (state) {
	case 'R':
		return "running";
	case 'D':
		return "in uninterruptible sleep";
	case 'T':
	case 't':
		return "stopped";
	case 'Z':
		return "ended";
	default:
		return "sleeping";
	}
}

static void add_threads(pid_t pid, struct strlist *threads)
{
	struct process_stat process, stat;
	char wchan[64];

	FOR_NAMES(thread, "/proc/%d/task", (int)pid) {
		if (threads->n == THREADS_MAX || !scan_process(pid, &process) ||
		    !scan_process((pid_t)strtol(thread, NULL, 10), &stat))
			continue;
		SCAN_LINE(wchan, sizeof wchan, "/proc/%d/task/%s/wchan", (int)pid, thread);
		if (streq(wchan, "0") || stat.state == 'T')
			*wchan = '\0';
		strlist_take(threads, xasprintf("%s %s%s%s", process.name, state_in_words(stat.state),
						*wchan ? " in " : "", wchan));
	}
}

char *threads_describe(const struct processes *list)
{
	_cleanup_(strlist_done) struct strlist threads = { 0 };
	_cleanup_(buf_done) struct buf text = { 0 };
	size_t told = 0;

	for (size_t i = 0; i < list->n; i++)
		add_threads(list->v[i], &threads);
	strlist_sort(&threads);
	for (size_t kinds = 0, same; told < threads.n && kinds < KINDS_TOLD; told += same, kinds++) {
		for (same = 1; told + same < threads.n && streq(threads.v[told], threads.v[told + same]);)
			same++;
		buf_printf(&text, "%s%zu of %s", told ? ", " : "", same, threads.v[told]);
	}
	if (told < threads.n)
		buf_printf(&text, ", %zu more", threads.n - told);
	return plain_text(text.len ? text.s : "none");
}
