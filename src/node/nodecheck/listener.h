/* Finds the process that listens on a port of all addresses, so that no other server can. */
#pragma once

/* protocol: "tcp" or "udp".  Returns the name of the process, which the caller frees; NULL: there is none, or
 * it is the kernel. */
char *listener_find(const char *protocol, int port);
