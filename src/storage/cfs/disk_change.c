/* How a change happens once: see answers.h.  All changes come from one thread, so their order in the journal
 * of the file system is the order in which they are made here.  The last step of each change is to store its
 * answer.  So when that is on the disk, the change is, too. */
#include <errno.h>
#include <stdio.h>
#include <sys/mount.h>
#include <sys/statvfs.h>
#include <sys/xattr.h>

#include "storage/cfs/disk_private.h"
#include "storage/cfs/rights.h"

#define ROOM_FILES   4096
#define LINGER_BYTES (256L * 1024) /* a larger file is seldom replaced twice during one system call */

struct change {
	const struct file_request *request;
	const char *name, *text;
	int directory, other;	 /* open; -1: not used */
	uint64_t file, replaced; /* that the two entries mean now */
	struct stat file_stat, replaced_stat;
};

/* Keeps the data of a file that loses its last name: another name in our own directory. */
static int keep_orphan(struct disk *d, int directory, const char *name, const struct stat *st, bool move,
		       uint64_t *ret_orphan)
{
	struct orphan_name own = disk_orphan_name(st->st_ino);
	int r = move ? renameat(directory, name, d->open, own.s) : linkat(directory, name, d->open, own.s, 0);

	if (r < 0 && errno != EEXIST)
		return -errno;
	*ret_orphan = st->st_ino;
	return 0;
}

static bool loses_its_data(const struct stat *st)
{
	return (S_ISREG(st->st_mode) || S_ISLNK(st->st_mode)) && st->st_nlink == 1;
}

/* Where space is short, or the file is large, it must be free at once. */
static bool may_linger(const struct disk *d, const struct stat *st)
{
	struct statvfs fs;

	return st->st_blocks * S_BLKSIZE <= LINGER_BYTES && fstatvfs(d->root, &fs) == 0 &&
	       fs.f_bavail * fs.f_frsize >= ROOM_BYTES && (!fs.f_files || fs.f_favail >= ROOM_FILES);
}

static mode_t mode_of(const struct change *c)
{
	const struct file_request *r = c->request;

	return r->mode | (r->masked && disk_has_xattr(c->directory, DEFAULT_ACL) ? r->masked & 0777 : 0);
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
	_cleanup_close_ int fd =
		openat(c->directory, ".", O_TMPFILE | O_RDWR | O_CLOEXEC, mode_of(c) & 07777);
	char path[32];
	struct stat st;

	snprintf(path, sizeof path, "/proc/self/fd/%d", fd);
	if (fd < 0 || fstat(fd, &st) < 0 ||
	    linkat(AT_FDCWD, path, d->open, disk_orphan_name(st.st_ino).s, AT_SYMLINK_FOLLOW) < 0)
		return -errno;
	*ret_orphan = st.st_ino;
	return 0;
}

static int add_name(const struct disk *d, const struct change *c)
{
	char path[32];
	struct stat st;

	if (!(c->request->flags & FILE_IS_UNNAMED) &&
	    disk_get_file(d->open, disk_orphan_name(c->request->other.file).s, &st) && st.st_nlink == 1)
		return -ENOENT;
	snprintf(path, sizeof path, "/proc/self/fd/%d", c->other);
	if (linkat(AT_FDCWD, path, c->directory, c->name, AT_SYMLINK_FOLLOW) < 0)
		return -errno;
	(void)unlinkat(d->open, disk_orphan_name(c->request->other.file).s, 0); /* if it was an orphan */
	return 0;
}

int disk_set_attributes(const struct file_request *r, int fd)
{
	struct timespec times[2] = { { .tv_sec = r->accessed.seconds,
				       .tv_nsec = r->accessed.now ? UTIME_NOW : r->accessed.nanoseconds },
				     { .tv_sec = r->modified.seconds,
				       .tv_nsec = r->modified.now ? UTIME_NOW : r->modified.nanoseconds } };
	char path[32];

	snprintf(path, sizeof path, "/proc/self/fd/%d", fd);
	if (r->flags & (FILE_SET_UID | FILE_SET_GID) &&
	    fchownat(fd, "", r->flags & FILE_SET_UID ? r->uid : (uid_t)-1,
		     r->flags & FILE_SET_GID ? r->gid : (gid_t)-1, AT_EMPTY_PATH) < 0)
		return -errno;
	if (r->flags & FILE_SET_MODE && chmod(path, r->mode & 07777) < 0)
		return -errno;
	if (!(r->flags & FILE_SET_ACCESSED))
		times[0].tv_nsec = UTIME_OMIT;
	if (!(r->flags & FILE_SET_MODIFIED))
		times[1].tv_nsec = UTIME_OMIT;
	return r->flags & (FILE_SET_ACCESSED | FILE_SET_MODIFIED) &&
			       utimensat(fd, "", times, AT_EMPTY_PATH) < 0
		       ? -errno
		       : 0;
}

static int rename_entry(struct disk *d, const struct change *c, uint64_t *ret_orphan)
{
	const struct file_request *r = c->request;
	int e = 0;

	if (!(r->flags & RENAME_EXCHANGE) && c->replaced && c->replaced != c->file &&
	    loses_its_data(&c->replaced_stat))
		e = keep_orphan(d, c->other, c->text, &c->replaced_stat, false, ret_orphan);
	if (e == 0 && renameat2(c->directory, c->name, c->other, c->text, r->flags) < 0) {
		e = -errno;
		if (*ret_orphan) {
			(void)unlinkat(d->open, disk_orphan_name(*ret_orphan).s,
				       0); /* it has its old name; at worst the next mount removes this one */
			*ret_orphan = 0;
		}
	}
	return e;
}

