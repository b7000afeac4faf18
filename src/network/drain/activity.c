#include "network/drain/activity.h"

#include <netinet/tcp.h>

#include "base/macros.h"

#define SESSION_SEGMENTS 16    /* in each direction; a login with TLS has fewer */
#define SHORT_BYTES	 16384 /* of the average request, and of the average answer */

/* The sizes tell it from a download or an upload with flow control, as in HTTP/2. */
static bool is_session(const struct tcp_traffic *t)
{
	return MIN(t->segments_in, t->segments_out) >= SESSION_SEGMENTS &&
	       t->bytes_out / t->segments_in < SHORT_BYTES && t->bytes_in / t->segments_out < SHORT_BYTES;
}

/* The answer of a session is complete after a silence as long as that answer took. */
static bool has_request(const struct tcp_traffic *t, uint32_t limit_ms)
{
	uint32_t pause_ms = ANSWER_PAUSE_MS;

	if (t->unacknowledged_bytes)
		return true;
	if (t->unread_bytes || (t->segments_in && t->received_ago_ms < t->sent_ago_ms))
		return t->received_ago_ms < limit_ms;
	if (is_session(t))
		pause_ms = MIN(pause_ms, t->received_ago_ms - t->sent_ago_ms);
	return t->sent_ago_ms < pause_ms;
}

enum activity activity_of(const struct tcp_socket *socket, uint32_t limit_ms)
{
	const struct tcp_traffic *t = &socket->traffic;

	if (socket->state == TCP_SYN_RECV) /* a scanner never answers */
		return t->retransmits ? ACTIVITY_IDLE : ACTIVITY_OPENING;
	if (socket->state != TCP_ESTABLISHED &&
	    socket->state != TCP_CLOSE_WAIT) /* the FIN counts as a byte */
		return t->unacknowledged_bytes > 1 ? ACTIVITY_CLOSING : ACTIVITY_IDLE;
	if (!t->is_accepted)
		return ACTIVITY_OPENING;
	if (!has_request(t, limit_ms))
		return ACTIVITY_IDLE;
	return is_session(t) ? ACTIVITY_SESSION : ACTIVITY_REQUEST;
}
