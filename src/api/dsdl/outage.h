/* The property Outage_limit: a service that does not answer leaves its node within so many seconds.  Without
 * it these functions do nothing, and the timeouts of Sun Cluster apply.  A fifteenth of it is for the stop.
 */
#pragma once
#include "api/dsdl/work.h"

#define OUTAGE_LOOK_MS 2000 /* between two looks at the work of a start */
#define OUTAGE_STALL_TEXT \
	"application is idle and does not answer; if its start needs longer, raise Outage_limit"

/* Of a Start method; it begins as { 0 }. */
struct start_progress {
	int64_t began_ms, looked_ms, worked_ms;
	bool is_occupied; /* at the last look, as in a crash recovery */
	struct work_meter meter;
};

/* What the judge publishes.  It outlasts a move, so the next node knows whether the cure has helped. */
struct outage_report {
	const char *finding; /* NULL: only a doubt, which the other instances must know */
	int64_t left_ms;
	unsigned cures;
	bool is_cure;	   /* the last of them begins now */
	int64_t silent_ms; /* since the last sign that it served; 0: it serves */
	bool holds;	   /* as in the verdict */
};

bool outage_is_limited(const struct method *m);
const struct health_policy *outage_policy(const struct method *m);
/* The limit without the time for the stop. */
int64_t outage_decision_ms(const struct method *m);
/* For Validate: prints a caution if one probe alone can take longer than the limit. */
void outage_check_limit(const struct method *m);
/* Tells the next Stop on this node whether the service has failed. */
void outage_note(const struct method *m, bool has_failed);
/* The same for a hang of a service without data, which need not end in order. */
void outage_note_hang(const struct method *m, bool hangs);
bool outage_has_failed(const struct method *m);
/* The time between the signal of Stop and SIGKILL. */
int outage_grace_ms(const struct method *m, int usual_ms);
/* Call it often while the service does not answer yet.  True: the start takes too long, the application does
 * no work, and another node can be tried.  cgroup: of an application that pmfd does not run; else "". */
bool outage_start_stalls(const struct method *m, const char *cgroup, struct start_progress *progress);
/* Call it after that, if the service listens but its probe fails.  True: it was moved or restarted for that
 * reason, and has had its time.  Start should then call the next function, and succeed. */
bool outage_cure_is_vain(const struct method *m, const struct start_progress *progress);
void outage_accept_start(const struct method *m);
const char *outage_vain_text(const struct method *m); /* says that a cure has not helped */
/* For a time limit at which a method fails: is it over at that time?  While global storage fails over, it is
 * extended instead.  The cluster still enforces the timeout of the method, without the time of a freeze. */
bool outage_is_late(const struct method *m, int64_t at_ms, int64_t *end_ms);

/* Sets the status.  report NULL: the service is well. */
void outage_publish(const struct method *m, scha_rsstatus_t status, const char *text,
		    const struct outage_report *report);
int64_t outage_number(const json_t *values, const char *name); /* a published one; 0: there is none */
/* For a monitor that begins: the cures since the last good probe of a monitor. */
unsigned outage_vain_cures(const struct method *m);
