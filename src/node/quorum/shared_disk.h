/* Software quorum on a block device or file that all nodes can access.  It needs no reservations, only reads and writes. */
#pragma once
#include "node/quorum/device.h"
#include "node/quorum/disk_io.h"

/* Like shared_disk_ops.open, but with the given disk access (for tests). */
int shared_disk_new(const struct quorum_setup *setup, const struct disk_io *io, void *io_ctx, void **ret, struct err *err);
