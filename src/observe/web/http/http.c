/* Connections and their time limits.  The timeout of libmicrohttpd is not enough, because each received byte starts it again. */
#include "observe/web/http/http.h"

#include "base/portable.h"
#include "observe/web/host.h"
#include "observe/web/http/client.h"

#define TLS_PRIORITIES "SECURE128:-VERS-ALL:+VERS-TLS1.3:+VERS-TLS1.2:-RSA:-MAC-ALL:+AEAD"
#define CLOSING_MAX    100      /* room for dropped connections; with CLIENTS_MAX it must stay below FD_SETSIZE */

static const struct rate request_limit = { .burst = 2000, .interval_ms = 5 };

const char *client_header(const struct client *client, const char *name)
{
	return MHD_lookup_connection_value(client->connection, MHD_HEADER_KIND, name);
}

const char *client_cookie(const struct client *client)
{
	return MHD_lookup_connection_value(client->connection, MHD_COOKIE_KIND, client->http->cookie_name) ?: "";
}

void client_enter(struct client *client, enum phase phase)
{
	client->now.phase = phase;
	client->since_ms = uv_now(client->http->config.loop);
}

void client_suspend(struct client *client)
{
	client->suspended = true;
	MHD_suspend_connection(client->connection);
}

static void client_resume(struct client *client)
{
	if (client->suspended)
		MHD_resume_connection(client->connection);
	client->suspended = false;
}

/* libmicrohttpd then finds the socket closed, and cleans up. */
static void client_drop(struct client *client)
{
	client->dropped = true;
	(void)shutdown(MHD_get_connection_info(client->connection, MHD_CONNECTION_INFO_CONNECTION_FD)->connect_fd, SHUT_RDWR);
	client_resume(client);
}

static void client_forget_request(struct client *client)
{
	buf_done(&client->now.body);
	shape_free(client->now.verdict);
	sse_reader_done(&client->now.reader);
	client->now = (struct exchange) { 0 };
	client_enter(client, READING);
}

/* Idle connections must not keep a new client out. */
static void make_room(struct http *http)
{
	struct client *client, *slowest = NULL;
	unsigned count = 0;

	LIST_FOREACH(client, &http->clients, link) {
		if (client->dropped)
			continue;
		count++;
		if ((client->now.phase == READING || client->now.phase == WRITING) && (!slowest || client->since_ms <= slowest->since_ms))
			slowest = client;
	}
	if (count >= CLIENTS_MAX && slowest)
		client_drop(slowest);
}

static struct client *client_new(struct http *http, struct MHD_Connection *connection)
{
	const struct sockaddr *peer = MHD_get_connection_info(connection, MHD_CONNECTION_INFO_CLIENT_ADDRESS)->client_addr;
	struct client *client = xcalloc(1, sizeof *client);
	char address[INET6_ADDRSTRLEN] = "";
	const char *colon;

	*client = (struct client) { .http = http, .connection = connection };
	ip_name(peer, address, sizeof address);        /* the socket has only IP clients */
	colon = strchr(address, '.') ? strrchr(address, ':') : NULL;    /* IPv4 on an IPv6 socket: ::ffff:10.0.0.1 */
	text_printf(client->address, sizeof client->address, "%s", colon ? colon + 1 : address);
	client_enter(client, READING);
	make_room(http);
	LIST_INSERT_HEAD(&http->clients, client, link);
	return client;
}

/* ---- callbacks of libmicrohttpd ---- */

static void on_connection(void *http, struct MHD_Connection *connection, void **context, enum MHD_ConnectionNotificationCode code)
{
	struct client *client = *context;

	if (code == MHD_CONNECTION_NOTIFY_STARTED) {
		*context = client_new(http, connection);
		return;
	}
	client_forget_request(client);
	LIST_REMOVE(client, link);
	free(client);
}

static struct client *client_of(struct MHD_Connection *connection)
{
	return MHD_get_connection_info(connection, MHD_CONNECTION_INFO_SOCKET_CONTEXT)->socket_context;
}

