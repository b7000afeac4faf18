/* cluster grow, cluster trim: cfsd of this node takes the job to the server of the file system. */
#include <errno.h>
#include <poll.h>
#include <stdio.h>

#include "cmd/cluster/cluster.h"
#include "cmd/common/client.h"
#include "cmd/disks/device_groups.h"
#include "cmd/disks/disks.h"
#include "cmd/groups/filesystem.h"
#include "storage/cfs/ask.h"

/* A node that sees less of a disk than the file system has cannot mount it.  NULL: all see the same. */
static char *compare_sizes(const struct disk_status *disk)
{
	const struct disk_path *least = NULL, *most = NULL;

	FOR_ALL(path, disk->paths) {
		if (!path->has.size)
			continue;
		least = least && least->size <= path->size ? least : path;
		most = most && most->size >= path->size ? most : path;
	}
	if (!least || least->size == most->size)
		return NULL;
	return xasprintf(
		"%s has %lld MiB on %s, but %lld MiB on %s, which could not take over: let that node "
		"read the size of %s again; see cluster(1m)",
		disk->name, (long long)most->size >> 20, most->node, (long long)least->size >> 20,
		least->node, least->path);
}

static char *check_disks(const struct objects *objects, const struct resource_config *rs)
{
	const struct disk_status *own =
		disk_find(&objects->status->disks, resource_prop(rs, "Device")->value);
	const struct group_status *group =
		FIND(objects->status->device_groups, name, resource_prop(rs, "GlobalDevicePaths")->value);
	char *why = NULL;

	if (own)
		return compare_sizes(own);
	FOR_ALL(disk, objects->status->disks)
		if (!why && group && device_group_has(group, disk->name))
			why = compare_sizes(disk);
	return why;
}

/* NULL: it has a server that can do a job. */
static char *check_server(const struct objects *objects, const struct resource_config *rs, const char *group)
{
	const char *fstype = resource_prop(rs, "FilesystemType")->value;

	if (streq(fstype, GLOBAL_DEVICE_TYPE))
		return xstrdup("it is a global device, not a file system");
	if (!cfs_needs_server(fstype))
		return xasprintf(
			"the cluster grows and trims only ext4, xfs and btrfs; use the tools of its type, %s",
			fstype);
	FOR_ALL(on, resource_status(objects, rs->name)->nodes)
		if (text_after(on->state, "ONLINE"))
			return NULL;
	return xasprintf("it is not online: run clresourcegroup online -e %s", group);
}

static int ask_server(const struct cmdline *line, const char *name, const char *job, const char *path,
		      const char *what)
{
	_cleanup_shape_ const struct hub_answer *answer = NULL;
	struct err err = { 0 };
	int fd = cfs_ask(name, job, &err);

	if (fd == -EACCES)
		return command_failed(line, EXIT_PERMISSION, what, "only root may do that");
	if (fd < 0)
		return command_failed(line, EXIT_NO_DAEMON, what, err.text);
	if (poll(&(struct pollfd){ .fd = fd, .events = POLLIN }, 1, client_time_left(line)) == 0) {
		closep(&fd);
		return command_failed(line, EXIT_DEADLINE, what,
				      "the deadline has passed; the primary continues, and logs the result");
	}
	if (cfs_answer(fd, &answer, &err) < 0)
		return command_failed(line, EXIT_STATE, what, err.text);
	(void)printf("%s %s.\n", path, answer->text);
	return EXIT_OK;
}

static int run(const struct cmdline *line, const char *job)
{
	_cleanup_free_ char *path = filesystem_path(line->operands.v[0]), *why = NULL;
	_cleanup_free_ char *what = xasprintf("%s %s", job, path);
	_cleanup_(objects_done) struct objects objects = { 0 };
	const struct resource_config *rs;
	const struct group_config *group;
	int r = objects_read(line, &objects);

	if (r != EXIT_OK)
		return r;
	rs = filesystem_find(&objects, path, &group);
	if (!rs)
		return command_failed(
			line, EXIT_NO_OBJECT, what,
			"it is not the mount point of a cluster file system; findmnt -t fuse.cfs "
			"lists them");
	why = check_server(&objects, rs, group->name);
	if (!why && streq(job, "grow"))
		why = check_disks(&objects, rs);
	return why ? command_failed(line, EXIT_STATE, what, why)
		   : ask_server(line, rs->name, job, path, what);
}

int cluster_grow(const struct cmdline *line)
{
	return run(line, "grow");
}

int cluster_trim(const struct cmdline *line)
{
	return run(line, "trim");
}
