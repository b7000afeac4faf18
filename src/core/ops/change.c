/* Changes of the cluster itself: nodes, votes, quorum devices, shared disks, properties.  Each has a goal: the new infrastructure table or
 * the new table of disks.  It gets there in commits that change one vote at most (see cmm_votes_distance()).  If several votes changed at
 * once, two halves of the cluster with different configurations could both have a quorum.
 *
 *   NEW ──> STEPPING: a commit, and again until the goal is reached ──> end
 *             │   ^
 *             v   │
 *             WORKING: a connected node prepares a device before its use, or removes its keys afterwards; or a member looks for disks
 *
 * It waits between two steps if the next one needs keys on a new device, or a device that must be taken first.  The votes of all steps are
 * checked before the first one: a change that would cost the cluster its quorum is refused as a whole.  If the president dies, the next
 * one continues from the tables as they are. */
#include "core/ops/change.h"

#include <errno.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>

#include "core/ccr/ccr.h"
#include "core/cmm/config.h"
#include "core/ops/devicetable.h"
#include "core/ops/fence_settings.h"
#include "core/ops/votesteps.h"

#define PATIENCE_MS 60000u              /* time to wait for keys and devices; then the request fails, and its error says what is missing */
#define SCAN_MS     10000u              /* time to wait for the disks of a member; then the request uses its last report */

void change_refuse(struct change *r, int code, const char *fmt, ...)
{
	if (r->error[0])
		return;
	TEXT_FORMAT(r->error, fmt);
	r->code = code;
}

/* ---- new devices ---- */

uint32_t change_find_node(context *c, const char *name)
{
	for (uint32_t id = infra_next_node(c->table, 0); id; id = infra_next_node(c->table, id)) {
		char number[12];

		(void)snprintf(number, sizeof number, "%u", id);
		if (streq(infra_node(c->table, id, NODE_NAME), name) || streq(number, name))
			return id;
	}
	return 0;
}

nodeset change_nodes(struct change *r, context *c, int least)
{
	nodeset nodes = 0;
	json_t *v;
	size_t i;

	json_array_foreach(r->op->args.nodes, i, v) {
		uint32_t id = change_find_node(c, json_string_value(v));

		if (id)
			nodes |= node_bit(id);
		else
			change_refuse(r, SCHA_ERR_NODE, "node %s is not in the configuration", json_string_value(v));
	}
	for (uint32_t id = infra_next_node(c->table, 0); id && !r->op->args.nodes; id = infra_next_node(c->table, id))
		nodes |= node_bit(id);
	if (__builtin_popcountll(nodes) < least)
		change_refuse(r, SCHA_ERR_INVAL, "the device must be connected to at least two nodes");
	return nodes;
}

void change_check_name(struct change *r, context *c, const char *what, const char *name)
{
	unsigned disk = disktable_find(c->disks, name);
	bool is_free = !disk || streq(what, "quorum device");   /* a disk can be a quorum device; see check_fenced_disk() in cluster.c */
	const char *owner = infra_find_device(c->table, name) ? "quorum device" : is_free ? NULL : "disk";

	if (!devicetable_name_fits(name))
		change_refuse(r, SCHA_ERR_INVAL, "\"%.200s\" is not a valid name for a %s: %s", name, what, devicetable_name_cure(name));
	else if (owner && streq(owner, what))
		change_refuse(r, SCHA_ERR_INVAL, "%s %s is in the configuration already", what, name);
	else if (owner)
		change_refuse(r, SCHA_ERR_INVAL, "the name %s is already used by a %s; see %s", name, owner,
			      streq(owner, "disk") ? "cldevice" : "clquorum");
}

