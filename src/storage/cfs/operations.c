/* Names and attributes are kept here.  The kernel may keep them, too; see copies.h. */
#include "storage/cfs/operations.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/fs.h>
#include <signal.h>
#include <stdio.h>
#include <sys/statvfs.h>

#include "base/buf.h"
#include "base/log.h"
#include "base/scan.h"
#include "storage/cfs/call.h"
#include "storage/cfs/data_calls.h"
#include "storage/cfs/fileop.h"
#include "storage/cfs/listing.h"
#include "storage/cfs/lock_calls.h"
#include "storage/cfs/name_calls.h"

#define ATTRIBUTES_S 1          /* the kernel keeps them until a drop, but asks again after this time, and so notices a dead cfsd */
#define DROPS_AT_A_TIME 64      /* when this node parks */

/* ---- to and from the core ---- */

static void answer_from_catalog(struct call *call, const struct cfs_message *message)
{
	const char *name, *text;
	const struct file_request *r = file_request_check(message->detail, &name, &text);
	struct cfs_message answer = r ? parts_look(&call->mount->catalog.known, r, name) : (struct cfs_message){ .error = -EINVAL };

	cfs_message_unref(message);
	call->done(call, &answer);
	cfs_message_unref(&answer);
}

void ask(struct call *call, const struct cfs_message *message)
{
	struct mount *m = call->mount;
	struct cfs_output out = { 0 };

	call->asked = message->kind;
	call->asked_file = message->file[0];
	if (m->options.is_device && message->kind == CFS_LOOK && call->req) {
		answer_from_catalog(call, message);
		return;
	}
	inflight_request(m->inflight, (uint64_t)(uintptr_t)call, message, &out);
	cfs_message_unref(message);
	operations_carry_out(m, &out);
}

struct inode *inode_find(const struct mount *m, fuse_ino_t node) { return MAP_OWNER(map_find(&m->inodes, node), struct inode, map); }

fuse_ino_t node_of(const struct mount *m, uint64_t file) { return file == m->root ? FUSE_ROOT_ID : file; }

bool operations_has_change(const struct mount *m, uint64_t directory)
{
	for (const struct call *call = m->calls; call; call = call->next)
		if (call->asked == CFS_CHANGE && (node_of(m, call->asked_file) == directory || call->node == directory))
			return true;
	return false;
}

/* What is kept here is gone at once; the kernel may need longer. */
static void start_drop(struct mount *m, const struct cfs_item *item)
{
	const struct cfs_message *drop = &item->message;
	struct copy copy[CFS_FILES_MAX] = { 0 };

	for (size_t i = 0; i < CFS_FILES_MAX && drop->file[i]; i++) {
		struct inode *inode = inode_find(m, node_of(m, drop->file[i]));
		bool is_spared = drop->spared >> i & 1;

		(drop->role == CFS_ADDS_NAME && drop->keep ? names_begin_adding : names_forget)(m->names, drop->file[i]);
		if (!inode)
			continue;
		copy[i] = (struct copy){ .file = inode->map.key, .attributes = inode->has_attributes, .pages = inode->has_pages && !is_spared,
					 .keeps_pages = is_spared, .keeps_names = drop->keep, .offset = drop->offset, .length = drop->length };
		inode->attributes.file = 0;
		inode->has_attributes = false;
		inode->has_pages &= is_spared || drop->length;
	}
	copies_drop(m->copies, m->session, item->tag, copy);
}

void operations_drop_next(struct mount *m)
{
	struct copy copy[CFS_FILES_MAX] = { 0 };
	size_t n = 0;

	while (n < CFS_FILES_MAX && m->stale_count) {
		struct inode *inode = inode_find(m, m->stale[--m->stale_count]);

		if (!inode)
			continue;
		copy[n++] = (struct copy){ .file = inode->map.key, .attributes = inode->has_attributes, .pages = inode->has_pages };
		inode->has_attributes = inode->has_pages = false;
	}
	if (n)
		copies_drop(m->copies, m->session, DROP_OF_PARKING, copy);
}

/* A drop waits for the reads of its files, so one at a time is not enough. */
void operations_drop_all(struct mount *m)
{
	m->stale = xrealloc(m->stale, (m->inodes.n + 1) * sizeof *m->stale);
	m->stale_count = 0;
	for (struct map_entry *e = NULL; (e = map_next(&m->inodes, e)); )
		if (MAP_OWNER(e, struct inode, map)->has_pages || MAP_OWNER(e, struct inode, map)->has_attributes)
			m->stale[m->stale_count++] = e->key;
	for (int i = 0; i < DROPS_AT_A_TIME; i++)
		operations_drop_next(m);
}

