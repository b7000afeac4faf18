/* What the kernel program and waked share.  Compiled for both. */
#pragma once
#include <linux/types.h>

/* IPv4 addresses are ::ffff:a.b.c.d.  Addresses and ports in network byte order. */
struct connection {
	__u32 server[4], client[4]; /* server: the logical or shared address */
	__u16 server_port, client_port;
};

/* The numbers are part of the protocol. */
enum hint_kind {
	HINT_OPEN = 1,	 /* the node has this connection */
	HINT_CLOSED = 2, /* it has ended, and the client knows that */
	HINT_ORPHAN = 3, /* it has ended, and the client may not know that */
	HINT_WOKEN = 4,	 /* the client has got all segments that wake it */
	HINT_HELD = 5,	 /* the node has dropped the SYN of the client */
};

struct hint {
	struct connection connection;
	__u32 kind;
	__u32 network; /* the cookie of the network namespace of the socket; stays on its node */
};
