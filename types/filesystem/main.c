/* DCS.filesystem: starts and watches the server of a cluster file system (src/storage/cfs), on the node that has the disks. */
#include <dirent.h>
#include <errno.h>
#include <poll.h>
#include <rgm/libdsdev.h>
#include <signal.h>
#include <stdio.h>

#include "HAStoragePlus/claims.h"
#include "HAStoragePlus/devices.h"
#include "base/disk_names.h"
#include "base/paths.h"
#include "storage/cfs/ask.h"
#include "storage/cfs/options.h"
#include "filesystem/check.h"
#include "filesystem/monitor.h"
#include "api/lib/ask.h"
#include "api/lib/method.h"
#include "storage/mount/filesystem.h"

#define NAME_BYTES 63           /* of a file system between its nodes: struct link_hello */
#define UNMOUNT_WAIT_MS 10000   /* cfsd may still be unmounting the last file system at this path */
#define UNMOUNT_LOOK_MS 50

/* ---- methods with the data of the resource ---- */

/* Each member mounts it by itself. */
static bool is_native(const struct method *m) { return !cfs_needs_server(method_str(m, "FilesystemType", "")); }

static bool is_device(const struct method *m) { return streq(method_str(m, "FilesystemType", ""), GLOBAL_DEVICE_TYPE); }

static bool is_cdrom(const struct method *m) { return is_device(m) && streq(method_str(m, "MountOptions", ""), GLOBAL_CDROM_OPTIONS); }

static bool is_below(const char *path, const char *other) { return strncmp(path, other, strlen(other)) == 0 && path[strlen(other)] == '/'; }

/* Two servers of one file system would destroy it. */
static int check_others(const struct method *m, const char *point, const char *device, struct err *err)
{
	_cleanup_shape_ const struct get_cluster_reply *cluster = NULL;

	if (ASK_READ("GetCluster", NULL, get_cluster_reply, &cluster, err) != SCHA_ERR_NOERR)
		return -EIO;
	FOR_ALL(fs, cluster->filesystems) {
		if (streq(fs->name, m->rs))
			continue;
		if (streq(fs->device, device) && is_device(m) == streq(fs->fstype, GLOBAL_DEVICE_TYPE))
			return err_set(err, -EEXIST, "%s is mounted on %s already, by resource %s", device, fs->path, fs->name);
		if (streq(fs->path, point))
			return err_set(err, -EEXIST, "resource %s mounts %s there", fs->name, fs->device);
		if (is_below(point, fs->path) || is_below(fs->path, point))
			return err_set(err, -EINVAL, "a cluster file system cannot be inside another one, and %s is on %s", fs->name, fs->path);
	}
	return 0;
}

/* Resources of other types, and disabled ones, may mount the device, too. */
static int check_claims(const struct method *m, const char *device, struct err *err)
{
	_cleanup_(claims_done) struct claims claims = { 0 };
	int r = claims_read(m->rs, &claims, err);

	return r < 0 ? r : claims_check(&claims, device, err);
}

/* Files that are there already would be hidden. */
static int check_directory(const char *point, struct err *err)
{
	const struct dirent *e;
	int r = 0;
	DIR *dir;

	for (int waited_ms = 0; fs_is_mounted(point); waited_ms += UNMOUNT_LOOK_MS) {
		if (waited_ms >= UNMOUNT_WAIT_MS)
			return err_set(err, -EBUSY, "another file system is mounted on %s on this node: unmount it first", point);
		(void)poll(NULL, 0, UNMOUNT_LOOK_MS);
	}
	dir = opendir(point);
	if (!dir)
		return errno == ENOENT ? 0 : err_set(err, -errno, "%s cannot be a mount point: %s", point, strerror(errno));
	while (r == 0 && (e = readdir(dir)))
		if (!streq(e->d_name, ".") && !streq(e->d_name, "..") && !streq(e->d_name, ".devices")) /* our link in /global */
			r = err_set(err, -ENOTEMPTY, "%s has files on this node: choose an empty or new directory", point);
	(void)closedir(dir);
	return r;
}

static int check_device_group(const char *device, const struct strlist *given, struct err *err)
{
	_cleanup_free_ char *group = devices_group_of(device);

	if (group && given->n == 1 && streq(given->v[0], group))
		return 0;
	return group ? err_set(err, -EINVAL, "%s is on the device group %s: set GlobalDevicePaths to that", device, group)
		     : err_set(err, -EINVAL, "no device group has %s; cldevicegroup create makes one", device);
}

