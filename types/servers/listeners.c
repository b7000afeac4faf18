/* The probe of a server whose configuration chooses its addresses and ports.  It asks the sockets on which
 * the server listens, and keeps the first one that answers.  Others may have another protocol: the control
 * channel of BIND, a stream of nginx.  Until a socket has answered, only the end of the server is a failure.
 *
 * Start and the fault monitor share what they have learned, in a file with a line for each socket:
 * "+PORT ADDRESS" has answered, and "-PORT ADDRESS" has another protocol. */
#include <arpa/inet.h>
#include <errno.h>
#include <netinet/tcp.h>

#include "api/dsdl/handle.h"
#include "api/dsdl/work.h"
#include "base/file.h"
#include "base/paths.h"
#include "base/scan.h"
#include "network/net/tcp_sockets.h"
#include "servers/server.h"

#define NOTES_DIR "/run/cluster/listeners"
#define TRIAL_MS  1000 /* for a socket that has not answered yet */

static char *notes_path(const struct agent *a)
{
	return xasprintf("%s/%s", path_state(NOTES_DIR), scds_get_resource_name(a->h));
}

/* Returns the socket that has answered last, in the notes; NULL: none. */
static const char *read_notes(const struct agent *a, struct strlist *ret)
{
	_cleanup_free_ char *path = notes_path(a);
	const char *known = NULL;

	FOR_LINES(line, "%s", path)
		strlist_take(ret, xstrndup(line, strcspn(line, "\n")));
	FOR_ALL(note, *ret)
		known = text_after(note, "+") ?: known;
	return known;
}

static void add_note(const struct agent *a, struct strlist *notes, char mark, const char *socket)
{
	_cleanup_free_ char *path = notes_path(a), *text = NULL;
	struct err err = { 0 };

	strlist_take(notes, xasprintf("%c%s", mark, socket));
	text = strlist_join(notes, "\n");
	(void)path_mkdirs(path_state(NOTES_DIR), 0755); /* the next call reports the error */
	if (file_replace(path, text, &err) < 0)
		scds_syslog(LOG_WARNING, "A hang of the server may go unnoticed: %s.", err.text);
}

bool listeners_have_answered(const struct agent *a)
{
	_cleanup_(strlist_done) struct strlist notes = { 0 };

	return read_notes(a, &notes);
}

void listeners_forget(const struct agent *a)
{
	_cleanup_free_ char *path = notes_path(a);

	(void)unlink(path); /* the first start has none */
}

struct search {
	struct strlist descriptors; /* the sockets in /proc/PID/fd of the server, as "socket:[INODE]" */
	struct strlist *sockets;
};

static void add_if_own(const struct tcp_socket *socket, void *ctx)
{
	struct search *search = ctx;
	_cleanup_free_ char *descriptor = xasprintf("socket:[%u]", socket->inode);
	const char *loopback = socket->local.family == AF_INET ? "127.0.0.1" : "::1";
	bool is_any = net_ip_equal(&socket->local, &(struct net_ip){ socket->local.family });
	char text[NET_IP_TEXT];

	if (strlist_has(&search->descriptors, descriptor))
		strlist_take(search->sockets,
			     xasprintf("%d %s", ntohs(socket->local_port),
				       is_any ? loopback : net_ip_text(&socket->local, text)));
}

/* After an error the list is empty, and the next probe asks again. */
static void list_sockets(const struct agent *a, struct strlist *ret)
{
	_cleanup_(processes_done) struct processes list = { 0 };
	struct search search = { .sockets = ret };

	(void)processes_of_resource(&scds_of(a->h)->m, "", &list);
	for (size_t i = 0; i < list.n; i++)
		FOR_NAMES(fd, "/proc/%d/fd", (int)list.v[i]) {
			char link[32] = "";

			if (readlinkat(dirfd(fd_loop.dir), fd, link, sizeof link - 1) > 0 &&
			    text_after(link, "socket:["))
				strlist_add(&search.descriptors, link);
		}
	(void)tcp_sockets_list(1 << TCP_LISTEN, add_if_own, &search);
	strlist_done(&search.descriptors);
}

static enum health ask_socket(const struct agent *a, const char *socket, int64_t end_ms, struct err *why)
{
	char *address;
	scds_port_t port = { (int)strtol(socket, &address, 10), SCDS_IPPROTO_TCP };

	return probe_address(a, &(scds_netaddr_t){ address + strspn(address, " "), port }, end_ms, why);
}

/* True: a socket answers.  A server that is still recovering may never take clients, as a warm standby. */
static bool learn(const struct agent *a, struct strlist *notes, int64_t end_ms)
{
	_cleanup_(strlist_done) struct strlist sockets = { 0 };

	list_sockets(a, &sockets);
	FOR_ALL(socket, sockets) {
		_cleanup_free_ char *foreign = xasprintf("-%s", socket);
		struct err why = { 0 };
		enum health health;

		if (strlist_has(notes, foreign))
			continue;
		health = ask_socket(a, socket, MIN(end_ms, agent_now_ms() + TRIAL_MS), &why);
		if (health == HEALTH_GOOD || health == HEALTH_BUSY) {
			add_note(a, notes, '+', socket);
			return true;
		}
		if (why.code == -EPROTO || why.code == -ENODATA || why.code == -ECONNRESET)
			add_note(a, notes, '-', socket);
	}
	return false;
}

enum health listeners_probe(const struct agent *a, int64_t end_ms, struct err *why)
{
	_cleanup_(strlist_done) struct strlist notes = { 0 };
	const char *known = read_notes(a, &notes);
	enum health health = known ? ask_socket(a, known, end_ms, why) : HEALTH_ABSENT;

	if (health != HEALTH_ABSENT)
		return health;
	if (learn(a, &notes, end_ms)) /* also after a reload that has changed the port */
		return HEALTH_GOOD;
	if (known)
		return HEALTH_ABSENT;
	if (!agent_server_runs(a)) {
		err_set(why, -ESRCH, "the server does not run");
		return HEALTH_ABSENT;
	}
	if (agent_now_ms() >= a->starts_until_ms)
		return HEALTH_GOOD;
	err_set(why, -ETIMEDOUT, "no port of the server answers");
	return HEALTH_SILENT;
}
