/* The slots of the primary: which of them are safe, and how much log they keep. */
#include <inttypes.h>
#include <sys/statvfs.h>

#include "databases/engines/postgresql/slots.h"

#define MIB	   (UINT64_C(1) << 20)
#define BYTES_STEP (16 * MIB) /* each change of a value goes into the journal of every member */

/* ---- the log that a slot keeps ---- */

static uint64_t free_bytes(const struct instance *in)
{
	_cleanup_free_ char *path = xasprintf("%s/pg_wal", in->data_dir);
	struct statvfs disk;
	AS_USER(in);

	return statvfs(path, &disk) == 0 ? (uint64_t)disk.f_bavail * disk.f_frsize : UINT64_MAX;
}

/* The texts have no figure that changes, for the same reason. */
bool slot_outgrows_disk(const struct instance *in, const struct slots *own, const struct slot *slot)
{
	uint64_t kept = slot_kept_bytes(own, slot);

	return kept > own->keep_bytes && kept > free_bytes(in);
}

bool slot_check_room(const struct instance *in, const struct slots *own, const struct slot *slot,
		     struct findings *ret)
{
	uint64_t kept = slot_kept_bytes(own, slot);

	if (slot_outgrows_disk(in, own, slot))
		finding_add(ret->problem,
			    "the replication slot %s keeps more WAL than the disk has room left; let its "
			    "consumer "
			    "catch up, drop it, or lower max_slot_wal_keep_size",
			    slot->name);
	else if (own->bound_bytes >= 0 && kept > MAX((uint64_t)own->bound_bytes, own->keep_bytes) / 2)
		finding_add(ret->problem,
			    "the replication slot %s keeps more than half of the %" PRIu64
			    " MiB at which it is lost; let its consumer catch up, or raise "
			    "max_slot_wal_keep_size",
			    slot->name, MAX((uint64_t)own->bound_bytes, own->keep_bytes) / MIB);
	else
		return false;
	return true;
}

void slot_name_unused(const struct slot *slot, struct findings *ret)
{
	finding_add(ret->problem,
		    "the unused replication slot %s %s on this node; to remove it: "
		    "select pg_drop_replication_slot('%s')",
		    slot->name, slot->lost ? "is left over" : "keeps old log", slot->name);
}

/* ---- the state of a slot ---- */

struct look {
	struct instance *in;
	const struct slot_scene *scene;
	const struct slots *own;
	struct slot_marks all;
};

/* NULL: nothing but time keeps it from being safe. */
static const char *why_it_stays(const struct look *l, const struct slot *slot)
{
	if (!l->scene->may_follow)
		return "slots follow only after the promotion";
	if (!slot_is_logical(slot))
		return NULL;
	if (l->own->version < SLOT_SYNC_VERSION)
		return "logical slots follow only from PostgreSQL 17 on";
	if (l->own->in_recovery)
		return "logical slots follow only a primary that is writable";
	return slot->failover ? NULL : "it was made without failover = true";
}

static json_t *nodes_without(const struct look *l, const struct slot *slot)
{
	json_t *names = json_array();

	FOR_EACH_NODE(id, l->scene->may_win)
		if (!slot_marks_have(l->scene->copies[id], &l->all, slot))
			ju_push(names, ju_string(l->in->names[id] ?: "?"));
	return names;
}

static const char *why_it_waits(const struct look *l, const struct slot *slot, const json_t *missing)
{
	if (!l->scene->may_win)
		return "there is no replica";
	if (json_array_size(missing))
		return slot->active ? "a replica has no usable copy yet"
				    : "a replica has no usable copy yet; that may need a running consumer";
	return slot_is_logical(slot) ? gate_flaw(l->scene) : NULL;
}

static json_t *describe(const struct look *l, const struct slot *slot)
{
	json_t *missing = nodes_without(l, slot);
	const char *stays = why_it_stays(l, slot), *waits = why_it_waits(l, slot, missing);
	const char *state = slot->lost ? "lost" : stays ? "stays" : waits ? "syncing" : "safe";
	bool logical = slot_is_logical(slot);

	return ju_pack("{ss,ss,ss*,ss*,sb,sI,ss,ss*,so}", "name", slot->name, "kind",
		       logical ? "logical" : "physical", "database", logical ? slot->database : NULL, "plugin",
		       logical ? slot->plugin : NULL, "active", slot->active, "kept_bytes",
		       (json_int_t)slot_kept_bytes(l->own, slot), "state", state, "why",
		       slot->lost ? "the server has removed WAL or rows that it needs" : stays ?: waits,
		       "missing_on", missing);
}

