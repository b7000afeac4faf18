#include "storage/cfs/stream.h"

#include <errno.h>

const struct stream_message *stream_send(struct stream *s, const struct cfs_message *message)
{
	struct stream_message *m = xcalloc(1, sizeof *m);

	m->number = ++s->sent;
	m->message = *message;
	cfs_message_ref(message);
	if (s->last)
		s->last->next = m;
	else
		s->first = m;
	s->last = m;
	return m;
}

int stream_receive(struct stream *s, uint64_t number)
{
	if (number <= s->received)
		return 0;
	if (number != s->received + 1)
		return -EBADMSG;
	s->received = number;
	return 1;
}

void stream_keep_early(struct stream *s, uint64_t number, const struct cfs_message *message)
{
	struct stream_message **at = &s->early, *m;

	while (*at && (*at)->number < number)
		at = &(*at)->next;
	if (*at && (*at)->number == number)
		return;
	m = xcalloc(1, sizeof *m);
	*m = (struct stream_message){ .next = *at, .number = number, .message = *message };
	cfs_message_ref(message);
	*at = m;
}

bool stream_take_early(struct stream *s, struct cfs_message *ret)
{
	while (s->early && s->early->number <= s->received + 1) {
		_cleanup_free_ struct stream_message *m = s->early;

		s->early = m->next;
		if (stream_receive(s, m->number) > 0) {
			*ret = m->message;
			return true;
		}
		cfs_message_unref(&m->message);         /* a new connection has brought it again */
	}
	return false;
}

void stream_confirm(struct stream *s, uint64_t received)
{
	for (struct stream_message *m; (m = s->first) && m->number <= received; ) {
		s->first = m->next;
		if (!s->first)
			s->last = NULL;
		cfs_message_unref(&m->message);
		free(m);
	}
}

void stream_done(struct stream *s)
{
	stream_confirm(s, UINT64_MAX);
	s->first = s->early;            /* frees these, too */
	stream_confirm(s, UINT64_MAX);
	*s = (struct stream){ 0 };
}
