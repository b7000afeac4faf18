#include "core/rgm/data.h"

#include "base/buf.h"
#include "base/disk_names.h"
#include "base/type_name.h"
#include "core/ccr/ccr.h"
#include "core/dev/disktable.h"
#include "core/rgm/deps.h"
#include "core/rgm/file_users.h"
#include "core/rgm/links.h"

static const char *const kind_names[DATA_KIND_COUNT] = {
	[DATA_NONE] = "none",
	[DATA_WAIVED] = "waived",
	[DATA_FENCED_DISK] = "fenced_disk",
	[DATA_DECLARED] = "declared",
	[DATA_KERNEL_STATE] = "kernel_state",
	[DATA_NETWORK_FS] = "network_filesystem",
	[DATA_DRBD] = "drbd",
	[DATA_UNKNOWN_DISK] = "unknown_disk",
	[DATA_UNFENCED_DISK] = "unfenced_disk",
};

/* OCF agents whose service is in the kernel, or in processes that another daemon starts. */
static const char *const kernel_agents[] = {
	"AoEtarget",
	"CTDB",
	"EvmsSCC",
	"Evmsd",
	"Filesystem",
	"ICP",
	"IPaddr",
	"IPaddr2",
	"IPsrcaddr",
	"IPv6addr",
	"LVM",
	"LVM-activate",
	"LinuxSCSI",
	"ManageRAID",
	"ManageVE",
	"Raid1",
	"Route",
	"SendArp",
	"ServeRAID",
	"VirtualDomain",
	"Xen",
	"ZFS",
	"controld",
	"crypt",
	"docker",
	"docker-compose",
	"drbd",
	"exportfs",
	"iSCSILogicalUnit",
	"iSCSITarget",
	"iface-bridge",
	"iface-macvlan",
	"iface-vlan",
	"ipsec",
	"iscsi",
	"lvmlockd",
	"lxc",
	"machine-info",
	"mdraid",
	"mpathpersist",
	"nfsserver",
	"nvmet-namespace",
	"nvmet-port",
	"nvmet-subsystem",
	"o2cb",
	"podman",
	"portblock",
	"rkt",
	"scsi2reservation",
	"sfex",
	"sg_persist",
	"smb-share",
	"vmware",
};

struct survey {
	const struct rgm *rgm;
	const json_t *disks, *infrastructure;
	json_t *cluster_fs; /* mount point -> true if each member mounts it by itself */
};

static const char *prop(const struct rgm_rs *rs, const char *name)
{
	const char *value = rs_prop(rs, name);

	return value ? value : "";
}

static bool is_type(const struct rgm_rs *rs, const char *vendor, const char *base)
{
	return streq(rs->rt->vendor, vendor) && streq(rs->rt->base, base);
}

/* ---- disks ---- */

/* name: "d4" or "d4s1". */
static enum data_kind of_disk(const struct survey *s, const char *name)
{
	_cleanup_free_ char *whole = disk_name_whole(name);
	unsigned id = disktable_find(s->disks, whole);

	if (!id)
		return DATA_UNKNOWN_DISK;
	return disktable_is_fenced(s->disks, s->infrastructure, id) ? DATA_FENCED_DISK : DATA_UNFENCED_DISK;
}

/* The tables do not say which disks a volume group has, so all shared ones must be fenced. */
static enum data_kind of_all_disks(const struct survey *s)
{
	enum data_kind kind = DATA_NONE;

	for (unsigned id = 0; (id = disktable_next(s->disks, id));)
		if (nodeset_count(disktable_nodes(s->disks, s->infrastructure, id)) >= 2)
			kind = MAX(kind, of_disk(s, disktable_get(s->disks, id, DISK_NAME)));
	return kind == DATA_NONE ? DATA_UNKNOWN_DISK : kind;
}

static enum data_kind of_device_group(const struct survey *s, const struct rgm_rs *rs)
{
	_cleanup_(strlist_done) struct strlist names = { 0 };
	enum data_kind kind = DATA_NONE;

