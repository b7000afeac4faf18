/* Every member has its key on each shared disk that is fenced, under a reservation that lets only registered nodes write (src/node/quorum/pr.c).
 *
 *   a node becomes a member ──> it puts its key on the disk ──> it tells the members (disk.key)
 *   the lease of a lost node is over ──> the president asks for its disks (disk.take) ──> members remove the keys of all nodes that are gone
 *        ──> after the first success on each disk (disk.taken) the node is isolated, and may be declared dead
 *
 * The keys are not removed before the lease is over, because until then the node may put its key on again.  If no member can use a disk, or
 * the disk does not answer for one takeover_time, the takeover goes on, and groups with disks wait for the second deadline of the node.  With
 * fencing_policy=required that is not enough, and the president asks until it works.
 *
 * A member whose key was removed panics.  There are two exceptions, in which it puts the key on again: its key was not settled yet (conflict.h), or
 * the disk has lost all keys.  The first member that finds the disk empty says so in the log before it registers.  So each member decides when its
 * own report comes back: by then it has read that one.
 *
 * On a disk that is also a quorum device, a key is the right to win a split.  So only the cmm puts it on (src/core/cmm/quorum.c), and decides what a
 * missing key means.  This core waits for the key, and removes those of lost nodes as on other disks.
 *
 * A disk with SCSI-2 reservations has two nodes and no keys (src/node/quorum/reserve.c).  There a node "has its key" if the disk lets it in.
 * Register releases the reservation, and take makes it.  The disk forgets it at a reset, so each check renews it while the other node is gone. */
#include "core/dev/fencing.h"

#include <errno.h>
#include <stdio.h>

#include "base/buf.h"
#include "base/fence_agent.h"
#include "base/json.h"
#include "core/ccr/ccr.h"
#include "core/cmm/cmm.h"
#include "core/dev/conflict.h"
#include "core/dev/disktable.h"
#include "core/dev/message.h"

#define RETRY_MS 1000u                  /* after an error of the disk */
#define CHECK_MS 2000u
#define RELEASE_POLL_MS 200u            /* SCSI-2: while the other node has not released the disk */
#define RELEASE_POLLS   10u             /* then the disk is reset, which also aborts the commands of that node */

enum work { WORK_NONE, WORK_REGISTER, WORK_TAKE, WORK_CHECK };
static const char *const work_names[] = { "nothing", "register", "take", "check" };     /* the names that quorumd uses */
static const char *const scsi2_names[] = { "nothing", SCSI2_OP "register", SCSI2_OP "take", SCSI2_OP "check" };

enum loss { LOSS_NONE, LOSS_REMOVED, LOSS_WIPED };

struct disk {
	struct disk *next;
	char    *name;
	nodeset  nodes;
	bool     fenced, scsi2;
	unsigned quorum_device;         /* its id; 0: the disk is none */
	nodeset  good;                  /* the same on all members; the fields below differ from node to node */

	bool     has_key;
	bool     reserved;              /* SCSI-2: this node has asked for the reservation, and has not released it since */
	unsigned refusals;              /* SCSI-2: registers in a row that have met a reservation */
	enum loss loss;                 /* of the key, until the log has the report */
	struct conflict conflict;
	int64_t  cmm_saw_key_ms;        /* wall clock of the last operation of the cmm on the disk, if that has shown the key; else 0 */
	bool     saying;                /* disk.key was sent, but is not delivered yet */
	enum work busy;                 /* the operation in progress; a disk does one at a time */
	uint64_t take, taking;          /* number of the disk.take to answer, and of the one in progress; 0: none */
	bool     taking_is_old;         /* it is of an earlier epoch, whose president had its own numbers */
	uint64_t retry_ms, check_due_ms;
	int64_t  proved_ms;
	nodeset  keys;
	char     why[200];

	/* Only on the president: */
	uint64_t asked;                 /* number of the last disk.take that it has sent */
	nodeset  asked_for;             /* the lost nodes for which it was sent */
	uint64_t heard_ms;              /* when that disk.take was delivered; 0: not yet */
	nodeset  waiting;               /* members that have not answered */
	bool     taken;
};