static enum MHD_Result on_request(void *http, struct MHD_Connection *connection, const char *path, const char *method, const char *version,
				  const char *data, size_t *size, void **context)
{
	struct client *client = client_of(connection);

	return client->dropped ? MHD_NO : request_continue(client, method, path, data, size);
}

static void on_completed(void *http, struct MHD_Connection *connection, void **context, enum MHD_RequestTerminationCode code)
{
	client_forget_request(client_of(connection));
}

/* A text with %00 stays encoded, so that the NUL cannot hide the rest of it. */
static size_t on_unescape(void *http, struct MHD_Connection *connection, char *text)
{
	return strstr(text, "%00") ? strlen(text) : MHD_http_unescape(text);
}

/* ---- the server ---- */

struct http *http_new(const struct http_config *config)
{
	struct http *http = xcalloc(1, sizeof *http);
	const struct MHD_OptionItem none[] = { { MHD_OPTION_END } }, tls[] = {
		{ MHD_OPTION_LISTEN_SOCKET, config->listen_fd },
		{ MHD_OPTION_HTTPS_MEM_KEY, 0, (void *)config->pem },
		{ MHD_OPTION_HTTPS_MEM_CERT, 0, (void *)config->pem },
		{ MHD_OPTION_HTTPS_PRIORITIES, 0, (void *)TLS_PRIORITIES },
		{ MHD_OPTION_END },
	};

	http->config = *config;
	http->requests = request_limit;
	http->host = host_of_url(config->names->url);
	/* Cookies ignore the port.  With the node in the name, tunnels to several nodes can end on one host. */
	http->cookie_name = xasprintf("__Host-parhelion-%s", config->names->node);
	http->policy = response_policy(&config->names->peers);
	http->daemon = MHD_start_daemon(MHD_ALLOW_SUSPEND_RESUME | (config->pem ? MHD_USE_TLS : MHD_USE_NO_LISTEN_SOCKET), 0, NULL, NULL,
					on_request, http,
					MHD_OPTION_ARRAY, config->pem ? tls : none,
					MHD_OPTION_CONNECTION_LIMIT, CLIENTS_MAX + CLOSING_MAX,
					MHD_OPTION_STRICT_FOR_CLIENT, 1,
					MHD_OPTION_NOTIFY_CONNECTION, on_connection, http,
					MHD_OPTION_NOTIFY_COMPLETED, on_completed, http,
					MHD_OPTION_UNESCAPE_CALLBACK, on_unescape, http,
					MHD_OPTION_END);
	return http->daemon ? http : http_free(http);
}

struct http *http_free(struct http *http)
{
	struct client *client;

	LIST_FOREACH(client, &http->clients, link)
		client_drop(client);
	MHD_stop_daemon(http->daemon);
	rate_done(&http->requests);
	free(http->host);
	free(http->cookie_name);
	free(http->policy);
	free(http);
	return NULL;
}

struct MHD_Daemon *http_daemon(const struct http *http) { return http->daemon; }

void http_receive(struct http *http, const json_t *message)
{
	_cleanup_shape_ const struct web_verdict *verdict = web_verdict_read(message);
	struct client *client;

	LIST_FOREACH(client, &http->clients, link) {
		struct exchange *now = &client->now;

		if (verdict->has.ended && now->verdict && now->route->action == DO_EVENTS && streq(client_cookie(client), verdict->ended)) {
			client_drop(client);
		} else if (now->phase == ASKING && now->id == verdict->id) {
			now->verdict = web_verdict_read(message);
			client_enter(client, WRITING);
			client_resume(client);
		}
	}
}

void http_wake_streams(struct http *http)
{
	struct client *client;

	LIST_FOREACH(client, &http->clients, link)
		if (client->now.phase == STREAMING)
			client_resume(client);
}

void http_expire(struct http *http)
{
	struct client *client;

	LIST_FOREACH(client, &http->clients, link)
		if (!client->suspended && uv_now(http->config.loop) - client->since_ms > (client->now.phase == READING ? READ_MS : WRITE_MS))
			client_drop(client);
}
