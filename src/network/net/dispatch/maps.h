/* What the kernel program and clusterd share: the contents of the maps.  Compiled for both. */
#pragma once
#include <linux/types.h>

#define DISPATCH_BUCKETS 4093           /* a prime number, see plan.c */
#define DISPATCH_TURNS   1024
#define DISPATCH_GROUPS  64             /* services with Scalable=TRUE; the packets of further ones stay on the node with the address */
#define DISPATCH_NODES   64
#define DISPATCH_CLIENTS 65536          /* clients that each node remembers; after that the oldest ones are forgotten */

/* IPv4 addresses are ::ffff:a.b.c.d.  Addresses and ports in network byte order. */
struct dispatch_ip { __u32 word[4]; };

/* port 0, protocol 0: all ports that have no entry of their own. */
struct dispatch_service { struct dispatch_ip ip; __u16 port; __u8 protocol, zero; };

enum {
	DISPATCH_STICKY      = 1,       /* all connections of a client go to the same node */
	DISPATCH_STRONG      = 2,       /* ... even when instances or weights change */
	DISPATCH_UDP         = 4,       /* its UDP packets, too */
	DISPATCH_ROUND_ROBIN = 8,
	DISPATCH_OPEN        = 16,      /* this node takes new clients */
};

/* A resource.  Nodes by id; 0: none. */
struct dispatch_group {
	__u64 open;                     /* the nodes that take new clients: bit N for node N, bit 0 for node 64 */
	__u32 flags;
	__u32 members;                  /* how many nodes may have connections */
	__u32 next;                     /* the member after this node */
	__s32 affinity_s;               /* how long a client is remembered after its last connection; -1: for ever */
	__u8  first[DISPATCH_BUCKETS + 3];      /* by bucket: the node that gets a packet first */
	__u8  turn[DISPATCH_TURNS];             /* with DISPATCH_ROUND_ROBIN: the nodes in the order in which they get new clients */
};

/* The way to another node: an adapter, and the neighbour's addresses on that link. */
struct dispatch_hop { __u32 ifindex; __u32 ip4; struct dispatch_ip ip6; };

struct dispatch_self { __u32 node, zero; __u64 netns; };

/* A client that has connections on this node. */
struct dispatch_client_key { struct dispatch_ip ip; __u32 group; };
struct dispatch_client { __u64 closed_ns; __u32 connections, zero; };

/* Where the first fragment of a packet went, so that the others follow.  node 0: this one. */
struct dispatch_fragment { struct dispatch_ip from, to; __u32 id, protocol; };

/* A connection that round robin has given to a node. */
struct dispatch_flow { struct dispatch_ip from, to; __u16 from_port, to_port; __u32 protocol; };

/* A probe is a SYN and a RST with these numbers; probe.h.  Its source port names the node that it is for. */
#define DISPATCH_PROBE_SEQ   0x50437072u
#define DISPATCH_PROBE_PORT  64900      /* plus the id of the node */
#define DISPATCH_PROBES      8192

enum { DISPATCH_SILENT, DISPATCH_ACCEPTED, DISPATCH_REFUSED };
/* The kernel program writes only `answer`.  failures: in a row, before the last probe.  failure: the last of them. */
struct dispatch_probe { __u64 sent_ms; __u32 answer; __u16 failures, failure; };
