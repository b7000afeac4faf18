/* How a node gets the state of the cluster.
 *
 *   joining   the node that proposed the epoch (the sponsor) sends a snapshot to the nodes that are not ready; they queue log messages until then
 *   forming   no node is ready: the sponsor first collects the newest copy of each table, migrates old tables, then sends the snapshot */
#include "node/clusterd/engine/engine_state.h"

#include "base/buf.h"
#include "base/infrastructure.h"
#include "base/json.h"
#include "core/migration/migration.h"

int joining_restore(struct engine *e, struct engine_time now, const json_t *cores, struct engine_update *u, struct err *err)
{
	int r = 0;

	for (size_t i = 0; i < e->core_count && r == 0; i++) {
		const struct core *core = &e->core[i];
		struct core_update c = { 0 };

		if (core->ops->restore)
			r = core->ops->restore(core->state, &e->context, ju_obj(cores, core->ops->name), &c, err);
		if (r < 0)
			r = err_prefix(err, r, "%s", core->ops->name);
		engine_take(e, now, core, &c, u);
	}
	return r;
}

void joining_send_snapshot(struct engine *e, struct engine_time now, struct engine_update *u)
{
	json_t *cmm = cmm_snapshot(e->cmm), *cores = json_object();
	const struct engine_snapshot snapshot = { .epoch = cmm_membership(e->cmm)->epoch, .clock = engine_clock(e, now), .cmm = cmm, .cores = cores };

	for (size_t i = 0; i < e->core_count; i++)
		if (e->core[i].ops->snapshot)
			ju_set_new(cores, e->core[i].ops->name, e->core[i].ops->snapshot(e->core[i].state));
	core_push(&u->send, message_write(&engine_messages[ENGINE_SNAPSHOT], &snapshot));
	json_decref(cmm);
	json_decref(cores);
}

static uint32_t stored_level(const struct engine *e)
{
	return infra_cluster_number(ccr_table(e->ccr, "infrastructure"), CLUSTER_LEVEL);
}

void joining_on_snapshot(struct engine *e, struct engine_time now, const struct message *message, struct engine_update *u)
{
	const struct engine_snapshot *snapshot = message_body(message);
	uint64_t epoch = cmm_membership(e->cmm)->epoch;
	struct err err = { 0 };
	json_t *held, *v;
	size_t i;
	int r;

	if (e->synced || snapshot->epoch != epoch || !e->held)
		return;
	e->ahead_ms = snapshot->clock - (int64_t)now.mono_ms;
	e->context.clock_ms = engine_clock(e, now);
	r = joining_restore(e, now, snapshot->cores, u, &err);
	if (r == 0) {
		engine_cmm_event(e, now, &(struct cmm_event) { .type = CMM_EV_RESTORED }, u);
		engine_configure_cmm(e);
		r = cmm_restore(e->cmm, snapshot->cmm, &err);
	}
	if (r < 0) {            /* this node runs no services yet, so it need not panic */
		text_printf(u->stop, sizeof u->stop, "This node cannot read the state of the cluster that node %u has sent: %.150s", message->from,
			    err.text);
		return;
	}
	if (stored_level(e) < CMM_LEVEL_MIN) {  /* the greeting could not tell, because the own table was damaged or never came into force */
		text_printf(u->stop, sizeof u->stop, "This node cannot join: the cluster is at level %u, and this release needs level %d; install "
			    "the release of the other nodes, and run \"scversions -c\" first", stored_level(e), CMM_LEVEL_MIN);
		return;
	}
	e->synced = true;
	held = TAKE_PTR(e->held);
	json_array_foreach(held, i, v)
		engine_apply_log(e, now, (uint32_t)json_integer_value(json_array_get(v, 0)), json_array_get(v, 1), u);
	json_decref(held);
	core_push(&u->store, store_mark_json(&(struct store_mark) { .op = "mark", .what = "synced", .epoch = (int64_t)epoch,
								    .commits = (int64_t)ccr_last_waiting(e->ccr), .has.commits = true }));
}

/* ---- formation: the sponsor gathers the newest copy of every table ---- */

/* Tables of the last release stay until the upgrade commit, so that the nodes can go back. */
static void migrate_old_tables(struct engine *e, struct engine_time now, struct engine_update *u)
{
	_cleanup_json_ json_t *tables = NULL;
	_cleanup_free_ char *text = NULL;
	struct core_update c = { 0 };

	if (stored_level(e) >= CMM_LEVEL_MIN || cmm_membership(e->cmm)->level != CMM_LEVEL)
		return;
	text = xasprintf("the migration from level %u to level %d", stored_level(e), CMM_LEVEL);
	tables = migration_changes(e->ccr, e->config.shipped);
	ccr_amend(e->ccr, tables, text, now.wall_ms, &c);
	core_note(&c, "notice", "The cluster forms on old tables, and begins with %s", text);
	engine_take(e, now, &e->core[0], &c, u);
}

static void formation_go_on(struct engine *e, struct engine_time now, struct engine_update *u)
{
	if (!e->gathers || ccr_is_gathering(e->ccr))
		return;
	e->gathers = false;
	migrate_old_tables(e, now, u);
	engine_configure_cmm(e);
	(void)joining_restore(e, now, NULL, u, NULL);
	TELL_CORES(e, now, u, members, cmm_membership(e->cmm));
	joining_send_snapshot(e, now, u);
}

/* These messages are sent at once, not through the outbox: their readers have no epoch in force yet. */
static void take_gathering(struct engine *e, struct engine_time now, struct core_update *c, struct engine_update *u)
{
	core_move(&u->send, &c->send);
	engine_take(e, now, &e->core[0], c, u);
	formation_go_on(e, now, u);
}

void joining_form(struct engine *e, struct engine_time now, struct engine_update *u)
{
	const json_t *hellos[CMM_NODE_ID_MAX + 1] = { 0 };
	nodeset members = cmm_membership(e->cmm)->members;
	struct core_update c = { 0 };

	FOR_EACH_NODE(id, members)
		hellos[id] = cmm_hello_tables(e->cmm, id);
	e->gathers = true;
	ccr_gather(e->ccr, hellos, members, cmm_newest(e->cmm), &c);
	take_gathering(e, now, &c, u);
}

void joining_on_copy(struct engine *e, struct engine_time now, const struct message *message, struct engine_update *u)
{
	struct core_update c = { 0 };

	ccr_copy(e->ccr, message, &c);
	take_gathering(e, now, &c, u);
}
