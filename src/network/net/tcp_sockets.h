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
	uint32_t inode;			  /* 0: no process has it */
	struct tcp_traffic traffic;	  /* only from tcp_sockets_list_traffic() */
};
typedef void tcp_socket_fn(const struct tcp_socket *socket, void *ctx);

/* states: 1 << TCP_ESTABLISHED and so on.  Returns 0, or a negative errno: the kernel does not list its
 * sockets.  The time depends on the number of all connections of the node. */
int tcp_sockets_list(uint32_t states, tcp_socket_fn *fn, void *ctx);
int tcp_sockets_list_traffic(uint32_t states, tcp_socket_fn *fn, void *ctx);
/* Of their traffic, only unread_bytes has a meaning. */
int udp_sockets_list(tcp_socket_fn *fn, void *ctx);
/* Ends the connections to these addresses with a reset, for at most so long, if the kernel can. */
void tcp_sockets_reset(const struct net_ip *local, size_t count, int64_t limit_ms);

/* Collects the connections with these local ports that end from now on.  NULL: the kernel refuses. */
struct tcp_ends *tcp_ends_open(const uint16_t *ports, size_t count);
/* Does not wait.  The kernel keeps a few hundred.  The times in their traffic are as of their end.  `ends`
 * may be NULL, also for the next function, which returns NULL. */
void tcp_ends_read(struct tcp_ends *ends, tcp_socket_fn *fn, void *ctx);
struct tcp_ends *tcp_ends_close(struct tcp_ends *ends);
