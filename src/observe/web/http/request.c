/* Checks a request, reads its body, and passes it on to webd. */
#include <inttypes.h>
#include <strings.h>

#include "observe/web/host.h"
#include "observe/web/http/client.h"
#include "observe/web/web.h"

#define BEARER "Bearer "

/* Another name could belong to an attacker who has pointed it at this node (DNS rebinding).  That is not possible with an IP address. */
static bool is_our_host(const struct http *http, const char *header)
{
	_cleanup_free_ char *host = host_parse(header);
	unsigned char address[16];

	return host && (streq(host, http->host) || streq(host, "localhost") || host_address(host, address));
}

/* Browsers send Origin with every POST and DELETE.  Other programs need not. */
static bool is_our_origin(const char *origin, const char *host)
{
	return !origin || (strncmp(origin, HTTPS, strlen(HTTPS)) == 0 && strieq(origin + strlen(HTTPS), host));
}

/* Status 0: the request may go on. */
static struct answer check_headers(struct client *client)
{
	const char *host = client_header(client, "Host") ?: "", *length = client_header(client, "Content-Length");
	struct http *http = client->http;
	int64_t now_ms = (int64_t)uv_now(http->config.loop);
	int bytes;

	if (rate_wait_ms(&http->requests, client->address, now_ms))
		return answer_error(429, "Too many requests come from your address. Try again in a moment.");
	rate_count(&http->requests, client->address, 1, now_ms);
	if (!is_our_host(http, host))
		return answer_error(421, "The manager does not know this host name. Set it with: cluster manager --url NODE=https://HOST:PORT");
	if (!is_our_origin(client_header(client, "Origin"), host))
		return answer_error(403, "Pages of other sites may not use the manager.");
	if (client_header(client, "Transfer-Encoding"))
		return answer_error(411, "Send the body with Content-Length, not in chunks.");
	if (length && number_parse(length, 0, WEB_BODY_MAX, &bytes) < 0)
		return answer_error(413, "The body of a request may have %u bytes at most.", WEB_BODY_MAX);
	return (struct answer) { 0 };
}

static enum MHD_Result add_parameter(void *query, enum MHD_ValueKind kind, const char *name, const char *value)
{
	_cleanup_json_ json_t *key = ju_string(name);

	ju_set_str(query, json_string_value(key), value ?: "");
	return MHD_YES;
}

/* The query of a GET, else the body.  NULL: the body is not JSON. */
static json_t *read_arguments(const struct client *client)
{
	const struct buf *body = &client->now.body;
	json_t *query;

	if (route_changes(client->now.route))
		return body->len ? json_loadb(body->s, body->len, JSON_REJECT_DUPLICATES, NULL) : json_object();
	query = json_object();
	MHD_get_connection_values(client->connection, MHD_GET_ARGUMENT_KIND, add_parameter, query);
	return query;
}

/* The message has only texts and one number, so that no process of root parses a structure that comes from the network. */
static enum MHD_Result ask_webd(struct client *client, const char *path)
{
	const char *authorization = client_header(client, "Authorization") ?: "";
	_cleanup_json_ json_t *arguments = read_arguments(client);
	struct http *http = client->http;
	json_t *request;

	if (!json_is_object(arguments))
		return respond_json(client, answer_error(400, "The body must be a JSON object."));
	client->now.id = ++http->last_id;
	request = ju_pack("{sI,ss,ss,ss,ss,ss*,ss*}", "id", (json_int_t)client->now.id, "method", client->now.route->method, "path", path,
			  "address", client->address, "cookie", client_cookie(client), "csrf", client_header(client, "X-CSRF-Token"),
			  "bearer", strncasecmp(authorization, BEARER, strlen(BEARER)) == 0 ? authorization + strlen(BEARER) : NULL);
	if (client->now.route->action == DO_LOGIN) {
		_cleanup_shape_ const struct web_login *login = web_login_read(arguments);

		json_object_update_new(request, web_login_json(login));
	} else {
		_cleanup_free_ char *body = ju_dump(arguments);

		ju_set_str(request, "body", body);
	}
	if (client_header(client, "X-Shared"))
		ju_set_new(request, "shared", json_sprintf("%" PRIu64 "-%" PRIu64, http->config.sse->changes, http->config.sse->states));
	client_enter(client, ASKING);
	client_suspend(client);
	http->config.ask(http->config.ctx, request);
	return MHD_YES;
}

static enum MHD_Result dispatch(struct client *client, const char *method, const char *path)
{
	const struct file *file = files_find(client->http->config.files, path);

	client->now.route = route_find(method, path, NULL);
	if (client->now.route)
		return ask_webd(client, path);
	if (file && (streq(method, "GET") || streq(method, "HEAD")))
		return respond_file(client, file);
	if (file || route_find(NULL, path, NULL))
		return respond_json(client, answer_error(405, "This method is not allowed here; see " WEB_API "openapi.json."));
	return respond_json(client, answer_error(404, "There is nothing at this address; see " WEB_API "openapi.json."));
}

enum MHD_Result request_continue(struct client *client, const char *method, const char *path, const char *data, size_t *size)
{
	struct exchange *now = &client->now;

	if (!now->admitted) {
		struct answer refusal = check_headers(client);

		now->admitted = !refusal.status;
		return now->admitted ? MHD_YES : respond_json(client, refusal);
	}
	if (*size) {
		buf_add(&now->body, data, *size);
		*size = 0;
		return now->body.len <= WEB_BODY_MAX ? MHD_YES : MHD_NO;
	}
	if (now->phase == READING)
		return dispatch(client, method, path);
	return now->verdict ? respond_verdict(client) : MHD_YES;
}
