/* cluster database upgrade.  Functions that return int: EXIT_OK, or the exit code after an error message. */
#pragma once
#include "cmd/databases/operation.h"

struct upgrade_run {
	struct cmdline line;
	char *what;
	const char *title; /* of the engine */
	struct objects objects;
	struct database_view db;
	struct major_upgrade state;
};

/* upgrade_check.c */
int upgrade_refuse(const struct upgrade_run *run, enum command_exit code, const char *fmt, ...)
	_printf_(3, 4);
int upgrade_check_kind(const struct upgrade_run *run); /* of database that has major upgrades at all */
int upgrade_check_nodes(const struct upgrade_run *run, int to, struct major_upgrade *ret);
