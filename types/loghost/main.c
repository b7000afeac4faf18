/* HADS.loghost: the file systems of a logical host.  They are mounted before the services of the logical host start, and unmounted after its
 * addresses are down.
 *
 * The property Mount_table says what to mount.  Each node has a copy in /etc/opt/SUNWcluster/conf/hanfs/vfstab.NAME, for services that read it, and
 * for Postnet_stop, which has to work without an answer from the cluster. */
#include <dirent.h>
#include <errno.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

#include "HAStoragePlus/claims.h"
#include "HAStoragePlus/devices.h"
#include "HAStoragePlus/probe.h"
#include "HAStoragePlus/tags.h"
#include "base/file.h"
#include "base/program.h"
#include "api/hads/hads.h"
#include "api/lib/ask.h"
#include "api/lib/method.h"
#include "storage/mount/filesystem.h"
#include "storage/mount/unmount.h"

#define HEAD "# Written by the cluster, from the property Mount_table of the logical host.\n"
#define UNMOUNT_MS 120000       /* the default of Postnet_stop_timeout.  That method must not ask the cluster for the real value */

/* ---- the table ---- */

static int load_table(struct method *m, struct mount_table *ret, struct err *err)
{
	int r = method_load(m, err);

	if (r < 0)
		return r;
	r = mount_table_read(method_str(m, "Mount_table", ""), ";", ret, err);
	return r < 0 ? err_prefix(err, r, "Mount_table") : 0;
}

static int write_copy(const struct method *m, const struct mount_table *table, struct err *err)
{
	_cleanup_free_ char *path = hads_vfstab(m->rg), *lines = mount_table_text(table, "\n"), *text = xasprintf("%s%s", HEAD, lines);

	return file_write(path, text, strlen(text), 0644, true, err);
}

static int read_copy(const struct method *m, struct mount_table *ret, struct err *err)
{
	_cleanup_free_ char *path = hads_vfstab(m->rg), *text = NULL;
	int r = file_read_text(path, 1u << 20, &text, err);

	ret->n = 0;
	if (r < 0)
		return r == -ENOENT ? 0 : r;
	r = mount_table_read(text, "\n", ret, err);
	return r < 0 ? err_prefix(err, r, "%s", path) : 0;
}

/* ---- disks ---- */

/* The local disks that a logical host may mount. */
static void add_disks(const char *disk_groups, const struct mount_table *table, struct strlist *ret)
{
	strlist_split(ret, disk_groups, ",");
	for (size_t i = 0; i < table->n; i++)
		if (table->v[i].device[0] == '/' && !strlist_has(ret, table->v[i].device))
			strlist_add(ret, table->v[i].device);
}

static int check_disk_set(const char *name, struct err *err)
{
	_cleanup_shape_ const struct status_reply *status = NULL;

	if (ASK_READ("Status", NULL, status_reply, &status, err) != SCHA_ERR_NOERR)
		return -EIO;
	if (!FIND(status->device_groups, name, name))
		return err_set(err, -ENOENT, "there is no device group %s", name);
	return 0;
}

/* The volumes of a device group exist only on the node that has it. */
static int check_disk(const char *disk, const struct strlist *disks, struct err *err)
{
	_cleanup_free_ char *group = NULL;

	if (hads_is_device_group(disk))
		return check_disk_set(disk, err);
	if (access(disk, F_OK) == 0)
		return 0;
	group = devices_group_of(disk);
	return group && strlist_has(disks, group) ? 0 : err_set(err, -ENOENT, "%s does not exist on this node", disk);
}

static int check_devices(const struct method *m, const struct mount_table *table, struct err *err)
{
	_cleanup_(strlist_done) struct strlist disks = { 0 };
	_cleanup_(claims_done) struct claims claims = { 0 };
	int r = 0;

	add_disks(method_str(m, "Disk_groups", ""), table, &disks);
	for (size_t i = 0; i < disks.n && r == 0; i++)
		r = check_disk(disks.v[i], &disks, err);
	if (disks.n && r == 0)
		r = claims_read(m->rs, &claims, err);
	for (size_t i = 0; i < disks.n && r == 0; i++)
		r = claims_check(&claims, disks.v[i], err);
	return r;
}

