/* cmm objects with quorum devices.  The tests keep the log, the disks and the devices.  Device operations end at once unless a test holds them.
 * Only one world exists at a time. */
#pragma once
#include "base/json.h"
#include "core/cmm/cmm.h"
#include "unit_wire.h"

#define FOR_EACH(id, set) for (uint32_t id = nodeset_next(set, 0); id; id = nodeset_next(set, id))
#define ALL(n) (((nodeset)1 << (n)) - 1)
#define USABLE(id, q) ((w.node[id].keys >> (q)) & 1)    /* according to its disk */

enum { NODES = 8, DEVICES = 4, TAKEOVER = 1000 };

struct quorum_node {
	struct cmm *cmm;
	uint64_t epoch, keys, synced, seen, stamp;      /* on the disk */
	bool     writing;
	uint64_t w_epoch, w_keys, w_synced, w_seen, w_stamp;
	struct cmm_device_request op[DEVICES + 1];      /* a held operation has op.op != DEVICE_NOTHING */
	uint64_t timer_ms;
	bool     owes_snapshot, owes_sync;
	char     panic[256];
};

extern struct quorum_world {
	struct quorum_node node[NODES + 1];
	struct cmm_votes votes;
	nodeset  keys[DEVICES + 1];             /* keys that are really on the device */
	nodeset  held;                          /* device operations of these nodes end only when the test says so */
	nodeset  hung;                          /* clusterd of these nodes hangs; their messages wait in missed */
	json_t  *missed;
	const char *keep;                       /* messages of this type go to kept */
	json_t  *kept;
	bool     broken;                        /* every device fails */
	nodeset  slow;                          /* writes to the disks of these nodes do not end */
	nodeset  behind;                        /* these nodes do not have the configuration of the cluster yet */
	nodeset  deaf;                          /* these nodes get no messages */
	nodeset  stalled;                       /* failfastd of these nodes hangs */
	nodeset  mute;                          /* beats of these nodes are lost */
	unsigned boots;
	json_t  *log;                           /* [from, view, message] */
	uint64_t now;
} w;

void step(uint32_t id, struct cmm_event event);
void deliver(uint32_t id, nodeset view, const json_t *e /* [from, view, message] */);
void run(void);                                 /* until nothing is left to do */
void run_for(uint64_t ms);                      /* runs every timer that is due until then */
void wake_up(void);                             /* the hung nodes continue: first their timers, then the waiting messages */
void view(nodeset set);
void power_off(uint32_t id);
void boot(uint32_t id);
void restore(uint32_t id, const json_t *snapshot);      /* gives the node the current w.votes and this snapshot */
void reconfigure(nodeset nodes);                /* these nodes get the current w.votes */
/* A cluster of n nodes, all members, with devices on these ports; 0 ends the list. */
void world(uint32_t n, const nodeset ports[DEVICES + 1]);
int  world_done(void **state);                  /* fits a cmocka teardown */
bool lives(nodeset set);                        /* true if exactly these nodes are the members of one cluster */
void device_act(uint32_t id, uint32_t q);       /* carries out one held operation */
