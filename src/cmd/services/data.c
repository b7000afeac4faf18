/* Finds or makes the file system for "cluster service add --data". */
#include <errno.h>

#include "base/file.h"
#include "base/program.h"
#include "base/type_name.h"
#include "cmd/common/client.h"
#include "cmd/disks/device_groups.h"
#include "cmd/disks/disk_pair.h"
#include "cmd/groups/filesystem.h"
#include "cmd/groups/steps.h"
#include "cmd/services/service.h"
#include "storage/mount/table.h"

#define TABLE_BYTES_MAX (16u << 20)

void service_data_done(struct service_data *data)
{
	free(data->directory);
	free(data->all);
	strlist_done(&data->further);
	free(data->size_mib);
	free(data->point);
	free(data->device_group);
	free(data->nodes);
	free(data->disks);
}

/* ---- a file system that exists ---- */

static const struct group_status *device_group_at(const struct objects *objects, const char *point)
{
	FOR_ALL(group, objects->status->device_groups)
		if (streq(device_group_property(group, "MountPoint"), point))
			return group;
	return NULL;
}

/* The mount point of the cluster file system that has the directory; NULL: none.  Caller frees. */
static char *cluster_filesystem_of(const struct objects *objects, const char *directory)
{
	_cleanup_free_ char *path = xstrdup(directory);
	const struct group_config *group;

	for (; *path; *strrchr(path, '/') = '\0')
		if (filesystem_find(objects, path, &group))
			return TAKE_PTR(path);
	return NULL;
}

static bool is_in_fstab(const char *point)
{
	_cleanup_(mount_line_done) struct mount_line line = { 0 };
	_cleanup_free_ char *text = NULL;

	return file_read_text("/etc/fstab", TABLE_BYTES_MAX, &text, NULL) == 0 &&
	       mount_table_find(text, "/etc/fstab", point, &line, NULL) != -ENOENT;
}

/* Sets directory, further and all.  The top of a file system that exists comes first.  Takes the list. */
static void take_directories(const struct objects *objects, struct strlist *list, struct service_data *ret)
{
	size_t first = 0;

	for (size_t i = list->n; i-- > 0;)
		first = device_group_at(objects, list->v[i]) ? i : first;
	ret->directory = xstrdup(list->v[first]);
	for (size_t i = 0; i < list->n; i++)
		if (i != first)
			strlist_add(&ret->further, list->v[i]);
	ret->all = strlist_join(list, ",");
	strlist_done(list);
}

bool service_data_find(const struct objects *objects, const char *directories, struct service_data *ret)
{
	_cleanup_(strlist_done) struct strlist list = { 0 };
	const struct group_status *group;

	strlist_split(&list, directories, ",");
	FOR_ALL(directory, list)
		if (mount_point_check(directory, NULL) < 0)
			return false;
	if (!list.n)
		return false;
	take_directories(objects, &list, ret);
	group = device_group_at(objects, ret->directory);
	ret->point = ret->further.n ? NULL : cluster_filesystem_of(objects, ret->directory);
	if (ret->point)
		return true;
	ret->point = xstrdup(ret->all);
	if (!group)
		return !ret->further.n && is_in_fstab(ret->directory);
	ret->nodes = xstrdup(device_group_property(group, "Nodelist"));
	ret->device_group = xstrdup(group->name);
	return true;
}

/* Appends each directory of --data that the list does not have yet. */
static int read_directories(const struct cmdline *line, struct strlist *list)
{
	_cleanup_(strlist_done) struct strlist given = { 0 };

	FOR_ALL(value, line->values[OPT_DATA])
		strlist_split(&given, *value ? value : "-", ",");
	FOR_ALL(directory, given) {
		if (mount_point_check(directory, NULL) < 0)
			return command_usage(
				line, "--data takes the full path of a directory, such as /var/lib/app");
		if (strlist_has(list, directory))
			continue;
		FOR_ALL(other, *list)
			if (path_is_in(directory, other) || path_is_in(other, directory))
				return command_usage(line,
						     "%s and %s cannot both be data directories, because one "
						     "is inside the other",
						     other, directory);
		strlist_add(list, directory);
	}
	return list->n ? EXIT_OK : command_usage(line, "--data needs a directory");
}

