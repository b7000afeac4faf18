/* libFuzzer target: any input as the bytes of a connection to the manager, after TLS.  They pass through libmicrohttpd and the code of
 * webd-http.  This file plays webd, and allows every request. */
#include "observe/web/http/http.h"
#include "observe/web/root/sessions.h"

#define PIECES     3            /* the input arrives in pieces */
#define ROUNDS     6            /* of the server after each piece */
#define INPUT_MAX  100000       /* bytes; they fit into the socket */

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static char *make_text(void *ctx) { return xstrdup("{}"); }

static void on_ask(void *ctx, json_t *request)
{
	static const struct pmf_key key = { "key", 32 };
	static struct sessions sessions;
	const struct route *route = route_find(ju_str(request, "method", ""), ju_str(request, "path", ""), NULL);
	json_t **verdict = ctx, *value;
	const char *name;

	assert(route && !*verdict);
	json_object_foreach(request, name, value)
		assert(json_is_string(value) || streq(name, "id"));
	assert(!ticket_redeem(&sessions, &key, ju_str(request, "ticket", ""), 0));
	*verdict = ju_pack("{sO,sb,si,ss,ss}", "id", json_object_get(request, "id"), "allowed", route->action <= DO_OPENAPI, "status", 200,
			   "body", "{}", "cookie", "c");
	json_decref(request);
}

static bool is_live(void *ctx) { return true; }

static void run_server(struct http *http, int client, json_t **verdict)
{
	char answer[65536];

	for (int round = 0; round < ROUNDS; round++) {
		MHD_run(http_daemon(http));
		if (*verdict)
			http_receive(http, *verdict);
		json_decref(TAKE_PTR(*verdict));
		while (read(client, answer, sizeof answer) > 0)
			;
	}
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	_cleanup_json_ json_t *names = ju_pack("{ss,ss}", "node", "n", "url", "https://n:3000"), *verdict = NULL;
	_cleanup_shape_ const struct web_names *site = web_names_read(names);
	struct file page = { (char *)"/index.html", "text/html", "W/\"1\"", (char *)"p", (char *)"z", 1, 1 };
	const struct sockaddr_in address = { .sin_family = AF_INET };
	_cleanup_(sse_done) struct sse sse = { .epoch = 1 };
	const struct files files = { &page, 1 };
	struct http *http = http_new(&(struct http_config) {
		.loop = uv_default_loop(), .names = site, .files = &files, .sse = &sse, .ask = on_ask, .state_text = make_text,
		.metrics_text = make_text, .is_live = is_live, .ctx = &verdict,
	});
	int pair[2];

	if (!http || socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, pair) < 0 ||
	    MHD_add_connection(http_daemon(http), pair[1], (const struct sockaddr *)&address, sizeof address) != MHD_YES)
		abort();
	sse_set_state(&sse, "{}");
	size = MIN(size, (size_t)INPUT_MAX);
	for (size_t piece = 0; size && piece < PIECES; piece++) {
		size_t from = size * piece / PIECES, to = size * (piece + 1) / PIECES;

		(void)send(pair[0], data + from, to - from, MSG_NOSIGNAL);      /* the server may have closed the connection */
		sse_add_change(&sse, names);
		http_wake_streams(http);
		run_server(http, pair[0], &verdict);
	}
	close(pair[0]);
	http_free(http);
	return 0;
}
