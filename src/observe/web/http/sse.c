#include "observe/web/http/sse.h"

#include <inttypes.h>

#include "observe/web/http/gzip.h"

#define ID "id: %" PRIu64 "-%" PRIu64 "\n"      /* the epoch, and the number of changes up to here */

void sse_add_change(struct sse *sse, const json_t *event)
{
	json_t **place = &sse->change[sse->changes++ % SSE_CHANGES];
	_cleanup_free_ char *data = ju_dump(event);

	json_decref(*place);
	*place = json_sprintf("event: change\n" ID "data: %s\n\n", sse->epoch, sse->changes, data);
}

void sse_set_state(struct sse *sse, const char *data)
{
	json_decref(sse->state);
	sse->state = json_sprintf("event: state\ndata: %s\n\n", data);
	json_decref(sse->state_gzip);
	sse->state_gzip = gzip_piece(sse->state);
	sse->states++;
}

void sse_beat(struct sse *sse)  { sse->beats++; }
void sse_reset(struct sse *sse) { sse->epoch++; }

void sse_done(struct sse *sse)
{
	for (size_t i = 0; i < SSE_CHANGES; i++)
		json_decref(sse->change[i]);
	json_decref(sse->state);
	json_decref(sse->state_gzip);
}

void sse_reader_init(struct sse_reader *reader, const struct sse *sse, const char *last_id)
{
	char *rest;

	*reader = (struct sse_reader) { .epoch = sse->epoch, .changes = sse->changes, .beats = sse->beats };
	if (last_id) {
		reader->epoch = strtoull(last_id, &rest, 10);
		reader->changes = *rest == '-' ? strtoull(rest + 1, NULL, 10) : UINT64_MAX;
	}
	/* With an id from the start, a browser can also resume before it has seen a change. */
	reader->text = json_sprintf("retry: 1000\n" ID "\n", reader->epoch, reader->changes);
}

void sse_reader_compress(struct sse_reader *reader)
{
	_cleanup_json_ json_t *text = reader->text;

	reader->text = gzip_start(text);
	reader->gzip = true;
}

void sse_reader_done(struct sse_reader *reader)
{
	json_decref(TAKE_PTR(reader->text));
	reader->offset = 0;
}

/* The first state comes before all changes.  A later state follows the changes that have led to it. */
static json_t *next_text(const struct sse *sse, struct sse_reader *reader)
{
	if (reader->epoch != sse->epoch || reader->changes > sse->changes || sse->changes - reader->changes > SSE_CHANGES) {
		*reader = (struct sse_reader) { .epoch = sse->epoch, .changes = sse->changes, .beats = sse->beats, .gzip = reader->gzip };
		return json_sprintf("event: reset\n" ID "data: {}\n\n", sse->epoch, sse->changes);
	}
	if (reader->states && reader->changes < sse->changes)
		return json_incref(sse->change[reader->changes++ % SSE_CHANGES]);
	if (reader->states != sse->states) {
		reader->states = sse->states;
		return json_incref(sse->state);
	}
	if (reader->beats != sse->beats) {
		reader->beats = sse->beats;
		return ju_string("event: beat\ndata: {}\n\n");
	}
	return NULL;
}

static json_t *next_piece(const struct sse *sse, struct sse_reader *reader)
{
	_cleanup_json_ json_t *text = next_text(sse, reader);

	if (!text || !reader->gzip)
		return TAKE_PTR(text);
	return text == sse->state ? json_incref(sse->state_gzip) : gzip_piece(text);
}

size_t sse_read(const struct sse *sse, struct sse_reader *reader, char *to, size_t size)
{
	size_t done = 0;

	while (done < size && (reader->text || (reader->text = next_piece(sse, reader)))) {
		size_t n = MIN(size - done, json_string_length(reader->text) - reader->offset);

		memcpy(to + done, json_string_value(reader->text) + reader->offset, n);
		done += n;
		reader->offset += n;
		if (reader->offset == json_string_length(reader->text))
			sse_reader_done(reader);
	}
	return done;
}
