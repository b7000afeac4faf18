/* A handle of the DSDL: the data from scds_initialize(), and the state of a fault monitor. */
#pragma once
#include <rgm/libdsdev.h>

#include "api/dsdl/outage.h"
#include "api/dsdl/props.h"
#include "api/lib/ask.h"
#include "api/dsdl/fault_monitor.h"
#include "api/lib/method.h"
#include "api/lib/optag.h"

struct tree;
struct scds {
	struct scds   *next;            /* open handles of the process */
	struct method  m;
	struct optag_replies replies;   /* resource and group, overwritten with the new values of Validate; type */
	struct result *results;         /* memory of values */
	union prop_value values[PROP_COUNT];

	struct fm      fm;              /* results of probes */
	struct fm      deaths;          /* deaths of trees during Start: each counts 1, so the sum is their number */
	struct start_progress progress;
	uint64_t       parked_ns;       /* service_clock_parked_ns() before the probe that is under way */
	struct status_sender status;
	bool           restart_refused; /* the last one, as in a suspended group */
	bool           has_ended;       /* the monitor of a unit reports a crash, not the result of a probe */
	bool           has_loop;        /* api/monitor runs the probes, and knows which of them may wait for global storage */
	struct tree   *trees;           /* trees.h */
	size_t         tree_count;
};

/* NULL: not an open handle. */
struct scds *scds_of(scds_handle_t handle);
/* Does the type come with Parhelion?  Such types keep some behaviour that the manual of Sun Cluster does not give to other agents. */
bool         scds_is_shipped(const struct scds *s);
/* scds_fm_action(), but a refused restart gives SCHA_ERR_INTERNAL, so that SCHA_ERR_FAIL means a refused failover. */
scha_err_t   scds_act_on_result(struct scds *s, int probe_status);
/* Moves the service, as far as Failover_mode allows.  If no other node can take it, restarts it. */
scha_err_t   scds_cure(struct scds *s);
/* scds_fm_sleep() until end_ms, or until fd is readable.  refreshes: first ask for the trees.  True: one has died.
 * *ret: as that function returns. */
bool         scds_await_death(struct scds *s, bool refreshes, int fd, int64_t end_ms, scha_err_t *ret);
/* For Start, after a failed probe: as outage_cure_is_vain(), for a service whose ports are open.  True: Start should succeed. */
bool         scds_accept_failing_start(struct scds *s);
scha_err_t   scds_code(int r);          /* converts a negative errno; 0: NOERR */
/* Reads the resource again, for values that change during its life. */
scha_err_t   scds_reload(struct scds *s, struct err *err);
