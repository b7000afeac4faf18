/* Steps for the table of the cluster and its nodes. */
#include "base/infrastructure.h"
#include "base/buf.h"
#include "core/cmm/config.h"
#include "core/dev/disktable.h"
#include "core/migration/steps.h"

/* In early 0.1.0 a fenced disk was a quorum device with the role "data".  All its other properties but these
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

json_t *migration_take_disks(json_t *infrastructure)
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
	return disks;
}

void step_move_disks(const struct migration *m)
{
	json_t *infrastructure = ju_obj(m->tables, INFRASTRUCTURE);
	json_t *disks = ju_obj(m->tables, DISKTABLE) ? NULL : migration_take_disks(infrastructure);

	if (disks)
		ju_set_new(m->tables, DISKTABLE, disks);
}

static void replace_default(const struct migration *m, const char *property, struct old_default setting)
{
	_cleanup_free_ char *key = xasprintf("cluster.properties.%s", property);

	migration_replace_default(m, INFRASTRUCTURE, key, setting);
}

void step_cluster_defaults(const struct migration *m)
{
	_cleanup_free_ char *heartbeat = NULL, *patience = xasprintf("%u", MAX_PATIENCE_DEFAULT_MS);
	struct cmm_votes votes;

	cmm_votes_read(ju_obj(m->tables, INFRASTRUCTURE), 0, &votes);
	heartbeat = xasprintf("%u", cmm_default_heartbeat_ms(votes.takeover_ms));
	replace_default(m, "transport_heartbeat_timeout", (struct old_default){ "", heartbeat });
	replace_default(m, "restrict_output", (struct old_default){ "", "enabled" });
	replace_default(m, "max_patience", (struct old_default){ "", patience });
	/* The "reboot" of a new cluster would start a machine that is expected to stay off. */
	replace_default(m, "fencing_action", (struct old_default){ "", "off" });
}
