/* Tells waked that a logical or shared address has come or gone. */
#pragma once
#include <sys/un.h>

#define WAKE_PORT 5414 /* UDP, between the nodes */

/* routed: routers need a moment to learn the new place.  Never blocks, and does nothing without waked. */
void wake_notify(bool routed);
/* Of the datagram socket on which waked receives that; the message is one byte, `routed`. */
struct sockaddr_un wake_socket_address(void);
