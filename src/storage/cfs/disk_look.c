/* Requests that only look: attributes, entries, listings. */
#include <dirent.h>
#include <errno.h>
#include <stdio.h>
#include <sys/mount.h>
#include <sys/statvfs.h>
#include <sys/xattr.h>

#include <linux/fs.h> /* must follow <sys/mount.h> before glibc 2.36 */

#include "storage/cfs/disk_private.h"
#include "storage/cfs/options.h"

#define LIST_BYTES (32UL * 1024)

static struct file_time time_of(struct timespec t)
{
	return (struct file_time){ .seconds = t.tv_sec, .nanoseconds = (uint32_t)t.tv_nsec };
}

bool disk_has_xattr(int fd, const char *name)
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
	return disk_has_xattr(fd, ACCESS_ACL) ? 0 : FILE_LACKS_ACL;
}

static struct cfs_message get_birth(int fd)
{
	struct file_time birth = { 0 };
	struct statx st;

	if (statx(fd, "", AT_EMPTY_PATH, STATX_BTIME, &st) < 0)
		return failed(-errno);
	if (st.stx_mask & STATX_BTIME)
		birth = (struct file_time){ .seconds = st.stx_btime.tv_sec,
					    .nanoseconds = st.stx_btime.tv_nsec };
	return (struct cfs_message){ .bytes = cfs_bytes_new(&birth, sizeof birth) };
}

static int get_attributes(int fd, struct file_attributes *ret)
{
	struct stat st;

	if (fstatat(fd, "", &st, AT_EMPTY_PATH) < 0)
		return -errno;
	*ret = (struct file_attributes){ .file = st.st_ino,
					 .size = (uint64_t)st.st_size,
					 .blocks = (uint64_t)st.st_blocks,
					 .device = st.st_rdev,
					 .accessed = time_of(st.st_atim),
					 .modified = time_of(st.st_mtim),
					 .changed = time_of(st.st_ctim),
					 .mode = st.st_mode,
					 .links = (uint32_t)st.st_nlink,
					 .uid = st.st_uid,
					 .gid = st.st_gid,
					 .block_size = (uint32_t)st.st_blksize };
	return 0;
}

int disk_get_attributes(int fd, struct file_attributes *ret)
{
	int r = get_attributes(fd, ret);

	ret->lacks = find_lacks(fd);
	return r;
}

/* A subvolume of btrfs has inode numbers of its own, so its files could not be told from others. */
static bool is_subvolume(const struct disk *d, int directory, const char *name)
{
	struct stat st;

	return disk_get_file(directory, name, &st) && S_ISDIR(st.st_mode) && st.st_dev != d->root_device;
}

int disk_get_entry(const struct disk *d, int directory, const char *name, struct file_entry *ret)
{
	int r = is_subvolume(d, directory, name) ? -EXDEV : disk_get_handle(directory, name, &ret->handle),
	    fd;

	if (r < 0)
		return r;
	fd = disk_open_handle(d, &ret->handle, O_PATH);
	if (fd < 0)
		return fd == -ESTALE ? -ENOENT : fd;
	r = get_attributes(fd, &ret->attributes);
	close(fd);
	return r;
}

/* In the directory `open`. */
struct orphan_name disk_orphan_name(uint64_t file)
{
	struct orphan_name name;

	snprintf(name.s, sizeof name.s, "%lu", file);
	return name;
}

static bool is_orphan(const struct disk *d, uint64_t file)
{
	struct stat st;

	return disk_get_file(d->open, disk_orphan_name(file).s, &st);
}

bool disk_is_name(const char *name)
{
	return *name && !streq(name, ".") && !streq(name, "..") && !strchr(name, '/');
}

