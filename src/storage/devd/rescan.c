#include "storage/devd/rescan.h"

#include <fcntl.h>
#include <linux/fs.h>
#include <pthread.h>
#include <stdatomic.h>
#include <sys/ioctl.h>

static atomic_bool running;

/* Errors are ignored: the size stays 0, so devd repeats the rescan. */
static void *rescan(void *list)
{
	struct strlist *names = list;

	FOR_ALL(name, *names) {
		_cleanup_free_ char *order = xasprintf("/sys/class/block/%s/device/rescan", name);
		_cleanup_free_ char *device = xasprintf("/dev/%s", name);
		_cleanup_close_ int fd = open(order, O_WRONLY | O_CLOEXEC), disk = -1;

		if (fd >= 0 && write(fd, "1", 1) == 1 && (disk = open(device, O_RDONLY | O_CLOEXEC)) >= 0)
			(void)ioctl(disk, BLKRRPART);
	}
	strlist_done(names);
	free(names);
	running = false;
	return NULL;
}

bool rescan_reserved(const struct named_disk_list *disks, const struct scan *scan)
{
	struct strlist *names = xcalloc(1, sizeof *names);
	const char *name;
	pthread_t thread;
	json_t *id;
	bool any;

	json_object_foreach(scan->empty, name, id)
		FOR_ALL(disk, *disks)
			if (disk->scsi2 && *disk->id && streq(disk->id, json_string_value(id)))
				strlist_add(names, name);
	any = names->n;
	if (any && !running) {
		running = true;
		if (pthread_create(&thread, NULL, rescan, names) == 0) {
			(void)pthread_detach(thread);
			return true;
		}
		running = false;
	}
	strlist_done(names);
	free(names);
	return any;
}
