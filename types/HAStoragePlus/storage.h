/* SUNW.HAStoragePlus: the parts of its program. */
#pragma once
#include "api/lib/method.h"
#include "storage/mount/table.h"

/* What a resource has, from its properties and the mount tables of this node. */
struct storage {
	struct mount_table files;       /* in the order of mounting */
	struct strlist     shared;      /* mount points of cluster file systems: all members have them, so there is nothing to mount */
	struct strlist     devices;     /* GlobalDevicePaths */
	char              *check;       /* FilesystemCheckCommand; NULL: fsck, if the type needs it */
};
int  storage_read(const struct method *m, struct storage *ret, struct err *err);       /* *ret is valid after a failure, too */
void storage_done(struct storage *storage);
/* Is it the mount point of a cluster file system?  Asks the cluster. */
bool storage_is_shared(const char *point);
/* The line of a mount point in /etc/fstab or /etc/vfstab.  *ret_file: one of these names. */
int  storage_line(const char *point, struct mount_line *ret, const char **ret_file, struct err *err);
/* Can the cluster mount this line of a file, and nobody else?  Pure. */
int  storage_check_line(const struct mount_line *line, const char *file, struct err *err);

/* ---- validate.c ---- */
int storage_validate(struct method *m, struct err *err);

/* ---- record.c: the file systems that this node has mounted for a resource ---- */

struct record {
	struct mount_table files;
	int64_t            timeout_ms;  /* Postnet_stop_timeout: that method must not ask the cluster */
};
int  record_read(const char *rs, struct record *ret, struct err *err);                  /* an empty table if there is no record */
int  record_write(const char *rs, const struct record *record, struct err *err);
void record_remove(const char *rs);
void record_done(struct record *record);
/* While a method changes the mounts of an online resource, the fault monitor must not compare them with the record.  Returns a descriptor; close it
 * to unlock.  It may be -1; then nothing is locked. */
int  record_lock(const char *rs, bool change);

/* ---- monitor.c ---- */
/* What the resource has mounted on this node now. */
typedef int storage_read_fn(const struct method *m, struct storage *ret, struct err *err);
int storage_monitor(struct method *m, storage_read_fn *read, struct err *err);
/* method_main(), and the methods TYPE_monitor_start and TYPE_monitor_stop, which control TYPE_probe.  TYPE_update restarts it. */
int storage_main(int argc, char **argv, const char *type, const struct method_row *methods, size_t count);

/* What to do about a fault.  Pure. */
enum storage_action { STORAGE_NOTHING, STORAGE_RESTART, STORAGE_FAILOVER, STORAGE_REBOOT };
#define STORAGE_NOT_MOUNTED -1          /* a result beside 0 and an errno */
enum storage_action storage_decide(int result, bool reboot, int64_t restarts, int64_t retry_count);

/* ---- reboot.c ---- */

struct probe;
/* Ends this node at once, so that another one takes its groups.  Returns only if it does not: -EBUSY: no other node could go on with the group,
 * or the probe that failed (NULL: none) succeeds now. */
int storage_reboot(const struct method *m, struct probe *failed, const char *why, struct err *err);