static void note_failure(struct mount *m, const struct cfs_message *failed)
{
	const struct inode *i = inode_find(m, failed->file[0]);

	if (!i || !i->openings)
		log_err("%s: a change of the file with inode number %lu is lost: %s", m->path, failed->file[0],
		        strerror(-failed->error));
	for (struct opening *o = i ? i->openings : NULL; o; o = o->next)
		o->write_error = o->sync_error = failed->error;
}

void operations_carry_out(struct mount *m, struct cfs_output *out)
{
	struct cfs_output items = *out;

	*out = (struct cfs_output){ 0 };
	for (size_t i = 0; i < items.n; i++) {
		const struct cfs_item *item = &items.item[i];
		struct call *call = (struct call *)(uintptr_t)item->tag;

		if (item->to == CFS_TO_SERVER) {
			const struct stream_message *message = stream_send(&m->end.stream, &item->message);

			if (m->link)
				link_send(m->link, message);
		} else if (item->message.kind == CFS_DROP) {
			start_drop(m, item);
		} else if (item->message.kind == CFS_FAILED) {
			note_failure(m, &item->message);
		} else if (!m->poll && call->req) {
			reply_error(call, &item->message);      /* only frees it: the kernel has ended the request */
		} else if (!m->poll && m->retired) {
			finish(call);
		} else {
			call->done(call, &item->message);
		}
	}
	cfs_output_done(&items);
}

/* ---- inodes ---- */

static void notice(struct mount *m, enum cfs_kind kind, uint64_t file)
{
	struct cfs_output out = { 0 };

	inflight_request(m->inflight, 0, &(struct cfs_message){ .kind = kind, .file = { file } }, &out);
	operations_carry_out(m, &out);
}

struct opening *opening_of(const struct fuse_file_info *fi) { return (struct opening *)(uintptr_t)fi->fh; }

void file_opened(const struct mount *m, struct inode *i, struct fuse_file_info *fi)
{
	struct opening *o = xcalloc(1, sizeof *o);

	o->next = i->openings;
	i->openings = o;
	fi->direct_io = m->options.direct || (fi->flags & O_ACCMODE) != O_RDONLY;
	fi->keep_cache = !m->options.direct;
	fi->fh = (uint64_t)(uintptr_t)o;
}

void file_closed(struct mount *m, struct inode *i, struct opening *o)
{
	struct opening **at = &i->openings;

	while (*at != o)
		at = &(*at)->next;
	*at = o->next;
	free(o->owners);
	free(o);
	notice(m, CFS_CLOSE, i->handle.file);
}

static void inode_free(struct mount *m, struct inode *i)
{
	while (i->openings)                     /* only after an unmount, which may lose releases */
		file_closed(m, i, i->openings);
	names_forget(m->names, i->handle.file);
	copies_forget(m->copies, i->map.key);
	notice(m, CFS_FORGET, i->handle.file);
	map_remove(&m->inodes, &i->map);
	free(i);
}

void operations_forget_inodes(struct mount *m)
{
	for (struct map_entry *e; (e = map_any(&m->inodes)); )
		inode_free(m, MAP_OWNER(e, struct inode, map));
}

static void inode_forget(struct mount *m, fuse_ino_t node, uint64_t n)
{
	struct inode *i = inode_find(m, node);

	if (i && node != FUSE_ROOT_ID && !(i->lookups -= MIN(n, i->lookups)))
		inode_free(m, i);
}

/* The kernel learns of a file. */
static void inode_add(struct mount *m, const struct file_handle_wire *handle)
{
	uint64_t node = node_of(m, handle->file);
	struct inode *i = inode_find(m, node);

	if (!i) {
		i = xcalloc(1, sizeof *i);
		map_add(&m->inodes, &i->map, node);
	}
	if (memcmp(&i->handle, handle, sizeof *handle) != 0) {  /* another file with the same number */
		i->attributes.file = 0;
		i->knows_birth = i->is_unnamed = i->may_be_empty = false;
	}
	i->handle = *handle;
	i->lookups++;
}

static struct fuse_entry_param entry_param(struct mount *m, const struct file_handle_wire *handle, const struct file_attributes *a)
{
	struct fuse_entry_param e = { .ino = node_of(m, handle->file) };
	struct inode *i;

	/* An inode number may be used again for another file; then the handle differs. */
	e.generation = HASH_START;
	for (uint32_t k = 0; k < handle->length; k++)
		e.generation = (e.generation ^ handle->bytes[k]) * 1099511628211ULL;
	file_fill_stat(&e.attr, a);
	inode_add(m, handle);
	i = inode_find(m, e.ino);
	if (!i->attributes.file) {
		i->attributes = *a;
		i->attributes.file = 0;
	}
	return e;
}

/* ---- requests ---- */

