/* The options and forms of "cluster create", for the table in cluster.c. */
#pragma once
#include "cmd/cluster/cluster.h"
#include "cmd/install/commands.h"

static const struct option_info create_options[] = {
	{ OPT_NODES, "nodes", "NODE[,..]", "the machines, by the names that ssh reaches" },
	{ OPT_NETWORKS, "networks", "NETWORK[,..]",
	  "the interconnect, such as 10.1.0.0/24; subnets of one network are joined by + (default: find "
	  "it)" },
	{ OPT_SITES, "sites", "SITE[,..]", "the site of each node, in the order of --nodes" },
	DISABLE_OPTION,
	{ 'i', NULL, "FILE", "description of the cluster (JSON), the same for all nodes" },
	{ 'n', NULL, "NODE", "name of this machine in the description (default: the host name)" },
	{ OPT_PLAN, "dry-run", NULL, "only check, and show the plan" },
	{ OPT_JSON, "json", NULL, "print as JSON, with \"changed\"" },
	{ OPT_SERVE, "serve", NULL, "not for people: --nodes and clnode add run this on each machine" },
};
/* clang-format off */
static const struct form create_forms[] = {
	{ "3", "4S652", NULL, PRIVILEGE_CHANGE, "check these machines over ssh, make them a cluster, and start it",
	  cluster_create_nodes, .operands = { "clustername", 0, 1 } },
	{ "i", "n52",  NULL, PRIVILEGE_CHANGE, "set this machine up as a node of the cluster", cluster_create },
	{ "8", "",     NULL, PRIVILEGE_CHANGE, "take orders from the machine that creates the cluster",
	  cluster_create_serve },
};
/* clang-format on */
