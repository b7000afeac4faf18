/* Keeps the copies of the record equal, and records the times without a cluster.  Pure.
 *
 * The president sends the lines that it writes.  After each new epoch all members also send summaries, at
 * growing intervals; a member whose summary differs from the president's exchanges those periods with it.
 * No message needs an answer or an order, and any may be lost. */
#pragma once
#include "base/nodeset.h"
#include "observe/availability/transitions.h"

#define EXCHANGE_MESSAGE_BYTES 12000 /* of the lines in one message */
#define EXCHANGE_PATIENCE_MS   20000 /* then a node goes on with the copy that it has */

/* The cluster as this member sees it, while an epoch is in force. */
struct exchange_facts {
	uint32_t self, president;
	nodeset members;
	uint64_t epoch;
	bool has_formed; /* this node was among the first members of this cluster */
	int64_t wall_ms;
	uint64_t mono_ms;
};

/* Begins as { 0 }, with `record` and `known_ms` from the disk. */
struct exchange {
	struct transitions *record;
	int64_t known_ms;	      /* the record tells the states until this time */
	bool is_complete;	      /* since this node has joined, it has got what the others know */
	struct buf written, repeated; /* lines to send: new ones, and those that a member may lack */

	int64_t cluster_known_ms; /* the highest known_ms of the others */
	json_t *hashes[NODE_ID_MAX + 1];
	nodeset complete;
	uint64_t epoch, began_ms, summary_ms, pause_ms;
};
void exchange_done(struct exchange *x);

bool exchange_owns(const json_t *json);
void exchange_receive(struct exchange *x, const struct exchange_facts *f, uint32_t from,
		      const json_t *message);
/* Call it a few times a second.  Returns a message for all members, or NULL; caller decrefs. */
json_t *exchange_step(struct exchange *x, const struct exchange_facts *f);
/* Where this node puts the lines that it writes; NULL: it must not write. */
struct buf *exchange_outbox(struct exchange *x, const struct exchange_facts *f);
