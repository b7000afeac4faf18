/* The state of the cluster changes only while an epoch is in force.  Between two epochs all nodes ignore messages for ccr and rgm, and each
 * node sends its own messages again afterwards (outbox).  So members that were separated for some views still have the same state, except
 * for the last messages before the break (readlog.h).
 *
 * Order of work on every event: cmm first, because it may stop this node; then the results for ccr and rgm; then, if this node is
 * president, decisions.  A node that has no snapshot yet queues the messages for ccr and rgm until it has one (held).  It never queues
 * messages of cmm. */
#include "node/clusterd/engine/engine.h"

#include <stdio.h>

#include "base/json.h"
#include "node/clusterd/engine/engine_state.h"
#include "core/cmm/config.h"
#include "core/ops/ops.h"
#include "scha_err.h"

void engine_update_done(struct engine_update *u)
{
	json_decref(u->undo);
	json_decref(u->store);
	json_decref(u->send);
	json_decref(u->device);
	json_decref(u->fence);
	json_decref(u->run);
	json_decref(u->kill);
	json_decref(u->release);
	json_decref(u->answer);
	json_decref(u->notes);
	json_decref(u->journal);
	*u = (struct engine_update) { 0 };
}

void engine_note(struct engine_update *u, const char *tag, const char *level, const char *text)
{
	core_push(&u->notes, log_note_json(&(struct log_note) { .tag = tag, .level = level, .text = text }));
}

void engine_journal(struct engine_update *u, struct engine_time now, json_t *entry)
{
	ju_set_int(entry, "w", now.wall_ms);
	ju_set_int(entry, "m", (int64_t)now.mono_ms);
	core_push(&u->journal, entry);
}

const struct cmm *engine_cmm(const struct engine *e) { return e->cmm; }
const struct ccr *engine_ccr(const struct engine *e) { return e->ccr; }
const struct rgm *engine_rgm(const struct engine *e) { return e->rgm; }
const struct fencing *engine_fencing(const struct engine *e) { return e->fencing; }
const struct inventory *engine_inventory(const struct engine *e) { return e->inventory; }
int64_t engine_clock(const struct engine *e, struct engine_time now) { return (int64_t)now.mono_ms + e->ahead_ms; }
bool engine_is_ready(const struct engine *e) { return e->synced && cmm_is_ready(e->cmm) && !e->leaves; }

uint64_t engine_digest(const struct engine *e)
{
	uint64_t digest = 0;

	for (size_t i = 0; i < e->core_count; i++)
		if (e->core[i].ops->digest)
			digest = digest * 31 + e->core[i].ops->digest(e->core[i].state);
	return digest;
}

void engine_check(const struct engine *e, bool all)
{
	assert(!e->synced || !e->held);
	assert(!e->commit_sent || json_array_size(e->commits));
	cmm_check(e->cmm);
	for (size_t i = 0; i < e->core_count; i++)
		CORE_TELL(&e->core[i], check, all);
}

static void add_core(struct engine *e, const struct core_ops *ops, void *state)
{
	assert(e->core_count < CORES_MAX);
	e->core[e->core_count++] = (struct core) { ops, state };
}

struct engine *engine_new(const struct engine_config *config)
{
	struct engine *e = xcalloc(1, sizeof *e);

	e->self = config->self;
	e->config = *config;
	e->ccr = ccr_new(config->self);
	e->rgm = rgm_new(config->self);
	e->fencing = fencing_new();
	e->inventory = inventory_new();
	e->ops = ops_new(e->rgm, e->fencing, e->inventory);
	e->net = netview_new();
	add_core(e, &ccr_core, e->ccr);
	add_core(e, &fencing_core, e->fencing);
	add_core(e, &inventory_core, e->inventory);
	add_core(e, &ops_core, e->ops);
	add_core(e, &rgm_core, e->rgm);
	add_core(e, &pauses_core, &e->pauses);
	if (config->more.ops)
		add_core(e, config->more.ops, config->more.state);
	e->context = (struct core_context) { .self = e->self, .ccr = e->ccr };
	e->commits = json_array();
	e->outbox = json_array();
	e->disk.writes = (struct writes) { .synced = config->synced, .keys = config->keys };
	return e;
}

