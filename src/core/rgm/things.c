#include "core/rgm/things.h"

#include "base/disk_names.h"
#include "base/paths.h"
#include "core/ccr/ccr.h"
#include "core/dev/disktable.h"
#include "core/dev/identity.h"
#include "core/rgm/links.h"
#include "core/rgm/method_exec.h"
#include "core/rgm/nfs_servers.h"
#include "core/rgm/ocf_holds.h"

#define DISK_KEY "disk "

const char *const data_kind_names[DATA_KIND_COUNT] = {
	[DATA_NONE] = "none",
	[DATA_WAIVED] = "waived",
	[DATA_FENCED_DISK] = "fenced_disk",
	[DATA_UNSEEN] = "unseen",
	[DATA_DECLARED] = "declared",
	[DATA_KERNEL_STATE] = "kernel_state",
	[DATA_NETWORK_FS] = "network_filesystem",
	[DATA_DRBD] = "drbd",
	[DATA_UNKNOWN_DISK] = "unknown_disk",
	[DATA_UNFENCED_DISK] = "unfenced_disk",
};

/* ---- sets ---- */

void taken_done(struct taken *taken)
{
	json_decref(taken->things);
	strlist_done(&taken->devices);
	*taken = (struct taken){ 0 };
}

enum data_kind thing_kind(const json_t *kind)
{
	int i = name_index(data_kind_names, DATA_KIND_COUNT, json_string_value(kind) ?: "");

	return i < 0 ? DATA_UNKNOWN_DISK : (enum data_kind)i;
}

bool thing_is_disk(enum data_kind kind)
{
	return kind == DATA_FENCED_DISK || kind == DATA_UNKNOWN_DISK || kind == DATA_UNFENCED_DISK;
}

bool thing_has_identity(const char *key)
{
	return text_after(key, DISK_KEY);
}

bool things_include(const json_t *things, const json_t *part)
{
	const char *key;
	json_t *kind;

	json_object_foreach((json_t *)part, key, kind)
		if (!json_object_get(things, key) ||
		    thing_kind(json_object_get(things, key)) < thing_kind(kind))
			return false;
	return true;
}

static void add(struct taken *taken, enum data_kind kind, const char *prefix, const char *name)
{
	_cleanup_free_ char *key = xasprintf("%s%s", prefix, name);
	const json_t *old = json_object_get(taken->things, key);

	if (!taken->things)
		taken->things = json_object();
	if (!old || thing_kind(old) < kind)
		ju_set_str(taken->things, key, data_kind_names[kind]);
}

/* ---- disks ---- */

static const json_t *table(const struct rgm *rgm, const char *name)
{
	return rgm->ccr ? ccr_table(rgm->ccr, name) : NULL;
}

static const char *disk_key(const json_t *disks, unsigned id)
{
	const char *identity = disktable_get(disks, id, DISK_IDENTITY);

	return identity_is_strong(identity) ? identity : disktable_get(disks, id, DISK_NAME);
}

static enum data_kind disk_kind(const struct rgm *rgm, unsigned id)
{
	return disktable_is_fenced(table(rgm, DISKTABLE), table(rgm, "infrastructure"), id)
		       ? DATA_FENCED_DISK
		       : DATA_UNFENCED_DISK;
}

/* 0: none. */
static unsigned disk_of_key(const json_t *disks, const char *key)
{
	for (unsigned id = 0; disks && thing_has_identity(key) && (id = disktable_next(disks, id));)
		if (streq(disk_key(disks, id), key + strlen(DISK_KEY)))
			return id;
	return 0;
}

static enum data_kind kind_of_key(const struct rgm *rgm, const char *key, enum data_kind otherwise)
{
	const json_t *disks = thing_has_identity(key) ? table(rgm, DISKTABLE) : NULL;
	unsigned id = disk_of_key(disks, key);

	return id ? disk_kind(rgm, id) : disks ? DATA_UNKNOWN_DISK : otherwise;
}

bool thing_is_local_disk(const struct rgm *rgm, const char *key)
{
	const json_t *disks = table(rgm, DISKTABLE);
	unsigned id = disk_of_key(disks, key);

	return id && nodeset_count(disktable_nodes(disks, table(rgm, "infrastructure"), id)) == 1;
}

enum data_kind thing_kind_now(const struct rgm *rgm, const char *key, const json_t *kind)
{
	return thing_kind(kind) == DATA_NONE ? DATA_NONE : kind_of_key(rgm, key, thing_kind(kind));
}

/* name: "d4" or "d4s1". */
static void add_disk(const struct rgm *rgm, const char *name, struct taken *taken)
{
	_cleanup_free_ char *whole = disk_name_whole(name);
	const json_t *disks = table(rgm, DISKTABLE);
	unsigned id = disktable_find(disks, whole);

	if (id)
		add(taken, disk_kind(rgm, id), DISK_KEY, disk_key(disks, id));
	else
		add(taken, DATA_UNKNOWN_DISK, "device ", whole);
	strlist_take(&taken->devices, xasprintf(PATH_DID "/dsk/%s", whole));
}

