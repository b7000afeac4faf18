#include "storage/devd/names.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>

#include "base/buf.h"
#include "base/disk_names.h"
#include "base/file.h"
#include "base/json.h"
#include "base/log.h"
#include "base/paths.h"
#include "storage/devd/node_names.h"
#include "storage/devd/volumes.h"

#define LIST        "/var/cluster/did"
#define UDEV_SOCKET "/run/udev/control"

const struct named_disk *names_find(const struct named_disk_list *disks, const struct scanned_disk *s)
{
	const struct named_disk *moved = &no_named_disk;

	FOR_ALL(disk, *disks) {
		if (!streq(disk->id, s->id))
			continue;
		if (streq(disk->path, s->path))
			return disk;
		if (*s->id)
			moved = disk;
	}
	return moved;
}

/* ---- links ---- */

static void add_remote_link(struct links *links, char *name /* taken */)
{
	_cleanup_free_ char *file = xasprintf(PATH_GLOBAL_REMOTE "/%s", name);

	links_add(links, name, file);
}

static void add_remote_links(struct links *links, const struct devd_request *config, bool tapes)
{
	FOR_ALL(device, config->remote) {
		if (device->tape != tapes || links_has(links, device->name))
			continue;
		add_remote_link(links, xstrdup(device->name));
		for (int slice = 1; device->slices && slice <= REMOTE_SLICES; slice++)
			add_remote_link(links, xasprintf("%ss%d", device->name, slice));
	}
}

static void make_global_links(const struct links *direct, const struct devd_request *config)
{
	const struct strlist *shared = &config->shared;
	_cleanup_(links_done) struct links links = { 0 };

	FOR_ALL(name, *shared) {
		_cleanup_free_ char *point = disk_name_mount_point(name), *file = xasprintf("%s/%s", point, name);

		links_add(&links, xstrdup(name), file);
	}
	for (size_t i = 0; i < direct->n; i++) {
		_cleanup_free_ char *disk = disk_name_whole(direct->v[i].name);

		if (!strlist_has(shared, disk))
			links_add(&links, xstrdup(direct->v[i].name), direct->v[i].target);
	}
	add_remote_links(&links, config, false);
	links_make(PATH_GLOBAL "/dsk", &links);
	links_make(PATH_GLOBAL "/rdsk", &links);
	node_names_apply(config, &links);
}

/* The tape drive d1024 is rmt/1024.  rmt/1024n does not rewind. */
static void make_tape_links(const struct devd_request *config, const struct named_disk_list *disks, const struct scan *scan)
{
	_cleanup_(links_done) struct links links = { 0 };

	for (size_t i = 0; i < scan->n; i++) {
		const struct scanned_disk *s = &scan->v[i];
		const char *number = streq(s->type, "tape") ? text_after(names_find(disks, s)->name, "d") : NULL;
		_cleanup_free_ char *no_rewind = number ? xasprintf("/dev/n%s", s->name) : NULL;

		if (!number)
			continue;
		links_add(&links, xstrdup(number), s->device);
		links_add(&links, xasprintf("%sn", number), no_rewind);
	}
	links_make(PATH_DID "/rmt", &links);
	add_remote_links(&links, config, true);
	links_make(PATH_GLOBAL "/rmt", &links);
}

/* ---- udevd ---- */

static json_t *read_list(void)
{
	json_t *list = json_load_file(path_state(LIST), 0, NULL);

	return json_is_array(list) ? list : (json_decref(list), json_array());
}

static void write_list(const json_t *disks)
{
	_cleanup_free_ char *text = json_dumps(disks, JSON_INDENT(1));
	struct err err = { 0 };

	if (text && file_replace(path_state(LIST), text, &err) < 0)
		log_err("%s", err.text);
}

/* udevd reads its rules again for a device that has an event. */
static void trigger(const struct scan *scan)
{
	for (size_t i = 0; i < scan->n; i++) {
		_cleanup_free_ char *path = xasprintf("/sys/class/block/%s/uevent", scan->v[i].name);
		_cleanup_close_ int fd = open(path, O_WRONLY | O_CLOEXEC);

		if (streq(scan->v[i].type, "tape"))
			continue;
		if (fd < 0 || write(fd, "change", 6) < 0)
			log_warn("cannot tell udevd that %s has another name: %s", scan->v[i].name, strerror(errno));
	}
}

void names_apply(const struct devd_request *config, const struct scan *scan)
{
	_cleanup_shape_ const struct named_disk_list *disks = named_disk_list_read(config->disks);
	_cleanup_json_ json_t *list = read_list();
	struct links links = { 0 };

	for (size_t i = 0; i < scan->n; i++) {
		const struct scanned_disk *s = &scan->v[i];
		const char *name = names_find(disks, s)->name;

		if (!*name || streq(s->type, "tape"))
			continue;
		links_add(&links, xstrdup(name), s->device);
		if (!s->part_count)             /* "slice 2" is the whole disk, as configurations of Sun Cluster name it */
			links_add(&links, xasprintf("%ss2", name), s->device);
		for (size_t k = 0; k < s->part_count; k++)
			links_add(&links, xasprintf("%ss%u", name, s->part[k].number), s->part[k].device);
	}
	links_make(PATH_DID "/dsk", &links);
	links_make(PATH_DID "/rdsk", &links);
	make_global_links(&links, config);
	volumes_apply(config);
	make_tape_links(config, disks, scan);
	links_done(&links);
	if (json_equal(list, config->disks))
		return;
	write_list(config->disks);
	if (access(UDEV_SOCKET, F_OK) == 0)
		trigger(scan);
}

int names_print(const char *device)
{
	_cleanup_free_ char *path = xasprintf("/dev/%s", device);
	_cleanup_json_ json_t *list = read_list();
	_cleanup_shape_ const struct named_disk_list *disks = named_disk_list_read(list);
	struct scan scan;

	scan_disks(&scan);
	for (size_t i = 0; i < scan.n; i++) {
		const struct scanned_disk *s = &scan.v[i];
		const char *name = names_find(disks, s)->name;

		if (*name && streq(s->device, path))
			(void)printf("DID_NAME=%s\n", name);
		for (size_t k = 0; *name && k < s->part_count; k++)
			if (streq(s->part[k].device, path))
				(void)printf("DID_NAME=%ss%u\n", name, s->part[k].number);
	}
	scan_done(&scan);
	return 0;
}
