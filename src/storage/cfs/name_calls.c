#include "storage/cfs/name_calls.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>

#include "storage/cfs/call.h"
#include "storage/cfs/data_calls.h"
#include "storage/cfs/fileop.h"

static void get_created(struct call *call, const struct cfs_message *m)
{
	if (m->error)
		reply_error(call, m);
	else
		get_entry(call, &call->handle, got_entry_attributes);
}

static void created(struct call *call, const struct cfs_message *m);

/* The node's own create leaves it the names of the directory, and brings its new attributes. */
static void added(struct call *call, const struct cfs_message *m)
{
	struct inode *directory = inode_find(call->mount, call->node);
	const char *name, *text;

	(void)file_request_check(call->create.detail, &name, &text);
	directory->adding--;
	if (m->keep && !m->error && m->bytes && m->bytes->length == sizeof(struct file_handle_wire) &&
	    m->detail && m->detail->length == sizeof(struct file_created)) {
		names_put(call->mount->names, directory->handle.file, name,
			  (const struct file_handle_wire *)m->bytes->data);
		directory->attributes = ((const struct file_created *)m->detail->data)->directory;
	} else {
		names_forget(call->mount->names, directory->handle.file);
	}
	created(call, m);
}

/* Also after another node has removed the file between two steps. */
static void create_file(struct call *call)
{
	struct cfs_message m = call->create;

	if (m.role == CFS_ADDS_NAME)
		inode_find(call->mount, call->node)->adding++;
	call->done = m.role == CFS_ADDS_NAME ? added : created;
	call->existed = false;
	cfs_message_ref(&m);
	ask(call, &m);
}

static void open_created(struct call *call, const struct cfs_message *m)
{
	if (m->error == -ESTALE) {
		create_file(call);
		return;
	}
	if (m->error || !call->existed || !(call->file.flags & O_TRUNC)) {
		get_created(call, m);
		return;
	}
	call->done = get_created;
	ask(call, &(struct cfs_message){
			  .kind = CFS_TRUNCATE,
			  .file = { call->handle.file },
			  .detail = file_request_new(&(struct file_request){ .handle = call->handle }, NULL,
						     NULL, 0) });
}

/* The file exists now, so open it. */
static void open_new(struct call *call)
{
	call->done = open_created;
	ask(call, &(struct cfs_message){
			  .kind = CFS_OPEN,
			  .file = { call->handle.file },
			  .delegate = may_map(call),
			  .detail = file_request_new(&(struct file_request){ .handle = call->handle }, NULL,
						     NULL, 0) });
}

/* The kernel has checked that the program may create the file, not that it may open the file of somebody
 * else. */
static bool may_open(const struct call *call, const struct file_attributes *a)
{
	return S_ISREG(a->mode) && a->uid == fuse_req_ctx(call->req)->uid && (a->mode & 0600) == 0600;
}

static void open_existing(struct call *call, const struct file_attributes *a)
{
	if (!may_open(call, a)) {
		(void)fuse_reply_err(
			call->req,
			ESTALE); /* the kernel looks the name up again, and checks the permissions */
		finish(call);
		return;
	}
	call->existed = true;
	open_new(call);
}

static void got_existing(struct call *call, const struct cfs_message *m)
{
	const struct file_attributes *a;

	if (m->error == -ESTALE)
		create_file(call);
	else if ((a = take_attributes(call, m)))
		open_existing(call, a);
}

static void found_existing(struct call *call, const struct cfs_message *m)
{
	const struct file_entry *e;

	if (m->error == -ENOENT) {
		create_file(call);
		return;
	}
	if (m->error || !m->bytes || m->bytes->length != sizeof(struct file_entry)) {
		reply_error(call, m->error ? m : &(struct cfs_message){ .error = -EIO });
		return;
	}
	e = (const struct file_entry *)m->bytes->data;
	call->handle = e->handle;
	if (m->is_unsure)
		get_entry(call, &e->handle, got_existing);
	else
		open_existing(call, &e->attributes);
}

static void created(struct call *call, const struct cfs_message *m)
{
	struct cfs_message next = call->then;

	if (m->error == -EEXIST && next.kind) { /* another node was faster, and O_EXCL is not set */
		cfs_message_ref(&next);
		call->done = found_existing;
		ask(call, &next);
		return;
	}
	if (m->error || !m->bytes || m->bytes->length != sizeof call->handle) {
		reply_error(call, m->error ? m : &(struct cfs_message){ .error = -EIO });
		return;
	}
	memcpy(&call->handle, m->bytes->data, sizeof call->handle);
	if (call->file.flags)
		open_new(call);
	else if (m->detail && m->detail->length >= sizeof(struct file_attributes))
		reply_entry(call, &call->handle, (const struct file_attributes *)m->detail->data);
	else
		get_created(call, &(struct cfs_message){ 0 }); /* gets the attributes */
}

