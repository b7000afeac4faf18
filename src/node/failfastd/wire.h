/* Sends and receives the beats of the lease: a UDP socket for each link of the interconnect.  Nothing here blocks or allocates. */
#pragma once
#include "node/failfastd/failfast.h"
#include "core/lease/turns.h"
#include "core/mesh/hearing.h"

struct wire {
	int                  fd[FAILFAST_LINKS_MAX];    /* -1: no such link */
	struct failfast_node self, node[NODE_ID_MAX + 1];
	struct lease_key     key, other_key;
	bool                 has_other_key;
	/* Time and number of the last beat, and of the last long one. */
	struct { uint64_t any_ns, long_ns, any_number, long_number; } heard[FAILFAST_LINKS_MAX][NODE_ID_MAX + 1];
	uint64_t             last_beat[NODE_ID_MAX + 1];        /* its number, of each node */
	struct turns         turns;
	unsigned             links[NODE_ID_MAX + 1];    /* that have carried the last beat to each node */
	struct hearing       hearing;
	uint64_t             hearing_due_ns;
};

void wire_init(struct wire *wire);
/* Sets the addresses of a node.  For this node it also opens the sockets again.  On error the negative errno of the last socket that cannot be
 * opened; the others work. */
int  wire_set_node(struct wire *wire, const struct failfast_node *node, bool is_self);
/* Signs with `own`, and accepts both. */
void wire_set_keys(struct wire *wire, const uint8_t own[LEASE_KEY_BYTES], const uint8_t other[LEASE_KEY_BYTES], uint64_t number,
		   struct failfast_keying *shown);
/* Sends the new beat to all nodes.  A lost one is not repeated: the next beat replaces it. */
void wire_send_beats(struct wire *wire, const struct lease *lease);
/* Sends the last beat again, on every link. */
void wire_answer(struct wire *wire, const struct lease *lease, uint32_t to);
/* Tells all nodes that this incarnation ends, so that they do not wait for it. */
void wire_say_farewell(struct wire *wire, const struct lease *lease);
/* Call it after each round of beats.  Publishes the reports of src/core/mesh, and sends them to all nodes when they are due. */
void wire_send_hearing(struct wire *wire, const struct lease *lease, uint64_t now_ns, unsigned watchdog_s, struct failfast_hearing *shown);
/* The next beat that waits on a link; false: there is none.  Reports are kept.  Datagrams that are not of this cluster are skipped. */
bool wire_receive(struct wire *wire, size_t link, uint64_t now_ns, struct failfast_keying *shown, struct lease_beat *ret);
/* Nodes whose short datagrams still come on this link, but whose long ones do not: the MTU of the path is smaller than that of the interface. */
nodeset wire_loses_long(const struct wire *wire, size_t link, uint64_t now_ns);
