/* What the files disk*.c share. */
#pragma once
#include <fcntl.h>
#include <pthread.h>
#include <sys/stat.h>

#include "storage/cfs/disk.h"
#include "storage/cfs/fileop.h"
#include "storage/cfs/map.h"

#define OWN_DIRECTORY ".parhelion"
#define INTENT_XATTR  "trusted.parhelion.intent"
#define EPOCH_XATTR   "trusted.parhelion.epoch"
#define ROOM_BYTES                                                                                          \
	(64u << 20) /* with less free space nobody gets a delegation, so that write() itself reports a full \
		       disk */
#define BLOCK_BYTES 4096

struct written { /* a file with data that is not on the disk */
	struct map_entry map;
	struct file_handle_wire handle;
	uint64_t number; /* of the last write */
};

struct stored_intent {
	struct cfs_intent intent;
	struct file_handle_wire directory;
};

/* The file that was written last stays open: at each close, ext4 and xfs give up the blocks that they have
 * set aside for it. */
struct current {
	struct file_handle_wire handle;
	int fd;		     /* negative: none */
	uint64_t start, end; /* sequential data that the disk has not begun to write */
};

struct disk {
	struct device *device;	    /* a global device instead of a file system; or NULL */
	char *directory;	    /* mounted by us; NULL: it was mounted already */
	int root, own, open, nodes; /* directories */
	int node[NODE_ID_MAX + 1];  /* files with the answers */
	nodeset reserved;	    /* those that have their space */
	int last; /* the one with the last answer.  Atomic: written by the thread of changes */
	uint64_t root_file;
	dev_t root_device;
	uint32_t epoch;
	struct answers *answers;
	struct current current; /* for the thread of changes, and for others while that is idle */
	pthread_mutex_t lock;	/* for `written` and `number` */
	struct map written;
	uint64_t number; /* counts the writes */
};

struct orphan_name {
	char s[24];
};

static inline struct cfs_message failed(int error)
{
	return (struct cfs_message){ .error = error };
}

/* disk.c */
int disk_open_handle(const struct disk *d, const struct file_handle_wire *h, int flags);
int disk_get_handle(int directory, const char *name, struct file_handle_wire *ret);
uint64_t disk_get_file(int directory, const char *name, struct stat *ret);

/* disk_open.c */
int disk_reserve_answers(struct disk *d, uint32_t node);
int disk_store_answers(struct disk *d, uint32_t node);

/* disk_data.c */
int disk_check_alive(const struct disk *d);
bool disk_has_room(const struct disk *d); /* for a delegation */
struct cfs_message disk_sync_file(struct disk *d, uint64_t file, bool is_idle);
struct cfs_message disk_write_journal(const struct disk *d);
struct cfs_message disk_read_data(int fd, const struct cfs_message *m);
int disk_store_answer(struct disk *d, uint32_t node, const struct cfs_message *m, struct cfs_message *answer);
struct cfs_message disk_write_data(struct disk *d, uint32_t node, const struct cfs_message *m,
				   const struct file_request *r, bool is_idle);
struct cfs_message disk_set_early(struct disk *d, const struct file_request *r);
struct cfs_message disk_check_data(const struct cfs_message *m, int fd);

/* disk_look.c */
bool disk_has_xattr(int fd, const char *name);
int disk_get_attributes(int fd, struct file_attributes *ret); /* also what the file lacks */
int disk_get_entry(const struct disk *d, int directory, const char *name, struct file_entry *ret);
struct orphan_name disk_orphan_name(uint64_t file);
bool disk_is_name(const char *name);
bool disk_is_own(const struct disk *d, const struct file_request *r, const char *name);
struct cfs_message disk_look(struct disk *d, const struct file_request *r, const char *name, int fd);

/* disk_change.c */
int disk_set_attributes(const struct file_request *r, int fd);
struct cfs_message disk_change(struct disk *d, uint32_t node, const struct cfs_message *m,
			       const struct file_request *r, const char *name, const char *text, int fd);