static int check_further(const struct cmdline *line, const char *what, const struct service_data *data)
{
	int r = EXIT_OK;

	FOR_ALL(directory, data->further)
		r = r ?: service_check_before_copy(line, what, directory);
	return r;
}

static int ask_for_disk(const struct cmdline *line, const struct objects *objects, const char *directory)
{
	_cleanup_(strlist_done) struct strlist shared = { 0 };
	_cleanup_free_ char *names = NULL;

	FOR_ALL(disk, objects->status->disks)
		if (disk->paths.n > 1 && !device_group_with_disk(&objects->status->device_groups, disk->name))
			strlist_add(&shared, disk->name);
	names = strlist_join(&shared, ", ");
	return command_usage(line,
			     "%s needs a disk; add --size, such as --size 20G, to mirror it in free space of "
			     "two nodes.  Or add --disk with an empty shared disk (%s%s), or with an empty "
			     "disk in each of two nodes, such as node1:/dev/sdb,node2:/dev/sdb",
			     directory, shared.n ? "the cluster has " : "the cluster has none", names);
}

/* ---- a new one ---- */

/* "d1", for that or for a path of the disk on this node. */
static const struct disk_status *find_disk(const struct objects *objects, const char *given)
{
	_cleanup_free_ char *real = *given == '/' ? realpath(given, NULL) : NULL;

	FOR_ALL(disk, objects->status->disks) {
		const struct disk_path *own = FIND(disk->paths, node, objects->status->self);

		if (streq(disk->name, given) || (real && own && streq(own->path, real)))
			return disk;
	}
	return NULL;
}

/* Sets disks and nodes. */
static int plan_disks(const struct cmdline *line, const struct objects *objects, struct service_data *ret)
{
	_cleanup_(strlist_done) struct strlist given = { 0 }, nodes = { 0 };
	const struct disk_status *disk;

	if (cmdline_list(line, OPT_DISK, &given) < 0)
		return EXIT_USAGE;
	disk = given.n == 1 ? find_disk(objects, given.v[0]) : NULL;
	if (disk)
		FOR_ALL(path, disk->paths)
			strlist_add(&nodes, path->node);
	for (size_t i = 0; i < given.n && given.n == 2; i++)
		if (strstr(given.v[i], ":/"))
			strlist_take(&nodes, xstrndup(given.v[i], strcspn(given.v[i], ":")));
	if (nodes.n < 2)
		return command_usage(
			line, "--disk takes a disk that several nodes have (cldevice list -v shows them), "
			      "or one in each of two nodes, such as node1:/dev/sdb,node2:/dev/sdb");
	ret->disks = disk ? xstrdup(disk->name) : strlist_join(&given, ",");
	ret->nodes = strlist_join(&nodes, ",");
	return EXIT_OK;
}

/* Sets disks, nodes and the size.  Without -n, the nodes are those of the service, or else all. */
static int plan_size(const struct cmdline *line, const struct objects *objects, struct service_data *ret)
{
	const struct resource_config *service = resource_config(objects, line->operands.v[0]);
	_cleanup_(strlist_done) struct strlist nodes = { 0 };

	strlist_split_list(&nodes, cmdline_get(line, 'n')
					   ?: group_prop(group_config(objects, service->group), "Nodelist"));
	if (!nodes.n)
		FOR_ALL(node, objects->status->nodes)
			strlist_add(&nodes, node->name);
	ret->nodes = strlist_join(&nodes, ",");
	return disk_size_read(line, cmdline_get(line, OPT_SIZE), &ret->size_mib)
		       ?: disk_pair_of_size(line, ret->device_group, ret->nodes, &ret->disks);
}

/* A running unit may write during the copy, even if it has no file open now. */
static int check_unit_stopped(const struct cmdline *line, const char *what)
{
	_cleanup_free_ char *type = type_name_canonical(cmdline_get(line, 't') ?: ""), *why = NULL;
	const char *unit = type_name_after(type, VENDOR_SYSTEMD);
	int status = 1;

	if (!unit || access("/run/systemd/system", F_OK) < 0 ||
	    program_run_on((const char *[]){ "systemctl", "is-active", "--", unit, NULL }, -1, -1, -1,
			   &status, NULL) < 0 ||
	    status != 0)
		return EXIT_OK;
	/* "disable --now" does not stop a script of /etc/init.d. */
	why = xasprintf("the unit runs, so its files cannot be copied; run \"systemctl disable %s; systemctl "
			"stop %s\" on each node",
			unit, unit);
	return command_failed(line, EXIT_STATE, what, why);
}

