/* Chooses the interconnect from the IPv4 addresses of the machines.  Pure.
 *
 * A network is text: "10.88.1.0/24".  A routed one may have several subnets: "10.1.0.0/24+10.2.0.0/24". */
#pragma once
#include "base/err.h"
#include "base/shapes/install.h"

/* An array of these ends with the name NULL. */
struct networked {
	const char *name;
	struct machine_address_list addresses;
};

/* "10.88.1.7/24" -> "10.88.1.0/24"; caller frees.  NULL: the text is no such address. */
char *network_parse(const char *text);
bool network_has(const char *network, const char *address);
/* The first address in the network; an empty record if there is none. */
const struct machine_address *network_address(const struct machine_address_list *addresses,
					      const char *network);
/* Fails unless each machine has an address of its own in the network. */
int network_check(const struct networked *machines, const char *network, struct err *err);
bool network_is_public(const struct networked *machines, const char *network);
/* Takes up to two private networks that all machines share.  If there is none, it takes a public one.
 * If the machines share no network at all, it joins the subnets of the adapters that have the same name, or
 * else their public subnets. */
int networks_propose(const struct networked *machines, struct strlist *ret, struct err *err);

/* The public network of all machines, if it can be a second link beside the one network that was chosen;
 * caller frees.  NULL: there is none. */
char *networks_find_public(const struct networked *machines, const struct strlist *chosen);

/* The private host names have a /16, named by its first address.  The first of `used` that overlaps it; NULL:
 * it is free. */
const char *private_network_clash(const char *private_net, const struct strlist *used);
/* The default, or else the first free one of the ranges for private use; caller frees.  NULL: none is free.
 */
char *private_network_choose(const struct strlist *used);
/* Appends the IPv4 addresses that the nodes have on the interconnect, each as a network. */
void networks_of_links(const json_t *table, struct strlist *ret);
