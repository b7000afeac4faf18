#include "api/dsdl/outage.h"

#include <stdio.h>
#include <sys/stat.h>

#include "api/dsdl/pmf_client.h"
#include "api/lib/ask.h"
#include "base/clock.h"
#include "base/paths.h"
#include "base/scan.h"
#include "base/service_clock.h"

#define FAILED_DIR "/run/cluster/failed-services"
#define STOP_SHARE 15
#define IDLE_MS	   8000 /* without work, before a start counts as stalled */
/* Less than this is only the answers to the probes. */
#define WORK_CPU_PERCENT  5
#define WORK_BYTES_PER_MS 200

static int64_t limit_ms(const struct method *m)
{
	return method_int(m, "Outage_limit", 0) * 1000;
}

bool outage_is_limited(const struct method *m)
{
	return limit_ms(m) > 0;
}

static int64_t probes_ms(const struct method *m)
{
	return (method_int(m, "Thorough_probe_interval", 0) + method_int(m, "Probe_timeout", 0)) * 1000;
}

void outage_check_limit(const struct method *m)
{
	if (outage_is_limited(m) && probes_ms(m) > limit_ms(m))
		(void)printf("caution: a hang may go unnoticed for %d s, which is more than Outage_limit; "
			     "lower Thorough_probe_interval or Probe_timeout\n",
			     (int)(probes_ms(m) / 1000));
}

static char *mark_of(const struct method *m)
{
	return xasprintf("%s/%s", path_state(FAILED_DIR), m->rs);
}

void outage_note(const struct method *m, bool has_failed)
{
	_cleanup_free_ char *mark = outage_is_limited(m) ? mark_of(m) : NULL;

	if (mark)
		(void)(has_failed ? path_mkdirs(mark, 0755) : rmdir(mark));
}

bool outage_has_failed(const struct method *m)
{
	_cleanup_free_ char *mark = outage_is_limited(m) ? mark_of(m) : NULL;

	return mark && access(mark, F_OK) == 0;
}

int outage_grace_ms(const struct method *m, int usual_ms)
{
	return outage_has_failed(m) ? (int)MIN(limit_ms(m) / STOP_SHARE, (int64_t)usual_ms) : usual_ms;
}

/* True: the process waits for a disk. */
static bool add_work(pid_t pid, struct start_progress *sum)
{
	struct process_stat process;
	clockid_t clock;

	if (clock_getcpuclockid(pid, &clock) == 0)
		sum->cpu_ms += (int64_t)clock_ms(clock);
	FOR_LINES(line, "/proc/%d/io", (int)pid)
		sum->bytes += strtoll(text_after(line, "rchar:") ?: text_after(line, "wchar:") ?: "0", NULL, 10);
	return scan_process(pid, &process) && process.state == 'D';
}

/* cpu.stat also counts the cgroups below it, and processes that have ended. */
static bool add_work_of_cgroup(const char *cgroup, struct start_progress *sum)
{
	bool waits = false;

	FOR_LINES(pid, "/sys/fs/cgroup%s/cgroup.procs", cgroup)
		waits |= add_work((pid_t)strtol(pid, NULL, 10), sum);
	FOR_LINES(line, "/sys/fs/cgroup%s/cpu.stat", cgroup)
		if (text_after(line, "usage_usec "))
			sum->cpu_ms = strtoll(text_after(line, "usage_usec "), NULL, 10) / 1000;
	return waits;
}

/* The sums fall when a process ends that has worked, and that is progress, too. */
static void look_at_work(const struct method *m, const char *cgroup, struct start_progress *progress,
			 int64_t now_ms)
{
	_cleanup_free_ char *prefix = xasprintf("%s,%s,", m->rg, m->rs);
	_cleanup_shape_ const struct pmf_status_reply *status = NULL;
	struct start_progress now = { progress->began_ms, now_ms, progress->worked_ms };
	int64_t passed_ms = now_ms - progress->looked_ms;
	bool works = *cgroup ? add_work_of_cgroup(cgroup, &now) : pmf_list(prefix, false, &status, NULL) < 0;

	FOR_ALL(tag, (status ?: &no_pmf_status_reply)->tags)
		for (size_t i = 0; i < tag->pids.n; i++)
			works |= add_work((pid_t)tag->pids.v[i], &now);
	if (works || llabs(now.cpu_ms - progress->cpu_ms) * 100 >= passed_ms * WORK_CPU_PERCENT ||
	    llabs(now.bytes - progress->bytes) >= passed_ms * WORK_BYTES_PER_MS)
		now.worked_ms = now_ms;
	*progress = now;
}

/* If all nodes have failed, the cause is most likely outside the cluster.  So a second round is slower. */
static bool has_other_node(const struct method *m, bool may_have_failed)
{
	_cleanup_shape_ const struct explain_reply *told = NULL;

	if (!text_has_word("SOFT HARD", " ", method_str(m, "Failover_mode", "")) ||
	    !method_bool(m, "Failover_enabled", true) ||
	    ASK_READ("Explain", ju_pack("{ss}", "group", m->rg), explain_reply, &told, NULL) !=
		    SCHA_ERR_NOERR ||
	    FIND(told->waits, code, "waits_suspended") || FIND(told->waits, code, "stays_quiesced"))
		return false;
	/* "lacks_resource" assumes that this node fails, but a giveover leaves its other groups running. */
	FOR_ALL(on, told->nodes)
		if (streq(on->state, "OFFLINE") &&
		    (!on->has.no_takeover || streq(on->no_takeover_code, "lacks_resource")) &&
		    (may_have_failed || !on->failed_starts))
			return true;
	return false;
}

bool outage_start_stalls(const struct method *m, const char *cgroup, struct start_progress *progress)
{
	int64_t now_ms = service_clock_ms(), usual_ms = m->resource->start_ms;
	int64_t spare_ms = limit_ms(m) - limit_ms(m) / STOP_SHARE - probes_ms(m) - OUTAGE_LOOK_MS;

	if (!progress->began_ms)
		*progress = (struct start_progress){ now_ms, now_ms, now_ms };
	if (!outage_is_limited(m) || !usual_ms || now_ms < progress->looked_ms + OUTAGE_LOOK_MS)
		return false;
	look_at_work(m, cgroup, progress, now_ms);
	return now_ms >= progress->began_ms + usual_ms + MAX(spare_ms, (int64_t)IDLE_MS) &&
	       now_ms >= progress->worked_ms + IDLE_MS &&
	       has_other_node(m, now_ms >= progress->began_ms + usual_ms + limit_ms(m));
}
