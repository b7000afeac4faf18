/* The applier gives each event that it creates or alters the status SLAVESIDE_DISABLED.  This module reads
 * from the statements which status the event had on the primary.  Pure. */
#pragma once
#include "base/json.h"

/* statuses: {DATABASE: {EVENT: STATUS}}; the names of events are in lower case. */
void event_status_set(json_t *statuses, const char *database, const char *event, const char *status);
const char *event_status_get(const json_t *statuses, const char *database,
			     const char *event); /* NULL: unknown */
/* database: the current one of the statement, which may be of any kind. */
void event_status_follow(json_t *statuses, const char *database, const char *statement);
