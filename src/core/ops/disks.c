/* Requests about shared disks.  Each computes the new table of disks; change.c commits it step by step. */
#include "core/ops/change.h"

#include <stdio.h>

#include "core/dev/identity.h"
#include "core/dev/unclaimed.h"
#include "core/ops/devicetable.h"

/* Refuses the request for a name that no claimed disk has. */
static void refuse_name(struct change *r, context *c, const char *name)
{
	_cleanup_json_ json_t *all = unclaimed_merge(disk_tables_of(c->ccr));
	unsigned id = disktable_find(all, name);

	if (!id)
		change_refuse(r, SCHA_ERR_INVAL, "disk %s is not in the configuration", name);
	else if (identity_is_drive(disktable_get(all, id, DISK_TYPE)))
		change_refuse(r, SCHA_ERR_INVAL, "%s is a %s drive, which has only a name; give a disk", name, disktable_get(all, id, DISK_TYPE));
	else if (r->op->kind->aim == aim_disk_populate)
		change_refuse(r, SCHA_ERR_STATE, "none of the nodes has disk %s now; see cldevice list -v", name);
	else
		change_refuse(r, SCHA_ERR_STATE, "disk %s is not claimed; first: cldevice populate %s", name, name);
}

static unsigned need_disk(struct change *r, context *c)
{
	const char *name = r->op->args.name;
	unsigned id = disktable_find(c->disks, name);

	if (!id && infra_find_device(c->table, name))
		change_refuse(r, SCHA_ERR_INVAL, "%s is a quorum device, not a disk; see clquorum", name);
	else if (!id)
		refuse_name(r, c, name);
	return id;
}

static void put_fencing(struct change *r, context *c, json_t *goal, unsigned id, const char *value)
{
	const char *name = disktable_get(c->disks, id, DISK_NAME);

	if (id && infra_find_device(c->table, name) && !disktable_quorum_device(c->table, name) &&
	    strncmp(value, "nofencing", strlen("nofencing")) != 0)
		change_refuse(r, SCHA_ERR_STATE, "%s is a quorum device without reservations, so it cannot be fenced; first: "
			      "clquorum remove %s", name, name);
	if (!devicetable_fencing_fits(value))
		change_refuse(r, SCHA_ERR_PROP, "default_fencing is global, prefer3, scsi2, scsi3, pathcount, nofencing or nofencing-noscrub, "
			      "not \"%s\"", value);
	else if (id)
		disktable_set(goal, id, DISK_FENCING, value);
}

static void put_props(struct change *r, context *c, json_t *goal, unsigned id)
{
	const char *key;
	json_t *v;

	json_object_foreach(r->op->args.props, key, v) {
		if (streq(key, "default_fencing"))
			put_fencing(r, c, goal, id, json_string_value(v));
		else if (!devicetable_is_for_quorumd(key))
			change_refuse(r, SCHA_ERR_PROP, "property %s of a disk cannot be set", key);
		else
			disktable_set_place(goal, id, key, json_string_value(v));
	}
}

static void check_new_disk(struct change *r, context *c, const char *type)
{
	if (!streq(type, "scsi3") && !streq(type, "iscsi"))
		change_refuse(r, SCHA_ERR_INVAL, "unknown type of disk \"%s\"; use scsi3 or iscsi", type);
	change_check_name(r, c, "disk", r->op->args.name);
	if (!devicetable_has_place(type, r->op->args.props))
		change_refuse(r, SCHA_ERR_PROP, "a disk of type %s needs %s", type, streq(type, "iscsi") ? "portal and target" : "a path");
	else
		change_check_place(r, c, true);
}

