#include "base/core.h"

#include <stdarg.h>

#include "base/buf.h"
#include "base/json.h"

void core_update_done(struct core_update *u)
{
	json_t *const lists[] = { u->send, u->store, u->run, u->kill, u->release, u->device, u->commit, u->answer, u->notes, u->finished,
				  u->change.tables, u->change.online };

	for (size_t i = 0; i < ARRAY_SIZE(lists); i++)
		json_decref(lists[i]);
	*u = (struct core_update) { 0 };
}

void core_push(json_t **list, json_t *value)
{
	if (!*list)
		*list = json_array();
	ju_push(*list, value);
}

void core_move(json_t **to, json_t **from)
{
	if (*to && *from) {
		json_array_extend(*to, *from);
		json_decref(*from);
	} else if (*from) {
		*to = *from;
	}
	*from = NULL;
}

void core_send(struct core_update *u, const struct message_kind *kind, const void *body)
{
	core_push(&u->send, message_write(kind, body));
}

void core_note(struct core_update *u, const char *level, const char *fmt, ...)
{
	char text[1024];

	TEXT_FORMAT(text, fmt);
	core_push(&u->notes, log_note_json(&(struct log_note) { .level = level, .text = text }));
}
