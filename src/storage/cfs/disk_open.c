/* Mounts and unmounts the file system, and keeps the records of the server in it. */
#include <dirent.h>
#include <errno.h>
#include <grp.h>
#include <linux/magic.h>
#include <linux/securebits.h>
#include <stdio.h>
#include <sys/file.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/statfs.h>
#include <sys/xattr.h>

#include "base/disk_names.h"
#include "base/log.h"
#include "storage/cfs/device.h"
#include "storage/cfs/disk_private.h"
#include "storage/cfs/ext4.h"
#include "storage/cfs/options.h"
#include "storage/mount/mountinfo.h"
#include "storage/mount/on_error.h"

#define ANSWERS_XATTR "trusted.parhelion.answers"
#define VERSION_XATTR "trusted.parhelion.version" /* of these attributes, as text; missing: 1 */
#define PADDING_XATTR "trusted.parhelion.padding"
#define PADDING_BYTES 1000 /* too much for an inode; fits into one block together with the answers */

/* The copies of the node's mounts would keep them in use, although the node has unmounted them. */
static void leave_mounts(const struct disk_setting *s)
{
	const char *const needed[] = { s->device, s->directory, "/dev/log", "/run/systemd", "/proc/self" };
	_cleanup_(mountinfo_done) struct mountinfo info = { 0 };

	(void)mountinfo_load(0, &info);
	for (size_t k = 0; k < info.n; k++) {
		const char *point = info.v[k].point;
		size_t n = strlen(point), i = 0;

		while (i < ARRAY_SIZE(needed) &&
		       (strncmp(needed[i], point, n) != 0 || (n > 1 && needed[i][n] != '/')))
			i++;
		if (i == ARRAY_SIZE(needed))
			(void)umount2(point, MNT_DETACH);
	}
}

static int mount_device(const struct disk_setting *s, struct err *err)
{
	_cleanup_(strlist_done) struct strlist rest = { 0 };
	_cleanup_free_ char *given = NULL, *data = NULL;
	struct err unsafe = { 0 };
	unsigned long flags = MS_NOATIME | (cfs_options_read(s->options, &rest).flags &
					    ~(unsigned long)MS_RDONLY); /* the server writes its epoch */

	/* The tree log of btrfs writes the changes of one file before older ones of others. */
	if (streq(s->fstype, "btrfs"))
		strlist_add(&rest, "notreelog");
	given = strlist_join(&rest, ",");
	data = fs_options_on_error(s->fstype, s->device, given);
	/* A private mount ends with this process, however it dies. */
	if (unshare(CLONE_NEWNS) < 0 || mount(NULL, "/", NULL, MS_REC | MS_PRIVATE, NULL) < 0)
		return err_set(err, -errno, "cannot make a private mount: %s", strerror(errno));
	leave_mounts(s);
	if (streq(s->fstype, "ext4") && ext4_repair(s->device, err) < 0)
		return -EIO;
	if (streq(s->fstype, "ext4") &&
	    ext4_check_features(s->device, &unsafe) < 0) /* Validate refuses only new ones */
		log_warn("%s", unsafe.text);
	if (mount(s->device, s->directory, s->fstype, flags, data) < 0)
		return err_set(err, -errno, "cannot mount %s (%s) on %s: %s", s->device, s->fstype,
			       s->directory, strerror(errno));
	return 0;
}

static int open_directory(int at, const char *name)
{
	if (mkdirat(at, name, 0700) < 0 && errno != EEXIST)
		return -errno;
	at = openat(at, name, O_RDONLY | O_DIRECTORY | O_CLOEXEC | O_NOFOLLOW);
	return at < 0 ? -errno : at;
}

static int open_directories(struct disk *d, const char *path, struct err *err)
{
	struct statfs fs;
	struct stat st;

	d->root = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (d->root < 0 || fstat(d->root, &st) < 0 || fstatfs(d->root, &fs) < 0)
		return err_set(err, -errno, "cannot open %s: %s", path, strerror(errno));
	if (fs.f_type == EXT4_SUPER_MAGIC &&
	    fs.f_bsize < BLOCK_BYTES) /* the answers of a node must fit into one */
		return err_set(err, -EINVAL,
			       "the file system has blocks of %ld bytes, but needs 4096: save its files, "
			       "then run mkfs.ext4 -b 4096",
			       (long)fs.f_bsize);
	d->root_file = st.st_ino;
	d->root_device = st.st_dev;
	d->own = open_directory(d->root, OWN_DIRECTORY);
	d->open = d->own < 0 ? d->own : open_directory(d->own, "open");
	d->nodes = d->open < 0 ? d->open : open_directory(d->own, "nodes");
	if (d->own >= 0 && flock(d->own, LOCK_EX | LOCK_NB) < 0)
		return err_set(err, -EBUSY, "another server has this file system");
	if (d->nodes < 0)
		return err_set(err, d->nodes, "cannot make %s/%s: %s", path, OWN_DIRECTORY,
			       strerror(-d->nodes));
	d->last = d->own;
	return 0;
}

