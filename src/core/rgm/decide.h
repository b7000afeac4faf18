/* The next action of a group.  Private to the resource group manager and src/core/ops. */
#pragma once
#include "core/rgm/model.h"

struct rg_action { enum { ACTION_NONE, ACTION_WAIT, ACTION_ONLINE, ACTION_OFFLINE, ACTION_FAILBACK, ACTION_REST, ACTION_PREEMPT, ACTION_ASK,
			  ACTION_CHOOSE } what;
		   uint32_t node; nodeset nodes; char why[800];
		   int64_t wake_ms;                                /* the action may be another one then; 0: time changes nothing */
		   enum reason_kind kind; struct reason fields;    /* REASON_NONE: the group keeps its reason */
		   enum reason_kind offline; char cause[301], hindrances[800]; };  /* the parts of `why`, for the reason */
void rg_next_action(const struct rgm *rgm, const struct rgm_rg *rg, struct rg_action *ret);
int64_t next_hold_end(const struct rgm *rgm, int64_t after_ms);         /* end of the next hold; 0: there is none; apply.c */
/* REASON_NONE: the group keeps its reason.  The caller calls decision_done(), or op_decide(). */
struct rgm_decision decision(const struct rgm_rg *rg, enum decision_kind what, enum reason_kind kind, const struct reason *fields);
void decision_done(struct rgm_decision *d);
