/* "cluster service set": set.c checks the arguments and makes the steps, set_run.c carries them out. */
#pragma once
#include "cmd/services/service.h"

struct service_change {
	const struct objects *objects;
	const struct resource_config *service, *address, *storage;
	struct strlist properties; /* "-p", "NAME=VALUE", ...: those that differ */
	struct service_data data;
	bool adds_address, moves_address, needs_running, needs_restart, needs_disabling, mends_start;
};

/* Fills the open batch.  With a data directory it leaves out service_set_group(), which must run before the
 * storage is made.  Both return the exit code of the step that failed, or 0. */
int service_set_steps(const struct cmdline *line, const struct service_change *c);
int service_set_group(const struct cmdline *line, const struct service_change *c);

/* Both return the exit code of the command. */
int service_set_standby(const struct cmdline *line, const char *what, const struct service_change *c);
int service_set_run(const struct cmdline *line, const char *what, struct service_change *c);
