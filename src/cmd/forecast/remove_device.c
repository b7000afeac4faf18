/* cluster remove-device: takes devices away from the running kernel, unless the cluster needs one of them. */
#include <errno.h>
#include <fcntl.h>
#include <sys/stat.h>

#include "base/disk_names.h"
#include "base/file.h"
#include "base/paths.h"
#include "cmd/cluster/cluster.h"
#include "cmd/forecast/check_removal.h"

/* The kernel removes the device when `text` is written to `file`. */
struct removal {
	char *file, *text;
	char *card; /* a directory of /sys: all devices below it go, too; NULL: none */
};

static void removal_done(struct removal *r)
{
	free(r->file);
	free(r->text);
	free(r->card);
}

static struct removal of_disk(const char *path)
{
	_cleanup_free_ char *real = realpath(path, NULL);

	return (struct removal){ xasprintf("/sys/class/block/%s/device/delete", basename(real ?: path)),
				 xstrdup("1") };
}

static struct removal of_adapter(const char *name)
{
	_cleanup_free_ char *link = xasprintf("/sys/class/net/%s/device", name);
	char *card = realpath(link, NULL);

	return (struct removal){ xasprintf("%s/driver/unbind", link), xstrdup(basename(card ?: "")), card };
}

static bool is_in(const char *dir, const char *name)
{
	_cleanup_free_ char *path = xasprintf("%s/%s", dir, name);

	return access(path, F_OK) == 0;
}

/* The device is one that removal_check() knows. */
static struct removal removal_of(const char *device)
{
	const char *name = disk_name_in(device) ?: device;
	_cleanup_free_ char *disk = xasprintf("%s%s", *name == '/' ? "" : PATH_DID "/dsk/", name);

	if (access(disk, F_OK) == 0)
		return of_disk(disk);
	if (is_in("/sys/class/net", device))
		return of_adapter(device);
	if (is_in("/sys/bus/pci/devices", device))
		return (struct removal){ xasprintf("/sys/bus/pci/devices/%s/remove", device), xstrdup("1") };
	return (struct removal){ xasprintf("/sys/devices/system/%s/%s/online",
					   text_after(device, "cpu") ? "cpu" : "memory", device),
				 xstrdup("0") };
}

static int check(const struct cmdline *line, const struct view *view, const char *device)
{
	bool known;
	_cleanup_free_ char *what = xasprintf("remove %s", device),
			    *why = removal_check(view, device, &known);
	_cleanup_(removal_done) struct removal removal = { 0 };

	if (why)
		return command_failed(line, known ? EXIT_STATE : EXIT_NO_OBJECT, what, why);
	removal = removal_of(device);
	if (access(removal.file, F_OK) < 0)
		return command_failed(
			line, EXIT_REFUSED, what,
			"the kernel cannot remove this device alone; name its card, if it has one");
	why = removal.card ? removal_check_below(view, removal.card) : NULL;
	return why ? command_failed(line, EXIT_STATE, what, why) : EXIT_OK;
}

static int carry_out(const struct cmdline *line, const char *device)
{
	_cleanup_(removal_done) struct removal removal = removal_of(device);
	_cleanup_free_ char *what = xasprintf("remove %s", device), *why = NULL;
	_cleanup_close_ int fd = open(removal.file, O_WRONLY | O_CLOEXEC);
	int r = fd < 0 ? -errno : file_write_fd(fd, removal.text, strlen(removal.text));

	if (r < 0) {
		why = xasprintf("cannot write to %s: %s; see dmesg", removal.file, strerror(-r));
		return command_failed(line, EXIT_IO, what, why);
	}
	(void)printf("%s: removed\n", device);
	return EXIT_OK;
}

/* One device at a time: two adapters may each be spare, but not both. */
int cluster_remove_device(const struct cmdline *line)
{
	_cleanup_(view_done) struct view view = { 0 };
	const char *device = line->operands.v[0];
	int r;

	if (geteuid() != 0)
		return command_failed(line, EXIT_PERMISSION, "remove a device", "only root may do that");
	r = view_read(line, true, &view);
	if (r == EXIT_OK)
		r = check(line, &view, device);
	return r == EXIT_OK ? carry_out(line, device) : r;
}
