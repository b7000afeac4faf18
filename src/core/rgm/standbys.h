/* A hot standby: a group with Hot_standby runs on several nodes, and only one instance has clients.  They
 * come through its *front*, a group with an address and a strong positive affinity to it.  The front goes
 * where the instance is well.  Private to src/core/rgm. */
#pragma once
#include "core/rgm/model.h"

/* From worst to best. */
enum instance_grade { INSTANCE_DOWN, INSTANCE_FAULTED, INSTANCE_STARTS, INSTANCE_DEGRADED, INSTANCE_WELL };

/* The group with Hot_standby whose front this is; NULL: it is no front. */
const struct rgm_rg *front_target(const struct rgm_rg *rg);
/* Of the instance that the front would have on that node.  INSTANCE_WELL for a group that is no front. */
enum instance_grade front_grade(const struct rgm_rg *rg, uint32_t id);
int front_compare(const struct rgm_rg *rg, uint32_t a, uint32_t b); /* positive: node a is better */
int64_t front_rank_changes_ms(const struct rgm_rg *rg); /* when time alone may change that; 0: never */
/* The node to which the front should move from `here`; 0: it stays. */
uint32_t front_refuge(const struct rgm_rg *rg, uint32_t here);

/* The next two return nothing for a group without Hot_standby.  Caller frees the list. */
struct rs_list {
	const struct rgm_rs **v;
	size_t n;
};
struct rs_list standbys_addresses(const struct rgm_rg *rg); /* of its fronts */
nodeset standbys_client_nodes(const struct rgm_rg *rg);	    /* where these are, or start */
bool stands_by(const struct rgm_rg *rg, uint32_t id);	    /* the instance there has no clients */
/* The group that `follower` must be beside, by a strong positive affinity to `target`.  A job wants the
 * instance that has the clients, so for a hot standby that is the front. */
const struct rgm_rg *standbys_leader(const struct rgm_rg *follower, const struct rgm_rg *target);

/* Those of rg->all.restart whose turn it is.  The instance with the clients comes last. */
nodeset standbys_restarting(const struct rgm_rg *rg);

/* Call it before the values of an instance are stored.  Holds new clients back while its monitor says so. */
void standbys_follow_hold(const struct rgm_rs *rs, uint32_t from, const json_t *values,
			  struct core_update *u);

#define RESET_CLIENTS "Reset_clients=TRUE" /* after -x: Stop of the address ends its connections */
/* True: the address leaves a server that keeps running, and that would keep their sockets. */
bool front_resets_clients(const struct rgm_rs *rs);
