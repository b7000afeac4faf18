/* The fault monitor of a service: the one loop that runs the probes of all types. */
#pragma once
#include "api/dsdl/handle.h"
#include "api/monitor/probe.h"

enum wake {
	WAKE_DUE,     /* the time has come, or the descriptor is readable */
	WAKE_PROBE,   /* something has happened that a probe should look at */
	WAKE_ENDED,   /* the service has ended, and that was dealt with */
	WAKE_REFUSED, /* the same, but the cluster has refused to restart or move it */
};

/* What a type supplies.  Each function gets ctx. */
struct monitored {
	struct scds *s;
	void *ctx;
	enum probe_kind kind;
	const char
		*command; /* its Probe_command; NULL: none.  One that only asks for a URL needs no process */
	bool has_data;	  /* also if it depends on no storage */
	bool is_well;	  /* Start has just probed it */

	/* Only reports.  It may run in a child process. */
	void (*probe)(void *ctx, int64_t timeout_ms, struct probe_result *ret);
	/* Sets the status, and gives the weight to the DSDL; returns its error.  is_anew: the status is not
	 * the one that it has set last. */
	scha_err_t (*count)(void *ctx, const struct probe_result *result, bool is_anew);
	/* Returns an enum wake, or an error that ends the loop.  fd may be -1.  NULL: pmfd runs the service.
	 */
	int (*wait)(void *ctx, int fd, int64_t end_ms, struct err *err);
	/* Of a service that pmfd does not run; else NULL.  Caller frees. */
	char *(*cgroup)(void *ctx);
};

/* Returns only after an error of `wait`. */
int monitor_loop(const struct monitored *service, struct err *err);
/* For probes that have a weight and no outcome.  is_late: it has met its time limit. */
enum probe_outcome probe_outcome_of(int weight, bool is_late);
