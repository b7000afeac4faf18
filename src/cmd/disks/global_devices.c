#include "cmd/disks/global_devices.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>

#include "base/disk_names.h"
#include "base/program.h"
#include "cmd/disks/disks.h"
#include "cmd/groups/filesystem.h"
#include "storage/mount/filesystem.h"

#define LOSETUP "/sbin/losetup"

struct target {                         /* what the operand names */
	const struct cmdline *line;
	struct objects objects;
	const char *disk, *name;        /* "d4"; "d4" or "d4s1".  Both "vg1-data" for a volume */
	const char *device;             /* what share takes: "d4", "/dev/vg1/data" */
	const char *type;               /* of the disk; "volume" */
	char *what, *point, *file, *volume;
	const char *group;              /* of its server; NULL: the disk is not shared */
};

static void target_done(struct target *t)
{
	objects_done(&t->objects);
	free(t->what);
	free(t->point);
	free(t->file);
	free(t->volume);
}

static int _printf_(3, 4) refuse(const struct target *t, int code, const char *format, ...)
{
	struct err why;

	TEXT_FORMAT(why.text, format);
	return command_failed(t->line, code, t->what, why.text);
}

/* A volume is given by its path.  While it is shared, its global name works, too. */
static int find_volume(struct target *t, const char *given)
{
	bool by_path = *given == '/' && !disk_name_in(given);
	_cleanup_free_ char *point = NULL;
	const struct group_config *group;
	const struct resource_config *server;

	t->volume = *given == '/' ? disk_name_shared(given) : xstrdup(given);
	point = disk_name_mount_point(t->volume ?: "");
	server = filesystem_find(&t->objects, point, &group);
	if (by_path && !t->volume)
		return refuse(t, EXIT_NO_OBJECT, "it is no disk of this cluster; cldevice list shows them, and a volume is "
			      "/dev/GROUP/VOLUME, /dev/md/GROUP or /dev/drbd/by-res/GROUP/0");
	if (!by_path && !server)
		return refuse(t, EXIT_NO_OBJECT, "it is no disk of this cluster; cldevice list shows them");
	t->disk = t->name = t->volume;
	t->device = server ? resource_prop(server, "Device")->value : given;
	t->type = "volume";
	if (by_path && (!streq(t->device, given) || FIND(t->objects.status->disks, name, t->volume)))
		return refuse(t, EXIT_EXISTS, "another device has the global name %s; rename the volume", t->volume);
	return EXIT_OK;
}

static int with_target(const struct cmdline *line, const char *verb, int (*act)(const struct target *t))
{
	const char *given = line->operands.v[0];
	_cleanup_(target_done) struct target t = { .line = line, .what = xasprintf("%s %s", verb, given) };
	const struct disk_status *disk;
	const struct group_config *group;
	int r = objects_read(line, &t.objects);

	if (r != EXIT_OK)
		return r;
	disk = disk_find_part(&t.objects.status->disks, given, &t.name);
	if (disk) {
		t.disk = t.device = disk->name;
		t.type = disk->type;
	} else if ((r = find_volume(&t, given)) != EXIT_OK) {
		return r;
	}
	t.point = disk_name_mount_point(t.disk);
	t.file = xasprintf("%s/%s", t.point, t.name);
	t.group = filesystem_find(&t.objects, t.point, &group) ? group->name : NULL;
	return act(&t);
}

/* ---- loop devices of this node ---- */

static bool is_served(const struct target *t)
{
	_cleanup_(strlist_done) struct strlist masters = { 0 };

	group_masters(&t->objects, t->group, &masters);
	return masters.n && fs_is_mounted(t->point);
}

/* Without a server, each access to the file would wait for one. */
static int check_file(const struct target *t)
{
	if (geteuid() != 0)
		return refuse(t, EXIT_PERMISSION, "only root may do that");
	if (!t->group)
		return refuse(t, EXIT_STATE, "the disk is not shared; first: cldevice share %s", t->device);
	if (!is_served(t))
		return refuse(t, EXIT_STATE, "no node serves the disk; first: clresourcegroup online -e %s", t->group);
	if (access(t->file, F_OK) < 0)
		return refuse(t, EXIT_NO_OBJECT, "the disk had no such partition when it was shared; see ls " PATH_GLOBAL "/dsk");
	return EXIT_OK;
}

static int run_losetup(const struct target *t, const char *const argv[], char **ret_output)
{
	struct err err = { 0 };

	return program_do(argv, ret_output, &err) < 0 ? refuse(t, EXIT_STATE, "%s", err.text) : EXIT_OK;
}

static int attach(const struct target *t)
{
	const char *const argv[] = { LOSETUP, "--find", "--show", "--nooverlap", t->file, NULL };
	int r = check_file(t);

	return r == EXIT_OK ? run_losetup(t, argv, NULL) : r;
}

static int detach_loop(const struct target *t, const char *loop)
{
	int fd = open(loop, O_RDONLY | O_EXCL | O_CLOEXEC);

	if (fd < 0 && errno == EBUSY)
		return refuse(t, EXIT_STATE, "%s is in use; unmount it first", loop);
	closep(&fd);
	return run_losetup(t, (const char *const[]){ LOSETUP, "--detach", loop, NULL }, NULL);
}

static int detach(const struct target *t)
{
	const char *const argv[] = { LOSETUP, "--noheadings", "--output", "NAME", "--associated", t->file, NULL };
	_cleanup_(strlist_done) struct strlist loops = { 0 };
	_cleanup_free_ char *output = NULL;
	int r = check_file(t);

	if (r == EXIT_OK)
		r = run_losetup(t, argv, &output);
	if (r != EXIT_OK)
		return r;
	strlist_split(&loops, output, "\n");
	for (size_t i = 0; i < loops.n && r == EXIT_OK; i++)
		r = detach_loop(t, loops.v[i]);
	return loops.n ? r : refuse(t, EXIT_STATE, "it is not attached on this node");
}

/* ---- the server ---- */

static int check_whole(const struct target *t)
{
	return streq(t->name, t->disk) ? EXIT_OK : refuse(t, EXIT_STATE, "a disk is shared with all its partitions: give %s", t->disk);
}

static int check_type(const struct target *t)
{
	if (streq(t->type, "tape"))
		return refuse(t, EXIT_STATE, "a tape drive needs no sharing; each node has it as " PATH_GLOBAL "/rmt/%s", t->disk + 1);
	return EXIT_OK;
}

static int share(const struct target *t)
{
	int r = t->group ? refuse(t, EXIT_EXISTS, "resource group %s shares the disk already", t->group) : check_whole(t);

	if (r == EXIT_OK)
		r = check_type(t);
	return r == EXIT_OK ? filesystem_add_disk(t->line, &t->objects, t->device, t->what) : r;
}

static int unshare_disk(const struct target *t)
{
	int r = t->group ? check_whole(t) : refuse(t, EXIT_STATE, "the disk is not shared");

	return r == EXIT_OK ? filesystem_remove(t->line, &t->objects, t->point, t->what) : r;
}

int global_device_share(const struct cmdline *line)   { return with_target(line, "share", share); }
int global_device_unshare(const struct cmdline *line) { return with_target(line, "unshare", unshare_disk); }
int global_device_attach(const struct cmdline *line)  { return with_target(line, "attach", attach); }
int global_device_detach(const struct cmdline *line)  { return with_target(line, "detach", detach); }
