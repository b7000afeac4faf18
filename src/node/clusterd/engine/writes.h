/* What this node has to write to its disk, in order.  Pure.
 *
 * The disk gets one request at a time, so that none passes one that has failed.  After a failure the queue is
 * *broken*: it leaves out the tables, and its epoch records claim no more than the disk has.  A repair writes
 * the tables that are missing.  So a disk always has all commits up to some point, and no later one. */
#pragma once
#include "base/shapes/effects.h"
#include "core/ccr/ccr.h"

struct writes {
	json_t *queue; /* the disk has the first request, if began_ms is set */
	uint64_t began_ms, ended_ms;
	uint64_t took_ms; /* the last epoch record */
	uint64_t intent;  /* the commit whose intent is on the disk */

	json_t *record;	       /* the newest one that was asked for */
	bool record_missing;   /* its write has failed */
	uint64_t synced, keys; /* of the record on the disk */
	bool amnesia;
	bool broken;
	uint64_t missing_from; /* the first commit that may be missing; 0: none */
	json_t *litter;	       /* tables whose intent may be left, as keys */
};

void writes_done(struct writes *w);
void writes_add(struct writes *w, json_t *request /* taken */);
/* The request that the disk is to get now; NULL: none.  Caller decrefs. */
json_t *writes_next(struct writes *w, uint64_t now_ms);
void writes_ended(struct writes *w, bool failed, uint64_t now_ms);
/* Drops the tables that wait in the queue. */
void writes_break(struct writes *w);
/* Queues what is missing, then a mark "caught_up". */
void writes_repair(struct writes *w, struct ccr *ccr);
/* Such a mark: when it is done, the disk has all commits that are open now. */
json_t *writes_mark(const struct ccr *ccr);