struct fencing { struct disk *first; uint64_t takes; };

static struct disk *find_disk(const struct fencing *f, const char *name)
{
	struct disk *d = f->first;

	while (d && !streq(d->name, name))
		d = d->next;
	return d;
}

struct disk_state fencing_disk(const struct fencing *f, const char *name)
{
	const struct disk *d = find_disk(f, name);

	return d ? (struct disk_state) { d->fenced, d->nodes, d->good, d->keys, d->proved_ms, d->why } : (struct disk_state) { .why = "" };
}

/* ---- the table ---- */

bool fencing_is_possible(const json_t *infrastructure, const json_t *disks, uint32_t node)
{
	bool any = false;

	if (fence_has_agent(infrastructure, node) || !infra_next_node(infrastructure, infra_next_node(infrastructure, 0)))
		return true;
	for (unsigned id = disktable_next(disks, 0); id; id = disktable_next(disks, id)) {
		nodeset nodes = disktable_nodes(disks, infrastructure, id);

		if (!nodeset_has(nodes, node) || nodes == node_bit(node))
			continue;
		if (!disktable_is_fenced(disks, infrastructure, id))
			return false;
		any = true;
	}
	return any;
}

static void disk_free(struct disk *d)
{
	free(d->name);
	free(d);
}

static struct disk *take_out(struct disk **list, const char *name)
{
	for (; *list; list = &(*list)->next)
		if (streq((*list)->name, name)) {
			struct disk *d = *list;

			*list = d->next;
			return d;
		}
	return NULL;
}

/* Rebuilds the list of disks, in the order of their ids.  The state of a disk that is not fenced any more is reset, because its keys are being
 * removed. */
static void read_tables(struct fencing *f, const struct ccr *ccr)
{
	const json_t *table = ccr_table(ccr, DISKTABLE), *infrastructure = ccr_table(ccr, "infrastructure");
	struct disk *old = f->first, **tail = &f->first;

	*tail = NULL;
	for (unsigned id = disktable_next(table, 0); id; id = disktable_next(table, id)) {
		const char *name = disktable_get(table, id, DISK_NAME);
		struct disk *d = take_out(&old, name);

		if (!d) {
			d = xcalloc(1, sizeof *d);
			d->name = xstrdup(name);
		}
		d->next = NULL;
		d->nodes = disktable_nodes(table, infrastructure, id);
		d->fenced = disktable_is_fenced(table, infrastructure, id);
		d->quorum_device = disktable_quorum_device(infrastructure, name);
		if (!d->fenced)
			d->good = d->keys = d->take = d->asked_for = 0;
		if (!d->fenced || d->scsi2 != disktable_is_scsi2(table, id))
			d->has_key = d->reserved = d->conflict.settled = false;
		d->scsi2 = disktable_is_scsi2(table, id);
		if (d->quorum_device)
			d->conflict.settled = false;
		*tail = d;
		tail = &d->next;
	}
	while (old) {
		struct disk *d = old;

		old = d->next;
		disk_free(d);
	}
}

static void on_tables(void *core, const struct core_context *c, const struct core_change *change, struct core_update *u)
{
	(void)u;
	if (json_object_get(change->tables, DISKTABLE) || json_object_get(change->tables, "infrastructure"))
		read_tables(core, c->ccr);
}

/* ---- membership ---- */

static void on_members(void *core, const struct core_context *c, const struct cmm_membership *members, struct core_update *u)
{
	(void)c;
	(void)u;
	for (struct disk *d = ((struct fencing *)core)->first; d; d = d->next) {
		d->good &= members->ready;
		d->take = d->asked_for = 0;     /* these requests belong to the last epoch */
		d->taking_is_old = true;
		if (d->scsi2 && (d->nodes & ~members->ready))
			d->conflict.settled = false;    /* the disk does not refuse a late take of the other node */
	}
}

/* The president asks the members to remove keys.  It asks again when the lease of another node is over, because that node could put its key on
 * the disk until then. */
