/* Turns what a member sees of the services into transitions.  Pure.  Times are ms since 1970.
 *
 * Every member observes, so that a new president knows since when a service is in its state.  Only the
 * president writes. */
#pragma once
#include "core/rgm/service_view.h"
#include "observe/availability/transitions.h"

/* What the functions below work with. */
struct sighting {
	const struct rgm *rgm;
	int64_t now_ms;
	struct transitions *record;
	struct buf *written; /* gets the lines that this node writes; NULL: it must not write */
};

struct observer;
struct observer *observer_new(void);
struct observer *observer_free(struct observer *observer);

/* After each event of the engine.  It looks only at the groups that have changed. */
void observer_look(struct observer *observer, const struct sighting *o);
/* Looks at all, and writes each state that the record lacks. */
void observer_review(struct observer *observer, const struct sighting *o);
/* For each machine of the last epoch, when the ring changes.  Call it before observer_look(). */
void observer_node_last_beat(struct observer *observer, uint32_t node, int64_t last_beat_ms);
/* Call it after observer_look() while an epoch is in force: a node that was silent is lost now, or back. */
void observer_members_agree(struct observer *observer);
/* A member has reported that the machine was silent for so long, and has gone on. */
void observer_node_paused(struct observer *observer, const struct sighting *o, uint32_t node, int64_t ms);
/* This node was awake, but unheard, until its lease ended at o->now_ms.  Any member may write that. */
void observer_self_parked(struct observer *observer, const struct sighting *o);
/* Call it a few times a second while this node has a lease.  Writes the time for which it was parked, if no
 * other node has missed it: then the cluster had no quorum. */
void observer_self_goes_on(struct observer *observer, const struct sighting *o);