void change_check_place(struct change *r, context *c, bool disk)
{
	const json_t *props = r->op->args.props;

	for (unsigned id = disktable_next(c->disks, 0); id; id = disktable_next(c->disks, id)) {
		json_t *places = disktable_places(c->disks, id);

		if (devicetable_is_same_place(places, props))
			change_refuse(r, SCHA_ERR_INVAL, "the configuration already has it as disk %s; see cldevice",
				      disktable_get(c->disks, id, DISK_NAME));
		json_decref(places);
	}
	for (unsigned id = infra_next_device(c->table, 0); id && disk; id = infra_next_device(c->table, id)) {
		json_t *places = infra_below_device(c->table, id, "properties");

		if (devicetable_is_same_place(places, props))
			change_refuse(r, SCHA_ERR_INVAL, "the configuration already has it as quorum device %s", devicetable_name(c->table, id));
		json_decref(places);
	}
}

/* ---- arithmetic ---- */

struct sum { uint32_t possible, needed, present; };

/* Adds up the votes.  A node that is still joining does not have the configuration yet, so it does not count as present.  keys_first: count
 * devices that are not held yet as present, because they are taken before they get votes. */
static struct sum add_up(context *c, const json_t *table, bool keys_first)
{
	struct cmm_votes votes;
	struct sum s = { 0 };

	cmm_votes_read(table, 0, &votes);
	for (uint32_t id = nodeset_next(votes.configured, 0); id; id = nodeset_next(votes.configured, id)) {
		s.possible += votes.node[id];
		s.present += nodeset_has(cmm_view(c->cmm) & cmm_membership(c->cmm)->ready, id) ? votes.node[id] : 0;
	}
	for (uint32_t id = 1; id <= CMM_DEVICE_ID_MAX; id++) {
		if (!votes.device[id].name[0])
			continue;
		s.possible += votes.device[id].votes;
		s.present += keys_first || cmm_device(c->cmm, id).held ? votes.device[id].votes : 0;
	}
	s.needed = s.possible / 2 + 1;
	return s;
}

static bool keeps_quorum(struct change *r, context *c, const json_t *table, bool keys_first)
{
	struct sum s = add_up(c, table, keys_first);

	if (s.present >= s.needed)
		return true;
	change_refuse(r, SCHA_ERR_STATE, "the cluster would lose its quorum: %u votes, %u needed, only %u present; nothing was changed",
	       s.possible, s.needed, s.present);
	return false;
}

/* Checks the quorum for all steps before the first one is made. */
static void check_all_steps(struct change *r, context *c, const json_t *goal)
{
	json_t *now = json_deep_copy(c->table), *step;

	while (!r->error[0] && (step = votesteps_next(now, goal))) {
		(void)keeps_quorum(r, c, step, true);
		json_decref(now);
		now = step;
	}
	json_decref(now);
}

/* ---- waiting for devices ---- */

static bool is_new_vote(const json_t *now, const json_t *step, uint32_t id)
{
	return strtoul(infra_device(step, id, DEVICE_VOTES), NULL, 10) >
	       strtoul(infra_device(now, id, DEVICE_VOTES), NULL, 10);
}

/* A device gets its votes when it is held, and all connected members have their keys on it. */
static bool device_is_due(context *c, const json_t *step)
{
	for (uint32_t id = 1; id <= CMM_DEVICE_ID_MAX; id++) {
		struct cmm_device_view d;
		nodeset ready = cmm_membership(c->cmm)->ready;

		if (!*devicetable_name(step, id) || !is_new_vote(c->table, step, id))
			continue;
		d = cmm_device(c->cmm, id);
		if (!d.held || (cmm_config_votes(c->cmm)->device[id].ports & ready & ~d.good))
			return false;
	}
	return true;
}

/* A member whose system disk is behind cannot get its key on the new quorum device.  Waiting would hold up all other changes. */
static bool key_is_hopeless(context *c, const json_t *step)
{
	for (uint32_t id = 1; id <= CMM_DEVICE_ID_MAX; id++)
		if (*devicetable_name(step, id) && is_new_vote(c->table, step, id) &&
		    (cmm_config_votes(c->cmm)->device[id].ports & cmm_membership(c->cmm)->behind & ~cmm_device(c->cmm, id).good))
			return true;
	return false;
}

