/* Passes the engine's requests for quorum devices and disks to two child processes: quorumd (node/quorum) works on the keys, devd finds
 * and watches disks.  A third one, cfsd (src/storage/cfs), mounts the cluster file systems, and globald has the devices of other nodes.
 * Each container has an sc_zonesd (src/node/container).  Makes no decisions. */
#include "node/clusterd/jobs/devices.h"

#include <limits.h>

#include "base/disk_names.h"
#include "base/infrastructure.h"
#include "base/paths.h"
#include "base/scan.h"
#include "base/shapes/cluster.h"
#include "base/shapes/daemons.h"
#include "core/ccr/ccr.h"
#include "node/clusterd/network/cfs_links.h"
#include "node/clusterd/jobs/child.h"
#include "node/clusterd/jobs/remote_devices.h"
#include "core/dev/disktable.h"
#include "core/dev/unclaimed.h"
#include "core/ops/devicetable.h"
#include "core/rgm/rgm.h"

struct devices {
	uint32_t self;
	struct child *quorumd, *devd, *cfsd, *globald;
	bool had_mount_points;  /* when this node was up last; cfsd may have to end their guards */
	bool parked;
	json_t *links;          /* of the last NetReport; NULL: none yet */
	struct strlist outward;         /* the adapters with a default route */
	bool     has_public_adapter;
	json_t *shared;         /* the last result of shared_names() */
	json_t *volumes;        /* and of volumes_elsewhere() */
	json_t *inputs;         /* the tables and links at the last request */
	struct child *zonesd[NODE_ID_MAX + 1];  /* by the id of the container; NULL: this node has never had it */
	uv_loop_t *loop;
	void (*ended)(void *ctx, const json_t *request, const json_t *result);
	void *ctx;
};

/* ---- the configuration of quorumd ---- */

static json_t *read_device(const json_t *table, uint32_t id)
{
	json_t *props = infra_below_device(table, id, "properties"), *v;
	const char *key, *type = infra_device(table, id, DEVICE_TYPE);
	void *tmp;

	json_object_foreach_safe(props, tmp, key, v)
		if (!devicetable_is_for_quorumd(key))
			json_object_del(props, key);
	return ju_pack("{ss,ss,so}", "name", infra_device(table, id, DEVICE_NAME), "type", *type ? type : "shared_disk", "properties", props);
}

/* A quorum device that was added by its path may be one of the disks.  Only quorumd can find that out. */
static json_t *quorum_paths(const json_t *infrastructure, unsigned node)
{
	json_t *paths = json_array();

	for (uint32_t id = infra_next_device(infrastructure, 0); id; id = infra_next_device(infrastructure, id))
		if (streq(infra_device(infrastructure, id, DEVICE_TYPE), "scsi3") && infra_has_port(infrastructure, id, node))
			ju_push(paths, ju_string(infra_device_property(infrastructure, id, "path", "")));
	return paths;
}

/* Disks with a device id are used by the link that devd has made, because the name of a disk in /dev may change at each boot. */
static json_t *read_disk(const json_t *table, const json_t *infrastructure, unsigned id, const char *node)
{
	const char *name = disktable_get(table, id, DISK_NAME), *type = disktable_get(table, id, DISK_TYPE);
	json_t *places = disktable_places(table, id);

	if (*disktable_path(table, id, node)) {
		_cleanup_free_ char *link = xasprintf(PATH_DID "/rdsk/%s", name);

		ju_set_str(places, "path", link);
	}
	if (!streq(type, "iscsi"))
		ju_set_new(places, "quorum_paths", quorum_paths(infrastructure, infra_find_node(infrastructure, node)));
	return ju_pack("{ss,ss,so}", "name", name, "type", streq(type, "multipath") ? "scsi3" : type, "properties", places);
}

