/* cluster database upgrade.  The property Upgrade has its state (base/major_upgrade.h), and the keepers do
 * the work.  Functions that return int: EXIT_OK, or the exit code after an error message. */
#pragma once
#include "cmd/databases/database.h"
#include "databases/core/major_upgrade.h"

struct upgrade_run {
	struct cmdline line; /* a copy, so that going back can get more time */
	char *what;
	int64_t wait_began_ms; /* of the present upgrade_await() */
	/* As of the last upgrade_look(): */
	struct objects objects;
	struct database db;
	struct major_upgrade state;
};

/* upgrade_cluster.c: looks at the cluster, and changes it */
int upgrade_look(struct upgrade_run *run);
int upgrade_refuse(const struct upgrade_run *run, enum command_exit code, const char *fmt, ...)
	_printf_(3, 4);
void upgrade_say(const char *fmt, ...) _printf_(1, 2);
/* The instance on that node; NULL: the node or its instance is down. */
const struct resource_on_node *upgrade_instance(const struct upgrade_run *run, const char *node);
/* Its value upgrade_step; "": it is down, or has not seen the present phase. */
const char *upgrade_step_on(const struct upgrade_run *run, const char *node);
/* Prints the progress until the function returns something else than UPGRADE_WAITS. */
#define UPGRADE_WAITS (-1)
int upgrade_await(struct upgrade_run *run, int (*result)(struct upgrade_run *run));
int upgrade_await_phase_seen(struct upgrade_run *run);
int upgrade_store(struct upgrade_run *run, const struct major_upgrade *state);
/* node NULL: on all that are up, at the same time.  Takes the input.  *ret (may be NULL): the answer of each
 * node by its name; caller decrefs. */
int upgrade_run_tool(const struct upgrade_run *run, const char *node, json_t *input, json_t **ret);
int upgrade_stop_primary(const struct upgrade_run *run);
int upgrade_start_primary(struct upgrade_run *run); /* of the version that counts now */

/* upgrade_check.c */
int upgrade_check_kind(const struct upgrade_run *run); /* of database that has major upgrades at all */
int upgrade_check_nodes(struct upgrade_run *run, int to, struct major_upgrade *ret);