static void ask_for(struct fencing *f, struct disk *d, const struct core_context *c, struct core_update *u)
{
	d->asked = ++f->takes;
	d->asked_for = cmm_expired(c->cmm);
	d->heard_ms = 0;
	d->taken = false;
	core_send(u, &disk_messages[DISK_TAKE], &(struct disk_take) { .epoch = cmm_membership(c->cmm)->epoch, .take = d->asked, .disk = d->name });
}

static bool on_isolate(void *core, const struct core_context *c, uint32_t node, struct buf *how, struct core_update *u)
{
	nodeset ready = cmm_membership(c->cmm)->ready;
	struct fencing *f = core;
	bool done = true, required = cmm_needs_disk_fencing(c->cmm, node);

	if (required && !fencing_is_possible(ccr_table(c->ccr, "infrastructure"), ccr_table(c->ccr, DISKTABLE), node))
		return false;
	for (struct disk *d = f->first; d; d = d->next) {
		uint64_t patience_ms = d->heard_ms + cmm_timers(c->cmm)->takeover_ms;

		if (!d->fenced || !nodeset_has(d->nodes, node))
			continue;
		if (!(d->nodes & ready)) {
			u->exposed = true;      /* a node that is connected to it may join */
			continue;
		}
		if (!nodeset_has(d->asked_for, node) || (required && !d->taken && d->heard_ms && c->now_ms >= patience_ms && !d->waiting)) {
			ask_for(f, d, c, u);
			done = false;
		} else if (d->taken) {
			buf_printf(how, "%s%s", how->len ? ", " : "", d->name);
		} else if (!d->heard_ms || (d->waiting && c->now_ms < patience_ms)) {
			core_wake(u, d->heard_ms ? patience_ms : 0);
			done = false;
		} else if (required) {
			core_wake(u, c->now_ms < patience_ms ? patience_ms : 0);
			done = false;
		} else {
			u->exposed = true;
		}
	}
	return done && (!required || how->len);
}

/* ---- messages ---- */

static struct conflict *conflict_of(struct disk *d, const struct core_context *c)
{
	conflict_at(&d->conflict, cmm_membership(c->cmm)->epoch + ccr_table_gen(c->ccr, "infrastructure") + ccr_table_gen(c->ccr, DISKTABLE));
	return &d->conflict;
}

static void panic_at_conflict(const struct disk *d, struct core_update *u)
{
	text_printf(u->expelled, sizeof u->expelled, "Reservation Conflict on shared disk %.100s: other nodes have fenced this node", d->name);
	text_printf(u->panic, sizeof u->panic, "%s; aborting.", u->expelled);
}

static void on_key(struct disk *d, const struct core_context *c, const struct message *message, struct core_update *u)
{
	const struct disk_key *key = message_body(message);
	struct conflict *conflict = conflict_of(d, c);

	if (d->fenced && key->good)
		d->good |= node_bit(message->from);
	else
		d->good &= ~node_bit(message->from);
	if (key->idle == conflict->mark)
		conflict->idle |= node_bit(message->from);
	if (key->wiped)
		*conflict = (struct conflict) { .mark = conflict->mark, .idle = conflict->idle, .worked = conflict->worked, .said = conflict->said };
	if (message->from != c->self)
		return;
	d->saying = false;
	if (key->removed)
		d->loss = LOSS_NONE;
	if (key->removed && conflict->settled)
		panic_at_conflict(d, u);
}

static void on_take(struct disk *d, const struct core_context *c, const struct message *message)
{
	const struct disk_take *take = message_body(message);

	if (message->from == c->self && take->take == d->asked) {
		d->heard_ms = c->now_ms;
		d->waiting = d->nodes & cmm_membership(c->cmm)->ready;
	}
	if (d->fenced && nodeset_has(d->nodes, c->self))
		d->take = take->take;
}

