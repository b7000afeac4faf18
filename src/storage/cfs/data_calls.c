/* Files that are open for writing use FOPEN_DIRECT_IO: their reads and writes bypass the page cache.
 * A cached write would lock its page until the answer, and the answer may need another node to drop its
 * copies; that node could be locked in the same way.  Pages serve the files that are open only for reading,
 * and mappings. */
#include "storage/cfs/data_calls.h"

#include <errno.h>
#include <fcntl.h>

bool may_map(const struct call *call)
{
	return call->mount->extensions.can_map && (call->file.flags & O_ACCMODE) == O_RDWR;
}

static void opened(struct call *call, const struct cfs_message *m)
{
	struct inode *i = inode_find(call->mount, call->handle.file);

	if (m->error) {
		reply_error(call, m);
		return;
	}
	file_opened(call->mount, i, &call->file);
	if (fuse_reply_open(call->req, &call->file) <
	    0) /* the program has been interrupted: there will be no release */
		file_closed(call->mount, i, opening_of(&call->file));
	finish(call);
}

void do_open(fuse_req_t req, fuse_ino_t node, struct fuse_file_info *fi)
{
	struct call *call = call_new(req, opened);
	struct cfs_message m = message_for(req, node, CFS_OPEN, NULL, NULL, NULL, 0);

	call->file = *fi;
	call->handle.file = m.file[0];
	m.delegate = may_map(call);
	ask(call, &m);
}

static void has_read(struct call *call, const struct cfs_message *m)
{
	if (m->delegate)
		copies_tick_soon(call->mount->copies);
	if (m->error) {
		reply_error(call, m);
		return;
	}
	inode_find(call->mount, call->asked_file)->has_pages |=
		call->fills_pages; /* again, because a drop may have begun since */
	(void)fuse_reply_buf(call->req, m->bytes ? (const char *)m->bytes->data : NULL,
			     m->bytes ? m->bytes->length : 0);
	finish(call);
}

void do_read(fuse_req_t req, fuse_ino_t node, size_t size, off_t offset, struct fuse_file_info *fi)
{
	struct cfs_message m = message_for(req, node, CFS_READ, NULL, NULL, NULL, 0);
	struct call *call = call_new(req, has_read);

	m.offset = (uint64_t)offset;
	m.length = size;
	m.keep = call->fills_pages =
		!call->mount->options.direct && !fi->lock_owner; /* only a read past the pages has an owner */
	inode_find(call->mount, node)->has_pages |= m.keep;
	ask(call, &m);
}

/* The kernel takes the size from each answer to a change of attributes, also from an early one. */
static void note_size(const struct call *call, const struct cfs_message *answer)
{
	struct inode *i = answer->early ? inode_find(call->mount, call->asked_file) : NULL;

	if (i)
		i->attributes.size = MAX(i->attributes.size, (uint64_t)call->position + call->size);
}

static void written(struct call *call, const struct cfs_message *m)
{
	if (m->error) {
		reply_error(call, m);
		return;
	}
	note_size(call, m);
	(void)fuse_reply_write(call->req, call->size);
	finish(call);
}

/* Ends fsync, or a write with O_SYNC. */
static void synced(struct call *call, const struct cfs_message *m)
{
	struct opening *o = opening_of(&call->file);
	struct cfs_message result = { .error = o->sync_error ? o->sync_error : m->error };

	o->write_error = o->sync_error = 0;
	if (call->size)
		written(call, &result);
	else
		reply_error(call, &result);
}

/* The kernel leaves O_SYNC and O_DSYNC to us, because these writes bypass its cache. */
static void sync_written(struct call *call, const struct cfs_message *m)
{
	if (m->error) {
		reply_error(call, m);
		return;
	}
	note_size(call, m);
	call->done = synced;
	ask(call, &(struct cfs_message){ .kind = CFS_SYNC, .file = { call->handle.file } });
}

