/* What the keeper and a database tell each other about replication slots and their consumers. */
#pragma once
#include "base/nodeset.h"

#define SLOTS_FILE "slots.json" /* in run_dir: the primary's last look at its slots */

/* What the cluster knows at one look. */
struct slot_scene {
	bool primary;
	bool may_follow;	 /* the keepers copy slots: the database follows no peer */
	uint32_t upstream;	 /* the node that this replica gets the log from now; 0: none */
	bool upstream_has_slots; /* by its values */
	nodeset others;		 /* the other instances */
	/* Of a primary: */
	nodeset members, may_win; /* of the record; of the next election */
	int acks;
	const char *copies[NODE_ID_MAX + 1]; /* the value slot_copies of each node; "" unless it is fresh */
};

struct streams {
	nodeset wait_for; /* from the keeper: consumers wait for these nodes, and for those that commits do */
	nodeset ahead_of; /* from the database: these nodes may lack log that a consumer has got */
	bool busy;	  /* from the database: there are slots, so it wants to look often */
};