/* ---- methods ---- */

static int mount_all(const struct method *m, const struct mount_table *table, struct err *err)
{
	_cleanup_json_ json_t *identities = json_object();
	int r = 0;

	for (size_t i = 0; i < table->n && r == 0; i++)
		r = tags_mount(m, &table->v[i], table->v[i].check ? NULL : "", identities, err);
	if (r == 0)
		tags_publish(m, identities);
	return r;
}

static int prenet_start(struct method *m, struct err *err)
{
	_cleanup_(mount_table_done) struct mount_table table = { 0 };
	int r = load_table(m, &table, err);

	if (r == 0)
		r = check_devices(m, &table, err);
	if (r == 0)
		r = write_copy(m, &table, err);         /* before the mounts: Postnet_stop needs it, even if one fails */
	return r == 0 ? mount_all(m, &table, err) : r;
}

static int postnet_stop(struct method *m, struct err *err)
{
	_cleanup_(mount_table_done) struct mount_table table = { 0 };
	int r = read_copy(m, &table, err);

	return r == 0 ? fs_unmount_all(&table, NULL, &(struct unmount_options) { .timeout_ms = UNMOUNT_MS }, err) : r;
}

/* A mount would hide the files that are in the directory, such as those of /etc. */
static int check_point(const char *point, struct err *err)
{
	const struct dirent *e;
	bool empty = true;
	DIR *d = fs_is_mounted(point) ? NULL : opendir(point);

	while (d && empty && (e = readdir(d)))
		empty = streq(e->d_name, ".") || streq(e->d_name, "..") || streq(e->d_name, ".devices");     /* our link in /global */
	if (d)
		(void)closedir(d);
	return empty ? 0 : err_set(err, -ENOTEMPTY, "the directory %s has files on this node, which a mounted file system would hide", point);
}

static int validate(struct method *m, struct err *err)
{
	_cleanup_(mount_table_done) struct mount_table table = { 0 };
	_cleanup_free_ char *administrative = xasprintf("/%s", m->rg);
	int r = load_table(m, &table, err);

	if (r == 0)
		r = check_devices(m, &table, err);
	if (r == 0)
		r = check_point(administrative, err);
	for (size_t i = 0; i < table.n && r == 0; i++)
		r = check_point(table.v[i].point, err);
	return r;
}

/* ---- the fault monitor is that of SUNW.HAStoragePlus ---- */

/* A disk image is read through its file system.  A device group has its own fault monitor. */
static void add_block_devices(const struct method *m, struct strlist *ret)
{
	_cleanup_(strlist_done) struct strlist disks = { 0 };
	struct stat st;

	method_list(m, "Disk_groups", &disks);
	for (size_t i = 0; i < disks.n; i++)
		if (!hads_is_device_group(disks.v[i]) && (stat(disks.v[i], &st) < 0 || S_ISBLK(st.st_mode)))
			strlist_add(ret, disks.v[i]);
}

static int monitor_check(struct method *m, struct err *err)
{
	_cleanup_(storage_done) struct storage storage = { 0 };
	int r = load_table(m, &storage.files, err);

	if (r == 0)
		r = check_devices(m, &storage.files, err);
	if (r < 0)
		return r;
	add_block_devices(m, &storage.devices);
	return probe_disks(&storage, method_int(m, "Monitor_check_timeout", 60) * 1000 / 2, err);
}

static int read_mounted(const struct method *m, struct storage *ret, struct err *err)
{
	_cleanup_close_ _unused_ int lock = record_lock(m->rs, false);

	add_block_devices(m, &ret->devices);
	return read_copy(m, &ret->files, err);
}

static int probe(struct method *m, struct err *err) { return storage_monitor(m, read_mounted, err); }

/* ---- services: the programs of hareg must exist on each node ---- */

static const char *hads_name_of(const char *property)
{
	for (size_t i = 0; i < hads_method_count; i++)
		if (streq(hads_methods[i].property, property))
			return hads_methods[i].name;
	return property;
}

