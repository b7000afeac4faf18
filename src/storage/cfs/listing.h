/* The requests of the kernel that list a directory. */
#pragma once
#include "storage/cfs/operations.h"

void do_readdir(fuse_req_t req, fuse_ino_t node, size_t size, off_t position, struct fuse_file_info *fi);
