/* A disk with a device id as a quorum device: where its keys go, and which disk to choose.
 *
 *   a fenced disk          in its SCSI-3 reservations; nothing is written
 *   a partitioned disk     in the unused space before its first partition
 *   any other disk         at its start, which must be empty
 */
#pragma once
#include "cmd/common/view.h"

/* Sets type and place in a request "quorum_add" that names the disk by its device id. */
void quorum_disk_place(const struct disk_status *disk, json_t *request);
/* Adds a disk that all nodes share, unless there is a quorum device.  only_print: says which one it would be.
 * Returns an exit code. */
int quorum_disk_autoconfig(const struct cmdline *line, bool only_print);
