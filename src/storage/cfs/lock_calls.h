/* The requests of the kernel that take and give up locks. */
#pragma once
#include "storage/cfs/operations.h"

void do_setlk(fuse_req_t req, fuse_ino_t node, struct fuse_file_info *fi, struct flock *f, int sleep);
void do_getlk(fuse_req_t req, fuse_ino_t node, struct fuse_file_info *fi, struct flock *f);
void do_flock(fuse_req_t req, fuse_ino_t node, struct fuse_file_info *fi, int op);
void do_flush(fuse_req_t req, fuse_ino_t node, struct fuse_file_info *fi);
void do_release(fuse_req_t req, fuse_ino_t node, struct fuse_file_info *fi);