static struct call *create_call(fuse_req_t req, fuse_ino_t parent, struct file_request r, const char *name,
				const char *target)
{
	struct call *call = call_new(req, created);

	r.flags = r.action == FILE_CREATE ? FILE_WANTS_DIRECTORY : 0;
	call->node = parent;
	call->create = message_for(req, parent, CFS_CHANGE, &r, name, target, target ? strlen(target) : 0);
	call->create.role = r.action == FILE_CREATE && call->create.keep ? CFS_ADDS_NAME : CFS_NO_ROLE;
	return call;
}

void do_mknod(fuse_req_t req, fuse_ino_t parent, const char *name, mode_t mode, dev_t device)
{
	create_file(create_call(
		req, parent, (struct file_request){ .action = FILE_CREATE, .mode = mode, .device = device },
		name, NULL));
}

void do_mkdir(fuse_req_t req, fuse_ino_t parent, const char *name, mode_t mode)
{
	do_mknod(req, parent, name, S_IFDIR | mode, 0);
}

void do_symlink(fuse_req_t req, const char *target, fuse_ino_t parent, const char *name)
{
	create_file(create_call(req, parent, (struct file_request){ .action = FILE_CREATE, .mode = S_IFLNK },
				name, target));
}

void do_create(fuse_req_t req, fuse_ino_t parent, const char *name, mode_t mode, struct fuse_file_info *fi)
{
	bool is_unnamed = streq(name, TMPFILE_NAME);
	struct file_request r = { .action = is_unnamed ? FILE_CREATE_UNNAMED : FILE_CREATE,
				  .mode = S_IFREG | mode };
	struct call *call = create_call(req, parent, r, is_unnamed ? NULL : name, NULL);

	call->create.delegate = !is_unnamed && !call->mount->options.write_through;
	call->file = *fi;
	call->file.flags |= is_unnamed ? O_TMPFILE : O_CREAT; /* not 0: reply_entry() replies to a create */
	if (!(fi->flags & O_EXCL) && !is_unnamed)
		call->then = message_for(req, parent, CFS_LOOK,
					 &(struct file_request){ .action = FILE_LOOKUP }, name, NULL, 0);
	create_file(call);
}

void do_link(fuse_req_t req, fuse_ino_t node, fuse_ino_t parent, const char *name)
{
	const struct inode *i = inode_find(fuse_req_userdata(req), node);
	struct file_request r = { .action = FILE_LINK,
				  .flags = i->is_unnamed ? FILE_IS_UNNAMED : 0,
				  .other = i->handle };

	simple_request(req, parent, CFS_CHANGE, &r, name, NULL, 0, created);
}

static void removed(struct call *call, const struct cfs_message *m)
{
	struct mount *mount = call->mount;
	fuse_ino_t from = node_of(mount, call->asked_file);

	/* A rename can take an old name from a blocked directory to the other one. */
	if (call->node &&
	    (copies_is_blocked(mount->copies, from) || copies_is_blocked(mount->copies, call->node))) {
		copies_block(mount->copies, mount->session, from);
		copies_block(mount->copies, mount->session, call->node);
	}
	copies_note_change(mount->copies, from, fuse_req_ctx(call->req)->pid);
	copies_note_change(mount->copies, call->node, fuse_req_ctx(call->req)->pid);
	reply_error(call, m);
}

void do_unlink(fuse_req_t req, fuse_ino_t parent, const char *name)
{
	simple_request(req, parent, CFS_CHANGE, &(struct file_request){ .action = FILE_UNLINK }, name, NULL,
		       0, removed);
}

void do_rmdir(fuse_req_t req, fuse_ino_t parent, const char *name)
{
	struct file_request r = { .action = FILE_UNLINK, .flags = AT_REMOVEDIR };

	simple_request(req, parent, CFS_CHANGE, &r, name, NULL, 0, removed);
}

void do_rename(fuse_req_t req, fuse_ino_t parent, const char *name, fuse_ino_t to, const char *new_name,
	       unsigned flags)
{
	struct call *call = call_new(req, removed);
	struct file_request r = { .action = FILE_RENAME,
				  .flags = flags,
				  .other = inode_find(call->mount, to)->handle };
	struct cfs_message m;

	if (flags & ~(unsigned)(RENAME_NOREPLACE | RENAME_EXCHANGE)) {
		reply_error(call, &(struct cfs_message){ .error = -EINVAL });
		return;
	}
	m = message_for(req, parent, CFS_CHANGE, &r, name, new_name, strlen(new_name));
	if (m.keep)
		copies_move_name(call->mount->copies, parent, to, new_name);
	if (m.keep && flags & RENAME_EXCHANGE)
		copies_move_name(call->mount->copies, to, parent, name);
	call->node = to;
	ask(call, &m);
}
