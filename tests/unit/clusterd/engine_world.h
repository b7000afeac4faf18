/* Several engines on one log.  Disks and methods succeed at once unless a test says otherwise.  Only one world exists at a time. */
#pragma once
#include "base/json.h"
#include "node/clusterd/engine/engine.h"
#include "unit_wire.h"

enum { NODES = 5 };
#define FOR_EACH_UP(id) for (uint32_t id = 1; id <= NODES; id++) if (w.engine[id] && !w.panic[id][0] && !nodeset_has(w.rejoined, id))
#define N12 (node_bit(1) | node_bit(2))
#define N23 (node_bit(2) | node_bit(3))
#define ALL (node_bit(1) | node_bit(2) | node_bit(3))

extern struct engine_world {
	struct engine *engine[NODES + 1];
	char     panic[NODES + 1][256];
	const char *votes_of_3;
	nodeset  newer;                 /* these nodes have a newer table of group g when they boot */
	uint64_t now, boots;
	int64_t  wall_step[NODES + 1];  /* the wall clock of the node is ahead by this many ms */
	json_t  *log;                   /* [from, message] not delivered yet */
	json_t  *disk[NODES + 1];       /* pending requests */
	const char *stuck[NODES + 1];   /* the next request of this kind and all later ones do not end; NULL: all end at once */
	const char *broken[NODES + 1];  /* requests of this kind fail */
	json_t  *before_snapshot;       /* [from, message] to deliver right before the next snapshot */
	nodeset  missing_snapshots;     /* these nodes get no snapshot; it is kept in "snapshot" */
	json_t  *snapshot;
	json_t  *answer;                /* the last one */
	unsigned nodes;                 /* number of configured nodes */
	bool     shared_disk;           /* all nodes share the disk d1 */
	bool     scsi2;                 /* only nodes 2 and 3 do, with SCSI-2 reservations; keys: the nodes that it lets in */
	unsigned resets;                /* of that disk */
	const char *policy;             /* fencing_policy; NULL: the default */
	uint32_t stored_level;          /* of the nodes that boot next; 0: that of the last release */
	uint32_t level_max;             /* of the nodes that boot next; 0: that of this software */
	unsigned heartbeat_ms;          /* heartbeat_timeout; 0: nodes do not park */
	nodeset  unheard;               /* beats from and to these nodes are lost */
	nodeset  rejoined;              /* nodes that have ended their incarnation without a panic */
	nodeset  keys;                  /* nodes whose keys are on that disk */
	nodeset  held;                  /* nodes whose disk requests do not end; they wait in held_work */
	json_t  *held_work[NODES + 1];  /* disk requests of the held nodes */
	const char *keep;               /* messages of this type go to kept */
	bool     log_stands;            /* nothing is delivered */
	json_t  *kept;
	bool     left, noted_error;
	unsigned runs;                  /* number of methods run */
} w;

struct engine_time at(uint32_t id);
void take(uint32_t id, struct engine_update *update);           /* releases it */
void deliver(uint32_t id, uint32_t from, json_t *m);
void deliver_to_all(json_t *entry);             /* [from, message] */
void run_for(uint64_t ms);
void view(nodeset set);                         /* drops the messages that were not delivered yet */
void power_off(uint32_t id);
void boot(uint32_t id);
void finish_request(uint32_t id);               /* the first one on the disk of the node */
void work_disk(uint32_t id);                    /* finishes all requests up to the first stuck one */
void unstick(uint32_t id);
const char *next_on_disk(uint32_t id);
void disk_acts(uint32_t id);                    /* carries out the held requests of this node */

/* Nodes 1 and 2 are members, and node 3 is down.  With world(), node 3 is in maintenance and would return with three votes.  Otherwise it has
 * one vote. */
void make_world(const char *votes_of_3, nodeset newer);
int  world(void **state);
int  world_of_three(void **state);
int  world_done(void **state);
/* All `nodes` are members and share a disk. */
void world_with_a_disk(unsigned nodes);
void world_with_a_policy(unsigned nodes, const char *policy);
void world_with_scsi2(unsigned heartbeat_ms);   /* three nodes */
void world_that_parks(unsigned heartbeat_ms);   /* three nodes */

void request(uint32_t id, json_t *request /* taken */);
const char *ask(json_t *question /* taken */);  /* the text of the answer */