void engine_has_amnesia(struct engine *e) { e->amnesia = true; }

void engine_load(struct engine *e, const char *table, uint64_t gen, const json_t *data)
{
	ccr_load(e->ccr, table, gen, data);
}

void engine_load_stand_in(struct engine *e, const json_t *infrastructure)
{
	ccr_load(e->ccr, "infrastructure", 0, infrastructure);
	e->amnesia = true;
}

void engine_load_history(struct engine *e, const json_t *entry, size_t bytes)
{
	ccr_load_history(e->ccr, entry, bytes);
}

int engine_start(struct engine *e, struct err *err)
{
	struct cmm_config config = { .self = e->self, .incarnation = e->config.incarnation, .epoch = e->config.epoch,
				     .keys = e->config.keys, .synced = e->config.synced, .seen = e->config.seen, .seen_stamp = e->config.seen_stamp,
				     .clean = e->config.clean, .amnesia = e->amnesia, .commit = e->config.commit,
				     .level_min = e->config.level_min, .level_max = e->config.level_max };
	struct engine_update u = { 0 };
	int r = cmm_config_read(ccr_table(e->ccr, "infrastructure"), ccr_table_gen(e->ccr, "infrastructure"), e->self,
				&config.votes, err);

	if (r < 0)
		return r;
	e->cmm = cmm_new(&config);
	e->hello_stale = true;
	e->disk.writes.amnesia = e->amnesia;
	r = joining_restore(e, (struct engine_time) { 0 }, NULL, &u, err);
	engine_update_done(&u);
	return r;
}

struct engine *engine_free(struct engine *e)
{
	if (!e)
		return NULL;
	cmm_free(e->cmm);
	ccr_free(e->ccr);
	ops_free(e->ops);
	fencing_free(e->fencing);
	inventory_free(e->inventory);
	rgm_free(e->rgm);
	netview_free(e->net);
	readlog_reset(&e->read);
	json_decref(e->outbox);
	json_decref(e->held);
	writes_done(&e->disk.writes);
	json_decref(e->commits);
	engine_forget_requests(e);
	json_decref(e->fence_answers);
	json_decref(e->park.run);
	json_decref(e->park.kill);
	free(e);
	return NULL;
}

static void shut_down(struct engine *e, struct engine_time now, struct engine_update *u);

void engine_take(struct engine *e, struct engine_time now, const struct core *core, struct core_update *c, struct engine_update *u)
{
	engine_say_all(e, &c->send);
	core_move(&u->store, &c->store);
	core_move(&u->run, &c->run);
	core_move(&u->kill, &c->kill);
	core_move(&u->release, &c->release);
	core_move(&u->device, &c->device);
	core_move(&e->commits, &c->commit);
	FOR_EACH_READ(core_answer, answer, c->answer)
		engine_answer_client(e, answer, u);
	FOR_EACH_READ(log_note, note, c->notes)
		engine_note(u, note->has.tag ? note->tag : core->ops->tag, note->level, note->text);
	if (c->panic[0] && !u->panic[0]) {
		(void)snprintf(u->panic, sizeof u->panic, "%s", c->panic);
		memcpy(e->park.expelled, c->expelled, sizeof e->park.expelled);
		e->park.conflict = true;
	}
	engine_wake_at(u, c->due_ms);
	e->confirmed |= c->confirmed;
	e->hello_stale |= core->state == e->ccr;
	if (c->change.tables)
		TELL_CORES(e, now, u, tables, &c->change);
	if (json_object_get(c->change.tables, "infrastructure"))
		engine_configure_cmm(e);
	FOR_EACH_READ(commit_end, ended, c->finished)
		engine_commit_ended(e, ended);
	if (c->shutdown)
		shut_down(e, now, u);
	core_update_done(c);
}

/* A last check: a node that leaves the cluster must not run any group. */
static bool serves_here(const struct engine *e, const char *what, struct engine_update *u)
{
	if (!nodeset_has(rgm_serving(e->rgm), e->self))
		return false;
	_cleanup_free_ char *text = xasprintf("%s: a resource group is still running here", what);

	engine_note(u, "Cluster.RGM.rgmd", "error", text);
	return true;
}

