/* cluster mount, cluster umount: a file system that all members see at the same path. */
#include <poll.h>
#include <stdio.h>

#include "base/disk_names.h"
#include "base/shapes/operations.h"
#include "storage/cfs/ask.h"
#include "storage/cfs/options.h"
#include "storage/cfs/solaris.h"
#include "cmd/cluster/cluster.h"
#include "cmd/disks/device_groups.h"
#include "cmd/disks/disks.h"
#include "cmd/common/client.h"
#include "cmd/common/objects.h"
#include "cmd/groups/filesystem.h"
#include "cmd/groups/steps.h"
#include "storage/mount/filesystem.h"

#define TYPE "DCS.filesystem"
#define MEMBERS_WAIT_MS 170000          /* longer than one attempt of cfs_native */
#define HERE_WAIT_MS    30000
#define MEMBERS_LOOK_MS 100

struct filesystem {
	const char *path;
	char *name, *group;             /* "global-web", "global-web-rg" */
	char *device;                   /* "/dev/did/dsk/d4" */
	char *options;                  /* NULL or "": none */
	char *disks;                    /* the device group; NULL: the members mount it without one */
	char *nodes;                    /* "n1,n2": those of the device group; NULL: all */
	const char *disk;               /* "d4": it needs a new device group; NULL: there is one */
	bool is_device;                 /* the disk itself is shared */
	bool is_cdrom;                  /* it has a server, but no device group */
};

static void filesystem_done(struct filesystem *fs)
{
	free(fs->name);
	free(fs->group);
	free(fs->device);
	free(fs->options);
	free(fs->disks);
	free(fs->nodes);
}

/* "/global/web" -> "global-web" */
static char *name_of(const char *path)
{
	char *name = xstrdup(path[0] == '/' ? path + 1 : path);

	for (char *s = name; *s; s++)
		if (*s == '/')
			*s = '-';
	return name;
}

char *filesystem_group_name(const char *path)
{
	_cleanup_free_ char *name = name_of(path);

	return xasprintf("%s-rg", name);
}

/* ---- the device ---- */

/* /dev/GROUP/VOLUME, /dev/md/GROUP, /dev/drbd/by-res/GROUP/0 -> GROUP */
static char *volume_group(const char *device)
{
	static const char *const dirs[] = { "/dev/md/", "/dev/drbd/by-res/" };
	const char *slash = strncmp(device, "/dev/", 5) == 0 ? strchr(device + 5, '/') : NULL;

	for (size_t i = 0; i < ARRAY_SIZE(dirs); i++)
		if (strncmp(device, dirs[i], strlen(dirs[i])) == 0)
			return xstrndup(device + strlen(dirs[i]), strcspn(device + strlen(dirs[i]), "/"));
	return slash ? xstrndup(device + 5, (size_t)(slash - device - 5)) : NULL;
}

static char *nodes_with(const struct disk_status *disk)
{
	_cleanup_(strlist_done) struct strlist nodes = { 0 };

	FOR_ALL(path, disk->paths)
		strlist_add(&nodes, path->node);
	return strlist_join(&nodes, ",");
}

/* "d4" -> "/dev/did/dsk/d4", "/dev/did/rdsk/d4s2" -> "/dev/did/dsk/d4s2"; what is no disk stays as it is.  Caller frees. */
static char *device_path(const struct objects *objects, const char *given)
{
	const char *name;

	return disk_find_part(&objects->status->disks, given, &name) ? xasprintf("/dev/did/dsk/%s", name) : xstrdup(given);
}

