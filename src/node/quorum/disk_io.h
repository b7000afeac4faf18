/* Access to a disk or file that bypasses the page cache.  It is behind a table of functions, so that tests can simulate a bad disk. */
#pragma once
#include "base/err.h"

/* Buffers, lengths and offsets are multiples of 4096.  There is no time limit: each call returns when the disk has finished.
 * 0 or a negative errno; read and write transfer all bytes or fail. */
struct disk_io {
	/* create: if the file does not exist, make a regular file.  *ret is for the other calls. */
	int  (*open)(void *ctx, const char *path, bool create, int *ret, struct err *err);
	int  (*size)(void *ctx, int fd, uint64_t *ret);
	int  (*extend)(void *ctx, int fd, uint64_t size);       /* -ENOTSUP: not a regular file */
	/* Locks a range against other processes of this machine.  -EBUSY: another process has it, perhaps one that was killed and whose I/O has
	 * not finished yet. */
	int  (*lock)(void *ctx, int fd, uint64_t offset, uint64_t len);
	int  (*read)(void *ctx, int fd, void *buffer, size_t len, uint64_t offset);
	int  (*write)(void *ctx, int fd, const void *buffer, size_t len, uint64_t offset);     /* durable when it returns */
	void (*close)(void *ctx, int fd);
};

extern const struct disk_io disk_io_real;       /* ctx: NULL */
