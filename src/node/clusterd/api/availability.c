#include "node/clusterd/api/availability.h"

#include "base/shapes/daemons.h"
#include "core/patience/pauses.h"
#include "node/clusterd/disk/availability_file.h"
#include "node/clusterd/node.h"
#include "observe/availability/exchange.h"
#include "observe/availability/observer.h"
#include "observe/availability/totals.h"

#define TICK_MS	  250
#define LULL_MS	  100  /* while groups move, the disk and the log are left to them, */
#define YIELD_MS  2000 /* but no longer than this */
#define SIGN_MS	  5000 /* between two signs of life on the disk; the members take turns */
#define REVIEW_MS 5000
#define LATE_MS	  100 /* of a tick: this machine may have stood still */
#define PRUNE_MS  600000

struct availability {
	struct node *node;
	struct transitions record;
	struct observer *observer;
	struct exchange exchange;
	struct availability_file *file;
	uv_timer_t timer;
	bool has_formed, has_written;
	uint64_t changes, changed_ms, worked_ms, review_ms, prune_ms;
	uint64_t ticked_ms, late_ms;
	int64_t sign_turn, signed_ms;
};

/* False: this node takes no part now. */
static bool read_facts(const struct availability *a, struct exchange_facts *ret)
{
	const struct cmm *cmm = engine_cmm(a->node->engine);
	const struct cmm_membership *ms = cmm_membership(cmm);
	struct engine_time now = node_now();

	*ret = (struct exchange_facts){ .self = a->node->self,
					.president = ms->president,
					.members = ms->ready,
					.epoch = ms->epoch,
					.has_formed = a->has_formed,
					.wall_ms = now.wall_ms,
					.mono_ms = now.mono_ms };
	return !a->node->off && engine_is_ready(a->node->engine);
}

/* Else the other nodes may have gone on without this one. */
static bool is_current(struct availability *a)
{
	const struct cmm *cmm = engine_cmm(a->node->engine);
	struct engine_time now = node_time(a->node);

	return cmm_in_force(cmm) && (!now.lease->until_ms || now.lease->until_ms > now.mono_ms);
}

static struct sighting sighting_of(struct availability *a, const struct exchange_facts *f)
{
	return (struct sighting){ engine_rgm(a->node->engine), f->wall_ms, &a->record,
				  exchange_outbox(&a->exchange, f) };
}

/* ---- the timer ---- */

/* A clock that is far ahead must not empty the record. */
static void prune(struct availability *a, const struct exchange_facts *f)
{
	if (f->mono_ms < a->prune_ms && a->record.count <= TRANSITIONS_MAX)
		return;
	a->prune_ms = f->mono_ms + PRUNE_MS;
	transitions_prune(&a->record, MIN(f->wall_ms, engine_clock(a->node->engine, node_now())));
}

static void review(struct availability *a, const struct exchange_facts *f)
{
	struct sighting o = sighting_of(a, f);

	if (o.written && (!a->has_written || f->mono_ms >= a->review_ms)) {
		a->review_ms = f->mono_ms + REVIEW_MS;
		observer_review(a->observer, &o);
	}
	a->has_written = o.written;
}

static bool is_turn_to_sign(struct availability *a, const struct exchange_facts *f)
{
	int before = __builtin_popcountll(f->members & (node_bit(f->self) - 1));
	int64_t turn = (f->wall_ms - SIGN_MS * before / __builtin_popcountll(f->members)) / SIGN_MS;
	bool is_new = turn != a->sign_turn;

	a->sign_turn = turn;
	return is_new;
}

static void save(struct availability *a, bool signs)
{
	bool is_new = signs && a->exchange.known_ms != a->signed_ms;

	a->signed_ms = is_new ? a->exchange.known_ms : a->signed_ms;
	availability_file_save(a->file, is_new ? a->signed_ms : 0);
}

static void work(struct availability *a, const struct exchange_facts *f)
{
	_cleanup_json_ json_t *message = NULL;

	a->worked_ms = f->mono_ms;
	prune(a, f);
	message = exchange_step(&a->exchange, f);
	review(a, f);
	observer_self_goes_on(a->observer, &(struct sighting){ engine_rgm(a->node->engine), f->wall_ms,
							       &a->record, &a->exchange.written });
	if (message)
		node_send(a->node, message);
	save(a, is_turn_to_sign(a, f));
}

/* The others count from the last beat that they have heard.  But a node that is only cut off from them serves
 * until it parks. */
static void note_parking(struct availability *a, const struct exchange_facts *f)
{
	const struct engine *engine = a->node->engine;
	uint64_t ended_ms = node_time(a->node).lease->until_ms;

	if (f->mono_ms > a->ticked_ms + TICK_MS + LATE_MS)
		a->late_ms = f->mono_ms;
	if (ended_ms > a->ticked_ms && ended_ms <= f->mono_ms &&
	    a->late_ms + cmm_timers(engine_cmm(engine))->lease_ms < ended_ms &&
	    !(engine_stakes(engine).unable & node_bit(f->self))) {
		struct sighting o = { engine_rgm(engine), f->wall_ms - (int64_t)(f->mono_ms - ended_ms),
				      &a->record, &a->exchange.written };

		observer_self_parked(a->observer, &o);
		save(a, false);
	}
	a->ticked_ms = f->mono_ms;
}

