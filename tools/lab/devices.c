/* /dev of a node: a small file system of its own.  So links such as /dev/did/dsk/d1 belong to one node, and a node does not see the
 * disks and watchdogs of the host.  clusterlab adds the shared disks of the node. */
#include <stdio.h>
#include <stdlib.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "base/macros.h"
#include "labnode.h"

#define LOOP_MAJOR 7
#define LOOP_COUNT 64 /* mount -o loop needs the device file of the loop device that the kernel chooses; clusterlab_disks.py has the same number */

static const struct device {
	const char *name;
	mode_t mode;
	unsigned int major, minor; /* fixed numbers, see Documentation/admin-guide/devices.txt of the kernel */
} devices[] = {
	{"null", 0666, 1, 3},
	{"zero", 0666, 1, 5},
	{"full", 0666, 1, 7},
	{"random", 0666, 1, 8},
	{"urandom", 0666, 1, 9},
	{"kmsg", 0644, 1, 11},
	{"tty", 0666, 5, 0},
	{"console", 0600, 5, 1},
	{"ptmx", 0666, 5, 2},
	{"net/tun", 0666, 10, 200},
	{"fuse", 0666, 10, 229},
	{"mapper/control", 0600, 10, 236},
	{"loop-control", 0660, 10, 237},
};

static const struct {
	const char *name, *target;
} links[] = {
	{"fd", "/proc/self/fd"},
	{"stdin", "/proc/self/fd/0"},
	{"stdout", "/proc/self/fd/1"},
	{"stderr", "/proc/self/fd/2"},
};

static const struct {
	const char *name;
	mode_t mode;
} directories[] = {{"net", 0755}, {"mapper", 0755}, {"pts", 0755}, {"shm", 01777}};

static void make_device(const char *name, mode_t mode, unsigned int major, unsigned int minor)
{
	if (mknod(name, mode, makedev(major, minor)) < 0)
		die_errno("cannot create /dev/%s", name);
}

/* Relative names, because absolute ones would still lead to /dev of the host. */
void devices_make(const char *dev)
{
	mode_t before = umask(0);

	if (mount("dev", dev, "tmpfs", MS_NOSUID, "mode=755") < 0 || chdir(dev) < 0)
		die_errno("cannot mount %s", dev);
	for (size_t i = 0; i < ARRAY_SIZE(directories); i++)
		if (mkdir(directories[i].name, directories[i].mode) < 0)
			die_errno("cannot create /dev/%s", directories[i].name);
	for (size_t i = 0; i < ARRAY_SIZE(devices); i++)
		make_device(devices[i].name, S_IFCHR | devices[i].mode, devices[i].major, devices[i].minor);
	for (unsigned int i = 0; i < LOOP_COUNT; i++) {
		char name[16];
		snprintf(name, sizeof name, "loop%u", i);
		make_device(name, S_IFBLK | 0660, LOOP_MAJOR, i);
	}
	for (size_t i = 0; i < ARRAY_SIZE(links); i++)
		if (symlink(links[i].target, links[i].name) < 0)
			die_errno("cannot create /dev/%s", links[i].name);
	/* The terminals of the host: otherwise the terminal of `clusterlab shell` would have no name in the node. */
	if (mount("/dev/pts", "pts", NULL, MS_BIND, NULL) < 0 || mount("tmpfs", "shm", "tmpfs", MS_NOSUID | MS_NODEV, "mode=1777") < 0)
		die_errno("cannot mount /dev/pts and /dev/shm");
	(void)umask(before);
	if (chdir("/") < 0)
		die_errno("/");
}