/* Fills device, disks, nodes and disk. */
static int find_device(const struct cmdline *line, const struct objects *objects, const char *given, const char *what, struct filesystem *fs)
{
	const struct group_status_list *groups = &objects->status->device_groups;
	const char *part = NULL;
	const struct disk_status *disk = disk_find_part(&objects->status->disks, given, &part);
	_cleanup_free_ char *volumes = disk ? NULL : volume_group(given);
	const char *wanted = cmdline_has(line, 'g') ? cmdline_get(line, 'g') : volumes;
	const struct group_status *group = wanted ? FIND(*groups, name, wanted) : disk ? device_group_with_disk(groups, disk->name) : NULL;

	if (!group && (wanted || !disk)) {
		_cleanup_free_ char *why = wanted ? xasprintf("there is no device group %s; cldevicegroup create makes one", wanted)
						  : xasprintf("%s is no disk of this cluster; cldevice list shows them", given);

		return command_failed(line, EXIT_NO_OBJECT, what, why);
	}
	if (disk && !fs->is_device && streq(part, disk->name) && !streq(disk->fencing, "scsi3") &&
	    FIND(objects->status->quorum.devices, name, disk->name))
		return command_failed(line, EXIT_STATE, what, "a file system on the whole of a quorum disk that is not fenced is not built yet, "
				      "because it would overwrite the keys; use another disk, or a partition");
	fs->device = device_path(objects, given);
	fs->disk = group ? NULL : disk->name;
	fs->disks = group ? xstrdup(group->name) : xasprintf("disk-%s", fs->disk);
	fs->nodes = group ? xstrdup(device_group_property(group, "Nodelist")) : nodes_with(disk);
	return EXIT_OK;
}

/* ---- steps ---- */

static int make_device_group(const struct cmdline *line, const struct filesystem *fs)
{
	struct strlist words = { 0 };

	step_words(&words, "cldevicegroup create -t rawdisk -n");
	strlist_add(&words, fs->nodes);
	strlist_add(&words, "-d");
	strlist_add(&words, fs->disk);
	strlist_add(&words, fs->disks);
	return step_run(line, &words);
}

static int make_group(const struct cmdline *line, const struct filesystem *fs)
{
	struct strlist words = { 0 };

	step_words(&words, fs->nodes ? "clresourcegroup create -n" : "clresourcegroup create");
	if (fs->nodes)
		strlist_add(&words, fs->nodes);
	strlist_add(&words, fs->group);
	return step_run(line, &words);
}

static int make_resource(const struct cmdline *line, const struct filesystem *fs)
{
	struct strlist words = { 0 };

	step_words(&words, "clresource create -g");
	strlist_add(&words, fs->group);
	step_words(&words, "-t " TYPE);
	step_property(&words, "MountPoint", fs->path);
	step_property(&words, "Device", fs->device);
	if (fs->disks)
		step_property(&words, "GlobalDevicePaths", fs->disks);
	if (cmdline_has(line, 't'))
		step_property(&words, "FilesystemType", cmdline_get(line, 't'));
	if (fs->options && *fs->options)
		step_property(&words, "MountOptions", fs->options);
	if (fs->is_device) {
		step_property(&words, "FilesystemType", GLOBAL_DEVICE_TYPE);
		step_property(&words, "MountOptions", fs->is_cdrom ? GLOBAL_CDROM_OPTIONS : GLOBAL_DEVICE_OPTIONS);
	}
	strlist_add(&words, fs->name);
	return step_run(line, &words);
}

/* The first member on which the resource has this status (`is`), or another one; NULL: none. */
static const struct resource_on_node *find_member(const struct objects *objects, const char *resource, const char *status, bool is)
{
	FOR_ALL(on, resource_status(objects, resource)->nodes)
		if ((FIND(objects->status->nodes, name, on->node) ?: &no_node_status)->member && streq(on->status, status) == is)
			return on;
	return NULL;
}

