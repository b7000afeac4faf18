/* What the nodes and the server of a cluster file system say to each other, and what both tell the world around them.
 *
 * The cores never do I/O.  They append items to a struct cfs_output, and the caller carries them out in order.  The same message is used on
 * the network, for the disk and for the kernel, so that an answer passes through without being copied. */
#pragma once
#include "base/nodeset.h"
#include "storage/cfs/locks.h"

enum cfs_kind {
	CFS_INVALID,

	/* Requests of a node.  Each gets one CFS_ANSWER.  Before a node has sent CFS_TOLD, they say what the node holds. */
	CFS_READ,               /* `length` bytes of a file from `offset` */
	CFS_LOOK,               /* names and attributes; `bytes` says which */
	CFS_OPEN,               /* as long as a node has a file open, its last unlink does not remove the data */
	CFS_WRITE,              /* `bytes` at `offset` */
	CFS_TRUNCATE,           /* the file ends at `offset` */
	CFS_APPEND,             /* `bytes` at `offset`, if the file ends there.  Else -EAGAIN, and `offset` is the end */
	CFS_CHANGE,             /* names and attributes: create, rename, unlink, chmod ...; `bytes` says what */
	CFS_SYNC,               /* everything that was written to the file is on the disk; file 0: to all files */
	CFS_LOCK,               /* set or remove `lock` */
	CFS_LOCK_TEST,          /* returns a lock that is in the way, or CFS_UNLOCK */
	CFS_FLUSH,              /* the server has answered all early writes to the file.  The node answers this itself */

	/* Notices of a node, without an answer. */
	CFS_CLOSE,
	CFS_FORGET,             /* the node has no copy of the file any more */
	CFS_CANCEL,             /* the request `id`, which waits for a lock, ends with -EINTR */
	CFS_ACK,                /* of CFS_DROP or CFS_COMMITTED, with its `id` */
	CFS_RETURN,             /* the node gives its delegation of the file back */
	CFS_RECLAIM,            /* to a new server: the node has a delegation of the file, and will send early writes again */
	CFS_TOLD,               /* to a new server: this is all that the node holds */

	/* From the server. */
	CFS_READY,              /* the server accepts requests */
	CFS_ANSWER,
	CFS_DROP,               /* the file is going to change: drop all copies of it, then confirm */
	CFS_COMMITTED,          /* the changes of the file up to `number` are on the disk; file 0: of all files */
	CFS_RECALL,             /* another node needs the file: return the delegation */
	CFS_FAILED,             /* a repeated or early write has failed with `error`, after its program got the answer */

	/* Only for the disk. */
	CFS_LOG,                /* write the journal: all changes of names and attributes so far are on the disk */
	CFS_PURGE,              /* remove the data of an unlinked file */
	CFS_CHECK,              /* is `bytes` at `offset` already?  Else -EAGAIN */
	CFS_CHECK_SIZE,         /* does the file end at `offset`?  Else -EAGAIN */

	CFS_SET,                /* an early change of mode, owner or times.  Its node keeps it like a write; see "New files" in README.md */
	CFS_KIND_COUNT
};

/* What the core of a node must know about a request, because it does not read `detail`. */
enum cfs_role {
	CFS_NO_ROLE,
	CFS_GETS_ATTRIBUTES,    /* CFS_LOOK.  An answer with `early` comes from the node itself, and is no copy: nobody will drop it */
	CFS_SETS_ATTRIBUTES,    /* CFS_CHANGE that may become a CFS_SET */
	CFS_ADDS_NAME,          /* CFS_CHANGE with `keep`, and the CFS_DROP before it.  An answer with `keep`: no other change has followed */
};

extern const char *const cfs_kind_names[CFS_KIND_COUNT];

/* Counted by references, because a write is in a request, in the memory of its node and on its way at the same time. */
struct cfs_bytes {
	uint32_t references, length;
	unsigned char data[];
};

#define CFS_NUMBER_BITS 40      /* of the number of a change; above them is the epoch of the server, so the numbers of a later server are higher */
#define CFS_FILES_MAX 4         /* files that one change touches: two directories, the moved file, the replaced file */

