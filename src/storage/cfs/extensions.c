#include "storage/cfs/extensions.h"

#include <errno.h>
#include <linux/fuse.h>
#include <sys/sysmacros.h>
#include <sys/uio.h>

#include "storage/cfs/operations.h"

enum { OPCODE_TMPFILE = 51, OPCODE_STATX = 52 };
enum { HAS_EXPIRE_ONLY = 1u << 3, DIRECT_IO_ALLOW_MMAP = 1u << 4 }; /* in flags2 */
enum { EXPIRE_ONLY = 1 };

/* A new libfuse can ask the kernel for mappings, and may be built without custom I/O.  With 3.14 we edit its
 * reply.  An older one allows neither. */
#if defined(FUSE_CAP_DIRECT_IO_ALLOW_MMAP)
#define CAP_MMAP	 FUSE_CAP_DIRECT_IO_ALLOW_MMAP
#define EDITS_INIT_REPLY 0
#else
#define CAP_MMAP	 0
#define EDITS_INIT_REPLY (FUSE_MINOR_VERSION >= 14)
#endif

struct expiry {
	uint64_t directory;
	uint32_t length, flags;
};

struct statx_reply {
	uint64_t valid_s;
	uint32_t valid_ns, flags;
	uint64_t spare[2];
	struct statx statx;
};

static void read_init(struct mount *m, const struct fuse_in_header *header)
{
	const struct fuse_init_in *in = (const struct fuse_init_in *)(header + 1);
	struct extensions *e = &m->extensions;
	uint32_t offered = !m->options.direct && in->flags & FUSE_INIT_EXT ? in->flags2 : 0;

	e->init = header->unique;
	e->can_map = (CAP_MMAP != 0 || EDITS_INIT_REPLY) && offered & DIRECT_IO_ALLOW_MMAP;
	e->can_expire = offered & HAS_EXPIRE_ONLY;
}

/* The two new requests begin like two old ones. */
void extensions_translate(struct mount *m, void *request)
{
	struct fuse_in_header *header = request;

	m->extensions.statx = header->opcode == OPCODE_STATX ? header->unique : 0;
	if (header->opcode == OPCODE_STATX)
		header->opcode = FUSE_GETATTR;
	else if (header->opcode == OPCODE_TMPFILE)
		header->opcode = FUSE_CREATE;
	else if (header->opcode == FUSE_INIT)
		read_init(m, header);
}

unsigned extensions_wanted(const struct extensions *e)
{
	if (!e->can_map)
		return 0;
	return CAP_MMAP;
}

#if EDITS_INIT_REPLY
static ssize_t read_request(int fd, void *buffer, size_t size, void *mount)
{
	return read(fd, buffer, size);
}

/* Threads call this, too, for notifications.  Those have the id 0. */
static ssize_t write_reply(int fd, struct iovec *parts, int count, void *mount)
{
	const struct fuse_out_header *header = parts[0].iov_base;
	struct extensions *e = &((struct mount *)mount)->extensions;

	if (header->unique && header->unique == e->init) {
		e->init = 0;
		if (e->can_map && count == 2 && parts[1].iov_len == sizeof(struct fuse_init_out)) {
			struct fuse_init_out *out = parts[1].iov_base;

			out->flags |= FUSE_INIT_EXT;
			out->flags2 |= DIRECT_IO_ALLOW_MMAP;
		}
	}
	return writev(fd, parts, count);
}

int extensions_attach(struct fuse_session *session)
{
	return fuse_session_custom_io(session,
				      &(struct fuse_custom_io){ .read = read_request, .writev = write_reply },
				      fuse_session_fd(session));
}
#else
int extensions_attach(struct fuse_session *session)
{
	return 0;
}
#endif

int extensions_expire(struct fuse_session *session, uint64_t directory, const char *name)
{
	struct expiry expiry = { directory, (uint32_t)strlen(name), EXPIRE_ONLY };
	struct fuse_out_header header = { .len = (uint32_t)(sizeof header + sizeof expiry) + expiry.length +
						 1,
					  .error = FUSE_NOTIFY_INVAL_ENTRY };
	struct iovec parts[] = { { &header, sizeof header },
				 { &expiry, sizeof expiry },
				 { (char *)name, expiry.length + 1 } };

	return writev(fuse_session_fd(session), parts, ARRAY_SIZE(parts)) < 0 && errno != ENOENT ? -errno : 0;
}

static struct statx_timestamp stamp(struct timespec t)
{
	return (struct statx_timestamp){ .tv_sec = t.tv_sec, .tv_nsec = (uint32_t)t.tv_nsec };
}

void extensions_reply_statx(struct fuse_session *session, uint64_t id, const struct stat *st,
			    const struct file_time *birth, unsigned valid_s)
{
	struct statx_reply reply = { .valid_s = valid_s };
	struct fuse_out_header header = { .len = sizeof header + sizeof reply, .unique = id };
	struct iovec parts[] = { { &header, sizeof header }, { &reply, sizeof reply } };

	reply.statx = (struct statx){
		.stx_mask = STATX_BASIC_STATS | (birth ? STATX_BTIME : 0),
		.stx_blksize = (uint32_t)st->st_blksize,
		.stx_nlink = (uint32_t)st->st_nlink,
		.stx_uid = st->st_uid,
		.stx_gid = st->st_gid,
		.stx_mode = (uint16_t)st->st_mode,
		.stx_ino = st->st_ino,
		.stx_size = (uint64_t)st->st_size,
		.stx_blocks = (uint64_t)st->st_blocks,
		.stx_atime = stamp(st->st_atim),
		.stx_ctime = stamp(st->st_ctim),
		.stx_mtime = stamp(st->st_mtim),
		.stx_rdev_major = major(st->st_rdev),
		.stx_rdev_minor = minor(st->st_rdev),
	};
	if (birth)
		reply.statx.stx_btime =
			(struct statx_timestamp){ .tv_sec = birth->seconds, .tv_nsec = birth->nanoseconds };
	(void)!writev(fuse_session_fd(session), parts, ARRAY_SIZE(parts)); /* the program may be gone */
}
