/* The fault monitor for OCF agents.  It runs the action monitor at intervals, and at once when a daemon of the resource ends.  The end of
 * a process is not a failure by itself: IPaddr2, for example, leaves a process that announces the address and then ends. */
#include <poll.h>
#include <stdio.h>

#include "base/portable.h"
#include "base/scan.h"
#include "base/varlink.h"
#include "api/dsdl/pmf_client.h"
#include "compat/foreign/clone_instance.h"

#define DAEMONS_MAX 64                  /* the end of further ones is noticed by the next regular probe */

static const struct { scha_rsstatus_t status; int failure; } verdicts[OCF_STATE_COUNT] = {
	[OCF_IS_RUNNING]  = { SCHA_RSSTATUS_OK },
	[OCF_IS_DEGRADED] = { SCHA_RSSTATUS_DEGRADED },
	[OCF_IS_STOPPED]  = { SCHA_RSSTATUS_FAULTED, SCDS_PROBE_COMPLETE_FAILURE },
	[OCF_IS_FAILED]   = { SCHA_RSSTATUS_FAULTED, SCDS_PROBE_COMPLETE_FAILURE },
	[OCF_IS_UNUSABLE] = { SCHA_RSSTATUS_FAULTED, SCDS_PROBE_IMMEDIATE_FAILOVER },
};

/* fds[0] reports the end of the whole tag; the others are pidfds.  There is room for one more. */
struct daemons { struct vl_conn *tag; struct pollfd fds[2 + DAEMONS_MAX]; size_t n; };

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

int ocf_probe(struct scds *s, struct err *err)
{
	_cleanup_(ocf_resource_done) struct ocf_resource rs;
	struct verdict verdict = { 0 };
	int r = ocf_resource_init(&rs, s, err);

	while (r == 0) {
		_cleanup_(daemons_done) struct daemons daemons;
		struct ocf_call call = ocf_monitor_call(s);
		struct ocf_result result;
		int64_t pause_ms;

		daemons_watch(&daemons, rs.tag);        /* before the probe, so that no death falls between the two */
		if (rs.promoted_by)
			daemons.fds[daemons.n++] = (struct pollfd) { clone_open_wakeup(&rs), POLLIN };
		verdict_begin(s);
		result = rs.promoted_by ? clone_probe(&rs, &call, &verdict) : ocf_agent_run(&rs.agent, &call);
		verdict_report(&verdict, s, verdicts[result.state].status, verdicts[result.state].failure,
			       result.state == OCF_IS_RUNNING && !rs.promoted_by ? "Service is online." : result.text);
		pause_ms = MIN(call.interval_ms, verdict.retry_ms ? verdict.retry_ms : INT32_MAX);
		(void)poll(daemons.fds, daemons.n, (int)pause_ms);
	}
	return r;
}
