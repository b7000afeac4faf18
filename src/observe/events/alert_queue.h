/* The events that one alert program of this node may still have to deliver.  Pure; times are monotonic.
 *
 * Every member queues every event.  The president (rank 0) delivers at once, and sends a receipt through the log, which removes the event from the
 * other queues.  The member of rank N delivers an event itself when it has waited N times ALERT_PATIENCE_MS for the receipt.  So an event is
 * delivered once, and another node steps in if the president dies, lacks the program, or cannot reach the receiver.  If a node dies between
 * delivery and receipt, that event is delivered twice.
 *
 * The nodes number their events differently, so a receipt names an event by a hash of its content. */
#pragma once
#include "base/shapes/cluster.h"

#define ALERT_LIMIT_MS    10000         /* a program that runs longer is killed */
#define ALERT_PATIENCE_MS (ALERT_LIMIT_MS + 5000)
#define ALERT_RETRY_MS    60000         /* after a failure */
#define ALERT_TRIES       3             /* on each node; then the event counts as missed */
#define ALERT_QUEUE_MAX   10000         /* above that the oldest event counts as missed, one of severity "info" if there is any */

uint64_t alert_key(const struct event *event);
/* The rank of this node, from the reply of Status. */
unsigned alert_rank(const struct status_reply *status);

struct alert_queue;
struct alert_queue *alert_queue_new(void);
struct alert_queue *alert_queue_free(struct alert_queue *queue);

void alert_queue_add(struct alert_queue *queue, const struct event *event /* its JSON is kept */, uint64_t now_ms);
void alert_queue_receipt(struct alert_queue *queue, uint64_t key, uint64_t now_ms);     /* from another node */
void alert_queue_missed(struct alert_queue *queue);     /* this node has not seen some events */

/* The event to deliver now; borrowed until alert_queue_done().  Missed events give one event of the kind "missed", without "n" and "at".
 * NULL: one is being delivered, or none is due before *ret_due_ms (0: never). */
const struct event *alert_queue_next(struct alert_queue *queue, unsigned rank, uint64_t now_ms, uint64_t *ret_due_ms);
void alert_queue_done(struct alert_queue *queue, bool delivered, uint64_t now_ms);
