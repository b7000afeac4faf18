#include "HAStoragePlus/claims.h"

#include <errno.h>
#include <sys/stat.h>

#include "HAStoragePlus/devices.h"
#include "HAStoragePlus/storage.h"
#include "base/dependency.h"
#include "base/disk_names.h"
#include "base/paths.h"
#include "api/hads/hads.h"
#include "api/lib/ask.h"
#include "storage/mount/directories.h"
#include "storage/mount/disk.h"

const char *const claims_orders[CLAIMS_ORDERS] = {
	"Resource_dependencies", "Resource_dependencies_restart", "Resource_dependencies_offline_restart",
};

static struct claim *add(struct claims *claims, const char *owner)
{
	claims->v = xrealloc(claims->v, (claims->n + 1) * sizeof *claims->v);
	claims->v[claims->n] = (struct claim) { .owner = xstrdup(owner) };
	return &claims->v[claims->n++];
}

static struct claim *add_line(struct claims *claims, const char *owner, const struct mount_line *line)
{
	struct claim *claim = add(claims, owner);

	claim->point = xstrdup(line->point);
	claim->device = mount_line_has_disk(line) ? xstrdup(line->device) : NULL;
	return claim;
}

static void add_devices(struct claims *claims, const char *owner, const char *list)
{
	_cleanup_(strlist_done) struct strlist devices = { 0 };

	strlist_split(&devices, list, ",");
	for (size_t i = 0; i < devices.n; i++)
		add(claims, owner)->device = xstrdup(devices.v[i]);
}

/* A line that cannot be read claims nothing: the other resource reports that itself. */
static void add_logical_host(struct claims *claims, const char *group, const struct resource_config *rs)
{
	_cleanup_(mount_table_done) struct mount_table files = { 0 };
	_cleanup_free_ char *owner = xasprintf("logical host %s", group);

	(void)mount_table_read(hads_property(rs, "Mount_table"), ";", &files, NULL);
	for (size_t i = 0; i < files.n; i++)
		add_line(claims, owner, &files.v[i]);
	add_devices(claims, owner, hads_property(rs, "Disk_groups"));
}

static void add_storage(struct claims *claims, const char *group, const struct resource_config *rs)
{
	_cleanup_(strlist_done) struct strlist points = { 0 };
	_cleanup_free_ char *owner = xasprintf("resource %s of group %s", rs->name, group);
	const char *top = hads_property(rs, "Directories_on");

	strlist_split(&points, hads_property(rs, "FilesystemMountPoints"), ",");
	for (size_t i = 0; i < points.n; i++) {
		_cleanup_(mount_line_done) struct mount_line line = { 0 };
		struct claim *claim;
		const char *file;

		if (mount_point_check(points.v[i], NULL) < 0)
			continue;
		if (storage_line(points.v[i], &line, &file, NULL) < 0 && *top)
			line = directory_line(top, points.v[i]);
		if (!line.point || mount_line_is_global(&line))
			continue;
		claim = add_line(claims, owner, &line);
		claim->rs = xstrdup(rs->name);
		strlist_split(&claim->groups, hads_property(rs, "GlobalDevicePaths"), ",");
		for (size_t k = 0; k < ARRAY_SIZE(claims_orders); k++)
			dependency_names(hads_property(rs, claims_orders[k]), &claim->after);
	}
	add_devices(claims, owner, hads_property(rs, "GlobalDevicePaths"));
}

static void add_cluster_file_system(struct claims *claims, const struct resource_config *rs)
{
	_cleanup_free_ char *owner = xasprintf("the cluster file system %s", hads_property(rs, "MountPoint"));

	add(claims, owner)->device = xstrdup(hads_property(rs, "Device"));
}