/* The tables do not say which disks a volume group has, so all shared ones must be fenced. */
static enum data_kind of_all_disks(const struct rgm *rgm)
{
	const json_t *disks = table(rgm, DISKTABLE);
	enum data_kind kind = DATA_NONE;

	for (unsigned id = 0; (id = disktable_next(disks, id));)
		if (nodeset_count(disktable_nodes(disks, table(rgm, "infrastructure"), id)) >= 2)
			kind = MAX(kind, disk_kind(rgm, id));
	return kind == DATA_NONE ? DATA_UNKNOWN_DISK : kind;
}

/* ---- what the properties say ---- */

static const char *prop(const struct rgm_rs *rs, const char *name)
{
	return name ? rs_prop(rs, name) ?: "" : "";
}

static const char *disks_of(const struct rgm_rs *rs)
{
	const struct strlist *names = &rs_holds(rs)->disks;

	for (size_t i = 0; i < names->n; i++)
		if (*prop(rs, names->v[i]))
			return prop(rs, names->v[i]);
	return "";
}

bool rs_is_watched(const struct rgm_rs *rs)
{
	return !rs_holds(rs)->only || rs_holds(rs)->kernel;
}

/* The property is a list of mount points, or has lines in the form of /etc/vfstab. */
void rs_mount_points(const struct rgm_rs *rs, struct strlist *ret)
{
	_cleanup_(strlist_done) struct strlist items = { 0 };
	const char *text = prop(rs, rs_holds(rs)->mounts);
	bool is_table = rs->rt->is_loghost;

	strlist_split(&items, text, is_table ? ";\n" : ",");
	for (size_t i = 0; i < items.n; i++) {
		_cleanup_(strlist_done) struct strlist columns = { 0 };
		const char *point = items.v[i];
		size_t n;

		if (is_table)
			strlist_split(&columns, items.v[i] + strspn(items.v[i], " "), " \t");
		point = columns.n > 2 ? columns.v[2] : point;
		for (n = strlen(point); n > 1 && point[n - 1] == '/';)
			n--;
		if (n && !json_object_getn(rs->rg->rgm->data.cluster_fs, point, n))
			strlist_take(ret, xstrndup(point, n));
	}
}

/* The server of a cluster file system or shared disk, and a device group, hold their disks themselves. */
static void add_path(const struct rgm_rs *rs, const char *path, bool is_mounted, struct taken *taken)
{
	const struct rgm *rgm = rs->rg->rgm;
	const json_t *by_each = json_object_get(rgm->data.cluster_fs, path);
	const struct rgm_rg *group = rg_find(rgm, path);
	const char *disk = disk_name_in(path);
	_cleanup_free_ char *shared = disk && disk_name_is_global(path) ? disk_name_mount_point(disk) : NULL;

	if (json_is_true(by_each))
		add(taken, DATA_NETWORK_FS, "mount ", path);
	if (!*path || by_each || (group && rg_is_device_group(group)) ||
	    (shared && !is_mounted && json_object_get(rgm->data.cluster_fs, shared)))
		return;
	if (disk) {
		add_disk(rgm, disk, taken);
		return;
	}
	add(taken, DATA_UNKNOWN_DISK, "device ", path);
	strlist_add(&taken->devices, path);
	taken->stays |= *path != '/';
}

static void add_volumes(const struct rgm_rs *rs, const struct strlist *disks, struct taken *taken)
{
	const char *manager = prop(rs, rs_holds(rs)->volumes);
	bool is_drbd = strieq(manager, "drbd");

	taken->stays |= is_drbd; /* an unmount would write to a copy that is cut off from its peer */
	if (is_drbd || strieq(manager, "lvm"))
		add(taken, is_drbd ? DATA_DRBD : of_all_disks(rs->rg->rgm), "volumes of ",
		    disks->n == 1 ? disks->v[0] : rs->rg->name);
	else if (!disks->n)
		add(taken, DATA_UNKNOWN_DISK, "volumes of ", rs->rg->name);
	else
		for (size_t i = 0; i < disks->n; i++)
			add_disk(rs->rg->rgm, disks->v[i], taken);
}

static void add_storage(const struct rgm_rs *rs, struct taken *taken)
{
	_cleanup_(strlist_done) struct strlist disks = { 0 }, points = { 0 }, local = { 0 };

	strlist_split(&disks, disks_of(rs), ",");
	if (rs_holds(rs)->volumes) {
		add_volumes(rs, &disks, taken);
		return;
	}
	rs_mount_points(rs, &local);
	for (size_t i = 0; i < disks.n; i++)
		add_path(rs, disks.v[i], local.n, taken);
	strlist_split(&points, prop(rs, rs_holds(rs)->mounts), ",");
	for (size_t i = 0; i < points.n; i++)
		if (json_object_get(rs->rg->rgm->data.cluster_fs, points.v[i]))
			add_path(rs, points.v[i], false, taken);
}

