#include "cmd/nodes/quorum_disk.h"

#include <fcntl.h>

#include "base/json.h"
#include "base/paths.h"
#include "base/scan.h"
#include "cmd/disks/device_groups.h"
#include "cmd/nodes/quorum_type.h"
#include "node/quorum/block.h"

/* Partitioning tools leave the first MiB free.  Partition tables and boot loaders are at its start, so the
 * keys go to its end. */
#define GAP_END	     ((size_t)1 << 20)
#define GAP_OFFSET   (GAP_END - QD_AREA_BYTES)
#define SYSFS_SECTOR 512

/* ---- the place of the keys ---- */

static char *path_of(const struct disk_status *disk, const char *slice)
{
	return xasprintf(PATH_DID "/rdsk/%s%s", disk->name, slice);
}

static bool is_fenced(const struct disk_status *disk)
{
	return *disk->identity && !streq(disk->fencing, "nofencing");
}

/* Reads past the page cache, because another node may have written. */
static bool is_blank(const char *path, size_t offset)
{
	_cleanup_close_ int fd = open(path, O_RDONLY | O_DIRECT | O_CLOEXEC);
	_cleanup_free_ char *area = aligned_alloc(QD_BLOCK_BYTES, QD_AREA_BYTES);

	if (fd < 0 || !area || pread(fd, area, QD_AREA_BYTES, (off_t)offset) != (ssize_t)QD_AREA_BYTES)
		return false;
	return !area[0] && memcmp(area, area + 1, QD_AREA_BYTES - 1) == 0;
}

/* The disk has partitions, and none begins before GAP_END. */
static bool has_gap(const char *path)
{
	_cleanup_free_ char *device = realpath(path, NULL);
	const char *disk = device ? strrchr(device, '/') + 1 : NULL;
	bool any = false;

	if (!disk)
		return false;
	FOR_NAMES(name, "/sys/class/block/%s", disk) {
		char start[24];

		if (!text_after(name, disk) ||
		    scan_text(start, sizeof start, "/sys/class/block/%s/%s/start", disk, name) <= 0)
			continue;
		if (strtoull(start, NULL, 10) * SYSFS_SECTOR < GAP_END)
			return false;
		any = true;
	}
	return any;
}

void quorum_disk_place(const struct disk_status *disk, json_t *request)
{
	json_t *props = ju_obj(request, "props");
	_cleanup_free_ char *whole = path_of(disk, ""), *slice = path_of(disk, "s2");

	if (is_fenced(disk)) {
		ju_set_str(request, "type", "scsi3");
		ju_set_str(props, "path", whole);
		return;
	}
	if (!streq(ju_str(request, "type", ""), "shared_disk") || json_object_get(props, "offset") ||
	    !has_gap(whole))
		return;
	/* An empty partition 2 serves if there is something in the gap. */
	if (is_blank(whole, GAP_OFFSET) || !is_blank(slice, 0)) {
		_cleanup_free_ char *offset = xasprintf("%zu", GAP_OFFSET);

		ju_set_str(props, "path", whole);
		ju_set_str(props, "offset", offset);
	}
}

/* ---- the choice ---- */

enum fitness { UNFIT, EMPTY, PARTITIONED, FENCED };

static enum fitness fitness_of(const struct view *view, const struct disk_status *disk)
{
	_cleanup_free_ char *whole = path_of(disk, ""), *slice = path_of(disk, "s2");

	if (disk->unclaimed || disk->nodes.n < 2 || disk->nodes.n < view->status->nodes.n)
		return UNFIT;
	if (streq(disk->default_fencing, "scsi2"))
		return UNFIT;
	FOR_ALL(path, disk->paths)
		if (streq(path->status, "Fail") || streq(path->status, "Unknown"))
			return UNFIT;
	if (is_fenced(disk))
		return FENCED;
	if (has_gap(whole))
		return is_blank(whole, GAP_OFFSET) ? PARTITIONED : UNFIT;
	if (device_group_with_disk(&view->status->device_groups, disk->name))
		return UNFIT;
	return is_blank(whole, 0) && is_blank(slice, 0) ? EMPTY : UNFIT;
}

/* Of equally fit disks the smallest one. */
static const struct disk_status *choose(const struct view *view, enum fitness *ret_fitness)
{
	const struct disk_status *best = NULL;

	*ret_fitness = UNFIT;
	FOR_ALL(disk, view->status->disks) {
		enum fitness fitness = fitness_of(view, disk);

		if (fitness > *ret_fitness ||
		    (best && fitness == *ret_fitness &&
		     strtoull(disk->size, NULL, 10) < strtoull(best->size, NULL, 10))) {
			best = disk;
			*ret_fitness = fitness;
		}
	}
	return best;
}

int quorum_disk_autoconfig(const struct cmdline *line, bool only_print)
{
	_cleanup_(view_done) struct view view = { 0 };
	_cleanup_free_ char *what = NULL;
	const struct disk_status *disk;
	enum fitness fitness;
	json_t *props;
	int r = view_read(line, false, &view);

	if (r != EXIT_OK)
		return r;
	if (view.status->quorum.devices.n) {
		command_note(line, "The cluster has the quorum device %s already, so none is added",
			     view.status->quorum.devices.v[0]->name);
		return EXIT_OK;
	}
	disk = choose(&view, &fitness);
	if (!disk)
		return command_failed(
			line, EXIT_STATE, "choose a quorum device",
			"no claimed disk that all nodes can use is fenced, partitioned or empty; run "
			"cldevice populate, or name a device");
	(void)printf("%s %s as the quorum device.\n", only_print ? "Would add" : "Adding", disk->name);
	if (fitness == EMPTY)
		(void)printf("Its keys are at its start, so keep no data on it.\n");
	(void)fflush(stdout);
	if (only_print)
		return EXIT_OK;
	props = json_object();
	quorum_device_props(disk->name, "shared_disk", props);
	what = xasprintf("add quorum device %s", disk->name);
	return quorum_device_add(line,
				 ju_pack("{ss,ss,ss,so}", "op", "quorum_add", "name", disk->name, "type",
					 "shared_disk", "props", props),
				 what);
}
