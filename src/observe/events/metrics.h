/* The state and the events of a mirror (mirror.h) as metrics for Prometheus; docs/events.md lists them.  Pure. */
#pragma once
#include "base/shapes/events.h"

#define METRICS_CONTENT_TYPE "text/plain; version=0.0.4; charset=utf-8"

struct metrics;
struct metrics *metrics_new(void);
struct metrics *metrics_free(struct metrics *metrics);          /* NULL is fine; returns NULL */
/* Call it for each event of the mirror.  Counters and histograms count from metrics_new(). */
void metrics_event(struct metrics *metrics, const struct event *event);
#define METRICS_AVAILABILITY_DAYS 30
/* The reply of Availability for so many days; NULL: there is none. */
void metrics_availability(struct metrics *metrics, const json_t *reply);
/* The caller frees the text. */
char *metrics_text(const struct metrics *metrics, const struct mirror_state *state);
