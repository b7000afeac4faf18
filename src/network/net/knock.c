#include "network/net/knock.h"

#include <errno.h>
#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>

#include "base/buf.h"
#include "base/macros.h"

#define ANSWER_MS 2500 /* the kernel repeats the SYN after 1 s */

/* Without a quick ACK, the RST of close() comes before the end of the handshake.  MariaDB would count broken
 * connections, and block this node. */
static int open_socket(int family)
{
	int fd = socket(family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);

	(void)setsockopt(fd, IPPROTO_TCP, TCP_DEFER_ACCEPT, &(int){ 1 }, sizeof(int));
	(void)setsockopt(fd, SOL_SOCKET, SO_LINGER, &(struct linger){ 1, 0 }, sizeof(struct linger));
	(void)setsockopt(fd, family == AF_INET ? IPPROTO_IP : IPPROTO_IPV6,
			 family == AF_INET ? IP_RECVERR : IPV6_RECVERR, &(int){ 1 }, sizeof(int));
	return fd;
}

/* A port without a server answers with a RST, a firewall with ICMP.  Both give ECONNREFUSED. */
static bool has_icmp_error(int fd)
{
	char byte;

	return recv(fd, &byte, sizeof byte, MSG_ERRQUEUE) >= 0;
}

static const char *knock_at(const struct addrinfo *to)
{
	_cleanup_close_ int fd = open_socket(to->ai_family);
	int error = connect(fd, to->ai_addr, to->ai_addrlen) < 0 ? errno : 0;

	if (error == EINPROGRESS) {
		if (poll(&(struct pollfd){ .fd = fd, .events = POLLOUT }, 1, ANSWER_MS) <= 0)
			return "gets no answer";
		(void)getsockopt(fd, SOL_SOCKET, SO_ERROR, &error, &(socklen_t){ sizeof error });
	}
	return has_icmp_error(fd) || (error && error != ECONNREFUSED) ? "is rejected" : NULL;
}

const char *knock(const char *host, int port)
{
	_cleanup_free_ char *service = xasprintf("%d", port);
	struct addrinfo *found;
	const char *fault;

	if (getaddrinfo(host, service, &(struct addrinfo){ .ai_socktype = SOCK_STREAM }, &found) != 0)
		return "fails, because the name has no address";
	fault = knock_at(found);
	freeaddrinfo(found);
	return fault;
}

int knock_begin(const char *address, int port)
{
	const struct addrinfo hints = { .ai_socktype = SOCK_STREAM,
					.ai_flags = AI_NUMERICHOST | AI_NUMERICSERV };
	_cleanup_free_ char *service = xasprintf("%d", port);
	struct addrinfo *to;
	int fd;

	if (getaddrinfo(address, service, &hints, &to) != 0)
		return -1;
	fd = open_socket(to->ai_family);
	if (fd >= 0 && connect(fd, to->ai_addr, to->ai_addrlen) < 0 && errno != EINPROGRESS) {
		(void)close(fd);
		fd = -1;
	}
	freeaddrinfo(to);
	return fd;
}