static void on_taken(struct disk *d, const struct message *message, struct core_update *u)
{
	const struct disk_taken *taken = message_body(message);

	if (!taken->error)
		core_note(u, "notice", "Shared disk %s is fenced by node %u: only members can write to it.", d->name, message->from);
	if (taken->take != d->asked)
		return;
	d->waiting &= ~node_bit(message->from);
	d->taken |= !taken->error;
}

static void on_message(void *core, const struct core_context *c, const struct message *message, struct core_update *u)
{
	uint64_t epoch = cmm_membership(c->cmm)->epoch;
	const struct disk_take *take = message_body(message);
	const struct disk_taken *taken = message_body(message);
	const struct disk_key *key = message_body(message);
	enum disk_message_type type;
	struct disk *d;

	if (!message_is_of(message, disk_messages))
		return;
	type = (enum disk_message_type)(message->kind - disk_messages);
	d = find_disk(core, type == DISK_TAKE ? take->disk : type == DISK_TAKEN ? taken->disk : key->disk);
	if (!d)
		return;                 /* the disk was removed meanwhile */
	if (type == DISK_TAKE && take->epoch == epoch)
		on_take(d, c, message);
	else if (type == DISK_TAKEN && taken->epoch == epoch)
		on_taken(d, message, u);
	else if (type == DISK_KEY)
		on_key(d, c, message, u);
}

/* ---- this node's key ---- */

static void say_taken(struct disk *d, uint64_t take, const struct core_context *c, const char *error, struct core_update *u)
{
	core_send(u, &disk_messages[DISK_TAKEN], &(struct disk_taken) {
		  .epoch = cmm_membership(c->cmm)->epoch, .take = take, .disk = d->name, .error = error });
	d->take = 0;
}

static void note_health(struct disk *d, const struct core_worked *worked, struct core_update *u)
{
	bool failed = worked->error && !worked->preempted;

	if (failed && !d->why[0])
		core_note(u, "warning", "Shared disk %s: %s", d->name, worked->error);
	else if (!failed && d->why[0])
		core_note(u, "notice", "Shared disk %s answers.", d->name);
	text_printf(d->why, sizeof d->why, "%s", failed ? worked->error : "");
	if (!failed) {
		d->proved_ms = worked->wall_ms;
		d->keys = worked->keys;
	}
}

static bool cmm_owns_key(const struct disk *d, const struct core_context *c)
{
	return d->quorum_device && nodeset_has(cmm_config_votes(c->cmm)->device[d->quorum_device].ports, c->self);
}

/* Checks the disk at once when the cmm has put the key on. */
static void follow_cmm(struct disk *d, const struct core_context *c)
{
	struct cmm_device_view device = cmm_device(c->cmm, d->quorum_device);
	int64_t saw_ms = nodeset_has(device.seen, c->self) ? device.proved_ms : 0;

	if (!d->has_key && saw_ms != d->cmm_saw_key_ms)
		d->check_due_ms = 0;
	d->cmm_saw_key_ms = saw_ms;
}

static void look_for_key(struct disk *d, const struct core_context *c, nodeset keys, struct core_update *u)
{
	if (cmm_owns_key(d, c))
		d->has_key = nodeset_has(keys, c->self);
	if (d->has_key && !nodeset_has(keys, c->self) && keys && cmm_is_ready(c->cmm) && !cmm_in_force(c->cmm))
		panic_at_conflict(d, u);
	d->has_key &= nodeset_has(keys, c->self);
}

/* On a quorum device the cmm knows what a missing key means. */
static bool watches_conflicts(const struct disk *d)
{
	return d->fenced && !d->quorum_device;
}

static void look_for_conflict(struct disk *d, const struct core_context *c, nodeset keys)
{
	if (d->has_key && !nodeset_has(keys, c->self))
		d->loss = keys ? LOSS_REMOVED : LOSS_WIPED;
	else if (d->has_key && !d->reserved)
		conflict_worked(conflict_of(d, c), c->self, d->scsi2 ? d->nodes : keys & ~cmm_clean(c->cmm));
}

