/* Gives device ids to disks: compares the disks that the nodes report (inventory.h) with the table of disks (disktable.h).  Pure.
 *
 * Paths of several nodes with the same strong identity and size lead to one disk.  Weak identities never join disks by themselves: cloned virtual
 * machines have the same serial number on different disks. */
#pragma once
#include "base/buf.h"
#include "core/dev/inventory.h"

/* What the functions compare.  nodes: only paths of these nodes.  only: a part of the report of the one node; NULL: the whole reports. */
struct numbering { const struct inventory *inventory; const json_t *infrastructure; nodeset nodes; const struct reported_disk_list *only; };

/* Adds new disks, and new paths of known disks, to the table.  It removes only the path of an unclaimed disk that another disk has now.
 * by: the value of DISK_ADDED_BY for new disks.
 * -ENOSPC: the table is full; it has the disks that fitted. */
int numbering_add(json_t *table, const struct numbering *n, const char *by, struct err *err);

/* The disk that the node reports at the recorded path of disk `id`.  `name` is the node's name.
 * NULL if the path does not exist.  Also NULL if disk `id` is gone and another claimed disk has its path. */
const struct reported_disk *numbering_at_path(const json_t *table, const struct inventory *inventory, unsigned id,
					      uint32_t node, const char *name);

/* Removes the paths that do not exist any more, and disks without a path.  only: the name of one disk; NULL: all.  A node that reports nothing
 * keeps its paths, unless it was removed from the cluster. */
void numbering_clear(json_t *table, const struct numbering *n, const char *only);

/* The disk has been replaced: takes over the identity and size that `node` reports for its path.  -EINVAL: err says why not. */
int numbering_repair(json_t *table, const struct numbering *n, unsigned id, uint32_t node, struct err *err);

/* Appends a sentence for each difference between the table and the reports that needs a person: new disks, replaced disks, disks that may be the
 * same one, a second path without multipath. */
void numbering_check(const json_t *table, const struct numbering *n, struct strlist *ret);
