/* Several members of a cluster in one process: each has its own cores, all share one copy of the tables.  The caller provides the log, the
 * clock, the methods and the events.  For simulations and tests; pure. */
#pragma once
#include "core/cmm/cmm.h"
#include "core/ops/ops.h"
#include "core/rgm/rgm.h"

struct members {
	struct rgm *rgm[CMM_NODE_ID_MAX + 1];
	struct ops *ops[CMM_NODE_ID_MAX + 1];
	struct ccr *ccr;
	struct cmm_membership membership;
	nodeset  live;                  /* members that have cores */
	nodeset  unconfirmed;           /* core/rgm/guards.h */
	uint32_t president;
	int64_t  clock_ms;
	nodeset  cut_off;               /* nodes without public network; from the snapshot */
	const enum impairment_kind *impairments;        /* as the nodes report them; NULL: they stay as in the snapshot */
	uint64_t incarnation;           /* the last incarnation number that a node got */
	/* Called after each event, with the updates of one node.  Takes over *u. */
	void   (*take)(void *ctx, uint32_t node, struct core_update *u);
	void    *ctx;
};

void members_init(struct members *m, void (*take)(void *ctx, uint32_t node, struct core_update *u), void *ctx);
void members_done(struct members *m);

/* Adds nodes with the present tables.  snapshot: from rgm_snapshot(), or NULL.  -EBADMSG: the snapshot is invalid. */
int  members_add(struct members *m, nodeset nodes, const json_t *snapshot, struct err *err);
void members_remove(struct members *m, nodeset nodes);          /* the others are not informed */

/* Events for all live members. */
void members_tell(struct members *m);                           /* membership, with a new epoch */
void members_ready(struct members *m, uint32_t node);
void members_dead(struct members *m, uint32_t node);
void members_ended(struct members *m, uint32_t node);
void members_tables(struct members *m, const json_t *commit);   /* stores the tables of a TableCommit, and tells the members */
void members_committed(struct members *m, const struct core_commit *commit);
void members_preside(struct members *m);
/* Events for one member. */
void members_message(struct members *m, uint32_t node, const struct message *message);
void members_ran(struct members *m, uint32_t node, uint64_t run, const json_t *result);
void members_worked(struct members *m, uint32_t node, const struct core_worked *worked);        /* a request of the rgm */
/* As message_read(), for the messages of all cores: -EBADMSG, 0 or 1. */
int  members_read(uint32_t from, const json_t *json, struct message *ret, struct err *err);
