/* Answers.  Each one passes send_response(), which adds the security headers. */
#include "observe/events/metrics.h"
#include "observe/web/host.h"
#include "observe/web/http/client.h"
#include "observe/web/http/gzip.h"
#include "observe/web/http/openapi.h"

#define JSON_TYPE    "application/json"
#define STREAM_BLOCK 16384      /* bytes */
#define LONG_TEXT    16384      /* bytes; shorter answers are not compressed, so the size cannot reveal a token in them */

static const struct { const char *name, *value; } fixed_headers[] = {
	{ "X-Content-Type-Options",     "nosniff" },
	{ "X-Frame-Options",            "DENY" },
	{ "Referrer-Policy",            "same-origin" },
	{ "Cross-Origin-Opener-Policy", "same-origin" },
	{ "Permissions-Policy",         "camera=(), geolocation=(), microphone=()" },
};

/* The page may contact the other nodes, to find one that is alive. */
char *response_policy(const struct web_peer_list *peers)
{
	struct buf policy = { 0 };

	buf_puts(&policy, "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; base-uri 'none'; form-action 'self'; "
			  "frame-ancestors 'none'; require-trusted-types-for 'script'; trusted-types lit-html; connect-src 'self'");
	FOR_ALL(peer, *peers)
		buf_printf(&policy, " %s", peer->url);
	return buf_take(&policy);
}

/* The page of another node cannot read an answer, but it learns whether it may have it.  With "?member" that says whether this node is one. */
static bool is_for_peers(const struct client *client)
{
	const struct http_config *config = &client->http->config;

	if (!client->now.route || client->now.route->action != DO_ALIVE)
		return false;
	return !MHD_lookup_connection_value(client->connection, MHD_GET_ARGUMENT_KIND, "member") || config->is_live(config->ctx);
}

static enum MHD_Result send_response(struct client *client, unsigned status, const char *type, struct MHD_Response *response)
{
	_cleanup_free_ char *host = host_parse(client_header(client, "Host") ?: "");
	bool for_peers = is_for_peers(client);
	enum MHD_Result result;

	for (size_t i = 0; i < ARRAY_SIZE(fixed_headers); i++)
		MHD_add_response_header(response, fixed_headers[i].name, fixed_headers[i].value);
	MHD_add_response_header(response, "Content-Type", type);
	MHD_add_response_header(response, "Content-Security-Policy", client->http->policy);
	MHD_add_response_header(response, "Cross-Origin-Resource-Policy", for_peers ? "cross-origin" : "same-origin");
	MHD_add_response_header(response, "Cache-Control", MHD_get_response_header(response, "ETag") ? "no-cache" : "no-store");
	/* HSTS holds for all ports of a host.  For localhost it would lock the user out of other servers on the same laptop. */
	if (!host || !streq(host, "localhost"))
		MHD_add_response_header(response, "Strict-Transport-Security", "max-age=31536000");
	if (client->now.phase == READING)
		client_enter(client, WRITING);
	result = MHD_queue_response(client->connection, status, response);
	MHD_destroy_response(response);
	return result;
}

static bool accepts_gzip(const struct client *client)
{
	return strstr(client_header(client, "Accept-Encoding") ?: "", "gzip");
}

/* Takes over the text. */
static struct MHD_Response *text_response(const struct client *client, char *text)
{
	struct MHD_Response *response;
	size_t size = strlen(text);
	char *bytes;

	if (size < LONG_TEXT || !accepts_gzip(client))
		return MHD_create_response_from_buffer(size, text, MHD_RESPMEM_MUST_FREE);
	bytes = gzip_whole(text, size, false, &size);
	free(text);
	response = MHD_create_response_from_buffer(size, bytes, MHD_RESPMEM_MUST_FREE);
	MHD_add_response_header(response, "Content-Encoding", "gzip");
	return response;
}

/* Takes over the text. */
static enum MHD_Result send_text(struct client *client, unsigned status, const char *type, char *text)
{
	struct MHD_Response *response = text_response(client, text);
	const struct web_verdict *verdict = client->now.verdict ?: &no_web_verdict;