static json_t *quorumd_config(const struct devices *d, const json_t *table, const json_t *disks)
{
	const char *node = infra_node(table, d->self, NODE_NAME);
	json_t *keys = json_object(), *list = json_array();

	for (uint32_t id = infra_next_node(table, 0); id; id = infra_next_node(table, id))
		ju_set_strf(keys, infra_node(table, id, NODE_RESERVATION_KEY), "%u", id);
	for (uint32_t id = infra_next_device(table, 0); id; id = infra_next_device(table, id))
		ju_push(list, read_device(table, id));
	for (unsigned id = disktable_next(disks, 0); id; id = disktable_next(disks, id))
		if (disktable_can_have_keys(disks, id) && nodeset_has(disktable_nodes(disks, table, id), d->self) &&
		    !infra_find_device(table, disktable_get(disks, id, DISK_NAME)))     /* a quorum device has its keys itself */
			ju_push(list, read_disk(disks, table, id, node));
	return ju_pack("{si,ss,ss,ss,sI,so,so}", "id", 0, "op", "configure", "cluster", infra_cluster(table, CLUSTER_NAME), "cluster_id",
		       infra_cluster(table, CLUSTER_ID), "self", (json_int_t)d->self, "keys", keys, "devices", list);
}

/* ---- the configuration of devd ---- */

/* ["d4","d4s1"]: the global devices that have a server, and the partitions that its start method has published. */
static json_t *shared_names(const json_t *filesystems)
{
	json_t *list = json_array();

	FOR_EACH_READ(filesystem_config, fs, filesystems) {
		_cleanup_free_ char *disk = disk_name_shared(fs->device);
		_cleanup_(strlist_done) struct strlist names = { 0 };

		if (!disk || !streq(fs->fstype, GLOBAL_DEVICE_TYPE))
			continue;
		strlist_add(&names, disk);
		strlist_split(&names, ju_str(fs->values, "partitions", ""), " ");
		for (size_t k = 0; k < names.n; k++)
			if (!strchr(names.v[k], '/'))
				ju_push(list, ju_string(names.v[k]));
	}
	return list;
}

/* Not those of DRBD, which has its path on each of its nodes. */
static json_t *volumes_elsewhere(const json_t *filesystems, uint32_t self)
{
	json_t *list = json_array();

	FOR_EACH_READ(filesystem_config, fs, filesystems)
		if (streq(fs->fstype, GLOBAL_DEVICE_TYPE) && fs->node && fs->node != self && !disk_name_in(fs->device) &&
		    !text_after(fs->device, "/dev/drbd/"))
			ju_push(list, ju_string(fs->device));
	return list;
}

static json_t *disks_by_node(const json_t *table, const json_t *disks)
{
	json_t *nodes = json_array();

	for (unsigned node = infra_next_node(table, 0); node; node = infra_next_node(table, node)) {
		json_t *names = json_array();

		for (unsigned id = disktable_next(disks, 0); id; id = disktable_next(disks, id))
			if (*disktable_path(disks, id, infra_node(table, node, NODE_NAME)))
				ju_push(names, ju_string(disktable_get(disks, id, DISK_NAME)));
		ju_push(nodes, ju_pack("{si,so}", "node", (int)node, "disks", names));
	}
	return nodes;
}

static json_t *devd_config(const struct devices *d, const json_t *table, const json_t *disks, json_t *remote)
{
	const char *node = infra_node(table, d->self, NODE_NAME);
	json_t *list = json_array();

	for (unsigned id = disktable_next(disks, 0); id; id = disktable_next(disks, id))
		if (*disktable_path(disks, id, node))
			ju_push(list, named_disk_json(&(struct named_disk) {
				.name = disktable_get(disks, id, DISK_NAME), .id = disktable_get(disks, id, DISK_IDENTITY),
				.path = disktable_path(disks, id, node), .monitored = disktable_is_monitored(disks, id, node),
				.scsi2 = disktable_is_scsi2(disks, id) }));
	return ju_pack("{si,ss,so,sO,sO,sO*,si,so}", "id", 0, "op", "configure", "disks", list, "remote", remote, "shared", d->shared,
		       "volumes", d->volumes, "self", (int)d->self, "nodes", disks_by_node(table, disks));
}

static void configure_names(struct devices *d, const struct ccr *ccr)
{
	const json_t *table = ccr_table(ccr, "infrastructure");
	_cleanup_json_ json_t *disks = unclaimed_merge(disk_tables_of(ccr)), *remote = remote_devices(table, disks, d->links, d->self);
	bool has_tape = remote_devices_has_tape(disks, infra_node(table, d->self, NODE_NAME));

	if (json_array_size(remote) || has_tape || child_is_needed(d->globald))
		child_configure(d->globald, ju_pack("{si,ss,sO,sb}", "id", 0, "op", "configure", "devices", remote, "serves_tapes", has_tape));
	child_configure(d->devd, devd_config(d, table, disks, remote));
}

