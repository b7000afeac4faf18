/* Disks and drives that the cluster has found and named by itself.  Pure.
 *
 * They have a table of their own, with the keys of disktable.h.  Fencing, quorum and path monitoring read
 * only the table of disks, so they never touch an unclaimed disk: it may belong to another cluster.  An
 * administrator claims a disk with `cldevice populate`, which copies its entry to the table of disks.
 *
 * An entry stays when its disk is gone, so that its name does not pass to another disk. */
#pragma once
#include "core/dev/numbering.h"

#define UNCLAIMED_TABLE "did_unclaimed"
#define UNCLAIMED_MAX	256 /* then the entries of disks that are gone make room */
#define UNCLAIMED_BATCH 32  /* new paths in one commit; keeps the president's loop quick */

struct ccr;
struct disk_tables {
	const json_t *claimed, *unclaimed, *infrastructure;
};
struct disk_tables disk_tables_of(const struct ccr *ccr);

/* One table with all disks; caller decrefs.  It leaves out an unclaimed entry if a claimed disk or a quorum
 * device has its name, or if its disk is claimed. */
json_t *unclaimed_merge(struct disk_tables tables);
/* Removes the unclaimed paths that lead to no disk or to another one, and entries without a path. */
void unclaimed_drop_gone(json_t *merged, const struct numbering *n);
/* The table of unclaimed disks with the new ones that the members report; caller decrefs. */
json_t *unclaimed_discover(struct disk_tables tables, const struct inventory *inventory);

/* Adds disks to `goal`, a copy of the table of disks, as numbering_add() does.  Unclaimed disks keep their
 * names.  only: the name of one disk, and nothing else changes; NULL: all. */
int unclaimed_claim(json_t *goal, struct disk_tables tables, const struct numbering *n, const char *only,
		    const char *by, struct err *err);
