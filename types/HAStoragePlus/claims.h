/* Which disks the storage resources of the cluster mount.  Two of them must not mount the same disk: they can be on two nodes, and a file system
 * that two nodes mount is destroyed. */
#pragma once
#include "base/buf.h"
#include "base/err.h"

struct claim {
	char          *owner;           /* "logical host app1" */
	char          *rs;              /* NULL: no resource of SUNW.HAStoragePlus */
	char          *device, *point;  /* one of them may be NULL */
	struct strlist after;           /* resources that the resource starts after */
	struct strlist groups;          /* its GlobalDevicePaths */
};
struct claims { struct claim *v; size_t n; };

/* but: this resource does not count.  The mount tables of this node tell the disks of the mount points. */
int  claims_read(const char *but, struct claims *ret, struct err *err);
void claims_done(struct claims *claims);
/* -EBUSY: another resource has this disk, by whatever path or name. */
int  claims_check(const struct claims *claims, const char *device, struct err *err);
/* -EBUSY: another resource has this mount point.  -EINVAL: it is inside a mount point of another resource, or the other way round, and no
 * dependency decides which one is mounted first.  after: resources that the resource `rs` starts after. */
int  claims_check_point(const struct claims *claims, const char *rs, const struct strlist *after, const char *point, struct err *err);
/* -EBUSY: a resource of SUNW.HAStoragePlus mounts this member of a device group (see devices_is_on()), and would not move with the group. */
int  claims_check_member(const struct claims *claims, const char *group, const char *kind, const char *member, struct err *err);
/* The dependencies that decide the order. */
#define CLAIMS_ORDERS 3
extern const char *const claims_orders[CLAIMS_ORDERS];
