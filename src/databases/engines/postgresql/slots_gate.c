/* The gate: a consumer of a logical slot gets only log that the replicas have.  The server knows how much
 * that is from a slot for each node.  Each server has these slots for all other nodes, so a promotion makes
 * none.
 */
#include <errno.h>

#include "base/clock.h"
#include "base/scan.h"
#include "databases/engines/postgresql/slots.h"

#define GATE_SETTING "synchronized_standby_slots"
#define ABSENT_S     60 /* then the slot of a node stops holding log and old rows */
#define UNUSED_S     5	/* then a slot is dropped that no logical slot needs */
#define STALLED_MS   10000
#define SPARE_SLOTS  1 /* for pg_basebackup */

/* ---- settings ---- */

/* A server may be promoted before it has answered a query, so its files must tell. */
static void look_at_files(const struct instance *in)
{
	AS_USER(in);

	pg.slots = (struct pg_slots){ 0 };
	FOR_NAMES(name, "%s/pg_replslot", in->data_dir) {
		pg.slots.gated |= slot_node(name) != 0;
		pg.slots.copies = true;
	}
	pg.slots.gated &= pg_data_version(in) >= SLOT_SYNC_VERSION / 10000;
}

/* The slots of the nodes come after those that the user has named. */
static char *gate_text(const struct instance *in)
{
	_cleanup_json_ json_t *settings = NULL;
	struct buf text = { 0 };

	(void)instance_settings(in, &settings, NULL); /* pg_add_settings() reports a failure */
	for (const char *c = ju_str(settings, GATE_SETTING, ""); *c; c++)
		buf_add(&text, c, *c != '\'');
	FOR_EACH_NODE(id, pg.slots.gate) {
		_cleanup_free_ char *name = node_slot_name(id);

		buf_printf(&text, "%s%s", text.len ? "," : "", name);
	}
	return buf_take(&text);
}

static void set_gate(struct instance *in, nodeset gate)
{
	if (gate != pg.slots.gate)
		pg.slots.mark = 0;
	pg.slots.gate = gate;
	pg.slots.covered &= gate;
	in->streams.ahead_of = pg.slots.gated ? ~pg.slots.covered : 0;
}

void pg_add_slot_settings(struct instance *in, struct buf *text)
{
	_cleanup_free_ char *gate = NULL, *own = node_slot_name(in->self);

	if (!in->server)
		look_at_files(in);
	set_gate(in, pg.slots.gated ? (pg.waited.members | in->streams.wait_for) & ~node_bit(in->self) : 0);
	gate = gate_text(in);
	if (pg.slots.gate)
		pg_add_line(text, GATE_SETTING, gate);
	if (pg.slots.attached) {
		pg_add_line(text, "primary_slot_name", own);
		pg_add_line(text, "hot_standby_feedback", "on");
	}
	if (pg.slots.syncs)
		pg_add_line(text, "sync_replication_slots", "on");
}

/* ---- the slots of the nodes ---- */

static const struct slot *slot_of_node(const struct slots *own, uint32_t node)
{
	_cleanup_free_ char *name = node_slot_name(node);

	return slots_find(own, name);
}

/* A new slot has no position.  So it holds nothing, and claims nothing for its node. */
static int make_slots(struct instance *in, nodeset nodes, const struct slots *own, struct findings *ret)
{
	nodeset missing = 0;
	long wanted;
	int r = 0;

	FOR_EACH_NODE(id, nodes)
		missing |= slot_of_node(own, id) ? 0 : node_bit(id);
	pg.slots.gated |= !missing;
	wanted = (long)own->n + __builtin_popcountll(missing) + SPARE_SLOTS;
	if (missing && wanted > own->most) {
		finding_add(
			ret->problem,
			"logical slots cannot follow the primary; raise max_replication_slots to %ld or more",
			wanted);
		return 0;
	}
	FOR_EACH_NODE(id, missing) {
		_cleanup_free_ char *name = node_slot_name(id);

		r = r ?: slots_change(in, ret, "select pg_create_physical_replication_slot('%s')", name);
	}
	return r;
}

