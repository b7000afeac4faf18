/* Do the routers send an address to this node?  The node gives its default gateway a ping for the address,
 * and waits for that ping to come back.  This tests the routing daemon, its session and the filters. */
#pragma once
#include "network/net/ip.h"

enum hairpin { HAIRPIN_NOT_SENT, HAIRPIN_LOST, HAIRPIN_BACK }; /* not sent: there is no default route */

/* Blocks until the ping is back, at most wait_ms. */
enum hairpin hairpin_try(const struct net_ip *ip, int wait_ms);