static void put_new_disk(struct change *r, context *c, json_t *goal)
{
	const char *type = r->op->args.type ? r->op->args.type : "scsi3";
	struct buf nodes = { 0 };
	char unused[16];
	unsigned id = disktable_free(c->disks, c->table, unused);

	check_new_disk(r, c, type);
	if (!id)
		change_refuse(r, SCHA_ERR_INVAL, "there are %d disks already, and the cluster can have no more", DISKS_MAX);
	FOR_EACH_NODE(node, change_nodes(r, c, 2))
		buf_printf(&nodes, "%s%s", nodes.len ? "," : "", infra_node(c->table, node, NODE_NAME));
	if (!r->error[0]) {
		disktable_set(goal, id, DISK_NAME, r->op->args.name);
		disktable_set(goal, id, DISK_STATE, "disabled");
		disktable_set(goal, id, DISK_TYPE, type);
		disktable_set(goal, id, DISK_FENCING, "global");
		disktable_set(goal, id, DISK_NODES, nodes.s);
		disktable_set(goal, id, DISK_ADDED_BY, r->op->id);
		put_props(r, c, goal, id);
	}
	buf_done(&nodes);
}

/* The disk is added as disabled, then prepared (to_prepare() in change.c), then enabled. */
void aim_disk_add(struct change *r, context *c, json_t *goal)
{
	unsigned id = disktable_find(c->disks, r->op->args.name);

	if (id && streq(disktable_get(c->disks, id, DISK_ADDED_BY), r->op->id))
		disktable_set(goal, id, DISK_STATE, "enabled");
	else
		put_new_disk(r, c, goal);
}

static bool keys_stay(context *c, unsigned id)
{
	return strncmp(disktable_fencing(c->disks, c->table, id), "nofencing", strlen("nofencing")) == 0;
}

/* In three steps: disable the disk, so that no node registers a key on it; remove the keys; remove the disk. */
void aim_disk_remove(struct change *r, context *c, json_t *goal)
{
	unsigned id = disktable_find(c->disks, r->op->args.name);

	if (!id && r->progress != CHANGE_NEW)
		return;                 /* it is done */
	id = need_disk(r, c);
	if (id && (keys_stay(c, id) || strlist_has(&r->scrubbed, r->op->args.name)))
		disktable_remove(goal, id);
	else if (id)
		disktable_set(goal, id, DISK_STATE, "disabled");
}

static bool is_named(const struct change *r, context *c, unsigned id)
{
	return streq(disktable_get(c->disks, id, DISK_NAME), r->op->args.name);
}

bool scrub_removed(const struct change *r, context *c, unsigned id) { return is_named(r, c, id) && !keys_stay(c, id); }

void aim_disk_set(struct change *r, context *c, json_t *goal)
{
	unsigned id = need_disk(r, c);
	const char *key;
	json_t *v;

	json_object_foreach(r->op->args.props, key, v)
		if (streq(key, "default_fencing"))
			put_fencing(r, c, goal, id, json_string_value(v));
		else
			change_refuse(r, SCHA_ERR_PROP, "disks have no property %s that can be set", key);
	r->ends_scsi2 |= disktable_is_scsi2(c->disks, id) && !disktable_is_scsi2(goal, id);
}

/* Removes keys even if the disk was not fenced before: "nofencing" means that there are none.  A SCSI-2 reservation never stays, because no node
 * would release it later. */
bool scrub_set(const struct change *r, context *c, unsigned id)
{
	return is_named(r, c, id) && (r->ends_scsi2 || streq(disktable_fencing(c->disks, c->table, id), "nofencing"));
}

/* True if the request sets global_fencing to "nofencing", and disk `id` follows that setting. */
bool scrub_followers(const struct change *r, context *c, unsigned id)
{
	return streq(ju_str(r->op->args.props, "global_fencing", ""), "nofencing") && streq(disktable_get(c->disks, id, DISK_FENCING), "global");
}

/* ---- device ids ---- */

/* The nodes of the request; without any: all. */
static struct numbering compared(struct change *r, context *c)
{
	return (struct numbering) { c->inventory, c->table, r->op->args.nodes ? change_nodes(r, c, 1) : ~(nodeset)0 };
}