int claims_read(const char *but, struct claims *ret, struct err *err)
{
	_cleanup_shape_ const struct config_reply *config = NULL;

	*ret = (struct claims) { 0 };
	if (ASK_READ("Config", NULL, config_reply, &config, err) != SCHA_ERR_NOERR)
		return -EIO;
	FOR_ALL(group, config->groups)
		FOR_ALL(rs, group->resources) {
			const char *type = rs->type;
			size_t n = strcspn(type, ":");

			if (streq(rs->name, but))
				continue;
			if (streq(type, HADS_LOGHOST))
				add_logical_host(ret, group->name, rs);
			else if (streq(type, "DCS.filesystem") && !streq(hads_property(rs, "FilesystemType"), GLOBAL_DEVICE_TYPE))
				add_cluster_file_system(ret, rs);
			else if (n == strlen("SUNW.HAStoragePlus") && strncmp(type, "SUNW.HAStoragePlus", n) == 0)
				add_storage(ret, group->name, rs);
		}
	return 0;
}

void claims_done(struct claims *claims)
{
	for (size_t i = 0; i < claims->n; i++) {
		free(claims->v[i].owner);
		free(claims->v[i].rs);
		free(claims->v[i].device);
		free(claims->v[i].point);
		strlist_done(&claims->v[i].after);
		strlist_done(&claims->v[i].groups);
	}
	free(claims->v);
	*claims = (struct claims) { 0 };
}

static bool is_same_disk(const char *a, const char *b)
{
	_cleanup_free_ char *path_a = disk_path(a), *path_b = disk_path(b);
	struct stat x, y;

	if (streq(a, b) || (disk_name_in(a) && disk_name_in(b) && streq(disk_name_in(a), disk_name_in(b))))
		return true;
	if (!path_a || !path_b || stat(path_a, &x) < 0 || stat(path_b, &y) < 0)
		return false;
	return S_ISBLK(x.st_mode) && S_ISBLK(y.st_mode) ? x.st_rdev == y.st_rdev : x.st_dev == y.st_dev && x.st_ino == y.st_ino;
}

int claims_check(const struct claims *claims, const char *device, struct err *err)
{
	for (size_t i = 0; i < claims->n; i++)
		if (claims->v[i].device && is_same_disk(claims->v[i].device, device))
			return err_set(err, -EBUSY, "%s belongs to %s already; a disk can be mounted on one node only", device, claims->v[i].owner);
	return 0;
}

/* A mount table may have any name for a disk or its partitions, such as UUID=. */
static bool is_on_member(const char *device, const char *kind, const char *member)
{
	_cleanup_(strlist_done) struct strlist paths = { 0 };
	bool found = devices_is_on(device, kind, member);

	if (streq(kind, "rawdisk")) {
		strlist_take(&paths, xasprintf(PATH_DID "/dsk/%s", member));
		disk_name_partitions(paths.v[0], &paths);
	}
	for (size_t i = 0; i < paths.n && !found; i++)
		found = is_same_disk(device, paths.v[i]);
	return found;
}

int claims_check_member(const struct claims *claims, const char *group, const char *kind, const char *member, struct err *err)
{
	for (size_t i = 0; i < claims->n; i++) {
		const struct claim *c = &claims->v[i];

		if (c->rs && c->device && !strlist_has(&c->groups, group) && is_on_member(c->device, kind, member))
			return err_set(err, -EBUSY, "%s belongs to %s already, which mounts %s without this device group: delete that resource (the "
				       "files stay), create the device group, then create the resource with GlobalDevicePaths=%s",
				       member, c->owner, c->point, group);
	}
	return 0;
}

int claims_check_point(const struct claims *claims, const char *rs, const struct strlist *after, const char *point, struct err *err)
{
	for (size_t i = 0; i < claims->n; i++) {
		const struct claim *other = &claims->v[i];
		bool inside = other->point && path_is_in(point, other->point), outside = other->point && path_is_in(other->point, point);

		if (inside && outside)
			return err_set(err, -EBUSY, "%s belongs to %s already", point, other->owner);
		if (inside && !(other->rs && strlist_has(after, other->rs)))
			return err_set(err, -EINVAL, "%s is inside %s, which %s mounts: add it to that one, or make this resource depend on it",
				       point, other->point, other->owner);
		if (outside && !strlist_has(&other->after, rs))
			return err_set(err, -EINVAL, "%s, which %s mounts, is inside %s: put both into one resource", other->point,
				       other->owner, point);
	}
	return 0;
}
