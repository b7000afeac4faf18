/* The tables that the kernel programs of the gate and their users both know. */
#pragma once
#include <linux/types.h>

#define GATE_ADDRESSES_MAX 8192	       /* a further address makes the node unparkable */
#define GATE_OPEN	   ((__u64)-1) /* a time that never comes */

/* One address may have both holders at once, and each of them gives it up by itself. */
enum gate_holder {
	GATE_ON_ADAPTER, /* a LogicalHostname or SharedAddress has added it to an adapter */
	GATE_DISPATCHED, /* of a scalable service: its packets are passed on, or it is on the loopback */
};

struct gate_key {
	__u32 ip[4]; /* IPv4 as ::ffff:a.b.c.d */
	__u32 holder;
};
