/* The connections of all nodes, as one node knows them; what it tells the others; which clients it wakes,
 * and when.  Pure.  README.md has the rules. */
#pragma once
#include <stddef.h>

#include "base/nodeset.h"
#include "network/wake/event.h"

#ifndef HINTS_MAX	 /* the fuzzer has a small table, which it can fill */
#define HINTS_MAX 262144 /* of all nodes together; further connections are not noted */
#endif
#define HINTS_NEVER UINT64_MAX

struct hints_config {
	uint32_t self;
	uint64_t seed; /* random, so that clients cannot choose ports that collide in the table */
	/* The namespace of this node that has the address on an adapter, as in struct hint; 0: none. */
	uint32_t (*network_of)(const struct connection *connection);
	bool (*is_scalable)(const struct connection *connection);	 /* any node may serve it */
	void (*tell)(const struct hint *hint);				 /* to all other nodes */
	void (*wake)(const struct connection *connection, bool briefly); /* briefly: many others wait */
};

struct hints;
struct hints *hints_new(const struct hints_config *config);
struct hints *hints_free(struct hints *hints);
size_t hints_count(const struct hints *hints);

/* node: the one that says it; this node for what its kernel says. */
void hints_take(struct hints *hints, uint32_t node, const struct hint *hint, uint64_t now_ms);
/* Tells what the kernel has opened since the last call, unless it has ended already. */
void hints_tell_new(struct hints *hints);
/* These nodes are dead, so their connections are orphans. */
void hints_nodes_died(struct hints *hints, nodeset nodes, uint64_t now_ms);
/* The node begins to list all its connections.  Forgets those that its last lists have left out. */
void hints_list_begins(struct hints *hints, uint32_t node, uint64_t now_ms);
/* Tells up to `limit` connections of this node.  *position: 0 at first.  False: the list is complete. */
bool hints_tell_list(struct hints *hints, size_t *position, bool with_orphans, size_t limit);
/* Does the last list of this node have a connection that was open at since_ms?  Not of a scalable service. */
bool hints_have_lasted(struct hints *hints, uint64_t since_ms);

/* network_of() or is_scalable() may have new answers. */
void hints_look_again(struct hints *hints);
/* Wakes up to `limit` clients whose turn it is. */
void hints_wake(struct hints *hints, uint64_t now_ms, size_t limit);
uint64_t hints_wake_due_ms(const struct hints *hints); /* for the next call of hints_wake() */
