/* Finds servers of different groups that can meet on a node, but cannot both run there.  Not for daemons: it
 * runs programs that read the configuration of a server. */
#pragma once
#include "base/shapes/cluster.h"

/* A resource, which need not exist yet. */
struct neighbour {
	const char *name, *group, *type;
	const char *ports, *config_dir; /* Port_list, Confdir_list */
};

/* A resource with one of the same ports, whose group can be on the same node.  NULL: there is none. */
const struct resource_config *neighbour_with_port(const struct config_reply *config,
						  const struct neighbour *self);
/* Whether the server is known to take its ports on all addresses.  False if this node lacks its files. */
bool neighbour_is_exclusive(const struct neighbour *server);
/* The first conflict with another resource, with cause and cure; caller frees.  NULL: none is known. */
char *neighbour_conflict(const struct config_reply *config, const struct neighbour *self);