/* ---- the configuration of cfsd ---- */

/* Beside a private network, "cluster create" makes the public one a second link.  So a single link may be the public one. */
static bool has_one_link(const json_t *table, uint32_t self)
{
	unsigned links = 0;

	for (size_t link = 0; link < LINKS_MAX; link++)
		links += *infra_link(table, self, link, LINK_ADDRESS) != '\0';
	return links == 1;
}

/* The start method has published epoch and port of the server. */
static void add_server(const struct devices *d, const struct filesystem_config *filesystem, const json_t *table, size_t place)
{
	_cleanup_json_ json_t *values = json_incref(filesystem->values);
	struct cfs_route route = { .self = d->self, .server = (uint32_t)filesystem->node, .filesystem = place };
	size_t working = 0;
	json_t *public;
	int epoch, port;

	json_object_del(filesystem->json, "values");    /* cfsd mounts a file system without a server again if any member changes */
	if (number_parse(ju_str(values, "epoch", ""), 0, INT_MAX, &epoch) < 0 || number_parse(ju_str(values, "port", ""), 0, INT_MAX, &port) < 0)
		return;
	ju_set_int(filesystem->json, "epoch", epoch);
	ju_set_int(filesystem->json, "port", port);
	json_object_set_new(filesystem->json, "addresses",
			    route.server == d->self ? ju_pack("[s]", "127.0.0.1") : cfs_links_addresses(table, d->links, route, &working));
	if (has_one_link(table, d->self) || devices_share_interconnect(d, table))
		ju_set_bool(filesystem->json, "is_public", true);
	public = working || route.server == d->self ? NULL : cfs_links_public_address(table, d->links, route.server);
	if (public) {
		ju_set_new(filesystem->json, "addresses", public);
		ju_set_bool(filesystem->json, "is_public", true);
	}
	ju_set_int(filesystem->json, "working", (int64_t)working);
	ju_set_bool(filesystem->json, "is_local", route.server == d->self);
	ju_set_bool(filesystem->json, "is_in_other_site", !streq(infra_node(table, route.server, NODE_SITE), infra_node(table, d->self, NODE_SITE)));
}

static json_t *cfsd_config(const struct devices *d, const json_t *table, const struct rgm *rgm, uint32_t level, json_t *list, json_t *points)
{
	json_t *members = json_array();
	size_t place = 0;

	FOR_EACH_READ(filesystem_config, filesystem, list) {
		add_server(d, filesystem, table, place);
		place += cfs_needs_server(filesystem->fstype);
	}
	FOR_EACH_NODE(node, rgm_not_dead(rgm))
		ju_push(members, json_integer(node));
	return ju_pack("{sb,si,ss,sI,so,sO,sO,si}", "parked", d->parked, "id", 0, "op", "configure", "self", (json_int_t)d->self,
		       "members", members, "filesystems", list, "mount_points", points, "level", (int)level);
}

/* ---- containers ---- */

static void configure_containers(struct devices *d, const json_t *table)
{
	for (unsigned id = 1; id <= NODE_ID_MAX; id++) {
		bool here = infra_container_node(table, id) == d->self;
		_cleanup_free_ char *node = here ? xasprintf("%s:%s", infra_node(table, d->self, NODE_NAME), infra_container_name(table, id)) : NULL;

		if (here && !d->zonesd[id])
			d->zonesd[id] = child_new(d->loop, PREFIX_SC "/sc_zonesd", d->ended, d->ctx);
		if (d->zonesd[id])
			child_configure(d->zonesd[id], ju_pack("{si,ss,ss*}", "id", 0, "op", "configure", "node", node));
	}
}

/* ---- for the shell ---- */

void devices_park(struct devices *d, bool parked) { d->parked = parked; }

