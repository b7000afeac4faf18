#include "node/clusterd/disk/migration.h"

#include "base/buf.h"
#include "base/infrastructure.h"
#include "core/dev/disktable.h"

/* In version 1 a fenced disk was a quorum device with the role "data".  All its other properties but these
 * told where it is. */
static bool is_place(const char *property)
{
	static const char *const others[] = { "votecount", "type", "added_by", "role", "default_fencing" };

	return !IS_ONE_OF(property, others) && !text_after(property, "path_");
}

static void copy_disk(json_t *disks, unsigned disk, const json_t *table, unsigned device)
{
	_cleanup_json_ json_t *properties = infra_below_device(table, device, "properties");
	_cleanup_(buf_done) struct buf nodes = { 0 };
	const char *key;
	json_t *value;

	for (unsigned id = infra_next_node(table, 0); id; id = infra_next_node(table, id))
		if (infra_has_port(table, device, id))
			buf_printf(&nodes, "%s%s", nodes.len ? "," : "", infra_node(table, id, NODE_NAME));
	disktable_set(disks, disk, DISK_NAME, infra_device(table, device, DEVICE_NAME));
	disktable_set(disks, disk, DISK_STATE, infra_device(table, device, DEVICE_STATE));
	disktable_set(disks, disk, DISK_TYPE, infra_device(table, device, DEVICE_TYPE));
	disktable_set(disks, disk, DISK_FENCING, ju_str(properties, "default_fencing", "global"));
	disktable_set(disks, disk, DISK_ADDED_BY, infra_device(table, device, DEVICE_ADDED_BY));
	disktable_set(disks, disk, DISK_NODES, nodes.len ? nodes.s : "");
	json_object_foreach(properties, key, value)
		if (is_place(key))
			disktable_set_place(disks, disk, key, json_string_value(value));
}

json_t *migrate_tables_1(json_t *infrastructure)
{
	json_t *disks = NULL;
	unsigned count = 0;

	for (unsigned id = infra_next_device(infrastructure, 0); id;
	     id = infra_next_device(infrastructure, id)) {
		if (!streq(infra_device_property(infrastructure, id, "role", ""), "data"))
			continue;
		if (!disks)
			disks = json_object();
		copy_disk(disks, ++count, infrastructure, id);
		infra_remove_device(infrastructure, id);
	}
	/* No node of such a cluster runs 4e63efa.  Not the newest level: a node with 0.2.0 must get the same
	 * table. */
	infra_set_cluster(infrastructure, CLUSTER_LEVEL, "2");
	return disks;
}
