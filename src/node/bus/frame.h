/* Cuts messages into frames that fit the transport.  On the wire, little-endian:
 *
 *   0       4         8          12         16
 *   +-------+---------+----------+----------+---------------
 *   | magic | total   | offset   | reserved | payload ...
 *   +-------+---------+----------+----------+---------------
 *
 * total: length of the message; offset: position of this payload in it.  The frames of one sender arrive in order.  A receiver that
 * joins in the middle of a message drops its rest. */
#pragma once
#include "base/buf.h"

#define FRAME_HEADER  16u
#define FRAME_PAYLOAD 60000u
#define FRAME_MAGIC   0x31504850u       /* "PHP1" */

/* Length of the frame for the payload at offset; writes it to out[FRAME_HEADER + FRAME_PAYLOAD]. */
size_t frame_make(const void *message, size_t len, size_t offset, unsigned char *out);
/* Adds a frame to the earlier ones of the same sender.  1: the message is complete (partial holds it; the caller empties it);
 * 0: more frames will follow, or the frame belongs to a message whose beginning was missed; -EBADMSG: not a frame. */
int frame_take(struct buf *partial, const void *frame, size_t len, size_t limit);
