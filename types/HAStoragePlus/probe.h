/* Reads from and writes to disks, to see if they answer.
 *
 * A disk may hang, and then the process that uses it hangs, too, and cannot even be killed.  So each probe runs in a child process, which nobody
 * has to wait for. */
#pragma once
#include "HAStoragePlus/storage.h"

struct probe {
	char   *what;                   /* the mount point, or the block device */
	char   *device;                 /* is read past the page cache; NULL: the file system has no disk of this node */
	bool    is_directory;           /* `what` is a mount point */
	bool    must_write;             /* the file system is mounted for writing */
	char   *scratch;                /* a file to write, in the file system; NULL: only read */
	int     fd;                     /* pidfd of the child; -1: none runs */
	int64_t since_ms;               /* when the child was started */
	int     result;                 /* 0: the disk answers; else an errno; ETIMEDOUT: no answer yet */
};
struct probes { struct probe *v; size_t n; };

/* One for each file system and device that is in use on this node.  write_as: IOOption is ReadWrite; this name is part of the scratch files. */
void probes_new(const struct storage *storage, const char *write_as, struct probes *ret);
void probes_done(struct probes *probes);
/* Starts those that do not run, and waits for all, but at most timeout_ms after the start of each. */
void probes_run(struct probes *probes, int64_t timeout_ms);
/* Repeats one probe, or gives it more time if it still runs.  Returns its result. */
int  probe_again(struct probe *p, int64_t timeout_ms);

/* Reads once from each disk, also if nothing is mounted.  -EIO: one does not answer. */
int probe_disks(const struct storage *storage, int64_t timeout_ms, struct err *err);
