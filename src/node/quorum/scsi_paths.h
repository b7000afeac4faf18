/* The paths over which this machine reaches a SCSI disk. */
#pragma once
#include "base/buf.h"

#define SCSI_PATHS_MAX 64               /* further paths are not used */

struct scsi_path {
	char    *device;
	uint64_t id;                    /* changes when the kernel makes the device again; 0: not known */
};
struct scsi_paths { struct scsi_path v[SCSI_PATHS_MAX]; size_t n; };

/* For a dm-multipath device: its paths, without those that the kernel knows to be down.  For all else: the device itself. */
void scsi_paths_find(const char *device, struct scsi_paths *ret);
void scsi_paths_done(struct scsi_paths *paths);
bool scsi_is_multipath(const char *device);
/* Both are the same disk, or partitions of it. */
bool scsi_is_same_disk(const char *a, const char *b);
