/* The file system behind a server: mounts it, and carries out the requests.  The only place that touches it.
 *
 * The directory /.parhelion of the file system belongs to the server, and no node can see it:
 *
 *     .parhelion/              xattr trusted.parhelion.intent: the change that is being made (struct cfs_intent)
 *                              xattr trusted.parhelion.epoch: the last epoch in which it was served
 *     .parhelion/nodes/N       xattr trusted.parhelion.answers: the answers of node N that may have to be repeated (answers.h)
 *                              xattr trusted.parhelion.padding: keeps their block, so that a full file system has room for them
 *     .parhelion/open/INO      an unlinked file that is still open somewhere */
#pragma once
#include "base/err.h"
#include "storage/cfs/answers.h"

struct disk;

struct disk_setting {
	const char *device;             /* "": the file system is mounted on `directory` already */
	const char *fstype, *options;
	const char *directory;          /* where to mount it; only this process and its children see the mount */
	uint32_t epoch;                 /* 0: the next one; the file system remembers the last */
};

/* Mounts the file system and completes the last change of the previous server. */
int  disk_open(const struct disk_setting *setting, struct disk **ret, struct err *err);
/* Unmounts it.  -EBUSY: a process has a file of it open, which no process but this one can. */
int  disk_close(struct disk *disk);

uint32_t disk_epoch(const struct disk *disk);

/* For the new server: copies of the stored answers, and the unlinked files. */
struct answers *disk_answers(const struct disk *disk);
void disk_orphans(const struct disk *disk, void (*found)(void *arg, uint64_t file), void *arg);

/* Carries out one item of the server.  Blocks.  Those that the server wants in order (server.h) must come from one thread; the others from any.
 * The result has its own bytes.  -ESHUTDOWN: the file system does not work any more, so another server must start from the disk.
 * is_idle: no other change and no sync of a file runs or waits, and the disk is quick.  So a write may wait for the disk. */
struct cfs_message disk_execute(struct disk *disk, uint32_t node, const struct cfs_message *request, bool is_idle);
