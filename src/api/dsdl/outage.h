/* The property Outage_limit: a service that does not answer leaves its node within so many seconds.  Without
 * it these functions do nothing, and the timeouts of Sun Cluster apply.  The limit is spent like this:
 *
 *   Thorough_probe_interval + Probe_timeout | a fifteenth for the stop | the rest for a start that stalls */
#pragma once
#include "api/lib/method.h"

#define OUTAGE_LOOK_MS 2000 /* between two looks at the work of a start */
#define OUTAGE_STALL_TEXT \
	"application is idle and does not answer; if its start needs longer, raise Outage_limit"

/* Of a Start method; it begins as { 0 }. */
struct start_progress {
	int64_t began_ms, looked_ms, worked_ms;
	int64_t cpu_ms, bytes; /* of the application, at the last look */
};

bool outage_is_limited(const struct method *m);
/* For Validate: prints a caution if one probe alone can take longer than the limit. */
void outage_check_limit(const struct method *m);
/* Tells the next Stop on this node whether the service has failed. */
void outage_note(const struct method *m, bool has_failed);
bool outage_has_failed(const struct method *m);
/* The time between the signal of Stop and SIGKILL. */
int outage_grace_ms(const struct method *m, int usual_ms);
/* Call it often while the service does not answer yet.  True: the start takes too long, the application does
 * no work, and another node can be tried.  cgroup: of an application that pmfd does not run; else "". */
bool outage_start_stalls(const struct method *m, const char *cgroup, struct start_progress *progress);
