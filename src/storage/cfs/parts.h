/* The directory of a global device: a file for the disk, and one for each partition.  A server never changes
 * it. */
#pragma once
#include "storage/cfs/fileop.h"

#define PAGE_BYTES 4096

struct extent {
	uint64_t start, size;
}; /* bytes */

struct part {
	char name[64]; /* a multiple of 8, for FILE_LIST */
	struct file_handle_wire handle;
};

struct parts {
	struct part *v; /* the owner frees it */
	size_t n;
};

/* A handle holds the place of its file on the disk. */
struct file_handle_wire handle_of(uint64_t file, struct extent extent);
struct extent extent_of(const struct file_handle_wire *handle);

void parts_add(struct parts *parts, const char *name, struct file_handle_wire handle);
/* The answer to a request of the kind CFS_LOOK. */
struct cfs_message parts_look(const struct parts *parts, const struct file_request *r, const char *name);
