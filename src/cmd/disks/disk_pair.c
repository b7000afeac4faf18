#include "cmd/disks/disk_pair.h"

#include <stdio.h>

#include "base/json.h"
#include "cmd/disks/device_groups.h"
#include "cmd/common/client.h"
#include "cmd/common/objects.h"
#include "cmd/groups/rtr_file.h"
#include "storage/mount/table.h"

#define STORAGE_TYPE "SUNW.HAStoragePlus"
#define FIRST_MINOR  100                /* lower numbers are for resources that an administrator sets up */

bool disk_pair_is(const char *kind, const char *devices) { return streq(kind, "drbd") && strchr(devices, ':'); }

/* ---- disks from free space ---- */

#define OWN_DISK     "/etc/drbd.d/%s.disk"      /* each node makes this link to its volume */
#define SIZE_MIN_MIB 32

bool disk_pair_has_size(const char *name, const char *devices)
{
	_cleanup_free_ char *end = xasprintf(":" OWN_DISK, name);

	return text_ends_with(devices, end);
}

int disk_pair_of_size(const struct cmdline *line, const char *name, const char *nodes, char **ret_devices)
{
	_cleanup_(strlist_done) struct strlist list = { 0 };

	strlist_split_list(&list, nodes ?: "");
	if (list.n != 2 || streq(list.v[0], list.v[1]))
		return command_usage(line, "--size mirrors the data on two nodes; name them with -n");
	*ret_devices = xasprintf("%s:" OWN_DISK ",%s:" OWN_DISK, list.v[0], name, list.v[1], name);
	return EXIT_OK;
}

int disk_size_read(const struct cmdline *line, const char *text, char **ret_mib)
{
	size_t digits = strspn(text, "0123456789");
	const char *unit = text + digits;
	int shift = strieq(unit, "M") ? 0 : strieq(unit, "G") ? 10 : strieq(unit, "T") ? 20 : -1;
	long long mib = digits <= 9 && shift >= 0 ? strtoll(text, NULL, 10) << shift : 0;

	if (mib < SIZE_MIN_MIB || mib > INT32_MAX)
		return command_usage(line, "--size takes a whole number with M, G or T, such as 20G; the least is %dM", SIZE_MIN_MIB);
	*ret_mib = xasprintf("%lld", mib);
	return EXIT_OK;
}

/* ---- the plan ---- */

static int plan_nodes(const struct cmdline *line, const struct view *view, const struct device_group_change *change, json_t *plan, const char *what)
{
	_cleanup_(strlist_done) struct strlist disks = { 0 }, nodes = { 0 }, order = { 0 };
	_cleanup_free_ char *list = NULL;

	strlist_split(&disks, change->Devices, ",");
	for (size_t i = 0; i < disks.n; i++)
		if (strstr(disks.v[i], ":/"))
			strlist_take(&nodes, xstrndup(disks.v[i], strcspn(disks.v[i], ":")));
	if (disks.n != 2 || nodes.n != 2 || streq(nodes.v[0], nodes.v[1]))
		return command_usage(line, "DRBD needs two disks in two nodes, such as -d node1:/dev/sdb,node2:/dev/sdb");
	for (size_t i = 0; i < nodes.n; i++) {
		const struct node_status *node = FIND(view->status->nodes, name, nodes.v[i]);
		_cleanup_free_ char *why = node ? xasprintf("%s is down, so its disk cannot be checked; boot it first", nodes.v[i]) :
						  xasprintf("there is no node %s; clnode list shows them", nodes.v[i]);

		if (!node || !streq(node->state, "UP"))
			return command_failed(line, node ? EXIT_STATE : EXIT_NO_OBJECT, what, why);
	}
	list = strlist_join(&nodes, ",");
	if (!change->has.Nodelist)
		ju_set_str(plan, "Nodelist", list);
	strlist_split(&order, change->has.Nodelist ? change->Nodelist : list, ",");
	if (order.n != 2 || !strlist_has(&order, nodes.v[0]) || !strlist_has(&order, nodes.v[1]))
		return command_usage(line, "-n must name the two nodes that have the disks; you can leave it out");
	return EXIT_OK;
}

