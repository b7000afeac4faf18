/* Looks at the networks of this machine: its addresses, and whose datagrams arrive at them. */
#pragma once
#include "base/buf.h"
#include "base/err.h"
#include "base/infrastructure.h"

/* *ret: an array of struct machine_address; caller decrefs.  name: the name of this node. */
int probe_addresses(const char *name, json_t **ret, struct err *err);

/* Appends the IPv4 networks that this machine is on, or has a route to.  Not default routes, and not routes
 * to one host. */
void probe_networks(struct strlist *ret);
/* One of those, or an address of the interconnect, that overlaps this network of the private host names;
 * caller frees.  NULL: it is free. */
char *probe_private_clash(const char *private_net, const json_t *table);

struct probe {
	int sockets[LINKS_MAX];
	size_t links;
};

/* Opens the socket of the next link.  port 0: any free one.  Returns the port. */
int probe_listen(struct probe *probe, const char *address, uint16_t port, struct err *err);
/* A datagram that cannot be sent counts as lost. */
void probe_send(const struct probe *probe, size_t link, const char *address, uint16_t port,
		const char *token);
/* Sets a key in `heard` for each address from which the token arrives.  Its value is the time on the way in
 * microseconds, plus the difference of the two clocks.  Returns when `heard` has `expected` keys, or when the
 * links are quiet. */
void probe_hear(const struct probe *probe, const char *token, size_t expected, json_t *heard);
void probe_done(struct probe *probe);
