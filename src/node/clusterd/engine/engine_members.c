/* Gives events to cmm, and its results to the cores: views, epochs, and nodes that are lost. */
#include "node/clusterd/engine/engine.h"

#include <stdio.h>

#include "base/buf.h"
#include "base/json.h"
#include "core/cmm/config.h"
#include "node/clusterd/engine/engine_state.h"

void engine_configure_cmm(struct engine *e)
{
	struct cmm_votes votes;

	cmm_votes_read(ccr_table(e->ccr, "infrastructure"), ccr_table_gen(e->ccr, "infrastructure"), &votes);
	cmm_configure(e->cmm, &votes);
	e->configured = true;
}

/* Has another member been in the cluster since before this node was restarted? */
static bool others_went_on(const struct engine *e)
{
	const struct cmm_membership *ms = cmm_membership(e->cmm);

	FOR_EACH_NODE(id, ms->ready & ~node_bit(e->self))
		if (ms->member[id].since <= e->config.epoch)
			return true;
	return false;
}

static void activated(struct engine *e, struct engine_time now, struct engine_update *u)
{
	const struct cmm_membership *ms = cmm_membership(e->cmm);
	bool newcomers = (ms->members & ~ms->ready) != 0;

	engine_journal(u, now,
		       ju_pack("{ss,so*,sI,so,so,so,sI,sb,sI}", "e", "epoch", "behind",
			       ms->behind ? nodeset_to_json(ms->behind) : NULL, "epoch",
			       (json_int_t)ms->epoch, "members", nodeset_to_json(ms->members), "ready",
			       nodeset_to_json(ms->ready), "lost", nodeset_to_json(ms->lost), "president",
			       (json_int_t)ms->president, "formed", ms->formed, "held",
			       (json_int_t)ms->held));
	for (uint32_t id = 1; id <= CMM_NODE_ID_MAX; id++)
		e->lost_ms[id] = !nodeset_has(ms->lost, id) ? 0
				 : e->lost_ms[id]	    ? e->lost_ms[id]
							    : now.mono_ms;
	readlog_reset(&e->read);
	json_decref(e->held);
	e->held = NULL;
	e->gathers = false;
	ccr_stop_gathering(e->ccr);
	if (!cmm_is_ready(e->cmm)) {
		json_array_clear(e->outbox);
		e->said_again = 0;
		u->returned = others_went_on(e);
		e->synced = false;
		e->disk.behind = ms->behind;
		e->held = json_array();
		if (ms->formed && ms->sponsor == e->self)
			joining_form(e, now, u);
		return;
	}
	TELL_CORES(e, now, u, members, ms);
	if (nodeset_has(e->disk.behind & ~ms->behind, e->self)) /* open commits wait for this node again */
		core_push(&u->store, writes_mark(e->ccr));
	e->disk.behind = ms->behind;
	if (newcomers && ms->sponsor == e->self && cmm_in_force(e->cmm))
		joining_send_snapshot(e, now, u);
}

static void view_changed(struct engine *e, struct engine_time now, struct engine_update *u)
{
	nodeset view = cmm_view(e->cmm), gone = e->view & ~view;
	json_t *silent = json_object();

	for (uint32_t id = nodeset_next(gone, 0); id; id = nodeset_next(gone, id)) {
		_cleanup_free_ char *key = xasprintf("%u", id);

		if (now.lease && now.lease->heard_ms[id])
			ju_set_int(silent, key, (int64_t)(now.mono_ms - now.lease->heard_ms[id]));
		if (id != e->self)
			netview_set(e->net, id, NULL);
	}
	engine_journal(u, now,
		       ju_pack("{ss,so,so,sb}", "e", "view", "nodes", nodeset_to_json(view), "silent", silent,
			       "first", !e->view));
	e->view = view;
}

