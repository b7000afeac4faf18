/* A connection and its current request.  Private to http.c (connections), request.c (reads requests) and response.c (writes answers).
 *
 *     READING -> ASKING webd -> WRITING -> READING ...
 *                            -> STREAMING events, until the connection ends */
#pragma once
#include <sys/queue.h>

#include "observe/web/http/http.h"
#include "observe/web/rate.h"
#include "observe/web/routes.h"

#define CLIENTS_MAX      800    /* one more closes the slowest connection */
#define STREAMS_MAX      500    /* above these two limits a request for events gets 429 */
#define STREAMS_USER_MAX 250
#define READ_MS          10000  /* for the TLS handshake and a whole request; also the life of an idle connection */
#define WRITE_MS         60000  /* for a whole answer, or for one piece of a stream */

enum phase { READING, ASKING, WRITING, STREAMING };

struct exchange {
	enum phase phase;
	const struct route *route;      /* NULL: the request is for a file */
	bool       admitted;            /* its headers are checked */
	struct buf body;
	int64_t    id;                  /* of the message to webd */
	const struct web_verdict *verdict;      /* the answer of webd; NULL: none yet */
	struct sse_reader reader;
};

struct client {
	LIST_ENTRY(client) link;
	struct http *http;
	struct MHD_Connection *connection;
	char     address[INET6_ADDRSTRLEN];
	uint64_t since_ms;              /* begin of the phase, or last progress of a stream */
	bool     suspended, dropped;
	struct exchange now;
};

struct http {
	struct http_config config;
	struct MHD_Daemon *daemon;
	LIST_HEAD(, client) clients;
	struct rate requests;           /* by address */
	int64_t last_id;
	char   *host, *cookie_name, *policy;
};

void client_enter(struct client *client, enum phase phase);
void client_suspend(struct client *client);                             /* until webd answers, or there are new events */
const char *client_header(const struct client *client, const char *name);       /* NULL: the request has none */
const char *client_cookie(const struct client *client);                 /* "": none */

/* libmicrohttpd calls for the headers, for each piece of the body, at its end, and after client_suspend().  MHD_NO closes the connection. */
enum MHD_Result request_continue(struct client *client, const char *method, const char *path, const char *data, size_t *size);

enum MHD_Result respond_json(struct client *client, struct answer answer);
enum MHD_Result respond_file(struct client *client, const struct file *file);
enum MHD_Result respond_verdict(struct client *client);
/* The Content-Security-Policy; caller frees. */
char *response_policy(const struct web_peer_list *peers);
