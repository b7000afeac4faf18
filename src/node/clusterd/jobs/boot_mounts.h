/* Mounts the global lines of /etc/fstab and /etc/vfstab, by "cluster mount --all".  Its output goes to the
 * log. */
#pragma once
#include <uv.h>

/* Call it whenever this node is a ready member.  Only the first call after a boot mounts anything.
 * on_fault gets the first error in these files, and "" when the command has run again and found none. */
void boot_mounts_start(uv_loop_t *loop, void (*on_fault)(void *ctx, const char *text), void *ctx);