	if (strieq(prop(rs, "Kind"), "drbd"))
		return DATA_DRBD;
	if (strieq(prop(rs, "Kind"), "lvm"))
		return of_all_disks(s);
	strlist_split(&names, prop(rs, "Devices"), ",");
	for (size_t i = 0; i < names.n; i++)
		kind = MAX(kind, of_disk(s, names.v[i]));
	return kind == DATA_NONE ? DATA_UNKNOWN_DISK : kind;
}

/* ---- resources that use disks and file systems ---- */

/* DATA_NONE: its server or its device group has the disks, and is judged by itself. */
static enum data_kind of_path(const struct survey *s, const char *path)
{
	const json_t *by_each = json_object_get(s->cluster_fs, path);
	const struct rgm_rg *group = rg_find(s->rgm, path);

	if (by_each)
		return json_is_true(by_each) ? DATA_NETWORK_FS : DATA_NONE;
	if (!*path || disk_name_is_global(path) || (group && rg_is_device_group(group)))
		return DATA_NONE;
	return disk_name_in(path) ? of_disk(s, disk_name_in(path)) : DATA_UNKNOWN_DISK;
}

static enum data_kind of_paths(const struct survey *s, const char *list)
{
	_cleanup_(strlist_done) struct strlist paths = { 0 };
	enum data_kind kind = DATA_NONE;

	strlist_split(&paths, list, ",");
	for (size_t i = 0; i < paths.n; i++)
		kind = MAX(kind, of_path(s, paths.v[i]));
	return kind;
}

/* Only /etc/fstab knows the devices of local mount points.  They count as the disks that the resource names.
 */
static enum data_kind of_storage(const struct survey *s, struct rgm_rs *rs)
{
	_cleanup_(strlist_done) struct strlist points = { 0 };
	const char *devices = prop(rs, "GlobalDevicePaths");
	enum data_kind kind = of_paths(s, devices);

	strlist_split(&points, prop(rs, "FilesystemMountPoints"), ",");
	for (size_t i = 0; i < points.n; i++) {
		bool local = *points.v[i] && !json_object_get(s->cluster_fs, points.v[i]);

		if (local)
			rs->load = LEASE_LOAD_DATA;
		if (!local || !*devices)
			kind = MAX(kind, of_path(s, points.v[i]));
	}
	return kind;
}

static enum data_kind of_logical_host(const struct survey *s, struct rgm_rs *rs)
{
	const char *disks = prop(rs, "Disk_groups");
	bool mounts = *prop(rs, "Mount_table");

	if (mounts)
		rs->load = LEASE_LOAD_DATA;
	return *disks || !mounts ? of_paths(s, disks) : DATA_UNKNOWN_DISK;
}

static bool is_kernel_agent(const struct rgm_rs *rs)
{
	const char *dot = strrchr(rs->rt->base, '.');

	return streq(rs->rt->vendor, VENDOR_OCF) && IS_ONE_OF(dot ? dot + 1 : rs->rt->base, kernel_agents);
}

/* Also sets rs->load, where that does not follow from the result. */
static enum data_kind of_resource(const struct survey *s, struct rgm_rs *rs)
{
	if (rs->rt->is_device_group)
		return of_device_group(s, rs);
	if (rs->rt->is_filesystem && cfs_needs_server(prop(rs, "FilesystemType"))) {
		rs->load = LEASE_LOAD_DATA;
		return of_paths(s, prop(rs, *prop(rs, "GlobalDevicePaths") ? "GlobalDevicePaths" : "Device"));
	}
	if (is_type(rs, "SUNW", "HAStoragePlus"))
		return of_storage(s, rs);
	if (is_type(rs, "SUNW", "HAStorage"))
		return of_paths(s, prop(rs, "ServicePaths"));
	if (rs->rt->is_loghost)
		return of_logical_host(s, rs);
	if (is_type(rs, "SUNW", "nfs")) /* the gate stops the packets of the kernel's server */
		rs->load = LEASE_LOAD_DATA;
	if (streq(rs->rt->vendor, VENDOR_SYSTEMD))
		rs->load = LEASE_LOAD_UNPARKABLE;
	return is_kernel_agent(rs) ? DATA_KERNEL_STATE : DATA_NONE;
}