void finish(struct call *call)
{
	if (call->link)
		*call->link = call->next;
	if (call->next)
		call->next->link = call->link;
	cfs_message_unref(&call->then);
	cfs_message_unref(&call->create);
	cfs_bytes_unref(call->set);
	free(call);
}

/* -ESTALE: another node has removed the file.  Its name may mean another file by now, and with this error the kernel looks it up again.
 * But a removed directory simply has no entries. */
void reply_error(struct call *call, const struct cfs_message *answer)
{
	const struct inode *i = answer->error == -ESTALE ? inode_find(call->mount, call->asked_file) : NULL;

	(void)fuse_reply_err(call->req, i && S_ISDIR(i->attributes.mode) ? ENOENT : -answer->error);
	finish(call);
}

struct call *call_new(fuse_req_t req, void (*done)(struct call *call, const struct cfs_message *answer))
{
	struct call *call = xcalloc(1, sizeof *call);

	call->mount = fuse_req_userdata(req);
	call->req = req;
	call->done = done;
	call->link = &call->mount->calls;
	call->next = *call->link;
	if (call->next)
		call->next->link = &call->next;
	*call->link = call;
	return call;
}

static void end_released(struct call *call, const struct cfs_message *m)
{
	if (call->asked == CFS_OPEN && !m->error)
		notice(call->mount, CFS_CLOSE, call->asked_file);
	finish(call);
}

/* Each signal that ends a process is pending as SIGKILL in all its threads.  The others must not interrupt the access to a file. */
static bool is_killed(pid_t thread)
{
	FOR_LINES(line, "/proc/%d/status", thread)
		if (text_after(line, "SigPnd:"))
			return strtoull(text_after(line, "SigPnd:"), NULL, 16) & 1u << (SIGKILL - 1);
	return false;
}

void operations_release_killed(struct mount *m)
{
	for (struct call *call = m->poll ? m->calls : NULL; call; call = call->next) {
		bool only_reads = call->asked == CFS_LOOK || call->asked == CFS_READ || call->asked == CFS_OPEN || call->asked == CFS_SYNC;

		if (!call->req || !only_reads || call->is_waiting || !fuse_req_interrupted(call->req) || !is_killed(fuse_req_ctx(call->req)->pid))
			continue;
		(void)fuse_reply_err(TAKE_PTR(call->req), EINTR);
		call->done = end_released;
	}
}

static void add_file(struct cfs_message *m, uint64_t file)
{
	size_t n = 0;

	if (!file || cfs_touches(m, file))
		return;
	while (m->file[n])
		n++;
	m->file[n] = file;
}

/* The file that loses a name.  If it is not known here, the server finds it; that only takes longer. */
static void add_named(const struct mount *mount, struct cfs_message *m, const struct file_handle_wire *directory, const char *name)
{
	struct file_handle_wire handle;

	if (names_find(mount->names, directory->file, name, &handle) == NAMES_PRESENT)
		add_file(m, handle.file);
}

/* The kernel checks these rights against the owner that it saw last, although another node may have given the file away since. */
static bool needs_owner(const struct file_request *r, const char *name)
{
	if (r->action == FILE_SETXATTR || r->action == FILE_REMOVEXATTR)
		return streq(name, ACCESS_ACL) || streq(name, DEFAULT_ACL);
	if (r->action != FILE_SET || r->flags & FILE_SET_UID)   /* a new server may repeat that one */
		return false;
	return r->flags & (FILE_SET_MODE | FILE_SET_GID) || (r->flags & FILE_SET_ACCESSED && !r->accessed.now) ||
	       (r->flags & FILE_SET_MODIFIED && !r->modified.now);
}

static bool has_supplementary_group(fuse_req_t req, gid_t gid)
{
	_cleanup_free_ gid_t *groups = xcalloc(NGROUPS_MAX, sizeof *groups);

	for (int n = fuse_req_getgroups(req, NGROUPS_MAX, groups); n > 0; n--)
		if (groups[n - 1] == gid)
			return true;
	return false;
}

