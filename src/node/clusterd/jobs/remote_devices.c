#include "node/clusterd/jobs/remote_devices.h"

#include "base/infrastructure.h"
#include "base/shapes/daemons.h"
#include "core/dev/disktable.h"
#include "core/dev/identity.h"
#include "node/clusterd/network/cfs_links.h"

static bool is_tape(const json_t *disks, unsigned id)
{
	return streq(disktable_get(disks, id, DISK_TYPE), "tape");
}

static nodeset nodes_with_path(const json_t *infrastructure, const json_t *disks, unsigned id)
{
	nodeset nodes = 0;

	for (uint32_t n = infra_next_node(infrastructure, 0); n; n = infra_next_node(infrastructure, n))
		if (*disktable_path(disks, id, infra_node(infrastructure, n, NODE_NAME)))
			nodes |= node_bit(n);
	return nodes;
}

static json_t *addresses_of(const json_t *infrastructure, const json_t *links, uint32_t self, nodeset nodes)
{
	json_t *all = json_array();
	size_t working;

	FOR_EACH_NODE(node, nodes) {
		_cleanup_json_ json_t *its = cfs_links_addresses(
			infrastructure, links, (struct cfs_route){ .self = self, .server = node }, &working);

		json_array_extend(all, its);
	}
	return all;
}

static const char *refusal_of(const json_t *infrastructure, const json_t *disks, unsigned id, nodeset nodes)
{
	const char *name = disktable_get(disks, id, DISK_NAME);

	if (disktable_is_unclaimed(disks, id) && __builtin_popcountll(nodes) > 1)
		return "the disk may belong to another cluster; if it is yours, run cldevice populate";
	if (infra_find_device(infrastructure, name) && !disktable_quorum_device(infrastructure, name))
		return "this quorum device has its keys on it; to use its partitions, run cldevice share";
	return NULL;
}

json_t *remote_devices(const json_t *infrastructure, const json_t *disks, const json_t *links, uint32_t self)
{
	json_t *list = json_array();

	for (unsigned id = disktable_next(disks, 0); id; id = disktable_next(disks, id)) {
		const char *name = disktable_get(disks, id, DISK_NAME);
		nodeset nodes = nodes_with_path(infrastructure, disks, id);
		bool is_drive = identity_is_drive(disktable_get(disks, id, DISK_TYPE));

		if (!nodes || nodeset_has(nodes, self))
			continue;
		if (!is_tape(disks, id)) {
			ju_push(list,
				ju_pack("{ss,ss,sb,ss*}", "name", name, "size",
					disktable_get(disks, id, DISK_SIZE), "slices", !is_drive, "refusal",
					is_drive ? NULL : refusal_of(infrastructure, disks, id, nodes)));
			continue;
		}
		for (int rewinds = 0; rewinds < 2; rewinds++) {
			_cleanup_free_ char *file = xasprintf("%s%s", name + 1, rewinds ? "" : "n");

			ju_push(list, ju_pack("{ss,sb,so}", "name", file, "tape", true, "addresses",
					      addresses_of(infrastructure, links, self, nodes)));
		}
	}
	return list;
}

bool remote_devices_has_tape(const json_t *disks, const char *node)
{
	for (unsigned id = disktable_next(disks, 0); id; id = disktable_next(disks, id))
		if (is_tape(disks, id) && *disktable_path(disks, id, node))
			return true;
	return false;
}
