/* Turns the spans of a service into interruptions, days and a percentage. */
#pragma once
#include "base/shapes/cluster.h"
#include "base/shapes/journal.h"

/* An array of RecordedInterruption, oldest first; caller decrefs.  until_ms: of the reply. */
json_t *availability_interruptions(const struct service_availability *service, int64_t until_ms);
/* An AvailabilityFigures, with the days of the local time zone; caller decrefs. */
json_t *availability_figures(const struct service_availability *service, int64_t until_ms);
