#include "storage/cfs/lock_calls.h"

#include <sys/file.h>

#include "storage/cfs/call.h"

static void lock_replied(struct call *call, const struct cfs_message *m)
{
	fuse_req_interrupt_func(call->req, NULL, NULL);
	reply_error(call, m);
}

static void interrupted(fuse_req_t req, void *data)
{
	struct call *call = data;
	struct cfs_output out = { 0 };

	inflight_cancel(call->mount->inflight, (uint64_t)(uintptr_t)call, &out);
	operations_carry_out(call->mount, &out);
}

static void ask_lock(fuse_req_t req, fuse_ino_t node, const struct cfs_lock *lock)
{
	struct call *call = call_new(req, lock_replied);
	struct inode *i = inode_find(call->mount, node);

	i->has_locks |= !lock->flock;
	if (lock->wait)
		fuse_req_interrupt_func(req, interrupted, call);
	ask(call, &(struct cfs_message){ .kind = CFS_LOCK, .file = { i->handle.file }, .lock = *lock });
}

static uint8_t lock_type(int type)
{
	return type == F_WRLCK ? CFS_EXCLUSIVE : type == F_RDLCK ? CFS_SHARED : CFS_UNLOCK;
}

static struct cfs_lock lock_of(const struct fuse_file_info *fi, const struct flock *f, bool wait)
{
	return (struct cfs_lock){ .owner = fi->lock_owner,
				  .start = (uint64_t)f->l_start,
				  .pid = (uint32_t)f->l_pid,
				  .type = lock_type(f->l_type),
				  .end = f->l_len ? (uint64_t)(f->l_start + f->l_len - 1) : UINT64_MAX,
				  .wait = wait && f->l_type != F_UNLCK };
}

static void forget_owner(struct opening *o, uint64_t owner)
{
	for (size_t k = o->owner_count; k-- > 0;)
		if (o->owners[k] == owner)
			o->owners[k] = o->owners[--o->owner_count];
}

void do_setlk(fuse_req_t req, fuse_ino_t node, struct fuse_file_info *fi, struct flock *f, int sleep)
{
	struct cfs_lock lock = lock_of(fi, f, sleep);
	struct opening *o = opening_of(fi);

	forget_owner(o, lock.owner);
	o->owners = xrealloc(o->owners, (o->owner_count + 1) * sizeof *o->owners);
	o->owners[o->owner_count++] = lock.owner;
	ask_lock(req, node, &lock);
}

static void tested(struct call *call, const struct cfs_message *m)
{
	const struct cfs_lock *l = &m->lock;
	static const short types[] = {
		[CFS_UNLOCK] = F_UNLCK, [CFS_SHARED] = F_RDLCK, [CFS_EXCLUSIVE] = F_WRLCK
	};
	struct flock f = { .l_type = types[MIN(l->type, (uint8_t)CFS_EXCLUSIVE)],
			   .l_whence = SEEK_SET,
			   .l_start = (off_t)l->start,
			   .l_len = l->end == UINT64_MAX ? 0 : (off_t)(l->end - l->start + 1),
			   .l_pid = (pid_t)l->pid };

	(void)fuse_reply_lock(call->req, &f);
	finish(call);
}

void do_getlk(fuse_req_t req, fuse_ino_t node, struct fuse_file_info *fi, struct flock *f)
{
	struct cfs_message m = { .kind = CFS_LOCK_TEST, .lock = lock_of(fi, f, false) };

	m.file[0] = inode_find(fuse_req_userdata(req), node)->handle.file;
	ask(call_new(req, tested), &m);
}

void do_flock(fuse_req_t req, fuse_ino_t node, struct fuse_file_info *fi, int op)
{
	struct cfs_lock lock = { .owner = fi->lock_owner,
				 .end = UINT64_MAX,
				 .flock = true,
				 .wait = !(op & LOCK_NB) && !(op & LOCK_UN),
				 .type = op & LOCK_EX	? CFS_EXCLUSIVE
					 : op & LOCK_SH ? CFS_SHARED
							: CFS_UNLOCK };

	ask_lock(req, node, &lock);
}

static void flushed(struct call *call, const struct cfs_message *m)
{
	const struct opening *o = opening_of(&call->file);
	bool has_failed = (o->has_written || o->has_created) && o->sync_error;

	reply_error(call, has_failed ? &(struct cfs_message){ .error = o->sync_error } : m);
}

/* A process closes the file, and so gives up its fcntl locks.  Both kinds of request wait for the early
 * writes. */
void do_flush(fuse_req_t req, fuse_ino_t node, struct fuse_file_info *fi)
{
	struct call *call = call_new(req, flushed);
	const struct inode *i = inode_find(call->mount, node);

	for (struct opening *o = i->openings; o; o = o->next)
		forget_owner(o, fi->lock_owner);
	call->file = *fi;
	ask(call, &(struct cfs_message){ .kind = i->has_locks ? CFS_LOCK : CFS_FLUSH,
					 .file = { i->handle.file },
					 .lock = { .owner = fi->lock_owner, .end = UINT64_MAX } });
}

/* The kernel does not say which locks belong to the open file (F_OFD_SETLK), nor that they end now.  But
 * every other owner has closed the file before. */
void do_release(fuse_req_t req, fuse_ino_t node, struct fuse_file_info *fi)
{
	struct mount *m = fuse_req_userdata(req);
	struct inode *i = inode_find(m, node);
	struct opening *o = opening_of(fi);
	struct cfs_output out = { 0 };

	for (size_t k = 0; k < o->owner_count; k++)
		inflight_request(
			m->inflight, 0,
			&(struct cfs_message){ .kind = CFS_LOCK,
					       .file = { i->handle.file },
					       .lock = { .owner = o->owners[k], .end = UINT64_MAX } },
			&out);
	operations_carry_out(m, &out);
	file_closed(m, i, o);
	if (fi->flock_release)
		ask_lock(req, node,
			 &(struct cfs_lock){ .owner = fi->lock_owner, .end = UINT64_MAX, .flock = true });
	else
		(void)fuse_reply_err(req, 0);
}
