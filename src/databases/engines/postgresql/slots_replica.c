/* The copies of the primary's slots on a replica.  The keeper moves physical ones, the server logical ones.
 */
#include <errno.h>
#include <signal.h>

#include "base/clock.h"
#include "base/file.h"
#include "base/scan.h"
#include "databases/engines/postgresql/slots.h"

#define RETRY_MS 2000 /* a look at a primary that does not answer blocks the keeper */

struct look {
	struct instance *in;
	const struct slots *own, *theirs;
	struct strlist known; /* names that the primary has had, so that a slot of this name is a copy */
	struct findings *ret;
};

/* ---- which slots are copies ---- */

static char *known_path(const struct instance *in)
{
	return xasprintf(PG_STATE_DIR "/%s:slots", in->m->rs);
}

static void load_known(const struct instance *in, struct strlist *known)
{
	_cleanup_free_ char *path = known_path(in);

	FOR_LINES(name, "%s", path)
		strlist_add(known, name);
}

/* A name is stored before its copy is made, and until the copy is gone. */
static void save_known(struct look *l)
{
	_cleanup_(strlist_done) struct strlist names = { 0 };
	_cleanup_free_ char *path = known_path(l->in), *before = strlist_join(&l->known, "\n"), *text = NULL;
	struct err err = { 0 };

	FOR_ALL(name, l->known)
		if (slots_find(l->own, name) || slots_find(l->theirs, name))
			strlist_add(&names, name);
	for (const struct slot *slot = l->theirs->v; slot < l->theirs->v + l->theirs->n; slot++)
		if (slot_is_users(slot) && slot_can_follow(slot) && !strlist_has(&names, slot->name))
			strlist_add(&names, slot->name);
	text = strlist_join(&names, "\n");
	if (!streq(text, before) && file_write(path, text, strlen(text), 0600, true, &err) < 0)
		finding_add(l->ret->problem, "%s", err.text);
}

/* The slot of the primary that this one should be a copy of; NULL: none. */
static const struct slot *original_of(const struct look *l, const struct slot *slot)
{
	const struct slot *original = slots_find(l->theirs, slot->name);

	return original && slot_can_follow(original) ? original : NULL;
}

/* A former primary has the logical slot itself.  While it has, its server copies no slot at all. */
static bool is_obsolete(const struct look *l, const struct slot *slot)
{
	const struct slot *original = original_of(l, slot);

	if (!slot_is_users(slot) || slot->active || slot->synced)
		return false;
	if (!original)
		return strlist_has(&l->known, slot->name);
	return slot_is_logical(original) || slot_is_logical(slot) || slot->lost ||
	       !slot->restart != !original->restart;
}

/* ---- physical slots ---- */

static int copy_physical(struct look *l, const struct slot *slot)
{
	const struct slot *copy = slots_find(l->own, slot->name);
	uint64_t goal = MIN(slot->restart, l->own->end);

	if (!copy || is_obsolete(l, copy))
		return slots_change(l->in, l->ret, "select pg_create_physical_replication_slot('%s', %s)",
				    slot->name, slot->restart ? "true" : "false");
	if (copy->active || slot_is_logical(copy) || goal <= copy->restart)
		return 0;
	return slots_change(l->in, l->ret, "select pg_replication_slot_advance('%s', '" LSN_FORMAT "')",
			    slot->name, LSN(goal));
}

static int copy_slots(struct look *l)
{
	int r = 0;

	save_known(l);
	for (const struct slot *slot = l->own->v; r == 0 && slot < l->own->v + l->own->n; slot++)
		if (is_obsolete(l, slot))
			r = slot_drop(l->in, slot, l->ret);
	for (const struct slot *slot = l->theirs->v; r == 0 && slot < l->theirs->v + l->theirs->n; slot++)
		if (slot_is_users(slot) && slot_can_follow(slot) && !slot_is_logical(slot))
			r = copy_physical(l, slot);
	return r;
}

/* ---- logical slots ---- */

/* Only the synchronization can drop a copy that it has made. */
static bool needs_sync(const struct look *l)
{
	bool has_copy = false;

	for (const struct slot *slot = l->own->v; slot < l->own->v + l->own->n; slot++)
		has_copy |= slot->synced && (!slot->lost || !slots_find(l->theirs, slot->name));
	return !l->theirs->in_recovery && (has_copy || slots_have_failover(l->theirs));
}

static bool sync_is_behind(const struct look *l)
{
	for (const struct slot *slot = l->theirs->v; slot < l->theirs->v + l->theirs->n; slot++) {
		const struct slot *copy = slots_find(l->own, slot->name);

		if (slot->failover && slot_can_follow(slot) &&
		    (!copy || copy->lost || copy->confirmed < slot->confirmed))
			return true;
	}
	for (const struct slot *slot = l->own->v; slot < l->own->v + l->own->n; slot++)
		if (slot->synced && !slots_find(l->theirs, slot->name))
			return true;
	return false;
}

