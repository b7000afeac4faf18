/* The client of a server that runs in the default loop of this process. */
#pragma once
#include <errno.h>
#include <sys/socket.h>
#include <uv.h>

#include "base/buf.h"

/* Sends the bytes, ends its side of the stream, and reads until the server has closed the connection.  fd
 * must not block. */
static inline void peer_talk(int fd, const uint8_t *data, size_t size, struct buf *ret)
{
	for (;;) {
		char part[4096];
		ssize_t n = size ? send(fd, data, size, MSG_NOSIGNAL) : 0;

		if (n > 0) {
			data += n;
			size -= (size_t)n;
		}
		(void)uv_run(uv_default_loop(), UV_RUN_NOWAIT);
		n = recv(fd, part, sizeof part, 0);
		if (n > 0)
			buf_add(ret, part, (size_t)n);
		else if (n == 0 || errno != EAGAIN)
			return;
		else if (!size)
			(void)shutdown(fd, SHUT_WR);
	}
}
