/* Names that a node has looked up or listed: the kernel asks for them again and again.  Pure.
 *
 * The names of a directory are valid as long as the node has a copy of the directory; see CFS_DROP. */
#pragma once
#include "storage/cfs/fileop.h"

#define NAMES_MAX 200000        /* with more, all are forgotten */

struct names;

enum names_result { NAMES_UNKNOWN, NAMES_ABSENT, NAMES_PRESENT };

struct names *names_new(void);
struct names *names_free(struct names *names);
/* handle NULL: there is no such name. */
void names_put(struct names *names, uint64_t directory, const char *name, const struct file_handle_wire *handle);
/* The directory has no names.  From now on it has only those that are put. */
void names_put_empty(struct names *names, uint64_t directory);
/* Call it before this node adds a name.  Forgets the listings of the directory.  Keeps its names only after names_put_empty(). */
void names_begin_adding(struct names *names, uint64_t directory);
/* ret_handle is set for NAMES_PRESENT. */
enum names_result names_find(const struct names *names, uint64_t directory, const char *name, struct file_handle_wire *ret_handle);
/* A part of a listing: the entries from `at` on in an answer to FILE_LIST. */
struct listing {
	struct cfs_bytes *bytes;
	size_t at;
};

/* position: in the directory, where this part begins. */
void names_put_listing(struct names *names, uint64_t directory, uint64_t position, struct listing listing);
/* bytes NULL: it is not known.  They are borrowed. */
struct listing names_find_listing(const struct names *names, uint64_t directory, uint64_t position);
void names_forget(struct names *names, uint64_t directory);
