/* A tree is a JSON object with a FileEntry for each full path. */
#pragma once
#include "base/err.h"
#include "base/pmf_wire.h"
#include "base/shapes/daemons.h"

#define TREE_BYTES_MAX (4u << 20)
#define TREE_FILES_MAX 2000u
#define TEMPORARY_NAME ".parhelion-sync-" /* a number follows; such files are not read */

#define KIND_FILE      "file"
#define KIND_DIRECTORY "directory"
#define KIND_LINK      "link"

/* Adds the root, and all below it that is on its file system.  Sockets, devices and pipes are left out.  A
 * root that does not exist adds nothing.  -EFBIG: the tree would exceed a limit; it is then unchanged. */
int tree_add(json_t *tree, const char *root, const struct strlist *excluded, struct err *err);
bool tree_excludes(const struct strlist *excluded, const char *path);

/* These ignore the time.  Either entry may be NULL. */
bool entries_are_equal(const json_t *a, const json_t *b);
/* "KEY_ID:HASH"; caller frees. */
char *tree_digest(const json_t *tree, const struct pmf_key *key);
/* The bytes of a file, or the target of a link. */
int entry_data(const struct file_entry *entry, struct buf *ret, struct err *err);
