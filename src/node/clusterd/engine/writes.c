#include "node/clusterd/engine/writes.h"

#include "base/json.h"

void writes_done(struct writes *w)
{
	json_decref(w->queue);
	json_decref(w->record);
	json_decref(w->litter);
}

static bool is_op(const json_t *json, const char *op)
{
	_cleanup_shape_ const struct store_request *request = store_request_read(json);

	return streq(request->op, op);
}

static bool is_mark(const json_t *json, const char *what)
{
	_cleanup_shape_ const struct store_mark *mark = store_mark_read(json);

	return streq(mark->op, "mark") && streq(mark->what, what);
}

static void note_missing(struct writes *w, const struct store_request *request)
{
	if (streq(request->op, "commit"))
		w->missing_from = MIN(w->missing_from ?: UINT64_MAX, (uint64_t)request->n);
	if (!streq(request->op, "drop") && !request->voted)
		return;
	w->litter = w->litter ?: json_object();
	ju_set_bool(w->litter, request->table, true);
}

/* Does a broken queue leave it out?  Then this notes what is missing. */
static bool leave_out(struct writes *w, const json_t *json)
{
	_cleanup_shape_ const struct store_request *request = store_request_read(json);

	note_missing(w, request);
	return !streq(request->op, "epoch") && !streq(request->op, "intent") && !is_mark(json, "shutdown");
}

static void drop_records(struct writes *w)
{
	for (size_t i = json_array_size(w->queue); i > (w->began_ms ? 1u : 0u); i--)
		if (is_op(json_array_get(w->queue, i - 1), "epoch"))
			json_array_remove(w->queue, i - 1);
}

void writes_add(struct writes *w, json_t *request)
{
	if (is_op(request, "epoch")) {
		json_decref(w->record);
		w->record = json_incref(request);
		if (w->broken)
			drop_records(w); /* the newest one is enough */
	}
	if (w->broken && leave_out(w, request))
		json_decref(request);
	else
		core_push(&w->queue, request);
}

void writes_break(struct writes *w)
{
	_cleanup_json_ json_t *old = TAKE_PTR(w->queue);
	json_t *request;
	size_t i;

	w->broken = true;
	json_array_foreach(old, i, request)
		if (i == 0 && w->began_ms)
			core_push(&w->queue, json_incref(request));
		else
			writes_add(w, json_incref(request));
}

/* A record that claims no tables and no key beyond those that the disk has. */
static json_t *modest_record(const struct writes *w, const json_t *json)
{
	_cleanup_shape_ const struct store_epoch *asked = store_epoch_read(json);
	struct store_epoch record = *asked;

	record.synced = (int64_t)w->synced;
	record.keys &= (int64_t)w->keys;
	record.amnesia |= w->amnesia;
	return store_epoch_json(&record);
}

json_t *writes_next(struct writes *w, uint64_t now_ms)
{
	json_t *first = json_array_get(w->queue, 0);
	_cleanup_shape_ const struct store_request *request = NULL;

	if (!first || w->began_ms)
		return NULL;
	w->began_ms = MAX(now_ms, (uint64_t)1);
	request = store_request_read(first);
	if (w->broken && streq(request->op, "epoch"))
		json_array_set_new(w->queue, 0, modest_record(w, first));
	else if (request->voted && (uint64_t)request->n != w->intent)
		ju_set_bool(first, "voted", false);
	return json_incref(json_array_get(w->queue, 0));
}

static void record_ended(struct writes *w, const json_t *json, bool failed)
{
	_cleanup_shape_ const struct store_epoch *record = store_epoch_read(json);

	w->record_missing = failed;
	if (failed)
		return;
	w->synced = (uint64_t)record->synced;
	w->keys = (uint64_t)record->keys;
	w->amnesia = record->amnesia;
}

void writes_ended(struct writes *w, bool failed, uint64_t now_ms)
{
	_cleanup_shape_ const struct store_request *request = store_request_read(json_array_get(w->queue, 0));
	const char *op = request->op;

	assert(w->began_ms);
	if (streq(op, "epoch")) {
		record_ended(w, request->json, failed);
		w->took_ms = now_ms - MIN(now_ms, w->began_ms);
	} else if (streq(op, "intent") || streq(op, "write") || streq(op, "drop")) {
		w->intent = streq(op, "intent") && !failed ? (uint64_t)request->n : 0;
	} else if (failed) {
		note_missing(w, request);
	}
	w->began_ms = 0;
	w->ended_ms = now_ms;
	json_array_remove(w->queue, 0);
	if (failed && !streq(op, "intent") && !streq(op, "drop") && !streq(op, "history"))
		writes_break(w);
	if (w->broken || json_array_size(w->queue))
		return;
	w->missing_from = 0;
	json_decref(TAKE_PTR(w->litter));
}

json_t *writes_mark(const struct ccr *ccr)
{
	return store_mark_json(&(struct store_mark){ .op = "mark",
						     .what = "caught_up",
						     .commits = (int64_t)ccr_last_waiting(ccr),
						     .has.commits = true });
}

void writes_repair(struct writes *w, struct ccr *ccr)
{
	const char *table;
	json_t *unused;

	drop_records(w);
	if (w->record_missing) /* first, because it needs no room */
		core_push(&w->queue, modest_record(w, w->record));
	w->broken = false;
	json_object_foreach(w->litter, table, unused)
		core_push(&w->queue,
			  store_request_json(&(struct store_request){ .op = "drop", .table = table }));
	if (w->missing_from)
		ccr_rewrite(ccr, w->missing_from, &w->queue);
	if (w->record)
		core_push(&w->queue, json_incref(w->record));
	core_push(&w->queue, writes_mark(ccr));
}
