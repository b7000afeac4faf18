#include "node/clusterd/api/watch.h"

#include <inttypes.h>

#include "base/json.h"
#include "node/clusterd/api/api.h"
#include "node/clusterd/api/group_watchers.h"
#include "node/clusterd/node.h"
#include "node/clusterd/api/output_filter.h"
#include "node/clusterd/disk/quarantine_file.h"
#include "node/clusterd/api/tracker.h"

/* clusterd has real-time priority, so the tracker must leave the processor to others, too. */
#define WORK_NS          1000000u       /* it works this long at a time, */
#define PAUSE_MS         3              /* after a pause */
#define GATHER_MS        20             /* between an event of the engine and the next look at the head or at all explanations */
#define LULL_MS          15             /* events come faster while a group moves; its methods get the processor first, */
#define YIELD_MS         80             /* but no longer than this */
#define QUIET_MS         100            /* without watchers, the states of groups wait until none has changed for this long */
#define HEAD_SHARE       100            /* reading the head takes at most 1/100 of the time, but it is read at each beat */
#define EXPLAIN_GROUP_MS 20             /* pause between two rounds of all explanations, for each group */
#define EXPLAIN_IDLE_MS  60000          /* the same pause when nothing happens: failed starts expire without an event */

struct watcher {
	struct watcher *next;
	struct watch *watch;
	struct vl_call *call;
	char *stream;                   /* and `after`: where it resumes; NULL: it does not */
	int64_t after;
	struct feed_reader *reader;     /* NULL: it waits for the states that were deferred */
};

struct watch {
	struct node *node;
	struct feed *feed;
	struct tracker *tracker;
	struct watcher *watchers;
	struct group_watchers group_watchers;
	uv_timer_t work, head, explain;
	uint64_t head_after_ms, explain_after_ms;       /* the earliest times for these timers */
	uint64_t rgm_changes;
	uint64_t burst_ms, lull_ms;     /* when the present series of events began; when it is over unless another one comes */
	uint64_t unagreed_since_ms;     /* when this member lost its epoch; 0: one is in force */
};

/* The engine learns of a new lease only at its next event.  A service that goes on may ask before that. */
struct stale_facts watch_stale_facts(struct node *node, char **ret_waiting_for)
{
	const struct cmm *cmm = engine_cmm(node->engine);
	struct stale_facts facts = { .ready = engine_is_ready(node->engine) };
	struct engine_time now;

	*ret_waiting_for = facts.ready ? NULL : quarantine_file_waiting_for(node) ?: cmm_waiting_for(cmm);
	facts.waiting_for = *ret_waiting_for;
	if (!facts.ready)
		return facts;
	now = node_time(node);
	facts.parked = cmm_is_parked(cmm, now.mono_ms) && now.lease->until_ms <= now.mono_ms;
	facts.parked_ms = facts.parked ? now.mono_ms - now.lease->until_ms : 0;
	if (node->watch && node->watch->unagreed_since_ms && !cmm_awaited_disks(cmm))   /* a disk is no fault of the ring */
		facts.unagreed_ms = MAX(now.mono_ms - node->watch->unagreed_since_ms, (uint64_t)1);
	facts.quorate = cmm_votes_present(cmm) >= cmm_votes_needed(cmm);
	facts.ring_fails = ju_bool(delay_watch_report(node->delays), "no_ring", false);
	return facts;
}

/* ---- the tracker ---- */

/* Starts the timer, unless it fires earlier anyway. */
static void run_within(uv_timer_t *timer, uv_timer_cb fn, uint64_t ms)
{
	if (!uv_is_active((uv_handle_t *)timer) || uv_timer_get_due_in(timer) > ms)
		uv_timer_start(timer, fn, ms, 0);
}

/* True: the timer fires again later. */
static bool yields(struct watch *w, uv_timer_t *timer, uv_timer_cb fn)
{
	uint64_t now_ms = uv_now(timer->loop), until_ms = MIN(w->lull_ms, w->burst_ms + YIELD_MS);

	if (now_ms < until_ms)
		run_within(timer, fn, until_ms - now_ms);
	return now_ms < until_ms;
}

static void on_work(uv_timer_t *timer)
{
	struct watch *w = timer->data;
	uint64_t end_ns = uv_hrtime() + WORK_NS;
	bool defers = !w->watchers && uv_now(timer->loop) < w->lull_ms + QUIET_MS;

	tracker_defer_states(w->tracker, defers);
	if (yields(w, timer, on_work))
		return;
	if (!tracker_work(w->tracker)) {
		if (defers)
			run_within(timer, on_work, QUIET_MS);
		return;
	}
	while (uv_hrtime() < end_ns && tracker_work(w->tracker))
		;
	for (struct watcher *watcher = w->watchers; watcher; watcher = watcher->next)
		vl_stream_wake(watcher->call);
	uv_update_time(timer->loop);
	run_within(timer, on_work, PAUSE_MS);
}

static void on_head(uv_timer_t *timer)
{
	struct watch *w = timer->data;
	uint64_t began_ns = uv_hrtime(), pause_ms;

	if (yields(w, timer, on_head))
		return;
	tracker_look_at_head(w->tracker, node_now());
	pause_ms = (uv_hrtime() - began_ns) * HEAD_SHARE / 1000000;
	w->head_after_ms = uv_now(timer->loop) + MIN(pause_ms, (uint64_t)FEED_BEAT_MS);
	run_within(&w->work, on_work, PAUSE_MS);
	if (w->watchers)
		run_within(timer, on_head, w->unagreed_since_ms ? FEED_BEAT_MS / 10 : FEED_BEAT_MS);
}

