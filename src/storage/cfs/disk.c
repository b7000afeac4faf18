/* How a change happens once: see answers.h.  All changes come from one thread, so their order in the journal of the file system is the order in which
 * they are made here.  The last step of each change is to store its answer.  So when that is on the disk, the change is, too. */
#include "storage/cfs/disk.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/fs.h>
#include <linux/magic.h>
#include <linux/securebits.h>
#include <pthread.h>
#include <sched.h>
#include <stdio.h>
#include <sys/file.h>
#include <sys/ioctl.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/statfs.h>
#include <sys/statvfs.h>
#include <sys/sysmacros.h>
#include <sys/xattr.h>

#include "base/buf.h"
#include "base/disk_names.h"
#include "base/log.h"
#include "storage/cfs/device.h"
#include "storage/cfs/ext4.h"
#include "storage/cfs/fileop.h"
#include "storage/cfs/map.h"
#include "storage/cfs/options.h"
#include "storage/cfs/rights.h"
#include "storage/mount/mountinfo.h"

#define OWN_DIRECTORY ".parhelion"
#define INTENT_XATTR  "trusted.parhelion.intent"
#define ANSWERS_XATTR "trusted.parhelion.answers"
#define EPOCH_XATTR   "trusted.parhelion.epoch"
#define VERSION_XATTR "trusted.parhelion.version"       /* of these attributes, as text; missing: 1 */
#define PADDING_XATTR "trusted.parhelion.padding"
#define PADDING_BYTES 1000              /* too much for an inode; fits into one block together with the answers */
#define LIST_BYTES    (32 * 1024)
#define ROOM_BYTES    (64u << 20)       /* with less free space nobody gets a delegation, so that write() itself reports a full disk */
#define ROOM_FILES   4096
#define LINGER_BYTES (256 * 1024)       /* a larger file is seldom replaced twice during one system call */
#define STREAM_BYTES  (1u << 20)        /* after so much sequential data, the disk starts to write it */
#define BLOCK_BYTES   4096
#define DIRECT_BYTES  (64 * 1024)       /* the largest write that bypasses the cache */

struct written {                        /* a file with data that is not on the disk */
	struct map_entry map;
	struct file_handle_wire handle;
	uint64_t number;                /* of the last write */
};

struct stored_intent {
	struct cfs_intent intent;
	struct file_handle_wire directory;
};

/* The file that was written last stays open: at each close, ext4 and xfs give up the blocks that they have set aside for it. */
struct current {
	struct file_handle_wire handle;
	int      fd;                    /* negative: none */
	uint64_t start, end;            /* sequential data that the disk has not begun to write */
};

struct disk {
	struct device *device;          /* a global device instead of a file system; or NULL */
	char *directory;                /* mounted by us; NULL: it was mounted already */
	int   root, own, open, nodes;   /* directories */
	int   node[NODE_ID_MAX + 1];    /* files with the answers */
	nodeset reserved;               /* those that have their space */
	int   last;                     /* the one with the last answer.  Atomic: written by the thread of changes */
	uint64_t root_file;
	dev_t root_device;
	uint32_t epoch;
	struct answers *answers;
	struct current current;         /* for the thread of changes, and for others while that is idle */
	pthread_mutex_t lock;           /* for `written` and `number` */
	struct map written;
	uint64_t number;                /* counts the writes */
};

/* ---- handles ---- */

static int open_handle(const struct disk *d, const struct file_handle_wire *h, int flags)
{
	union { struct file_handle h; char room[sizeof(struct file_handle) + FILE_HANDLE_MAX]; } u;
	int fd;

	if (!h->length) {                       /* a node does not know the root yet */
		fd = openat(d->root, ".", flags | O_CLOEXEC);
		return fd < 0 ? -errno : fd;
	}
	u.h.handle_bytes = h->length;
	u.h.handle_type = h->type;
	memcpy(u.h.f_handle, h->bytes, FILE_HANDLE_MAX);
	fd = open_by_handle_at(d->root, &u.h, flags | O_CLOEXEC);
	return fd < 0 ? -errno : fd;
}

static int get_handle(int directory, const char *name, struct file_handle_wire *ret)
{
	union { struct file_handle h; char room[sizeof(struct file_handle) + FILE_HANDLE_MAX]; } u = { .h.handle_bytes = FILE_HANDLE_MAX };
	struct stat st;
	int mount;

	if (name_to_handle_at(directory, name, &u.h, &mount, *name ? 0 : AT_EMPTY_PATH) < 0 ||
	    fstatat(directory, name, &st, AT_SYMLINK_NOFOLLOW | AT_EMPTY_PATH) < 0)
		return -errno;
	*ret = (struct file_handle_wire){ .file = st.st_ino, .type = u.h.handle_type, .length = u.h.handle_bytes };
	memcpy(ret->bytes, u.h.f_handle, u.h.handle_bytes);
	return 0;
}

/* The inode number of an entry; 0: there is none. */
static uint64_t get_file(int directory, const char *name, struct stat *ret)
{
	return fstatat(directory, name, ret, AT_SYMLINK_NOFOLLOW) < 0 ? 0 : ret->st_ino;
}

/* ---- mounting ---- */