struct cfs_message message_for(fuse_req_t req, fuse_ino_t node, enum cfs_kind kind, struct file_request *r, const char *name, const void *text,
	size_t length)
{
	const struct mount *mount = fuse_req_userdata(req);
	const struct inode *i = inode_find(mount, node);
	const struct fuse_ctx *context = fuse_req_ctx(req);
	struct cfs_message m = { .kind = kind };
	struct file_request none = { 0 };

	if (kind != CFS_READ)           /* a read ahead can be older than the last lookup of its thread */
		copies_note_request(mount->copies, context->pid);
	r = r ? r : &none;
	if (i)
		r->handle = i->handle;
	if (r->action != FILE_SET) {
		r->uid = context->uid;
		r->gid = context->gid;
	}
	if (i && context->uid && context->uid == i->attributes.uid && needs_owner(r, name))     /* another user had a capability */
		r->owner = (uint64_t)context->uid + 1;
	if (i && context->uid && r->action == FILE_SETXATTR && streq(name, ACCESS_ACL)) {
		r->masked = S_ISGID;
		if (r->gid != i->attributes.gid && has_supplementary_group(req, i->attributes.gid))
			r->gid = i->attributes.gid;
	}
	if (context->uid == 0 && (cfs_is_write(kind) || r->action == FILE_ALLOCATE))    /* also for pages */
		r->flags |= FILE_KEEP_BITS;
	if (r->action == FILE_CREATE || r->action == FILE_CREATE_UNNAMED) {
		r->masked = r->mode & context->umask;
		r->mode &= ~r->masked;
	}
	/* The program holds the lock of the directory, so its names cannot be taken back now. */
	m.keep = kind == CFS_CHANGE && mount->extensions.can_expire && i && (i->map.key == FUSE_ROOT_ID || S_ISDIR(i->attributes.mode));
	m.detail = file_request_new(r, name, text, length);
	add_file(&m, r->handle.file);
	add_file(&m, r->other.file);
	if (r->action == FILE_UNLINK || r->action == FILE_RENAME)
		add_named(mount, &m, &r->handle, name);
	if (r->action == FILE_RENAME)
		add_named(mount, &m, &r->other, text);
	return m;
}

void simple_request(fuse_req_t req, fuse_ino_t node, enum cfs_kind kind, struct file_request *r, const char *name, const void *text,
	size_t length, void (*done)(struct call *call, const struct cfs_message *answer))
{
	struct cfs_message m = message_for(req, node, kind, r, name, text, length);

	ask(call_new(req, done), &m);
}

/* ---- names and attributes ---- */

void reply_entry(struct call *call, const struct file_handle_wire *handle, const struct file_attributes *attributes)
{
	struct fuse_entry_param e = entry_param(call->mount, handle, attributes);
	struct inode *i = inode_find(call->mount, e.ino);

	e.entry_timeout = call->loan_s;
	e.attr_timeout = call->lends_attributes ? ATTRIBUTES_S : 0;
	i->may_be_empty |= call->create.kind && S_ISDIR(attributes->mode);
	if (call->file.flags) {         /* create */
		i->is_unnamed = (call->file.flags & O_TMPFILE) == O_TMPFILE;
		file_opened(call->mount, i, &call->file);
		opening_of(&call->file)->has_created = true;
		if (fuse_reply_create(call->req, &e, &call->file) < 0) {
			file_closed(call->mount, i, opening_of(&call->file));
			inode_forget(call->mount, e.ino, 1);
		}
	} else if (fuse_reply_entry(call->req, &e) < 0) {
		inode_forget(call->mount, e.ino, 1);
	}
	finish(call);
}

static struct cfs_message get_message(const struct file_handle_wire *handle)
{
	return (struct cfs_message){ .kind = CFS_LOOK, .file = { handle->file }, .keep = true, .role = CFS_GETS_ATTRIBUTES,
		                     .detail = file_request_new(&(struct file_request){ .action = FILE_GET, .handle = *handle }, NULL, NULL, 0) };
}

const struct file_attributes *take_attributes(struct call *call, const struct cfs_message *m)
{
	bool valid = !m->error && m->bytes && m->bytes->length >= sizeof(struct file_attributes);    /* or a struct file_created */
	const struct file_attributes *a = valid ? (const struct file_attributes *)m->bytes->data : NULL;
	struct inode *i;

	if (!a) {
		reply_error(call, m->error ? m : &(struct cfs_message){ .error = -EIO });
		return NULL;
	}
	i = inode_find(call->mount, node_of(call->mount, a->file));
	if (i)
		i->attributes = *a;
	if (i && m->early)
		i->attributes.file = 0;
	return a;
}

void got_entry_attributes(struct call *call, const struct cfs_message *m)
{
	const struct file_attributes *a = take_attributes(call, m);

	if (a)
		reply_entry(call, &call->handle, a);
}

void get_entry(struct call *call, const struct file_handle_wire *handle, void (*done)(struct call *call, const struct cfs_message *answer))
{
	struct cfs_message get = get_message(handle);

	call->handle = *handle;
	call->done = done;
	ask(call, &get);
}

static double lend(const struct call *call, uint64_t directory, const char *name, uint64_t file)
{
	struct mount *m = call->mount;

	return copies_lend_name(m->copies, (struct loan){ node_of(m, directory), node_of(m, file), name, (uint32_t)fuse_req_ctx(call->req)->pid });
}

