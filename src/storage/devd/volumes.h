/* The usual path of a shared logical volume, /dev/vg1/data, on the nodes that are not its primary: a link to
 * the global device.  devd never replaces a name that exists, and LVM replaces the link when it activates the
 * volume. */
#pragma once
#include "base/shapes/daemons.h"

void volumes_apply(const struct devd_request *config);
