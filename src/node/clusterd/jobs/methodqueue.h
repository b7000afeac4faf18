/* Decides which methods run at the same time on this node, and which have to wait.  Pure.
 *
 * The queue itself needs no limit, because each resource has at most one method at a time.  A method is a MethodRun, as JSON. */
#pragma once
#include <jansson.h>
#include <stdint.h>

#define METHODS_MAX        128          /* methods that run at the same time; further ones wait */
#define METHODS_STARTS_MAX  96          /* of these, methods that start something.  The rest is room for methods that stop or check
					 * something: they never wait for a start that hangs */

struct method_queue { json_t *starts, *monitors, *others; size_t running, starts_running, services_starting; };

void method_queue_init(struct method_queue *queue);
void method_queue_done(struct method_queue *queue);
void method_queue_add(struct method_queue *queue, const json_t *method);
/* The next method to run; it counts as running until method_queue_ended().  The caller decrefs.  NULL: no method waits, or the limit is reached.
 *
 * The oldest comes first.  Methods that start something come after all others.  Monitor_start runs only while no Prenet_start or Start
 * runs: clients wait for the service, so its start gets the CPU first. */
json_t *method_queue_next(struct method_queue *queue);
/* Does a Monitor_start method wait for a service that is being started? */
bool method_queue_holds_monitors(const struct method_queue *queue);
/* Lets the waiting Monitor_start methods run; for a service that takes long to start. */
void method_queue_release_monitors(struct method_queue *queue);
/* Takes a method out of the queue, even above the limit, because the caller will only cancel it.  NULL: the method is not in the queue. */
json_t *method_queue_take(struct method_queue *queue, int64_t run);
void method_queue_ended(struct method_queue *queue, const json_t *method);