/* 0: the attribute is missing; 1: it is in *ret. */
static int read_own(const struct disk *d, const char *name, void *ret, size_t size, struct err *err)
{
	ssize_t n = fgetxattr(d->own, name, ret, size);

	if (n == (ssize_t)size || (n < 0 && errno == ENODATA))
		return n >= 0;
	if (n < 0 && errno != ERANGE)
		return err_set(err, -errno, "cannot read the attribute %s of %s: %s", name, OWN_DIRECTORY,
			       strerror(errno));
	return err_set(err, -EBADMSG,
		       "the attribute %s of %s is damaged; mount the file system by hand, and remove it with "
		       "setfattr -x",
		       name, OWN_DIRECTORY);
}

static int check_version(const struct disk *d, struct err *err)
{
	char version[16] = "";

	if (fgetxattr(d->own, VERSION_XATTR, version, sizeof version - 1) < 0 ? errno != ERANGE
									      : streq(version, "1"))
		return 0;
	return err_set(err, -EPROTO, "a newer release has served this file system; install that release");
}

/* Makes the file for the answers of a node, with a block that it never gives back.  The padding differs
 * between nodes, because ext4 shares equal blocks. */
int disk_reserve_answers(struct disk *d, uint32_t node)
{
	char name[16], padding[PADDING_BYTES] = { (char)node };

	if (nodeset_has(d->reserved, node))
		return 0;
	snprintf(name, sizeof name, "%u", node);
	if (d->node[node] < 0)
		d->node[node] = openat(d->nodes, name, O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600);
	if (d->node[node] < 0 ||
	    (fsetxattr(d->node[node], PADDING_XATTR, padding, sizeof padding, XATTR_CREATE) < 0 &&
	     errno != EEXIST))
		return -errno;
	d->reserved |= node ? node_bit(node) : 0;
	return 0;
}

/* So a full file system can be served, and emptied.  If it is full already, each change tries again before it
 * begins. */
static void reserve(struct disk *d)
{
	static const struct stored_intent none;

	(void)fsetxattr(d->own, INTENT_XATTR, &none, sizeof none, XATTR_CREATE);
	for (uint32_t node = 1; node <= NODE_ID_MAX; node++)
		(void)disk_reserve_answers(d, node);
}

int disk_store_answers(struct disk *d, uint32_t node)
{
	struct cfs_bytes *bytes = answers_encode(d->answers, node);
	int r = disk_reserve_answers(d, node);

	if (r == 0 && fsetxattr(d->node[node], ANSWERS_XATTR, bytes->data, bytes->length, 0) < 0)
		r = -errno;
	cfs_bytes_unref(bytes);
	__atomic_store_n(&d->last, d->node[node] < 0 ? d->own : d->node[node], __ATOMIC_RELEASE);
	return r;
}

static int load_answers(struct disk *d, struct answers *answers, struct err *err)
{
	for (uint32_t node = 1; node <= NODE_ID_MAX; node++) {
		char data[4096], name[16];
		ssize_t n;

		snprintf(name, sizeof name, "%u", node);
		if (d->node[node] < 0)
			d->node[node] = openat(d->nodes, name, O_RDWR | O_CLOEXEC | O_NOFOLLOW);
		n = d->node[node] < 0 ? -1 : fgetxattr(d->node[node], ANSWERS_XATTR, data, sizeof data);
		if (n < 0 && errno != ENOENT && errno != ENODATA)
			return err_set(err, -errno, "cannot read the stored answers of node %u: %s", node,
				       strerror(errno));
		if (n >= 0 && answers_decode(answers, node, data, (size_t)n) < 0)
			return err_set(err, -EBADMSG,
				       "the stored answers of node %u are damaged; remove %s/nodes/%u from "
				       "the file system",
				       node, OWN_DIRECTORY, node);
	}
	return 0;
}

/* The last change may be without its answer. */
static int complete_change(struct disk *d, struct err *err)
{
	struct stored_intent s;
	struct file_handle_wire now = { 0 };
	struct cfs_bytes *bytes = NULL;
	int fd, r = read_own(d, INTENT_XATTR, &s, sizeof s, err);

	if (r <= 0)
		return r; /* 0: the file system is new */
	r = 0;
	fd = disk_open_handle(d, &s.directory, O_RDONLY | O_DIRECTORY);
	if (fd >= 0 && disk_get_handle(fd, s.intent.name, &now) == 0)
		bytes = cfs_bytes_new(&now, sizeof now);
	if (fd >= 0 && answers_complete(d->answers, &s.intent, now.file, bytes))
		r = disk_store_answers(d, s.intent.node);
	if (r == -ENOSPC) /* a stored change may lack room for its answer; the intent still has it */
		r = 0;
	if (fd >= 0)
		close(fd);
	cfs_bytes_unref(bytes);
	return r < 0 ? err_set(err, r, "cannot store an answer: %s", strerror(-r)) : 0;
}

