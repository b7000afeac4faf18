/* The text of the Server-Sent Events, made once for all browsers.  Pure.
 *
 * A reader is only a position, so a slow one costs no queue.  It skips old states and beats.  If it has missed changes, it gets "reset". */
#pragma once
#include "base/json.h"

#define SSE_CHANGES 1024       /* changes that are kept */

/* Texts are JSON strings, because those count their references. */
struct sse {
	uint64_t epoch;                         /* part of each id; set it to a number that no earlier process has used */
	uint64_t changes, states, beats;        /* how many there were */
	json_t  *change[SSE_CHANGES], *state, *state_gzip;
};

struct sse_reader {
	uint64_t epoch, changes, states, beats;
	json_t  *text;          /* what it is reading; NULL: nothing */
	size_t   offset;
	bool     gzip;
};

void sse_add_change(struct sse *sse, const json_t *event);
void sse_set_state(struct sse *sse, const char *data);
void sse_beat(struct sse *sse);
void sse_reset(struct sse *sse);             /* changes were lost */
void sse_done(struct sse *sse);

/* last_id: the header Last-Event-ID; NULL: the reader begins now. */
void sse_reader_init(struct sse_reader *reader, const struct sse *sse, const char *last_id);
void sse_reader_compress(struct sse_reader *reader);    /* before the first read */
void sse_reader_done(struct sse_reader *reader);
/* Returns the number of bytes.  0: there is nothing new. */
size_t sse_read(const struct sse *sse, struct sse_reader *reader, char *to, size_t size);
