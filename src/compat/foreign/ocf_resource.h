/* A resource whose type is an OCF agent, as its methods see it. */
#pragma once
#include "compat/foreign/methods.h"
#include "compat/foreign/ocf_agent.h"

struct ocf_resource {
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

/* The fault monitor.  Returns only after an error. */
int ocf_probe(struct scds *s, struct err *err);