/* A receiver whose slot is missing gets no log.  So it begins without one, and takes it when it is seen. */
static int synchronize(struct look *l, const struct slot_scene *scene)
{
	_cleanup_free_ char *name = node_slot_name(l->in->self);
	_cleanup_free_ char *make = xasprintf("select pg_create_physical_replication_slot('%s')", name);
	const struct slot *ours = slots_find(l->theirs, name);
	bool needed = needs_sync(l);
	pid_t worker;

	pg.slots.attached = needed && ours && !ours->lost;
	pg.slots.syncs = pg.slots.attached && pg.slots.gated && l->own->decodes;
	if (needed && !l->own->decodes)
		finding_add(l->ret->problem,
			    "it copies logical slots only after a restart with wal_level=logical");
	/* The primary has no slots for the nodes if its last logical slot was dropped while we were away. */
	if (needed && !ours && !slots_have_failover(l->theirs) &&
	    pg_query(l->in, &pg.remote, make, PG_ANSWER_MS, NULL, NULL) == -EINTR)
		return -EINTR;
	/* The worker sleeps up to 30 s when nothing has changed for a while. */
	if (sync_is_behind(l) && (worker = pg_find_process(l->in, "slotsync worker", NULL)))
		(void)kill(worker, SIGHUP);
	return gate_maintain(l->in, scene, l->own, needed, l->ret);
}

/* ---- what the others learn ---- */

static void publish(const struct look *l)
{
	struct slot_marks good = { 0 };
	_cleanup_free_ char *text = NULL;

	for (const struct slot *slot = l->theirs->v; slot < l->theirs->v + l->theirs->n; slot++)
		if (slot_is_users(slot) &&
		    slot_copy_is_good(slot, slots_find(l->own, slot->name), l->own->segment_bytes))
			slot_marks_add(&good, slot);
	text = slot_marks_text(&good);
	text_printf(l->in->report.slot_copies, sizeof l->in->report.slot_copies, "%s",
		    l->own->n || l->theirs->n ? text : "");
}

/* A slot that is no copy, and that nobody uses, has stayed here from this node's time as the primary. */
static void name_trouble(const struct look *l)
{
	for (const struct slot *slot = l->own->v; slot < l->own->v + l->own->n; slot++) {
		if (!slot_is_users(slot) || (!slot->lost && !slot->restart))
			continue;
		if (!slot->active && !slot->synced && !original_of(l, slot) && !is_obsolete(l, slot))
			slot_name_unused(slot, l->ret);
		else if (!slot->lost)
			(void)slot_check_room(l->in, l->own, slot, l->ret);
	}
}

static int read_upstream(struct instance *in, uint32_t node, struct slots *theirs, struct findings *ret)
{
	static struct err failure;
	bool failed_before = pg.slots.retry_ms != 0;
	int r = monotonic_ms() < pg.slots.retry_ms ? -EAGAIN : slots_read_remote(in, node, theirs, &failure);

	if (r == 0)
		pg.slots.retry_ms = 0;
	if (r == 0 || r == -EINTR)
		return r;
	if (r != -EAGAIN)
		pg.slots.retry_ms = monotonic_ms() + RETRY_MS;
	if (r != -EAGAIN && failed_before)
		pg.slots.unread = true;
	if (pg.slots.unread)
		finding_add(ret->problem, "it cannot copy the replication slots: %s", failure.text);
	return r;
}

int slots_keep_replica(struct instance *in, const struct slot_scene *scene, const struct slots *own,
		       struct findings *ret)
{
	_cleanup_(slots_done) struct slots theirs = { 0 };
	struct look l = { in, own, &theirs, .ret = ret };
	int r = 0;

	if (!scene->may_follow) {
		pg.slots.copies = false;
		name_trouble(&l);
		return 0;
	}
	if (own->n || scene->upstream_has_slots)
		r = scene->upstream ? read_upstream(in, scene->upstream, &theirs, ret) : -EAGAIN;
	else if (scene->upstream)
		pg_close(&pg.remote);
	if (r < 0) {
		pg_forget_copies(in);
		return r == -EINTR ? r : 0;
	}
	pg.slots.unread = false;
	pg.slots.copies = false;
	for (const struct slot *slot = theirs.v; slot < theirs.v + theirs.n; slot++)
		pg.slots.copies |= slot_is_users(slot) && slot_can_follow(slot);
	load_known(in, &l.known);
	r = copy_slots(&l) ?: synchronize(&l, scene);
	publish(&l);
	name_trouble(&l);
	strlist_done(&l.known);
	return r;
}
