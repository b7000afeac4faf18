/* Lists the TCP sockets of this network namespace. */
#pragma once
#include "network/net/ip.h"

struct tcp_socket {
	struct net_ip local, remote;
	uint16_t local_port, remote_port; /* in network byte order */
};
typedef void tcp_socket_fn(const struct tcp_socket *socket, void *ctx);

/* states: 1 << TCP_ESTABLISHED and so on.  Returns 0, or a negative errno: the kernel does not list its
 * sockets.  The time depends on the number of all connections of the node. */
int tcp_sockets_list(uint32_t states, tcp_socket_fn *fn, void *ctx);