/* A page of a shared mapping.  The kernel reports an error to msync(). */
static void write_page(fuse_req_t req, fuse_ino_t node, const char *data, size_t size, off_t offset)
{
	struct cfs_message m = message_for(req, node, CFS_WRITE, NULL, NULL, NULL, 0);
	struct call *call = call_new(req, written);

	m.is_page = true;
	m.offset = (uint64_t)offset;
	m.bytes = cfs_bytes_new(data, size);
	call->size = size;
	ask(call, &m);
}

static void write_direct(fuse_req_t req, fuse_ino_t node, const char *data, size_t size, off_t offset,
			 struct fuse_file_info *fi)
{
	struct call *call = call_new(req, fi->flags & O_DSYNC ? sync_written : written);
	struct inode *i = inode_find(call->mount, node);
	struct opening *o = opening_of(fi);
	struct cfs_message m = { .error = o->write_error };

	if (m.error) {
		o->write_error = 0;
		reply_error(call, &m);
		return;
	}
	m = message_for(req, node, fi->flags & O_APPEND ? CFS_APPEND : CFS_WRITE, NULL, NULL, NULL, 0);
	/* Not with the first write, unless the file is new: most small files get only one. */
	m.delegate = (o->has_written || (!offset && inflight_is_new(call->mount->inflight, m.file[0]))) &&
		     !call->mount->options.write_through && !(fi->flags & (O_APPEND | O_DIRECT));
	o->has_written = true;
	/* A program that writes a log syncs after the same number of writes each time.  The disk can then
	 * work while the fsync is on its way. */
	m.sync_follows = ++i->writes == i->writes_per_sync || fi->flags & O_DSYNC;
	call->handle = i->handle;
	call->file = *fi;
	call->position = offset;
	m.offset = (uint64_t)offset;
	m.bytes = cfs_bytes_new(data, size);
	call->size = size;
	ask(call, &m);
}

void do_write(fuse_req_t req, fuse_ino_t node, const char *data, size_t size, off_t offset,
	      struct fuse_file_info *fi)
{
	if (fi->writepage)
		write_page(req, node, data, size, offset);
	else
		write_direct(req, node, data, size, offset, fi);
}

void do_fsync(fuse_req_t req, fuse_ino_t node, int datasync, struct fuse_file_info *fi)
{
	struct call *call = call_new(req, synced);
	struct inode *i = inode_find(call->mount, node);

	i->writes_per_sync = i->writes;
	i->writes = 0;
	call->file = *fi;
	ask(call, &(struct cfs_message){ .kind = CFS_SYNC, .file = { i->handle.file } });
}

static void allocated(struct call *call, const struct cfs_message *m)
{
	reply_error(call, m->error == -EINVAL ? &(struct cfs_message){ .error = -EOPNOTSUPP } : m);
}

/* The kernel passes on only modes that do the same when they are repeated. */
void do_fallocate(fuse_req_t req, fuse_ino_t node, int mode, off_t offset, off_t length,
		  struct fuse_file_info *fi)
{
	struct file_request r = { .action = FILE_ALLOCATE, .flags = (uint32_t)mode };
	struct cfs_message m = message_for(req, node, CFS_CHANGE, &r, NULL, NULL, 0);

	m.offset = (uint64_t)offset;
	m.length = (uint64_t)length;
	ask(call_new(req, allocated), &m);
}

static void sought(struct call *call, const struct cfs_message *m)
{
	if (m->error) { /* after ENOSYS the kernel takes all files for dense */
		reply_error(call, m->error == -EINVAL ? &(struct cfs_message){ .error = -ENOSYS } : m);
		return;
	}
	(void)fuse_reply_lseek(call->req, (off_t)m->offset);
	finish(call);
}

void do_lseek(fuse_req_t req, fuse_ino_t node, off_t offset, int whence, struct fuse_file_info *fi)
{
	struct file_request r = { .action = FILE_SEEK,
				  .flags = (uint32_t)whence,
				  .position = (uint64_t)offset };
	struct cfs_message m = message_for(req, node, CFS_LOOK, &r, NULL, NULL, 0);

	m.delegate = true;
	ask(call_new(req, sought), &m);
}
