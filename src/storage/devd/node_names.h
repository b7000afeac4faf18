/* The devices of each node, as Sun Cluster names them: /global/.devices/node@2/dev/did/dsk/d4.
 *
 * `dev` of this node is a link to /dev, so it has the volumes, too.  That of another node has those of its
 * disks that this node can use.  /global/.devices is only a link: the tree is in /dev, and new at each boot.
 */
#pragma once
#include "base/shapes/daemons.h"
#include "storage/devd/links.h"

/* global: the links of /dev/global/dsk. */
void node_names_apply(const struct devd_request *config, const struct links *global);
