/* The parts of the roll.  Pure. */
#pragma once
#include "operations/cluster/roll.h"
#include "operations/runner.h"

/* ---- roll.c ---- */

/* May the group be down during the turn of this node? */
bool roll_stops(const struct runner *r, const struct group_status *group, const char *node);
bool roll_is_pending(const struct runner *r, const char *node);

/* ---- roll_waits.c; each fails if a fault lasts ---- */

#define ROLL_ABSENCE_MS 1800000 /* a roll waits so long for a node that is down */

step_fn roll_take_baseline; /* notes in the facts what is wrong already; the other waits excuse that */
step_fn roll_await_whole;   /* all nodes are members, all groups serve, and all replicas have caught up */
step_fn roll_await_node;    /* the node of the facts is a member */
step_fn roll_await_empty;   /* the services are whole, and the node of the facts has no group */
step_fn roll_await_work;    /* the jobs and backups that run on it have ended */
step_fn roll_await_proof;   /* the groups that would have no unchanged node without it have been well for a
			       while */
step_fn roll_await_fit;	    /* cluster check finds nothing new on the node of the facts */
