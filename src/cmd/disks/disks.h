/* Disks, as the commands cldevice, scdidadm, scgdevs and scdpm name and change them. */
#pragma once
#include "cmd/common/view.h"

/* A disk by its name ("d4", "4", "/dev/did/rdsk/d4s2") or by its path ("/dev/sdb", "alpha:/dev/sdb").  NULL: there is none, or the path belongs to
 * different disks on different nodes. */
const struct disk_status *disk_find(const struct disk_status_list *disks, const char *given);
/* The same, also by "d4s1".  *ret_name: "d4s1" if a partition was given, else "d4"; borrowed. */
const struct disk_status *disk_find_part(const struct disk_status_list *disks, const char *given, const char **ret_name);
/* The disks that the operands name (none or "+": all), for _cleanup_list_.  Prints an error for each missing one; *ret_code is then
 * EXIT_NO_OBJECT, else EXIT_OK. */
struct disk_status_list disks_pick(const struct cmdline *line, const struct view *view, int *ret_code);
/* The path of a disk on a node, as "alpha:/dev/sdb"; caller frees. */
char *disk_path_text(const struct disk_status *disk, const struct disk_path *path);

/* The instance number of "d4" is "4".  Another name is its own number. */
const char *disk_instance(const struct disk_status *disk);

/* Refuses if one of these disks (NULL: all) is gone, but still in a device group.  The next new disk would get its id, and so join the group. */
int disks_check_clear(const struct cmdline *line, const struct view *view, const struct strlist *names);
/* Claims the disk if it is unclaimed (core/dev/unclaimed.h). */
int disk_claim(const struct cmdline *line, const struct disk_status *disk);
/* Claims the disks of the operands, or all, and prints the new ones.  Both use the nodes of -n. */
int disks_populate(const struct cmdline *line);
/* Prints what is wrong with the device ids.  EXIT_STATE: there was something. */
int disks_check(const struct cmdline *line);
/* A path leads to another disk than the one that has the device id. */
bool disk_is_replaced(const struct disk_status *disk);
