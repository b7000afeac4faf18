/* The requests of the kernel that open, read and write a file. */
#pragma once
#include "storage/cfs/call.h"

/* May programs store into the pages of the file that this call opens? */
bool may_map(const struct call *call);

void do_open(fuse_req_t req, fuse_ino_t node, struct fuse_file_info *fi);
void do_read(fuse_req_t req, fuse_ino_t node, size_t size, off_t offset, struct fuse_file_info *fi);
void do_write(fuse_req_t req, fuse_ino_t node, const char *data, size_t size, off_t offset,
	      struct fuse_file_info *fi);
void do_fsync(fuse_req_t req, fuse_ino_t node, int datasync, struct fuse_file_info *fi);
void do_fallocate(fuse_req_t req, fuse_ino_t node, int mode, off_t offset, off_t length,
		  struct fuse_file_info *fi);
void do_lseek(fuse_req_t req, fuse_ino_t node, off_t offset, int whence, struct fuse_file_info *fi);
