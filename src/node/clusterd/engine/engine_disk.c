/* The disk of this node: passes requests to it and their results back, and decides when the cluster is to go
 * on without it ("Members that are behind" in src/core/cmm/README.md). */
#include <stdio.h>

#include "base/json.h"
#include "node/clusterd/engine/engine_state.h"

#define LATE_MS	       1500u /* a disk holds up the other nodes no longer than this */
#define VOTE_MS	       3000u /* after a failed intent, the others have this long to vote without it */
#define STALL_MS       2000u /* after this time the cluster says which disks it waits for */
#define FAST_MS	       300u  /* it counts again when it stores an epoch record within this time */
#define RETRY_MS       500u  /* after a failure, while the cluster waits for this disk */
#define RETRY_LATER_MS 2000u
#define BLOCKED_MS     4000u /* by then the other nodes have reported it, if their disks hang, too */
#define QUEUE_MAX      64u   /* requests, on a member that is behind; then a repair replaces them */

static nodeset awaited_disks(const struct engine *e)
{
	return cmm_awaited_disks(e->cmm) | (e->synced && cmm_in_force(e->cmm) ? ccr_awaited(e->ccr) : 0);
}

nodeset engine_stalled_disks(const struct engine *e)
{
	return e->disk.stalls ? e->disk.awaited : 0;
}

/* ---- results ---- */

static void vote(struct engine *e, struct engine_time now, uint64_t n, const char *error,
		 struct engine_update *u)
{
	struct core_update c = { 0 };

	ccr_stored(e->ccr, n, "intent", error, &c);
	engine_take(e, now, &e->core[0], &c, u);
}

static void on_mark(struct engine *e, struct engine_time now, const json_t *json, struct engine_update *u)
{
	_cleanup_shape_ const struct store_mark *mark = store_mark_read(json);
	bool joins = streq(mark->what, "synced");
	struct core_update c = { 0 };

	e->shutdown |= streq(mark->what, "shutdown");
	if (e->shutdown || !e->synced || (joins && (uint64_t)mark->epoch != cmm_membership(e->cmm)->epoch))
		return;
	ccr_synced(e->ccr, (uint64_t)mark->commits, &c);
	engine_take(e, now, &e->core[0], &c, u);
	if (joins)
		engine_cmm_event(e, now, &(struct cmm_event){ .type = CMM_EV_SYNCED }, u);
}

static void on_record(struct engine *e, struct engine_time now, const json_t *json, const char *error,
		      struct engine_update *u)
{
	_cleanup_shape_ const struct store_epoch *stored = store_epoch_read(json);

	engine_cmm_event(e, now,
			 &(struct cmm_event){ .type = CMM_EV_STORED,
					      .epoch = (uint64_t)stored->epoch,
					      .error = error,
					      .keys = (uint64_t)stored->keys,
					      .seen = (uint64_t)stored->seen },
			 u);
}

/* A member keeps its state in memory, and tries again.  Its vote waits: the others may do without it. */
static void on_failure(struct engine *e, struct engine_time now, const struct store_request *request,
		       const char *error, struct engine_update *u)
{
	_cleanup_free_ char *text = xasprintf("this node cannot write to its system disk: %s", error);

	if (!e->disk.error[0])
		engine_note(u, "Cluster.CCR", "error", text);
	text_printf(e->disk.error, sizeof e->disk.error, "%s", error);
	if (streq(request->op, "intent")) {
		e->disk.unvoted = (uint64_t)request->n;
		e->disk.unvoted_ms = now.mono_ms;
	}
}

void engine_stored(struct engine *e, struct engine_time now, const json_t *json, const char *error,
		   struct engine_update *u)
{
	_cleanup_shape_ const struct store_request *request = store_request_read(json);
	const char *op = request->op;
	struct core_update c = { 0 };

	engine_begin_event(e, now, u);
	writes_ended(&e->disk.writes, error, now.mono_ms);
	if (!error)
		e->disk.late_ms = 0;
	if (streq(op, "mark")) {
		on_mark(e, now, json, u);
	} else if (error && streq(op, "history")) {
		_cleanup_free_ char *text = xasprintf(
			"the history of the configuration cannot be written: %s; the change itself is safe",
			error);

		ccr_history_failed(e->ccr);
		engine_note(u, "Cluster.CCR", "warning", text);
	} else if (error && !streq(op, "drop") && engine_is_ready(e)) {
		on_failure(e, now, request, error, u);
	} else if (streq(op, "epoch")) {
		on_record(e, now, json, error, u);
	} else if (error && !streq(op, "intent") && !streq(op, "drop")) {
		/* This node has already voted yes, or it needs the tables of the snapshot. */
		text_printf(engine_is_ready(e) ? u->panic : u->stop, sizeof u->panic,
			    "CCR: Cannot write table %.100s: %.100s; aborting.", request->table, error);
	} else if (request->n) {
		ccr_stored(e->ccr, (uint64_t)request->n, op, error, &c);
		engine_take(e, now, &e->core[0], &c, u);
	}
	engine_finish_event(e, now, u);
}

/* ---- falling behind, and coming back ---- */

/* True: that time has come.  Else the engine gets an event then. */
static bool is_due(struct engine_time now, uint64_t due_ms, struct engine_update *u)
{
	if (now.mono_ms < due_ms)
		engine_wake_at(u, due_ms);
	return now.mono_ms >= due_ms;
}

static void wish(struct engine *e, struct engine_time now, bool behind, struct engine_update *u)
{
	uint64_t due_ms = u->timer_ms;

	e->disk.late_ms = 0;
	engine_cmm_event(e, now, &(struct cmm_event){ .type = CMM_EV_BEHIND, .behind = behind }, u);
	engine_wake_at(u, due_ms);
}

