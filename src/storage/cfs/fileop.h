/* Operations on files as bytes: the `detail` of a request, and the answers.  cfsd makes them from what the kernel asks, and cfs_serve carries
 * them out.
 *
 * A file is named by its handle (name_to_handle_at).  A handle stays valid when the file system is mounted on another node.  So a new server needs no
 * table of open files.  All numbers are little-endian, and both sides are built from this header. */
#pragma once
#include <sys/stat.h>

#include "base/macros.h"
#include "storage/cfs/answers.h"

static_assert(__BYTE_ORDER__ == __ORDER_LITTLE_ENDIAN__, "the messages between nodes are little-endian");

#define ACCESS_ACL  "system.posix_acl_access"
#define DEFAULT_ACL "system.posix_acl_default"

#define FILE_HANDLE_MAX 40              /* ext4 needs 8, xfs 12, btrfs 20.  A multiple of 8: no padding, so handles can be compared */
#define FILE_TEXT_MAX   (70u * 1024)    /* names, the target of a link, an extended attribute (64 KiB) with its name */

struct file_handle_wire {
	uint64_t file;                  /* inode number */
	int32_t  type;
	uint32_t length;
	unsigned char bytes[FILE_HANDLE_MAX];
};
static_assert(sizeof(struct file_handle_wire) <= ANSWER_BYTES_MAX, "the answer to a create must fit into the stored answers");

struct file_time { int64_t seconds; uint32_t nanoseconds; uint32_t now; };      /* now: the time of the server instead */

struct file_attributes {
	uint64_t file, size, blocks, device;
	struct file_time accessed, modified, changed;
	uint32_t mode, links, uid, gid, block_size;
	uint32_t lacks;                 /* enum file_lacks; 0: ask */
};

enum file_lacks { FILE_LACKS_ACL = 1, FILE_LACKS_XATTRS = 2 };  /* the access ACL; all extended attributes */

enum file_action {
	FILE_NO_ACTION,                 /* READ, WRITE, TRUNCATE, APPEND, OPEN, SYNC: the kind of the message says all */
	/* CFS_LOOK */
	FILE_ROOT, FILE_LOOKUP, FILE_GET, FILE_READLINK, FILE_LIST, FILE_STATFS, FILE_GETXATTR, FILE_LISTXATTR,
	/* CFS_CHANGE */
	FILE_CREATE, FILE_LINK, FILE_UNLINK, FILE_RENAME, FILE_SET, FILE_SETXATTR, FILE_REMOVEXATTR,
	/* Three looks and two changes. */
	FILE_SEEK, FILE_BIRTH, FILE_TRIM, FILE_ALLOCATE, FILE_CREATE_UNNAMED,
	FILE_ACTION_COUNT
};

enum file_set { FILE_SET_MODE = 1, FILE_SET_UID = 2, FILE_SET_GID = 4, FILE_SET_ACCESSED = 8, FILE_SET_MODIFIED = 16 };

#define FILE_IS_UNNAMED 1u              /* in the flags of FILE_LINK: the file is of O_TMPFILE, and so may get a first name */
#define FILE_WANTS_DIRECTORY 1u          /* in those of FILE_CREATE: the answer may have struct file_created */
#define FILE_ASKS_IF_EMPTY 1u           /* in those of FILE_LOOKUP: -ENOENT may come with the `length` FILE_IS_EMPTY */
#define FILE_IS_EMPTY 1u                /* the directory has no names, and tells upper from lower case */
#define FILE_KEEP_BITS 0x10000u         /* in the flags of a write, a truncate and FILE_ALLOCATE: setuid and setgid stay */

struct file_request {
	uint32_t action;
	uint32_t flags;                 /* FILE_SET: enum file_set.  FILE_UNLINK: AT_REMOVEDIR.  Others: as in the system call */
	uint32_t mode, uid, gid;        /* the ids of the program; FILE_SET: the new owner */
	uint32_t masked;                /* FILE_CREATE: the mode bits that the umask has cleared; a default ACL overrules the umask.
					 * FILE_SETXATTR: S_ISGID clears that bit unless the file has `gid` */
	uint64_t device;
	union {
		uint64_t position;      /* FILE_LIST: where to go on */
		uint64_t owner;         /* of a change: 1 + the user who must own the file; 0: any */
	};
	struct file_time accessed, modified;
	struct file_handle_wire handle, other;  /* the file or directory; the target directory, or the file for FILE_LINK */
	uint32_t name_length, text_length;
	char text[];                    /* the name, 0, the second name or value, 0 */
};

/* FILE_ROOT, FILE_LOOKUP.  The other actions that return a file have the handle in `bytes`, which the server remembers, and the attributes in
 * `detail`. */
struct file_entry { struct file_handle_wire handle; struct file_attributes attributes; };

/* The `detail` of the answer to FILE_CREATE.  A stored answer lacks it. */
struct file_created { struct file_attributes file, directory; };

/* FILE_LIST: such entries one after the other. */
struct file_listed { uint64_t file, next; uint32_t type, length; char name[]; };

struct cfs_bytes *file_request_new(const struct file_request *request, const char *name, const void *text, size_t length);
/* NULL: the bytes are not a valid request.  Then name is the first text, text the second; both are terminated by 0. */
const struct file_request *file_request_check(const struct cfs_bytes *bytes, const char **ret_name, const char **ret_text);
/* It may keep the disk busy for minutes. */
bool file_request_is_slow(const struct cfs_bytes *bytes);
void file_fill_stat(struct stat *st, const struct file_attributes *attributes);
