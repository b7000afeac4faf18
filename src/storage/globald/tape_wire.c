#include "storage/globald/tape_wire.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/mtio.h>
#include <sys/socket.h>
#include <sys/time.h>

#define PROBE_S	   2
#define SILENCE_MS 20000

static bool send_all(int fd, const void *data, size_t length, int flags)
{
	return !length || send(fd, data, length, flags | MSG_NOSIGNAL) == (ssize_t)length;
}

bool tape_wire_send(int fd, const void *data, size_t length)
{
	return send_all(fd, data, length, 0);
}

bool tape_wire_receive(int fd, void *data, size_t length)
{
	return !length || recv(fd, data, length, MSG_WAITALL) == (ssize_t)length;
}

bool tape_frame_send(int fd, struct tape_frame frame, const void *data)
{
	return send_all(fd, &frame, sizeof frame, frame.length ? MSG_MORE : 0) &&
	       tape_wire_send(fd, data, frame.length);
}

bool tape_frame_receive(int fd, struct tape_frame *ret, void *data, size_t room)
{
	return tape_wire_receive(fd, ret, sizeof *ret) && ret->length <= room &&
	       tape_wire_receive(fd, data, ret->length);
}

static void set_option(int fd, int level, int option, int value)
{
	(void)setsockopt(fd, level, option, &value, sizeof value);
}

void tape_wire_limit(int fd, int seconds)
{
	const struct timeval limit = { .tv_sec = seconds };

	(void)setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof limit);
	(void)setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof limit);
	set_option(fd, SOL_SOCKET, SO_KEEPALIVE, 1);
	set_option(fd, IPPROTO_TCP, TCP_KEEPIDLE, PROBE_S);
	set_option(fd, IPPROTO_TCP, TCP_KEEPINTVL, PROBE_S);
	set_option(fd, IPPROTO_TCP, TCP_USER_TIMEOUT, SILENCE_MS);
	set_option(fd, IPPROTO_TCP, TCP_NODELAY, 1);
}

bool tape_is_command(int64_t command)
{
	return command == MTIOCTOP || command == MTIOCGET || command == MTIOCPOS;
}
