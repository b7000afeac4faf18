/* The disk of a pair with the property Size, made from free space of this node: logical volumes if a volume
 * group has room, else preallocated files behind loop devices.
 *
 * The metadata of DRBD have a volume or file of their own.  At the end of the data they would be lost by a
 * crash between the growth of the disk and that of DRBD. */
#pragma once
#include "devicegroup/pair_config.h"

/* For a new device group: is the name free, and is there room? */
int space_check_new(const struct devices *d, const struct pair *pair, struct err *err);
/* Makes disk_link and meta_link lead to block devices.  may_create: what is missing is made, and then the
 * metadata are blank. */
int space_attach(const struct devices *d, const struct pair *pair, bool may_create, struct err *err);
/* After DRBD has stopped.  removes: the data, too. */
int space_release(const struct devices *d, bool removes, struct err *err);
/* Both can be repeated after a growth that was cut short. */
int space_check_growth(const struct devices *d, int64_t size_mib, struct err *err);
int space_grow(const struct devices *d, int64_t size_mib, struct err *err);