/* The edges of a hole are data, which the journal does not have. */
static int allocate(const struct disk *d, const struct file_request *r, const struct cfs_message *m)
{
	_cleanup_close_ int fd = disk_open_handle(d, &r->handle, O_RDWR);
	uint32_t mode = r->flags & ~FILE_KEEP_BITS;
	int e;

	if (fd < 0)
		return fd;
	rights_keep_bits(r->flags & FILE_KEEP_BITS);
	e = fallocate(fd, (int)mode, (off_t)m->offset, (off_t)m->length) < 0 ? -errno : 0;
	rights_keep_bits(true);
	return e == 0 && mode & ~(unsigned)FALLOC_FL_KEEP_SIZE && fdatasync(fd) < 0 ? -errno : e;
}

static int set_xattr(const struct change *c, const char *path)
{
	const struct file_request *r = c->request;
	int e;

	rights_keep_bits(!(r->masked & S_ISGID));
	e = setxattr(path, c->name, c->text, r->text_length, (int)r->flags) < 0 ? -errno : 0;
	rights_keep_bits(true);
	return e;
}

static int carry_out(struct disk *d, const struct change *c, const struct cfs_message *m,
		     uint64_t *ret_orphan)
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
		return disk_set_attributes(r, c->directory);
	case FILE_ALLOCATE:
		return allocate(d, r, m);
	case FILE_SETXATTR:
		return set_xattr(c, path);
	case FILE_REMOVEXATTR:
		return removexattr(path, c->name) < 0 ? -errno : 0;
	default:
		return -EINVAL;
	}
}

static bool has_entry(uint32_t action)
{
	return action == FILE_CREATE || action == FILE_LINK || action == FILE_UNLINK || action == FILE_RENAME;
}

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

/* Saves the node its requests for the attributes of the file and of the directory. */
static void describe_created(struct disk *d, const struct cfs_message *m, const struct change *c,
			     struct cfs_message *answer)
{
	_cleanup_close_ int fd = openat(c->directory, c->name, O_PATH | O_NOFOLLOW | O_CLOEXEC);
	struct file_handle_wire handle;
	struct file_created created;

	if (fd < 0 || disk_get_handle(fd, "", &handle) < 0)
		return;
	answer->bytes = cfs_bytes_new(&handle, sizeof handle);
	if (disk_get_attributes(fd, &created.file) < 0 ||
	    disk_get_attributes(c->directory, &created.directory) < 0)
		return;
	answer->detail = cfs_bytes_new(&created, sizeof created);
	answer->file[0] = handle.file;
	answer->delegate = m->delegate && S_ISREG(created.file.mode) && disk_has_room(d);
}

static struct cfs_message make_change(struct disk *d, uint32_t node, const struct cfs_message *m,
				      struct change *c)
{
	const struct file_request *r = c->request;
	struct stored_intent intent = {
		.intent = { .node = node, .id = m->id, .oldest = m->oldest, .number = m->number },
		.directory = r->handle
	};
	bool is_unnamed = r->action == FILE_CREATE_UNNAMED;
	struct cfs_message answer = { 0 };
	struct file_entry entry;

	if (has_entry(r->action)) {
		if (strlen(c->name) > NAME_MAX)
			return failed(-ENAMETOOLONG);
		if (disk_is_own(d, r, c->name) || !disk_is_name(c->name) ||
		    (r->action == FILE_RENAME && !disk_is_name(c->text)))
			return failed(-EPERM);
		c->file = disk_get_file(c->directory, c->name, &c->file_stat);
		c->replaced =
			r->action == FILE_RENAME ? disk_get_file(c->other, c->text, &c->replaced_stat) : 0;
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
	answer.error = disk_reserve_answers(d, node);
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
	answer.keep =
		answer.orphan &&
		(is_unnamed || may_linger(d, r->action == FILE_RENAME ? &c->replaced_stat : &c->file_stat));
	if (r->action == FILE_CREATE && r->flags & FILE_WANTS_DIRECTORY) {
		describe_created(d, m, c, &answer);
	} else if (is_unnamed ? disk_get_entry(d, d->open, disk_orphan_name(answer.orphan).s, &entry) == 0
			      : (r->action == FILE_CREATE || r->action == FILE_LINK) &&
					disk_get_entry(d, c->directory, c->name, &entry) == 0) {
		answer.bytes = cfs_bytes_new(&entry.handle, sizeof entry.handle);
		answer.detail = cfs_bytes_new(&entry.attributes, sizeof entry.attributes);
	}
	if (disk_store_answer(d, node, m, &answer) <
	    0) /* the change is made, so an error would be a lie; the next server finds the intent */
		answer.error = -ESHUTDOWN;
	return answer;
}

struct cfs_message disk_change(struct disk *d, uint32_t node, const struct cfs_message *m,
			       const struct file_request *r, const char *name, const char *text, int fd)
{
	struct change c = { .request = r, .name = name, .text = text, .directory = fd, .other = -1 };
	struct cfs_message answer;
	struct stat st;

	if (r->owner && fstat(fd, &st) == 0 && st.st_uid != r->owner - 1)
		return failed(-EPERM);
	if (r->action == FILE_RENAME || r->action == FILE_LINK) {
		c.other = disk_open_handle(d, &r->other, O_PATH);
		if (c.other < 0)
			return failed(c.other == -ESTALE ? -ENOENT : c.other);
	}
	answer = make_change(d, node, m, &c);
	closep(&c.other);
	return answer;
}