static void take_cmm(struct engine *e, struct engine_time now, struct cmm_update *c, struct engine_update *u)
{
	const struct cmm_membership *ms = cmm_membership(e->cmm);
	json_t *v;
	size_t i;

	if (c->view_changed)
		view_changed(e, now, u);
	if (c->panic[0]) {
		/* A node that is not a member yet runs no services, so it need not panic. */
		char *to = engine_is_ready(e) ? u->panic : u->stop;

		(void)snprintf(to, sizeof u->panic, "%s", c->panic);
		memcpy(e->park.expelled, c->expelled, sizeof e->park.expelled);
	}
	if (c->store)
		core_push(&u->store,
			  store_epoch_json(&(struct store_epoch){ .op = "epoch",
								  .epoch = (int64_t)c->store_epoch,
								  .keys = (int64_t)c->store_keys,
								  .synced = (int64_t)c->store_synced,
								  .seen = (int64_t)c->store_seen,
								  .seen_stamp = (int64_t)c->store_seen_stamp,
								  .amnesia = c->store_amnesia,
								  .clean = (int64_t)c->store_clean }));
	for (i = 0; i < c->device_count; i++)
		core_push(&u->device,
			  device_work_json(&(struct device_work){
				  .device = c->device[i].device,
				  .name = cmm_config_votes(e->cmm)->device[c->device[i].device].name,
				  .op = cmm_device_op_names[c->device[i].op],
				  .keep = NODESET_INTS(c->device[i].keep),
				  .has = { .device = true, .keep = true } }));
	engine_fence_orders(e, c, u);
	json_array_foreach(c->notes, i, v) {
		engine_note(u, "Cluster.CMM", "notice", json_string_value(v));
		engine_journal(u, now,
			       ju_pack("{ss,sO,sO}", "e", "cmm", "text", v, "code",
				       json_array_get(c->note_codes, i)));
	}
	core_move(&u->send, &c->send);
	if (c->view_changed) /* a node may be new, or may have missed the last report */
		engine_send_net(e, u);
	u->withdraw |= c->withdraw;
	u->tell_setting |= c->tell_setting;
	u->tell_members |= c->tell_members;
	u->tell_count |= c->tell_count;
	u->acts = e->acts = c->acts;
	u->timer_ms = e->timer_ms = c->timer_ms;
	if (c->tail)
		core_push(&u->send, readlog_tail(&e->read, c->tail_from, cmm_view(e->cmm)));
	if (c->activated)
		activated(e, now, u);
	if (c->became_ready)
		engine_log_or_hold(e, now, c->became_ready,
				   message_write(&engine_messages[ENGINE_READY],
						 &(struct engine_ready){ .node = c->became_ready,
									 .members = ms->members,
									 .ready = ms->ready }),
				   u);
	cmm_update_done(c);
}

void engine_isolate(struct engine *e, struct engine_time now, struct engine_update *u)
{
	uint64_t due_ms = 0;

	FOR_EACH_NODE(id, cmm_expired(e->cmm)) {
		struct buf how = { 0 };
		bool isolated = true, exposed = false;

		for (size_t i = 0; i < e->core_count; i++) {
			struct core_update c = { 0 };

			if (e->core[i].ops->isolate)
				isolated &=
					e->core[i].ops->isolate(e->core[i].state, &e->context, id, &how, &c);
			exposed |= c.exposed;
			due_ms = c.due_ms && (!due_ms || c.due_ms < due_ms) ? c.due_ms : due_ms;
			engine_take(e, now, &e->core[i], &c, u);
		}
		if (isolated)
			engine_cmm_event(e, now,
					 &(struct cmm_event){ .type = CMM_EV_ISOLATED,
							      .node = id,
							      .how = how.len ? how.s : "",
							      .exposed = exposed },
					 u);
		buf_done(&how);
	}
	engine_wake_at(u, due_ms); /* last, because engine_cmm_event() overwrites the timer */
}

void engine_confirm(struct engine *e, struct engine_time now, struct engine_update *u)
{
	uint64_t due_ms = u->timer_ms;

	FOR_EACH_NODE(id, e->confirmed)
		engine_cmm_event(e, now, &(struct cmm_event){ .type = CMM_EV_CONFIRMED, .node = id }, u);
	e->confirmed = 0;
	engine_wake_at(u, due_ms);
}

void engine_cmm_event(struct engine *e, struct engine_time now, struct cmm_event *event,
		      struct engine_update *u)
{
	struct cmm_update c;

	cmm_set_place(e->cmm, &e->read.place);
	if (e->hello_stale && event->type != CMM_EV_TIMER && event->type != CMM_EV_REPORT) {
		json_t *summary = ccr_hello(e->ccr);

		cmm_set_hello_tables(e->cmm, summary);
		json_decref(summary);
		e->hello_stale = false;
	}
	event->now_ms = now.mono_ms;
	cmm_step(e->cmm, event, &c);
	take_cmm(e, now, &c, u);
}
