#include "core/dev/numbering.h"

#include <errno.h>

#include "base/infrastructure.h"
#include "core/dev/disktable.h"
#include "core/dev/identity.h"

static struct reported_disk_list disks_of(const struct numbering *n, uint32_t node)
{
	return *(n->only ?: inventory_report(n->inventory, node) ?: &(struct reported_disk_list) { 0 });
}

/* ---- finding the entry of a disk ---- */

static unsigned find_by_path(const json_t *table, const char *node, const char *path)
{
	for (unsigned id = disktable_next(table, 0); id; id = disktable_next(table, id))
		if (streq(disktable_path(table, id, node), path))
			return id;
	return 0;
}

/* node NULL: on any node. */
static unsigned find_by_identity(const json_t *table, const char *node, const struct reported_disk *f)
{
	for (unsigned id = disktable_next(table, 0); *f->id && id; id = disktable_next(table, id))
		if (streq(disktable_get(table, id, DISK_IDENTITY), f->id) && streq(disktable_get(table, id, DISK_SIZE), f->size) &&
		    (!node || *disktable_path(table, id, node)))
			return id;
	return 0;
}

static unsigned find_disk(const json_t *table, const char *node, const struct reported_disk *f)
{
	unsigned id = find_by_identity(table, node, f), at = id ? 0 : find_by_path(table, node, f->path);

	return at && streq(disktable_get(table, at, DISK_IDENTITY), f->id) ? at : id;
}

static const char *name_of(const struct numbering *n, uint32_t node) { return infra_node(n->infrastructure, node, NODE_NAME); }

/* The nodes of `n` that are in the cluster. */
static nodeset nodes_of(const struct numbering *n)
{
	nodeset all = 0;

	for (unsigned node = infra_next_node(n->infrastructure, 0); node; node = infra_next_node(n->infrastructure, node))
		all |= node_bit(node);
	return all & n->nodes;
}

/* Does the node still have this disk at this path? */
static bool leads_to(const struct numbering *n, uint32_t node, const char *path, const char *id)
{
	const struct reported_disk *disk = inventory_find(n->inventory, node, path);

	return disk && streq(disk->id, id);
}

/* ---- new disks ---- */

static unsigned add_disk(json_t *table, const struct numbering *n, const struct reported_disk *f, const char *by)
{
	char name[16];
	unsigned id = (identity_is_drive(f->type) ? disktable_last_free : disktable_free)(table, n->infrastructure, name);

	if (!id)
		return 0;
	disktable_set(table, id, DISK_NAME, name);
	disktable_set(table, id, DISK_STATE, "disabled");
	disktable_set(table, id, DISK_TYPE, f->type);
	disktable_set(table, id, DISK_FENCING, "global");
	disktable_set(table, id, DISK_IDENTITY, f->id);
	disktable_set(table, id, DISK_SIZE, f->size);
	disktable_set(table, id, DISK_ADDED_BY, by);
	return id;
}

/* Disks may have other paths after a change of cables, and names such as /dev/sdb after each boot. */
static void follow_moves(json_t *table, const struct numbering *n, uint32_t node)
{
	const char *name = name_of(n, node);

	FOR_ALL(f, disks_of(n, node)) {
		unsigned id = find_by_identity(table, name, f);

		if (id && !leads_to(n, node, disktable_path(table, id, name), f->id))
			disktable_set_path(table, id, name, f->path);
	}
}

/* The size is part of the identity, so a disk that has grown would get a second id on a new path. */
static void follow_growth(json_t *table, const struct numbering *n, uint32_t node)
{
	FOR_ALL(f, disks_of(n, node)) {
		unsigned id = *f->id ? find_disk(table, name_of(n, node), f) : 0;

		if (id && strtoull(f->size, NULL, 10) > strtoull(disktable_get(table, id, DISK_SIZE), NULL, 10))
			disktable_set(table, id, DISK_SIZE, f->size);
	}
}

/* A path of a claimed disk that leads to another disk now is left to numbering_repair(). */
static bool add_new(json_t *table, const struct numbering *n, uint32_t node, const char *by)
{
	const char *name = name_of(n, node);
	bool fits = true;

	FOR_ALL(f, disks_of(n, node)) {
		unsigned id = find_disk(table, name, f), at = id ? 0 : find_by_path(table, name, f->path);

		if (id || (at && !disktable_is_unclaimed(table, at)))
			continue;
		if (at)
			disktable_set_path(table, at, name, "");
		id = identity_is_strong(f->id) ? find_by_identity(table, NULL, f) : 0;
		if (!id)
			id = add_disk(table, n, f, by);
		if (id)
			disktable_set_path(table, id, name, f->path);
		fits &= id != 0;
	}
	return fits;
}

