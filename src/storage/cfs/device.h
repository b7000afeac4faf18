/* A global device behind a server: one directory with a file for the disk ("d4") and one for each partition ("d4s1").  Only root may open them. */
#pragma once
#include "base/err.h"
#include "storage/cfs/message.h"

struct device;

/* path: "/dev/did/dsk/d4", or a volume.  epoch: of this server; the disk cannot remember the last one.  Fails if the disk cannot be read. */
int  device_open(const char *path, bool read_only, uint32_t epoch, struct device **ret, struct err *err);
void device_close(struct device *device);       /* NULL is fine */
/* Like disk_execute().  -ESHUTDOWN: this node has lost the disk. */
struct cfs_message device_execute(const struct device *device, const struct cfs_message *request);
/* A message of a node as server.c must see it.  The files of a disk overlap, so all their reads and writes count as those of one file. */
struct cfs_message device_message(const struct cfs_message *message);