/* The lowest number that no pair has; caller frees. */
static char *free_minor(const struct view *view)
{
	_cleanup_(strlist_done) struct strlist used = { 0 };

	FOR_ALL(group, view->status->device_groups)
		if (disk_pair_is(device_group_property(group, "Kind"), device_group_property(group, "Devices")))
			strlist_add(&used, device_group_property(group, "Minor"));
	for (int minor = FIRST_MINOR;; minor++) {
		_cleanup_free_ char *text = xasprintf("%d", minor);

		if (!strlist_has(&used, text))
			return TAKE_PTR(text);
	}
}

static int plan_mount(const struct cmdline *line, const struct view *view, const struct device_group_change *change, json_t *plan, const char *what)
{
	_cleanup_free_ char *point = xstrdup(change->MountPoint), *group = xasprintf("%s-rg", change->name), *rs = xasprintf("%s-fs", change->name);
	_cleanup_free_ char *why = xasprintf("there is a resource group %s already; choose another name", group);

	if (mount_point_check(point, NULL) < 0)
		return command_usage(line, "--mount takes the full path of a directory, such as /data");
	ju_set_str(plan, "MountPoint", point);
	if (FIND(view->config->groups, name, group))
		return command_failed(line, EXIT_EXISTS, what, why);
	FOR_ALL(other, view->config->groups)            /* the undo would remove it */
		if (FIND(other->resources, name, rs)) {
			_cleanup_free_ char *taken = xasprintf("resource %s exists already, in group %s; choose another name", rs, other->name);

			return command_failed(line, EXIT_NO_OBJECT, what, taken);
		}
	return EXIT_OK;
}

int disk_pair_plan(const struct cmdline *line, struct view *view, const struct device_group_change *change, json_t *plan, const char *what)
{
	_cleanup_free_ char *minor = NULL;
	int r = plan_nodes(line, view, change, plan, what);

	if (r == EXIT_OK)
		r = view_read_config(line, view);
	if (r != EXIT_OK)
		return r;
	minor = free_minor(view);
	ju_set_str(plan, "Minor", minor);
	ju_set_str(plan, "Format", "TRUE");
	return change->has.MountPoint && !change->has.Copy_from ? plan_mount(line, view, change, plan, what) : EXIT_OK;
}

/* The files are those of this node, if it gets the device group; else those of its first node. */
int disk_copy_plan(const struct cmdline *line, const struct view *view, const struct device_group_change *change, json_t *plan, const char *what)
{
	_cleanup_(strlist_done) struct strlist nodes = { 0 };
	_cleanup_free_ char *point = xstrdup(change->MountPoint);

	if (!disk_pair_is(change->Kind, change->Devices) && (!streq(change->Kind, "rawdisk") || strchr(change->Devices, ',')))
		return command_usage(line, "--data needs an empty disk: -t rawdisk -d d1, or -t drbd -d NODE:DISK,NODE:DISK");
	if (mount_point_check(point, NULL) < 0)
		return command_usage(line, "--data takes the full path of a directory, such as /var/lib/app");
	strlist_split(&nodes, ju_str(plan, "Nodelist", ""), ",");
	for (size_t i = 0; i < nodes.n; i++) {
		const struct node_status *node = FIND(view->status->nodes, name, nodes.v[i]);
		_cleanup_free_ char *why = xasprintf("%s is down, so its directory cannot be checked; boot it first", nodes.v[i]);

		if (node && !node->member)
			return command_failed(line, EXIT_STATE, what, why);
	}
	ju_set_str(plan, "MountPoint", point);
	ju_set_str(plan, "Copy_from", strlist_has(&nodes, view->status->self) ? view->status->self : nodes.v[0]);
	ju_set_str(plan, "Format", "TRUE");
	return EXIT_OK;
}

/* ---- the start ---- */

static json_t *group_request(const char *op, const char *group) { return ju_pack("{ss,ss}", "op", op, "rg", group); }

static bool only_formats(const struct device_group_change *change) { return !change->has.MountPoint || change->has.Copy_from; }

