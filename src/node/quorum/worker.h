/* The devices of quorumd: each has a thread, which carries out one request at a time. */
#pragma once
#include "node/quorum/request.h"

#define WORKERS_MAX 256                 /* threads; there is one for each device name, also after the device is removed */
#define QUEUE_MAX   64                  /* requests that wait for one device */

/* Called from any thread, one call at a time. */
typedef void (*worker_answer_fn)(int64_t id, const struct quorum_answer *answer, double ms);

struct workers;
struct workers *workers_new(worker_answer_fn answer);
/* Replaces the list of devices.  Unchanged devices are not interrupted; a changed or removed device first finishes its operation.  A device that
 * cannot be used is configured, too, and answers each request with the reason.  Then the result is negative, and err has the first reason. */
int  workers_configure(struct workers *workers, const struct quorum_message *message, struct err *err);
/* -ENOENT, -EBUSY (QUEUE_MAX), -EINVAL: err says why, and answer is not called. */
int  workers_request(struct workers *workers, const struct quorum_message *message, struct err *err);
/* For requests without a device: calls answer, one call at a time. */
void workers_answer(struct workers *workers, int64_t id, const struct quorum_answer *answer, double ms);