/* ---- groups ---- */

static void index_group(const struct survey *s, struct rgm_rg *rg)
{
	const char *after = rg_prop(rg, "Takeover_after");
	bool declared = strieq(after, "Heartbeat_timeout");

	rg->data = (struct rg_data){ .kind = declared ? DATA_DECLARED : DATA_NONE };
	for (size_t i = 0; i < rg->rs_count; i++) {
		struct rgm_rs *rs = rg->rs[i];
		enum data_kind kind;

		rs->load = LEASE_LOAD_NONE;
		kind = of_resource(s, rs);
		if ((kind != DATA_NONE || declared) && rs->load == LEASE_LOAD_NONE)
			rs->load = LEASE_LOAD_DATA;
		if (kind > rg->data.kind)
			rg->data = (struct rg_data){ .kind = kind, .rs = rs };
	}
	if (rg->data.kind != DATA_NONE && strieq(after, "Lease"))
		rg->data.kind = DATA_WAIVED;
}

static json_t *cluster_file_systems(const struct rgm *rgm)
{
	json_t *points = json_object();

	for (size_t g = 0; g < rgm->rg_count; g++)
		for (size_t i = 0; i < rgm->rgs[g]->rs_count; i++) {
			const struct rgm_rs *rs = rgm->rgs[g]->rs[i];

			if (rs->rt->is_filesystem)
				ju_set_bool(points, prop(rs, "MountPoint"),
					    !cfs_needs_server(prop(rs, "FilesystemType")));
		}
	return points;
}

void data_follow(struct rgm_rg *rg)
{
	struct rgm *rgm = rg->rgm;
	const struct survey s = { .rgm = rgm,
				  .disks = rgm->ccr ? ccr_table(rgm->ccr, DISKTABLE) : NULL,
				  .infrastructure = rgm->ccr ? ccr_table(rgm->ccr, "infrastructure") : NULL,
				  .cluster_fs = rgm->data.cluster_fs };

	index_group(&s, rg);
	for (size_t i = 0; i < rg->rs_count; i++)
		rgm->data.heaviest = MIN(rgm->data.heaviest, rg->rs[i]->load);
}

void data_index(const struct rgm *constant)
{
	struct rgm *rgm = (struct rgm *)constant; /* a cache, no state */

	if (rgm->data.indexed == rgm->layout + 1)
		return;
	json_decref(rgm->data.cluster_fs);
	rgm->data.cluster_fs = cluster_file_systems(rgm);
	rgm->data.indexed = rgm->layout + 1;
	rgm->data.heaviest = LEASE_LOAD_NONE;
	rgm->data.servers = NULL;
	for (size_t g = 0; g < rgm->rg_count; g++) {
		data_follow(rgm->rgs[g]);
		if (rg_file_server(rgm->rgs[g])) {
			rgm->rgs[g]->next_server = rgm->data.servers;
			rgm->data.servers = rgm->rgs[g];
		}
	}
}

static nodeset machines_of(const struct rgm_rg *rg)
{
	nodeset machines = 0;

	for (size_t i = 0; i < rg->node_count; i++)
		machines |= node_bit(rgm_machine_of(rg->rgm, rg->nodelist[i]));
	return machines;
}

nodeset rg_data_holders(const struct rgm_rg *rg)
{
	const struct rgm *rgm = rg->rgm;

	if (!rgm->data.parked)
		return 0;
	data_index(rgm);
	if (rg->data.kind < DATA_FENCED_DISK)
		return 0;
	return (machines_of(rg) | rg->data_left_on) &
	       (rg->data.kind == DATA_FENCED_DISK ? rgm->data.exposed : rgm->data.parked);
}

void rgm_set_parked(struct rgm *rgm, nodeset parked, nodeset exposed)
{
	rgm->data.parked = parked;
	rgm->data.exposed = exposed;
}