void devices_links(struct devices *d, const json_t *report)
{
	json_decref(d->links);
	d->links = json_deep_copy(json_object_get(report, "links"));
	d->has_public_adapter = json_array_size(json_object_get(report, "adapters"));
	strlist_done(&d->outward);
	FOR_LINES(line, "/proc/net/route")
		if (text_after(line + strcspn(line, "\t"), "\t00000000\t"))
			strlist_take(&d->outward, xstrndup(line, strcspn(line, "\t")));
}

bool devices_share_interconnect(const struct devices *d, const json_t *table)
{
	for (size_t link = 0; link < LINKS_MAX; link++)
		if (*infra_private_address(table, d->self, link) && strlist_has(&d->outward, infra_link(table, d->self, link, LINK_ADAPTER)))
			return true;
	return !d->has_public_adapter;
}

void devices_filesystems(struct devices *d, const struct ccr *ccr, const struct rgm *rgm, uint32_t level)
{
	_cleanup_json_ json_t *points = json_array(), *list = rgm_filesystems(rgm, points);
	_cleanup_json_ json_t *before = d->shared, *volumes_before = d->volumes;

	d->shared = shared_names(list);
	d->volumes = volumes_elsewhere(list, d->self);
	if (!json_equal(before, d->shared) || !json_equal(volumes_before, d->volumes))
		devices_configure(d, ccr);
	if (json_array_size(points) || d->had_mount_points || child_is_needed(d->cfsd))
		child_configure(d->cfsd, cfsd_config(d, ccr_table(ccr, "infrastructure"), rgm, level, list, points));
}


void devices_configure(struct devices *d, const struct ccr *ccr)
{
	const json_t *table = ccr_table(ccr, "infrastructure"), *disks = ccr_table(ccr, DISKTABLE);
	json_t *config = quorumd_config(d, table, disks);

	if (json_array_size(ju_arr(config, "devices")) || child_is_needed(d->quorumd))
		child_configure(d->quorumd, json_incref(config));
	json_decref(config);
	configure_names(d, ccr);
	configure_containers(d, table);
}

/* Each fenced disk has a request every 2 s, and the configurations list all disks: building them for each request would stall clusterd.
 * The comparison is cheap, because an unchanged table is still the same object. */
static void configure_if_changed(struct devices *d, const struct ccr *ccr)
{
	struct disk_tables tables = disk_tables_of(ccr);
	_cleanup_json_ json_t *before = d->inputs;

	d->inputs = ju_pack("[O?,O?,O?,O?]", tables.infrastructure, tables.claimed, tables.unclaimed, d->links);
	if (!json_equal(before, d->inputs))
		devices_configure(d, ccr);
}

void devices_request(struct devices *d, const struct ccr *ccr, const struct device_work *request)
{
	configure_if_changed(d, ccr);
	if (streq(request->core, rgm_core.name))
		child_request(d->zonesd[request->container], request->json, json_deep_copy(request->json));
	else if (streq(request->core, inventory_core.name) || streq(request->op, "scan"))
		child_request(d->devd, request->json, devd_request_json(&(struct devd_request) { .op = request->op }));
	else
		child_request(d->quorumd, request->json, quorumd_request_json(&(struct quorumd_request) {
			      .op = request->op, .device = request->name, .keep = request->keep, .force = request->force, .protect = request->protect,
			      .has = { .keep = request->has.keep, .force = request->has.force, .protect = request->has.protect } }));
}

struct devices *devices_new(uv_loop_t *loop, uint32_t self, void (*ended)(void *ctx, const json_t *request, const json_t *result), void *ctx)
{
	struct devices *d = xcalloc(1, sizeof *d);

	*d = (struct devices) { .self = self, .shared = json_array(), .loop = loop, .ended = ended, .ctx = ctx };
	d->quorumd = child_new(loop, PREFIX_SC "/quorumd", ended, ctx);
	d->devd = child_new(loop, PREFIX_SC "/devd", ended, ctx);
	d->globald = child_new(loop, PREFIX_SC "/globald", ended, ctx);
	d->had_mount_points = access(path_state(PATH_MOUNT_POINTS), F_OK) == 0;
	d->cfsd = child_new(loop, PREFIX_SC "/cfsd", ended, ctx);
	child_watch(d->cfsd);
	return d;
}
