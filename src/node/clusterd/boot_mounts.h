/* Mounts the global lines of /etc/fstab and /etc/vfstab, by "cluster mount --all".  Its output goes to the
 * log. */
#pragma once
#include <uv.h>

/* Call it whenever this node is a ready member.  Only the first call after a boot does anything. */
void boot_mounts_start(uv_loop_t *loop);