/* Every group is offline, and every member is at this place in the log. */
static void shut_down(struct engine *e, struct engine_time now, struct engine_update *u)
{
	if (serves_here(e, "this node stays up", u))
		return;
	e->leaves = true;
	engine_cmm_event(e, now, &(struct cmm_event) { .type = CMM_EV_LEAVE, .view = cmm_membership(e->cmm)->ready & ~rgm_serving(e->rgm) }, u);
	core_push(&u->store, store_mark_json(&(struct store_mark) { .op = "mark", .what = "shutdown" }));
}

void engine_wake_at(struct engine_update *u, uint64_t due_ms)
{
	if (due_ms && (!u->timer_ms || due_ms < u->timer_ms))
		u->timer_ms = due_ms;
}

static void work(struct engine *e, struct engine_time now, struct engine_update *u)
{
	e->context.cut_off = netview_cut_off(e->net);
	e->context.impairments = netview_impairments(e->net);
	if (u->panic[0] || u->stop[0])
		return;
	if (e->shutdown) {
		u->left = u->off = true;
		return;
	}
	if (e->configured) {
		e->configured = false;
		engine_cmm_event(e, now, &(struct cmm_event) { .type = CMM_EV_TIMER }, u);
	}
	if (e->failing != cmm_failing_devices(e->cmm)) {
		e->failing = cmm_failing_devices(e->cmm);
		engine_send_net(e, u);
	}
	engine_resend_requests(e, u);
	engine_isolate(e, now, u);
	if (e->synced && !e->leaves)
		TELL_CORES(e, now, u, work);
	engine_preside(e, now, u);
	engine_confirm(e, now, u);
	engine_park_await(e, now, u);
	engine_hurry(e, now, u);
	engine_disk_work(e, now, u);
	engine_send_outbox(e, u);
	engine_check(e, false);
}

void engine_finish_event(struct engine *e, struct engine_time now, struct engine_update *u)
{
	work(e, now, u);
	engine_disk_finish(e, now, u);
	engine_park_finish(e, now, u);
}

void engine_begin_event(struct engine *e, struct engine_time now, struct engine_update *u)
{
	if (!e->ahead_ms)
		e->ahead_ms = now.wall_ms - (int64_t)now.mono_ms;
	*u = (struct engine_update) { .acts = e->acts, .load = e->park.load, .parked = e->park.parked, .timer_ms = e->timer_ms };
	if (now.lease)
		cmm_show_lease(e->cmm, now.lease);
	cmm_set_unguarded(e->cmm, rgm_unguarded(e->rgm));
	if (cmm_lease_is_over(e->cmm, now.mono_ms) && !cmm_parks(e->cmm))
		(void)snprintf(u->panic, sizeof u->panic, "%s", CMM_LEASE_OVER);
	e->context.now_ms = now.mono_ms;
	e->context.clock_ms = engine_clock(e, now);
	e->context.cmm = e->cmm;
}

void engine_view(struct engine *e, struct engine_time now, nodeset view, uint64_t ring, struct engine_update *u)
{
	engine_begin_event(e, now, u);
	cmm_set_stakes(e->cmm, engine_stakes(e));
	if (engine_is_ready(e))
		engine_set_patience(e);
	engine_cmm_event(e, now, &(struct cmm_event) { .type = CMM_EV_VIEW, .view = view, .ring = ring }, u);
	engine_finish_event(e, now, u);
}

void engine_lease(struct engine *e, struct engine_time now, const struct lease_report *report, struct engine_update *u)
{
	engine_begin_event(e, now, u);
	cmm_set_stakes(e->cmm, engine_stakes(e));
	engine_cmm_event(e, now, &(struct cmm_event) { .type = CMM_EV_REPORT, .report = report }, u);
	engine_finish_event(e, now, u);
}

void engine_device(struct engine *e, struct engine_time now, const json_t *request_json, const json_t *result_json,
		   struct engine_update *u)
{
	static const char *const results[] = { [DEVICE_OK] = "ok", [DEVICE_PREEMPTED] = "preempted" };
	_cleanup_shape_ const struct device_work *request = device_work_read(request_json);
	_cleanup_shape_ const struct device_result *result = device_result_read(result_json);
	struct cmm_event event = { .type = CMM_EV_DEVICE, .device = (uint32_t)request->device, .result = DEVICE_ERROR, .error = result->text,
				   .wall_ms = now.wall_ms, .keys_seen = nodeset_from_ints(result->keys) };
	const char *core = request->has.core ? request->core : NULL;    /* NULL: the request came from cmm */

