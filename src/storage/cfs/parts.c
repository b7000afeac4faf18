#include "storage/cfs/parts.h"

#include <dirent.h>
#include <errno.h>
#include <limits.h>
#include <sys/statvfs.h>

#include "base/buf.h"

#define ROOT_FILE 2

static struct cfs_message with_error(int error)
{
	return (struct cfs_message){ .error = error };
}
static struct cfs_message with_bytes(const void *data, size_t length)
{
	return (struct cfs_message){ .bytes = cfs_bytes_new(data, length) };
}

struct file_handle_wire handle_of(uint64_t file, struct extent extent)
{
	struct file_handle_wire handle = { .file = file, .length = sizeof extent };

	memcpy(handle.bytes, &extent, sizeof extent);
	return handle;
}

struct extent extent_of(const struct file_handle_wire *handle)
{
	struct extent extent;

	memcpy(&extent, handle->bytes, sizeof extent);
	return extent;
}

void parts_add(struct parts *parts, const char *name, struct file_handle_wire handle)
{
	struct part part = { .handle = handle };

	text_printf(part.name, sizeof part.name, "%s", name);
	parts->v = xrealloc(parts->v, (parts->n + 1) * sizeof *parts->v);
	parts->v[parts->n++] = part;
}

static struct file_entry entry_of(struct file_handle_wire handle)
{
	uint64_t size = extent_of(&handle).size;

	return (struct file_entry){ handle,
				    { .file = handle.file,
				      .size = size,
				      .blocks = size / S_BLKSIZE,
				      .links = 1,
				      .block_size = PAGE_BYTES,
				      .mode = handle.file == ROOT_FILE ? S_IFDIR | 0555 : S_IFREG | 0600 } };
}

static struct cfs_message list_parts(const struct parts *parts, uint64_t position)
{
	_cleanup_(buf_done) struct buf out = { 0 };

	for (uint64_t i = position; i < parts->n; i++) {
		struct file_listed listed = { .file = parts->v[i].handle.file,
					      .next = i + 1,
					      .type = DT_REG,
					      .length = sizeof parts->v[i].name };

		buf_add(&out, &listed, sizeof listed);
		buf_add(&out, parts->v[i].name, listed.length);
	}
	return with_bytes(out.s, out.len);
}

static struct cfs_message find_part(const struct parts *parts, const char *name)
{
	for (size_t i = 0; i < parts->n; i++)
		if (streq(parts->v[i].name, name)) {
			struct file_entry entry = entry_of(parts->v[i].handle);

			return with_bytes(&entry, sizeof entry);
		}
	return with_error(-ENOENT);
}

struct cfs_message parts_look(const struct parts *parts, const struct file_request *r, const char *name)
{
	static const struct statvfs empty = { .f_bsize = PAGE_BYTES,
					      .f_frsize = PAGE_BYTES,
					      .f_namemax = NAME_MAX };
	struct file_entry entry =
		entry_of(r->action == FILE_ROOT ? handle_of(ROOT_FILE, (struct extent){ 0 }) : r->handle);

	switch (r->action) {
	case FILE_ROOT:
		return with_bytes(&entry, sizeof entry);
	case FILE_GET:
		return with_bytes(&entry.attributes, sizeof entry.attributes);
	case FILE_LOOKUP:
		return find_part(parts, name);
	case FILE_LIST:
		return list_parts(parts, r->position);
	case FILE_STATFS:
		return with_bytes(&empty, sizeof empty);
	default:
		return with_error(-ENOSYS); /* extended attributes: the kernel tells programs "not supported",
					       and does not ask again */
	}
}