/* quorumd only knows whether a SCSI-2 disk lets this node in.  Returns the nodes that can use the disk. */
static nodeset follow_reservation(struct disk *d, const struct core_context *c, enum work work, const struct core_worked *worked)
{
	if (worked->error && !worked->preempted)
		return 0;
	if (work == WORK_REGISTER)
		d->reserved = false;
	d->refusals = nodeset_has(worked->keys, c->self) ? 0 : d->refusals + (work == WORK_REGISTER);
	if (worked->preempted)
		d->retry_ms = c->now_ms + (d->refusals > RELEASE_POLLS ? RETRY_MS : RELEASE_POLL_MS);
	if (!nodeset_has(worked->keys, c->self))
		return d->nodes & ~node_bit(c->self);
	return d->reserved ? node_bit(c->self) : d->nodes;
}

static void on_worked(void *core, const struct core_context *c, const struct core_worked *answer, struct core_update *u)
{
	struct disk *d = find_disk(core, answer->request->name);
	enum work work = d ? d->busy : WORK_NONE;
	const char *scsi2_op = text_after(answer->request->op, SCSI2_OP);
	struct core_worked copy = *answer, *worked = &copy;

	if (work == WORK_NONE || !streq(work_names[work], scsi2_op ?: worked->request->op))
		return;                 /* the disk was removed meanwhile */
	d->busy = WORK_NONE;
	if (d->scsi2 != (scsi2_op != NULL))
		return;                 /* it has the other kind of reservations now */
	if (d->scsi2)
		worked->keys = follow_reservation(d, c, work, answer);
	note_health(d, worked, u);
	if (!d->why[0] && watches_conflicts(d))
		look_for_conflict(d, c, worked->keys);
	if (d->why[0])
		d->retry_ms = c->now_ms + RETRY_MS;
	else if (work == WORK_CHECK)
		look_for_key(d, c, worked->keys, u);
	else                            /* preempted: another node has removed the key.  Put it on again, then take the disk */
		d->has_key = !worked->preempted;
	if (work == WORK_TAKE && d->take == d->taking && !d->taking_is_old && d->take && !worked->preempted)
		say_taken(d, d->take, c, worked->error, u);
	else if (work == WORK_REGISTER && d->take && d->why[0])
		say_taken(d, d->take, c, d->why, u);
}

static bool is_member(const struct core_context *c)
{
	return cmm_in_force(c->cmm) && !cmm_is_parked(c->cmm, c->now_ms);
}

/* SCSI-2: the other node is no member.  While it is lost, its lease may still run, so the president says when to begin. */
static bool must_reserve(const struct disk *d, const struct core_context *c)
{
	const struct cmm_membership *members = cmm_membership(c->cmm);
	nodeset other = d->nodes & ~node_bit(c->self);

	return d->scsi2 && is_member(c) && !(other & members->members) && (d->take || d->reserved || !(other & members->lost));
}

static void begin_work(struct disk *d, const struct core_context *c, enum work work, struct core_update *u)
{
	/* After a conflict a check does not reserve: this node may have been fenced. */
	bool reserves = must_reserve(d, c) && (work == WORK_TAKE || d->has_key);
	bool resets = d->scsi2 && work == WORK_REGISTER && d->refusals >= RELEASE_POLLS;

	d->busy = work;
	d->reserved |= reserves;
	if (work == WORK_TAKE) {
		d->taking = d->take;
		d->taking_is_old = false;
	}
	if (cmm_in_force(c->cmm))
		conflict_begin(conflict_of(d, c));
	else
		d->conflict.began = false;
	core_push(&u->device, device_work_json(&(struct device_work) { .core = fencing_core.name, .name = d->name,
								       .op = (d->scsi2 ? scsi2_names : work_names)[work],
								       .keep = NODESET_INTS(cmm_view(c->cmm)), .has.keep = true,
								       .protect = !d->scsi2 || reserves, .force = resets }));
}

