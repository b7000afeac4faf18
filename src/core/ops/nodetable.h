/* Adds nodes to the infrastructure table, and checks whether one can be removed.  Pure. */
#pragma once
#include <jansson.h>

#include "base/err.h"
#include "core/cmm/cmm.h"

struct node_wanted {
	const char   *name;
	uint32_t      id;               /* 0: use the lowest free id */
	const json_t *links;            /* addresses, or {"adapter","address"}; as many as the other nodes have */
	const char   *added_by;         /* id of the request, so that a new president recognises it as done */
};

/* -EINVAL; -EEXIST: a node has this name already. */
int nodetable_check_name(const json_t *table, const char *name, struct err *err);
/* Adds a node without a vote, and returns its id.  -EINVAL: an argument is invalid; -EEXIST: the name, the id or an address is used
 * already; -ENOSPC: there are 64 nodes.  After a failure the caller must discard the table. */
int nodetable_add(json_t *table, const struct node_wanted *wanted, struct err *err);
/* Sets the adapter of a node on a link, which counts from 0.  -EINVAL, -EEXIST: as above. */
int nodetable_put_link(json_t *table, uint32_t node, size_t link, const char *adapter, const char *address, struct err *err);
/* links: as for a new node, one for each link that the node has.  After a failure the caller must discard the table. */
int nodetable_set_addresses(json_t *table, uint32_t node, const json_t *links, struct err *err);
/* -EBUSY: another table (rgm_*) or a quorum device needs the node; err says which.  data: the content of `table`. */
int nodetable_needed(const char *table, const json_t *data, const char *name, uint32_t id, struct err *err);
/* The same, but only for the instances of a replicated database. */
int nodetable_has_database(const char *table, const json_t *data, const char *name, uint32_t id, struct err *err);
/* full_name: "node1:web", which is not in the table yet.  It gets the highest free id.  -ENOENT: no such node; -EINVAL; -ENOSPC. */
int nodetable_add_container(json_t *table, const char *full_name, struct err *err);
