/* Several cmm objects over a log kept by the tests, each with the lease of its failfastd.  The log delivers a message in one order to all nodes
 * with the view in which it was sent.  Beats reach nodes that have each other in their view.  Time moves only when a test lets it run.  Only one
 * world exists at a time. */
#pragma once
#include "base/json.h"
#include "core/cmm/cmm.h"
#include "unit_wire.h"

enum { NODES = 5 };
#define N(...) nodes_of((const uint32_t[]) { __VA_ARGS__, 0 })
#define LEASE  590u
#define MARGIN 50u
#define BEAT   72u
#define FORMATION 3000u
#define FOR_EACH(id, set) for (uint32_t id = nodeset_next(set, 0); id; id = nodeset_next(set, id))

struct cmm_node {
	struct cmm *cmm;
	uint64_t epoch;                 /* on its disk */
	uint64_t generation;            /* generation of its configuration */
	uint32_t takeover_ms;           /* takeover_time of its configuration; 0: 640 */
	uint64_t synced;                /* newest epoch whose configuration it has */
	uint32_t level_min, level_max;  /* of its software; 0, 0: this release */
	uint32_t level;                 /* in its configuration; 0: that of the last release */
	bool     withdrawn;
	bool     amnesia;               /* a part of the configuration is damaged */
	uint64_t seen, stamp;           /* newest epoch in force, as stored on its disk */
	uint64_t writing, writing_seen, writing_stamp; /* epoch that is being written to the disk; 0: none */
	nodeset  clean, writing_clean;
	unsigned boots, activations;
	unsigned fence_orders;          /* against this node, since its last boot */
	bool     unfences;
	uint64_t timer_ms;
	bool     owes_sync;
	uint32_t became_ready;          /* node that became ready in the last step */
	char     panic[256];
};

extern struct cmm_world {
	struct cmm_node node[NODES + 1];
	uint64_t now;
	json_t  *log;                   /* [from, view when it was sent, message] */
	json_t  *sent;                  /* every message ever sent: {"from":..,"m":..} */
	json_t  *notes;
	bool     slow_disks;            /* writes end only when the test says so */
	bool     no_sync;               /* snapshots come only when the test says so */
	bool     deaf;                  /* nothing is delivered */
	nodeset  hold_reports;          /* reports of failfastd on these nodes are lost */
	nodeset  beating;               /* beats of these nodes still arrive, whatever the views are */
	nodeset  configured;
	uint32_t votes[CMM_NODE_ID_MAX + 1];
	uint64_t tail_from;             /* place in the log from which a node was last asked to resend messages */
	uint32_t device_votes;          /* votes of the quorum device; 0: no device.  Its operations never end */
	uint32_t takeover_highest_ms, heartbeat_ms;
	nodeset  fence;
	bool     fence_required;
	uint32_t startup_delay_ms;
	const char *unfence_error;      /* NULL: unfencing works at once */
} w;

nodeset nodes_of(const uint32_t *ids /* 0 ends them */);
nodeset first_nodes(uint32_t n);

/* n configured nodes with one vote each.  All have booted, and no node sees another one yet. */
void world(uint32_t n);
void formed(uint32_t n);                        /* ... and the cluster has formed, with all nodes ready */
int  world_done(void **state);                  /* fits a cmocka teardown */
void boot(uint32_t id);
void power_off(uint32_t id);

void step(uint32_t id, struct cmm_event event);
void view(nodeset set);
void written(uint32_t id, const char *error);   /* ends the pending write, with this error or successfully */
void synced(uint32_t id);
void deliver(uint32_t to, uint32_t from, const json_t *message);
void deliver_text(uint32_t to, uint32_t from, const char *text);       /* missing fields are 0 or empty */
void run(void);                                 /* until nothing is left to do */
void run_until(uint64_t end);                   /* runs every timer that is due until then */
void run_for(uint64_t ms);

const struct cmm_membership *seen_by(uint32_t id);
unsigned count_sent(uint32_t from /* 0: anybody */, const char *type);
json_t *last_sent(uint32_t from, const char *type);             /* borrowed; the test fails if there is none */
bool noted(const char *text);
void expect_panic(uint32_t id, const char *says);
