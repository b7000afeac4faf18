/* Which link of the interconnect carries the connection of a node to the server of a cluster file system.
 * Pure. */
#pragma once
#include <jansson.h>
#include <stdint.h>

struct cfs_route {
	uint32_t self, server;
	size_t filesystem; /* its place among those that have a server */
};

/* The addresses of the server on the private links, the best first; caller decrefs.  The nodes and the file
 * systems take turns on the links that work.  The other links follow, also disabled ones: they may be the
 * last that work.
 * table: the infrastructure.  links: as in NetReport; NULL: not known yet.
 * ret_working: the number of links that work. */
json_t *cfs_links_addresses(const json_t *table, const json_t *links, struct cfs_route route,
			    size_t *ret_working);
/* A list with its address on the public link, only for a connection that is encrypted; caller decrefs.
 * NULL: no such link works. */
json_t *cfs_links_public_address(const json_t *table, const json_t *links, uint32_t server);
