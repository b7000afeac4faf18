/* Asks the kernel for the network adapters of this node. */
#pragma once
#include <net/if.h>
#include <netinet/in.h>

#include "node/clusterd/engine/netview.h"

struct private_address {
	bool is_public; /* the link is on the public network */
	int family;
	size_t len, link;
	unsigned char raw[16];
};

/* The adapter on a link of the interconnect. */
struct port {
	bool unplugged;
	unsigned mtu;
};

struct adapter {
	char name[IFNAMSIZ], address[INET6_ADDRSTRLEN];
};

#define LOST_PORTS_MAX 8

/* A port of a bond that has no carrier. */
struct lost_port {
	char name[IFNAMSIZ], bond[IFNAMSIZ];
};

struct adapter_scan {
	struct private_address private[NET_LINKS_MAX];
	size_t private_count;
	struct port ports[NET_LINKS_MAX];
	struct adapter adapters[NET_ADAPTERS_MAX]; /* the public ones */
	size_t adapter_count;
	struct lost_port lost[LOST_PORTS_MAX];
	size_t lost_count;
};

/* Takes the private addresses of this node from the infrastructure table.  Returns the number of links. */
size_t adapter_scan_prepare(struct adapter_scan *scan, const json_t *table, uint32_t self);
/* Fills in ports, adapters and lost ports.  May block.  -EAGAIN: the kernel has not answered. */
int adapter_scan_read(struct adapter_scan *scan);
