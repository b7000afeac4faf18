/* Puts a connection between nodes into TLS (psk.h).  A process of its own, tls_tunnel, speaks TLS without
 * privileges.  So the daemons whose death ends a node neither load GnuTLS nor parse its messages.
 *
 * That process has the connection as descriptor 0, and a socket to its parent as descriptor 1.  It reads a
 * struct tunnel_order from that socket.  As a client it sends one byte there after the handshake. */
#pragma once
#include <sys/types.h>

#include "base/paths.h"
#include "base/psk.h"

#define TUNNEL_PROGRAM PREFIX_SC "/tls_tunnel"

struct tunnel_order {
	struct psk_pair keys;
	bool is_server;
};

/* These two block.  They replace *fd by a socket with the same time limits, and return the process or a
 * negative errno.
 *
 * The client.  -EACCES: the server has another key. */
pid_t tunnel_connect(int *fd, const struct pmf_key *key);
/* The server.  -EPROTO: the client does not start TLS. */
pid_t tunnel_accept(int *fd, const struct cluster_keys *keys);
/* Takes any result of those.  What the process has not sent yet is lost. */
void tunnel_end(const pid_t *pid);

/* For a server that starts the process by itself.  Returns its own socket, or a negative errno. */
int tunnel_prepare(const struct cluster_keys *keys, bool is_server, int *ret_for_process);