/* The members mount a file system without a server as soon as its group is managed.  Each reports the result as the status of the resource. */
static int wait_for_members(const struct cmdline *line, const struct filesystem *fs)
{
	for (int waited_ms = 0; ; waited_ms += MEMBERS_LOOK_MS) {
		_cleanup_(objects_done) struct objects now = { 0 };
		const struct resource_on_node *failed, *late;
		int r = objects_read(line, &now);

		if (r != EXIT_OK)
			return r;
		failed = find_member(&now, fs->name, "FAULTED", true);
		late = find_member(&now, fs->name, "OK", false);
		if (!late)
			return EXIT_OK;
		if (failed || waited_ms >= MEMBERS_WAIT_MS) {
			_cleanup_free_ char *what = xasprintf("mount %s on %s", fs->path, (failed ?: late)->node);

			return command_failed(line, EXIT_STATE, what, failed ? failed->message : "mount does not end");
		}
		(void)poll(NULL, 0, MEMBERS_LOOK_MS);
	}
}

/* The members mount a file system a moment after its server has opened.  The next command of a script must not write below the mount. */
static int wait_for_this_node(const struct cmdline *line, const struct filesystem *fs)
{
	for (int waited_ms = 0; waited_ms < HERE_WAIT_MS; waited_ms += MEMBERS_LOOK_MS) {
		_cleanup_free_ char *real = realpath(fs->path, NULL);

		if (real && fs_is_mounted(real))
			return EXIT_OK;
		(void)poll(NULL, 0, MEMBERS_LOOK_MS);
	}
	return command_failed(line, EXIT_STATE, "mount it on this node", "cfsd has written the reason to the system log");
}

static bool has_device_group(const struct objects *objects, const char *name) { return FIND(objects->status->device_groups, name, name); }

/* A failed "cldevicegroup create" leaves its group if no node could take the disk, so this looks at what exists now. */
static void undo(const struct cmdline *line, const struct objects *before, const struct filesystem *fs)
{
	_cleanup_(objects_done) struct objects now = { 0 };
	int code = objects_read(line, &now);

	(void)printf("This step failed, so the earlier ones are undone:\n");
	if (code == EXIT_OK) {
		steps_collect_deletion(line, &now, (const char *[]) { group_config(&now, fs->group)->name, NULL });
		if (fs->disk && !has_device_group(before, fs->disks) && has_device_group(&now, fs->disks)) {
			step_print(line, "cldevicegroup delete", fs->disks);
			requests_add(&line->batch->steps, ju_pack("{ss,ss}", "op", "group_remove", "rg", fs->disks), "delete device group %s",
				     fs->disks);
		}
		code = change_submit_batch(line);
	}
	(void)puts(code ? "Not all steps could be undone.  Remove the cause, then repeat the delete commands that failed."
			: "The new groups were removed again.  Remove the cause, then repeat the command that you typed.");
}

/* Two partitions of a disk need the same one. */
static bool batch_makes_group(const struct batch *batch, const char *name)
{
	for (size_t i = 0; i < batch->steps.n; i++) {
		_cleanup_shape_ const struct change_step *step = change_step_read(batch->steps.v[i].body);

		if (streq(step->op, "group_add") && streq(step->rg, name))
			return true;
	}
	return false;
}

static int run_steps(const struct cmdline *line, const struct objects *objects, const struct filesystem *fs, bool has_server)
{
	bool needs_disks = fs->disk && !batch_makes_group(line->batch, fs->disks);
	int code = make_group(line, fs) ?: (needs_disks ? make_device_group(line, fs) : 0);

	code = code ?: step_register(line, objects, TYPE) ?: make_resource(line, fs);
	if (code == 0)
		(has_server ? step_online : step_manage)(line, fs->group);
	return code;
}

/* One change.  A file system without a server is only managed by it, and starts when the members have mounted it. */
static int configure(const struct cmdline *line, const struct objects *objects, const struct filesystem *fs, bool has_server)
{
	bool only_prints = cmdline_has(line, OPT_SHOW_ONLY);
	int code;

	if (!only_prints)
		steps_begin(line);
	code = run_steps(line, objects, fs, has_server);
	return only_prints ? step_exit(code) : steps_end(line, code);
}

