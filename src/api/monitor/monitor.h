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
	/* Probe_command; NULL: the type has none.  A command that only fetches a URL is run by libcurl. */
	const char *command;
	bool has_data; /* the service has data, even without a storage resource */
	bool is_well;  /* Start has just probed the service */

	/* Fills in the result and changes nothing else, because it may run in a child process. */
	void (*probe)(void *ctx, int64_t timeout_ms, struct probe_result *ret);
	/* Sets the status, passes the weight to the DSDL, and returns the error of the DSDL.
	 * is_anew: the judge has overwritten the status that this function set last. */
	scha_err_t (*count)(void *ctx, const struct probe_result *result, bool is_anew);
	/* Waits for the end of the service, for fd (may be -1) or until end_ms.  Returns an enum wake, or an
	 * error that ends the loop.  NULL: the loop waits for the process trees of pmfd. */
	int (*wait)(void *ctx, int fd, int64_t end_ms, struct err *err);
	/* Returns the cgroup of the service; the caller frees it.  NULL: pmfd runs the service. */
	char *(*cgroup)(void *ctx);
};

/* Returns only after an error of `wait`. */
int monitor_loop(const struct monitored *service, struct err *err);
/* For probes that have a weight and no outcome.  is_late: it has met its time limit. */
enum probe_outcome probe_outcome_of(int weight, bool is_late);
