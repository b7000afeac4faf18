/* The configuration of a pair: a DRBD resource that the cluster sets up from two disks.  Both nodes derive it from the tables of the cluster. */
#pragma once
#include "devicegroup/devicegroup.h"
#include "devicegroup/drbd_connect.h"
#include "network/net/private.h"

struct pair {
	char *disk, *peer;              /* the disk of this node, as the administrator has named it; the other node */
	char *file;                     /* /etc/drbd.d/NAME.res */
	char *disk_link;                /* /etc/drbd.d/NAME.disk: leads to the disk, also when the kernel renames that */
	char *meta_link;                /* /etc/drbd.d/NAME.meta: the same for the metadata, if the pair has a Size */
	char *device;                   /* /dev/drbd100 */
	char *directory, *device_link;  /* /dev/drbd/by-res/NAME, and 0 in it */
	struct drbd_link link;
};

/* Asks the cluster.  -EINVAL: the properties are wrong.  pair_done() is needed after a failure, too. */
int  pair_read(const struct devices *d, struct pair *pair, struct err *err);
void pair_done(struct pair *pair);
/* Makes disk_link lead to the disk. */
int  pair_link_disk(const struct pair *pair, struct err *err);
/* Writes the file for drbdadm, which only root can read. */
int  pair_write(const struct devices *d, const struct pair *pair, struct err *err);
