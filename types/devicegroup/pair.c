/* A pair: a DRBD resource that the cluster sets up from two disks.  It moves like any other one (drbd.c).
 *
 *   Validate      the disks are blank; the name, the minor number and the mount point are free
 *   Init          a blank disk gets the metadata of DRBD; then as Boot
 *   Boot          writes the configuration, attaches the disk, connects.  Never overwrites a disk
 *   Prenet_start  while the property Format is set: declares the new disks equal, and makes the file system
 *   Fini          stops DRBD.  If the device group was deleted, removes everything but the data */
#include <errno.h>
#include <poll.h>

#include "base/paths.h"
#include "base/program.h"
#include "devicegroup/blank.h"
#include "devicegroup/fstab.h"
#include "devicegroup/new_filesystem.h"
#include "devicegroup/space.h"

/* clusterd sets the private addresses while the node joins, and has no event for that. */
#define ADDRESS_LOOK_MS 50
#define ADDRESS_LOOKS   600

#define RUN(err, ...) program_do((const char *[]) { __VA_ARGS__, NULL }, NULL, err)

static bool exists(const char *path) { return access(path, F_OK) == 0; }

static bool is_started(const struct devices *d)
{
	_cleanup_free_ char *path = xasprintf("/sys/block/drbd%d", d->minor);

	return exists(path);
}

/* ---- checks ---- */

/* DRBD gives up for good if it cannot listen. */
static int check_address(const struct sockaddr_in *address, struct err *err)
{
	_cleanup_close_ int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);

	(void)setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &(int) { 1 }, sizeof(int));      /* bind() reports a bad socket */
	for (int n = 0; bind(fd, (const struct sockaddr *)address, sizeof *address) < 0; n++) {
		if (errno != EADDRNOTAVAIL || n == ADDRESS_LOOKS)
			return err_set(err, -errno, "DRBD cannot use TCP port %u on the private address of this node: %s", ntohs(address->sin_port),
				       strerror(errno));
		(void)poll(NULL, 0, ADDRESS_LOOK_MS);
	}
	return 0;
}

static int check_resource_free(const struct devices *d, const struct pair *pair, struct err *err)
{
	_cleanup_free_ char *all = NULL, *name = xasprintf("resource %s {", d->name), *minor = xasprintf("minor %d;", d->minor);
	int status;

	if (!exists("/etc/drbd.conf"))
		return err_set(err, -ENOENT, "this node does not have the tools of DRBD: install the package drbd-utils");
	if (!exists("/proc/drbd") && RUN(NULL, "modprobe", "drbd") < 0)
		return err_set(err, -ENOENT, "the kernel of this node has no module drbd: install a kernel that has it");
	if (drbd_is_version_9())
		return err_set(err, -ENOTSUP, "this node has DRBD 9, and the cluster sets up only DRBD 8.4: write the resource yourself, "
			       "as cldevicegroup(1m) says");
	if (program_run((const char *[]) { "sh", "-c", "drbdadm dump all 2>&1", NULL }, &all, &status, err) < 0)
		return -EIO;
	if (status && !strstr(all, "no resources defined"))
		return err_set(err, -EINVAL, "the configuration of DRBD on this node has an error; see drbdadm dump");
	if (exists(pair->file) || exists(pair->disk_link) || strstr(all, name))
		return err_set(err, -EEXIST, "this node has a DRBD resource %s already: remove it from /etc/drbd.d, or choose another name", d->name);
	if (is_started(d) || strstr(all, minor))
		return err_set(err, -EEXIST, "another DRBD resource has %s: remove it from /etc/drbd.d, or give it a number below 100", pair->device);
	return check_address(&pair->link.own, err);
}

static int check(const struct devices *d, struct err *err)
{
	_cleanup_(pair_done) struct pair pair = { 0 };
	int r = pair_read(d, &pair, err);

	if (r < 0 || !d->is_new)
		return r;
	r = d->size_mib ? space_check_new(d, &pair, err) : blank_check_unshared(pair.disk, err) ?: blank_check(pair.disk, err);
	if (r == 0 && *d->mount_point)
		r = filesystem_check_new(d, pair.disk, err);
	return r == 0 ? check_resource_free(d, &pair, err) : r;
}

/* ---- start and stop of DRBD ---- */

static int stop(const struct devices *d, struct err *err) { return is_started(d) ? RUN(err, "drbdsetup", "down", d->name) : 0; }

/* udev makes the same link, but later, and only where it runs. */
static int link_device(const struct pair *pair, struct err *err)
{
	if (path_mkdirs(pair->directory, 0755) < 0 || (symlink(pair->device, pair->device_link) < 0 && errno != EEXIST))
		return err_set(err, -EIO, "cannot create %s: %s", pair->device_link, strerror(errno));
	return 0;
}

/* Stops DRBD first.  If it has run on while the node was no member, it takes its disk for up to date, which may be wrong. */
static int start(const struct devices *d, const struct pair *pair, struct err *err)
{
	_cleanup_free_ char *minor = xasprintf("%d", d->minor);

	if (stop(d, err) < 0 || check_address(&pair->link.own, err) < 0)
		return -EIO;
	if (RUN(err, "drbdsetup", "new-resource", d->name) == 0 && RUN(err, "drbdsetup", "new-minor", d->name, minor, "0") == 0 &&
	    RUN(err, "drbdadm", "attach", d->name) == 0 && link_device(pair, err) == 0 && drbd_connect(d->name, &pair->link, err) == 0)
		return 0;
	(void)RUN(NULL, "drbdsetup", "down", d->name);          /* the first error counts */
	return -EIO;
}

