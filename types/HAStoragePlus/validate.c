/* Validate: is the configuration correct, and does it mean the same on all nodes?  Prints "same: ..." lines, which the cluster compares. */
#include <errno.h>
#include <stdio.h>

#include "HAStoragePlus/claims.h"
#include "HAStoragePlus/devices.h"
#include "HAStoragePlus/storage.h"
#include "HAStoragePlus/tags.h"
#include "base/program.h"
#include "api/lib/ask.h"
#include "storage/mount/check.h"
#include "storage/mount/disk.h"

static int check_not_built(const struct method *m, struct err *err)
{
	static const char *const names[] = { "Zpools", "ZpoolsSearchDir", "GlobalZpools", "ZpoolsExportOnStop", "ZpoolsImportOnly" };

	for (size_t i = 0; i < ARRAY_SIZE(names); i++)
		if (*method_str(m, names[i], ""))
			return err_set(err, -ENOSYS, "%s: ZFS storage pools are not built yet", names[i]);
	return 0;
}

static int check_group(const struct method *m, const struct storage *storage, struct err *err)
{
	_cleanup_shape_ const struct get_group_reply *group = NULL;

	if (storage->files.n == 0)
		return 0;
	if (devices_check_affinity(method_bool(m, "AffinityOn", true), storage->files.v[0].point, err) < 0)
		return -EINVAL;
	if (ASK_READ("GetGroup", ju_pack("{ss}", "group", m->rg), get_group_reply, &group, err) != SCHA_ERR_NOERR)
		return err_prefix(err, -EIO, "group %s", m->rg);
	if (strieq(ju_str(group->properties, "RG_mode", ""), "SCALABLE"))
		return err_set(err, -EINVAL, "resource group %s is scalable, but only one node at a time can mount %s", m->rg,
			       storage->files.v[0].point);
	return 0;
}

/* ---- each file system ---- */

/* Whether the resource had this mount point before the change. */
static bool is_old(const struct method *m, const char *point)
{
	_cleanup_(strlist_done) struct strlist old = { 0 };

	strlist_split(&old, method_old(m, "FilesystemMountPoints"), ",");
	for (size_t i = 0; i < old.n; i++)
		if (mount_point_check(old.v[i], NULL) == 0 && streq(old.v[i], point))
			return true;
	return false;
}

/* The group may start on another node, while this one still has the file system mounted. */
static int check_unused(const struct mount_line *line, struct err *err)
{
	struct disk disk = { 0 };
	int r = 0;

	if (mount_line_has_disk(line))
		disk_locate(line->device, &disk);
	if (!disk_is_free(&disk))
		r = err_set(err, -EBUSY, "%s, the disk of %s, is in use on this node: unmount it first, the cluster will mount it", disk.node,
			    line->point);
	disk_done(&disk);
	return r;
}

/* The same name can mean another disk on another node, so the nodes compare the file systems, too. */
static void print_same(const struct mount_line *line)
{
	_cleanup_free_ char *group = mount_line_has_disk(line) ? devices_group_of(line->device) : NULL, *uuid = NULL;
	_cleanup_free_ char *path = mount_line_has_disk(line) && !group ? disk_path(line->device) : NULL;       /* only one node has a device group */

	printf("same: %s is %s of type %s with the options %s\n", line->point, line->device, line->type, line->options ? line->options : "defaults");
	if (!path)
		return;
	(void)program_do((const char *[]) { "blkid", "-p", "-o", "value", "-s", "UUID", path, NULL }, &uuid, NULL);    /* fails if there is none */
	printf("same: %s has %s%s\n", line->device, uuid && *uuid ? "the file system with the UUID " : "no file system", uuid ? uuid : "");
}

static int check_order(const struct method *m, const struct claims *claims, const char *point, struct err *err)
{
	_cleanup_(strlist_done) struct strlist after = { 0 };

	for (size_t i = 0; i < ARRAY_SIZE(claims_orders); i++)
		method_dependencies(m, claims_orders[i], &after);
	return claims_check_point(claims, m->rs, &after, point, err);
}

static int check_file_system(const struct method *m, const struct storage *storage, const struct mount_line *line, const struct claims *claims,
			     struct err *err)
{
	int r = devices_check_group(line, &storage->devices, err);

	if (r == 0)
		r = devices_check_file_system(line, err) ?: tags_check(line, err);
	if (r == 0 && mount_line_has_disk(line))
		r = claims_check(claims, line->device, err);
	if (r == 0 && !is_old(m, line->point))
		r = check_unused(line, err);
	if (r == 0 && !is_old(m, line->point))
		r = check_order(m, claims, line->point, err);
	if (r == 0)
		r = fs_check_line(line, err);
	if (r == 0)
		print_same(line);
	return r;
}

static int check_disks(const struct method *m, const struct storage *storage, struct err *err)
{
	_cleanup_(claims_done) struct claims claims = { 0 };
	int r = devices_check(&storage->devices, err);

	if (r == 0)
		r = claims_read(m->rs, &claims, err);
	for (size_t i = 0; i < storage->devices.n && r == 0; i++)
		r = strchr(storage->devices.v[i], '/') ? claims_check(&claims, storage->devices.v[i], err) : 0;
	for (size_t i = 0; i < storage->files.n && r == 0; i++)
		r = check_file_system(m, storage, &storage->files.v[i], &claims, err);
	return r;
}

/* A change of another property must be possible while a disk does not answer. */
static bool concerns_disks(const struct method *m)
{
	static const char *const names[] = { "GlobalDevicePaths", "FilesystemMountPoints", "Directories_on", "AffinityOn" };

	for (size_t i = 0; i < ARRAY_SIZE(names); i++)
		if (method_given(m, names[i]))
			return true;
	return m->create || method_is_check(m) || json_object_size(m->given_group) > 0;
}

int storage_validate(struct method *m, struct err *err)
{
	_cleanup_(storage_done) struct storage storage = { 0 };
	int r = method_load(m, err);

	if (r == 0)
		r = check_not_built(m, err);
	if (r < 0 || !concerns_disks(m))
		return r;
	r = storage_read(m, &storage, err);
	if (r == 0 && !storage.files.n && !storage.shared.n && !storage.devices.n)
		r = err_set(err, -EINVAL, "FilesystemMountPoints or GlobalDevicePaths must be set");
	if (r == 0)
		r = check_group(m, &storage, err);
	return r == 0 ? check_disks(m, &storage, err) : r;
}
