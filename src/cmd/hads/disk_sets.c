#include "cmd/hads/disk_sets.h"

#include "base/json.h"
#include "base/paths.h"
#include "base/shapes/install.h"
#include "cmd/disks/device_groups.h"

int disk_sets_check(const struct cmdline *line, const struct hads *hads, const char *disks,
		    const struct strlist *nodes)
{
	_cleanup_(strlist_done) struct strlist names = { 0 };
	_cleanup_free_ char *why = NULL;

	strlist_split(&names, disks, ",");
	for (size_t i = 0; i < names.n && !why; i++) {
		const char *name = names.v[i];
		const struct group_status *set = FIND(hads->status->device_groups, name, name);

		if (!set && hads_is_device_group(name))
			why = xasprintf(
				"there is no device group %s: create it first with cldevicegroup create, "
				"or give the full path of a block device",
				name);
		for (size_t k = 0; set && k < nodes->n && !why; k++)
			if (!FIND(set->nodes, node, nodes->v[k]))
				why = xasprintf("device group %s cannot be on %s: cldevicegroup add-node -n "
						"%s %s first",
						name, nodes->v[k], nodes->v[k], name);
	}
	return why ? command_failed(line, EXIT_INVALID, "create a logical host", why) : EXIT_OK;
}

static int adopt(const struct cmdline *line, const struct hads *hads, const struct group_status *set,
		 const struct strlist *nodes, bool switchback, struct requests *moves)
{
	_cleanup_(strlist_done) struct strlist order = { 0 };
	_cleanup_json_ json_t *change = NULL;
	_cleanup_free_ char *list = NULL;
	int r;

	FOR_ALL(node, *nodes)
		strlist_add(&order, node);
	FOR_ALL(node, set->nodes)
		if (!strlist_has(nodes, node->node))
			strlist_add(&order, node->node);
	list = strlist_join(&order, ",");
	change = device_group_change_json(&(struct device_group_change){
		.do_ = "set",
		.name = set->name,
		.Nodelist = list,
		.Failback = switchback ? "TRUE" : "FALSE",
		.Preferenced = device_group_is_preferenced(set) ? NULL : "TRUE",
	});
	r = device_group_collect(line, change);
	if (r != EXIT_OK || !(FIND(hads->status->nodes, name, nodes->v[0]) ?: &no_node_status)->member)
		return r;
	return device_group_plan(line, DG_SWITCH, set, nodes->v[0], moves);
}

int disk_sets_adopt(const struct cmdline *line, const struct hads *hads, const char *disks,
		    const struct strlist *nodes, bool switchback, struct requests *moves)
{
	int r = EXIT_OK;

	FOR_ALL(set, hads->status->device_groups)
		if (r == EXIT_OK && text_has_word(disks, ",", set->name))
			r = adopt(line, hads, set, nodes, switchback, moves);
	return r;
}

void disk_sets_of(const struct logical_host *host, struct strlist *names)
{
	const struct resource_config *rs = FIND(host->group->resources, type, HADS_LOGHOST);
	_cleanup_(strlist_done) struct strlist disks = { 0 };

	strlist_split(&disks, hads_property(rs, "Disk_groups"), ",");
	FOR_ALL(disk, disks)
		if (*disk && hads_is_device_group(disk))
			strlist_add(names, disk);
}

/* NULL: it has several volumes, and we cannot choose. */
static char *only_volume(const struct group_status *set)
{
	const char *kind = device_group_property(set, "Kind");
	const char *devices = device_group_property(set, "Devices");

	if (streq(kind, "rawdisk"))
		return xasprintf(PATH_DID "/dsk/%.*s", (int)strcspn(devices, ","), devices);
	if (streq(kind, "md"))
		return xasprintf("/dev/md/%s", set->name);
	if (streq(kind, "drbd")) /* NODE:DISK is below the device */
		return xasprintf("/dev/drbd/by-res/%s/0",
				 *devices && !strchr(devices, ':') ? devices : set->name);
	return NULL;
}

int disk_set_volume(const struct cmdline *line, const struct hads *hads, const struct logical_host *host,
		    const char *name, char **ret)
{
	const char *what = "create the administrative file system";
	const struct group_status *set = FIND(hads->status->device_groups, name, name);
	_cleanup_free_ char *volume = set ? only_volume(set) : NULL, *why = NULL;

	if (!volume)
		why = xasprintf("name a volume of device group %s: scconf %s -F %s /dev/VOLUME_GROUP/VOLUME",
				name, hads->cluster, host->name);
	else if (!host->master || !streq(host->master, hads->self))
		why = xasprintf("device group %s is not on this node: haswitch %s %s first", name, hads->self,
				host->name);
	if (why)
		return command_failed(line, EXIT_STATE, what, why);
	*ret = TAKE_PTR(volume);
	return EXIT_OK;
}