/* A disk that this request has added is prepared (to_prepare() in change.c) before it is enabled. */
static void enable_prepared(struct change *r, context *c, json_t *goal)
{
	for (unsigned id = disktable_next(c->disks, 0); id; id = disktable_next(c->disks, id)) {
		const char *name = disktable_get(goal, id, DISK_NAME);
		bool mine = streq(disktable_get(goal, id, DISK_ADDED_BY), r->op->id);
		bool shared = __builtin_popcountll(disktable_nodes(goal, c->table, id)) > 1;

		if (mine)
			disktable_set(goal, id, DISK_STATE, "enabled");
		if (mine && shared && !disktable_can_have_keys(goal, id) && !strlist_has(&r->unfenced, name))
			change_leave_unfenced(r, name, "it is not a SCSI disk, so give the nodes fence agents (clnode set)");
		if (strlist_has(&r->unfenced, name))
			disktable_set(goal, id, DISK_FENCING, "nofencing");
	}
}

void aim_disk_populate(struct change *r, context *c, json_t *goal)
{
	struct numbering n = compared(r, c);
	struct err err = { 0 };

	if (unclaimed_claim(goal, disk_tables_of(c->ccr), &n, r->op->args.name, r->op->id, &err) < 0 && !r->warning[0])
		text_printf(r->warning, sizeof r->warning, "%s", err.text);
	if (r->op->args.name && !disktable_find(goal, r->op->args.name))
		refuse_name(r, c, r->op->args.name);
	enable_prepared(r, c, goal);
}

void aim_disk_clear(struct change *r, context *c, json_t *goal)
{
	struct numbering n = compared(r, c);

	if (r->op->args.name && r->progress == CHANGE_NEW && !need_disk(r, c))
		return;
	numbering_clear(goal, &n, r->op->args.name);
	for (unsigned id = disktable_next(goal, 0); id; id = disktable_next(goal, id)) {
		const char *name = disktable_get(goal, id, DISK_NAME);

		if (disktable_is_fenced(c->disks, c->table, id) && !disktable_is_fenced(goal, c->table, id) && !strlist_has(&r->cleared, name))
			strlist_add(&r->cleared, name);
	}
}

bool scrub_cleared(const struct change *r, context *c, unsigned id)
{
	return strlist_has(&r->cleared, disktable_get(c->disks, id, DISK_NAME));
}

/* The node of the request, else the first one that reports the path of the disk. */
static uint32_t node_to_read(struct change *r, context *c, unsigned id)
{
	if (r->op->args.node)
		return change_need_node(r, c);
	FOR_EACH_NODE(node, disktable_nodes(c->disks, c->table, id))
		if (inventory_find(c->inventory, node, disktable_path(c->disks, id, infra_node(c->table, node, NODE_NAME))))
			return node;
	change_refuse(r, SCHA_ERR_STATE, "no member has a disk at a path of %s", r->op->args.name);
	return 0;
}

/* Disabled and enabled again, so that the new disk gets the keys. */
void aim_disk_repair(struct change *r, context *c, json_t *goal)
{
	unsigned id = need_disk(r, c);
	bool mine = id && streq(disktable_get(c->disks, id, DISK_ADDED_BY), r->op->id);
	uint32_t node = id && !mine ? node_to_read(r, c, id) : 0;
	struct numbering n = { c->inventory, c->table, ~(nodeset)0 };
	struct err err = { 0 };

	if (mine)
		enable_prepared(r, c, goal);
	if (!node)
		return;
	if (numbering_repair(goal, &n, id, node, &err) < 0)
		change_refuse(r, SCHA_ERR_INVAL, "%s", err.text);
	disktable_set(goal, id, DISK_STATE, "disabled");
	disktable_set(goal, id, DISK_ADDED_BY, r->op->id);
}

void aim_disk_rename(struct change *r, context *c, json_t *goal)
{
	unsigned done = disktable_find(c->disks, r->op->args.other), id;

	if (done && streq(disktable_get(c->disks, done, DISK_ADDED_BY), r->op->id))
		return;
	id = need_disk(r, c);
	change_check_name(r, c, "disk", r->op->args.other);
	if (infra_find_device(c->table, r->op->args.name))
		change_refuse(r, SCHA_ERR_STATE, "%s is a quorum device; first: clquorum remove %s", r->op->args.name, r->op->args.name);
	if (id) {
		disktable_set(goal, id, DISK_NAME, r->op->args.other);
		disktable_set(goal, id, DISK_ADDED_BY, r->op->id);
	}
}

