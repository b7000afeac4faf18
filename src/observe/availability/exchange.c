#include "observe/availability/exchange.h"

#include "base/message.h"

#define FIRST_PAUSE_MS	 UINT64_C(500) /* between two summaries */
#define LONGEST_PAUSE_MS UINT64_C(600000)

struct lines {
	const char *text;
};
struct summary {
	const json_t *hashes;
	int64_t known_ms;
	bool is_complete;
};

enum { LINES, SUMMARY };
static const struct record_field lines_fields[] = { FIELD(struct lines, text), { 0 } };
static const struct record_field summary_fields[] = { FIELD(struct summary, hashes),
						      FIELD(struct summary, known_ms),
						      FIELD(struct summary, is_complete),
						      { 0 } };
static const struct message_kind messages[] = {
	[LINES] = MESSAGE_KIND("availability.lines", struct lines, lines_fields),
	[SUMMARY] = MESSAGE_KIND("availability.summary", struct summary, summary_fields),
	{ 0 }
};

bool exchange_owns(const json_t *json)
{
	struct message message;

	return message_read(messages, 0, json, &message, NULL) != 0;
}

/* ---- receiving ---- */

static void on_summary(struct exchange *x, const struct exchange_facts *f, uint32_t from,
		       const struct summary *summary)
{
	json_decref(x->hashes[from]);
	x->hashes[from] = json_deep_copy(summary->hashes);
	x->complete = (x->complete & ~node_bit(from)) | (summary->is_complete ? node_bit(from) : 0);
	x->cluster_known_ms = MAX(x->cluster_known_ms, summary->known_ms);
	if ((f->self == f->president || from == f->president) && !x->written.len && !x->repeated.len)
		transitions_write(x->record, summary->hashes, &x->repeated);
}

void exchange_receive(struct exchange *x, const struct exchange_facts *f, uint32_t from, const json_t *json)
{
	struct message message;

	if (from == f->self || !nodeset_has(f->members, from) ||
	    message_read(messages, from, json, &message, NULL) <= 0)
		return;
	if (message.kind == &messages[SUMMARY]) {
		on_summary(x, f, from, message_body(&message));
	} else {
		const struct lines *lines = message_body(&message);

		(void)transitions_add_lines(x->record, lines->text, strlen(lines->text));
	}
}

/* ---- joining ---- */

static bool agrees_with(const struct exchange *x, nodeset nodes)
{
	_cleanup_json_ json_t *own = transitions_hashes(x->record);

	FOR_EACH_NODE(id, nodes)
		if (!json_equal(own, x->hashes[id]))
			return false;
	return true;
}

/* No member knows what has happened since the last sign of life of any of them.  If they have formed the
 * cluster, nothing has run.  A service that was already interrupted keeps its cause. */
static void write_gap(struct exchange *x, const struct exchange_facts *f)
{
	int64_t known_ms = MAX(x->known_ms, x->cluster_known_ms);
	enum availability_state state = f->has_formed && known_ms ? CAUSE_CLUSTER_DOWN : STATE_UNKNOWN;

	for (size_t i = 0; i < x->record->service_count; i++) {
		const struct service_record *record = &x->record->services[i];
		const struct transition *last = transitions_last(record, f->wall_ms);

		if (last && last->state != state && known_ms < f->wall_ms &&
		    (last->state == STATE_SERVING || last->state == STATE_UNKNOWN))
			transitions_add(x->record, record->name, record->group, MAX(known_ms, last->at + 1),
					state, "", &x->written);
	}
}

static void try_to_complete(struct exchange *x, const struct exchange_facts *f)
{
	nodeset others = f->members & ~node_bit(f->self);
	bool is_late = f->mono_ms >= x->began_ms + EXCHANGE_PATIENCE_MS;

	if (f->self != f->president) {
		x->is_complete = nodeset_has(x->complete, f->president) &&
				 (is_late || agrees_with(x, node_bit(f->president)));
	} else if (is_late || agrees_with(x, others)) {
		if (!(x->complete & others))
			write_gap(x, f);
		x->is_complete = true;
		x->summary_ms = f->mono_ms;
		x->pause_ms = FIRST_PAUSE_MS;
	}
}

/* ---- sending ---- */

static json_t *take_lines(struct buf *from)
{
	const char *end = memrchr(from->s, '\n', MIN(from->len, (size_t)EXCHANGE_MESSAGE_BYTES));
	size_t len = (size_t)(end + 1 - from->s);
	_cleanup_free_ char *text = xstrndup(from->s, len);

	from->len -= len;
	memmove(from->s, from->s + len, from->len + 1);
	if (!from->len)
		buf_done(from);
	return message_write(&messages[LINES], &(struct lines){ text });
}

static json_t *take_summary(struct exchange *x, const struct exchange_facts *f)
{
	_cleanup_json_ json_t *hashes = transitions_hashes(x->record);

	x->summary_ms = f->mono_ms + x->pause_ms;
	x->pause_ms = MIN(2 * x->pause_ms, LONGEST_PAUSE_MS);
	return message_write(&messages[SUMMARY], &(struct summary){ hashes, x->known_ms, x->is_complete });
}

json_t *exchange_step(struct exchange *x, const struct exchange_facts *f)
{
	uint64_t epoch = f->epoch * (NODE_ID_MAX + 1) + (uint64_t)__builtin_popcountll(f->members);

	if (epoch != x->epoch) { /* a node becomes a member some time after the epoch that admits it */
		x->epoch = epoch;
		x->began_ms = x->began_ms ?: f->mono_ms;
		x->summary_ms = f->mono_ms;
		x->pause_ms = FIRST_PAUSE_MS;
		x->complete &= f->members;
	}
	if (!x->is_complete)
		try_to_complete(x, f);
	if (x->is_complete)
		x->known_ms = f->wall_ms;
	if (x->written.len || x->repeated.len)
		return take_lines(x->written.len ? &x->written : &x->repeated);
	return f->mono_ms >= x->summary_ms ? take_summary(x, f) : NULL;
}

struct buf *exchange_outbox(struct exchange *x, const struct exchange_facts *f)
{
	return x->is_complete && f->self == f->president ? &x->written : NULL;
}

void exchange_done(struct exchange *x)
{
	buf_done(&x->written);
	buf_done(&x->repeated);
	for (size_t id = 0; id < ARRAY_SIZE(x->hashes); id++)
		json_decref(x->hashes[id]);
}
