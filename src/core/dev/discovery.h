/* When the president gives names to new disks (unclaimed.h).  A part of the inventory. */
#pragma once
#include "base/core.h"

struct inventory;

struct discovery {
	uint64_t first_ms, last_ms; /* of the changes since the last look; 0: none */
	char tx[48];		    /* the commit that is on its way; "": none */
};

/* A report, a table of disks or the members have changed. */
void discovery_touch(struct discovery *d, uint64_t now_ms);
void discovery_preside(struct discovery *d, const struct inventory *inventory, const struct core_context *c,
		       bool president, struct core_update *u);
void discovery_committed(struct discovery *d, const struct core_context *c, const struct core_commit *commit);
