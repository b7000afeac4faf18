#include "node/footprint/look.h"

#include <errno.h>
#include <fnmatch.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>

#include "base/shapes/effects.h"
#include "network/net/guard.h"
#include "network/net/objects.h"
#include "network/net/private.h"
#include "node/footprint/witness.h"
#include "storage/devd/scan.h"
#include "storage/mount/mountinfo.h"

/* ---- mounts ---- */

static bool is_network(const struct mount_entry *m)
{
	static const char *const types[] = { "nfs",    "nfs4", "cifs",	   "smb3",	    "ceph",
					     "lustre", "9p",   "virtiofs", "fuse.gluster*", "fuse.ceph*" };

	for (size_t i = 0; i < ARRAY_SIZE(types); i++)
		if (fnmatch(types[i], m->type, 0) == 0)
			return true;
	return false;
}

static bool is_on_disk(const struct mount_entry *m)
{
	return streq(m->type, "zfs") || (text_after(m->source, "/dev/") && !text_after(m->type, "fuse."));
}

static bool is_device(const char *path, dev_t number)
{
	struct stat st;

	return stat(path, &st) == 0 && S_ISBLK(st.st_mode) && st.st_rdev == number;
}

/* btrfs has a device number of its own. */
static dev_t device_of(const struct mount_entry *m)
{
	struct stat st;

	return stat(m->source, &st) == 0 && S_ISBLK(st.st_mode) ? st.st_rdev : m->device;
}

/* Returns "" if the mounted device is a volume, or a disk without a strong identity. */
static const char *identity_of(const struct mount_entry *m, struct scan *disks)
{
	dev_t number = device_of(m);

	if (!disks->empty)
		scan_disks(disks);
	for (const struct scanned_disk *d = disks->v; d && d < disks->v + disks->n; d++) {
		bool found = is_device(d->device, number);

		for (size_t i = 0; i < d->part_count && !found; i++)
			found = is_device(d->part[i].device, number);
		if (found)
			return identity_is_strong(d->id) ? d->id : "";
	}
	return "";
}

static void add_mount(const struct mount_entry *m, const char *identity, json_t *things)
{
	bool network = is_network(m), lasts = network || is_on_disk(m);
	bool exclusive = is_on_disk(m) && m->writable && !text_has_word("gfs2 ocfs2", " ", m->type);
	dev_t number = streq(m->type, "btrfs") ? device_of(m) : m->device;
	_cleanup_free_ char *device = xasprintf(WITNESS_DEVICE, major(number), minor(number));
	_cleanup_free_ char *id = xasprintf("%s on %s", m->source, m->point);
	_cleanup_json_ json_t *id_text = ju_string(id);
	_cleanup_free_ char *key = *identity ? xasprintf("disk %s", identity)
				   : network ? xasprintf("file system %s", m->source)
					     : xasprintf("mount %s", m->point);

	ju_set_new(things, json_string_value(id_text),
		   kernel_thing_json(&(struct kernel_thing){ .key = key,
							     .what = "mount",
							     .point = m->point,
							     .source = lasts ? m->source : NULL,
							     .device = device,
							     .exclusive = exclusive,
							     .network = network,
							     .local = !lasts || !m->writable }));
}

static int add_mounts(json_t *known_disks, json_t *things, struct err *err)
{
	_cleanup_(mountinfo_done) struct mountinfo info = { 0 };
	_cleanup_(scan_done) struct scan disks = { 0 };
	_cleanup_json_ json_t *before = json_copy(known_disks);
	int r = mountinfo_load(0, &info);

	if (r < 0)
		return err_set(err, r, "cannot read the mounts of this node: %s", strerror(-r));
	json_object_clear(known_disks);
	for (const struct mount_entry *m = info.v; m < info.v + info.n; m++) {
		_cleanup_free_ char *mount = xasprintf("%d %llx", m->id, (unsigned long long)m->device);
		const char *identity = ju_str(before, mount, NULL)
					       ?: is_on_disk(m) ? identity_of(m, &disks)
								: "";

		ju_set_str(known_disks, mount, identity);
		add_mount(m, identity, things);
	}
	return 0;
}

/* ---- the network ---- */

struct listing {
	uint32_t private_network;
	json_t *things;
	json_t *for_guests; /* the indexes of such links */
};

/* A network for guests may be the same on each node, and other software may have guests on it. */
static bool add_object(void *ctx, const struct net_object *object)
{
	const struct listing *l = ctx;
	_cleanup_json_ json_t *id = ju_string(object->key);
	_cleanup_free_ char *link = xasprintf("%d", object->link);
	bool is_for_guests =
		object->is_for_guests || (!object->is_alias && json_object_get(l->for_guests, link));
	const struct kernel_thing thing = { .key = object->key,
					    .what = net_object_names[object->kind],
					    .alias = object->is_alias,
					    .expires = object->expires,
					    .exclusive = object->kind == NET_ADDRESS && !is_for_guests,
					    .stays = object->kind == NET_FILTER || is_for_guests };

	if (object->is_for_guests)
		ju_set_bool(l->for_guests, link, true);
	if (!private_has(l->private_network, &object->ip))
		ju_set_new(l->things, json_string_value(id), kernel_thing_json(&thing));
	return false;
}

/* An address is behind the gate before it is added, and until it is removed.  So it is there before the
 * listing, or after it. */
static int add_network(uint32_t private_network, json_t *things, struct err *err)
{
	_cleanup_(strlist_done) struct strlist guarded = { 0 };
	_cleanup_json_ json_t *for_guests = json_object();
	struct listing listing = { private_network, things, for_guests };
	int r = 0;

	if (net_guarded_list(&guarded) < 0)
		return 0;
	for (enum net_object_kind kind = NET_OBJECT_KIND_COUNT; kind-- > 0 && r == 0;) /* links first */
		r = net_objects_each(kind, add_object, &listing, err);
	(void)net_guarded_list(&guarded); /* without it, too much is blamed on services */
	FOR_ALL(address, guarded) {
		_cleanup_free_ char *id = xasprintf("%s %s", net_object_names[NET_ADDRESS], address);

		json_object_del(things, id);
	}
	return r;
}

int look(const struct look_settings *settings, json_t **ret, struct err *err)
{
	_cleanup_json_ json_t *things = json_object();
	int r = add_mounts(settings->disks, things, err);

	if (r == 0)
		r = add_network(settings->private_network, things, err);
	if (r == 0)
		*ret = TAKE_PTR(things);
	return r;
}
