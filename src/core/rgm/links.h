/* Affinities and dependencies between groups.  Private to the resource group manager and src/core/ops. */
#pragma once
#include "core/rgm/model.h"

void links_read(struct rgm_rg *rg);                     /* after its resources */
bool rg_is_device_group(const struct rgm_rg *rg);
/* A group that uses this device group and has failed to stop.  It may still have the disks mounted, so they stay.  NULL: there is none. */
const struct rgm_rg *rg_stuck_user(const struct rgm_rg *disks);
void links_done(struct rgm_rg *rg);
bool rg_has_link(const struct rgm_rg *rg, const struct rgm_rg *target, unsigned kinds); /* bit mask of 1 << enum link_kind */
#define LINK_POSITIVES (IN(LINK_WEAK_POSITIVE) | IN(LINK_POSITIVE) | IN(LINK_DELEGATED))
#define LINK_STRONG    (IN(LINK_POSITIVE) | IN(LINK_DELEGATED) | IN(LINK_NEGATIVE))
bool rg_moves_with(const struct rgm_rg *rg, const struct rgm_rg *other);        /* ++ and +++ lead from both to one group */
/* `other` is a device group of rg, or must run beside one.  It may be NULL. */
bool rg_comes_with_disks(const struct rgm_rg *rg, const struct rgm_rg *other);
bool rg_start_held(const struct rgm_rg *rg);            /* must its start on this node wait for other groups? */
bool rg_stop_held(const struct rgm_rg *rg);
/* A group on node `id` has an affinity for `target`.  Returns the node where `target` must be: normally `id`.  If `id` is a container that is not in
 * the Nodelist of `target`, it is the machine of that container.  So a group in a container can follow a device group. */
uint32_t link_node(const struct rgm_rg *target, uint32_t id);
/* The other way: all nodes for which link_node() is `id`. */
nodeset link_sources(const struct rgm_rg *target, uint32_t id);
