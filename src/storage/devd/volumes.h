/* The usual path of a shared volume, /dev/vg1/data or /dev/md/mirror, on the nodes that are not its primary:
 * a link to the global device.  devd never replaces a name that exists.  LVM replaces the link when it
 * activates the volume.  mdadm would refuse, so the device group removes the link, and holds a lock until the
 * array runs. */
#pragma once
#include "base/shapes/daemons.h"

#define VOLUME_LOCK "/run/cluster/volume-%s.lock" /* with the result of disk_name_shared() */

void volumes_apply(const struct devd_request *config);