/* A strong identity says already whether two paths lead to one disk. */
static void check_combine(struct change *r, context *c, unsigned from, unsigned to)
{
	_cleanup_(strlist_done) struct strlist nodes = { 0 };
	const char *a = r->op->args.name, *b = r->op->args.other;

	disktable_path_nodes(c->disks, from, &nodes);
	if (from == to)
		change_refuse(r, SCHA_ERR_INVAL, "%s cannot be combined with itself", a);
	if (!streq(disktable_get(c->disks, from, DISK_IDENTITY), disktable_get(c->disks, to, DISK_IDENTITY)))
		change_refuse(r, SCHA_ERR_INVAL, "%s and %s are different disks: their identities are \"%s\" and \"%s\"", a, b,
			      disktable_get(c->disks, from, DISK_IDENTITY), disktable_get(c->disks, to, DISK_IDENTITY));
	if (!streq(disktable_get(c->disks, from, DISK_SIZE), disktable_get(c->disks, to, DISK_SIZE)))
		change_refuse(r, SCHA_ERR_INVAL, "%s and %s are different disks: they have %s and %s bytes", a, b,
			      disktable_get(c->disks, from, DISK_SIZE), disktable_get(c->disks, to, DISK_SIZE));
	for (size_t i = 0; i < nodes.n; i++)
		if (*disktable_path(c->disks, to, nodes.v[i]))
			change_refuse(r, SCHA_ERR_INVAL, "%s and %s are different disks: %s has both", a, b, nodes.v[i]);
}

/* The disk `name` becomes a part of the disk `other`, which then has new paths, and is fenced if it can be. */
void aim_disk_combine(struct change *r, context *c, json_t *goal)
{
	_cleanup_(strlist_done) struct strlist nodes = { 0 };
	unsigned to = disktable_find(c->disks, r->op->args.other), from;

	if (to && streq(disktable_get(c->disks, to, DISK_ADDED_BY), r->op->id)) {
		enable_prepared(r, c, goal);
		return;
	}
	from = need_disk(r, c);
	if (!to)
		refuse_name(r, c, r->op->args.other);
	if (!from || !to)
		return;
	check_combine(r, c, from, to);
	disktable_path_nodes(c->disks, from, &nodes);
	for (size_t i = 0; i < nodes.n; i++)
		disktable_set_path(goal, to, nodes.v[i], disktable_path(c->disks, from, nodes.v[i]));
	disktable_set(goal, to, DISK_STATE, "disabled");
	disktable_set(goal, to, DISK_ADDED_BY, r->op->id);
	disktable_remove(goal, from);
}

/* ---- monitoring ---- */

void aim_disk_monitor(struct change *r, context *c, json_t *goal)
{
	unsigned id = need_disk(r, c);
	nodeset nodes = id ? disktable_nodes(c->disks, c->table, id) : 0, chosen = 0;
	struct buf text = { 0 };
	json_t *v;
	size_t i;

	json_array_foreach(r->op->args.nodes, i, v) {
		uint32_t node = change_find_node(c, json_string_value(v));

		chosen |= node ? node_bit(node) : 0;
		if (!nodeset_has(nodes, node))
			change_refuse(r, SCHA_ERR_NODE, "%s has no path on node %s", r->op->args.name, json_string_value(v));
	}
	chosen = r->op->args.nodes ? chosen : nodes;
	FOR_EACH_NODE(node, nodes) {
		const char *name = infra_node(c->table, node, NODE_NAME);

		if (nodeset_has(chosen, node) ? !r->op->args.enabled : !disktable_is_monitored(c->disks, id, name))
			buf_printf(&text, "%s%s", text.len ? "," : "", name);
	}
	if (id)
		disktable_set(goal, id, DISK_UNMONITORED, text.len ? text.s : "");
	buf_done(&text);
}