static void on_tick(uv_timer_t *timer)
{
	struct availability *a = timer->data;
	struct exchange_facts f;

	if (!read_facts(a, &f))
		return;
	note_parking(a, &f);
	if (!is_current(a)) {
		if (f.mono_ms >= a->worked_ms + YIELD_MS / 2) /* this may be the end of the cluster */
			save(a, true);
	} else if (f.mono_ms >= a->changed_ms + LULL_MS || f.mono_ms >= a->worked_ms + YIELD_MS) {
		work(a, &f);
	}
}

/* ---- events ---- */

/* Also of the nodes in the new view: one of them may have booted so fast that no view was without it. */
static void note_last_beats(struct availability *a)
{
	struct engine_time now = node_time(a->node);

	for (uint32_t id = 1; id <= NODE_ID_MAX; id++)
		if (now.lease->heard_ms[id])
			observer_node_last_beat(a->observer, id,
						now.wall_ms -
							(int64_t)(now.mono_ms - now.lease->heard_ms[id]));
}

static void read_entry(struct availability *a, const struct sighting *o, const struct tracked_entry *entry)
{
	if (entry->silent) /* a view */
		note_last_beats(a);
	if (streq(entry->msg.t, pauses_core.messages->name))
		observer_node_paused(a->observer, o, (uint32_t)entry->msg.node, entry->msg.ms);
}

void availability_look(struct availability *a, const json_t *journal)
{
	const struct engine *engine = a->node->engine;
	struct exchange_facts f;
	struct sighting o;

	a->has_formed |= cmm_membership(engine_cmm(engine))->formed;
	if (!read_facts(a, &f))
		return;
	o = sighting_of(a, &f);
	FOR_EACH_READ(tracked_entry, entry, journal)
		read_entry(a, &o, entry);
	observer_look(a->observer, &o);
	if (cmm_in_force(engine_cmm(engine)))
		observer_members_agree(a->observer);
	if (a->changes != rgm_changes(o.rgm))
		a->changed_ms = f.mono_ms;
	a->changes = rgm_changes(o.rgm);
	if (a->exchange.written.len && rgm_has_leaving_node(o.rgm) && is_current(a))
		work(a, &f); /* this node may be gone before the next tick */
}

bool availability_deliver(struct availability *a, uint32_t from, const json_t *message)
{
	struct exchange_facts f;

	if (!exchange_owns(message))
		return false;
	if (!read_facts(a, &f))
		return true;
	exchange_receive(&a->exchange, &f, from, message);
	if (rgm_has_leaving_node(engine_rgm(a->node->engine)))
		save(a, false);
	return true;
}

struct availability *availability_new(struct node *node)
{
	struct availability *a = xcalloc(1, sizeof *a);

	*a = (struct availability){ node, .observer = observer_new(), .exchange.record = &a->record,
				    .timer.data = a };
	a->file = availability_file_open(node->loop, &a->record, &a->exchange.known_ms);
	a->signed_ms = a->exchange.known_ms;
	(void)uv_timer_init(node->loop, &a->timer); /* these cannot fail */
	(void)uv_timer_start(&a->timer, on_tick, TICK_MS, TICK_MS);
	return a;
}

/* ---- the method ---- */

/* The record may change while the client reads, so this holds names. */
struct reader {
	const struct transitions *record;
	struct totals_query query;
	struct strlist names;
	size_t at;
};

static bool next_service(void *ctx, struct buf *out)
{
	struct reader *r = ctx;
	const struct service_record *record =
		r->at < r->names.n ? transitions_find(r->record, r->names.v[r->at]) : NULL;
	_cleanup_json_ json_t *totals = record ? totals_of(record, &r->query) : NULL;

	if (totals)
		ju_write(out, totals, false);
	return ++r->at < r->names.n;
}

static void reader_free(void *ctx)
{
	struct reader *r = ctx;

	strlist_done(&r->names);
	free(r);
}

void availability_call(struct vl_call *call, json_t *json, void *ctx)
{
	static const struct vl_list list = { next_service, reader_free };
	_cleanup_shape_ const struct availability_params *params = availability_params_read(json);
	struct availability *a = ((struct node *)ctx)->availability;
	struct reader *r = xcalloc(1, sizeof *r);
	struct exchange_facts f;
	bool knows_all = read_facts(a, &f) && a->exchange.is_complete && is_current(a);

	r->record = &a->record;
	r->query = (struct totals_query){ .since_ms = MAX(params->since_ms, INT64_C(0)),
					  .until_ms = f.wall_ms,
					  .known_ms = knows_all ? f.wall_ms : a->exchange.known_ms,
					  .wants_spans = params->spans,
					  .hides_details = api_hides_output(a->node, call, json) };
	for (size_t i = 0; i < a->record.service_count; i++) {
		const struct service_record *record = &a->record.services[i];

		if (params->has.name ? streq(record->name, params->name)
				     : record->v[record->n - 1].state != STATE_REMOVED)
			strlist_add(&r->names, record->name);
	}
	vl_reply_list(call, ju_pack("{sI}", "until", (json_int_t)f.wall_ms), "services", &list, r);
}