int numbering_add(json_t *table, const struct numbering *n, const char *by, struct err *err)
{
	bool fits = true;

	FOR_EACH_NODE(node, nodes_of(n))
		follow_growth(table, n, node);
	FOR_EACH_NODE(node, nodes_of(n)) {
		follow_moves(table, n, node);
		fits &= add_new(table, n, node, by);
	}
	return fits ? 0 : err_set(err, -ENOSPC, "the cluster has %d disks already, and no more can get a device id; cldevice clear removes "
				  "those that are gone", DISKS_MAX);
}

/* ---- disks that are gone ---- */

static bool reports(const struct inventory *inventory, uint32_t node, const char *identity)
{
	return *identity && FIND(*inventory_report(inventory, node), id, identity);
}

const struct reported_disk *numbering_at_path(const json_t *table, const struct inventory *inventory, unsigned id,
					      uint32_t node, const char *name)
{
	const struct reported_disk *f = inventory_find(inventory, node, disktable_path(table, id, name));
	const char *identity = disktable_get(table, id, DISK_IDENTITY);
	unsigned other;

	if (!f || streq(f->id, identity) || reports(inventory, node, identity))
		return f;
	other = find_by_identity(table, name, f);
	return other && !disktable_is_unclaimed(table, other) ? NULL : f;
}

static bool is_gone(const json_t *table, const struct numbering *n, unsigned id, const char *name)
{
	uint32_t node = infra_find_node(n->infrastructure, name);

	if (!node)
		return true;
	return nodeset_has(n->nodes, node) && inventory_report(n->inventory, node) &&
	       !numbering_at_path(table, n->inventory, id, node, name);
}

static void clear_disk(json_t *table, const struct numbering *n, unsigned id)
{
	_cleanup_(strlist_done) struct strlist nodes = { 0 };
	size_t gone = 0;

	disktable_path_nodes(table, id, &nodes);
	for (size_t i = 0; i < nodes.n; i++)
		if (is_gone(table, n, id, nodes.v[i])) {
			disktable_set_path(table, id, nodes.v[i], "");
			gone++;
		}
	if (gone && gone == nodes.n && !*disktable_get(table, id, DISK_NODES))
		disktable_remove(table, id);
}

void numbering_clear(json_t *table, const struct numbering *n, const char *only)
{
	FOR_EACH_NODE(node, nodes_of(n))
		follow_moves(table, n, node);
	for (unsigned id = disktable_next(table, 0); id; id = disktable_next(table, id))
		if (!only || streq(only, disktable_get(table, id, DISK_NAME)))
			clear_disk(table, n, id);
}

/* ---- replaced disks ---- */

static int check_other_paths(const json_t *table, const struct numbering *n, unsigned id, const struct reported_disk *f, struct err *err)
{
	FOR_EACH_NODE(node, nodes_of(n)) {
		const char *name = name_of(n, node), *path = disktable_path(table, id, name);
		const struct reported_disk *disk = inventory_find(n->inventory, node, path);

		if (disk && !streq(disk->id, f->id))
			return err_set(err, -EINVAL, "%s on %s leads to another disk, %s: check the cables", path, name, disk->id);
	}
	return 0;
}

int numbering_repair(json_t *table, const struct numbering *n, unsigned id, uint32_t node, struct err *err)
{
	const char *name = name_of(n, node), *path = disktable_path(table, id, name);
	const struct reported_disk *f = inventory_find(n->inventory, node, path);
	unsigned other = f && identity_is_strong(f->id) ? find_by_identity(table, NULL, f) : 0;
	int r;

	if (!*path)
		return err_set(err, -EINVAL, "%s has no path on %s", disktable_get(table, id, DISK_NAME), name);
	if (!f)
		return err_set(err, -EINVAL, "%s does not have a disk at %s", name, path);
	if (streq(disktable_get(table, id, DISK_IDENTITY), f->id))
		return err_set(err, -EINVAL, "the disk at %s on %s was not replaced", path, name);
	if (other)
		return err_set(err, -EINVAL, "the disk at %s on %s is %s already", path, name, disktable_get(table, other, DISK_NAME));
	if (strtoull(f->size, NULL, 10) < strtoull(disktable_get(table, id, DISK_SIZE), NULL, 10))
		return err_set(err, -EINVAL, "the new disk has %s bytes, but the old one had %s", f->size,
			       disktable_get(table, id, DISK_SIZE));
	r = check_other_paths(table, n, id, f, err);
	if (r < 0)
		return r;
	disktable_set(table, id, DISK_IDENTITY, f->id);
	disktable_set(table, id, DISK_SIZE, f->size);
	return 0;
}

