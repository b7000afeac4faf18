/* A resource whose type is an OCF agent, as its methods see it. */
#pragma once
#include "compat/foreign/foreign.h"
#include "compat/foreign/methods.h"
#include "compat/foreign/ocf_agent.h"

#define OCF_ACTION_PCT  95              /* share of a method's timeout for the agent; the rest is needed to report why it failed */
#define OCF_ACTION_LOCK "action"        /* the agent of a promotable clone runs one action at a time */

struct ocf_resource {
	const struct method *m;
	char      *promoted_by;         /* the resource of its promoted role; NULL: it is no promotable clone */
	struct ocf_agent agent;         /* with the parameters of the resource in its environment */
	char      *tag;                 /* of the process monitor: all processes that the action start has left */
	char      *started_path;        /* this file exists while the agent may have started something on this node */
	char      *result_path;         /* a FIFO for the result of the action start */
	struct err property_error;      /* Pass_defaults has a wrong name; or a file with a secret cannot be read, and the agent does not get it */
};

/* Call ocf_resource_done() also after an error. */
int  ocf_resource_init(struct ocf_resource *rs, const struct scds *s, struct err *err);
void ocf_resource_done(struct ocf_resource *rs);
/* The call of the action monitor that the fault monitor repeats. */
struct ocf_call ocf_monitor_call(const struct scds *s);

/* The time until `end` (clock_ms), at least 1. */
int ocf_left_ms(int64_t end);
/* Runs the action stop, and ends the processes of the resource. */
int ocf_stop_service(const struct ocf_resource *rs, int64_t end, struct err *err);

/* The fault monitor.  Returns only after an error. */
int ocf_probe(struct scds *s, struct err *err);