/* Init has written the line of /etc/fstab, which the resource needs.  The disks are formatted after its creation, so that they stay blank if the
 * cluster refuses it. */
static json_t *start_requests(const struct device_group_change *change)
{
	const char *name = change->name;
	_cleanup_free_ char *group = xasprintf("%s-rg", name);
	json_t *format = change->has.Copy_from ? ju_pack("{ss,ss,s[s]}", "op", "group_switch", "rg", name, "nodes", change->Copy_from) :
						 group_request("group_bring", name);
	json_t *end = ju_pack("{ss,so,s{ss}}", "op", "resource_change", "rs", json_sprintf("%s-devices", name), "ext", "Format", "FALSE");

	if (only_formats(change))
		return ju_pack("[o,o]", format, end);
	return ju_pack("[{ss,ss,s{ss}},{ss,so,ss,ss,s{ss,ss},sb},o,o,o]", "op", "group_add", "rg", group, "props", "Nodelist", change->Nodelist,
		       "op", "resource_add", "rs", json_sprintf("%s-fs", name), "rg", group, "type", STORAGE_TYPE, "ext", "FilesystemMountPoints",
		       change->MountPoint, "GlobalDevicePaths", name, "enabled", true, format, end, group_request("group_bring", group));
}

/* done: the number of start_requests() that have succeeded. */
static json_t *storage_removal(const struct device_group_change *change, size_t done)
{
	_cleanup_free_ char *group = xasprintf("%s-rg", change->name), *rs = xasprintf("%s-fs", change->name);
	json_t *list = json_array();

	if (!only_formats(change) && done > 1) {
		ju_push(list, ju_pack("{ss,s[s]}", "op", "resource_disable", "names", rs));
		ju_push(list, ju_pack("{ss,ss}", "op", "resource_remove", "rs", rs));
	}
	if (!only_formats(change) && done > 0)
		ju_push(list, group_request("group_remove", group));
	return list;
}

json_t *disk_pair_sequels(const struct device_group_change *change, size_t sent)
{
	json_t *rest = start_requests(change), *undo = storage_removal(change, json_array_size(rest));

	while (sent-- > 0)
		json_array_remove(rest, 0);
	ju_push(undo, ju_pack("{ss,s[{ss,so},o],sb}", "op", "config_change", "steps", "op", "resource_remove", "rs",
			      json_sprintf("%s-devices", change->name), group_request("group_remove", change->name), "stop", true));
	return ju_pack("[{ss,so,so}]", "key", change->name, "requests", rest, "undo", undo);
}

int disk_pair_register(const struct cmdline *line, const struct device_group_change *change)
{
	return only_formats(change) ? EXIT_OK : rtr_register_once(line, STORAGE_TYPE);
}

/* These requests leave the sequel alone, so the cluster still has the whole undo. */
static void remove_storage(const struct cmdline *line, const struct device_group_change *change, size_t done)
{
	_cleanup_json_ json_t *requests = storage_removal(change, done);

	for (size_t i = 0; i < json_array_size(requests); i++)
		(void)request_run(line, json_incref(json_array_get(requests, i)), "undo the creation");        /* it reports a failure */
}

int disk_pair_start(const struct cmdline *line, const struct device_group_change *change, const char *what)
{
	_cleanup_json_ json_t *requests = start_requests(change);
	_cleanup_free_ char *mount = xasprintf("mount %s", change->MountPoint);
	size_t count = json_array_size(requests);

	for (size_t i = 0; i < count; i++) {
		int r = request_run(line, with_sequels(json_incref(json_array_get(requests, i)), disk_pair_sequels(change, i + 1)), "%s",
				    i + 1 == count && !only_formats(change) ? mount : what);

		if (r != EXIT_OK) {
			remove_storage(line, change, i);
			return r;
		}
	}
	if (!only_formats(change))
		(void)printf("Resource %s-fs of group %s-rg has mounted %s.  Add the services that use it to this group.\n", change->name,
			     change->name, change->MountPoint);
	return EXIT_OK;
}