static bool can_write(const struct engine *e, nodeset nodes)
{
	return cmm_side(e->cmm, nodes, 0).fate != FATE_ENDS;
}

static void work_as_writer(struct engine *e, struct engine_time now, struct engine_update *u)
{
	const struct writes *w = &e->disk.writes;
	nodeset rest = cmm_writers(e->cmm) & ~e->disk.awaited;
	bool fails = w->broken || e->disk.unvoted;

	if (!nodeset_has(e->disk.awaited, e->self) || !(fails || w->began_ms)) {
		e->disk.late_ms = 0;
		if (cmm_wishes_behind(e->cmm))
			wish(e, now, false, u);
		return;
	}
	if (!can_write(e, rest))
		return;
	e->disk.late_ms = e->disk.late_ms ?: now.mono_ms;
	/* If its last wish was in vain, it waits before the next one. */
	if ((fails && !cmm_wishes_behind(e->cmm)) || is_due(now, e->disk.late_ms + LATE_MS, u))
		wish(e, now, true, u);
}

/* A slow or full disk comes back only if the cluster waits for another one. */
static void work_behind(struct engine *e, struct engine_time now, struct engine_update *u)
{
	struct writes *w = &e->disk.writes;
	bool is_well = !w->broken && w->took_ms <= FAST_MS && cmm_is_settled(e->cmm);

	if (cmm_in_force(e->cmm))
		e->disk.unvoted = 0;
	if (json_array_size(w->queue) > QUEUE_MAX && engine_is_ready(e))
		writes_break(w);
	if (json_array_size(w->queue) || w->record_missing)
		return;
	if (is_well || engine_stalled_disks(e))
		wish(e, now, false, u);
	else if (!w->broken && is_due(now, w->ended_ms + RETRY_LATER_MS, u))
		writes_repair(w, e->ccr); /* measures the disk again */
}

static void note_stall(struct engine *e, struct engine_time now, struct engine_update *u)
{
	nodeset awaited = awaited_disks(e);

	if (!(awaited & e->disk.awaited) || ccr_last_commit(e->ccr) != e->disk.commit) {
		e->disk.awaited_ms = now.mono_ms;
		e->disk.commit = ccr_last_commit(e->ccr);
		e->disk.stalls = false;
	}
	e->disk.awaited = awaited;
	if (!awaited || !is_due(now, e->disk.awaited_ms + STALL_MS, u) || e->disk.stalls)
		return;
	e->disk.stalls = true;
	FOR_EACH_NODE(id, awaited) {
		_cleanup_free_ char *text =
			xasprintf("CMM: The cluster waits for the system disk of node %u.", id);

		engine_note(u, "Cluster.CMM", "warning", text);
		engine_journal(u, now, ju_pack("{ss,ss,ss}", "e", "cmm", "text", text, "code", ""));
	}
}

/* Without data, the end of the incarnation frees the groups at once, and needs no disk. */
static void give_up_blocked_groups(struct engine *e, struct engine_time now, struct engine_update *u)
{
	bool is_blocked = e->synced && cmm_in_force(e->cmm) && rgm_hung_disk_blocks_all(e->rgm) &&
			  cmm_parks(e->cmm) && rgm_lease_load(e->rgm) == LEASE_LOAD_NONE &&
			  can_write(e, cmm_writers(e->cmm) & ~rgm_impaired_nodes(e->rgm));

	e->disk.blocked_ms = is_blocked ? e->disk.blocked_ms ?: now.mono_ms : 0;
	if (is_blocked && is_due(now, e->disk.blocked_ms + BLOCKED_MS, u))
		engine_end_incarnation(e, "The system disk of this node hangs, and blocks all its groups", u);
}

static void queue_requests(struct engine *e, struct engine_update *u)
{
	_cleanup_json_ json_t *requests = TAKE_PTR(u->store);
	struct writes *w = &e->disk.writes;

	FOR_EACH_READ(store_request, request, requests) {
		if (w->broken && streq(request->op, "intent"))
			writes_repair(w, e->ccr);
		writes_add(w, json_incref(request->json));
	}
}

void engine_disk_work(struct engine *e, struct engine_time now, struct engine_update *u)
{
	struct writes *w = &e->disk.writes;
	nodeset writers = cmm_writers(e->cmm), others = writers & ~node_bit(e->self);

	queue_requests(e, u);
	note_stall(e, now, u);
	give_up_blocked_groups(e, now, u);
	if (!w->broken && !e->disk.unvoted && !json_array_size(w->queue))
		e->disk.error[0] = '\0';
	if (writers && !e->leaves)
		(nodeset_has(writers, e->self) ? work_as_writer : work_behind)(e, now, u);
	if (e->disk.unvoted && cmm_in_force(e->cmm) &&
	    (!can_write(e, others) || is_due(now, e->disk.unvoted_ms + VOTE_MS, u))) {
		vote(e, now, e->disk.unvoted, e->disk.error, u);
		e->disk.unvoted = 0;
	}
	if (w->broken && !json_array_size(w->queue) && engine_is_ready(e) &&
	    is_due(now, w->ended_ms + (e->disk.awaited ? RETRY_MS : RETRY_LATER_MS), u))
		writes_repair(w, e->ccr);
}

void engine_disk_finish(struct engine *e, struct engine_time now, struct engine_update *u)
{
	json_t *next;

	queue_requests(e, u);
	next = writes_next(&e->disk.writes, now.mono_ms);
	if (next)
		core_push(&u->store, next);
}
