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
	*s = (struct stream){ 0 };
}
