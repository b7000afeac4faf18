/* A load balancer finds a service only on a node whose health checks are answered.  The resource that answers
 * them, the responder, is in a group of its own.  Private to src/core/rgm. */
#pragma once
#include "core/rgm/model.h"

bool rg_is_responder(const struct rgm_rg *rg);
/* Is it a responder whose service is on this node? */
bool responder_is_needed(const struct rgm_rg *rg, uint32_t node);
/* Does a responder of this group report a fault on the node? */
bool responder_has_failed(const struct rgm_rg *service, uint32_t node);
/* Call it when the group has changed. */
void responders_reconsider(const struct rgm_rg *service);
bool rg_has_responder(const struct rgm_rg *service); /* in another group */
/* Its service, if that must drain on the node first: a load balancer may cut the sessions of a silent node.
 * NULL also if groups are linked to the responder, because the service might wait for it. */
const struct rgm_rg *responder_awaits(const struct rgm_rg *rg, uint32_t node);
