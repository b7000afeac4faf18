/* Messages between two processes, in order and exactly once, also when the connection breaks and a new one is made.  Pure.
 *
 * Each side numbers what it sends, and keeps it until the other side has confirmed it.  After a new connection each side says how much it has
 * received, and the other sends the rest again.  A stream ends with one of the two processes. */
#pragma once
#include "storage/cfs/message.h"

struct stream_message {
	struct stream_message *next;
	uint64_t number;
	struct cfs_message message;
};

/* All zero: a new stream. */
struct stream {
	uint64_t sent, received;                /* the last numbers */
	struct stream_message *first, *last;    /* sent and not confirmed */
	struct stream_message *early;           /* received before their turn, sorted */
};

/* Returns the message to send; valid until it is confirmed. */
const struct stream_message *stream_send(struct stream *stream, const struct cfs_message *message);
/* 1: the next message.  0: it came before.  -EBADMSG: one is missing; that is an error of the other side, so close the connection. */
int  stream_receive(struct stream *stream, uint64_t number);
/* Over several connections at a time, a message can overtake others.  Then keep it instead of closing. */
void stream_keep_early(struct stream *stream, uint64_t number, const struct cfs_message *message);
/* Takes the next message from the kept ones; the caller gets its references.  False: it is not among them. */
bool stream_take_early(struct stream *stream, struct cfs_message *ret);
/* The other side has received everything up to this number. */
void stream_confirm(struct stream *stream, uint64_t received);
void stream_done(struct stream *stream);
