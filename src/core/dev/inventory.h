/* The disks that each member has.  A core (base/core.h).
 *
 * devd of each node reports its disks, and again when one of them changes.  The report goes through the log, so all members know the disks of all
 * members at the same place in the log.  This is what is attached now.  Which disks have a device id is in the table of disks (disktable.h); a
 * request makes the table from the reports (numbering.h).  A report is an array of ReportedDisk. */
#pragma once
#include "base/core.h"

struct inventory;
struct inventory *inventory_new(void);
struct inventory *inventory_free(struct inventory *inventory);
extern const struct core_ops inventory_core;

/* devd has answered a "scan" of another core with this report.  Sends it at once, so it is in the log before the next message of that core. */
void inventory_scanned(struct inventory *inventory, const json_t *report, struct core_update *u);

/* Borrowed; NULL: the node is no member, or has not reported yet. */
const struct reported_disk_list *inventory_report(const struct inventory *inventory, uint32_t node);
/* How many reports have had fewer working disks than the last one of their node, and how many have had more. */
uint64_t inventory_losses(const struct inventory *inventory);
uint64_t inventory_gains(const struct inventory *inventory);
/* The disk that has this path on the node; NULL: there is none. */
const struct reported_disk *inventory_find(const struct inventory *inventory, uint32_t node, const char *path);
