/* Converts the tables of format version 1 (docs/formats.md).  Pure: all nodes get the same result. */
#pragma once
#include <jansson.h>

/* Changes the infrastructure table, and returns the table of disks that belongs to it; NULL: there are no
 * disks.  Caller decrefs.  Does nothing to a table that is converted already. */
json_t *migrate_tables_1(json_t *infrastructure);
