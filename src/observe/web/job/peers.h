/* Asks the pmfd of several nodes at the same time (base/pmf_wire.h).  That needs neither quorum nor clusterd,
 * but it needs root, for the key of the cluster. */
#pragma once
#include "base/infrastructure.h"
#include "base/pmf_wire.h"

struct peers {
	json_t *table; /* the table "infrastructure" */
	struct pmf_key key;
	unsigned self;
	nodeset nodes; /* those to ask; at first all others */
};

int peers_init(struct peers *peers, struct err *err);
void peers_done(struct peers *peers);
/* Returns {NODE NAME: answer}; caller decrefs.  A node that is silent for a second is missing there, and is
 * removed from peers->nodes. */
json_t *peers_ask(struct peers *peers, const char *owner, const char *tag);
