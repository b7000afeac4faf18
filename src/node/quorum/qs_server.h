/* The quorum server: nodes of many clusters connect and send requests.  A change is answered when it is on the disk. */
#pragma once
#include <uv.h>

#include "node/quorum/qs_tls.h"

#define QS_NODES_MAX       512          /* connections after their hello; more are refused */
#define QS_STRANGERS_MAX   128          /* connections before their hello; above that an old one is closed, see make_room() */
#define QS_BACKLOG         4096         /* connections that the kernel queues until they are accepted; more have to wait a second */
#define QS_CLUSTERS_MAX    256          /* more are refused */
#define QS_WAITING_MAX     16           /* unanswered requests of one connection; above that it is closed */
#define QS_OUTPUT_MAX      (256u << 10) /* bytes that a client has not read yet; above that its connection is closed */
#define QS_HELLO_MS        3000         /* a connection without a hello is closed after this time */

struct qs_server;

struct qs_server_config {
	const char *dir;
	int         port;
	const struct qs_credentials *credentials;       /* NULL: plain; any client may change the keys of any cluster */
};

/* The server begins to serve when the loop runs. */
int qs_server_new(uv_loop_t *loop, const struct qs_server_config *config, struct qs_server **ret, struct err *err);
