/* The fault monitor for OCF agents.  It runs the action monitor at intervals, and at once when a daemon of the resource ends.  The end of
 * a process is not a failure by itself: IPaddr2, for example, leaves a process that announces the address and then ends. */
#include <poll.h>
#include <stdio.h>

#include "base/portable.h"
#include "base/scan.h"
#include "base/varlink.h"
#include "api/dsdl/command.h"
#include "api/dsdl/pmf_client.h"
#include "api/monitor/monitor.h"
#include "compat/foreign/clone_instance.h"

#define DAEMONS_MAX 64                  /* the end of further ones is noticed by the next regular probe */

static const struct { scha_rsstatus_t status; int failure; enum probe_outcome outcome; } verdicts[OCF_STATE_COUNT] = {
	[OCF_IS_RUNNING]  = { SCHA_RSSTATUS_OK },
	[OCF_IS_DEGRADED] = { SCHA_RSSTATUS_DEGRADED },
	[OCF_IS_STOPPED]  = { SCHA_RSSTATUS_FAULTED, SCDS_PROBE_COMPLETE_FAILURE, PROBE_GONE },
	[OCF_IS_FAILED]   = { SCHA_RSSTATUS_FAULTED, SCDS_PROBE_COMPLETE_FAILURE, PROBE_FAILED },
	[OCF_IS_UNUSABLE] = { SCHA_RSSTATUS_FAULTED, SCDS_PROBE_IMMEDIATE_FAILOVER, PROBE_FAILED },
};

/* fds[0] reports the end of the whole tag; the others are pidfds.  There is room for two more. */
struct daemons { struct vl_conn *tag; struct pollfd fds[3 + DAEMONS_MAX]; size_t n; };

/* Workers come and go, and their parent takes care of them. */
static bool is_worker(pid_t pid, const struct intlist *pids)
{
	int parent;

	FOR_LINES(line, "/proc/%d/status", (int)pid)
		for (size_t i = 0; i < pids->n && sscanf(line, "PPid: %d", &parent) == 1; i++)
			if (pids->v[i] == parent)
				return true;
	return false;
}

/* After an error there is less to watch, and the regular probes still find the failure. */
static void daemons_watch(struct daemons *daemons, const char *tag)
{
	_cleanup_shape_ const struct pmf_status_reply *status = NULL;
	const struct pmf_tag *found = pmf_list(tag, false, &status, NULL) == 0 ? FIND(status->tags, tag, tag) : NULL;
	const struct intlist *pids = &(found ?: &no_pmf_tag)->pids;

	*daemons = (struct daemons) { .fds = { { -1, POLLIN } }, .n = 1 };
	if (pmf_watch(tag, &daemons->tag, NULL) == 0)
		daemons->fds[0].fd = vl_conn_fd(daemons->tag);
	for (size_t i = 0; i < pids->n; i++)
		if (daemons->n <= DAEMONS_MAX && !is_worker((pid_t)pids->v[i], pids))
			daemons->fds[daemons->n++] = (struct pollfd) { pidfd_open((pid_t)pids->v[i], 0), POLLIN };
}

static void daemons_done(struct daemons *daemons)
{
	vl_conn_close(daemons->tag);
	for (size_t i = 1; i < daemons->n; i++)
		closep(&daemons->fds[i].fd);
}

struct watch { struct scds *s; struct ocf_resource rs; struct verdict verdict; struct daemons daemons; };

/* The daemons are listed anew before a probe, so that no death falls between the two. */
static int await_daemons(void *ctx, int fd, int64_t end_ms, struct err *err)
{
	struct watch *w = ctx;
	struct daemons *d = &w->daemons;
	int64_t left_ms = MAX(end_ms - clock_ms(), INT64_C(0));
	bool has_news;

	d->fds[d->n] = (struct pollfd) { fd, POLLIN };
	has_news = poll(d->fds, d->n + 1, (int)MIN(left_ms, (int64_t)INT32_MAX)) > (d->fds[d->n].revents ? 1 : 0);
	if (has_news || fd < 0) {
		daemons_done(d);
		daemons_watch(d, w->rs.tag);
		if (w->rs.promoted_by)
			d->fds[d->n++] = (struct pollfd) { clone_open_wakeup(&w->rs), POLLIN };
	}
	return has_news ? WAKE_PROBE : WAKE_DUE;
}

static void run_probe(void *ctx, int64_t timeout_ms, struct probe_result *ret)
{
	struct watch *w = ctx;
	struct ocf_call call = ocf_monitor_call(w->s);
	struct ocf_result result;

	call.timeout_ms = timeout_ms;
	result = w->rs.promoted_by ? clone_probe(&w->rs, &call, &w->verdict) : ocf_agent_run(&w->rs.agent, &call);
	*ret = (struct probe_result) { result.code == OCF_TIMED_OUT ? PROBE_SILENT : verdicts[result.state].outcome, verdicts[result.state].failure,
				       verdicts[result.state].status, .next_ms = w->rs.promoted_by ? call.interval_ms : 0 };
	text_printf(ret->cause, sizeof ret->cause, "%s", result.state == OCF_IS_RUNNING && !w->rs.promoted_by ? "Service is online." : result.text);
}

static scha_err_t count(void *ctx, const struct probe_result *result, bool is_anew)
{
	struct watch *w = ctx;
	bool is_blind = result->outcome == PROBE_BLIND;

	if (is_anew)
		*w->verdict.text = '\0';
	if (result->outcome == PROBE_PASSED)
		outage_note(&w->s->m, false);
	verdict_report(&w->verdict, w->s, is_blind ? SCHA_RSSTATUS_UNKNOWN : (scha_rsstatus_t)result->detail, result->weight,
		       is_blind ? PROBE_BLIND_TEXT : result->cause);
	return w->verdict.retry_ms ? SCHA_ERR_FAIL : SCHA_ERR_NOERR;
}

int ocf_probe(struct scds *s, struct err *err)
{
	struct watch w = { .s = s };
	int r = ocf_resource_init(&w.rs, s, err);

	if (r == 0)
		r = monitor_loop(&(struct monitored) { .s = s, .ctx = &w, .kind = PROBE_COMMAND, .probe = run_probe, .count = count,
						       .wait = await_daemons }, err);
	daemons_done(&w.daemons);
	ocf_resource_done(&w.rs);
	return r;
}
