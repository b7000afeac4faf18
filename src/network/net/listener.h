/* Who would get a client on this node?  Neither function depends on the number of its connections. */
#pragma once
#include "network/net/ip.h"

/* Does a TCP or UDP socket listen on this port and only this address? */
bool net_has_listener_on(const struct net_ip *ip, int port);
bool net_ip_is_local(const struct net_ip *ip);
