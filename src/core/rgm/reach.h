/* Do clients reach an instance of a scalable service?  The nodes of the service form a ring, and each probes
 * the instance of the next one.  So each instance has one prober, which alone sets and clears its fault.
 * The fault is only shown: a firewall may refuse the nodes and accept the clients.
 *
 * The same ring probes failover services.  Their firewalls often refuse the nodes, so only a
 * service that was reached before gets a fault, and its status is then UNKNOWN. */
#pragma once
#include "core/rgm/model.h"

#define RS_MASK_SERVING (IN(RS_ONLINE) | IN(RS_ONLINE_NOT_MONITORED) | IN(RS_MONITOR_FAILED))

/* The next node in the ring: this one if it is alone; 0 if it is not in the ring. */
uint32_t reach_probed_node(const struct rgm_rs *rs);
void reach_on_message(struct rgm *rgm, const struct message *message, struct core_update *u);
/* The fault ends with the instance. */
void reach_state_changed(struct rgm_rs *rs, struct rs_node *on);