static void looked_up(struct call *call, const struct cfs_message *m)
{
	const struct file_entry *e = m->error || !m->bytes || m->bytes->length != sizeof *e ? NULL : (const struct file_entry *)m->bytes->data;
	const char *name, *text;
	const struct file_request *r = file_request_check(call->then.detail, &name, &text);

	if (e || m->error == -ENOENT)
		names_put(call->mount->names, r->handle.file, name, e ? &e->handle : NULL);
	if (m->error == -ENOENT && m->length == FILE_IS_EMPTY)
		names_put_empty(call->mount->names, r->handle.file);
	if (!e) {
		reply_error(call, m->error ? m : &(struct cfs_message){ .error = -EIO });
		return;
	}
	if (m->is_unsure) {
		get_entry(call, &e->handle, got_entry_attributes);
		return;
	}
	call->loan_s = lend(call, r->handle.file, name, e->handle.file);
	reply_entry(call, &e->handle, &e->attributes);
}

static void do_lookup(fuse_req_t req, fuse_ino_t parent, const char *name)
{
	struct call *call = call_new(req, looked_up);
	struct mount *mount = call->mount;
	struct inode *directory = inode_find(mount, parent), *child;
	enum names_result known = names_find(mount->names, directory->handle.file, name, &call->handle);
	struct file_request r = { .action = FILE_LOOKUP, .flags = directory->may_be_empty ? FILE_ASKS_IF_EMPTY : 0 };
	struct cfs_message m;

	copies_note_request(mount->copies, fuse_req_ctx(req)->pid);
	if (known == NAMES_ABSENT && !directory->adding) {
		reply_error(call, &(struct cfs_message){ .error = -ENOENT });
		return;
	}
	if (known == NAMES_PRESENT) {
		child = inode_find(mount, node_of(mount, call->handle.file));
		if (child && child->attributes.file) {
			struct file_attributes attributes = child->attributes;

			call->loan_s = lend(call, directory->handle.file, name, call->handle.file);
			call->lends_attributes = call->loan_s > 0 && !copies_is_changing(mount->copies, child->map.key) &&
						 !copies_is_blocked(mount->copies, child->map.key);
			child->has_attributes |= call->lends_attributes;
			reply_entry(call, &call->handle, &attributes);
			return;
		}
		get_entry(call, &call->handle, got_entry_attributes);
		return;
	}
	m = message_for(req, parent, CFS_LOOK, &r, name, NULL, 0);
	m.keep = true;
	directory->may_be_empty = false;
	call->then.detail = cfs_bytes_ref(m.detail);            /* for the name */
	ask(call, &m);
}

static void do_forget(fuse_req_t req, fuse_ino_t node, uint64_t n)
{
	inode_forget(fuse_req_userdata(req), node, n);
	fuse_reply_none(req);
}

static void do_forget_multi(fuse_req_t req, size_t count, struct fuse_forget_data *forgets)
{
	for (size_t i = 0; i < count; i++)
		inode_forget(fuse_req_userdata(req), forgets[i].ino, forgets[i].nlookup);
	fuse_reply_none(req);
}

/* The kernel checks the permissions of a directory before it uses a name in it.  So no program finds a name that an answered change has removed. */
static void reply_attributes(struct call *call, const struct stat *st, unsigned valid_s)
{
	const struct inode *i = inode_find(call->mount, call->node);
	bool is_blocked = copies_is_blocked(call->mount->copies, call->node);

	/* A setattr holds the lock of the directory, and its answer serves no permission check. */
	call->is_waiting = copies_is_changing(call->mount->copies, call->node) || (is_blocked && !call->set);
	if (call->is_waiting)
		return;
	if (is_blocked)
		valid_s = 0;
	if (call->statx) {
		extensions_reply_statx(call->mount->session, call->statx, st, i->birth.seconds ? &i->birth : NULL, valid_s);
		fuse_reply_none(call->req);
	} else {
		(void)fuse_reply_attr(call->req, st, valid_s);
	}
	finish(call);
}

/* A removed directory keeps its last attributes for those who have it open. */
static void got_attributes(struct call *call, const struct cfs_message *m)
{
	const struct inode *removed = m->error == -ESTALE ? inode_find(call->mount, call->asked_file) : NULL;
	const struct file_attributes *a = removed ? &removed->attributes : take_attributes(call, m);
	struct stat st;

	if (!a)
		return;
	file_fill_stat(&st, a);
	if (removed) {
		st.st_ino = call->asked_file;
		st.st_nlink = 0;
	}
	reply_attributes(call, &st, 0);
}

