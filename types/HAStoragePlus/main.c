/* SUNW.HAStoragePlus: mounts the file systems of a resource group before its addresses are up and its services start, and unmounts them after
 * those have stopped.  storage.h has the parts; src/storage/mount does the mounting. */
#include <errno.h>

#include "HAStoragePlus/devices.h"
#include "HAStoragePlus/probe.h"
#include "HAStoragePlus/storage.h"
#include "HAStoragePlus/tags.h"
#include "base/paths.h"
#include "storage/mount/directories.h"
#include "storage/mount/filesystem.h"
#include "storage/mount/unmount.h"

static int mount_all(const struct method *m, const struct storage *storage, struct err *err)
{
	_cleanup_json_ json_t *identities = json_object();
	const char *top = method_str(m, "Directories_on", "");
	int r = 0;

	for (size_t i = 0; i < storage->files.n && r == 0; i++) {
		r = devices_check_file_system(&storage->files.v[i], err);       /* a disk image may be on the file system before */
		if (r == 0 && directory_is_line(top, &storage->files.v[i]))
			r = directory_mount(top, &storage->files.v[i], err);
		else if (r == 0)
			r = tags_mount(m, &storage->files.v[i], storage->check, identities, err);
	}
	if (r == 0)
		tags_publish(m, identities);
	return r;
}

static void tell_waiting(void *m, const char *text) { method_status(m, text ? SCHA_RSSTATUS_DEGRADED : SCHA_RSSTATUS_OK, text ?: ""); }

/* The cluster mounts them.  A node that has just booted may not have them yet. */
static int wait_for_shared(struct method *m, const struct strlist *points, struct err *err)
{
	int r = 0;

	for (size_t i = 0; i < points->n && r == 0; i++)
		r = fs_wait(points->v[i], tell_waiting, m, err);
	return r;
}

static int64_t stop_timeout_ms(const struct method *m) { return method_int(m, "Postnet_stop_timeout", 1800) * 1000; }

static int prenet_start(struct method *m, struct err *err)
{
	_cleanup_(storage_done) struct storage storage = { 0 };
	int r = method_load(m, err);

	if (r == 0)
		r = storage_read(m, &storage, err);
	if (r == 0)
		r = wait_for_shared(m, &storage.shared, err);
	if (r == 0)
		r = devices_check(&storage.devices, err);
	if (r == 0)                             /* fsck and mount would wait for a disk that hangs until the method is aborted */
		r = probe_disks(&storage, MIN(method_int(m, "IOTimeout", 300), method_int(m, "Prenet_start_timeout", 1800) / 2) * 1000, err);
	if (r == 0)                             /* before the mounts: Postnet_stop needs it, even if one fails */
		r = record_write(m->rs, &(struct record) { .files = storage.files, .timeout_ms = stop_timeout_ms(m) }, err);
	return r == 0 ? mount_all(m, &storage, err) : r;
}

/* The log of a method appears when it has ended.  An administrator who waits for it sees the status. */
static void tell_busy(void *m, const char *text) { method_status(m, SCHA_RSSTATUS_DEGRADED, text); }

static int unmount_all(struct method *m, const struct mount_table *files, const struct mount_table *stay, int64_t timeout_ms, struct err *err)
{
	const struct unmount_options options = { .timeout_ms = timeout_ms, .report = tell_busy, .ctx = m };

	return fs_unmount_all(files, stay, &options, err);
}

static int postnet_stop(struct method *m, struct err *err)
{
	_cleanup_(record_done) struct record record = { 0 };
	int r = record_read(m->rs, &record, err);

	if (r == 0)
		r = unmount_all(m, &record.files, NULL, record.timeout_ms, err);
	if (r == 0)
		record_remove(m->rs);
	return r;
}

static bool has_point(const struct mount_table *table, const char *point)
{
	for (size_t i = 0; i < table->n; i++)
		if (streq(table->v[i].point, point))
			return true;
	return false;
}

/* Unmounts what is no longer in the list, and mounts what is new.  A file system that cannot be unmounted stays in the record, so that
 * Postnet_stop tries again. */
static int change_mounts(struct method *m, const struct storage *storage, const struct mount_table *old, struct err *err)
{
	_cleanup_close_ _unused_ int lock = record_lock(m->rs, true);
	struct record new = { .files = storage->files, .timeout_ms = stop_timeout_ms(m) };     /* borrows all lines */
	int failed = unmount_all(m, old, &storage->files, method_int(m, "Update_timeout", 1800) * 1000, err), r;

	for (size_t i = 0; i < old->n && failed < 0 && new.files.n < MOUNTS_MAX; i++)
		if (!has_point(&storage->files, old->v[i].point) && fs_is_mounted(old->v[i].point))
			new.files.v[new.files.n++] = old->v[i];
	r = record_write(m->rs, &new, err);
	if (r == 0)
		r = mount_all(m, storage, err);
	return r < 0 ? r : failed;
}

static int update(struct method *m, struct err *err)
{
	_cleanup_(storage_done) struct storage storage = { 0 };
	_cleanup_(record_done) struct record record = { 0 };
	int r = method_load(m, err);

	if (r < 0 || !method_is_online(m))
		return r;
	r = storage_read(m, &storage, err);
	if (r == 0)
		r = record_read(m->rs, &record, err);
	return r == 0 ? change_mounts(m, &storage, &record.files, err) : r;
}

/* Only the primary of a device group can open its volumes of LVM or DRBD. */
static void leave_out_volumes(struct mount_table *files)
{
	for (size_t i = files->n; i-- > 0; ) {
		_cleanup_free_ char *group = path_is_in(files->v[i].device, PATH_DID) ? NULL : devices_group_of(files->v[i].device);

		if (!group)
			continue;
		mount_line_done(&files->v[i]);
		files->v[i] = files->v[--files->n];
	}
}

/* Another node wants to give the group to this one. */
static int monitor_check(struct method *m, struct err *err)
{
	_cleanup_(storage_done) struct storage storage = { 0 };
	int r = method_load(m, err);

	if (r == 0)
		r = storage_read(m, &storage, err);
	if (r == 0)
		r = devices_check(&storage.devices, err);
	leave_out_volumes(&storage.files);
	for (size_t i = 0; i < storage.files.n && r == 0; i++)
		r = devices_check_file_system(&storage.files.v[i], err) ?: tags_check(&storage.files.v[i], err);
	return r == 0 ? probe_disks(&storage, method_int(m, "Monitor_check_timeout", 300) * 1000 / 2, err) : r;
}

/* The file systems come from the record, not from the property: Update may not have mounted a new one yet. */
static int read_mounted(const struct method *m, struct storage *ret, struct err *err)
{
	_cleanup_close_ _unused_ int lock = record_lock(m->rs, false);
	struct record record;
	int r = record_read(m->rs, &record, err);

	*ret = (struct storage) { .files = record.files };
	method_list(m, "GlobalDevicePaths", &ret->devices);
	return r;
}

static int probe(struct method *m, struct err *err) { return storage_monitor(m, read_mounted, err); }

static const struct method_row methods[] = {
	{ "hastorageplus_prenet_start",  prenet_start },     { "hastorageplus_postnet_stop",  postnet_stop },
	{ "hastorageplus_validate",      storage_validate }, { "hastorageplus_update",        update },
	{ "hastorageplus_monitor_check", monitor_check },    { "hastorageplus_probe",         probe },
};

int main(int argc, char **argv) { return storage_main(argc, argv, "hastorageplus", methods, ARRAY_SIZE(methods)); }
