/* What the kernel knows about a service: whether clients wait or get answers, and whether its processes work
 * or wait for another server. */
#pragma once
#include "api/dsdl/work.h"
#include "network/net/tcp_sockets.h"

#define WITNESS_PORTS_MAX 32 /* further ones are not watched */
#define WITNESS_PEER_TEXT (NET_IP_TEXT + 8)

struct port_set {
	uint16_t v[WITNESS_PORTS_MAX]; /* in network byte order */
	size_t n;
};

struct inodes {
	uint32_t *v;
	size_t n, room;
};

/* The caller sets the first part, and zeroes the rest. */
struct witness {
	void (*list)(void *ctx, struct processes *ret);
	void *ctx;
	struct port_set tcp, udp;
	bool only_these_ports; /* else also the others on which its processes listen */

	char awaited[WITNESS_PEER_TEXT]; /* with awaits_server: "10.0.0.5:5432" */
	struct tcp_socket listeners[WITNESS_PORTS_MAX];
	size_t listener_count;
	struct inodes sockets, unix_sockets; /* of its processes; the first are sorted */
	int64_t began_ms, listed_ms, looked_ms, next_dump_ms;
	bool listens_itself, was_close, has_answered, has_closed_unix;
	struct tcp_ends *ends;
	uint64_t read_bytes;
	uint32_t unaccepted, udp_bytes;
	struct work_meter meter;
};

void port_set_add(struct port_set *set, uint16_t port);
/* Sets the members of the evidence that are about the kernel.  A glance becomes a close look if a client is
 * not read. */
void witness_look(struct witness *w, const struct health_state *health, int64_t now_ms, bool closely,
		  struct health_evidence *ret);
/* Call it when the suspicion is over. */
void witness_relax(struct witness *w);
void witness_done(struct witness *w);