static void say_what_is_missing(struct change *r, context *c, const json_t *step)
{
	for (uint32_t id = 1; id <= CMM_DEVICE_ID_MAX; id++) {
		struct cmm_device_view d = cmm_device(c->cmm, id);
		nodeset without = cmm_config_votes(c->cmm)->device[id].ports & cmm_membership(c->cmm)->ready & ~d.good;

		if (!is_new_vote(c->table, step, id) || (d.held && !without))
			continue;
		change_refuse(r, SCHA_ERR_TIMEOUT, "quorum device %s has no votes yet: %s%s%s; it stays in the configuration, see clquorum status",
		       devicetable_name(step, id), without ? "no key of node " : "it could not be taken",
		       without ? infra_node(step, nodeset_next(without, 0), NODE_NAME) : "", d.why[0] ? " is on it" : "");
	}
}

/* ---- work on a device, by a member that is connected to it ---- */

struct target { const char *what, *name; nodeset nodes; bool scsi2; };  /* nodes: members that are connected to it */

static struct target quorum_target(context *c, uint32_t id)
{
	return (struct target) { "quorum device", devicetable_name(c->table, id),
				 cmm_config_votes(c->cmm)->device[id].ports & cmm_membership(c->cmm)->ready, false };
}

static struct target disk_target(context *c, unsigned id)
{
	return (struct target) { "disk", disktable_get(c->disks, id, DISK_NAME),
				 disktable_nodes(c->disks, c->table, id) & cmm_membership(c->cmm)->ready, disktable_is_scsi2(c->disks, id) };
}

static void ask_device(struct change *r, context *c, const struct target *t, uint32_t node, const char *op, struct core_update *u)
{
	char name[32];

	text_printf(name, sizeof name, "%s%s", t->scsi2 ? SCSI2_OP : "", op);
	core_send(u, &ops_messages[OPS_PREPARE], &(struct ops_prepare) { .id = r->op->id, .op = name, .node = node, .name = t->name,
									 .force = r->op->args.force });
	text_printf(r->asked.name, sizeof r->asked.name, "%s", t->name);
	r->asked.what = t->what;
	r->asked.op = op;
	r->asked.node = node;
	r->asked.until_ms = c->now_ms + PATIENCE_MS;
	r->progress = CHANGE_WORKING;
}

/* Finds a device to prepare: a new one, or a disk that was not fenced before. */
static bool to_prepare(const struct change *r, context *c, const json_t *goal, struct target *ret)
{
	const json_t *table = r->op->kind->of_disks ? c->table : goal, *disks = r->op->kind->of_disks ? goal : c->disks;

	for (uint32_t id = infra_next_device(c->table, 0); id; id = infra_next_device(c->table, id)) {
		*ret = quorum_target(c, id);
		if (devicetable_is_enabled(table, id) && !devicetable_is_enabled(c->table, id) && !strlist_has(&r->prepared, ret->name) &&
		    streq(infra_device(c->table, id, DEVICE_ADDED_BY), r->op->id))
			return true;
	}
	for (unsigned id = disktable_next(c->disks, 0); id; id = disktable_next(c->disks, id)) {
		*ret = disk_target(c, id);
		ret->scsi2 = disktable_is_scsi2(disks, id);
		if (disktable_is_fenced(disks, table, id) && !disktable_is_fenced(c->disks, c->table, id) && !strlist_has(&r->prepared, ret->name))
			return true;
	}
	return false;
}

/* True: no node has to work on the device. */
static bool prepare_device(struct change *r, context *c, const struct target *t, struct core_update *u)
{
	if (t->nodes)
		ask_device(r, c, t, nodeset_next(t->nodes, 0), "prepare", u);
	else
		change_refuse(r, SCHA_ERR_STATE, "no member is connected to %s %s", t->what, t->name);
	return !t->nodes;
}