/* A repeated command finds the device group of the first one. */
static int use_device_group(const struct cmdline *line, const struct group_status *group, const char *what,
			    struct service_data *ret)
{
	const char *disks = device_group_property(group, "Devices");
	_cleanup_free_ char *why = xasprintf("%s is on the device group %s (%s) already; leave out --disk",
					     ret->directory, group->name, disks);

	if (ret->disks && !streq(ret->disks, disks))
		return command_failed(line, EXIT_EXISTS, what, why);
	if (service_check_copy(line, what, ret->directory, group->name) != EXIT_OK)
		return EXIT_STATE;
	if (cmdline_has(line, OPT_SIZE))
		command_note(line, "It keeps its size; cluster service set --size changes that");
	command_note(line, "The service gets the files that the device group %s has", group->name);
	free(TAKE_PTR(ret->disks));
	free(ret->nodes);
	ret->nodes = xstrdup(device_group_property(group, "Nodelist"));
	ret->device_group = xstrdup(group->name);
	return EXIT_OK;
}

int service_data_plan(const struct cmdline *line, const struct objects *objects, struct service_data *ret)
{
	const char *verb = line->form->run == cluster_service_set ? "change" : "add";
	_cleanup_free_ char *what = xasprintf("%s service %s", verb, line->operands.v[0]), *shared = NULL;
	const struct group_status *group;
	_cleanup_(strlist_done) struct strlist list = { 0 };
	const char *maker = cmdline_has(line, OPT_DISK)	  ? "--disk"
			    : cmdline_has(line, OPT_SIZE) ? "--size"
							  : NULL;

	*ret = (struct service_data){ 0 };
	if (!cmdline_has(line, OPT_DATA))
		return maker ? command_usage(line, "%s needs --data", maker) : EXIT_OK;
	if (cmdline_has(line, OPT_DISK) && cmdline_has(line, OPT_SIZE))
		return command_usage(line, "give --disk or --size, not both");
	if (read_directories(line, &list) != EXIT_OK)
		return EXIT_USAGE;
	take_directories(objects, &list, ret);
	shared = cluster_filesystem_of(objects, ret->directory);
	ret->point = xstrdup(shared ?: ret->all);
	FOR_ALL(directory, ret->further)
		if (shared && !path_is_in(directory, shared))
			return command_usage(line,
					     "%s is on the cluster file system %s, so %s must be there, too",
					     ret->directory, shared, directory);
	if (shared)
		return maker ? command_usage(line, "%s is on a cluster file system already; leave out %s",
					     ret->directory, maker)
			     : EXIT_OK;
	if (cmdline_has(line, 'S'))
		return command_usage(line, "the data of a scalable service must be on a cluster file system; "
					   "make one with cluster mount");
	if (cmdline_has(line, OPT_DISK) && plan_disks(line, objects, ret) != EXIT_OK)
		return EXIT_USAGE;
	group = device_group_at(objects, ret->directory);
	if (group)
		return use_device_group(line, group, what, ret) ?: check_further(line, what, ret);
	FOR_ALL(directory, ret->further)
		if (!maker && !is_in_fstab(directory))
			return ask_for_disk(line, objects, directory);
	if (!maker)
		return is_in_fstab(ret->directory) ? EXIT_OK : ask_for_disk(line, objects, ret->directory);
	ret->device_group = xasprintf("%s-data", line->operands.v[0]);
	if (cmdline_has(line, OPT_SIZE) && plan_size(line, objects, ret) != EXIT_OK)
		return EXIT_USAGE;
	return check_unit_stopped(line, what) ?: service_check_before_copy(line, what, ret->directory) ?: check_further(line, what, ret);
}

