/* What a failure of the primary would do to a replicated database: one answer for commands and the page.  It
 * promises a takeover only if every check that it rests on is fresh.  Pure. */
#pragma once
#include "base/shapes/events.h"

/* A struct database_forecast; caller decrefs.  told: the reply of Explain for the group of the role. */
json_t *database_forecast(const struct status_reply *status, const struct explain_reply *told,
			  const struct resource_status *instances, const char *role);
/* {NAME: struct database_forecast}; caller decrefs.  explain: {GROUP: reply of Explain}. */
json_t *database_forecasts(const struct status_reply *status, const json_t *explain);

char *database_bytes_text(const char *number); /* "-" for ""; caller frees */
