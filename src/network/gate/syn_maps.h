/* The tables that syn_hold.bpf.c and its users both know. */
#pragma once
#include <linux/types.h>

#define SYN_HOLDS_MAX  8192 /* further addresses and ports are not held */
#define SYN_RING_BYTES (256 * 1024)

/* An address with the port 0, or a port with the address 0.  IPv4 as ::ffff:a.b.c.d; network byte order. */
struct syn_key {
	__u32 ip[4];
	__u32 port;
};

/* Which SYNs are dropped. */
enum syn_mode {
	SYN_NONE,     /* none, but waked still learns of them: the address has just left this node */
	SYN_UNSERVED, /* those that no socket listens for: the group starts */
	SYN_ALL,      /* the group drains */
	SYN_STARTING, /* all: the group starts, and has several servers */
};

struct syn_hold {
	__u64 until_ns; /* CLOCK_BOOTTIME; the hold ends by itself */
	__u64 mode;
};

/* A client that waits for the answer to its SYN. */
struct syn_event {
	__u32 server[4], client[4];
	__u16 server_port, client_port;
	__u32 is_dropped;
};
