/* Sends the request of a protocol and reads the answer.  The TCP functions of the DSDL do not fit: they have no UDP, and they wait for
 * a known number of bytes. */
#include <errno.h>
#include <netdb.h>
#include <poll.h>
#include <sys/socket.h>

#include "api/lib/hosts.h"
#include "api/dsdl/handle.h"
#include "api/dsdl/standby.h"
#include "base/service_clock.h"
#include "servers/server.h"

#define GOODBYE_MS 100                  /* time for the server to close its side */

static bool wait_ready(int fd, short events, int64_t end_ms)
{
	struct pollfd p = { .fd = fd, .events = events };

	return end_ms > agent_now_ms() && service_clock_poll(&p, 1, end_ms) > 0;
}

static enum health failure(int error, struct err *why)
{
	err_set(why, -error, "%s", error == ETIMEDOUT ? "no answer in time" : strerror(error));
	return error == ETIMEDOUT ? HEALTH_SILENT : HEALTH_ABSENT;
}

static enum health read_answer(int fd, const struct protocol *protocol, int64_t end_ms, struct err *why)
{
	uint8_t answer[ANSWER_MAX];

	for (size_t n = 0; n < sizeof answer;) {
		uint8_t reply[REPLY_MAX];
		enum health health;
		ssize_t got;
		size_t len;

		if (!wait_ready(fd, POLLIN, end_ms))
			return failure(ETIMEDOUT, why);
		got = recv(fd, answer + n, sizeof answer - n, 0);
		if (got < 0)
			return failure(errno, why);
		if (got == 0 && n == 0) {
			err_set(why, -ENODATA, "the server hangs up without an answer");
			return HEALTH_WRONG;
		}
		if (got == 0)
			break;
		n += (size_t)got;
		health = protocol->judge(answer, n, why);
		if (health != HEALTH_INCOMPLETE)
			return health;
		len = protocol->reply ? protocol->reply(answer, n, reply) : 0;
		if (len && send(fd, reply, len, MSG_NOSIGNAL) < 0)
			return failure(errno, why);
	}
	err_set(why, -EPROTO, "the answer is incomplete");
	return HEALTH_WRONG;
}

/* Closing a socket with unread data resets the connection, and servers log that. */
static void drain(int fd)
{
	int64_t end_ms = agent_now_ms() + GOODBYE_MS;
	char rest[ANSWER_MAX];

	if (shutdown(fd, SHUT_WR) == 0)
		while (wait_ready(fd, POLLIN, end_ms) && recv(fd, rest, sizeof rest, 0) > 0)
			;
}

static enum health exchange(const struct addrinfo *to, const struct protocol *protocol, int64_t end_ms, struct err *why)
{
	_cleanup_close_ int fd = socket(to->ai_family, to->ai_socktype | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
	enum health health;

	if (fd < 0 || (connect(fd, to->ai_addr, to->ai_addrlen) < 0 && errno != EINPROGRESS))
		return failure(errno, why);
	if (!wait_ready(fd, POLLOUT, end_ms))
		return failure(ETIMEDOUT, why);
	if (send(fd, protocol->request, protocol->request_len, MSG_NOSIGNAL) < 0)
		return failure(errno, why);
	health = read_answer(fd, protocol, end_ms, why);
	if (to->ai_socktype == SOCK_STREAM)
		drain(fd);
	return health;
}

static enum health ask_twice(const struct addrinfo *to, const struct protocol *protocol, int64_t end_ms, struct err *why)
{
	enum health health = exchange(to, protocol, end_ms, why);
	struct protocol second = *protocol;

	if (health < HEALTH_WRONG || !protocol->second_request || (why->code != -ENODATA && why->code != -ECONNRESET))
		return health;
	second.request = protocol->second_request;
	second.request_len = strlen(second.request);
	return exchange(to, &second, end_ms, why);
}

static void keep_worst(enum health *worst, struct err *why, enum health health, const struct err *reason)
{
	if (health > *worst) {
		*worst = health;
		*why = *reason;
	}
}

static bool is_udp(const scds_port_t *port)
{
	return port->proto == SCDS_IPPROTO_UDP || port->proto == SCDS_IPPROTO_UDP6;
}

/* tcp and udp mean the IPv4 addresses of the host, if it has any; tcp6 and udp6 mean all its addresses. */
static enum health ask_host(const struct agent *a, const char *host, const scds_port_t *port, const struct protocol *protocol, int64_t end_ms,
			    struct err *why)
{
	struct addrinfo hints = { .ai_socktype = is_udp(port) ? SOCK_DGRAM : SOCK_STREAM }, *list;
	_cleanup_free_ char *service = xasprintf("%d", port->port);
	const struct method *m = &scds_of(a->h)->m;
	enum health worst = HEALTH_GOOD;
	struct err reason = { 0 };
	bool only_ipv4 = false;
	int r;

