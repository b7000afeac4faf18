/* Adds up the record of a service, for the method Availability.  Pure. */
#pragma once
#include "observe/availability/transitions.h"

struct totals_query {
	int64_t since_ms, until_ms;
	int64_t known_ms; /* the state after this time is unknown */
	bool wants_spans, hides_details;
};

/* A ServiceAvailability; caller decrefs. */
json_t *totals_of(const struct service_record *record, const struct totals_query *query);