/* ---- differences ---- */

/* Each disk without a device id is named once, also if many nodes have it. */
static bool is_named_before(const json_t *table, const struct numbering *n, uint32_t node, const struct reported_disk *f)
{
	FOR_EACH_NODE(before, nodes_of(n) & (node_bit(node) - 1))
		FOR_ALL(disk, disks_of(n, before))
			if (identity_is_strong(f->id) && streq(disk->id, f->id) && !find_disk(table, name_of(n, before), f))
				return true;
	return false;
}

static void check_found(const json_t *table, const struct numbering *n, uint32_t node, const struct reported_disk *f, struct strlist *ret)
{
	const char *name = name_of(n, node);
	unsigned id = find_disk(table, name, f), at = find_by_path(table, name, f->path);
	const char *disk = disktable_get(table, id ? id : at, DISK_NAME);

	if (identity_is_drive(f->type) || (!id && is_named_before(table, n, node, f)))
		return;
	if (!id && at)
		strlist_take(ret, xasprintf("%s: the disk was replaced, /dev/%s on %s is another one; cldevice repair %s accepts it", disk, f->name,
					    name, disk));
	else if (!id)
		strlist_take(ret, xasprintf("/dev/%s on %s has no device id; cldevice populate gives it one", f->name, name));
	else if (!streq(disktable_path(table, id, name), f->path) && leads_to(n, node, disktable_path(table, id, name), f->id))
		strlist_take(ret, xasprintf("%s: %s has a second path to it, /dev/%s, but no multipath device; install multipath-tools", disk, name,
					    f->name));
}

/* Serial numbers of disks on an ATA controller say nothing, because such disks cannot be shared. */
static void check_twins(const json_t *table, unsigned id, struct strlist *ret)
{
	const char *identity = disktable_get(table, id, DISK_IDENTITY), *name = disktable_get(table, id, DISK_NAME);

	if (!*identity || identity_is_strong(identity) || strncmp(identity, "t10.ATA", 7) == 0)
		return;
	for (unsigned other = disktable_next(table, id); other; other = disktable_next(table, other))
		if (streq(disktable_get(table, other, DISK_IDENTITY), identity) &&
		    streq(disktable_get(table, other, DISK_SIZE), disktable_get(table, id, DISK_SIZE)))
			strlist_take(ret, xasprintf("%s and %s have the same serial number (%s); if they are one disk, run cldevice combine -d %s %s",
						    name, disktable_get(table, other, DISK_NAME), identity, name,
						    disktable_get(table, other, DISK_NAME)));
}

static void check_gone(const json_t *table, const struct numbering *n, unsigned id, struct strlist *ret)
{
	_cleanup_(strlist_done) struct strlist nodes = { 0 };
	const char *disk = disktable_get(table, id, DISK_NAME);

	disktable_path_nodes(table, id, &nodes);
	for (size_t i = 0; i < nodes.n; i++)
		if (is_gone(table, n, id, nodes.v[i]))
			strlist_take(ret, xasprintf("%s: %s does not have it at %s any more; if that is right, run cldevice clear %s", disk,
						    nodes.v[i], disktable_path(table, id, nodes.v[i]), disk));
}

void numbering_check(const json_t *table, const struct numbering *n, struct strlist *ret)
{
	FOR_EACH_NODE(node, nodes_of(n))
		FOR_ALL(f, disks_of(n, node))
			check_found(table, n, node, f, ret);
	for (unsigned id = disktable_next(table, 0); id; id = disktable_next(table, id)) {
		const char *disk = disktable_get(table, id, DISK_NAME);

		if (identity_is_drive(disktable_get(table, id, DISK_TYPE)))
			continue;
		if (disktable_is_unclaimed(table, id) && (disktable_nodes(table, n->infrastructure, id) & n->nodes))
			strlist_take(ret, xasprintf("%s is not claimed, so it is neither fenced nor monitored; cldevice populate %s claims it", disk,
						    disk));
		check_gone(table, n, id, ret);
		check_twins(table, id, ret);
	}
}