static void name_trouble(const struct look *l, const struct slot *slot, bool safe, struct findings *ret)
{
	if (slot->lost) {
		finding_add(ret->problem,
			    "the replication slot %s is lost; drop it, and let its consumer begin anew",
			    slot->name);
		return;
	}
	if (!safe) {
		finding_add(ret->left_behind, "the replication slot %s", slot->name);
		ret->loses |= STAYS_SLOTS;
	}
	if (!slot_check_room(l->in, l->own, slot, ret) && !slot->active && slot->extended)
		slot_name_unused(slot, ret);
}

/* ---- values ---- */

static void publish(const struct look *l, json_t *list, int64_t at_ms)
{
	_cleanup_json_ json_t *file = ju_pack("{sI,sO}", "at_ms", (json_int_t)at_ms, "slots", list);
	_cleanup_free_ char *text = ju_dump(file);
	bool any = l->scene->may_follow && json_array_size(list);
	uint64_t unsafe = 0, kept = 0;
	const json_t *one;
	size_t i;

	json_array_foreach(list, i, one) {
		unsafe += !streq(ju_str(one, "state", ""), "safe");
		kept = MAX(kept, (uint64_t)ju_int(one, "kept_bytes", 0));
	}
	l->in->report.slots = (struct figure){ any, json_array_size(list) };
	l->in->report.slots_unsafe = (struct figure){ any, unsafe };
	l->in->report.slot_bytes = (struct figure){ any, kept / BYTES_STEP * BYTES_STEP };
	l->in->report.slot_limit_bytes =
		(struct figure){ any && l->own->bound_bytes >= 0,
				 MAX((uint64_t)l->own->bound_bytes, l->own->keep_bytes) };
	(void)instance_write(l->in, SLOTS_FILE, text, NULL); /* the tool says that there is no new look */
}

/* Returns true if a replica lacks a copy of a logical slot that has a consumer. */
static bool judge_slots(const struct look *l, json_t *list, struct findings *ret)
{
	bool awaited = false;
	size_t senders = 0;

	memset(pg.slots.safe_senders, 0, sizeof pg.slots.safe_senders);
	for (const struct slot *slot = l->own->v; slot < l->own->v + l->own->n; slot++) {
		json_t *one = slot_is_users(slot) ? describe(l, slot) : NULL;
		bool safe = streq(ju_str(one, "state", ""), "safe");

		if (!one)
			continue;
		name_trouble(l, slot, safe, ret);
		if (safe && slot->failover && slot->active && senders < PG_SAFE_SENDERS)
			pg.slots.safe_senders[senders++] = slot->user;
		awaited |= slot->failover && slot->active && json_array_size(ju_arr(one, "missing_on"));
		ju_push(list, one);
	}
	return awaited;
}

int slots_keep_primary(struct instance *in, const struct slot_scene *scene, const struct slots *own,
		       struct findings *ret)
{
	_cleanup_json_ json_t *list = json_array();
	struct look l = { in, scene, own };
	bool needs_gate = scene->may_follow && !own->in_recovery && slots_have_failover(own), awaited;
	int r = gate_maintain(in, scene, own, needs_gate, ret);

	for (const struct slot *slot = own->v; slot < own->v + own->n; slot++)
		if (slot_is_users(slot) && slot_can_follow(slot))
			slot_marks_add(&l.all, slot);
	awaited = judge_slots(&l, list, ret);
	publish(&l, list, pg.slots.read_ms);
	/* A new copy of a logical slot is usable once the slot has passed a snapshot record.
	 * By itself the server writes such a record only every 15 s. */
	if (r == 0 && awaited && pg.slots.gated)
		r = slots_change(in, ret, "select pg_log_standby_snapshot()");
	return r;
}
