/* Sends single TCP segments that belong to no socket. */
#pragma once
#include "network/net/ip.h"

struct segment {
	struct net_ip from, to;
	uint16_t from_port, to_port; /* in network byte order */
	uint32_t sequence;
	uint8_t flags; /* TH_SYN ... */
};

/* A raw socket that never blocks, or a negative errno. */
int segment_socket(int family);
/* next: the neighbour that gets it, on the adapter that the socket is bound to.  NULL: the routes choose,
 * and `from` must be an address of this node.  False: it has not left, for example because of a firewall. */
bool segment_send(int fd, const struct segment *segment, const struct net_ip *next);
