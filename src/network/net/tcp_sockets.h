/* Lists the TCP sockets of this network namespace. */
#pragma once
#include "network/net/ip.h"

/* What has passed over a connection. */
struct tcp_traffic {
	uint32_t unread_bytes, unacknowledged_bytes;
	uint32_t received_ago_ms, sent_ago_ms; /* the last data; without any, since the handshake */
	uint32_t segments_in, segments_out;    /* with data */
	uint64_t bytes_in, bytes_out;
	uint8_t retransmits; /* in a row */
	bool is_accepted;    /* a process has the socket */
};

struct tcp_socket {
	struct net_ip local, remote;
	uint16_t local_port, remote_port; /* in network byte order */
	uint8_t state;			  /* TCP_ESTABLISHED and so on */
	struct tcp_traffic traffic;	  /* only from tcp_sockets_list_traffic() */
};
typedef void tcp_socket_fn(const struct tcp_socket *socket, void *ctx);

/* states: 1 << TCP_ESTABLISHED and so on.  Returns 0, or a negative errno: the kernel does not list its
 * sockets.  The time depends on the number of all connections of the node. */
int tcp_sockets_list(uint32_t states, tcp_socket_fn *fn, void *ctx);
int tcp_sockets_list_traffic(uint32_t states, tcp_socket_fn *fn, void *ctx);
