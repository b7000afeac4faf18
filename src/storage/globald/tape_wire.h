/* The protocol between a node that uses a tape drive and the node that has it.  Each open() has a TCP
 * connection.  Both sides prove that they have the key of corosync (base/pmf_wire.h).  All that follows
 * the challenge is inside TLS (base/tunnel.h).
 *
 *     server   challenge
 *     client   struct pmf_question     its tag is "tape 1023n"
 *     server   proof                   for the question and TAPE_VERSION
 *     client   struct tape_frame, data     TAPE_OPEN first; the end of the connection closes the drive
 *     server   struct tape_frame, data     one for each request; value: the result, or a negative errno */
#pragma once
#include "base/pmf_wire.h"

#define TAPE_TAG	"tape "
#define TAPE_VERSION	"tape 1"
#define TAPE_RECORD_MAX 0x80000U /* 512 KiB; the kernel may split a write of twice this size */
#define TAPE_HELLO_S	3

enum tape_op {
	TAPE_OPEN = 1, /* value: the flags of open() */
	TAPE_READ,     /* value: the size of the buffer */
	TAPE_WRITE,
	TAPE_CONTROL, /* value: the command of ioctl() */
	TAPE_FLUSH,
};

struct tape_frame {
	uint32_t op, length; /* of the data */
	int64_t value;
};

/* False: the connection has ended. */
bool tape_wire_send(int fd, const void *data, size_t length);
bool tape_wire_receive(int fd, void *data, size_t length);
bool tape_frame_send(int fd, struct tape_frame frame, const void *data);
/* Refuses more than `room` bytes of data. */
bool tape_frame_receive(int fd, struct tape_frame *ret, void *data, size_t room);
/* Limits the wait for each send, receive and connect.  0: a drive may take hours, so the connection ends only
 * when the other node does not answer. */
void tape_wire_limit(int fd, int seconds);
bool tape_is_command(int64_t command);