/* If the file system does not start, it is removed again.  Types stay registered. */
static int add(const struct cmdline *line, const struct objects *objects, const struct filesystem *fs)
{
	bool has_server = fs->disks || fs->is_cdrom, waits = !cmdline_has(line, OPT_SHOW_ONLY);
	int r;

	if (line->batch->is_open)       /* cluster mount --all collects the change */
		return step_exit(run_steps(line, objects, fs, has_server));
	client_finish_steps();
	r = configure(line, objects, fs, has_server);
	bool is_made = line->batch->changed;

	if (r == EXIT_OK && !has_server)
		r = (waits ? wait_for_members(line, fs) : EXIT_OK) ?: step_exit(step_on(line, "clresourcegroup online -eM", fs->group));
	if (r == EXIT_OK && waits)
		r = wait_for_this_node(line, fs);
	if (r != EXIT_OK && is_made)
		undo(line, objects, fs);
	return r;
}

const struct resource_config *filesystem_find(const struct objects *objects, const char *path, const struct group_config **ret_group)
{
	FOR_ALL(group, objects->config->groups)
		FOR_ALL(rs, group->resources) {
			*ret_group = group;
			if (streq(rs->type, TYPE) && streq(resource_prop(rs, "MountPoint")->value, path))
				return rs;
		}
	return NULL;
}

static bool shares_device_group(const struct objects *objects, const struct resource_config *own)
{
	_cleanup_list_ struct resource_config_list all = objects_resources(objects);

	FOR_ALL(rs, all)
		if (rs != own && streq(resource_prop(rs, "GlobalDevicePaths")->value, resource_prop(own, "GlobalDevicePaths")->value))
			return true;
	return false;
}

int filesystem_finish(const struct cmdline *line, const struct objects *before, const char *path, int code)
{
	_cleanup_(filesystem_done) struct filesystem fs = { .path = path, .group = filesystem_group_name(path) };
	_cleanup_(objects_done) struct objects now = { 0 };
	const struct group_config *group;
	const struct resource_config *rs;
	int r = code ?: wait_for_this_node(line, &fs);

	if (r == EXIT_OK || objects_read(line, &now) != EXIT_OK || !(rs = filesystem_find(&now, path, &group)))
		return r;
	fs.disks = xstrdup(resource_prop(rs, "GlobalDevicePaths")->value);
	fs.disk = shares_device_group(&now, rs) ? NULL : fs.disks;
	undo(line, before, &fs);
	return r;
}

char *filesystem_path(const char *given)
{
	char *path = xstrdup(given);

	for (size_t n = strlen(path); n > 1 && path[n - 1] == '/'; n--)
		path[n - 1] = '\0';
	return path;
}

static int mount_one(const struct cmdline *line)
{
	_cleanup_free_ char *path = filesystem_path(line->operands.v[1]), *what = xasprintf("mount %s", path);
	_cleanup_(filesystem_done) struct filesystem fs = { .path = path, .name = name_of(path) };
	_cleanup_(objects_done) struct objects objects = { 0 };
	struct err err = { 0 };
	const char *type = cmdline_has(line, 't') ? cmdline_get(line, 't') : "ext4";
	const struct group_config *group;
	int r;

	if (path[0] != '/' || !path[1])
		return command_usage(line, "the second operand is the full path of a directory, such as /global/web");
	if (cfs_check_type(type, &err) < 0)
		return command_usage(line, "%s", err.text);
	if (cmdline_has(line, 'o') && !cfs_needs_server(type))
		fs.options = xstrdup(cmdline_get(line, 'o'));
	else if (cmdline_has(line, 'o') && solaris_options(cmdline_get(line, 'o'), type, &fs.options, &err) < 0)
		return command_failed(line, EXIT_INVALID, what, err.text);
	fs.group = filesystem_group_name(path);
	r = objects_read(line, &objects);
	if (r == EXIT_OK && filesystem_find(&objects, path, &group))
		r = command_failed(line, EXIT_EXISTS, what, "the cluster mounts a file system there already");
	else if (r == EXIT_OK && FIND(objects.config->groups, name, fs.group))
		r = command_failed(line, EXIT_EXISTS, what, "there is a resource group with the name that it would get; choose another path");
	if (r == EXIT_OK && !cfs_needs_server(type))
		fs.device = device_path(&objects, line->operands.v[0]);
	else if (r == EXIT_OK)
		r = find_device(line, &objects, line->operands.v[0], what, &fs);
	return r == EXIT_OK ? add(line, &objects, &fs) : r;
}

