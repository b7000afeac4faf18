/* Reads, writes and syncs the data of files. */
#include <errno.h>
#include <sys/mount.h>
#include <sys/statvfs.h>
#include <sys/xattr.h>

#include "storage/cfs/disk_private.h"
#include "storage/cfs/rights.h"

#define STREAM_BYTES (1u << 20)	   /* after so much sequential data, the disk starts to write it */
#define DIRECT_BYTES (64UL * 1024) /* the largest write that bypasses the cache */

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

/* A file system that has stopped after an error may report a sync as successful, although it has written
 * nothing.  But it refuses this call. */
int disk_check_alive(const struct disk *d)
{
	return fgetxattr(d->own, EPOCH_XATTR, NULL, 0) < 0 ? -errno : 0;
}

/* Not fdatasync(): nobody repeats the writes after this, so their modification time would be lost. */
struct cfs_message disk_sync_file(struct disk *d, uint64_t file, bool is_idle)
{
	struct file_handle_wire handle = { 0 };
	const struct written *w;
	uint64_t number;
	int fd, r;

	if (is_idle && d->current.fd >= 0 && d->current.handle.file == file)
		return failed(fsync(d->current.fd) < 0 ? -errno : disk_check_alive(d));
	pthread_mutex_lock(&d->lock);
	w = file ? MAP_OWNER(map_find(&d->written, file), struct written, map) : NULL;
	if (w)
		handle = w->handle;
	number = d->number;
	pthread_mutex_unlock(&d->lock);
	if (!handle.file) {
		r = syncfs(d->root) < 0 ? -errno : disk_check_alive(d);
		if (r == 0)
			forget_writes(d, number);
		return failed(r);
	}
	fd = disk_open_handle(d, &handle, O_RDWR);
	if (fd < 0) /* it was removed, and nobody has it open */
		return failed(fd == -ESTALE ? 0 : fd);
	r = fsync(fd) < 0 ? -errno : disk_check_alive(d);
	close(fd);
	return failed(r);
}

struct cfs_message disk_write_journal(const struct disk *d)
{
	return failed(fsync(__atomic_load_n(&d->last, __ATOMIC_ACQUIRE)) < 0 ? -errno : disk_check_alive(d));
}

struct cfs_message disk_read_data(int fd, const struct cfs_message *m)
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
	for (size_t done = 0; done < bytes->length;) {
		ssize_t n = pwrite(fd, bytes->data + done, bytes->length - done, (off_t)(offset + done));

		if (n < 0 && errno != EINTR)
			return -errno;
		done += n > 0 ? (size_t)n : 0;
	}
	return 0;
}

/* Writes whole blocks directly to the disk.  For a log that is synced at once, this is faster than the way
 * through the cache.  False: not done. */
static bool write_direct(int fd, const struct cfs_bytes *bytes, uint64_t offset)
{
	alignas(BLOCK_BYTES) char aligned[DIRECT_BYTES];
	ssize_t n;
	int r;

	if (bytes->length > sizeof aligned || bytes->length % BLOCK_BYTES || offset % BLOCK_BYTES ||
	    fcntl(fd, F_SETFL, O_DIRECT) < 0)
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
	return is_idle && is_log && write_direct(fd, m->bytes, m->offset)
		       ? 0
		       : write_bytes(fd, m->bytes, m->offset);
}

