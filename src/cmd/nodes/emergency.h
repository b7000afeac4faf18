/* Commands for machines that are gone for good. */
#pragma once
#include "cmd/common/options.h"

int cluster_force_quorum(const struct cmdline *line);	/* force_quorum.c */
int clnode_remove_by_force(const struct cmdline *line); /* force_remove.c */