static bool to_scrub(const struct change *r, context *c, struct target *ret)
{
	for (unsigned id = disktable_next(c->disks, 0); id && r->op->kind->scrub; id = disktable_next(c->disks, id)) {
		*ret = disk_target(c, id);
		ret->scsi2 |= r->ends_scsi2;
		if (!strlist_has(&r->scrubbed, ret->name) && r->op->kind->scrub(r, c, id))
			return true;
	}
	return false;
}

/* Removes the keys from a disk.  Every connected member does this, one after the other.  A member may be registering its key at this moment, but
 * after its own scrub it no longer does.  The result of the last member counts. */
static bool scrub(struct change *r, context *c, const struct target *t, struct core_update *u)
{
	bool quorum_needs_keys = infra_find_device(c->table, t->name);

	if (quorum_needs_keys || !disktable_can_have_keys(c->disks, disktable_find(c->disks, t->name))) {
		strlist_add(&r->scrubbed, t->name);
		return true;
	}
	if (cmm_membership(c->cmm)->parked)     /* until its second deadline, only the reservation keeps a lost node from writing */
		return false;
	if (!streq(r->asked.name, t->name) || !streq(r->asked.op, "scrub")) {
		r->scrubbers = t->nodes;
		text_printf(r->scrub_error, sizeof r->scrub_error, "no member is connected to it");
	}
	r->scrubbers &= t->nodes;
	if (r->scrubbers) {
		ask_device(r, c, t, nodeset_next(r->scrubbers, 0), "scrub", u);
		return false;
	}
	if (r->scrub_error[0] && !r->warning[0])
		text_printf(r->warning, sizeof r->warning, "the change was made, but there may still be keys on disk %s: %s", t->name,
			    r->scrub_error);
	strlist_add(&r->scrubbed, t->name);
	return true;
}

/* Asks the next member to look for disks.  False: all have done so. */
static bool scan_next(struct change *r, context *c, struct core_update *u)
{
	uint32_t node = r->op->kind->scans ? nodeset_next(cmm_membership(c->cmm)->ready & ~r->scanned, 0) : 0;

	if (!node)
		return false;
	r->after_scan = r->progress;
	ask_device(r, c, &(struct target) { .what = "node", .name = infra_node(c->table, node, NODE_NAME) }, node, "scan", u);
	r->asked.until_ms = c->now_ms + SCAN_MS;
	return true;
}

void change_leave_unfenced(struct change *r, const char *disk, const char *why)
{
	size_t used = strlen(r->note);

	strlist_add(&r->unfenced, disk);
	text_printf(r->note + used, sizeof r->note - used, "%s%s is not fenced: %s", used ? "; " : "", disk, why);
}

static void device_worked(struct change *r, const char *error)
{
	r->progress = CHANGE_STEPPING;
	if (streq(r->asked.op, "scan")) {
		r->progress = r->after_scan;
		r->scanned |= node_bit(r->asked.node);
		if (error && !r->note[0])
			text_printf(r->note, sizeof r->note, "%s could not look for its disks: %s", r->asked.name, error);
	} else if (streq(r->asked.op, "prepare")) {
		if (error && r->op->kind->may_stay_unfenced)
			change_leave_unfenced(r, r->asked.name, error);
		else if (error)
			change_refuse(r, SCHA_ERR_FAIL, "%s %s cannot be used: %s", r->asked.what, r->asked.name, error);
		strlist_add(&r->prepared, r->asked.name);
	} else {
		r->scrubbers &= ~node_bit(r->asked.node);
		text_printf(r->scrub_error, sizeof r->scrub_error, "%s", error ? error : "");
	}
}

/* No answer will come if the member has left or the disk hangs. */
static void give_up_work(struct change *r, context *c, struct core_update *u)
{
	if (!nodeset_has(cmm_membership(c->cmm)->ready, r->asked.node))
		device_worked(r, "the node that worked on it has left the cluster");
	else if (c->now_ms >= r->asked.until_ms)
		device_worked(r, "no answer in time");
	else
		core_wake(u, r->asked.until_ms);
}

