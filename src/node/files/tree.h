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
#define KIND_LARGE     "large" /* compared, but not copied; see large.h */

/* What a walk has left out. */
struct omissions {
	json_t *paths;		 /* {REASON: {PATH: true}}; a reason goes on from "PATH " */
	struct strlist patterns; /* the exclusions that have matched */
};
void omissions_add(struct omissions *omissions /* may be NULL */, const char *path, const char *reason);

/* Adds the root, and all below it that is on its file system.  Sockets, devices and pipes are left out.  A
 * root that does not exist adds nothing.  A file above TREE_BYTES_MAX is KIND_LARGE.  So is the whole root,
 * if the tree would exceed a limit.  omissions may be NULL. */
int tree_add(json_t *tree, const char *root, const struct strlist *excluded, struct omissions *omissions,
	     struct err *err);
int tree_add_large(json_t *tree, const char *root, const struct strlist *excluded, struct err *err);
bool tree_is_large(const json_t *tree, const char *path); /* or below a root that is */
bool tree_has_large(const json_t *tree);
bool tree_excludes(const struct strlist *excluded, const char *path);
/* An empty record if the tree lacks the path.  The caller calls shape_free(). */
const struct file_entry *tree_entry(const json_t *tree, const char *path);

enum aspect {
	ASPECT_CONTENT = 1,
	ASPECT_MODE = 2,
	ASPECT_OWNER = 4,
	ASPECT_ATTRIBUTES = 8,
	ASPECTS_ALL = 15
};

/* The aspects in which the path differs; all, if only one tree has it.  The time does not count. */
unsigned tree_difference(const json_t *a, const json_t *b, const char *path);
/* "KEY_ID:HASH"; caller frees. */
char *tree_digest(const json_t *tree, const struct pmf_key *key, bool with_attributes);
