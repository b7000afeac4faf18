/* "cluster service add" and "remove": add.c checks the arguments and makes the steps, add_run.c carries them
 * out. */
#pragma once
#include "cmd/services/service.h"

struct service {
	const char *name, *address, *type;
	bool scalable;
	const char *group;
	const char *address_group; /* that of the address, if the service is scalable */
	const char *health_group;
	struct service_data data;
	const struct resource_config *host; /* the service of --with; else NULL */
	bool is_trial;			    /* leave out the storage, which does not exist yet */
	bool only_logs;			    /* create it with Failover_mode=LOG_ONLY */
};

bool service_is_unit(const struct service *s);
/* Opens the batch, and fills it.  Returns the exit code of the step that failed, or 0. */
int service_add_steps(const struct cmdline *line, const struct objects *objects, const struct service *s);

/* Both return the exit code of the command. */
int service_add_run(const struct cmdline *line, const struct objects *objects, struct service *s);
int service_remove_run(const struct cmdline *line, const struct objects *objects, const struct service *s);
