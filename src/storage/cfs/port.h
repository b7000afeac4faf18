/* The TCP port of a server.  It comes from a fixed range, so that a firewall can allow it. */
#pragma once
#include <sys/socket.h>

#define PORT_BACKLOG 64

/* Returns a socket that listens on the address, or -errno.  If the address has port 0, the socket gets the
 * first free port from PORT_CFS_FIRST to PORT_CFS_LAST, and any port when all of them are taken. */
int port_listen(const struct sockaddr_storage *address, int *ret_port);