/* The copies of the node's mounts would keep them in use, although the node has unmounted them. */
static void leave_mounts(const struct disk_setting *s)
{
	const char *const needed[] = { s->device, s->directory, "/dev/log", "/run/systemd", "/proc/self" };
	_cleanup_(mountinfo_done) struct mountinfo info = { 0 };

	(void)mountinfo_load(0, &info);
	for (size_t k = 0; k < info.n; k++) {
		const char *point = info.v[k].point;
		size_t n = strlen(point), i = 0;

		while (i < ARRAY_SIZE(needed) && (strncmp(needed[i], point, n) != 0 || (n > 1 && needed[i][n] != '/')))
			i++;
		if (i == ARRAY_SIZE(needed))
			(void)umount2(point, MNT_DETACH);
	}
}

static int mount_device(const struct disk_setting *s, struct err *err)
{
	_cleanup_(strlist_done) struct strlist rest = { 0 };
	_cleanup_free_ char *data = NULL;
	struct err unsafe = { 0 };
	unsigned long flags = MS_NOATIME | (cfs_options_read(s->options, &rest).flags & ~(unsigned long)MS_RDONLY); /* the server writes its epoch */

	/* The tree log of btrfs writes the changes of one file before older ones of others. */
	if (streq(s->fstype, "btrfs"))
		strlist_add(&rest, "notreelog");
	data = strlist_join(&rest, ",");
	/* A private mount ends with this process, however it dies. */
	if (unshare(CLONE_NEWNS) < 0 || mount(NULL, "/", NULL, MS_REC | MS_PRIVATE, NULL) < 0)
		return err_set(err, -errno, "cannot make a private mount: %s", strerror(errno));
	leave_mounts(s);
	if (streq(s->fstype, "ext4") && ext4_repair(s->device, err) < 0)
		return -EIO;
	if (streq(s->fstype, "ext4") && ext4_check_features(s->device, &unsafe) < 0)    /* Validate refuses only new ones */
		log_warn("%s", unsafe.text);
	if (mount(s->device, s->directory, s->fstype, flags, data) < 0)
		return err_set(err, -errno, "cannot mount %s (%s) on %s: %s", s->device, s->fstype, s->directory, strerror(errno));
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
	if (fs.f_type == EXT4_SUPER_MAGIC && fs.f_bsize < BLOCK_BYTES)  /* the answers of a node must fit into one */
		return err_set(err, -EINVAL, "the file system has blocks of %ld bytes, but needs 4096: save its files, then run mkfs.ext4 -b 4096",
			       (long)fs.f_bsize);
	d->root_file = st.st_ino;
	d->root_device = st.st_dev;
	d->own = open_directory(d->root, OWN_DIRECTORY);
	d->open = d->own < 0 ? d->own : open_directory(d->own, "open");
	d->nodes = d->open < 0 ? d->open : open_directory(d->own, "nodes");
	if (d->own >= 0 && flock(d->own, LOCK_EX | LOCK_NB) < 0)
		return err_set(err, -EBUSY, "another server has this file system");
	if (d->nodes < 0)
		return err_set(err, d->nodes, "cannot make %s/%s: %s", path, OWN_DIRECTORY, strerror(-d->nodes));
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
		return err_set(err, -errno, "cannot read the attribute %s of %s: %s", name, OWN_DIRECTORY, strerror(errno));
	return err_set(err, -EBADMSG, "the attribute %s of %s is damaged; mount the file system by hand, and remove it with setfattr -x", name,
		       OWN_DIRECTORY);
}

static int check_version(const struct disk *d, struct err *err)
{
	char version[16] = "";

	if (fgetxattr(d->own, VERSION_XATTR, version, sizeof version - 1) < 0 ? errno != ERANGE : streq(version, "1"))
		return 0;
	return err_set(err, -EPROTO, "a newer release has served this file system; install that release");
}

/* Makes the file for the answers of a node, with a block that it never gives back.  The padding differs between nodes, because ext4 shares equal
 * blocks. */
static int reserve_answers(struct disk *d, uint32_t node)
{
	char name[16], padding[PADDING_BYTES] = { (char)node };

	if (nodeset_has(d->reserved, node))
		return 0;
	snprintf(name, sizeof name, "%u", node);
	if (d->node[node] < 0)
		d->node[node] = openat(d->nodes, name, O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600);
	if (d->node[node] < 0 || (fsetxattr(d->node[node], PADDING_XATTR, padding, sizeof padding, XATTR_CREATE) < 0 && errno != EEXIST))
		return -errno;
	d->reserved |= node_bit(node);
	return 0;
}

/* So a full file system can be served, and emptied.  If it is full already, each change tries again before it begins. */
static void reserve(struct disk *d)
{
	static const struct stored_intent none;

	(void)fsetxattr(d->own, INTENT_XATTR, &none, sizeof none, XATTR_CREATE);
	for (uint32_t node = 1; node <= NODE_ID_MAX; node++)
		(void)reserve_answers(d, node);
}

static int store_answers(struct disk *d, uint32_t node)
{
	struct cfs_bytes *bytes = answers_encode(d->answers, node);
	int r = reserve_answers(d, node);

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
			return err_set(err, -errno, "cannot read the stored answers of node %u: %s", node, strerror(errno));
		if (n >= 0 && answers_decode(answers, node, data, (size_t)n) < 0)
			return err_set(err, -EBADMSG, "the stored answers of node %u are damaged; remove %s/nodes/%u from the file system", node,
			               OWN_DIRECTORY, node);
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
		return r;                               /* 0: the file system is new */
	r = 0;
	fd = open_handle(d, &s.directory, O_RDONLY | O_DIRECTORY);
	if (fd >= 0 && get_handle(fd, s.intent.name, &now) == 0)
		bytes = cfs_bytes_new(&now, sizeof now);
	if (fd >= 0 && answers_complete(d->answers, &s.intent, now.file, bytes))
		r = store_answers(d, s.intent.node);
	if (r == -ENOSPC)                       /* release 0.1.0 has made a change without room for its answer; the intent still has it */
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
		return err_set(err, -EINVAL, "the file system was served in epoch %u, so epoch %u is too low", last, wanted);
	d->epoch = wanted ? wanted : last + 1;
	if (fsetxattr(d->own, EPOCH_XATTR, &d->epoch, sizeof d->epoch, 0) < 0 || fsync(d->own) < 0)
		return err_set(err, -errno, "cannot write to the file system: %s", strerror(errno));
	return 0;
}

