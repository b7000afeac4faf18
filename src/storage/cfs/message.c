#include "storage/cfs/message.h"

#include <malloc.h>

#define REUSED_MAX (512 * 1024 * 1024)

const char *const cfs_kind_names[CFS_KIND_COUNT] = {
	[CFS_INVALID] = "invalid",     [CFS_READ] = "read",          [CFS_LOOK] = "look",     [CFS_OPEN] = "open",
	[CFS_WRITE] = "write",         [CFS_TRUNCATE] = "truncate",  [CFS_APPEND] = "append", [CFS_CHANGE] = "change",
	[CFS_SYNC] = "sync",           [CFS_LOCK] = "lock",          [CFS_LOCK_TEST] = "lock_test",
	[CFS_CLOSE] = "close",         [CFS_FORGET] = "forget",      [CFS_CANCEL] = "cancel", [CFS_ACK] = "ack",
	[CFS_TOLD] = "told",           [CFS_READY] = "ready",        [CFS_ANSWER] = "answer",
	[CFS_DROP] = "drop",           [CFS_COMMITTED] = "committed",
	[CFS_LOG] = "log",             [CFS_PURGE] = "purge",        [CFS_CHECK] = "check",
	[CFS_CHECK_SIZE] = "check_size",
	[CFS_FLUSH] = "flush",         [CFS_RETURN] = "return",      [CFS_RECLAIM] = "reclaim",
	[CFS_RECALL] = "recall",       [CFS_FAILED] = "failed",      [CFS_SET] = "set",
};

void cfs_bytes_reuse_memory(void)
{
	/* 0 means an error; then it is only slower. */
	(void)mallopt(M_ARENA_MAX, 1);
	(void)mallopt(M_MMAP_THRESHOLD, 32 * 1024 * 1024);
	(void)mallopt(M_TRIM_THRESHOLD, REUSED_MAX);
}

struct cfs_bytes *cfs_bytes_allocate(size_t length)
{
	struct cfs_bytes *bytes = xrealloc(NULL, sizeof *bytes + length);

	assert(length <= UINT32_MAX);
	bytes->references = 1;
	bytes->length = (uint32_t)length;
	return bytes;
}

struct cfs_bytes *cfs_bytes_new(const void *data, size_t length)
{
	struct cfs_bytes *bytes = cfs_bytes_allocate(length);

	if (data)
		memcpy(bytes->data, data, length);
	else
		memset(bytes->data, 0, length);
	return bytes;
}

struct cfs_bytes *cfs_bytes_ref(struct cfs_bytes *bytes)
{
	if (bytes)
		bytes->references++;
	return bytes;
}

void cfs_bytes_unref(struct cfs_bytes *bytes)
{
	if (bytes && --bytes->references == 0)
		free(bytes);
}

void cfs_message_ref(const struct cfs_message *m)
{
	cfs_bytes_ref(m->bytes);
	cfs_bytes_ref(m->detail);
}

void cfs_message_unref(const struct cfs_message *m)
{
	cfs_bytes_unref(m->bytes);
	cfs_bytes_unref(m->detail);
}

void cfs_output_add(struct cfs_output *out, enum cfs_target to, uint32_t node, uint64_t tag, const struct cfs_message *message)
{
	if (out->n == out->size) {
		out->size = out->size ? out->size * 2 : 8;
		out->item = xrealloc(out->item, out->size * sizeof *out->item);
	}
	out->item[out->n++] = (struct cfs_item){ .to = to, .node = node, .tag = tag, .message = *message };
	cfs_message_ref(message);
}

void cfs_output_done(struct cfs_output *out)
{
	for (size_t i = 0; i < out->n; i++)
		cfs_message_unref(&out->item[i].message);
	free(out->item);
	*out = (struct cfs_output){ 0 };
}
