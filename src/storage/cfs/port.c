#include "storage/cfs/port.h"

#include <errno.h>
#include <netinet/in.h>

#include "base/log.h"
#include "base/macros.h"
#include "base/paths.h"

union address {
	struct sockaddr_storage storage;
	struct sockaddr any;
	struct sockaddr_in v4; /* the port is at the same place for IPv6 */
};

/* SO_REUSEADDR: connections of an earlier server do not block the port.  Two servers can then bind the same
 * port, but only one of them can listen. */
static int listen_at(union address a, int port, int *ret_port)
{
	_cleanup_close_ int fd = socket(a.any.sa_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
	socklen_t length = sizeof a;

	a.v4.sin_port = htons((uint16_t)port);
	if (fd < 0 || setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &(int){ 1 }, sizeof(int)) < 0 ||
	    bind(fd, &a.any, length) < 0 || listen(fd, PORT_BACKLOG) < 0 ||
	    getsockname(fd, &a.any, &length) < 0)
		return -errno;
	*ret_port = ntohs(a.v4.sin_port);
	return TAKE_FD(fd);
}

int port_listen(const struct sockaddr_storage *address, int *ret_port)
{
	const union address a = { .storage = *address };

	if (a.v4.sin_port)
		return listen_at(a, ntohs(a.v4.sin_port), ret_port);
	for (int port = PORT_CFS_FIRST; port <= PORT_CFS_LAST; port++) {
		int fd = listen_at(a, port, ret_port);

		if (fd != -EADDRINUSE)
			return fd;
	}
	log_warn("TCP ports %d to %d are all in use, so this server takes another one: a firewall may block "
		 "it",
		 PORT_CFS_FIRST, PORT_CFS_LAST);
	return listen_at(a, 0, ret_port);
}