/* An absent replica must not fill the disk.  On a replica, these slots are left from its time as the primary.
 */
static bool holds_in_vain(const struct slots *own, const struct slot *slot)
{
	return slot->lost || (slot->restart && (own->in_recovery || slot->idle_s > ABSENT_S ||
						slot_kept_bytes(own, slot) > own->keep_bytes));
}

static int tidy_slots(struct instance *in, nodeset nodes, const struct slots *own, struct findings *ret)
{
	int r = 0;

	for (const struct slot *slot = own->v; r == 0 && slot < own->v + own->n; slot++) {
		uint32_t id = slot_node(slot->name);

		if (!id || slot->active)
			continue;
		if (nodeset_has(nodes, id) && holds_in_vain(own, slot))
			r = slots_change(in, ret,
					 "select pg_drop_replication_slot('%s');"
					 "select pg_create_physical_replication_slot('%s')",
					 slot->name, slot->name);
		else if (!nodeset_has(nodes, id) && (own->in_recovery || slot->idle_s > UNUSED_S))
			r = slot_drop(in, slot, ret);
	}
	return r;
}

/* ---- what the gate has let through ---- */

/* What consumers got before the gate was in force is before the mark.  Each sender reads a new setting before
 * it takes more log, and gets that signal with the keeper's connection. */
static void note_covered(struct instance *in, const struct slots *own, struct findings *ret)
{
	_cleanup_free_ char *gate = gate_text(in);

	if (!streq(own->gate, gate)) {
		pg.slots.mark = pg.slots.covered = 0;
		if (pg.slots.differed++)
			finding_add(ret->problem,
				    "consumers do not wait for the replicas; remove " GATE_SETTING
				    " from postgresql.auto.conf on this node");
		return;
	}
	pg.slots.differed = 0;
	FOR_EACH_NODE(id, pg.slots.gate) {
		const struct slot *slot = slot_of_node(own, id);

		if (slot && pg.slots.mark && slot->restart >= pg.slots.mark)
			pg.slots.covered |= node_bit(id);
	}
	pg.slots.mark = pg.slots.mark ?: own->end;
}

static void name_stalls(const struct instance *in, const struct slots *own, struct findings *ret)
{
	for (uint32_t id = 1; id <= NODE_ID_MAX; id++) {
		bool awaited = nodeset_has(pg.slots.gate, id);
		const struct slot *slot = awaited ? slot_of_node(own, id) : NULL;
		int64_t *since_ms = &pg.slots.unused_ms[id];

		*since_ms = !awaited || (slot && slot->active) ? 0 : *since_ms ?: monotonic_ms();
		if (*since_ms && monotonic_ms() - *since_ms > STALLED_MS)
			finding_add(ret->problem,
				    "the consumers of logical slots wait for %s; see its status",
				    in->names[id] ?: "?");
	}
}

int gate_maintain(struct instance *in, const struct slot_scene *scene, const struct slots *own, bool needed,
		  struct findings *ret)
{
	int r = needed ? make_slots(in, scene->others, own, ret) : 0;

	pg.slots.gated &= needed;
	if (!own->in_recovery && pg.slots.gate) {
		note_covered(in, own, ret);
		name_stalls(in, own, ret);
	}
	(void)pg_reload(in, NULL); /* pg_configure() reports a failure */
	return r ?: tidy_slots(in, needed ? scene->others : 0, own, ret);
}

const char *gate_flaw(const struct slot_scene *scene)
{
	if (!pg.slots.gated)
		return "its consumer does not wait for the replicas yet";
	if (__builtin_popcountll(pg.slots.covered & scene->members) < scene->acks)
		return "its consumer may be ahead of the replicas";
	return NULL;
}
