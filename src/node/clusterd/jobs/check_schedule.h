/* When the president checks the groups by itself: after a node has joined or lost a disk, and once a day.
 * Groups with findings are checked again after each change of the configuration, when a disk returns, and
 * after growing pauses, so that no finding outlives its cause.  Pure. */
#pragma once
#include "base/json.h"
#include "base/nodeset.h"

struct check_schedule {
	nodeset nodes;		   /* that ran at the last look */
	uint64_t commit;	   /* at the last request */
	uint64_t all_ms, again_ms; /* when all groups are due, and those with findings */
	uint64_t pause_ms;
	uint64_t disk_losses, disk_gains;		  /* that have been acted on */
	enum { CHECK_NONE, CHECK_ALL, CHECK_AGAIN } open; /* the request that has no answer yet */
};

struct check_facts {
	uint64_t now_ms, commit;
	nodeset nodes; /* machines and containers that run */
	bool presides, has_findings;
	uint64_t disk_losses, disk_gains; /* see inventory_losses() */
};

/* Call it after each event.  Returns the request to send, or NULL; caller decrefs. */
json_t *check_schedule_request(struct check_schedule *s, const struct check_facts *facts);
void check_schedule_answered(struct check_schedule *s, uint64_t now_ms, bool complete);
