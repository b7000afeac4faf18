/* What ext2, ext3 and ext4 do when they find an error.  mkfs lets them go on writing, which spreads the
 * damage, and hides it from the monitors. */
#pragma once

/* The options for a mount, with errors=remount-ro if the user has not chosen otherwise: by an option errors=,
 * by "tune2fs -e panic", or by the mount options in the superblock.  Other types get nothing.
 * path: of the device or the image.  Caller frees. */
char *fs_options_on_error(const char *type, const char *path, const char *options);