/* The kernel may keep the attributes in this answer: it notices if a drop overtakes it.  With the answer to a lookup it does not; see loans.h. */
static void get_attributes(struct call *call)
{
	struct inode *i = inode_find(call->mount, call->node);
	struct cfs_message m;
	struct stat st;

	call->is_waiting = false;
	if (i->attributes.file) {
		i->has_attributes = true;
		file_fill_stat(&st, &i->attributes);
		reply_attributes(call, &st, ATTRIBUTES_S);
		return;
	}
	if (operations_has_change(call->mount, call->node))
		copies_note_contention(call->mount->copies, call->node);
	m = get_message(&i->handle);
	call->done = got_attributes;
	ask(call, &m);
}

static void got_birth(struct call *call, const struct cfs_message *m)
{
	struct inode *i = inode_find(call->mount, call->node);

	i->knows_birth = !m->error && m->bytes && m->bytes->length == sizeof i->birth;
	i->birth = i->knows_birth ? *(const struct file_time *)m->bytes->data : (struct file_time){ 0 };
	get_attributes(call);
}

static void do_getattr(fuse_req_t req, fuse_ino_t node, struct fuse_file_info *fi)
{
	struct call *call = call_new(req, got_birth);
	struct cfs_message m;

	call->node = node;
	call->statx = call->mount->extensions.statx;
	copies_note_request(call->mount->copies, fuse_req_ctx(req)->pid);
	if (!call->statx || inode_find(call->mount, node)->knows_birth) {
		get_attributes(call);
		return;
	}
	m = message_for(req, node, CFS_LOOK, &(struct file_request){ .action = FILE_BIRTH }, NULL, NULL, 0);
	ask(call, &m);
}

void operations_go_on(struct mount *m)
{
	struct cfs_output out = { 0 };

	for (struct call *call = m->calls, *next; call; call = next) {
		next = call->next;
		if (call->is_waiting && !m->poll)
			reply_error(call, &(struct cfs_message){ .error = -ENOTCONN });
		else if (call->is_waiting && !m->parked)
			get_attributes(call);
	}
	if (inflight_nudge(m->inflight, &out))
		copies_tick_soon(m->copies);
	operations_carry_out(m, &out);
}

/* The kernel uses the mode, the owner and the size in this answer.  It does not keep the times, which only the server knows. */
static void reply_early(struct call *call)
{
	struct file_attributes *a = &inode_find(call->mount, call->node)->attributes;
	const char *name, *text;
	const struct file_request *r = file_request_check(call->set, &name, &text);
	struct stat st;

	a->mode = r->flags & FILE_SET_MODE ? S_IFREG | (r->mode & 07777) : a->mode;
	a->uid = r->flags & FILE_SET_UID ? r->uid : a->uid;
	a->gid = r->flags & FILE_SET_GID ? r->gid : a->gid;
	file_fill_stat(&st, a);
	reply_attributes(call, &st, 0);
}

/* Only the server knows when the setuid and setgid bits go. */
static bool may_set_early(const struct mount *m, const struct inode *i, const struct file_request *r)
{
	return inflight_is_new(m->inflight, i->handle.file) &&
	       !((i->attributes.mode | (r->flags & FILE_SET_MODE ? r->mode : 0)) & (S_ISUID | S_ISGID));
}

static void attributes_set(struct call *call, const struct cfs_message *m)
{
	struct cfs_message next = call->then;

	if (m->error) {
		reply_error(call, m);
		return;
	}
	if (m->early) {
		reply_early(call);
		return;
	}
	call->then = (struct cfs_message){ 0 };
	if (!next.kind) {
		next = get_message(&call->handle);
		call->done = got_attributes;
	}
	ask(call, &next);
}

static void do_setattr(fuse_req_t req, fuse_ino_t node, struct stat *st, int set, struct fuse_file_info *fi)
{
	struct file_request r = { .action = FILE_SET, .mode = st->st_mode, .uid = st->st_uid, .gid = st->st_gid };
	struct call *call = call_new(req, attributes_set);
	const struct inode *i = inode_find(call->mount, node);
	struct cfs_message change, truncate;

	r.flags = (set & FUSE_SET_ATTR_MODE ? FILE_SET_MODE : 0u) | (set & FUSE_SET_ATTR_UID ? FILE_SET_UID : 0u) |
		  (set & FUSE_SET_ATTR_GID ? FILE_SET_GID : 0u) | (set & (FUSE_SET_ATTR_ATIME | FUSE_SET_ATTR_ATIME_NOW) ? FILE_SET_ACCESSED : 0u) |
		  (set & (FUSE_SET_ATTR_MTIME | FUSE_SET_ATTR_MTIME_NOW) ? FILE_SET_MODIFIED : 0u);
	r.accessed = (struct file_time){ st->st_atim.tv_sec, (uint32_t)st->st_atim.tv_nsec, !!(set & FUSE_SET_ATTR_ATIME_NOW) };
	r.modified = (struct file_time){ st->st_mtim.tv_sec, (uint32_t)st->st_mtim.tv_nsec, !!(set & FUSE_SET_ATTR_MTIME_NOW) };
	call->handle = i->handle;
	call->node = node;
	change = message_for(req, node, CFS_CHANGE, &r, NULL, NULL, 0);
	if (!(set & FUSE_SET_ATTR_SIZE)) {
		change.role = may_set_early(call->mount, i, &r) ? CFS_SETS_ATTRIBUTES : CFS_NO_ROLE;
		call->set = cfs_bytes_ref(change.detail);
		ask(call, &change);
		return;
	}
	truncate = message_for(req, node, CFS_TRUNCATE, NULL, NULL, NULL, 0);
	truncate.offset = (uint64_t)st->st_size;
	if (r.flags)
		call->then = change;
	else
		cfs_message_unref(&change);
	ask(call, &truncate);
}