struct cfs_message {
	enum cfs_kind kind;
	int32_t  error;                 /* of an answer: negative errno */
	uint64_t id;                    /* of the request, rising in the life of a node; or of the callback */
	uint64_t oldest;                /* the oldest request of this node without an answer */
	uint64_t file[CFS_FILES_MAX];   /* inode numbers; unused ones are 0.  In an answer: the file that was looked up or created */
	uint64_t number;                /* the place of a change in the order of all changes */
	uint64_t offset, length;
	bool     keep;                  /* CFS_READ, CFS_LOOK: the node will keep a copy.  CFS_CHANGE, and the CFS_DROP before it: the kernel keeps
					   the names in these files, because it changes them itself.  With `orphan`: see server_tick() */
	bool     sync_follows;          /* a write: CFS_SYNC will probably follow, so the server starts the commit at once */
	bool     delegate;              /* CFS_WRITE: it may be answered early.  CFS_OPEN: programs may store into the pages of the file.  CFS_READ:
					   a claim, for such a page.  CFS_LOOK: such pages go to the server first.  CFS_CHANGE: the node will open
					   the file that it creates.  An answer: the node gets or keeps the delegation */
	bool     is_open;               /* CFS_RETURN: the node has the file open, and may not have said so */
	bool     is_unsure;             /* the answer to a lookup or a create: the attributes in it may be old, or not on the disk */
	enum cfs_role role;             /* not sent */
	bool     is_page;               /* CFS_WRITE from the kernel: it writes a changed page back */
	uint8_t  spared;                /* CFS_DROP to the kernel: bit i means that the pages of file[i] stay */
	bool     early;                 /* CFS_WRITE, CFS_SET: the program has its answer already; see "Write-behind" in README.md */
	bool     can_wait;              /* it may travel together with the next message; that saves the other side a wakeup */
	uint64_t orphan;                /* answer to a change: this file has no name any more; 0: none */
	struct cfs_lock lock;
	struct cfs_bytes *bytes;        /* or NULL */
	struct cfs_bytes *detail;       /* for the disk and the kernel: which file, which name; the cores do not read it.  NULL in the simulator */
};

enum cfs_target { CFS_TO_SERVER, CFS_TO_NODE, CFS_TO_DISK, CFS_TO_KERNEL };

struct cfs_item {
	enum cfs_target to;
	uint32_t node;                  /* CFS_TO_NODE: which; CFS_TO_DISK: the node that the request is from */
	uint64_t tag;                   /* to the disk and to the kernel: comes back with the result */
	struct cfs_message message;
};

struct cfs_output {
	struct cfs_item *item;
	size_t n, size;
};

/* Call it at the start of a process that handles much data.  Freed memory stays with the process: the first use of a new page can take longer than
 * all the rest of a request. */
void cfs_bytes_reuse_memory(void);
struct cfs_bytes *cfs_bytes_new(const void *data /* NULL: zeros */, size_t length);
struct cfs_bytes *cfs_bytes_allocate(size_t length);            /* the caller fills them */
struct cfs_bytes *cfs_bytes_ref(struct cfs_bytes *bytes);       /* NULL is fine */
void cfs_bytes_unref(struct cfs_bytes *bytes);
/* Both parts of a message. */
void cfs_message_ref(const struct cfs_message *message);
void cfs_message_unref(const struct cfs_message *message);

/* The item has its own references. */
void cfs_output_add(struct cfs_output *out, enum cfs_target to, uint32_t node, uint64_t tag, const struct cfs_message *message);
void cfs_output_done(struct cfs_output *out);   /* drops all items; out can be used again */

/* Is the request answered before it is on the disk, so that its node keeps a copy until then? */
static inline bool cfs_is_write(enum cfs_kind kind) { return kind == CFS_WRITE || kind == CFS_TRUNCATE || kind == CFS_APPEND || kind == CFS_SET; }
static inline bool cfs_is_claim(const struct cfs_message *m) { return m->kind == CFS_READ && m->delegate; }
static inline bool cfs_makes_copy(const struct cfs_message *m) { return m->keep && (m->kind == CFS_READ || m->kind == CFS_LOOK); }
/* Does it touch this file? */
static inline bool cfs_touches(const struct cfs_message *m, uint64_t file)
{
	for (size_t i = 0; i < CFS_FILES_MAX; i++)
		if (m->file[i] == file)
			return true;
	return false;
}
