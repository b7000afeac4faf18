#include "storage/devd/scan.h"

#include <fcntl.h>
#include <stdio.h>

#include "base/buf.h"
#include "base/scan.h"

#define SYSFS   "/sys/class/block"
#define TAPES   "/sys/class/scsi_tape"
#define BY_PATH "/dev/disk/by-path"
#define SECTOR  512u                    /* the unit of `size` in sysfs, whatever the disk has */

/* ---- attributes ---- */

/* "": the device does not have the attribute. */
static void read_attribute(const char *name, const char *attribute, char *ret, size_t size)
{
	SCAN_LINE(ret, size, SYSFS "/%s/%s", name, attribute);
}

static uint64_t read_number(const char *name, const char *attribute)
{
	char text[32];

	read_attribute(name, attribute, text, sizeof text);
	return strtoull(text, NULL, 10);
}

/* A "/" in the name of a device is a "!" in sysfs. */
static void device_path(const char *name, char *ret, size_t size)
{
	text_printf(ret, size, "/dev/%s", name);
	for (char *c = strchr(ret, '!'); c; c = strchr(c, '!'))
		*c = '/';
}

/* ---- multipath ---- */

static bool has_multipath(const char *name)
{
	char uuid[IDENTITY_MAX];

	FOR_NAMES(holder, SYSFS "/%s/holders", name) {
		read_attribute(holder, "dm/uuid", uuid, sizeof uuid);
		if (text_after(uuid, "mpath-"))
			return true;
	}
	return false;
}

/* ---- partitions ---- */

static void add_partition(struct scanned_disk *disk, const char *name, unsigned number)
{
	struct scanned_partition *p;

	disk->part = xrealloc(disk->part, (disk->part_count + 1) * sizeof *disk->part);
	p = &disk->part[disk->part_count++];
	p->number = number;
	device_path(name, p->device, sizeof p->device);
}

static void find_partitions(struct scanned_disk *disk)
{
	FOR_NAMES(name, SYSFS "/%s", disk->name) {
		_cleanup_free_ char *part = xasprintf("%s/%s", disk->name, name);
		unsigned number = text_after(name, disk->name) ? (unsigned)read_number(part, "partition") : 0;

		if (number)
			add_partition(disk, name, number);
	}
}

/* The partitions of a multipath device are devices of their own: "part1-mpath-36001405...". */
static void take_mapped_partition(struct scan *scan, const char *name, const char *uuid)
{
	unsigned number = 0;
	int used = 0;

	if (sscanf(uuid, "part%u-%n", &number, &used) != 1 || !used)
		return;
	for (size_t i = 0; i < scan->n; i++) {
		char of_disk[IDENTITY_MAX];

		read_attribute(scan->v[i].name, "dm/uuid", of_disk, sizeof of_disk);
		if (streq(of_disk, uuid + used))
			add_partition(&scan->v[i], name, number);
	}
}

/* ---- paths ---- */

/* Of several links to a disk the first one in alphabetical order counts, so that the result is always the same. */
static void find_paths(struct scan *scan)
{
	FOR_NAMES(name, BY_PATH) {
		_cleanup_free_ char *link = xasprintf(BY_PATH "/%s", name), *target = realpath(link, NULL);

		for (size_t i = 0; target && i < scan->n; i++) {
			struct scanned_disk *disk = &scan->v[i];
			bool first = streq(disk->path, disk->device) || strcmp(link, disk->path) < 0;

			if (streq(target, disk->device) && first && !streq(disk->type, "multipath"))
				text_printf(disk->path, sizeof disk->path, "%s", link);
		}
	}
}

/* ---- disks ---- */

static void look_at(struct scan *scan, const char *name)
{
	char wwid[IDENTITY_MAX], serial[IDENTITY_MAX], uuid[IDENTITY_MAX], mapped[128];
	struct scanned_disk disk = { 0 };
	bool drive;

	read_attribute(name, "dm/uuid", uuid, sizeof uuid);
	read_attribute(name, "device/wwid", wwid, sizeof wwid);
	if (!*wwid)
		read_attribute(name, "wwid", wwid, sizeof wwid);
	read_attribute(name, "serial", serial, sizeof serial);
	disk.type = identity_type(&(struct disk_facts) { name, wwid, serial, uuid });
	drive = disk.type && identity_is_drive(disk.type);
	disk.bytes = drive ? 0 : read_number(name, "size") * SECTOR;    /* a drive stays the same with another medium */
	if (!disk.type || read_number(name, "partition") || read_number(name, "hidden") || has_multipath(name))
		return;
	text_printf(disk.name, sizeof disk.name, "%s", name);
	device_path(name, disk.device, sizeof disk.device);
	identity_make(&(struct disk_facts) { name, wwid, serial, uuid }, disk.id);
	if (!disk.bytes && !drive) {
		ju_set_str(scan->empty, name, disk.id);
		return;
	}
	read_attribute(name, "dm/name", mapped, sizeof mapped);
	text_printf(disk.path, sizeof disk.path, "%s%s", *mapped ? "/dev/mapper/" : "", *mapped ? mapped : disk.device);
	find_partitions(&disk);
	scan->v = xrealloc(scan->v, (scan->n + 1) * sizeof *scan->v);
	scan->v[scan->n++] = disk;
}

static void look_at_tape(struct scan *scan, const char *name)
{
	char wwid[IDENTITY_MAX];
	const struct disk_facts facts = { name, wwid, "", "" };
	struct scanned_disk tape = { 0 };

	SCAN_LINE(wwid, sizeof wwid, TAPES "/%s/device/wwid", name);
	tape.type = identity_type(&facts);
	if (!tape.type)
		return;
	identity_make(&facts, tape.id);
	text_printf(tape.name, sizeof tape.name, "%s", name);
	device_path(name, tape.device, sizeof tape.device);
	device_path(name, tape.path, sizeof tape.path);
	scan->v = xrealloc(scan->v, (scan->n + 1) * sizeof *scan->v);
	scan->v[scan->n++] = tape;
}

static int by_name(const void *a, const void *b)
{
	const char *x = ((const struct scanned_disk *)a)->name, *y = ((const struct scanned_disk *)b)->name;

	return strlen(x) == strlen(y) ? strcmp(x, y) : strlen(x) < strlen(y) ? -1 : 1;          /* sdb before sdaa */
}

void scan_disks(struct scan *ret)
{
	_cleanup_(strlist_done) struct strlist names = { 0 };

	*ret = (struct scan) { .empty = json_object() };
	FOR_NAMES(name, SYSFS)
		strlist_add(&names, name);
	for (size_t i = 0; i < names.n; i++)
		look_at(ret, names.v[i]);
	for (size_t i = 0; i < names.n; i++) {
		char uuid[IDENTITY_MAX];

		read_attribute(names.v[i], "dm/uuid", uuid, sizeof uuid);
		take_mapped_partition(ret, names.v[i], uuid);
	}
	FOR_NAMES(name, TAPES)
		look_at_tape(ret, name);
	find_paths(ret);
	if (ret->n)
		qsort(ret->v, ret->n, sizeof *ret->v, by_name);
}

void scan_done(struct scan *scan)
{
	for (size_t i = 0; i < scan->n; i++)
		free(scan->v[i].part);
	free(scan->v);
	json_decref(scan->empty);
	*scan = (struct scan) { 0 };
}
