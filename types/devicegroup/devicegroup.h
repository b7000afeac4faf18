/* DCS.devicegroup: the kinds of device groups.  Each kind is a row of functions, in a file of its own.
 *
 * The cluster calls take() only when no other node can use the disks any more: the last one has given them up, or it is dead and fenced.  LVM and
 * DRBD have a lock of their own as well. */
#pragma once
#include "base/err.h"
#include "base/paths.h"
#include "base/shapes/cluster.h"

struct devices {
	const char    *name;            /* of the volume group, array or DRBD resource */
	struct strlist disks;           /* of rawdisk and md: device ids; of a pair: NODE:DISK */
	bool           is_new;          /* the device group does not exist yet, so nothing may use the disks */
	bool           is_check;        /* cluster check asks; a change of a property must be possible while a disk has failed */
	/* DCS.devicegroup.in explains these.  A text that is not set is "". */
	int            minor;
	int64_t        size_mib;
	const char    *mount_point, *copy_from, *owner;
	bool           format;
	const char    *self;            /* the name of this node; only with copy_from */
};

/* trouble: why the data have fewer copies than they should; "": they have all.  peer_stale: the other node has old data, so it cannot take over. */
typedef void report_fn(void *ctx, const char *trouble, bool peer_stale);

struct device_kind {
	const char *name;
	bool        has_ids;            /* the property Devices lists device ids */
	int (*check)(const struct devices *d, struct err *err);         /* could this node take them?  Changes nothing */
	int (*take)(const struct devices *d, struct err *err);          /* also if this node has them already */
	int (*give_up)(const struct devices *d, struct err *err);       /* also if this node does not have them */
	int (*prepare)(const struct devices *d, struct err *err);       /* after a boot: this node does not use them; NULL: as give_up */
	int (*install)(const struct devices *d, struct err *err);       /* after the creation and after maintenance; NULL: as prepare */
	int (*uninstall)(const struct devices *d, struct err *err);     /* before maintenance and after the deletion; NULL: nothing */
	/* On the primary: reports at once, and after each change.  Returns only after an error.  NULL: the kind keeps no copies. */
	int (*watch)(const struct devices *d, report_fn *report, void *ctx, struct err *err);
};
extern const struct device_kind rawdisk_kind, lvm_kind, md_kind, drbd_kind, pair_kind;

/* For uninstall().  1: the device group was deleted; 0: it goes into maintenance. */
int devices_are_deleted(const struct devices *d, struct err *err);

/* ---- rawdisk.c, for md.c ---- */

/* -ENOENT: this node has no path to the disk; -EIO: the path has failed. */
int rawdisk_check_path(const struct status_reply *status, const char *disk, struct err *err);

/* ---- pair.c ---- */

/* After the disks of both nodes have grown: on the primary, lets DRBD and the file system use them. */
int pair_resize(const struct devices *d, struct err *err);
int pair_check_resize(const struct devices *d, struct err *err);        /* 1: this node would do it; 0: the other one */

/* ---- drbd.c, for pair.c ---- */

#define DRBD_HANDLER PREFIX_SC "/drbd_fence"
#define DRBD_NO_DATA "Inconsistent/Inconsistent"        /* the disks of a new resource */

bool drbd_disks_are(const struct devices *d, const char *states);       /* does "OWN/PEER" of drbdadm dstate begin with this text? */
bool drbd_is_version_9(void);            /* of the loaded module */
bool drbd_wait_connected(const struct devices *d);                      /* false: not within 30 s */
int drbd_watch(const struct devices *d, report_fn *report, void *ctx, struct err *err);