static bool cannot_park(const struct rgm_rg *rg)
{
	for (size_t i = 0; i < rg->rs_count; i++)
		if (rg->rs[i]->load == LEASE_LOAD_UNPARKABLE)
			return true;
	return rg_nodelist(rg) & rg->rgm->containers;
}

nodeset rgm_awaited(const struct rgm *rgm)
{
	nodeset awaited = 0, up = rgm_up_nodes(rgm);

	data_index(rgm);
	for (size_t g = 0; g < rgm->rg_count; g++) {
		const struct rgm_rg *rg = rgm->rgs[g];
		int64_t here = nodeset_count(rg_nodes_in(rg, RG_MASK_HERE) & up);

		if (!rg->managed || rg->all.admin_offline ||
		    (here && here >= rg_prop_int(rg, "Desired_primaries")))
			continue;
		awaited |= rg->data.kind > DATA_FENCED_DISK || cannot_park(rg) ? machines_of(rg) : 0;
		awaited |= rg_data_holders(rg);
	}
	return awaited;
}

static bool is_on_this_node(const struct rgm_rs *rs)
{
	return rs->here.phase != PHASE_OFF || rs->here.stop_failed ||
	       rs->here.running == METHOD_PRENET_START || rs->here.running == METHOD_START;
}

enum lease_load rgm_lease_load(const struct rgm *rgm)
{
	enum lease_load load = LEASE_LOAD_NONE;

	FOR_EACH_NODE(id, rgm->containers)
		if (rgm->hosted[id].guest)
			return LEASE_LOAD_UNPARKABLE;
	data_index(rgm);
	for (size_t g = 0; g < rgm->rg_count && load > rgm->data.heaviest; g++)
		for (size_t i = 0; i < rgm->rgs[g]->rs_count; i++)
			if (rgm->rgs[g]->rs[i]->load < load && is_on_this_node(rgm->rgs[g]->rs[i]))
				load = rgm->rgs[g]->rs[i]->load;
	return load;
}

/* The data that a takeover of the group waits for longest: its own, or those of a group that it follows. */
static struct rg_data with_targets(const struct rgm_rg *rg)
{
	struct rg_data data = rg->data;

	for (size_t i = 0; i < rg->link_count; i++) {
		const struct rg_link *link = &rg->links[i];

		if (link->target && (IN(link->kind) & (IN(LINK_POSITIVE) | IN(LINK_DELEGATED))) &&
		    link->target->data.kind > data.kind)
			data = link->target->data;
	}
	return data;
}

json_t *data_json(const struct rgm *rgm)
{
	json_t *all = json_object();

	deps_index(rgm);
	data_index(rgm);
	for (size_t g = 0; g < rgm->rg_count; g++) {
		struct rg_data data = with_targets(rgm->rgs[g]);

		if (data.kind != DATA_NONE)
			ju_set_new(all, rgm->rgs[g]->name,
				   ju_pack("{ss, ss, ss}", "kind", kind_names[data.kind], "group",
					   data.rs ? data.rs->rg->name : rgm->rgs[g]->name, "resource",
					   data.rs ? data.rs->name : ""));
	}
	return all;
}

static void add_paths(json_t *list, const struct rgm_rs *rs)
{
	static const char *const props[] = { "FilesystemMountPoints", "MountPoint", "ServicePaths",
					     "Mount_table", "directory" };
	_cleanup_(strlist_done) struct strlist words = { 0 };

	for (size_t i = 0; i < ARRAY_SIZE(props); i++)
		strlist_split(&words, prop(rs, props[i]), ",; \t");
	for (size_t i = 0; i < words.n; i++)
		if (*words.v[i] == '/')
			ju_push(list, ju_string(words.v[i]));
}

json_t *data_paths(const struct rgm *rgm)
{
	json_t *list = json_array();

	data_index(rgm);
	for (size_t g = 0; g < rgm->rg_count; g++)
		for (size_t i = 0; i < rgm->rgs[g]->rs_count; i++) {
			const struct rgm_rs *rs = rgm->rgs[g]->rs[i];

			if (rs->load == LEASE_LOAD_DATA || rs->rt->is_filesystem)
				add_paths(list, rs);
		}
	return list;
}