	for (size_t i = 0; i < ARRAY_SIZE(results); i++)
		if (streq(results[i], result->result))
			event.result = (enum cmm_device_result)i;
	for (int op = 0; op < DEVICE_OP_COUNT; op++)
		if (streq(cmm_device_op_names[op], text_after(request->op, SCSI2_OP) ?: request->op))
			event.op = (enum cmm_device_op)op;
	const struct core_worked worked = { .request = request, .disks = result->disks, .identity = result->identity, .keys = event.keys_seen,
					    .error = event.result == DEVICE_OK ? NULL : event.error, .preempted = event.result == DEVICE_PREEMPTED,
					    .wall_ms = now.wall_ms };

	engine_begin_event(e, now, u);
	engine_park_worked(e, request);
	for (size_t i = 0; core && i < e->core_count; i++)
		if (streq(core, e->core[i].ops->name)) {
			struct core_update c = { 0 };

			CORE_TELL(&e->core[i], worked, &e->context, &worked, &c);
			engine_take(e, now, &e->core[i], &c, u);
		}
	if (event.result != DEVICE_OK || !(event.op == DEVICE_CHECK || (core && (streq(core, inventory_core.name) || streq(core, rgm_core.name)))))
		engine_journal(u, now, ju_pack("{ss,sO,sO}", "e", "quorum", "request", request->json, "result", result->json));
	if (!core)
		engine_cmm_event(e, now, &event, u);
	engine_finish_event(e, now, u);
}

void engine_fenced(struct engine *e, struct engine_time now, const json_t *request, const char *how, const char *error,
		   struct engine_update *u)
{
	_cleanup_shape_ const struct fence_order *order = fence_order_read(request);
	enum cmm_event_type type = streq(order->op, "unfence") ? CMM_EV_UNFENCED : CMM_EV_FENCED;

	engine_begin_event(e, now, u);
	engine_journal(u, now, ju_pack("{ss,sO,ss,ss}", "e", "fence", "request", (json_t *)request, "how", how ? how : "", "error",
				error ? error : ""));
	engine_cmm_event(e, now, &(struct cmm_event) { .type = type, .node = (uint32_t)order->node, .epoch = (uint64_t)order->epoch,
						.incarnation = (uint64_t)order->inc, .how = how, .error = error }, u);
	engine_finish_event(e, now, u);
}

void engine_fence_answers(struct engine *e, struct engine_time now, const json_t *answers, struct engine_update *u)
{
	engine_begin_event(e, now, u);
	json_decref(e->fence_answers);
	e->fence_answers = json_object_size(answers) ? json_deep_copy(answers) : NULL;
	engine_send_net(e, u);
	engine_finish_event(e, now, u);
}

void engine_ran(struct engine *e, struct engine_time now, uint64_t run, const json_t *result, struct engine_update *u)
{
	engine_begin_event(e, now, u);
	TELL_CORES(e, now, u, ran, run, result);
	engine_finish_event(e, now, u);
}

void engine_footprints(struct engine *e, struct engine_time now, const json_t *footprints, struct engine_update *u)
{
	engine_begin_event(e, now, u);
	rgm_set_footprints(e->rgm, footprints);
	engine_finish_event(e, now, u);
}

void engine_timer(struct engine *e, struct engine_time now, struct engine_update *u)
{
	engine_begin_event(e, now, u);
	engine_cmm_event(e, now, &(struct cmm_event) { .type = CMM_EV_TIMER }, u);
	engine_finish_event(e, now, u);
}

void engine_leave(struct engine *e, struct engine_time now, struct engine_update *u)
{
	engine_begin_event(e, now, u);
	if (serves_here(e, "this node does not leave", u))
		return;
	engine_cmm_event(e, now, &(struct cmm_event) { .type = CMM_EV_LEAVE }, u);
	engine_disk_finish(e, now, u);
	u->left = true;
}
