/* The TCP connections of this node that use a logical or shared address: events from the kernel. */
#pragma once
#include "base/err.h"
#include "network/wake/event.h"

struct tracker;
typedef void tracker_fn(const struct hint *hint);

/* addresses: a descriptor of the table of the gate.  The result is never freed. */
int tracker_new(int addresses, tracker_fn *fn, struct tracker **ret, struct err *err);
int tracker_fd(const struct tracker *tracker); /* readable while events wait */
/* Calls fn for each event that waits.  False: there was none. */
bool tracker_read(struct tracker *tracker);
