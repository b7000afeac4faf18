/* Do the tunnels carry packets?  A link may work for corosync while a firewall drops the port of its tunnel.
 * So this pings the private address of each node behind a tunnel.  It never waits. */
#pragma once
#include "network/net/private.h"

struct tunnel_ping {
	int fd;					/* begins as -1 */
	unsigned unanswered[PRIVATE_PEERS_MAX]; /* pings in a row, by the place of the node in private_net */
};

/* Reads the answers to the last pings, and sends new ones.  routed: the links with a tunnel, as bits.
 * Returns the place of the node with the most unanswered pings. */
size_t tunnel_ping_round(struct tunnel_ping *ping, const struct private_net *net, unsigned routed);