static int check_program(const struct get_type_reply *type, const char *name, const char *path, struct err *err)
{
	_cleanup_free_ char *full = *path == '/' ? xstrdup(path) : xasprintf("%s/%s", type->basedir, path);
	struct stat st;

	if (access(full, X_OK) == 0 && stat(full, &st) == 0 && S_ISREG(st.st_mode))
		return 0;
	return err_set(err, -ENOEXEC, "%s, the method %s, %s", full, hads_name_of(name),
		       access(full, F_OK) < 0 ? "does not exist on this node" : "is not a program");
}

/* Prints the version of a package: the cluster compares the lines of all nodes. */
static int check_package(const char *name, struct err *err)
{
	const char *const dpkg[] = { "dpkg-query", "-W", "-f", "same: package ${Package} ${Version}\n", name, NULL };
	const char *const rpm[] = { "rpm", "-q", "--qf", "same: package %{NAME} %{VERSION}-%{RELEASE}\n", name, NULL };
	int status, r = program_run(access("/usr/bin/dpkg-query", X_OK) == 0 ? dpkg : rpm, NULL, &status, err);

	return r == 0 && status ? err_set(err, -ENOENT, "package %s is not installed on this node", name) : r;
}

static int validate_service(struct method *m, struct err *err)
{
	_cleanup_shape_ const struct get_type_reply *type = NULL;
	const char *name;
	json_t *v;
	int r = 0;

	if (ASK_READ("GetType", ju_pack("{ss}", "type", m->rt), get_type_reply, &type, err) != SCHA_ERR_NOERR)
		return -EIO;
	json_object_foreach(type->methods, name, v)
		if (r == 0)
			r = check_program(type, name, json_string_value(v), err);
	FOR_ALL(package, type->pkglist)
		if (r == 0)
			r = check_package(package, err);
	return r;
}

static int init(struct method *m, struct err *err)
{
	_cleanup_(mount_table_done) struct mount_table table = { 0 };
	int r = load_table(m, &table, err);

	return r == 0 ? write_copy(m, &table, err) : r;
}

/* The logical host is removed: removes what it has left on this node. */
static int fini(struct method *m, struct err *err)
{
	_cleanup_(mount_table_done) struct mount_table table = { 0 };
	_cleanup_free_ char *path = hads_vfstab(m->rg);
	int r = read_copy(m, &table, err);

	record_remove(m->rs);
	for (size_t i = table.n; i-- > 0;)
		(void)rmdir(table.v[i].point);          /* fails if it has files, which then stay */
	if (unlink(path) < 0 && errno != ENOENT)
		return err_set(err, -errno, "cannot remove %s: %s", path, strerror(errno));
	return r;
}

/* New file systems are mounted at once.  Those that are gone from the table are unmounted first. */
static int update(struct method *m, struct err *err)
{
	_cleanup_(mount_table_done) struct mount_table table = { 0 }, old = { 0 };
	_cleanup_close_ _unused_ int lock = record_lock(m->rs, true);
	int r = load_table(m, &table, err);

	if (r == 0)
		r = read_copy(m, &old, err);
	if (r < 0 || !method_is_online(m))
		return r < 0 ? r : write_copy(m, &table, err);
	r = fs_unmount_all(&old, &table, &(struct unmount_options) { .timeout_ms = method_int(m, "Update_timeout", 60) * 1000 }, err);
	if (r == 0)
		r = write_copy(m, &table, err);
	return r == 0 ? mount_all(m, &table, err) : r;
}

static const struct method_row methods[] = {
	{ "loghost_prenet_start", prenet_start }, { "loghost_postnet_stop",  postnet_stop }, { "loghost_validate", validate },
	{ "service_validate",     validate_service },
	{ "loghost_update",       update },         { "loghost_monitor_check", monitor_check }, { "loghost_init",     init },
	{ "loghost_fini",         fini },           { "loghost_probe",         probe },
};

int main(int argc, char **argv) { return storage_main(argc, argv, "loghost", methods, ARRAY_SIZE(methods)); }
