/* Load limits, and which groups make room for others.  Private to the resource group manager and src/core/ops. */
#pragma once
#include "core/rgm/model.h"

#define ROOM_VICTIMS 32
struct room {                           /* the groups that must leave to make room on a node */
	uint32_t node;
	struct rgm_rg *victims[ROOM_VICTIMS];
	size_t count;
	unsigned cost;                  /* number of victims with Preemption_mode Has_cost */
};
void loads_read(struct rgm_rg *rg);
void loads_done(struct rgm_rg *rg);
void limits_read(struct rgm *rgm, const json_t *infrastructure);
void limits_done(struct rgm *rgm);
/* Would a hard limit of the node be exceeded if the group came?  settled: without the groups that are about to leave. */
bool load_exceeds(const struct rgm *rgm, const struct rgm_rg *rg, uint32_t id, bool settled, char *why);
/* An NFS server there cannot share the node with that of the group, and would not come along to another node. */
bool load_has_rival(const struct rgm_rg *rg, uint32_t id);
unsigned load_soft_exceeded(const struct rgm *rgm, const struct rgm_rg *rg, uint32_t id);       /* number of exceeded soft limits */
bool load_make_room(const struct rgm *rgm, const struct rgm_rg *rg, uint32_t id, struct room *ret);
bool load_make_best_room(const struct rgm *rgm, const struct rgm_rg *rg, struct room *ret);
bool rg_only_lacks_room(const struct rgm *rgm, const struct rgm_rg *rg, uint32_t id);   /* placement.c: only load limits exclude the node */
