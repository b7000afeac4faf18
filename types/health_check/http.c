#include "health_check/http.h"

#include <errno.h>
#include <grp.h>
#include <microhttpd.h>
#include <poll.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/stat.h>

#include "base/clock.h"
#include "health_check/facts.h"

#define EMPTY_DIR	 "/run/cluster/health-check"
#define NOBODY		 65534
#define ANSWER_MS	 1000 /* a check waits so long for clusterd */
#define IDLE_S		 5
#define CONNECTION_BYTES 16384
/* A connection is ended when this many have come after it.  So slow clients never keep a check out. */
#define CONNECTIONS_MAX 512

struct server {
	int channel;
	struct facts facts;
	int64_t received_ms;
	bool is_asking; /* a question is open */
	struct MHD_Connection *connections[CONNECTIONS_MAX];
	size_t next; /* the place of the next connection, and of the oldest */
};

static int64_t now_ms(void)
{
	return (int64_t)clock_ms(CLOCK_BOOTTIME);
}

/* ---- the facts ---- */

static bool receive_facts(struct server *s, int64_t wait_ms)
{
	if (poll(&(struct pollfd){ .fd = s->channel, .events = POLLIN }, 1, (int)wait_ms) <= 0)
		return false;
	if (recv(s->channel, &s->facts, sizeof s->facts, 0) != sizeof s->facts)
		_exit(0); /* the other process has ended */
	s->is_asking = false;
	s->received_ms = now_ms();
	return true;
}

static bool are_current(const struct server *s)
{
	int64_t now = now_ms();

	return now - s->received_ms < FACTS_REUSE_MS && (!s->facts.is_member || now < s->facts.until_ms);
}

/* If clusterd is late, only the first check waits for it.  The others fail at once, until it has answered. */
static struct facts current_facts(struct server *s)
{
	for (int64_t end_ms = now_ms() + ANSWER_MS; !are_current(s);) {
		if (s->is_asking || now_ms() >= end_ms)
			return (struct facts){ 0 };
		s->is_asking = send(s->channel, "?", 1, MSG_NOSIGNAL) == 1;
		(void)receive_facts(s, MAX(end_ms - now_ms(), INT64_C(0)));
	}
	return s->facts;
}

/* ---- requests ---- */

static enum MHD_Result note_parameter(void *ctx, enum MHD_ValueKind kind, const char *name, const char *value)
{
	struct check *check = ctx;

	if (value && *value && streq(name, "lag") && !check->lag)
		check->lag = value;
	check->tells_leaving |= value && streq(name, "leaving") && streq(value, "404");
	check->has_tag |= value && *value && text_after(name, "tag_");
	return MHD_YES;
}

static enum MHD_Result respond(struct MHD_Connection *connection, unsigned status, const char *body)
{
	struct MHD_Response *response =
		MHD_create_response_from_buffer(strlen(body), (void *)body, MHD_RESPMEM_MUST_COPY);
	enum MHD_Result result = MHD_NO;

	if (response && MHD_add_response_header(response, "Content-Type", "application/json") &&
	    MHD_add_response_header(response, "Cache-Control", "no-store") &&
	    MHD_add_response_header(response, "Allow", "GET, HEAD, OPTIONS") &&
	    MHD_add_response_header(response, "Connection", "close"))
		result = MHD_queue_response(connection, status, response);
	MHD_destroy_response(response);
	return result;
}

static enum MHD_Result on_request(void *ctx, struct MHD_Connection *connection, const char *path,
				  const char *method, const char *version, const char *upload,
				  size_t *upload_size, void **request)
{
	static const char *const methods[] = { "GET", "HEAD", "OPTIONS" };
	struct check check = { .path = path };
	struct facts facts;
	char body[80];

	if (!IS_ONE_OF(method, methods))
		return respond(connection, MHD_HTTP_METHOD_NOT_ALLOWED, "");
	(void)MHD_get_connection_values(connection, MHD_GET_ARGUMENT_KIND, note_parameter, &check);
	facts = current_facts(ctx);
	text_printf(body, sizeof body, "{\"state\": \"%s\", \"role\": \"%s\"}\n",
		    !facts.is_member ? "unknown"
		    : facts.runs     ? "running"
				     : "stopped",
		    facts.is_primary			       ? "primary"
		    : facts.leads			       ? "standby_leader"
		    : facts.is_replica || facts.serves_readers ? "replica"
							       : "none");
	return respond(connection, check_status(&check, &facts), streq(method, "OPTIONS") ? "" : body);
}

static void on_connection(void *ctx, struct MHD_Connection *connection, void **place,
			  enum MHD_ConnectionNotificationCode code)
{
	struct server *s = ctx;
	struct MHD_Connection **at =
		code == MHD_CONNECTION_NOTIFY_STARTED ? &s->connections[s->next] : *place;

	if (code != MHD_CONNECTION_NOTIFY_STARTED) {
		*at = *at == connection ? NULL : *at;
		return;
	}
	if (*at)
		(void)shutdown(MHD_get_connection_info(*at, MHD_CONNECTION_INFO_CONNECTION_FD)->connect_fd,
			       SHUT_RDWR);
	*at = connection;
	*place = at;
	s->next = (s->next + 1) % CONNECTIONS_MAX;
}

/* ---- the process ---- */

/* In the empty directory it reaches neither files nor the sockets of the cluster. */
static int drop_privileges(struct err *err)
{
	(void)mkdir(EMPTY_DIR, 0555); /* chdir() reports a failure */
	if (chdir(EMPTY_DIR) < 0 || chroot(".") < 0 || setgroups(0, NULL) < 0 ||
	    setresgid(NOBODY, NOBODY, NOBODY) < 0 || setresuid(NOBODY, NOBODY, NOBODY) < 0 ||
	    setrlimit(RLIMIT_NPROC, &(struct rlimit){ 0, 0 }) < 0 ||
	    prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) < 0 || prctl(PR_SET_DUMPABLE, 0) < 0)
		return err_set(err, -errno, "cannot give up the privileges of root: %s", strerror(errno));
	return 0;
}

int http_serve(int listener, int channel, struct err *err)
{
	struct server s = { .channel = channel };
	struct MHD_Daemon *daemon;
	int r = drop_privileges(err);

	if (r < 0)
		return r;
	daemon = MHD_start_daemon(
		MHD_USE_EPOLL, 0, NULL, NULL, on_request, &s, MHD_OPTION_LISTEN_SOCKET, listener,
		MHD_OPTION_NOTIFY_CONNECTION, on_connection, &s, MHD_OPTION_CONNECTION_LIMIT,
		CONNECTIONS_MAX * 3U / 2, MHD_OPTION_CONNECTION_TIMEOUT, (unsigned)IDLE_S,
		MHD_OPTION_CONNECTION_MEMORY_LIMIT, (size_t)CONNECTION_BYTES, MHD_OPTION_END);
	if (!daemon)
		return err_set(err, -EIO, "cannot start the HTTP server");
	for (;;) {
		struct pollfd fds[] = {
			{ .fd = MHD_get_daemon_info(daemon, MHD_DAEMON_INFO_EPOLL_FD)->epoll_fd,
			  .events = POLLIN },
			{ .fd = channel, .events = POLLIN },
		};
		MHD_UNSIGNED_LONG_LONG wait_ms;

		(void)poll(fds, ARRAY_SIZE(fds), MHD_get_timeout(daemon, &wait_ms) ? (int)wait_ms : -1);
		if (fds[1].revents)
			(void)receive_facts(&s, 0);
		(void)MHD_run(daemon);
	}
}
