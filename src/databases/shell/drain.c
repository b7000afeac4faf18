/* The drain tool of an instance (src/network/drain/README.md).  It ends each session between two
 * transactions, so that no transaction fails.  A young session may be that of a single request, which closes
 * it by itself. */
#include <errno.h>
#include <netinet/tcp.h>
#include <poll.h>

#include "base/clock.h"
#include "databases/shell/shell.h"
#include "network/net/tcp_sockets.h"

#define YOUNG_MS 1000
#define LOGIN_MS 1000 /* connections without a session are awaited so long */
#define BUSY_MS	 250  /* a session that never pauses is awaited so long */
#define LOOK_MS	 3

struct sockets {
	int port;
	size_t count;
};

static void count_socket(const struct tcp_socket *socket, void *ctx)
{
	struct sockets *sockets = ctx;

	sockets->count += ntohs(socket->local_port) == sockets->port;
}

static size_t count_sockets(const struct instance *in)
{
	struct sockets sockets = { in->port };

	(void)tcp_sockets_list(1 << TCP_ESTABLISHED, count_socket,
			       &sockets); /* then logins are not awaited */
	return sockets.count;
}

/* A socket without a session is a login.  The sockets are counted first, because a session that is ended
 * would hide one. */
static int await_sessions(struct instance *in, struct err *err)
{
	const struct session_ender *ender = in->db->sessions;
	int64_t began_ms = monotonic_ms(), young_ms = began_ms;

	for (;; (void)poll(NULL, 0, LOOK_MS)) {
		int64_t now_ms = monotonic_ms();
		size_t sockets = now_ms < began_ms + LOGIN_MS ? count_sockets(in) : 0;
		struct sessions sessions;
		int r = ender->end_idle(in, YOUNG_MS, now_ms - young_ms - BUSY_MS, &sessions, err);

		if (r < 0)
			return r;
		if (sessions.young && now_ms < began_ms + LOGIN_MS + YOUNG_MS)
			young_ms = now_ms;
		else if (!sessions.busy && sockets <= sessions.connections)
			return 0;
	}
}

int drain_run(struct instance *in, struct err *err)
{
	const struct keeper_report keeper = keeper_report_read(method_str(in->m, "Role", ""));
	char unused;
	int r;

	in->server = keeper.server;
	if (!in->server || keeper.is_closed)
		return 0;
	r = in->db->sessions->prepare(in, keeper.primary && !keeper.leads, YOUNG_MS, err);
	if (r < 0)
		return r;
	if (dup2(STDERR_FILENO, STDOUT_FILENO) < 0 || read(STDIN_FILENO, &unused, 1) < 0)
		return err_set(err, -errno, "cannot talk to the program drain: %s", strerror(errno));
	return await_sessions(in, err);
}