	if (verdict->has.cookie) {
		_cleanup_free_ char *header = xasprintf("%s=%s; Path=/; Secure; HttpOnly; SameSite=Strict%s", client->http->cookie_name,
							verdict->cookie, *verdict->cookie ? "" : "; Max-Age=0");

		MHD_add_response_header(response, "Set-Cookie", header);
	}
	if (status == MHD_HTTP_TOO_MANY_REQUESTS) {
		_cleanup_free_ char *seconds = xasprintf("%d", verdict->has.retry_s ? (int)verdict->retry_s : 1);

		MHD_add_response_header(response, "Retry-After", seconds);
	}
	return send_response(client, status, type, response);
}

enum MHD_Result respond_json(struct client *client, struct answer answer)
{
	_cleanup_json_ json_t *body = answer.body;

	return send_text(client, answer.status, JSON_TYPE, ju_dump(body));
}

enum MHD_Result respond_file(struct client *client, const struct file *file)
{
	bool gzip = accepts_gzip(client);
	bool cached = strstr(client_header(client, "If-None-Match") ?: "", file->etag);
	struct MHD_Response *response = MHD_create_response_from_buffer(gzip ? file->gzip_size : file->plain_size, gzip ? file->gzip : file->plain,
									MHD_RESPMEM_PERSISTENT);

	MHD_add_response_header(response, "ETag", file->etag);
	MHD_add_response_header(response, "Vary", "Accept-Encoding");
	if (gzip)
		MHD_add_response_header(response, "Content-Encoding", "gzip");
	return send_response(client, cached ? MHD_HTTP_NOT_MODIFIED : MHD_HTTP_OK, file->type, response);
}

/* ---- events ---- */

static ssize_t on_stream_read(void *ctx, uint64_t position, char *to, size_t size)
{
	struct client *client = ctx;
	size_t n;

	if (client->dropped)
		return MHD_CONTENT_READER_END_WITH_ERROR;
	client_enter(client, STREAMING);
	n = sse_read(client->http->config.sse, &client->now.reader, to, size);
	if (!n && !client->suspended)
		client_suspend(client);
	return (ssize_t)n;
}

static enum MHD_Result respond_stream(struct client *client)
{
	const struct client *other;
	struct MHD_Response *response;
	unsigned all = 0, own = 0;

	LIST_FOREACH(other, &client->http->clients, link)
		if (other->now.phase == STREAMING) {
			all++;
			own += streq(other->now.verdict->user, client->now.verdict->user);
		}
	if (all >= STREAMS_MAX || own >= STREAMS_USER_MAX)
		return respond_json(client, answer_error(429, "Too many pages watch this node. Close some, or use another node."));
	sse_reader_init(&client->now.reader, client->http->config.sse, client_header(client, "Last-Event-ID"));
	client_enter(client, STREAMING);
	response = MHD_create_response_from_callback(MHD_SIZE_UNKNOWN, STREAM_BLOCK, on_stream_read, client, NULL);
	/* Accept-Encoding alone is not enough: many libraries send it, and then hold back what they have unpacked. */
	if (streq(MHD_lookup_connection_value(client->connection, MHD_GET_ARGUMENT_KIND, "encoding") ?: "", "gzip")) {
		sse_reader_compress(&client->now.reader);
		MHD_add_response_header(response, "Content-Encoding", "gzip");
	}
	return send_response(client, MHD_HTTP_OK, "text/event-stream", response);
}

enum MHD_Result respond_verdict(struct client *client)
{
	const struct http_config *config = &client->http->config;
	const struct web_verdict *verdict = client->now.verdict;

	if (!verdict->allowed)
		return send_text(client, verdict->has.status ? (unsigned)verdict->status : 500, JSON_TYPE, xstrdup(verdict->body));
	switch (client->now.route->action) {
	case DO_ALIVE:   return respond_json(client, answer_ok(ju_pack("{sb}", "member", config->is_live(config->ctx))));
	case DO_EVENTS:  return respond_stream(client);
	case DO_STATE:   return send_text(client, MHD_HTTP_OK, JSON_TYPE, config->state_text(config->ctx));
	case DO_METRICS: return send_text(client, MHD_HTTP_OK, METRICS_CONTENT_TYPE, config->metrics_text(config->ctx));
	case DO_OPENAPI: return respond_json(client, answer_ok(openapi_describe(client->http->cookie_name)));
	default:         return MHD_NO;
	}
}