static void got_text(struct call *call, const struct cfs_message *m)
{
	if (m->error || !m->bytes) {
		reply_error(call, m->error ? m : &(struct cfs_message){ .error = -EIO });
		return;
	}
	/* `size` 0: the length of an extended attribute; SIZE_MAX: the target of a symbolic link. */
	if (call->size == SIZE_MAX) {
		_cleanup_free_ char *target = xstrndup((const char *)m->bytes->data, m->bytes->length);

		(void)fuse_reply_readlink(call->req, target);
	} else if (!call->size) {
		(void)fuse_reply_xattr(call->req, m->bytes->length);
	} else if (m->bytes->length > call->size) {
		(void)fuse_reply_err(call->req, ERANGE);
	} else {
		(void)fuse_reply_buf(call->req, (const char *)m->bytes->data, m->bytes->length);
	}
	finish(call);
}

static void ask_text(fuse_req_t req, fuse_ino_t node, enum file_action action, const char *name, size_t size)
{
	struct call *call = call_new(req, got_text);
	struct cfs_message m = message_for(req, node, CFS_LOOK, &(struct file_request){ .action = action }, name, NULL, 0);

	call->size = size;
	ask(call, &m);
}

static void do_readlink(fuse_req_t req, fuse_ino_t node) { ask_text(req, node, FILE_READLINK, NULL, SIZE_MAX); }
static void do_listxattr(fuse_req_t req, fuse_ino_t node, size_t size) { ask_text(req, node, FILE_LISTXATTR, NULL, size); }

static void got_acl(struct call *call, const struct cfs_message *m)
{
	struct inode *i = inode_find(call->mount, node_of(call->mount, call->asked_file));

	i->has_attributes = true;
	/* That error would fail each check of permissions. */
	got_text(call, m->error == -EOPNOTSUPP ? &(struct cfs_message){ .error = -ENODATA } : m);
}

/* The kernel keeps ACLs with the attributes, and drops them with those. */
static void do_getxattr(fuse_req_t req, fuse_ino_t node, const char *name, size_t size)
{
	const struct mount *mount = fuse_req_userdata(req);
	struct inode *i = inode_find(mount, node);
	bool is_acl = streq(name, ACCESS_ACL) || streq(name, DEFAULT_ACL);
	/* No drop follows for a new file, so the kernel must not learn an ACL in this way. */
	uint32_t lacks = i->attributes.file || (!is_acl && inflight_is_new(mount->inflight, i->handle.file)) ? i->attributes.lacks : 0;
	struct cfs_message m;
	struct call *call;

	if (lacks & FILE_LACKS_XATTRS || (lacks & FILE_LACKS_ACL && streq(name, ACCESS_ACL))) {
		i->has_attributes |= is_acl;
		/* SELinux does not label the files of FUSE.  With this error, ls stops asking for each file. */
		(void)fuse_reply_err(req, streq(name, "security.selinux") ? EOPNOTSUPP : ENODATA);
	} else if (!is_acl) {
		ask_text(req, node, FILE_GETXATTR, name, size);
	} else {
		m = message_for(req, node, CFS_LOOK, &(struct file_request){ .action = FILE_GETXATTR }, name, NULL, 0);
		m.keep = true;
		call = call_new(req, got_acl);
		call->size = size;
		ask(call, &m);
	}
}

static void do_setxattr(fuse_req_t req, fuse_ino_t node, const char *name, const char *value, size_t size, int flags)
{
	struct file_request r = { .action = FILE_SETXATTR, .flags = (uint32_t)flags };

	simple_request(req, node, CFS_CHANGE, &r, name, value, size, reply_error);
}

static void do_removexattr(fuse_req_t req, fuse_ino_t node, const char *name)
{
	simple_request(req, node, CFS_CHANGE, &(struct file_request){ .action = FILE_REMOVEXATTR }, name, NULL, 0, reply_error);
}

