/* Votes, quorum devices and disks for listings, as JSON (docs/api/org.parhelion.Cluster.varlink).  Private to src/node/clusterd. */
#pragma once
#include <jansson.h>

#include "core/ccr/ccr.h"
#include "core/cmm/cmm.h"
#include "core/dev/fencing.h"
#include "core/dev/inventory.h"
#include "core/rgm/rgm.h"

void status_add_votes(json_t *node, const struct cmm *cmm, const json_t *infrastructure, uint32_t id);
void status_add_release(json_t *node, const struct cmm *cmm, uint32_t id);
json_t *status_quorum(const struct cmm *cmm, const json_t *infrastructure, const struct rgm *rgm);
/* The start state of a simulation: the state of the groups and their tables, and the node names of the infrastructure table.
 * The result shares the tables with the repository, so they must not be changed. */
json_t *status_snapshot(const struct cmm *cmm, const struct ccr *ccr, const struct rgm *rgm, uint32_t self,
			int64_t wall_ms);
json_t *status_split(const struct cmm *cmm, struct cmm_stakes stakes, nodeset side, nodeset others, const struct strlist *lost);
json_t *status_disks(const struct cmm *cmm, const struct ccr *ccr, const struct fencing *fencing, const struct inventory *inventory,
		     const struct rgm *rgm, uint32_t self);
/* The differences between the disks that the nodes report and the table of disks, as {"notes":[sentence,...]}. */
json_t *status_disk_notes(const struct ccr *ccr, const struct inventory *inventory, nodeset nodes);