static void say_key(struct disk *d, const struct core_context *c, struct core_update *u)
{
	struct disk_key key = { .disk = d->name, .good = d->has_key && !d->why[0], .removed = d->loss != LOSS_NONE, .wiped = d->loss == LOSS_WIPED };

	if (d->conflict.worked && watches_conflicts(d) && conflict_say_idle(conflict_of(d, c)))
		key.idle = d->conflict.mark;
	d->saying = key.idle || key.removed || key.good != nodeset_has(d->good, c->self);
	if (d->saying)
		core_send(u, &disk_messages[DISK_KEY], &key);
}

/* Without an epoch in force, or parked, this node only checks the disk: a missing key may mean that other nodes have gone on without it. */
static void work_on(struct disk *d, const struct core_context *c, struct core_update *u)
{
	bool member = is_member(c), reserves = must_reserve(d, c);
	bool registers = member && (!d->has_key || (d->reserved && !reserves)) && !cmm_owns_key(d, c) && d->loss == LOSS_NONE;

	if (member && !d->saying)
		say_key(d, c, u);
	if (d->busy != WORK_NONE)
		return;
	if (cmm_owns_key(d, c))
		follow_cmm(d, c);
	if (registers && (d->take || c->now_ms >= d->retry_ms)) {
		begin_work(d, c, reserves ? WORK_TAKE : WORK_REGISTER, u);
	} else if (member && d->has_key && d->take) {
		begin_work(d, c, WORK_TAKE, u);
	} else if (c->now_ms >= d->check_due_ms) {
		d->check_due_ms = c->now_ms + CHECK_MS;
		begin_work(d, c, WORK_CHECK, u);
	} else {
		core_wake(u, registers ? MIN(d->retry_ms, d->check_due_ms) : d->check_due_ms);
	}
}

static void on_work(void *core, const struct core_context *c, struct core_update *u)
{
	for (struct disk *d = ((struct fencing *)core)->first; d; d = d->next)
		if (d->fenced && nodeset_has(d->nodes, c->self))
			work_on(d, c, u);
}

/* ---- the whole state ---- */

static json_t *snapshot(const void *core)
{
	json_t *good = json_object();

	for (const struct disk *d = ((const struct fencing *)core)->first; d; d = d->next)
		ju_set_new(good, d->name, nodeset_to_json(d->good));
	return good;
}

/* has_key stays as it is.  After a start it is false, so the node puts its key on again: an old key may belong to a path or a session that does
 * not exist any more.  When the same process joins again, it is still true. */
static int restore(void *core, const struct core_context *c, const json_t *snapshot, struct core_update *u, struct err *err)
{
	struct fencing *f = core;

	(void)u;
	if (snapshot && !json_is_object(snapshot))
		return err_set(err, -EBADMSG, "it is not an object");
	read_tables(f, c->ccr);
	for (struct disk *d = f->first; d; d = d->next) {
		d->good = nodeset_from_json(ju_arr(snapshot, d->name));
		d->take = d->asked_for = 0;
		d->saying = false;
		d->conflict = (struct conflict) { 0 };
	}
	return 0;
}

static uint64_t digest(const void *core)
{
	uint64_t hash = HASH_START;

	for (const struct disk *d = ((const struct fencing *)core)->first; d; d = d->next)
		hash = hash_text(hash, d->name) * 31 + d->good;
	return hash;
}

static void check(const void *core, bool all)
{
	const struct fencing *f = core;

	for (const struct disk *d = all ? f->first : NULL; d; d = d->next) {
		assert((d->good & ~d->nodes) == 0 && (d->fenced || !d->good));
		assert(d->scsi2 || !d->reserved);
	}
}

const struct core_ops fencing_core = {
	.check = check, .name = "fencing", .tag = "Cluster.devices", .messages = disk_messages, .message = on_message, .members = on_members,
	.tables = on_tables,
	.worked = on_worked, .work = on_work, .isolate = on_isolate, .snapshot = snapshot, .restore = restore, .digest = digest,
};

struct fencing *fencing_new(void) { return xcalloc(1, sizeof(struct fencing)); }

struct fencing *fencing_free(struct fencing *f)
{
	while (f && f->first) {
		struct disk *d = f->first;

		f->first = d->next;
		disk_free(d);
	}
	free(f);
	return NULL;
}