void change_worked(struct op *op, const struct ops_prepared *done)
{
	struct change *r = op->change;
	const char *work = text_after(done->op, SCSI2_OP) ?: done->op;

	if (r->progress == CHANGE_WORKING && streq(done->name, r->asked.name) && done->node == r->asked.node && streq(work, r->asked.op))
		device_worked(r, done->error);
}

void change_committed(struct op *op, const char *error)
{
	op->change->progress = CHANGE_STEPPING;
	if (error)
		change_refuse(op->change, SCHA_ERR_FAIL, "the configuration could not be changed: %s", error);
}

void change_free(struct change *r)
{
	if (r) {
		strlist_done(&r->prepared);
		strlist_done(&r->scrubbed);
		strlist_done(&r->unfenced);
		strlist_done(&r->cleared);
		json_decref(r->also);
	}
	free(r);
}

/* ---- the steps ---- */

static void commit_step(struct change *r, context *c, json_t *step, struct core_update *u)
{
	_cleanup_json_ json_t *tables = TAKE_PTR(r->also) ?: json_object();
	bool of_disks = r->op->kind->of_disks;

	ju_set_new(tables, of_disks ? DISKTABLE : "infrastructure", json_deep_copy(step));
	op_commit_tables(r->op, r->op->id, tables, NULL, ccr_tables_gen(c->ccr, tables), of_disks ? 0 : cmm_membership(c->cmm)->ready, u);
	r->progress = CHANGE_COMMITTING;
	r->scanned = 0;
}

/* Removes a device whose addition failed.  Requests whose disks may stay without keys need no undo. */
static void undo(const struct change *r, context *c, json_t *goal)
{
	const char *name = r->op->args.name ? r->op->args.name : "";
	unsigned device = infra_find_device(c->table, name), disk = disktable_find(c->disks, name);

	if (r->op->kind->may_stay_unfenced)
		return;
	if (r->op->kind->of_disks && disk && streq(disktable_get(c->disks, disk, DISK_ADDED_BY), r->op->id))
		disktable_remove(goal, disk);
	else if (device && streq(infra_device(c->table, device, DEVICE_ADDED_BY), r->op->id))
		infra_remove_device(goal, device);
}

static void aim(struct change *r, context *c, json_t *goal)
{
	struct fence_tables before = { c->table, c->disks }, after = before;
	_cleanup_free_ char *warning = NULL;
	struct err err = { 0 };

	r->op->kind->aim(r, c, goal);
	*(r->op->kind->of_disks ? &after.disks : &after.infrastructure) = goal;
	warning = fence_settings_warning(before, after);
	if (warning && !r->note[0])
		text_printf(r->note, sizeof r->note, "%s", warning);
	if (r->error[0] || fence_settings_check(before, after, &err) == 0)
		return;
	change_refuse(r, SCHA_ERR_STATE, "%s", err.text);
	(void)json_object_clear(goal);          /* a change that has begun makes no further step */
	(void)json_object_update(goal, (json_t *)(r->op->kind->of_disks ? c->disks : c->table));
}

static json_t *goal_of(struct change *r, context *c)
{
	const json_t *now = r->op->kind->of_disks ? c->disks : c->table;
	json_t *goal = now ? json_deep_copy(now) : json_object();

	r->confirms = 0;
	json_decref(TAKE_PTR(r->also));
	if (!r->error[0])
		aim(r, c, goal);
	else if (r->code != SCHA_ERR_TIMEOUT)
		undo(r, c, goal);
	return goal;
}

/* The next table on the way to the goal; NULL: the goal is reached.  Caller decrefs. */
static json_t *next_table(const struct change *r, context *c, json_t *goal)
{
	if (!r->op->kind->of_disks)
		return votesteps_next(c->table, goal);
	return json_equal(goal, c->disks) || (!c->disks && !json_object_size(goal)) ? NULL : json_incref(goal);
}

