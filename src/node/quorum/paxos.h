/* The keys on a quorum disk: a set of nodes that changes by Disk Paxos.  Pure: no disk, no clock, no log.
 * Design, invariants and proof: at the top of paxos.c and in README.md. */
#pragma once
#include "core/cmm/cmm.h"

#define PAX_NODES     CMM_NODE_ID_MAX
#define PAX_TRIES_MAX 64                /* an operation gives up after this many lost ballots */

/* The block that a node writes into its own place on the disk. */
struct pax_block {
	uint64_t instance;              /* number of the change of the set; 1 for the first */
	uint64_t mbal;                  /* the highest ballot that this node has begun; 0: none */
	uint64_t bal;                   /* the ballot in which it accepted inp; 0: none */
	nodeset  inp;                   /* the set that it accepted */
	nodeset  dec;                   /* the set that was decided in instance - 1; in the first instance: empty */
};
struct pax_blocks { struct pax_block of[PAX_NODES + 1]; };      /* by node id; index 0 is not used */

enum pax_op { PAX_REGISTER, PAX_TAKE, PAX_CHECK, PAX_UNREGISTER, PAX_SCRUB, PAX_OP_COUNT };

enum pax_event { PAX_EV_BLOCKS, PAX_EV_WRITTEN, PAX_EV_WAITED, PAX_EV_COUNT };

enum pax_action {
	PAX_READ,                       /* read the blocks of all nodes, then PAX_EV_BLOCKS */
	PAX_WRITE,                      /* write block to this node's place; when it is durable PAX_EV_WRITTEN */
	PAX_WAIT,                       /* wait `wait` times as long as a disk access takes, then PAX_EV_WAITED */
	PAX_DONE,                       /* success; keys: the set at one moment during this operation */
	PAX_PREEMPTED,                  /* the key of this node was missing in a take */
	PAX_GAVE_UP,                    /* others were faster PAX_TRIES_MAX times */
	PAX_BROKEN,                     /* the blocks contradict each other; why says how */
	PAX_ACTION_COUNT
};

struct pax_update {
	enum pax_action  action;
	struct pax_block block;
	unsigned         wait;
	nodeset          keys;
	const char      *why;
};

enum pax_phase { PAX_LOOK, PAX_BEGIN, PAX_BEGUN, PAX_ACCEPT, PAX_ACCEPTED, PAX_PUBLISH, PAX_PAUSE, PAX_ENDED, PAX_PHASE_COUNT };

/* One operation of one node, from start to end. */
struct pax {
	uint32_t         self;
	enum pax_op      op;
	nodeset          keep;
	enum pax_phase   phase;
	struct pax_block own;           /* this node's block, as it is on the disk or is being written */
	nodeset          decided;       /* in PAX_PUBLISH */
	unsigned         tries;
	uint64_t         random;        /* state of the generator */
	bool             open;          /* own has a proposal of this operation that may still be decided */
};

/* keep: for PAX_TAKE; must contain self.  An operation may simply be dropped in the middle: the next one reads all blocks again. */
void pax_start(struct pax *pax, uint32_t self, enum pax_op op, nodeset keep, uint64_t seed, struct pax_update *ret_update);
/* blocks: with PAX_EV_BLOCKS, all read after the last update; else NULL. */
void pax_step(struct pax *pax, enum pax_event event, const struct pax_blocks *blocks, struct pax_update *ret_update);
/* True if the operation may still take effect when it is stopped now, because another node may decide its proposal. */
bool pax_open(const struct pax *pax);