	if (standby_is_out_of_reach(m))
		return HEALTH_GOOD;
	r = hosts_look_up(host, service, &hints, &list);
	if (r != 0) {
		err_set(why, -ENOENT, "cannot look up %s: %s", host, gai_strerror(r));
		return HEALTH_SILENT;
	}
	standby_redirect(m, host, list);
	for (const struct addrinfo *to = list; to; to = to->ai_next)
		only_ipv4 |= to->ai_family == AF_INET && (port->proto == SCDS_IPPROTO_TCP || port->proto == SCDS_IPPROTO_UDP);
	for (const struct addrinfo *to = list; to; to = to->ai_next)
		if (!only_ipv4 || to->ai_family == AF_INET)
			keep_worst(&worst, why, ask_twice(to, protocol, end_ms, &reason), &reason);
	freeaddrinfo(list);
	if (worst != HEALTH_GOOD)
		err_prefix(why, why->code, "port %d of %s", port->port, host);
	return worst;
}

enum protocol_id probe_protocol(const struct server *server, const scds_port_t *port)
{
	return is_udp(port) ? server->udp : server->tcp;
}

enum health probe_address(const struct agent *a, const scds_netaddr_t *address, int64_t end_ms, struct err *why)
{
	enum protocol_id id = probe_protocol(a->server, &address->port_proto);

	assert(id != PROTOCOL_NONE);            /* Start has checked Port_list */
	return ask_host(a, address->hostname, &address->port_proto, &protocols[id], end_ms, why);
}

struct result { enum health health; struct err reason; };

static bool listens_somewhere(const scds_netaddr_list_t *list, const struct result *results, const scds_port_t *port)
{
	for (int i = 0; i < list->num_netaddrs; i++)
		if (list->netaddrs[i].port_proto.port == port->port && list->netaddrs[i].port_proto.proto == port->proto &&
		    results[i].health != HEALTH_ABSENT)
			return true;
	return false;
}

/* An address of the group that the resource does not name may be there for another server. */
enum health probe_server(const struct agent *a, int64_t end_ms, struct err *why)
{
	const scds_netaddr_list_t *list = a->addresses;
	_cleanup_free_ struct result *results = NULL;
	enum health worst = HEALTH_GOOD;

	if (a->follows_config)
		return listeners_probe(a, end_ms, why);
	results = xcalloc((size_t)list->num_netaddrs, sizeof *results);
	for (int i = 0; i < list->num_netaddrs; i++)
		results[i].health = probe_address(a, &list->netaddrs[i], end_ms, &results[i].reason);
	for (int i = 0; i < list->num_netaddrs; i++)
		if (results[i].health != HEALTH_ABSENT || a->names_addresses || !listens_somewhere(list, results, &list->netaddrs[i].port_proto))
			keep_worst(&worst, why, results[i].health, &results[i].reason);
	return worst;
}

enum health probe_pages(const struct agent *a, const struct strlist *uris, int64_t end_ms, struct err *why)
{
	enum health worst = HEALTH_GOOD;

	for (size_t i = 0; i < uris->n; i++) {
		struct protocol protocol = protocols[PROTOCOL_HTTP_PAGE];
		_cleanup_(page_done) struct page page = { 0 };
		struct err reason = { 0 };
		enum health health;

		if (page_parse(uris->v[i], &page, why) < 0)
			return HEALTH_WRONG;
		protocol.request = page.request;
		protocol.request_len = strlen(page.request);
		health = ask_host(a, page.host, &(scds_port_t) { page.port, SCDS_IPPROTO_TCP }, &protocol, end_ms, &reason);
		err_prefix(&reason, reason.code, "%s", uris->v[i]);
		keep_worst(&worst, why, health, &reason);
	}
	return worst;
}
