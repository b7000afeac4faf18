/* The handlers of the commands that set up other machines. */
#pragma once
#include "cmd/common/options.h"

#define OPT_NODES    '3'
#define OPT_NETWORKS '4'
#define OPT_PLAN     '5' /* --dry-run; OPT_DRY_RUN would simulate requests to a running cluster */
#define OPT_DISABLE  '6'
#define OPT_SERVE    '8'
#define OPT_SITES    'S'

#define DISABLE_OPTION                                                                                     \
	{                                                                                                  \
		OPT_DISABLE, "disable", "UNIT[,..]", "stop and disable these systemd units, such as nginx" \
	}

#define CLUSTER_NAME_DEFAULT "cluster"

int cluster_create_nodes(const struct cmdline *line);
int cluster_create_serve(const struct cmdline *line);
int clnode_add_machine(const struct cmdline *line);
int cluster_rotate_key(const struct cmdline *line);
int clnode_copy_key(const struct cmdline *line);
int scinstall_dialogue(const struct cmdline *line);