int cluster_mount(const struct cmdline *given)
{
	struct cmdline line = *given;

	line.quiet |= given->batch->is_trial;
	return mount_one(&line);
}

int filesystem_add_disk(const struct cmdline *line, const struct objects *objects, const char *device, const char *what)
{
	const struct disk_status *disk = FIND(objects->status->disks, name, device);
	_cleanup_free_ char *name = disk ? xstrdup(device) : disk_name_shared(device), *path = disk_name_mount_point(name);
	_cleanup_(filesystem_done) struct filesystem fs = { .path = path, .name = xasprintf("global-%s", name), .is_device = true };
	int r = EXIT_OK;

	fs.is_cdrom = disk && streq(disk->type, "cdrom");
	if (fs.is_cdrom) {
		fs.device = device_path(objects, device);
		fs.nodes = nodes_with(disk);
	} else {
		r = find_device(line, objects, device, what, &fs);
	}
	fs.group = xasprintf("%s-rg", fs.name);
	return r == EXIT_OK ? add(line, objects, &fs) : r;
}

/* Appends the mount points of the global devices that the resource names. */
static void add_global_devices(const struct resource_config *rs, struct strlist *points)
{
	_cleanup_(strlist_done) struct strlist devices = { 0 };

	strlist_split(&devices, resource_prop(rs, "GlobalDevicePaths")->value, ",");
	strlist_split(&devices, resource_prop(rs, "ServicePaths")->value, ",");
	for (size_t i = 0; i < devices.n; i++)
		if (disk_name_is_global(devices.v[i]))
			strlist_take(points, disk_name_mount_point(disk_name_in(devices.v[i])));
}

/* A resource that needs the file system, such as one of SUNW.HAStoragePlus; NULL: none. */
static const char *user_of(const struct objects *objects, const char *path)
{
	_cleanup_list_ struct resource_config_list all = objects_resources(objects);

	FOR_ALL(rs, all) {
		_cleanup_(strlist_done) struct strlist points = { 0 };

		strlist_split(&points, resource_prop(rs, "FilesystemMountPoints")->value, ",");
		add_global_devices(rs, &points);
		if (strlist_has(&points, path))
			return rs->name;
	}
	return NULL;
}

int filesystem_remove(const struct cmdline *line, const struct objects *objects, const char *path, const char *what)
{
	_cleanup_free_ char *why = NULL;
	const struct group_config *group;
	const struct resource_config *rs = filesystem_find(objects, path, &group);
	const char *user = user_of(objects, path);

	if (!rs)
		return command_failed(line, EXIT_NO_OBJECT, what, "the cluster has not mounted a file system there");
	if (user)
		why = xasprintf("resource %s needs it; remove that first", user);
	else if (group->resources.n > 1)
		why = xasprintf("its group %s has other resources, too; remove only this one: clresource delete -F %s", group->name, rs->name);
	if (why)
		return command_failed(line, EXIT_STATE, what, why);
	return EXIT_NUMBER + step_on(line, "clresourcegroup delete -F", group->name);
}

int cluster_umount(const struct cmdline *line)
{
	_cleanup_free_ char *path = filesystem_path(line->operands.v[0]), *what = xasprintf("unmount %s", path);
	_cleanup_(objects_done) struct objects objects = { 0 };
	int r = objects_read(line, &objects);

	return r == EXIT_OK ? filesystem_remove(line, &objects, path, what) : r;
}
