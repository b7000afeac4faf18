/* Finds or makes the file system for "cluster service add --data". */
#include <errno.h>

#include "base/file.h"
#include "base/program.h"
#include "base/type_name.h"
#include "cmd/disks/device_groups.h"
#include "cmd/groups/filesystem.h"
#include "cmd/groups/steps.h"
#include "cmd/services/service.h"
#include "storage/mount/table.h"

#define TABLE_BYTES_MAX (16u << 20)

void service_data_done(struct service_data *data)
{
	free(data->directory);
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

bool service_data_find(const struct objects *objects, const char *directory, struct service_data *ret)
{
	const struct group_status *group = device_group_at(objects, directory);

	ret->directory = xstrdup(directory);
	if (mount_point_check(ret->directory, NULL) < 0)
		return false;
	ret->point = cluster_filesystem_of(objects, directory);
	if (ret->point)
		return true;
	ret->point = xstrdup(directory);
	if (!group)
		return is_in_fstab(directory);
	ret->nodes = xstrdup(device_group_property(group, "Nodelist"));
	ret->device_group = xstrdup(group->name);
	return true;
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
			     "%s needs a disk; add --disk with an empty shared disk (%s%s), or with an empty "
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
	why = xasprintf(
		"the unit runs, so its files cannot be copied; run systemctl disable --now %s on each node",
		unit);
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

	*ret = (struct service_data){ 0 };
	if (!cmdline_has(line, OPT_DATA))
		return cmdline_has(line, OPT_DISK) ? command_usage(line, "--disk needs --data") : EXIT_OK;
	ret->directory = xstrdup(cmdline_get(line, OPT_DATA));
	if (mount_point_check(ret->directory, NULL) < 0)
		return command_usage(line, "--data takes the full path of a directory, such as /var/lib/app");
	shared = cluster_filesystem_of(objects, ret->directory);
	ret->point = xstrdup(shared ?: ret->directory);
	if (shared)
		return cmdline_has(line, OPT_DISK)
			       ? command_usage(line,
					       "%s is on a cluster file system already; leave out --disk",
					       ret->directory)
			       : EXIT_OK;
	if (cmdline_has(line, 'S'))
		return command_usage(line, "the data of a scalable service must be on a cluster file system; "
					   "make one with cluster mount");
	if (cmdline_has(line, OPT_DISK) && plan_disks(line, objects, ret) != EXIT_OK)
		return EXIT_USAGE;
	group = device_group_at(objects, ret->directory);
	if (group)
		return use_device_group(line, group, what, ret);
	if (!ret->disks)
		return is_in_fstab(ret->directory) ? EXIT_OK : ask_for_disk(line, objects, ret->directory);
	ret->device_group = xasprintf("%s-data", line->operands.v[0]);
	return check_unit_stopped(line, what) ?: service_check_before_copy(line, what, ret->directory);
}

int step_device_group(const struct cmdline *line, const struct service_data *data)
{
	struct strlist words = { 0 };

	step_words(&words, strchr(data->disks, ':') ? "cldevicegroup create -t drbd -n"
						    : "cldevicegroup create -t rawdisk -n");
	strlist_add(&words, cmdline_get(line, 'n') ?: data->nodes);
	strlist_add(&words, "-d");
	strlist_add(&words, data->disks);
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
	struct service_facts facts = { .mount_point = data->point, .device_group = data->device_group };
	struct service_plan plan = { 0 };

	service_plan_storage(resource, &facts, group, &plan);
	return step_plan(line, objects, &plan);
}

void service_data_tell_kept(const struct cmdline *line, const struct objects *objects, const char *group)
{
	FOR_ALL(resource, group_config(objects, group)->resources) {
		const struct property *points = resource_prop(resource, "FilesystemMountPoints");
		const struct group_status *disks =
			*points->value ? device_group_at(objects, points->value) : NULL;

		if (disks)
			command_note(line,
				     "The files of %s stay in the device group %s.  To free its disks: "
				     "cldevicegroup delete %s",
				     points->value, disks->name, disks->name);
	}
}
