/* How soon a group can be taken over from a lost node, and what protects its data meanwhile.  Pure. */
#pragma once
#include "base/json.h"

/* group: of the status.  Returns {"after_ms", "when", "protection", "cure"}; the caller decrefs.
 * after_ms: the longest wait; 0: there is no limit.  cure: what would improve either; "": nothing. */
json_t *takeover_of(const json_t *status, const json_t *group);
/* "after 0.34 s; it has no shared data"; caller frees. */
char *takeover_text(const json_t *takeover);
/* Advice for a cluster whose nodes do not park; NULL: they do.  Caller frees. */
char *takeover_parking_advice(const json_t *status);
/* A sentence if the node that gave the status should park, but cannot; else NULL.  Caller frees. */
char *takeover_why_unparkable(const json_t *status);
