/* state x event -> state, the same on every member.  Nothing here depends on which node is president, or on a
 * clock: the messages carry the time and all else that is needed (message.h).  Private to src/core/rgm. */
#pragma once
#include "core/rgm/model.h"

void rgm_apply(struct rgm *rgm, const struct message *message, struct core_update *u);

/* apply_members.c */
void rgm_membership(struct rgm *rgm, const struct cmm_membership *m, struct core_update *u);
void rgm_node_ready(struct rgm *rgm, uint32_t id, struct core_update *u);
void rgm_node_dead(struct rgm *rgm, uint32_t id, const char *how, struct core_update *u);
void on_container(struct rgm *rgm, const struct message *message, struct core_update *u);

/* apply_decision.c */
void on_decision(struct rgm *rgm, const struct message *message, struct core_update *u);
/* As the decisions "auto" and "off" of this user. */
void rg_switch_with_commit(struct rgm_rg *rg, bool online, const char *by);
void switch_without(struct rgm_rg *rg, nodeset nodes); /* drops lost or evacuated nodes from a switch */
void clear_failures(struct rgm_rg *rg);
void end_quiesce_if_online(struct rgm_rg *rg); /* it must not prevent the recovery from a later fault */

/* apply_report.c */
void on_report(struct rgm *rgm, const struct message *message, struct core_update *u);
void on_prepared(struct rgm *rgm, const struct message *message, struct core_update *u);
void on_status(struct rgm *rgm, const struct message *m, struct core_update *u);