static int check_device(const struct method *m, struct err *err)
{
	if (is_device(m))               /* it may contain anything */
		return 0;
	return check_mountable(method_str(m, "Device", ""), method_str(m, "FilesystemType", ""), method_str(m, "MountOptions", ""), err);
}

/* The names in /dev/global lead to a fixed place, and no node may cache the data. */
static int check_global_device(const struct method *m, const char *point, const char *device, struct err *err)
{
	_cleanup_free_ char *name = disk_name_shared(device), *disk = disk_name_whole(name ?: "");
	_cleanup_free_ char *direct = xasprintf(PATH_DID "/dsk/%s", disk), *place = disk_name_mount_point(disk);
	bool is_volume = name && !disk_name_in(device);

	if ((is_volume || streq(device, direct)) && streq(point, place) &&
	    (is_cdrom(m) || streq(method_str(m, "MountOptions", ""), GLOBAL_DEVICE_OPTIONS)))
		return 0;
	return err_set(err, -EINVAL, "the type " GLOBAL_DEVICE_TYPE " is for global devices: use cldevice share");
}

static int validate(struct method *m, struct err *err)
{
	_cleanup_(strlist_done) struct strlist disks = { 0 };
	_cleanup_free_ char *point = NULL;
	const char *device;
	int r = method_load(m, err);

	if (r < 0)
		return r;
	if (strlen(m->rs) > NAME_BYTES)
		return err_set(err, -EINVAL, "the name of the resource has more than %d characters", NAME_BYTES);
	point = xstrdup(method_str(m, "MountPoint", ""));
	device = method_str(m, "Device", "");
	r = mount_point_check(point, err);
	if (r == 0)
		r = cfs_check_type(method_str(m, "FilesystemType", ""), err);
	method_list(m, "GlobalDevicePaths", &disks);
	if (r == 0 && is_native(m) && cfs_options_read(method_str(m, "MountOptions", ""), NULL).encrypt)
		return err_set(err, -EINVAL, "the cluster cannot encrypt %s, which each member mounts by itself; leave out encryptlinks", device);
	if (r == 0 && is_native(m))
		r = !*device ? err_set(err, -EINVAL, "Device must say what to mount, such as filer:/export/web") :
		    disks.n ? err_set(err, -EINVAL, "GlobalDevicePaths must be empty, because each member mounts %s by itself", device) : 0;
	else if (r == 0 && *device != '/')
		r = err_set(err, -EINVAL, "Device must be the path of a block device, such as /dev/did/dsk/d4, not \"%s\"", device);
	else if (r == 0 && is_cdrom(m))         /* a drive stays on its node, so it has no device group */
		r = m->create ? check_cdrom(device, err) : 0;
	else if (r == 0)
		r = check_device_group(device, &disks, err);
	if (r == 0 && is_device(m))
		r = check_global_device(m, point, device, err);
	if (r == 0 && m->create && is_device(m) && disks.n && !disk_name_in(device))
		r = check_volume(device, disks.v[0], err);
	if (r == 0)
		r = check_others(m, point, device, err);
	if (r == 0 && m->create && !is_device(m))       /* a shared disk is not mounted */
		r = check_claims(m, device, err);
	if (r == 0 && m->create)
		r = check_directory(point, err);
	return r == 0 && m->create && !is_native(m) ? check_device(m, err) : r;
}

/* ---- methods that use the process monitor ---- */

static bool runs(scds_handle_t h, scds_pmf_type_t type)
{
	scds_pmf_status_t status;

	return scds_pmf_get_status(h, type, SCDS_PMF_SINGLE_INSTANCE, &status) == SCHA_ERR_NOERR && status == SCDS_PMF_MONITORED;
}

/* Tells the members where the server is.  Nodes without a path need the partitions for the names in /dev/global. */
static void publish_server(const struct method *m, const struct hub_answer *server)
{
	_cleanup_(strlist_done) struct strlist paths = { 0 };
	_cleanup_json_ json_t *values = json_copy(server->values);
	_cleanup_(buf_done) struct buf names = { 0 };
	_cleanup_free_ char *found = NULL;

	if (is_device(m) && disk_name_in(method_str(m, "Device", "")))
		disk_name_partitions(method_str(m, "Device", ""), &paths);
	FOR_ALL(path, paths)
		buf_printf(&names, " %s", disk_name_in(path));
	found = xasprintf("%s%s%s", server->text, is_device(m) ? ", partitions" : "", names.s ?: "");
	if (is_device(m))
		ju_set_str(values, "partitions", names.s ? names.s + 1 : "");
	method_publish(m, SCHA_RSSTATUS_OK, "Waiting for what the members hold.", found, values);
}

