/* File handles, and the dispatch of each request to disk_data.c, disk_look.c or disk_change.c. */
#include <errno.h>
#include <sys/mount.h>

#include "storage/cfs/device.h"
#include "storage/cfs/disk_private.h"

int disk_open_handle(const struct disk *d, const struct file_handle_wire *h, int flags)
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

int disk_get_handle(int directory, const char *name, struct file_handle_wire *ret)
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
uint64_t disk_get_file(int directory, const char *name, struct stat *ret)
{
	return fstatat(directory, name, ret, AT_SYMLINK_NOFOLLOW) < 0 ? 0 : ret->st_ino;
}

static struct cfs_message execute(struct disk *d, uint32_t node, const struct cfs_message *m, bool is_idle)
{
	const struct file_request *r;
	const char *name, *text;
	struct cfs_message answer;
	int fd;

	if (m->kind == CFS_SYNC)
		return disk_sync_file(d, m->file[0], is_idle);
	if (m->kind == CFS_LOG)
		return disk_write_journal(d);
	if (m->kind == CFS_PURGE) {
		if (d->current.handle.file == m->file[0]) {
			closep(&d->current.fd);
			d->current.fd = -1;
		}
		return failed(unlinkat(d->open, disk_orphan_name(m->file[0]).s, 0) < 0 ? -errno : 0);
	}
	r = file_request_check(m->detail, &name, &text);
	if (!r || ((m->kind == CFS_WRITE || m->kind == CFS_APPEND || m->kind == CFS_CHECK) && !m->bytes))
		return failed(-EINVAL);
	if (m->kind == CFS_SET)
		return disk_set_early(d, r);
	if (cfs_is_write(m->kind))
		return disk_write_data(d, node, m, r, is_idle);
	fd = disk_open_handle(d, &r->handle, m->kind == CFS_READ || m->kind == CFS_CHECK || r->action == FILE_LIST || r->action == FILE_SEEK ?
			 O_RDONLY : O_PATH);
	if (fd < 0)
		return failed(fd);
	if (m->kind == CFS_READ)
		answer = disk_read_data(fd, m);
	else if (m->kind == CFS_CHECK || m->kind == CFS_CHECK_SIZE)
		answer = disk_check_data(m, fd);
	else if (m->kind == CFS_LOOK)
		answer = disk_look(d, r, name, fd);
	else if (m->kind == CFS_CHANGE)
		answer = disk_change(d, node, m, r, name, text, fd);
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
	return ((futimens(d->own, NULL) == 0 && fsync(d->own) == 0) || errno == ENOSPC) && disk_check_alive(d) == 0;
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
