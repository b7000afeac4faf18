#include "cmd/config/xml_devices.h"

#include "cmd/disks/automatic_groups.h"
#include "cmd/disks/device_groups.h"
#include "cmd/disks/disks.h"

static xmlNode *add(xmlNode *parent, const char *element)
{
	return xmlNewChild(parent, NULL, BAD_CAST element, NULL);
}

static xmlNode *with(xmlNode *node, const char *attribute, const char *value)
{
	xmlSetProp(node, BAD_CAST attribute, BAD_CAST value);
	return node;
}

static xmlNode *add_property(xmlNode *list, const char *name, const char *value)
{
	return with(with(add(list, "property"), "name", name), "value", value);
}

/* ---- disks ---- */

static void add_disk(xmlNode *list, const struct disk_status *disk)
{
	xmlNode *device = with(add(list, "device"), "name", disk->name), *properties;
	const struct disk_path *first = disk->paths.n ? disk->paths.v[0] : &no_disk_path;

	with(device, "ctd", first->has.path ? first->path : disk->path);
	FOR_ALL(path, disk->paths)
		with(add(device, "devicePath"), "nodeRef", path->node);
	properties = add(device, "propertyList");
	add_property(properties, "default_fencing", disk->default_fencing);
	with(add_property(properties, "type", disk->type), "readonly", "true");
	with(add_property(properties, "identity", disk->identity), "readonly", "true");
	with(add_property(properties, "size", disk->size), "readonly", "true");
	with(add_property(properties, "claimed", disk->unclaimed ? "false" : "true"), "readonly", "true");
}

int xml_export_devices(const struct cmdline *line, xmlNode *root)
{
	_cleanup_(view_done) struct view view = { 0 };
	_cleanup_list_ struct disk_status_list disks = { 0 };
	xmlNode *list;
	int r = view_read(line, false, &view);

	if (r != EXIT_OK)
		return r;
	list = with(add(with(root, "name", view.status->cluster), "deviceList"), "readonly", "true");
	disks = disks_pick(line, &view, &r);
	FOR_ALL(disk, disks)
		add_disk(list, disk);
	return r;
}

/* ---- device groups ---- */

static void add_items(xmlNode *list, const char *element, const char *attribute, const char *text)
{
	_cleanup_(strlist_done) struct strlist items = { 0 };

	strlist_split(&items, text, ",");
	FOR_ALL(item, items)
		with(add(list, element), attribute, item);
}

static void add_group(xmlNode *list, const struct group_status *group)
{
	xmlNode *one = with(add(list, "devicegroup"), "name", group->name), *properties;
	const char *after = device_group_property(group, "Takeover_after");

	with(one, "type", device_group_property(group, "Kind"));
	add_items(add(one, "memberDeviceList"), "memberDevice", "name",
		  device_group_property(group, "Devices"));
	add_items(add(one, "devicegroupNodeList"), "devicegroupNode", "nodeRef",
		  device_group_property(group, "Nodelist"));
	properties = add(one, "propertyList");
	add_property(properties, "preferenced", device_group_is_preferenced(group) ? "true" : "false");
	add_property(properties, "failback",
		     streq(device_group_property(group, "Failback"), "TRUE") ? "true" : "false");
	add_property(properties, "numsecondaries", device_group_property(group, "Numsecondaries"));
	if (*after && !strieq(after, "Auto"))
		add_property(properties, "takeover_after", after);
	if (automatic_group_is_name(group->name))
		with(add_property(properties, "autogen", "true"), "readonly", "true");
}

int xml_export_device_groups(const struct cmdline *line, xmlNode *root)
{
	_cleanup_(view_done) struct view view = { 0 };
	_cleanup_list_ struct group_status_list groups = { 0 };
	xmlNode *list;
	int r = view_read(line, false, &view);

	if (r != EXIT_OK)
		return r;
	automatic_groups_add(&view, &line->operands, false);
	list = add(with(root, "name", view.status->cluster), "devicegroupList");
	groups = VIEW_PICK(line, view.status->device_groups, "device group", &r);
	FOR_ALL(group, groups)
		add_group(list, group);
	return r;
}