/* A disk that was replaced is blank, too.  DRBD then copies the other disk to it. */
static int set_up(const struct devices *d, bool accept_blank, struct err *err)
{
	_cleanup_(pair_done) struct pair pair = { 0 };
	int r = pair_read(d, &pair, err);

	if (r == 0 && *d->mount_point)
		r = fstab_add(pair.device_link, d->mount_point, err);
	if (r == 0 && !exists("/proc/drbd"))
		r = RUN(err, "modprobe", "drbd");
	if (r == 0 && d->size_mib)
		r = space_attach(d, &pair, accept_blank, err);
	if (r == 0 && accept_blank && !exists(pair.disk_link) && (r = blank_check_unshared(pair.disk, err)) == 0 &&
	    (r = blank_check(pair.disk, err)) == 0)
		r = pair_link_disk(&pair, err);
	if (r == 0)
		r = pair_write(d, &pair, err);
	if (r == 0 && accept_blank && blank_check(d->size_mib ? pair.meta_link : pair.disk_link, NULL) == 0)
		r = RUN(err, "drbdadm", "create-md", "--force", d->name);
	if (r == 0)
		r = start(d, &pair, err);
	return r < 0 ? err_prefix(err, r, "DRBD resource %s does not start", d->name) : 0;
}

static int install(const struct devices *d, struct err *err) { return set_up(d, true, err); }
static int prepare(const struct devices *d, struct err *err) { return set_up(d, false, err); }

/* ---- the primary ---- */

/* Copying is needless, because nobody reads a block that was never written. */
static int skip_first_copy(const struct devices *d, struct err *err)
{
	_cleanup_free_ char *volume = xasprintf("%s/0", d->name);

	if (!drbd_wait_connected(d))
		return err_set(err, -ENOTCONN, "DRBD resource %s does not reach the other node: see its log, and allow TCP port %d in the firewalls",
			       d->name, PORT_OF_MINOR_0 + d->minor);
	return drbd_disks_are(d, DRBD_NO_DATA) ? RUN(err, "drbdadm", "new-current-uuid", "--clear-bitmap", volume) : 0;
}

/* The cluster only logs a failure of Init or Boot.  So this tries again, and reports the reason. */
static int take(const struct devices *d, struct err *err)
{
	_cleanup_free_ char *device = xasprintf("/dev/drbd%d", d->minor);
	int r = is_started(d) ? 0 : prepare(d, err);

	if (r == 0 && d->format && drbd_disks_are(d, "Inconsistent/"))
		r = skip_first_copy(d, err);
	if (r == 0)
		r = drbd_kind.take(d, err);
	return r == 0 && d->format && *d->mount_point ? filesystem_make(d, device, err) : r;
}

static int give_up(const struct devices *d, struct err *err) { return is_started(d) ? drbd_kind.give_up(d, err) : 0; }

int pair_check_resize(const struct devices *d, struct err *err)
{
	_cleanup_free_ char *roles = NULL;

	if (program_do((const char *[]) { "drbdadm", "role", d->name, NULL }, &roles, err) < 0)
		return -EIO;
	if (streq(roles, "Secondary/Primary"))
		return 0;
	if (!streq(roles, "Primary/Secondary") || !drbd_disks_are(d, "UpToDate/UpToDate"))
		return err_set(err, -EBUSY, "device group %s must be online, with both copies up to date; see cldevicegroup status", d->name);
	return 1;
}

/* Nobody reads a block that was never written, so the new part needs no copy. */
int pair_resize(const struct devices *d, struct err *err)
{
	_cleanup_free_ char *device = xasprintf("/dev/drbd%d", d->minor);
	int r = pair_check_resize(d, err);

	return r <= 0 ? r : RUN(err, "drbdadm", "--", "--assume-clean", "resize", d->name) ?: RUN(err, "resize2fs", device);
}

/* ---- removal ---- */

/* The metadata are at the end of the disk.  Without them it is an ordinary disk with the file system. */
static int uninstall(const struct devices *d, struct err *err)
{
	_cleanup_(pair_done) struct pair pair = { 0 };
	int r = stop(d, err);

	if (r == 0)
		r = devices_are_deleted(d, err);
	if (r <= 0)
		return r;
	if (pair_read(d, &pair, err) < 0)
		return -EIO;
	if (d->size_mib)                        /* with Format the creation has failed, and the files are still where they were */
		r = space_release(d, d->format, err);
	else
		r = exists(pair.disk_link) ? RUN(err, "wipefs", "--quiet", "--all", "--types", "drbd", pair.disk_link) : 0;
	(void)unlink(pair.file);                /* each may be missing after a failed creation */
	(void)unlink(pair.disk_link);
	(void)unlink(pair.meta_link);
	(void)unlink(pair.device_link);
	(void)rmdir(pair.directory);
	return fstab_remove(pair.device_link, err) < 0 ? -EIO : r;
}

const struct device_kind pair_kind = {
	.name = "drbd", .check = check, .take = take, .give_up = give_up, .prepare = prepare, .install = install, .uninstall = uninstall,
	.watch = drbd_watch,
};
