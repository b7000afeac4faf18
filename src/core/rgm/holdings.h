/* What each node holds: a fact in the log, which all members have before the node takes it.  Private to
 * src/core/rgm. */
#pragma once
#include "core/rgm/model.h"

/* ---- holders.c: the replicated facts ---- */

void holdings_forget(struct rgm *rgm, uint32_t node); /* it begins a new life; also its containers */
void holdings_apply(struct rgm *rgm, uint32_t node, const struct rgm_holds *holds);
void holdings_write(const struct rgm *rgm, json_t *snapshot);
void holdings_read(struct rgm *rgm, const json_t *snapshot);
nodeset rgm_lost_machines(const struct rgm *rgm);
/* The lost and parked machines that hold one of its things for another group. */
nodeset rs_other_holders(const struct rgm_rs *rs);

/* ---- holdings.c: the claims of this node ---- */

/* What this node holds for the group may have changed.  NULL: for any group. */
void holdings_touch(struct rgm *rgm, const char *group);
/* May a method of the resource take its things now?  If not, exec_go_on() is called when that may have
 * changed. */
bool holdings_allow(const struct rgm_rs *rs);
/* A MethodWatch; caller decrefs.  NULL: the method needs none. */
json_t *holdings_watch(const struct rgm_rs *rs, enum rt_method method);
/* Appends the mount points that the resource was seen to mount on this node. */
void holdings_add_points(const struct rgm_rs *rs, json_t *list);
const json_t *holdings_footprint(const struct rgm_rs *rs); /* [KernelThing], as of the last look; or NULL */

/* Call it after each event.  settled: see cmm_is_settled(). */
void holdings_work(struct rgm *rgm, bool settled, struct core_update *u);
void holdings_new_epoch(struct rgm *rgm);
void holdings_on_holds(struct rgm *rgm, const struct message *message, struct core_update *u);
void holdings_on_noted(struct rgm *rgm, const struct message *message, struct core_update *u);
void holdings_simulate(struct rgm *rgm); /* each start takes what the last real one took */
void holdings_free(struct rgm *rgm);