int service_data_check_nodes(const struct cmdline *line, const struct objects *objects, const char *what,
			     const struct resource_config *storage)
{
	const struct group_status *group = FIND(objects->status->device_groups, name,
						resource_prop(storage, "GlobalDevicePaths")->value);
	_cleanup_(strlist_done) struct strlist nodes = { 0 };

	if (!group || !disk_pair_has_size(group->name, device_group_property(group, "Devices")))
		return EXIT_OK;
	strlist_split_list(&nodes, cmdline_get(line, 'n') ?: "");
	FOR_ALL(node, nodes)
		if (FIND(objects->status->nodes, name, node) && !FIND(group->nodes, node, node)) {
			_cleanup_free_ char *why =
				xasprintf("%s has no copy of its data; name only nodes of %s", node,
					  device_group_property(group, "Nodelist"));

			return command_failed(line, EXIT_STATE, what, why);
		}
	return EXIT_OK;
}

int service_data_plan_more(const struct cmdline *line, const struct objects *objects,
			   const struct resource_config *storage, struct service_data *ret)
{
	_cleanup_free_ char *what = xasprintf("change service %s", line->operands.v[0]);
	_cleanup_(strlist_done) struct strlist list = { 0 };
	const struct group_status *group = NULL;
	size_t known;

	strlist_split(&list, resource_prop(storage, "FilesystemMountPoints")->value, ",");
	FOR_ALL(point, list)
		group = group ?: device_group_at(objects, point);
	if (!group)
		return command_failed(line, EXIT_STATE, what,
				      "its file system was not made by --disk or --size; add a mount point "
				      "to FilesystemMountPoints with clresource set");
	if (cmdline_has(line, OPT_SIZE) &&
	    !disk_pair_has_size(group->name, device_group_property(group, "Devices")))
		return command_failed(line, EXIT_STATE, what, "its data have a whole disk; leave out --size");
	known = list.n;
	if ((cmdline_has(line, OPT_SIZE) &&
	     disk_size_read(line, cmdline_get(line, OPT_SIZE), &ret->size_mib)) ||
	    read_directories(line, &list))
		return EXIT_USAGE;
	for (size_t i = known; i < list.n; i++)
		strlist_add(&ret->further, list.v[i]);
	ret->directory = xstrdup(device_group_property(group, "MountPoint"));
	ret->point = strlist_join(&list, ",");
	ret->nodes = xstrdup(device_group_property(group, "Nodelist"));
	ret->device_group = xstrdup(group->name);
	return check_further(line, what, ret);
}

int step_device_group(const struct cmdline *line, const struct service_data *data)
{
	struct strlist words = { 0 };

	step_words(&words, strchr(data->disks, ':') ? "cldevicegroup create -t drbd -n"
						    : "cldevicegroup create -t rawdisk -n");
	strlist_add(&words, cmdline_get(line, 'n') ?: data->nodes);
	strlist_add(&words, data->size_mib ? "--size" : "-d");
	strlist_add(&words, data->size_mib ? cmdline_get(line, OPT_SIZE) : data->disks);
	strlist_add(&words, "--data");
	strlist_add(&words, data->directory);
	if (cmdline_has(line, OPT_USER)) {
		strlist_add(&words, "--owner");
		strlist_add(&words, cmdline_get(line, OPT_USER));
	}
	strlist_add(&words, data->device_group);
	return step_run(line, &words);
}

int step_storage(const struct cmdline *line, const struct objects *objects, const struct service_data *data,
		 const char *group, const char *resource)
{
	struct service_facts facts = { .mount_point = data->point,
				       .device_group = data->device_group,
				       .directories_on = data->device_group && data->further.n
								 ? data->directory
								 : NULL };
	struct service_plan plan = { 0 };

	service_plan_storage(resource, &facts, group, &plan);
	return step_plan(line, objects, &plan);
}

void service_data_tell_kept(const struct cmdline *line, const struct objects *objects, const char *group)
{
	const struct group_binding *bound = &group_status(objects, group)->bound;

	if (bound->json)
		command_note(line,
			     "Its data stay in %s on %s.  To use them again, add the service with -n %s",
			     bound->places, bound->node, bound->node);
	FOR_ALL(resource, group_config(objects, group)->resources) {
		const struct property *points = resource_prop(resource, "FilesystemMountPoints");
		const char *top = *resource_prop(resource, "Directories_on")->value
					  ? resource_prop(resource, "Directories_on")->value
					  : points->value;
		const struct group_status *disks = *top ? device_group_at(objects, top) : NULL;

		if (disks)
			command_note(line,
				     "The files of %s stay in the device group %s.  To free its disks: "
				     "cldevicegroup delete %s",
				     points->value, disks->name, disks->name);
	}
}
