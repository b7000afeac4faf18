/* The cluster file systems: resources of the type DCS.filesystem, as the daemons of src/storage/cfs need them. */
#include "core/rgm/index.h"

/* Disabled everywhere: nobody needs it, so the nodes unmount it. */
static bool is_wanted(const struct rgm_rs *rs)
{
	for (size_t i = 0; i < rs->rg->node_count; i++)
		if (rs_enabled(rs, rs->rg->nodelist[i]))
			return rs->rg->managed;
	return false;
}

static json_t *filesystem(const struct rgm_rs *rs)
{
	static const struct { const char *key, *prop; } texts[] = {
		{ "path", "MountPoint" }, { "device", "Device" }, { "fstype", "FilesystemType" }, { "options", "MountOptions" },
	};
	json_t *o = ju_pack("{ss,si,ss,sO*}", "name", rs->name, "node", (int)rs->all.found_on, "found", rs->all.found ? rs->all.found : "",
			    "values", rs->all.values);

	ju_set_str(o, "group", rs->rg->name);
	for (size_t i = 0; i < ARRAY_SIZE(texts); i++) {
		const char *value = rs_prop(rs, texts[i].prop);

		ju_set_str(o, texts[i].key, value ? value : "");
	}
	return o;
}

json_t *rgm_filesystems(const struct rgm *rgm, json_t *mount_points)
{
	json_t *list = json_array();

	FOR_EACH_SPECIAL(rg, rgm)
		for (size_t i = 0; i < rg->rs_count; i++) {
			const struct rgm_rs *rs = rg->rs[i];
			const char *point;

			if (!rs->rt->is_filesystem)
				continue;
			point = rs_prop(rs, "MountPoint");
			if (mount_points && point && *point == '/')
				ju_push(mount_points, ju_string(point));
			if (is_wanted(rs))
				ju_push(list, filesystem(rs));
		}
	return list;
}

nodeset rgm_not_dead(const struct rgm *rgm)
{
	nodeset nodes = 0;

	FOR_EACH_NODE(id, rgm->configured)
		if (rgm->node[id].state == NODE_UP || rgm->node[id].state == NODE_LOST)
			nodes |= node_bit(id);
	return nodes;
}
