/* The options and forms of "cluster create", for the table in cluster.c. */
#pragma once
#include "cmd/cluster/cluster.h"

static const struct option_info create_options[] = {
	{ 'i', NULL, "FILE", "description of the cluster (JSON), the same for all nodes" },
	{ 'n', NULL, "NODE", "name of this machine in the description (default: the host name)" },
	{ '5', "dry-run", NULL, "only check this machine and show the steps" },
};
static const struct form create_forms[] = {
	{ "i", "n5", NULL, PRIVILEGE_CHANGE, "set this machine up as a node of the cluster", cluster_create },
};