static void on_explain(uv_timer_t *timer)
{
	struct watch *w = timer->data;

	w->explain_after_ms = uv_now(timer->loop) + tracker_explain_all(w->tracker) * EXPLAIN_GROUP_MS;
	run_within(&w->work, on_work, PAUSE_MS);
	run_within(timer, on_explain, EXPLAIN_IDLE_MS);
}

static void run_after(uv_timer_t *timer, uv_timer_cb fn, uint64_t earliest_ms)
{
	uint64_t now_ms = uv_now(timer->loop);

	run_within(timer, fn, MAX(earliest_ms, now_ms + GATHER_MS) - now_ms);
}

void watch_look(struct watch *w, const json_t *journal)
{
	uint64_t changes = rgm_changes(engine_rgm(w->node->engine));

	if (!engine_is_ready(w->node->engine) || cmm_in_force(engine_cmm(w->node->engine)))
		w->unagreed_since_ms = 0;
	else if (!w->unagreed_since_ms || cmm_patient_until_ms(engine_cmm(w->node->engine)))    /* patience is no fault of the ring */
		w->unagreed_since_ms = node_now().mono_ms;
	tracker_look(w->tracker, node_now(), journal);
	group_watchers_look(&w->group_watchers);
	run_within(&w->work, on_work, PAUSE_MS);
	run_after(&w->head, on_head, w->head_after_ms);
	if (changes != w->rgm_changes) {
		uint64_t now_ms = uv_now(w->node->loop);

		w->burst_ms = now_ms < w->lull_ms ? w->burst_ms : now_ms;
		w->lull_ms = now_ms + LULL_MS;
		run_after(&w->explain, on_explain, w->explain_after_ms);
	}
	w->rgm_changes = changes;
}

static json_t *read_head(void *ctx)
{
	struct node *node = ctx;
	json_t *head = api_status_head(node);

	if (engine_is_ready(node->engine))
		ju_set_int(head, "lease_left_ms", api_lease_left_ms(node));
	return head;
}

struct watch *watch_new(struct node *node)
{
	_cleanup_free_ char *stream = xasprintf("%u-%" PRIu64, node->self, node->incarnation);
	struct watch *w = xcalloc(1, sizeof *w);

	w->node = node;
	w->feed = feed_new(stream, FEED_BYTES);
	w->tracker = tracker_new(node->engine, w->feed, read_head, node);
	w->group_watchers.tracker = w->tracker;
	w->work.data = w->head.data = w->explain.data = w;
	uv_timer_init(node->loop, &w->work);
	uv_timer_init(node->loop, &w->head);
	uv_timer_init(node->loop, &w->explain);
	return w;
}

/* ---- clients ---- */

static bool next_reply(void *ctx, struct buf *out)
{
	struct watcher *watcher = ctx;
	size_t from = out->len;

	if (!watcher->reader && !tracker_owes_states(watcher->watch->tracker))
		watcher->reader = feed_read(watcher->watch->feed, watcher->stream, watcher->after);
	if (!watcher->reader || !feed_next(watcher->reader, out))
		return false;
	if (api_hides_output(watcher->watch->node, watcher->call, NULL))
		output_filter_text(out, from);
	return true;
}

static void watcher_gone(void *ctx)
{
	struct watcher *watcher = ctx, **at = &watcher->watch->watchers;

	while (*at != watcher)
		at = &(*at)->next;
	*at = watcher->next;
	feed_reader_free(watcher->reader);
	free(watcher->stream);
	free(watcher);
}

static bool has_too_many(const struct watch *w, uid_t uid)
{
	unsigned calls = 0;

	for (const struct watcher *watcher = w->watchers; watcher; watcher = watcher->next)
		calls += vl_call_peer(watcher->call)->uid == uid;
	return uid != 0 && calls >= WATCH_USER_CALLS;
}

void watch_call_for_groups(struct watch *w, struct vl_call *call, const json_t *params)
{
	group_watchers_call(&w->group_watchers, call, params);
}

void watch_call(struct watch *w, struct vl_call *call, const json_t *params)
{
	static const struct vl_list replies = { next_reply, watcher_gone };
	const char *stream = ju_str(params, "stream", NULL);
	const json_t *after = json_object_get(params, "after");
	struct watcher *watcher;

	if (!vl_call_more(call)) {
		vl_error_text(call, "org.varlink.service.ExpectedMore", "Watch has many replies: call it with \"more\"");
	} else if (stream ? !json_is_integer(after) : after && !json_is_null(after)) {
		vl_error(call, "org.varlink.service.InvalidParameter", ju_pack("{ss,ss}", "parameter", stream ? "after" : "stream", "message",
									       "to resume, give both the stream and the number of the last event"));
	} else if (has_too_many(w, vl_call_peer(call)->uid)) {
		vl_error_text(call, VL_TOO_MANY, "this user watches the cluster %d times already, which is the limit; end one of these programs",
			      WATCH_USER_CALLS);
	} else {
		watcher = xcalloc(1, sizeof *watcher);
		*watcher = (struct watcher) { w->watchers, w, call, stream ? xstrdup(stream) : NULL, json_integer_value(after) };
		w->watchers = watcher;
		tracker_defer_states(w->tracker, false);
		run_within(&w->work, on_work, 0);
		run_within(&w->head, on_head, FEED_BEAT_MS);
		vl_reply_stream(call, &replies, watcher);
	}
}