/* Returns a borrowed descriptor, or a negative errno. */
static int open_current(struct disk *d, const struct file_handle_wire *handle)
{
	if (d->current.fd < 0 || memcmp(&d->current.handle, handle, sizeof *handle) != 0) {
		closep(&d->current.fd);
		d->current = (struct current){ .handle = *handle, .fd = disk_open_handle(d, handle, O_RDWR) };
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
	(void)sync_file_range(c->fd, (off_t)c->start, (off_t)(c->end - c->start),
			      SYNC_FILE_RANGE_WRITE); /* the commit reports errors */
	c->start = c->end;
}

bool disk_has_room(const struct disk *d)
{
	struct statvfs fs;

	return fstatvfs(d->root, &fs) == 0 && fs.f_bavail * fs.f_frsize >= ROOM_BYTES;
}

/* On a disk that is nearly full: a write must not fail after it has changed a part of its range. */
static int make_room(const struct disk *d, int fd, const struct cfs_message *m)
{
	if (!m->bytes || m->early || disk_has_room(d) ||
	    fallocate(fd, FALLOC_FL_KEEP_SIZE, (off_t)m->offset, m->bytes->length) == 0)
		return 0;
	return errno == ENOSPC ? -ENOSPC : 0;
}

int disk_store_answer(struct disk *d, uint32_t node, const struct cfs_message *m, struct cfs_message *answer)
{
	struct cfs_message stored = *answer;

	stored.id = m->id;
	stored.number = m->number;
	answers_add(d->answers, node, m->oldest, &stored);
	return disk_store_answers(d, node);
}

/* As root, so that the reserve has room for it. */
static int store_append(struct disk *d, uint32_t node, const struct cfs_message *m,
			const struct file_request *r)
{
	int e;

	rights_act_as(0, 0);
	e = disk_reserve_answers(d, node)
		    ?: disk_store_answer(d, node, m, &(struct cfs_message){ .offset = m->offset });
	rights_act_as(r->uid, r->gid);
	return e;
}

struct cfs_message disk_write_data(struct disk *d, uint32_t node, const struct cfs_message *m,
				   const struct file_request *r, bool is_idle)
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
	if (m->number >> CFS_NUMBER_BITS == d->epoch) /* a write of an earlier server had its space */
		rights_act_as(r->uid, r->gid);
	rights_keep_bits(r->flags & FILE_KEEP_BITS);
	answer.error = make_room(d, fd, m);
	if (answer.error == 0 && m->kind == CFS_APPEND)
		answer.error = store_append(d, node, m, r);
	if (answer.error == 0)
		answer.error = m->kind == CFS_TRUNCATE ? (ftruncate(fd, (off_t)m->offset) < 0 ? -errno : 0)
						       : write_file(fd, m, is_idle);
	rights_keep_bits(true);
	rights_act_as(0, 0);
	remember_write(d, handle);
	if (answer.error == 0 && m->bytes)
		start_writeback(&d->current, m);
	answer.delegate = answer.error == 0 && m->delegate && disk_has_room(d);
	return answer;
}

/* CFS_SET.  It can be repeated, so no answer is stored. */
struct cfs_message disk_set_early(struct disk *d, const struct file_request *r)
{
	struct file_attributes attributes;
	int fd = open_current(d, &r->handle), e;

	if (fd < 0)
		return failed(fd);
	e = disk_set_attributes(r, fd) ?: disk_get_attributes(fd, &attributes);
	remember_write(d, &r->handle);
	if (e < 0)
		return failed(e);
	return (struct cfs_message){ .delegate = true,
				     .detail = cfs_bytes_new(&attributes, sizeof attributes) };
}

/* CFS_CHECK and CFS_CHECK_SIZE. */
struct cfs_message disk_check_data(const struct cfs_message *m, int fd)
{
	struct stat st;

	if (m->kind == CFS_CHECK_SIZE)
		return failed(fstat(fd, &st) < 0 ? -errno : (uint64_t)st.st_size == m->offset ? 0 : -EAGAIN);
	struct cfs_message now =
		disk_read_data(fd, &(struct cfs_message){ .offset = m->offset, .length = m->bytes->length });
	bool same = !now.error && now.bytes && now.bytes->length == m->bytes->length &&
		    !memcmp(now.bytes->data, m->bytes->data, m->bytes->length);

	cfs_bytes_unref(now.bytes);
	return failed(now.error ? now.error : same ? 0 : -EAGAIN);
}
