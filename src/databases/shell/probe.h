/* The probe of an instance: two processes beside the keeper, because a dying disk takes along whoever touches
 * it.  The worker tries what a client would.  The watchdog touches no data, and acts. */
#pragma once
#include "databases/instance/database.h"

char *probe_tag(const struct method *m); /* caller frees */

/* watchdog.c.  Returns when the worker has ended. */
int watchdog_run(struct instance *in, struct err *err);

/* probe.c.  Returns when its parent, the watchdog, has ended. */
void probe_run(struct instance *in, pid_t watchdog);