/* On the disk before anybody hears of it, so that no two servers have the same. */
static int begin_epoch(struct disk *d, uint32_t wanted, struct err *err)
{
	uint32_t last = (uint32_t)(answers_last(d->answers) >> CFS_NUMBER_BITS), stored = 0;
	int r = read_own(d, EPOCH_XATTR, &stored, sizeof stored, err);

	if (r < 0)
		return r;
	last = MAX(last, stored);
	if (wanted && wanted <= last)
		return err_set(err, -EINVAL, "the file system was served in epoch %u, so epoch %u is too low",
			       last, wanted);
	d->epoch = wanted ? wanted : last + 1;
	if (fsetxattr(d->own, EPOCH_XATTR, &d->epoch, sizeof d->epoch, 0) < 0 || fsync(d->own) < 0)
		return err_set(err, -errno, "cannot write to the file system: %s", strerror(errno));
	return 0;
}

uint32_t disk_epoch(const struct disk *d)
{
	return d->epoch;
}

static int open_device(struct disk *d, const struct disk_setting *setting, struct disk **ret, struct err *err)
{
	int r = device_open(setting->device, cfs_options_read(setting->options, NULL).flags & MS_RDONLY,
			    setting->epoch, &d->device, err);

	if (r < 0) {
		(void)disk_close(d);
		return r;
	}
	d->epoch = setting->epoch;
	*ret = d;
	return 0;
}

int disk_open(const struct disk_setting *setting, struct disk **ret, struct err *err)
{
	struct disk *d = xcalloc(1, sizeof *d);
	int r = 0;

	d->root = d->own = d->open = d->nodes = d->current.fd = -1;
	memset(d->node, 0xff, sizeof d->node);
	d->answers = answers_new();
	pthread_mutex_init(&d->lock, NULL);
	if (streq(setting->fstype, GLOBAL_DEVICE_TYPE))
		return open_device(d, setting, ret, err);
	(void)umask(0);
	/* Files are created as their user, but with the rights of root: the kernel of the node has checked
	 * everything.  Root's supplementary groups are dropped, so that no user gets them. */
	if (prctl(PR_SET_SECUREBITS, SECBIT_NO_SETUID_FIXUP) < 0 || setgroups(0, NULL) < 0)
		r = err_set(err, -errno, "cannot keep the rights of root: %s", strerror(errno));
	if (r == 0 && *setting->device) {
		r = mount_device(setting, err);
		d->directory = r < 0 ? NULL : xstrdup(setting->directory);
	}
	r = r < 0 ? r : open_directories(d, setting->directory, err);
	r = r < 0 ? r : check_version(d, err);
	if (r == 0)
		reserve(d);
	r = r < 0 ? r : load_answers(d, d->answers, err);
	r = r < 0 ? r : complete_change(d, err);
	r = r < 0 ? r : begin_epoch(d, setting->epoch, err);
	if (r < 0) {
		(void)disk_close(d);
		return r;
	}
	*ret = d;
	return 0;
}

int disk_close(struct disk *d)
{
	int r;

	for (uint32_t node = 0; node <= NODE_ID_MAX; node++)
		closep(&d->node[node]);
	closep(&d->current.fd);
	closep(&d->root);
	closep(&d->own);
	closep(&d->open);
	closep(&d->nodes);
	r = d->directory && umount2(d->directory, 0) < 0 ? -errno : 0;
	for (struct map_entry *e; (e = map_any(&d->written));) {
		map_remove(&d->written, e);
		free(MAP_OWNER(e, struct written, map));
	}
	map_done(&d->written);
	device_close(d->device);
	answers_free(d->answers);
	free(d->directory);
	free(d);
	return r;
}

struct answers *disk_answers(const struct disk *d)
{
	struct answers *copy = answers_new();

	for (uint32_t node = 1; node <= NODE_ID_MAX; node++) {
		struct cfs_bytes *bytes = answers_encode(d->answers, node);
		int r = answers_decode(copy, node, bytes->data, bytes->length);

		assert(r == 0);
		cfs_bytes_unref(bytes);
	}
	return copy;
}

void disk_orphans(const struct disk *d, void (*found)(void *arg, uint64_t file), void *arg)
{
	int fd = openat(d->open, ".", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	DIR *dir = fd < 0 ? NULL : fdopendir(fd);

	for (struct dirent *e; dir && (e = readdir(dir));)
		if (e->d_name[0] != '.')
			found(arg, strtoull(e->d_name, NULL, 10));
	if (dir)
		closedir(dir);
}