json_t *things_stop_command(const struct rgm_rs *rs)
{
	const struct rt_holds *holds = rs_holds(rs);
	json_t *argv;

	if (!holds->volumes || !rs->rt->methods[METHOD_POSTNET_STOP] ||
	    strieq(prop(rs, holds->volumes), "rawdisk"))
		return NULL;
	argv = method_argv(rs->rg->rgm, rs->rt, METHOD_POSTNET_STOP, rs->name, rs->rg->name);
	json_array_insert_new(argv, 1, ju_string("-c"));
	for (size_t i = 0; i <= holds->disks.n; i++) {
		const char *name = i < holds->disks.n ? holds->disks.v[i] : holds->volumes;

		ju_push(argv, ju_string("-x"));
		ju_push(argv, json_sprintf("%s=%s", name, prop(rs, name)));
	}
	return ju_pack("{so}", "argv", argv);
}

bool rs_names_things(const struct rgm_rs *rs)
{
	const struct rt_holds *holds = &rs->rt->holds;

	return rs_is_address(rs) || holds->disks.n || holds->mounts || holds->volumes || holds->kernel;
}

void things_add_declared(const struct rgm_rs *rs, struct taken *taken)
{
	const struct rt_holds *holds = rs_holds(rs);
	bool by_hand = strieq(rg_prop(rs->rg, "Takeover_after"), "Heartbeat_timeout");
	bool has_kernel_server = holds->server && !rs_runs_ganesha(rs);

	taken->stays |= by_hand || holds->kernel || has_kernel_server;
	if (by_hand)
		add(taken, DATA_DECLARED, "data of ", rs->rg->name);
	if (holds->kernel || has_kernel_server)
		add(taken, holds->kernel ? DATA_KERNEL_STATE : DATA_NONE, "kernel state of ", rs->name);
	if (rs->rt->is_filesystem && !cfs_needs_server(prop(rs, "FilesystemType")))
		return;
	if (rs->rt->is_filesystem)
		add(taken, DATA_NONE, "server of ", rs->name);
	if (holds->disks.n || holds->mounts || holds->volumes)
		add_storage(rs, taken);
}

/* ---- what was seen, and what was not ---- */

void things_add_unseen(const struct rgm_rs *rs, struct taken *taken)
{
	add(taken, DATA_UNSEEN, "start of ", rs->name);
}

/* Only /etc/fstab knows the disk of a mount point.  Until it is seen, it counts as one of the disks that the
 * resource names. */
void things_add_point(const struct rgm_rs *rs, const char *point, struct taken *taken)
{
	add(taken, *disks_of(rs) ? DATA_NONE : DATA_UNKNOWN_DISK, "mount ", point);
}

/* A device group that the resource uses holds this disk, and may waive the wait for it. */
static bool is_of_device_group(const struct rgm_rs *rs, const char *key)
{
	_cleanup_(strlist_done) struct strlist names = { 0 };
	_cleanup_(taken_done) struct taken of_groups = { 0 };

	strlist_split(&names, disks_of(rs), ",");
	for (size_t i = 0; i < names.n; i++) {
		const struct rgm_rg *group = rg_find(rs->rg->rgm, names.v[i]);

		for (size_t k = 0; group && rg_is_device_group(group) && k < group->rs_count; k++)
			things_add_declared(group->rs[k], &of_groups);
	}
	return json_object_get(of_groups.things, key);
}

static enum data_kind kind_of_mount(const struct rgm_rs *rs, const struct kernel_thing *mount)
{
	if (mount->network)
		return DATA_NETWORK_FS;
	if (!thing_has_identity(mount->key))
		return *disks_of(rs) ? DATA_NONE : DATA_UNKNOWN_DISK;
	return is_of_device_group(rs, mount->key) ? DATA_NONE
						  : kind_of_key(rs->rg->rgm, mount->key, DATA_UNKNOWN_DISK);
}

void things_add_seen(const struct rgm_rs *rs, const struct kernel_thing *thing, struct taken *taken)
{
	bool is_mount = streq(thing->what, "mount");

	if (is_mount && json_object_get(rs->rg->rgm->data.cluster_fs, thing->point))
		return;
	taken->stays |= thing->stays;
	add(taken,
	    thing->local ? DATA_NONE
	    : is_mount	 ? kind_of_mount(rs, thing)
			 : DATA_KERNEL_STATE,
	    "", thing->key);
}

void things_add_wanted(const struct rgm_rs *rs, struct taken *taken)
{
	_cleanup_(strlist_done) struct strlist points = { 0 };
	const struct rgm *rgm = rs->rg->rgm;
	const char *key;
	json_t *kind;

	things_add_declared(rs, taken);
	json_object_foreach(rs->all.seen, key, kind)
		add(taken, thing_kind_now(rgm, key, kind), "", key);
	if (rs->all.seen)
		return;
	rs_mount_points(rs, &points);
	for (size_t i = 0; i < points.n; i++)
		things_add_point(rs, points.v[i], taken);
	if (rs_is_watched(rs) && switch_nodes(rs, &rs->enabled))
		things_add_unseen(rs, taken);
}
