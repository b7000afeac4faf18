/* What the set-up of the cluster does not guarantee: the findings of "cluster check".  Pure. */
#pragma once
#include "base/shapes/events.h"

#define CLOCK_SHOWN_MS 2000 /* a smaller difference between two nodes does no harm */

/* The last row has no name.  of_groups: the nodes carry it out, for the request cluster_check; the others
 * only need the status. */
struct check_row {
	const char *name, *question, *cure;
	bool of_groups;
};
extern const struct check_row check_rows[];
const struct check_row *check_row(const char *name); /* the last row: there is no such check */

/* An array of struct finding; caller decrefs. */
json_t *checks_find(const struct status_reply *status);
