/* Finds the changes in the state of an engine, and writes them to a feed (events/feed.h).  Pure.
 *
 * tracker_look() runs after each event of the engine, so it only copies what has changed.  tracker_work() does the rest in small steps: it compares,
 * writes sentences and asks for explanations. */
#pragma once
#include "node/clusterd/engine/engine.h"
#include "observe/events/feed.h"

#define TRACKER_BACKLOG_MAX 5000        /* copies that wait; above that, tracker_look() does their work itself */

struct tracker;
/* engine and feed are borrowed.  head: returns a new reply of Status without "groups". */
struct tracker *tracker_new(const struct engine *engine, struct feed *feed, json_t *(*head)(void *ctx), void *ctx);
struct tracker *tracker_free(struct tracker *tracker);

/* journal: of the update of that event; may be NULL.  It reads the head only when nodes come or go. */
void tracker_look(struct tracker *tracker, struct engine_time now, const json_t *journal);
/* As of the last look.  It changes with the status of one of these groups, with the state of a node, and with each commit. */
uint64_t tracker_fingerprint(const struct tracker *tracker, const struct strlist *groups);
/* Reads the head, for changes of links, disks, votes and measurements.  The cost grows with the number of nodes and disks. */
void tracker_look_at_head(struct tracker *tracker, struct engine_time now);
/* Queues all groups for a new explanation, because that also depends on other groups and on time.  Returns their number. */
size_t tracker_explain_all(struct tracker *tracker);
/* Handles one group, one head or one other entry.  False: there was nothing to do. */
bool tracker_work(struct tracker *tracker);
/* While nobody reads the feed, it needs each event, but only the last state of a group that keeps changing.  Those states are work again
 * after a call with false. */
void tracker_defer_states(struct tracker *tracker, bool defers);
bool tracker_owes_states(const struct tracker *tracker);
