/* The text of a reply is held as a JSON string, because those count their references: state, log and readers share it. */
#include "observe/events/feed.h"

#include "base/json.h"

#define BYTES_PER_SLOT 256              /* the log also drops replies if they are on average shorter than this */

struct slot { json_t *text; int64_t n; };       /* n: the number of the last event, after this reply */

struct feed {
	char    *stream;
	json_t  *head, *groups;         /* the state: a text, and texts by name */
	int64_t  n;
	struct slot *log;               /* a ring; positions count all replies since the start */
	size_t   slots, bytes, limit_bytes;
	uint64_t first, end;
};

struct feed_reader {
	struct feed *feed;
	json_t  *opening;               /* texts that come before the log; NULL: all are sent */
	size_t   opening_at;
	uint64_t at;                    /* position in the log */
	json_t  *head;                  /* the newest head that this reader has been given */
};

static json_t *text_of(json_t *reply /* taken */)
{
	_cleanup_(buf_done) struct buf text = { 0 };

	ju_write(&text, reply, false);
	json_decref(reply);
	return json_stringn_nocheck(text.s, text.len);
}

static struct slot *slot_at(const struct feed *f, uint64_t position) { return &f->log[position % f->slots]; }

/* ---- writing ---- */

static void drop_oldest(struct feed *f)
{
	struct slot *slot = slot_at(f, f->first++);

	f->bytes -= json_string_length(slot->text);
	json_decref(slot->text);
}

static void append(struct feed *f, json_t *text /* taken */)
{
	f->bytes += json_string_length(text);
	while (f->first < f->end && (f->bytes > f->limit_bytes || f->end - f->first == f->slots))
		drop_oldest(f);
	*slot_at(f, f->end++) = (struct slot) { text, f->n };
}

void feed_set_head(struct feed *f, json_t *head, bool logged)
{
	json_decref(f->head);
	f->head = text_of(ju_pack("{sO}", "head", head));
	if (logged)
		append(f, json_incref(f->head));
}

void feed_set_group(struct feed *f, const char *name, json_t *reply)
{
	json_t *text = text_of(json_incref(reply));

	ju_set_new(f->groups, name, json_incref(text));
	append(f, text);
}

void feed_remove_group(struct feed *f, const char *name)
{
	json_object_del(f->groups, name);
	append(f, text_of(ju_pack("{ss}", "removed", name)));
}

void feed_add_event(struct feed *f, json_t *event)
{
	ju_set_int(event, "n", ++f->n);
	append(f, text_of(ju_pack("{sO}", "event", event)));
}

void feed_add_receipt(struct feed *f, json_t *receipt) { append(f, text_of(ju_pack("{sO}", "receipt", receipt))); }

struct feed *feed_new(const char *stream, size_t limit_bytes)
{
	struct feed *f = xcalloc(1, sizeof *f);

	*f = (struct feed) { .stream = xstrdup(stream), .groups = json_object(), .slots = limit_bytes / BYTES_PER_SLOT, .limit_bytes = limit_bytes };
	assert(f->slots > 0);
	f->log = xcalloc(f->slots, sizeof *f->log);
	append(f, ju_string(""));       /* stands for event 0, after which a reader may resume; never sent */
	return f;
}

struct feed *feed_free(struct feed *f)
{
	if (!f)
		return NULL;
	while (f->first < f->end)
		drop_oldest(f);
	json_decref(f->head);
	json_decref(f->groups);
	free(f->log);
	free(f->stream);
	free(f);
	return NULL;
}

/* ---- reading ---- */

static void begin_at(struct feed_reader *r, const char *how, int64_t n, uint64_t position)
{
	r->opening = ju_pack("[o]", text_of(ju_pack("{ss,ss,sI}", "begin", how, "stream", r->feed->stream, "n", (json_int_t)n)));
	r->opening_at = 0;
	r->at = position;
}

static void note_head(struct feed_reader *r)
{
	json_decref(r->head);
	r->head = json_incref(r->feed->head);
}

static void begin_with_state(struct feed_reader *r, const char *how)
{
	const char *name;
	json_t *text;

	begin_at(r, how, r->feed->n, r->feed->end);
	note_head(r);
	if (r->head)
		ju_push(r->opening, json_incref(r->head));
	json_object_foreach(r->feed->groups, name, text)
		ju_push(r->opening, json_incref(text));
	ju_push(r->opening, ju_string("{\"complete\":true}"));
}

/* Returns the position after event n, or 0 if that event may have been dropped.  The replies that follow an event have its number, too, so the
 * oldest reply does not prove that its event is still there. */
static uint64_t position_after(const struct feed *f, int64_t n)
{
	uint64_t low = f->first, high = f->end;

	if (n < 0 || n > f->n)
		return 0;
	while (low < high) {
		uint64_t middle = (low + high) / 2;

		if (slot_at(f, middle)->n < n)
			low = middle + 1;
		else
			high = middle;
	}
	return low > f->first || low == 0 ? low + 1 : 0;
}

struct feed_reader *feed_read(struct feed *f, const char *stream, int64_t after)
{
	uint64_t position = stream && streq(stream, f->stream) ? position_after(f, after) : 0;
	struct feed_reader *r = xcalloc(1, sizeof *r);

	r->feed = f;
	if (position)
		begin_at(r, "resume", after, position);
	else
		begin_with_state(r, stream ? "anew" : "state");
	return r;
}

bool feed_next(struct feed_reader *r, struct buf *out)
{
	const struct feed *f = r->feed;
	const json_t *text;

	if (r->opening_at == json_array_size(r->opening))
		json_decref(TAKE_PTR(r->opening));
	if (!r->opening && r->at < f->first)
		begin_with_state(r, "anew");
	if (r->opening)
		text = json_array_get(r->opening, r->opening_at++);
	else if (r->at < f->end)
		text = slot_at(f, r->at++)->text;
	else if (r->head != f->head)
		text = f->head;
	else
		return false;
	if (text == f->head)
		note_head(r);
	buf_add(out, json_string_value(text), json_string_length(text));
	return true;
}

struct feed_reader *feed_reader_free(struct feed_reader *r)
{
	if (r) {
		json_decref(r->opening);
		json_decref(r->head);
	}
	free(r);
	return NULL;
}
