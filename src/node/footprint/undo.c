#include "node/footprint/undo.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/fs.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <sys/stat.h>

#include "base/disk_names.h"
#include "base/log.h"
#include "base/program.h"
#include "network/net/objects.h"
#include "node/footprint/blame.h"
#include "storage/mount/unmount.h"

#define UNMOUNT_MS    4500 /* programs that the cluster did not start are killed after a third of this */
#define IN_USE_MS     2000 /* the kernel releases the mounts of a killed server a moment later */
#define LOOK_AGAIN_MS 5

static int things_to_undo(json_t *blame, const struct look_settings *settings, const struct undo_plan *plan,
			  json_t **ret, struct err *err)
{
	_cleanup_json_ json_t *now = NULL;
	int r = look(settings, &now, err);

	if (r < 0)
		return r;
	blame_look(blame, now);
	return blame_to_undo(blame, plan, ret, err);
}

int footprint_check_undo(json_t *blame, const struct look_settings *settings, const struct undo_plan *plan,
			 struct err *err)
{
	_cleanup_json_ json_t *things = NULL;

	return things_to_undo(blame, settings, plan, &things, err);
}

static int unmount_all(const json_t *things, struct err *err)
{
	const char *id;
	json_t *v;

	json_object_foreach((json_t *)things, id, v) {
		_cleanup_shape_ const struct kernel_thing *thing = kernel_thing_read(v);
		const struct mount_line line = { .device = (char *)thing->source,
						 .point = (char *)thing->point };
		const struct unmount_options options = { .timeout_ms = UNMOUNT_MS };
		int r = *thing->point ? fs_unmount(&line, thing->local, &options, err) : 0;

		if (r < 0)
			return r;
	}
	return 0;
}

static bool is_to_remove(void *things, const struct net_object *object)
{
	if (!json_object_get(things, object->key))
		return false;
	log_notice("removing the %s, which a service has added", object->key);
	return true;
}

/* Mounts first: a file server may be behind one of the routes. */
static int remove_all(json_t *things, struct err *err)
{
	int r = unmount_all(things, err);

	for (enum net_object_kind kind = 0;
	     kind < NET_OBJECT_KIND_COUNT && r == 0 && json_object_size(things); kind++)
		r = net_objects_each(kind, is_to_remove, things, err);
	return r;
}

int footprint_remove(const struct strlist *names, struct err *err)
{
	_cleanup_json_ json_t *things = NULL, *disks = json_object();
	int r = look(&(struct look_settings){ .disks = disks }, &things, err);
	const char *id;
	void *next;
	json_t *v;

	json_object_foreach_safe(things, next, id, v) {
		_cleanup_shape_ const struct kernel_thing *thing = kernel_thing_read(v);

		if (!thing->exclusive || !strlist_has(names, *thing->point ? thing->point : thing->key))
			json_object_del(things, id);
	}
	return r < 0 ? r : remove_all(things, err);
}

/* The kernel refuses O_EXCL while anything is mounted from the disk, in whatever namespace.  If the writes
 * fail, the disk is fenced or gone, and the kernel drops them. */
static int release_device(const char *path, struct err *err)
{
	_cleanup_close_ int fd = -1;
	struct stat st;

	if (stat(path, &st) < 0 || !S_ISBLK(st.st_mode))
		return 0;
	for (int waited_ms = 0; (fd = open(path, O_RDONLY | O_EXCL | O_CLOEXEC | O_NONBLOCK)) < 0;
	     waited_ms += LOOK_AGAIN_MS) {
		if (errno != EBUSY || waited_ms >= IN_USE_MS)
			return err_set(err, -errno, "cannot give up the disk %s: %s", path, strerror(errno));
		(void)poll(NULL, 0, LOOK_AGAIN_MS);
	}
	(void)fsync(fd);
	(void)ioctl(fd, BLKFLSBUF, 0);
	return 0;
}

static int release_devices(const struct undo_plan *plan, struct err *err)
{
	_cleanup_(strlist_done) struct strlist paths = { 0 };
	int r = 0;

	FOR_ALL(path, plan->devices) {
		strlist_add(&paths, path);
		if (disk_name_in(path))
			disk_name_partitions(path, &paths);
	}
	for (size_t i = 0; i < paths.n && r == 0; i++)
		r = release_device(paths.v[i], err);
	return r;
}

int footprint_undo(json_t *blame, const struct look_settings *settings, const struct undo_plan *plan,
		   struct err *err)
{
	_cleanup_json_ json_t *things = NULL, *left = NULL;
	int r = things_to_undo(blame, settings, plan, &things, err);

	if (r == 0)
		r = remove_all(things, err);
	for (size_t i = 0; i < plan->commands.n && r == 0; i++)
		r = program_do((const char *const *)plan->commands.v[i]->argv.v, NULL, err);
	if (r == 0)
		r = release_devices(plan, err);
	if (r == 0)
		r = things_to_undo(blame, settings, plan, &left, err);
	if (r == 0 && json_object_size(left))
		return err_set(err, -EBUSY, "%s is still there",
			       json_object_iter_key(json_object_iter(left)));
	return r;
}