static int run_server(scds_handle_t h, const struct method *m, struct err *err)
{
	_cleanup_free_ char *command = xasprintf("exec " PREFIX_SC "/cfs_serve %s", m->rs);
	_cleanup_shape_ const struct hub_answer *server = NULL;
	int fd = cfs_ask(m->rs, "listening", err), r = fd < 0 ? fd : 0;

	if (r == 0 && !runs(h, SCDS_PMF_TYPE_SVC) &&
	    scds_pmf_start(h, SCDS_PMF_TYPE_SVC, SCDS_PMF_SINGLE_INSTANCE, command, 0) != SCHA_ERR_NOERR)
		r = err_set(err, -EIO, "the server does not start");
	r = r < 0 ? r : cfs_answer(fd, &server, err);
	if (r == -EINVAL)
		(void)check_device(m, err);     /* a better reason, if it finds one: Validate cannot read a volume that is offline */
	if (r < 0)
		return r;
	publish_server(m, server);
	fd = cfs_ask(m->rs, "open", err);
	return fd < 0 ? fd : cfs_answer(fd, NULL, err);
}

static void tell(void *m, const char *text) { method_status(m, text ? SCHA_RSSTATUS_DEGRADED : SCHA_RSSTATUS_OK, text ?: ""); }

/* A file system without a server is online when this node has mounted it. */
static int start(scds_handle_t h, struct method *m)
{
	struct err err = { 0 };
	int r = method_load(m, &err);

	if (r == 0)
		r = is_native(m) ? fs_wait(method_str(m, "MountPoint", ""), tell, m, &err) : run_server(h, m, &err);
	if (r < 0) {
		scds_syslog(LOG_ERR, "%s", err.text);
		method_status(m, SCHA_RSSTATUS_FAULTED, err.text);
		return 1;
	}
	method_status(m, SCHA_RSSTATUS_OK, "");
	return 0;
}

/* SIGTERM: finishes what has begun, and unmounts. */
static int stop(scds_handle_t h, struct method *m)
{
	(void)m;
	return scds_pmf_stop(h, SCDS_PMF_TYPE_SVC, SCDS_PMF_SINGLE_INSTANCE, SIGTERM, scds_get_rs_stop_timeout(h));
}

/* Nothing runs for a file system without a server. */
static int monitor_start(scds_handle_t h, struct method *m)
{
	struct err err = { 0 };

	if (method_load(m, &err) < 0)
		return 1;
	if (is_native(m) || runs(h, SCDS_PMF_TYPE_MON))
		return 0;
	return (int)scds_pmf_start(h, SCDS_PMF_TYPE_MON, SCDS_PMF_SINGLE_INSTANCE, "filesystem_probe", 0);
}

static int monitor_stop(scds_handle_t h, struct method *m)
{
	(void)m;
	return scds_pmf_stop(h, SCDS_PMF_TYPE_MON, SCDS_PMF_SINGLE_INSTANCE, SIGKILL, scds_get_rs_monitor_stop_timeout(h));
}

static const struct { const char *name; int (*fn)(scds_handle_t h, struct method *m); } rows[] = {
	{ "filesystem_start", start }, { "filesystem_stop", stop }, { "filesystem_monitor_start", monitor_start },
	{ "filesystem_monitor_stop", monitor_stop }, { "filesystem_probe", monitor_run },
};

static int with_handle(int argc, char **argv, struct method *m)
{
	scds_handle_t h;
	int r = 1;

	if (scds_initialize(&h, argc, argv) != SCHA_ERR_NOERR)
		return 1;
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++)
		if (streq(rows[i].name, m->name))
			r = rows[i].fn(h, m);
	scds_close(&h);
	return r != 0;
}

int main(int argc, char **argv)
{
	static const struct method_row plain[] = { { "filesystem_validate", validate }, { "filesystem_monitor_check", monitor_check } };
	const char *slash = strrchr(argv[0], '/');
	_cleanup_(method_done) struct method m = { 0 };
	struct err err = { 0 };

	for (size_t i = 0; i < ARRAY_SIZE(plain); i++)
		if (streq(slash ? slash + 1 : argv[0], plain[i].name))
			return method_main(argc, argv, &plain[i], 1);
	if (method_init(&m, argc, argv, &err) < 0) {
		fprintf(stderr, "%s\n", err.text);
		return 1;
	}
	return with_handle(argc, argv, &m);
}
