/* File systems that every node can mount by itself, because they have their own servers or locks: NFS, CephFS, GlusterFS, GFS2, OCFS2.  cfsd mounts
 * them with mount(8), and tries again until it works.  The script cfs_native makes one attempt, and reports the result. */
#pragma once
#include <uv.h>

#include "base/shapes/daemons.h"

/* filesystems: of "configure"; those that need a server (ask.h) are skipped.  Unmounts what is not in the list any more. */
void native_configure(uv_loop_t *loop, const struct cfsd_filesystem_list *filesystems);
