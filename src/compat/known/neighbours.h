/* Finds servers of different groups that can meet on a node, but cannot both run there.  Not for daemons: it
 * runs programs that read the configuration of a server. */
#pragma once
#include "base/shapes/cluster.h"

/* A resource, which need not exist yet. */
struct neighbour {
	const char *name, *group, *type;
	const char *ports;		      /* Port_list */
	const struct property *const *stored; /* the properties of an existing resource */
	size_t stored_count;
	const json_t *given; /* or those of a new one, as texts by name */
};
/* From a reply that describes a resource. */
#define NEIGHBOUR_OF(rs)                                                                         \
	((struct neighbour){ (rs)->name, (rs)->group, (rs)->type,                                \
			     (FIND((rs)->properties, name, "Port_list") ?: &no_property)->value, \
			     (rs)->properties.v, (rs)->properties.n })

bool neighbour_has_type(const struct neighbour *server, const char *type);
/* "": it has none of that name. */
const char *neighbour_property(const struct neighbour *server, const char *name);

/* A resource with one of the same ports, whose group can be on the same node.  NULL: there is none. */
const struct resource_config *neighbour_with_port(const struct config_reply *config,
						  const struct neighbour *self);
/* Whether neighbour_conflict() can tell for this type on which addresses it listens. */
bool neighbour_has_known_addresses(const struct neighbour *server);
/* Whether the server can be the cause of a conflict, as far as the files on this node show. */
bool neighbour_is_exclusive(const struct neighbour *server);
/* The first conflict with another resource, with cause and cure; caller frees.  NULL: none is known. */
char *neighbour_conflict(const struct config_reply *config, const struct neighbour *self);
