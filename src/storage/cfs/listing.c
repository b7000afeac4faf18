/* cfsd caches listings itself.  The kernel could cache an old listing that arrives just after a drop. */
#include "storage/cfs/listing.h"

#include <dirent.h>

#include "storage/cfs/call.h"

/* The partitions of a global device change without a drop. */
static bool keeps_listings(const struct mount *m)
{
	return !m->options.direct;
}

static void reply_listing(struct call *call, uint64_t directory, struct listing listing)
{
	_cleanup_free_ char *out = xcalloc(1, call->size);
	const struct cfs_bytes *bytes = listing.bytes;
	uint64_t position = (uint64_t)call->position;
	size_t used = 0;

	while (bytes && listing.at + sizeof(struct file_listed) <= bytes->length) {
		const struct file_listed *l = (const struct file_listed *)(bytes->data + listing.at);
		struct stat st = { .st_ino = l->file, .st_mode = DTTOIF(l->type) };
		size_t next = listing.at + sizeof *l + l->length, n;

		if (next > bytes->length || !memchr(l->name, 0, l->length))
			break;
		n = fuse_add_direntry(call->req, out + used, call->size - used, l->name, &st, (off_t)l->next);
		if (n > call->size - used) { /* the next request begins here */
			if (keeps_listings(call->mount))
				names_put_listing(call->mount->names, directory, position, listing);
			break;
		}
		used += n;
		listing.at = next;
		position = l->next;
	}
	(void)fuse_reply_buf(call->req, out, used);
	finish(call);
}

static void listed(struct call *call, const struct cfs_message *m)
{
	struct listing listing = { .bytes = m->bytes };

	if (m->error) {
		reply_error(call, m);
		return;
	}
	if (m->bytes && keeps_listings(call->mount))
		names_put_listing(call->mount->names, call->asked_file, (uint64_t)call->position, listing);
	reply_listing(call, call->asked_file, listing);
}

void do_readdir(fuse_req_t req, fuse_ino_t node, size_t size, off_t position, struct fuse_file_info *fi)
{
	struct call *call = call_new(req, listed);
	uint64_t directory = inode_find(call->mount, node)->handle.file;
	struct listing known = names_find_listing(call->mount->names, directory, (uint64_t)position);
	struct file_request r = { .action = FILE_LIST, .position = (uint64_t)position };
	struct cfs_message m;

	call->size = size;
	call->position = position;
	if (known.bytes) {
		copies_note_request(call->mount->copies, fuse_req_ctx(req)->pid);
		reply_listing(call, directory, known);
		return;
	}
	m = message_for(req, node, CFS_LOOK, &r, NULL, NULL, 0);
	m.keep = keeps_listings(call->mount);
	ask(call, &m);
}