/* A newly fenced disk that lacks the key of a connected member, *ret_node; NULL: there is none. */
static const char *disk_without_key(const struct change *r, context *c, uint32_t *ret_node)
{
	for (size_t i = 0; i < r->prepared.n; i++) {
		struct disk_state disk = fencing_disk(c->fencing, r->prepared.v[i]);
		nodeset without = disk.fenced ? disk.nodes & cmm_membership(c->cmm)->ready & ~disk.good : 0;

		*ret_node = nodeset_next(without, 0);
		if (without)
			return r->prepared.v[i];
	}
	return NULL;
}

static void end_change(struct change *r, context *c, struct core_update *u)
{
	uint32_t node = 0;
	const char *disk = r->error[0] ? NULL : disk_without_key(r, c, &node);

	if (disk && c->now_ms < r->until_ms) {
		core_wake(u, r->until_ms);
		return;
	}
	if (disk)
		change_refuse(r, SCHA_ERR_TIMEOUT, "no key of node %s is on disk %s yet; it stays in the configuration, see cldevice status",
			      infra_node(c->table, node, NODE_NAME), disk);
	if (r->warning[0])
		change_refuse(r, SCHA_ERR_FAIL, "%s", r->warning);
	r->progress = CHANGE_DONE;
}

/* True: there is more to do at once. */
static bool next_step(struct change *r, context *c, struct core_update *u)
{
	bool more = false, undoes = r->error[0], votes = !r->op->kind->of_disks, prepares;
	json_t *goal = goal_of(r, c), *next;
	struct target device;

	if (r->progress == CHANGE_NEW && !r->error[0] && votes)
		check_all_steps(r, c, goal);
	if (r->error[0] && r->progress == CHANGE_NEW) {
		r->progress = CHANGE_DONE;
		json_decref(goal);
		return false;
	}
	if (r->confirms && !r->error[0]) {      /* the change goes on when the log has that */
		u->confirmed |= r->confirms;
		json_decref(goal);
		return false;
	}
	r->progress = CHANGE_STEPPING;
	next = next_table(r, c, goal);
	prepares = !r->error[0] && to_prepare(r, c, goal, &device);
	json_decref(goal);
	if (prepares) {
		more = prepare_device(r, c, &device, u);
	} else if (!next && !r->error[0] && to_scrub(r, c, &device)) {
		more = scrub(r, c, &device, u);
	} else if (!next) {
		end_change(r, c, u);
	} else if (votes && !r->error[0] && !device_is_due(c, next)) {
		if (c->now_ms >= r->until_ms || key_is_hopeless(c, next))
			say_what_is_missing(r, c, next);
		else
			core_wake(u, r->until_ms);
	} else if (!votes || keeps_quorum(r, c, next, false)) {
		commit_step(r, c, next, u);
	} else if (undoes) {
		r->progress = CHANGE_DONE;     /* keep the device, because the quorum may depend on it now */
	}
	json_decref(next);
	if (r->error[0] && r->code == SCHA_ERR_TIMEOUT)
		r->progress = CHANGE_DONE;
	return more;
}

void change_step(struct op *op, context *c, struct core_update *u)
{
	struct change *r = op->change;

	if (!c->cmm) {
		op_fail(op, SCHA_ERR_INVAL, "request %s cannot be simulated", op->kind->about.name);
		return;
	}
	if (!r) {
		op->change = r = xcalloc(1, sizeof *r);
		r->op = op;
		r->until_ms = c->now_ms + PATIENCE_MS;
	}
	if (r->progress == CHANGE_WORKING)
		give_up_work(r, c, u);
	if (r->progress == CHANGE_NEW || r->progress == CHANGE_STEPPING)
		while (!scan_next(r, c, u) && next_step(r, c, u))
			;
	if (r->progress == CHANGE_DONE && r->error[0])
		op_fail(op, r->code, "%s", r->error);
	else if (r->progress == CHANGE_DONE)
		op_succeed(op, r->note);
}
