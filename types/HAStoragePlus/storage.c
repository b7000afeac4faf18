#include "HAStoragePlus/storage.h"

#include <errno.h>
#include <stdio.h>

#include "base/disk_names.h"
#include "base/file.h"
#include "base/paths.h"
#include "api/lib/ask.h"
#include "storage/mount/directories.h"

#define TABLE_BYTES_MAX (16u << 20)

static const char *const tables[] = { "/etc/fstab", "/etc/vfstab" };

void storage_done(struct storage *storage)
{
	mount_table_done(&storage->files);
	strlist_done(&storage->shared);
	strlist_done(&storage->devices);
	free(storage->check);
	storage->check = NULL;
}

int storage_check_line(const struct mount_line *line, const char *file, struct err *err)
{
	if (mount_line_is_global(line))
		return err_set(err, -ENOENT, "%s is global in %s, but the cluster has not mounted it: see mount.cfs(1m)", line->point, file);
	if (streq(line->type, "swap") || streq(line->type, "zfs"))
		return err_set(err, -EINVAL, "%s has the type %s in %s, which cannot be mounted here", line->point, line->type, file);
	if (line->at_boot)
		return err_set(err, -EINVAL, "%s must not be mounted when a node boots: %s in %s", line->point,
			       streq(file, "/etc/vfstab") ? "set the sixth column of its line to no" : "add the option noauto to its line", file);
	return 0;
}

enum storage_action storage_decide(int result, bool reboot, int64_t restarts, int64_t retry_count)
{
	if (result == 0)
		return STORAGE_NOTHING;
	if (result == STORAGE_NOT_MOUNTED || result == EROFS)
		return restarts < retry_count ? STORAGE_RESTART : STORAGE_FAILOVER;
	return reboot ? STORAGE_REBOOT : STORAGE_FAILOVER;
}

/* -ENOENT: the node has no such file, or the file has no such line. */
static int find_in_file(const char *path, const char *point, struct mount_line *ret, struct err *err)
{
	_cleanup_free_ char *text = NULL;
	int r = file_read_text(path, TABLE_BYTES_MAX, &text, err);

	if (r == -EINVAL)       /* such as a link to /dev/null */
		return -ENOENT;
	return r < 0 ? r : mount_table_find(text, path, point, ret, err);
}

/* A file system that one node mounts is on the node that has the disk, so it needs no server in between. */
static void use_direct_path(struct mount_line *line)
{
	_cleanup_free_ char *global = disk_name_is_global(line->device) ? line->device : NULL;

	if (global)
		line->device = xasprintf(PATH_DID "/dsk/%s", disk_name_in(global));
}

int storage_line(const char *point, struct mount_line *ret, const char **ret_file, struct err *err)
{
	int found = -ENOENT;

	for (size_t i = 0; i < ARRAY_SIZE(tables); i++) {
		_cleanup_(mount_line_done) struct mount_line line = { 0 };
		int r = find_in_file(tables[i], point, &line, err);

		if (r == -ENOENT)
			continue;
		if (r < 0)
			return r;
		if (found == 0)
			return err_set(err, -EEXIST, "%s and %s both have a line for %s: remove one of them", tables[0], tables[1], point);
		found = 0;
		*ret_file = tables[i];
		use_direct_path(&line);
		*ret = line;
		line = (struct mount_line) { 0 };
	}
	return found < 0 ? err_set(err, found, "%s has no line for %s on this node; all nodes of the group need the same one", tables[0], point) : 0;
}

static bool is_shared(const struct get_cluster_reply *cluster, const char *point) { return cluster && FIND(cluster->filesystems, path, point); }

bool storage_is_shared(const char *point)
{
	_cleanup_shape_ const struct get_cluster_reply *cluster = NULL;

	return ASK_READ("GetCluster", NULL, get_cluster_reply, &cluster, NULL) == SCHA_ERR_NOERR && is_shared(cluster, point);
}

static int add_point(struct storage *storage, const struct get_cluster_reply *cluster, const char *top, char *point, struct err *err)
{
	struct mount_line *line = &storage->files.v[storage->files.n];
	const char *file;
	int r;

	if (strchr(point, ':'))
		return err_set(err, -EINVAL, "\"%s\" names two paths: give the one on the machine, and share its parent with containers", point);
	r = mount_point_check(point, err);
	for (size_t i = 0; i < storage->files.n && r == 0; i++)
		if (streq(storage->files.v[i].point, point))
			r = err_set(err, -EINVAL, "%s is in the list twice", point);
	if (r == 0 && is_shared(cluster, point)) {
		strlist_add(&storage->shared, point);
		return 0;
	}
	if (r == 0 && storage->files.n == MOUNTS_MAX)
		r = err_set(err, -EINVAL, "more than %d file systems", MOUNTS_MAX);
	if (r == 0)
		r = storage_line(point, line, &file, err);
	if (r == -ENOENT && *top && !streq(top, point)) {
		storage->files.v[storage->files.n++] = directory_line(top, point);
		return 0;
	}
	if (r < 0)
		return r;
	storage->files.n++;
	return storage_check_line(line, file, err);
}

/* A shared disk is there when cfsd has mounted its files. */
static void add_global_device(struct storage *storage, const struct get_cluster_reply *cluster, const char *path)
{
	_cleanup_free_ char *point = disk_name_is_global(path) ? disk_name_mount_point(disk_name_in(path)) : NULL;

	if (point && is_shared(cluster, point))
		strlist_add(&storage->shared, point);
}

int storage_read(const struct method *m, struct storage *ret, struct err *err)
{
	_cleanup_(strlist_done) struct strlist points = { 0 };
	const char *check = method_str(m, "FilesystemCheckCommand", ""), *top = method_str(m, "Directories_on", "");
	_cleanup_shape_ const struct get_cluster_reply *cluster = NULL;
	int r = 0;

	*ret = (struct storage) { .check = *check ? xstrdup(check) : NULL };
	method_list(m, "GlobalDevicePaths", &ret->devices);
	method_list(m, "FilesystemMountPoints", &points);
	if (*top && !strlist_has(&points, top))
		return err_set(err, -EINVAL, "Directories_on must be one of FilesystemMountPoints");
	if ((points.n || ret->devices.n) && ASK_READ("GetCluster", NULL, get_cluster_reply, &cluster, err) != SCHA_ERR_NOERR)
		r = -EIO;
	for (size_t i = 0; i < ret->devices.n; i++)
		add_global_device(ret, cluster, ret->devices.v[i]);
	for (size_t i = 0; i < points.n && r == 0; i++)
		r = add_point(ret, cluster, top, points.v[i], err);
	if (r == 0)
		r = mount_table_sort(&ret->files, err);
	return r < 0 ? err_prefix(err, r, "FilesystemMountPoints") : 0;
}
