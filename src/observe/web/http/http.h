/* The HTTP server, on libmicrohttpd.  It serves the files of the page itself, and passes every other request on to webd. */
#pragma once
#include <microhttpd.h>
#include <uv.h>

#include "base/shapes/web.h"
#include "observe/web/http/sse.h"
#include "observe/web/http/files.h"

/* Everything in it is borrowed for the life of the server. */
struct http_config {
	uv_loop_t    *loop;             /* only its clock is used */
	int           listen_fd;
	const char   *pem;              /* key and certificates; NULL: no TLS and no listening socket, for the fuzzer */
	const struct web_names *names;
	const struct files *files;
	const struct sse   *sse;
	void  (*ask)(void *ctx, json_t *request /* taken */);   /* the answer comes later, by http_receive() */
	char *(*state_text)(void *ctx);                         /* the server frees these two texts */
	char *(*metrics_text)(void *ctx);
	bool  (*is_live)(void *ctx);
	void   *ctx;
};

struct http;

struct http *http_new(const struct http_config *config);        /* NULL: libmicrohttpd cannot start */
struct http *http_free(struct http *http);                      /* returns NULL */
/* The caller runs it, in the mode "external select". */
struct MHD_Daemon *http_daemon(const struct http *http);
void http_receive(struct http *http, const json_t *message);    /* a message of webd */
void http_wake_streams(struct http *http);
/* Closes the connections of clients that are too slow.  Call it every second. */
void http_expire(struct http *http);
