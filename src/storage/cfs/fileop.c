#include "storage/cfs/fileop.h"

struct cfs_bytes *file_request_new(const struct file_request *request, const char *name, const void *text, size_t length)
{
	size_t name_length = name ? strlen(name) : 0;
	struct cfs_bytes *bytes = cfs_bytes_new(NULL, sizeof *request + name_length + 1 + length + 1);
	struct file_request *r = (struct file_request *)bytes->data;

	*r = *request;
	r->name_length = (uint32_t)name_length;
	r->text_length = (uint32_t)length;
	if (name)
		memcpy(r->text, name, name_length);
	if (text)
		memcpy(r->text + name_length + 1, text, length);
	return bytes;
}

const struct file_request *file_request_check(const struct cfs_bytes *bytes, const char **ret_name, const char **ret_text)
{
	const struct file_request *r = bytes ? (const struct file_request *)bytes->data : NULL;

	if (!r || bytes->length < sizeof *r + 2 || r->name_length > FILE_TEXT_MAX || r->text_length > FILE_TEXT_MAX ||
	    bytes->length != sizeof *r + r->name_length + 1 + r->text_length + 1 || r->text[r->name_length] ||
	    r->text[r->name_length + 1 + r->text_length] || r->handle.length > FILE_HANDLE_MAX || r->other.length > FILE_HANDLE_MAX ||
	    r->action >= FILE_ACTION_COUNT || strchr(r->text, '/') || strlen(r->text) != r->name_length)
		return NULL;
	*ret_name = r->text;
	*ret_text = r->text + r->name_length + 1;
	return r;
}

bool file_request_is_slow(const struct cfs_bytes *bytes)
{
	return bytes && bytes->length >= sizeof(struct file_request) && ((const struct file_request *)bytes->data)->action == FILE_TRIM;
}

void file_fill_stat(struct stat *st, const struct file_attributes *a)
{
	*st = (struct stat){ .st_ino = a->file, .st_mode = a->mode, .st_nlink = a->links, .st_uid = a->uid, .st_gid = a->gid, .st_rdev = a->device,
		.st_size = (off_t)a->size, .st_blocks = (blkcnt_t)a->blocks, .st_blksize = (blksize_t)a->block_size,
		.st_atim = { a->accessed.seconds, a->accessed.nanoseconds }, .st_mtim = { a->modified.seconds, a->modified.nanoseconds },
		.st_ctim = { a->changed.seconds, a->changed.nanoseconds } };
}