bool disk_is_own(const struct disk *d, const struct file_request *r, const char *name)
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
	for (ssize_t at = 0; at < n;) {
		const struct dirent64 *e = (const struct dirent64 *)(entries + at);
		size_t length = strlen(e->d_name) + 1;
		struct file_listed l = { .file = e->d_ino,
					 .next = (uint64_t)e->d_off,
					 .type = e->d_type,
					 .length = (uint32_t)((length + 7) & ~7u) };

		at += e->d_reclen;
		if (disk_is_own(d, r, e->d_name))
			continue;
		buf_add(&out, &l, sizeof l);
		buf_add(&out, e->d_name, length);
		buf_add(&out, "\0\0\0\0\0\0\0", l.length - length);
	}
	answer.bytes = cfs_bytes_new(out.s, out.len);
	buf_done(&out);
	return answer;
}

/* False also if that is not known. */
static bool is_empty(int directory)
{
	_cleanup_close_ int fd = openat(directory, ".", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	alignas(struct dirent64) char entries[2 * sizeof(struct dirent64)];
	int flags = 0;
	ssize_t n;

	if (fd < 0 || (ioctl(fd, FS_IOC_GETFLAGS, &flags) == 0 && flags & FS_CASEFOLD_FL))
		return false;
	while ((n = getdents64(fd, entries, sizeof entries)) > 0)
		for (ssize_t at = 0; at < n; at += ((const struct dirent64 *)(entries + at))->d_reclen)
			if (disk_is_name(((const struct dirent64 *)(entries + at))->d_name))
				return false;
	return n == 0;
}

static struct cfs_message look_up(const struct disk *d, const struct file_request *r, const char *name,
				  int fd)
{
	struct file_entry entry;
	int e = disk_is_own(d, r, name) || !disk_is_name(name) ? -ENOENT
							       : disk_get_entry(d, fd, name, &entry);

	if (e == -ENOENT && r->flags & FILE_ASKS_IF_EMPTY && is_empty(fd))
		return (struct cfs_message){ .error = e, .length = FILE_IS_EMPTY };
	if (e < 0)
		return failed(e);
	return (struct cfs_message){ .file = { S_ISREG(entry.attributes.mode) ? entry.handle.file : 0 },
				     .bytes = cfs_bytes_new(&entry, sizeof entry) };
}

static struct cfs_message trim(const struct disk *d, const struct file_request *r)
{
	struct fstrim_range range;

	if (r->text_length != sizeof range)
		return failed(-EINVAL);
	memcpy(&range, r->text + r->name_length + 1, sizeof range);
	return ioctl(d->root, FITRIM, &range) < 0
		       ? failed(-errno)
		       : (struct cfs_message){ .bytes = cfs_bytes_new(&range, sizeof range) };
}

struct cfs_message disk_look(struct disk *d, const struct file_request *r, const char *name, int fd)
{
	_cleanup_free_ char *data = NULL;
	struct file_attributes attributes = { 0 };
	struct file_entry entry;
	struct statvfs fs;
	char path[32];
	ssize_t n;

	snprintf(path, sizeof path, "/proc/self/fd/%d", fd);
	switch ((enum file_action)r->action) {
	case FILE_ROOT:
		n = disk_get_entry(d, d->root, "", &entry);
		return n < 0 ? failed((int)n)
			     : (struct cfs_message){ .bytes = cfs_bytes_new(&entry, sizeof entry) };
	case FILE_LOOKUP:
		return look_up(d, r, name, fd);
	case FILE_GET:
		n = disk_get_attributes(fd, &attributes);
		if (n == 0 && attributes.links == 1 && is_orphan(d, attributes.file))
			attributes.links = 0;
		return n < 0 ? failed((int)n)
			     : (struct cfs_message){ .bytes = cfs_bytes_new(&attributes, sizeof attributes) };
	case FILE_TRIM:
		return trim(d, r);
	case FILE_BIRTH:
		return get_birth(fd);
	case FILE_STATFS:
		return fstatvfs(d->root, &fs) < 0
			       ? failed(-errno)
			       : (struct cfs_message){ .bytes = cfs_bytes_new(&fs, sizeof fs) };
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
