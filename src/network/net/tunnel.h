/* The VXLAN tunnel of a routed link of the interconnect.  It carries the packets of the private addresses
 * between the addresses that the nodes have on that link, so no router has to know the private network.
 *
 * The Ethernet address of a tunnel follows from the node's address on the link.  So a tunnel needs neither
 * ARP nor learning.  Addresses are in host byte order.  Errors are those of libnl. */
#pragma once
#include <stdint.h>

#define TUNNEL_PORT   5413	  /* UDP */
#define TUNNEL_PREFIX "clprivnet" /* the number of the link follows */

struct nl_sock;

struct tunnel {
	unsigned link;
	uint32_t cluster_id; /* keeps the tunnels of different clusters apart */
	uint32_t own;
	unsigned adapter_mtu;
};

/* Creates the interface, or repairs it.  Returns its index. */
int tunnel_open(struct nl_sock *socket, const struct tunnel *tunnel);
/* Makes the address of another node on the link usable as a gateway on that interface. */
int tunnel_add_peer(struct nl_sock *socket, int ifindex, uint32_t address);
void tunnel_close(struct nl_sock *socket, unsigned link);