uint32_t disk_epoch(const struct disk *d) { return d->epoch; }

static int open_device(struct disk *d, const struct disk_setting *setting, struct disk **ret, struct err *err)
{
	int r = device_open(setting->device, cfs_options_read(setting->options, NULL).flags & MS_RDONLY, setting->epoch, &d->device, err);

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
	/* Files are created as their user, but with the rights of root: the kernel of the node has checked everything. */
	if (prctl(PR_SET_SECUREBITS, SECBIT_NO_SETUID_FIXUP) < 0)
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
	for (struct map_entry *e; (e = map_any(&d->written)); ) {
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

	for (struct dirent *e; dir && (e = readdir(dir)); )
		if (e->d_name[0] != '.')
			found(arg, strtoull(e->d_name, NULL, 10));
	if (dir)
		closedir(dir);
}

/* ---- data ---- */

static struct cfs_message failed(int error) { return (struct cfs_message){ .error = error }; }

static void remember_write(struct disk *d, const struct file_handle_wire *handle)
{
	struct written *w;

	pthread_mutex_lock(&d->lock);
	w = MAP_OWNER(map_find(&d->written, handle->file), struct written, map);
	if (!w) {
		w = xcalloc(1, sizeof *w);
		map_add(&d->written, &w->map, handle->file);
	}
	w->handle = *handle;
	w->number = ++d->number;
	pthread_mutex_unlock(&d->lock);
}

/* Everything up to this number is on the disk. */
static void forget_writes(struct disk *d, uint64_t number)
{
	pthread_mutex_lock(&d->lock);
	for (struct map_entry *e = map_next(&d->written, NULL), *next; e; e = next) {
		struct written *w = MAP_OWNER(e, struct written, map);

		next = map_next(&d->written, e);
		if (w->number > number)
			continue;
		map_remove(&d->written, e);
		free(w);
	}
	pthread_mutex_unlock(&d->lock);
}

/* A file system that has stopped after an error may report a sync as successful, although it has written nothing.  But it refuses this call. */
static int check_alive(const struct disk *d) { return fgetxattr(d->own, EPOCH_XATTR, NULL, 0) < 0 ? -errno : 0; }

/* Not fdatasync(): nobody repeats the writes after this, so their modification time would be lost. */
static struct cfs_message sync_file(struct disk *d, uint64_t file, bool is_idle)
{
	struct file_handle_wire handle = { 0 };
	const struct written *w;
	uint64_t number;
	int fd, r;

	if (is_idle && d->current.fd >= 0 && d->current.handle.file == file)
		return failed(fsync(d->current.fd) < 0 ? -errno : check_alive(d));
	pthread_mutex_lock(&d->lock);
	w = file ? MAP_OWNER(map_find(&d->written, file), struct written, map) : NULL;
	if (w)
		handle = w->handle;
	number = d->number;
	pthread_mutex_unlock(&d->lock);
	if (!handle.file) {
		r = syncfs(d->root) < 0 ? -errno : check_alive(d);
		if (r == 0)
			forget_writes(d, number);
		return failed(r);
	}
	fd = open_handle(d, &handle, O_RDWR);
	if (fd < 0)                             /* it was removed, and nobody has it open */
		return failed(fd == -ESTALE ? 0 : fd);
	r = fsync(fd) < 0 ? -errno : check_alive(d);
	close(fd);
	return failed(r);
}

static struct cfs_message write_journal(const struct disk *d)
{
	return failed(fsync(__atomic_load_n(&d->last, __ATOMIC_ACQUIRE)) < 0 ? -errno : check_alive(d));
}

static struct cfs_message read_data(int fd, const struct cfs_message *m)
{
	struct cfs_bytes *bytes = cfs_bytes_allocate(m->length);
	struct stat st;
	ssize_t n = pread(fd, bytes->data, m->length, (off_t)m->offset);

	if (n < 0 || fstat(fd, &st) < 0) {
		cfs_bytes_unref(bytes);
		return failed(-errno);
	}
	bytes->length = (uint32_t)n;
	return (struct cfs_message){ .length = (uint64_t)st.st_size, .bytes = bytes };
}

static int write_bytes(int fd, const struct cfs_bytes *bytes, uint64_t offset)
{
	for (size_t done = 0; done < bytes->length; ) {
		ssize_t n = pwrite(fd, bytes->data + done, bytes->length - done, (off_t)(offset + done));

		if (n < 0 && errno != EINTR)
			return -errno;
		done += n > 0 ? (size_t)n : 0;
	}
	return 0;
}

/* Writes whole blocks directly to the disk.  For a log that is synced at once, this is faster than the way through the cache.  False: not done. */
static bool write_direct(int fd, const struct cfs_bytes *bytes, uint64_t offset)
{
	_Alignas(BLOCK_BYTES) char aligned[DIRECT_BYTES];
	ssize_t n;
	int r;

	if (bytes->length > sizeof aligned || bytes->length % BLOCK_BYTES || offset % BLOCK_BYTES || fcntl(fd, F_SETFL, O_DIRECT) < 0)
		return false;
	memcpy(aligned, bytes->data, bytes->length);
	n = pwrite(fd, aligned, bytes->length, (off_t)offset);
	r = fcntl(fd, F_SETFL, 0);
	assert(r == 0);
	return n == bytes->length;
}

static int write_file(int fd, const struct cfs_message *m, bool is_idle)
{
	struct stat st;
	bool is_log;

	if (fstat(fd, &st) < 0)
		return -errno;
	is_log = m->early && m->sync_follows && m->offset == (uint64_t)st.st_size;
	return is_idle && is_log && write_direct(fd, m->bytes, m->offset) ? 0 : write_bytes(fd, m->bytes, m->offset);
}

/* Returns a borrowed descriptor, or a negative errno. */
static int open_current(struct disk *d, const struct file_handle_wire *handle)
{
	if (d->current.fd < 0 || memcmp(&d->current.handle, handle, sizeof *handle) != 0) {
		closep(&d->current.fd);
		d->current = (struct current){ .handle = *handle, .fd = open_handle(d, handle, O_RDWR) };
	}
	return d->current.fd;
}

/* The disk writes a large file while more of it arrives, so the commit has little left to do. */
static void start_writeback(struct current *c, const struct cfs_message *m)
{
	if (m->offset != c->end)
		c->start = m->offset;
	c->end = m->offset + m->bytes->length;
	if (c->end - c->start < STREAM_BYTES)
		return;
	(void)sync_file_range(c->fd, (off_t)c->start, (off_t)(c->end - c->start), SYNC_FILE_RANGE_WRITE);       /* the commit reports errors */
	c->start = c->end;
}

static bool has_room(const struct disk *d)
{
	struct statvfs fs;

	return fstatvfs(d->root, &fs) == 0 && fs.f_bavail * fs.f_frsize >= ROOM_BYTES;
}

/* On a disk that is nearly full: a write must not fail after it has changed a part of its range. */
static int make_room(const struct disk *d, int fd, const struct cfs_message *m)
{
	if (!m->bytes || m->early || has_room(d) || fallocate(fd, FALLOC_FL_KEEP_SIZE, (off_t)m->offset, m->bytes->length) == 0)
		return 0;
	return errno == ENOSPC ? -ENOSPC : 0;
}

static int store_answer(struct disk *d, uint32_t node, const struct cfs_message *m, struct cfs_message *answer)
{
	struct cfs_message stored = *answer;

	stored.id = m->id;
	stored.number = m->number;
	answers_add(d->answers, node, m->oldest, &stored);
	return store_answers(d, node);
}

/* As root, so that the reserve has room for it. */
static int store_append(struct disk *d, uint32_t node, const struct cfs_message *m, const struct file_request *r)
{
	int e;

	rights_act_as(0, 0);
	e = reserve_answers(d, node) ?: store_answer(d, node, m, &(struct cfs_message){ .offset = m->offset });
	rights_act_as(r->uid, r->gid);
	return e;
}

static struct cfs_message write_data(struct disk *d, uint32_t node, const struct cfs_message *m, const struct file_request *r, bool is_idle)
{
	const struct file_handle_wire *handle = &r->handle;
	struct cfs_message answer = { .offset = m->offset };
	int fd = open_current(d, handle);
	struct stat st;

	if (fd < 0)
		return failed(fd);
	if (m->kind == CFS_APPEND) {
		if (fstat(fd, &st) < 0)
			return failed(-errno);
		if ((uint64_t)st.st_size != m->offset)
			return (struct cfs_message){ .error = -EAGAIN, .offset = (uint64_t)st.st_size };
	}
	if (m->number >> CFS_NUMBER_BITS == d->epoch)   /* a write of an earlier server had its space */
		rights_act_as(r->uid, r->gid);
	rights_keep_bits(r->flags & FILE_KEEP_BITS);
	answer.error = make_room(d, fd, m);
	if (answer.error == 0 && m->kind == CFS_APPEND)
		answer.error = store_append(d, node, m, r);
	if (answer.error == 0)
		answer.error = m->kind == CFS_TRUNCATE ? (ftruncate(fd, (off_t)m->offset) < 0 ? -errno : 0) : write_file(fd, m, is_idle);
	rights_keep_bits(true);
	rights_act_as(0, 0);
	remember_write(d, handle);
	if (answer.error == 0 && m->bytes)
		start_writeback(&d->current, m);
	answer.delegate = answer.error == 0 && m->delegate && has_room(d);
	return answer;
}

/* CFS_CHECK and CFS_CHECK_SIZE. */
static struct cfs_message check_data(const struct cfs_message *m, int fd)
{
	struct cfs_message now = { 0 };
	struct stat st;
	bool same;

	if (m->kind == CFS_CHECK_SIZE)
		return failed(fstat(fd, &st) < 0 ? -errno : (uint64_t)st.st_size == m->offset ? 0 : -EAGAIN);
	now = read_data(fd, &(struct cfs_message){ .offset = m->offset, .length = m->bytes->length });
	same = !now.error && now.bytes->length == m->bytes->length && !memcmp(now.bytes->data, m->bytes->data, m->bytes->length);
	cfs_bytes_unref(now.bytes);
	return failed(now.error ? now.error : same ? 0 : -EAGAIN);
}

/* ---- looking ---- */

static struct file_time time_of(struct timespec t) { return (struct file_time){ .seconds = t.tv_sec, .nanoseconds = (uint32_t)t.tv_nsec }; }

static bool has_xattr(int fd, const char *name)
{
	char path[32];

	snprintf(path, sizeof path, "/proc/self/fd/%d", fd);
	return getxattr(path, name, NULL, 0) >= 0 || (errno != ENODATA && errno != EOPNOTSUPP);
}

static uint32_t find_lacks(int fd)
{
	char path[32];

	snprintf(path, sizeof path, "/proc/self/fd/%d", fd);
	if (listxattr(path, NULL, 0) == 0)
		return FILE_LACKS_XATTRS | FILE_LACKS_ACL;
	return has_xattr(fd, ACCESS_ACL) ? 0 : FILE_LACKS_ACL;
}

static struct cfs_message get_birth(int fd)
{
	struct file_time birth = { 0 };
	struct statx st;

	if (statx(fd, "", AT_EMPTY_PATH, STATX_BTIME, &st) < 0)
		return failed(-errno);
	if (st.stx_mask & STATX_BTIME)
		birth = (struct file_time){ .seconds = st.stx_btime.tv_sec, .nanoseconds = st.stx_btime.tv_nsec };
	return (struct cfs_message){ .bytes = cfs_bytes_new(&birth, sizeof birth) };
}

static int get_attributes(int fd, struct file_attributes *ret)
{
	struct stat st;

	if (fstatat(fd, "", &st, AT_EMPTY_PATH) < 0)
		return -errno;
	*ret = (struct file_attributes){ .file = st.st_ino, .size = (uint64_t)st.st_size, .blocks = (uint64_t)st.st_blocks, .device = st.st_rdev,
		.accessed = time_of(st.st_atim), .modified = time_of(st.st_mtim), .changed = time_of(st.st_ctim), .mode = st.st_mode,
		.links = (uint32_t)st.st_nlink, .uid = st.st_uid, .gid = st.st_gid, .block_size = (uint32_t)st.st_blksize };
	return 0;
}

/* A subvolume of btrfs has inode numbers of its own, so its files could not be told from others. */
static bool is_subvolume(const struct disk *d, int directory, const char *name)
{
	struct stat st;

	return get_file(directory, name, &st) && S_ISDIR(st.st_mode) && st.st_dev != d->root_device;
}

static int get_entry(const struct disk *d, int directory, const char *name, struct file_entry *ret)
{
	int r = is_subvolume(d, directory, name) ? -EXDEV : get_handle(directory, name, &ret->handle), fd;

	if (r < 0)
		return r;
	fd = open_handle(d, &ret->handle, O_PATH);
	if (fd < 0)
		return fd == -ESTALE ? -ENOENT : fd;
	r = get_attributes(fd, &ret->attributes);
	close(fd);
	return r;
}

/* In the directory `open`. */
static struct orphan_name { char s[24]; } orphan_name(uint64_t file)
{
	struct orphan_name name;

	snprintf(name.s, sizeof name.s, "%lu", file);
	return name;
}

static bool is_orphan(const struct disk *d, uint64_t file)
{
	struct stat st;

	return get_file(d->open, orphan_name(file).s, &st);
}

static bool is_name(const char *name) { return *name && !streq(name, ".") && !streq(name, "..") && !strchr(name, '/'); }

static bool is_own(const struct disk *d, const struct file_request *r, const char *name)
{
	return r->handle.file == d->root_file && streq(name, OWN_DIRECTORY);
}

static struct cfs_message list(const struct disk *d, const struct file_request *r, int fd)
{
	_cleanup_free_ char *entries = xcalloc(1, LIST_BYTES);
	struct buf out = { 0 };
	struct cfs_message answer = { 0 };
	ssize_t n;

	if (lseek(fd, (off_t)r->position, SEEK_SET) < 0)
		return failed(-errno);
	n = getdents64(fd, entries, LIST_BYTES);
	if (n < 0)
		return failed(-errno);
	for (ssize_t at = 0; at < n; ) {
		const struct dirent64 *e = (const struct dirent64 *)(entries + at);
		size_t length = strlen(e->d_name) + 1;
		struct file_listed l = { .file = e->d_ino, .next = (uint64_t)e->d_off, .type = e->d_type, .length = (uint32_t)((length + 7) & ~7u) };

		at += e->d_reclen;
		if (is_own(d, r, e->d_name))
			continue;
		buf_add(&out, &l, sizeof l);
		buf_add(&out, e->d_name, length);
		buf_add(&out, "\0\0\0\0\0\0\0", l.length - length);
	}
	answer.bytes = cfs_bytes_new(out.s, out.len);
	buf_done(&out);
	return answer;
}

static struct cfs_message trim(const struct disk *d, const struct file_request *r)
{
	struct fstrim_range range;

	if (r->text_length != sizeof range)
		return failed(-EINVAL);
	memcpy(&range, r->text + r->name_length + 1, sizeof range);
	return ioctl(d->root, FITRIM, &range) < 0 ? failed(-errno) : (struct cfs_message){ .bytes = cfs_bytes_new(&range, sizeof range) };
}

static struct cfs_message look(struct disk *d, const struct file_request *r, const char *name, int fd)
{
	_cleanup_free_ char *data = NULL;
	struct file_attributes attributes;
	struct file_entry entry;
	struct statvfs fs;
	char path[32];
	ssize_t n;

	snprintf(path, sizeof path, "/proc/self/fd/%d", fd);
	switch ((enum file_action)r->action) {
	case FILE_ROOT:
		n = get_entry(d, d->root, "", &entry);
		return n < 0 ? failed((int)n) : (struct cfs_message){ .bytes = cfs_bytes_new(&entry, sizeof entry) };
	case FILE_LOOKUP:
		n = is_own(d, r, name) || !is_name(name) ? -ENOENT : get_entry(d, fd, name, &entry);
		return n < 0 ? failed((int)n) : (struct cfs_message){ .bytes = cfs_bytes_new(&entry, sizeof entry) };
	case FILE_GET:
		n = get_attributes(fd, &attributes);
		if (n == 0 && attributes.links == 1 && is_orphan(d, attributes.file))
			attributes.links = 0;
		attributes.lacks = find_lacks(fd);
		return n < 0 ? failed((int)n) : (struct cfs_message){ .bytes = cfs_bytes_new(&attributes, sizeof attributes) };
	case FILE_TRIM:
		return trim(d, r);
	case FILE_BIRTH:
		return get_birth(fd);
	case FILE_STATFS:
		return fstatvfs(d->root, &fs) < 0 ? failed(-errno) : (struct cfs_message){ .bytes = cfs_bytes_new(&fs, sizeof fs) };
	case FILE_LIST:
		return list(d, r, fd);
	case FILE_SEEK:
		n = lseek(fd, (off_t)r->position, (int)r->flags);
		return n < 0 ? failed(-errno) : (struct cfs_message){ .offset = (uint64_t)n };
	case FILE_READLINK:
		data = xcalloc(1, PATH_MAX);
		n = readlinkat(fd, "", data, PATH_MAX);
		break;
	case FILE_GETXATTR:
		data = xcalloc(1, XATTR_SIZE_MAX);
		n = getxattr(path, name, data, XATTR_SIZE_MAX);
		break;
	case FILE_LISTXATTR:
		data = xcalloc(1, XATTR_LIST_MAX);
		n = listxattr(path, data, XATTR_LIST_MAX);
		break;
	default:
		return failed(-EINVAL);
	}
	return n < 0 ? failed(-errno) : (struct cfs_message){ .bytes = cfs_bytes_new(data, (size_t)n) };
}

/* ---- changes ---- */

struct change {
	const struct file_request *request;
	const char *name, *text;
	int      directory, other;      /* open; -1: not used */
	uint64_t file, replaced;        /* that the two entries mean now */
	struct stat file_stat, replaced_stat;
};

/* Keeps the data of a file that loses its last name: another name in our own directory. */
static int keep_orphan(struct disk *d, int directory, const char *name, const struct stat *st, bool move, uint64_t *ret_orphan)
{
	struct orphan_name own = orphan_name(st->st_ino);
	int r = move ? renameat(directory, name, d->open, own.s) : linkat(directory, name, d->open, own.s, 0);

	if (r < 0 && errno != EEXIST)
		return -errno;
	*ret_orphan = st->st_ino;
	return 0;
}

static bool loses_its_data(const struct stat *st) { return (S_ISREG(st->st_mode) || S_ISLNK(st->st_mode)) && st->st_nlink == 1; }

/* Where space is short, or the file is large, it must be free at once. */
static bool may_linger(const struct disk *d, const struct stat *st)
{
	struct statvfs fs;

	return st->st_blocks * S_BLKSIZE <= LINGER_BYTES && fstatvfs(d->root, &fs) == 0 && fs.f_bavail * fs.f_frsize >= ROOM_BYTES &&
	       (!fs.f_files || fs.f_favail >= ROOM_FILES);
}

static mode_t mode_of(const struct change *c)
{
	const struct file_request *r = c->request;

	return r->mode | (r->masked && has_xattr(c->directory, DEFAULT_ACL) ? r->masked & 0777 : 0);
}

static int create(const struct change *c)
{
	const struct file_request *r = c->request;
	mode_t mode = mode_of(c);
	int e;

	if (S_ISDIR(r->mode))
		e = mkdirat(c->directory, c->name, mode & 07777);
	else if (S_ISLNK(r->mode))
		e = symlinkat(c->text, c->directory, c->name);
	else
		e = mknodat(c->directory, c->name, mode, r->device);
	return e < 0 ? -errno : 0;
}

/* O_TMPFILE: an orphan from the start. */
static int create_unnamed(const struct disk *d, const struct change *c, uint64_t *ret_orphan)
{
	_cleanup_close_ int fd = openat(c->directory, ".", O_TMPFILE | O_RDWR | O_CLOEXEC, mode_of(c) & 07777);
	char path[32];
	struct stat st;

	snprintf(path, sizeof path, "/proc/self/fd/%d", fd);
	if (fd < 0 || fstat(fd, &st) < 0 || linkat(AT_FDCWD, path, d->open, orphan_name(st.st_ino).s, AT_SYMLINK_FOLLOW) < 0)
		return -errno;
	*ret_orphan = st.st_ino;
	return 0;
}

static int add_name(const struct disk *d, const struct change *c)
{
	char path[32];
	struct stat st;

	if (!(c->request->flags & FILE_IS_UNNAMED) && get_file(d->open, orphan_name(c->request->other.file).s, &st) && st.st_nlink == 1)
		return -ENOENT;
	snprintf(path, sizeof path, "/proc/self/fd/%d", c->other);
	if (linkat(AT_FDCWD, path, c->directory, c->name, AT_SYMLINK_FOLLOW) < 0)
		return -errno;
	(void)unlinkat(d->open, orphan_name(c->request->other.file).s, 0);      /* if it was an orphan */
	return 0;
}

static int set_attributes(const struct file_request *r, int fd)
{
	struct timespec times[2] = { { .tv_sec = r->accessed.seconds, .tv_nsec = r->accessed.now ? UTIME_NOW : r->accessed.nanoseconds },
		                     { .tv_sec = r->modified.seconds, .tv_nsec = r->modified.now ? UTIME_NOW : r->modified.nanoseconds } };
	char path[32];

	snprintf(path, sizeof path, "/proc/self/fd/%d", fd);
	if (r->flags & (FILE_SET_UID | FILE_SET_GID) &&
	    fchownat(fd, "", r->flags & FILE_SET_UID ? r->uid : (uid_t)-1, r->flags & FILE_SET_GID ? r->gid : (gid_t)-1, AT_EMPTY_PATH) < 0)
		return -errno;
	if (r->flags & FILE_SET_MODE && chmod(path, r->mode & 07777) < 0)
		return -errno;
	if (!(r->flags & FILE_SET_ACCESSED))
		times[0].tv_nsec = UTIME_OMIT;
	if (!(r->flags & FILE_SET_MODIFIED))
		times[1].tv_nsec = UTIME_OMIT;
	return r->flags & (FILE_SET_ACCESSED | FILE_SET_MODIFIED) && utimensat(fd, "", times, AT_EMPTY_PATH) < 0 ? -errno : 0;
}

static int rename_entry(struct disk *d, const struct change *c, uint64_t *ret_orphan)
{
	const struct file_request *r = c->request;
	int e = 0;

	if (!(r->flags & RENAME_EXCHANGE) && c->replaced && c->replaced != c->file && loses_its_data(&c->replaced_stat))
		e = keep_orphan(d, c->other, c->text, &c->replaced_stat, false, ret_orphan);
	if (e == 0 && renameat2(c->directory, c->name, c->other, c->text, r->flags) < 0) {
		e = -errno;
		if (*ret_orphan) {
			(void)unlinkat(d->open, orphan_name(*ret_orphan).s, 0); /* it has its old name; at worst the next mount removes this one */
			*ret_orphan = 0;
		}
	}
	return e;
}

/* The edges of a hole are data, which the journal does not have. */
static int allocate(const struct disk *d, const struct file_request *r, const struct cfs_message *m)
{
	_cleanup_close_ int fd = open_handle(d, &r->handle, O_RDWR);
	uint32_t mode = r->flags & ~FILE_KEEP_BITS;
	int e;

	if (fd < 0)
		return fd;
	rights_keep_bits(r->flags & FILE_KEEP_BITS);
	e = fallocate(fd, (int)mode, (off_t)m->offset, (off_t)m->length) < 0 ? -errno : 0;
	rights_keep_bits(true);
	return e == 0 && mode & ~(unsigned)FALLOC_FL_KEEP_SIZE && fdatasync(fd) < 0 ? -errno : e;
}

static int carry_out(struct disk *d, const struct change *c, const struct cfs_message *m, uint64_t *ret_orphan)
{
	const struct file_request *r = c->request;
	char path[32];

	snprintf(path, sizeof path, "/proc/self/fd/%d", c->directory);
	switch ((enum file_action)r->action) {
	case FILE_CREATE:
		return create(c);
	case FILE_LINK:
		return add_name(d, c);
	case FILE_CREATE_UNNAMED:
		return create_unnamed(d, c, ret_orphan);
	case FILE_UNLINK:
		if (!(r->flags & AT_REMOVEDIR) && loses_its_data(&c->file_stat))
			return keep_orphan(d, c->directory, c->name, &c->file_stat, true, ret_orphan);
		return unlinkat(c->directory, c->name, (int)r->flags & AT_REMOVEDIR) < 0 ? -errno : 0;
	case FILE_RENAME:
		return rename_entry(d, c, ret_orphan);
	case FILE_SET:
		return set_attributes(r, c->directory);
	case FILE_ALLOCATE:
		return allocate(d, r, m);
	case FILE_SETXATTR:
		return setxattr(path, c->name, c->text, r->text_length, (int)r->flags) < 0 ? -errno : 0;
	case FILE_REMOVEXATTR:
		return removexattr(path, c->name) < 0 ? -errno : 0;
	default:
		return -EINVAL;
	}
}

static bool has_entry(uint32_t action) { return action == FILE_CREATE || action == FILE_LINK || action == FILE_UNLINK || action == FILE_RENAME; }

/* The files that the change touches.  False: the request does not name them all. */
static bool touched(const struct change *c, const struct cfs_message *m, uint64_t ret[CFS_FILES_MAX])
{
	const struct file_request *r = c->request;
	uint64_t files[] = { r->handle.file, c->other >= 0 ? r->other.file : 0, c->file, c->replaced };
	bool all = true;
	size_t n = 0;

	for (size_t i = 0; i < ARRAY_SIZE(files); i++) {
		bool is_new = files[i];

		for (size_t k = 0; k < n; k++)
			is_new &= ret[k] != files[i];
		if (is_new)
			ret[n++] = files[i];
		all &= !files[i] || cfs_touches(m, files[i]);
	}
	return all;
}

static struct cfs_message make_change(struct disk *d, uint32_t node, const struct cfs_message *m, struct change *c)
{
	const struct file_request *r = c->request;
	struct stored_intent intent = { .intent = { .node = node, .id = m->id, .oldest = m->oldest, .number = m->number }, .directory = r->handle };
	bool is_unnamed = r->action == FILE_CREATE_UNNAMED;
	struct cfs_message answer = { 0 };
	struct file_entry entry;

	if (has_entry(r->action)) {
		if (strlen(c->name) > NAME_MAX)
			return failed(-ENAMETOOLONG);
		if (is_own(d, r, c->name) || !is_name(c->name) || (r->action == FILE_RENAME && !is_name(c->text)))
			return failed(-EPERM);
		c->file = get_file(c->directory, c->name, &c->file_stat);
		c->replaced = r->action == FILE_RENAME ? get_file(c->other, c->text, &c->replaced_stat) : 0;
		if ((r->action == FILE_CREATE || r->action == FILE_LINK) == !!c->file)
			return failed(c->file ? -EEXIST : -ENOENT);
		intent.intent.directory = r->handle.file;
		intent.intent.before = c->file;
		memcpy(intent.intent.name, c->name, strlen(c->name));
	}
	if (!touched(c, m, answer.file)) {
		answer.error = -EAGAIN;
		return answer;
	}
	answer.error = reserve_answers(d, node);
	if (answer.error)
		return failed(answer.error);
	if (fsetxattr(d->own, INTENT_XATTR, &intent, sizeof intent, 0) < 0)
		return failed(-errno);
	if (r->action != FILE_SET && r->action != FILE_UNLINK && r->action != FILE_RENAME)
		rights_act_as(r->uid, r->gid);
	answer.error = carry_out(d, c, m, &answer.orphan);
	rights_act_as(0, 0);
	if (answer.error)
		return answer;
	/* An unnamed file lingers until its node opens it. */
	answer.keep = answer.orphan && (is_unnamed || may_linger(d, r->action == FILE_RENAME ? &c->replaced_stat : &c->file_stat));
	if (is_unnamed ? get_entry(d, d->open, orphan_name(answer.orphan).s, &entry) == 0 :
	    (r->action == FILE_CREATE || r->action == FILE_LINK) && get_entry(d, c->directory, c->name, &entry) == 0) {
		answer.bytes = cfs_bytes_new(&entry.handle, sizeof entry.handle);
		answer.detail = cfs_bytes_new(&entry.attributes, sizeof entry.attributes);
	}
	if (store_answer(d, node, m, &answer) < 0)      /* the change is made, so an error would be a lie; the next server finds the intent */
		answer.error = -ESHUTDOWN;
	return answer;
}

static struct cfs_message change(struct disk *d, uint32_t node, const struct cfs_message *m, const struct file_request *r, const char *name,
	const char *text, int fd)
{
	struct change c = { .request = r, .name = name, .text = text, .directory = fd, .other = -1 };
	struct cfs_message answer;

	if (r->action == FILE_RENAME || r->action == FILE_LINK) {
		c.other = open_handle(d, &r->other, O_PATH);
		if (c.other < 0)
			return failed(c.other == -ESTALE ? -ENOENT : c.other);
	}
	answer = make_change(d, node, m, &c);
	closep(&c.other);
	return answer;
}

/* ---- all requests ---- */

static struct cfs_message execute(struct disk *d, uint32_t node, const struct cfs_message *m, bool is_idle)
{
	const struct file_request *r;
	const char *name, *text;
	struct cfs_message answer;
	int fd;

	if (m->kind == CFS_SYNC)
		return sync_file(d, m->file[0], is_idle);
	if (m->kind == CFS_LOG)
		return write_journal(d);
	if (m->kind == CFS_PURGE) {
		if (d->current.handle.file == m->file[0]) {
			closep(&d->current.fd);
			d->current.fd = -1;
		}
		return failed(unlinkat(d->open, orphan_name(m->file[0]).s, 0) < 0 ? -errno : 0);
	}
	r = file_request_check(m->detail, &name, &text);
	if (!r || ((m->kind == CFS_WRITE || m->kind == CFS_APPEND || m->kind == CFS_CHECK) && !m->bytes))
		return failed(-EINVAL);
	if (cfs_is_write(m->kind))
		return write_data(d, node, m, r, is_idle);
	fd = open_handle(d, &r->handle, m->kind == CFS_READ || m->kind == CFS_CHECK || r->action == FILE_LIST || r->action == FILE_SEEK ?
			 O_RDONLY : O_PATH);
	if (fd < 0)
		return failed(fd);
	if (m->kind == CFS_READ)
		answer = read_data(fd, m);
	else if (m->kind == CFS_CHECK || m->kind == CFS_CHECK_SIZE)
		answer = check_data(m, fd);
	else if (m->kind == CFS_LOOK)
		answer = look(d, r, name, fd);
	else if (m->kind == CFS_CHANGE)
		answer = change(d, node, m, r, name, text, fd);
	else
		answer = failed(0);             /* CFS_OPEN: the file exists */
	close(fd);
	return answer;
}

/* What a file system says when it cannot read a block: of data, of its lists of free space, or with the inode of a handle. */
static bool may_hide_lost_disk(int error) { return error == -EIO || error == -ENOSPC || error == -ESTALE; }

/* Tells one bad sector from a lost disk.  The file system itself notices the loss only when it writes its journal. */
static bool can_commit(const struct disk *d)
{
	return ((futimens(d->own, NULL) == 0 && fsync(d->own) == 0) || errno == ENOSPC) && check_alive(d) == 0;
}

struct cfs_message disk_execute(struct disk *d, uint32_t node, const struct cfs_message *m, bool is_idle)
{
	struct cfs_message answer;

	if (d->device)
		return device_execute(d->device, m);
	answer = execute(d, node, m, is_idle);
	if (answer.error == -EROFS || (may_hide_lost_disk(answer.error) && !can_commit(d)))
		answer.error = -ESHUTDOWN;
	return answer;
}