/* ---- directories ---- */

/* Names are on the disk before anybody sees them. */
static void do_fsyncdir(fuse_req_t req, fuse_ino_t node, int datasync, struct fuse_file_info *fi) { (void)fuse_reply_err(req, 0); }

static void got_statfs(struct call *call, const struct cfs_message *m)
{
	if (m->error || !m->bytes || m->bytes->length != sizeof(struct statvfs)) {
		reply_error(call, m->error ? m : &(struct cfs_message){ .error = -EIO });
		return;
	}
	(void)fuse_reply_statfs(call->req, (const struct statvfs *)m->bytes->data);
	finish(call);
}

static void do_statfs(fuse_req_t req, fuse_ino_t node)
{
	simple_request(req, node, CFS_LOOK, &(struct file_request){ .action = FILE_STATFS }, NULL, NULL, 0, got_statfs);
}

static void trimmed(struct call *call, const struct cfs_message *m)
{
	if (m->error || !m->bytes) {
		reply_error(call, m->error ? m : &(struct cfs_message){ .error = -EIO });
		return;
	}
	(void)fuse_reply_ioctl(call->req, 0, m->bytes->data, m->bytes->length);
	finish(call);
}

static void do_ioctl(fuse_req_t req, fuse_ino_t node, unsigned command, void *arg, struct fuse_file_info *fi, unsigned flags, const void *in,
	size_t in_size, size_t out_size)
{
	if (command != FITRIM)
		(void)fuse_reply_err(req, ENOTTY);
	else if (fuse_req_ctx(req)->uid != 0)
		(void)fuse_reply_err(req, EPERM);
	else
		simple_request(req, node, CFS_LOOK, &(struct file_request){ .action = FILE_TRIM }, NULL, in, in_size, trimmed);
}

/* ---- the session ---- */

static void do_init(void *data, struct fuse_conn_info *conn)
{
	const struct mount *m = data;
	unsigned wanted = FUSE_CAP_POSIX_LOCKS | FUSE_CAP_FLOCK_LOCKS | FUSE_CAP_ASYNC_READ | FUSE_CAP_PARALLEL_DIROPS |
			  FUSE_CAP_EXPLICIT_INVAL_DATA | FUSE_CAP_POSIX_ACL | FUSE_CAP_DONT_MASK | FUSE_CAP_IOCTL_DIR;

	conn->want = conn->capable & (wanted | extensions_wanted(&m->extensions));
	conn->max_write = conn->max_read = TRANSFER_BYTES;
	conn->max_background = 1024;    /* pages that are written back must not wait behind reads that wait for other nodes */
	copies_allow_expiry(m->copies, m->extensions.can_expire);
}

const struct fuse_lowlevel_ops operations_table = {
	.init = do_init, .lookup = do_lookup, .forget = do_forget, .forget_multi = do_forget_multi, .getattr = do_getattr, .setattr =
	do_setattr, .readlink = do_readlink, .mknod = do_mknod, .mkdir = do_mkdir, .symlink = do_symlink, .create = do_create, .link =
	do_link, .unlink = do_unlink, .rmdir = do_rmdir, .rename = do_rename, .readdir = do_readdir, .fsyncdir = do_fsyncdir, .statfs =
	do_statfs, .open = do_open, .read = do_read, .write = do_write, .fsync = do_fsync, .flush = do_flush, .release = do_release,
	.getlk = do_getlk, .setlk = do_setlk, .flock = do_flock, .setxattr = do_setxattr, .getxattr = do_getxattr, .listxattr =
	do_listxattr, .removexattr = do_removexattr, .fallocate = do_fallocate, .lseek = do_lseek, .ioctl = do_ioctl,
};

static void got_root(struct call *call, const struct cfs_message *answer)
{
	struct mount *m = call->mount;
	bool valid = !answer->error && answer->bytes && answer->bytes->length == sizeof(struct file_entry);
	const struct file_entry *e = valid ? (const struct file_entry *)answer->bytes->data : NULL;

	if (e) {
		m->root = e->handle.file;
		inode_add(m, &e->handle);
	}
	free(call);
	if (e && m->options.is_device)
		catalog_read(m);
	else
		m->found_root(m, e ? 0 : answer->error ? answer->error : -EIO);
}

void operations_find_root(struct mount *m)
{
	struct call *call = xcalloc(1, sizeof *call);

	call->mount = m;
	call->done = got_root;
	/* The number of the root is not known yet, and 1 is no file. */
	ask(call, &(struct cfs_message){ .kind = CFS_LOOK, .file = { 1 },
		                         .detail = file_request_new(&(struct file_request){ .action = FILE_ROOT }, NULL, NULL, 0) });
}
