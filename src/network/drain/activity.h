/* Does a TCP connection carry a request?  A guess from its counters, for servers that do not tell.  Pure. */
#pragma once
#include "network/net/tcp_sockets.h"

#define ANSWER_PAUSE_MS 1200 /* a server that limits the rate of an answer may send once a second */

enum activity {
	ACTIVITY_IDLE,
	ACTIVITY_OPENING, /* the server does not know of it yet */
	ACTIVITY_CLOSING, /* the server has closed it, and the kernel still has data for the client */
	ACTIVITY_REQUEST,
	ACTIVITY_SESSION, /* a request of a client that sends many short ones, so the next may follow at once
			   */
	ACTIVITY_COUNT
};

/* limit_ms: a request that has had no answer for this time is too long to wait for. */
enum activity activity_of(const struct tcp_socket *socket, uint32_t limit_ms);
