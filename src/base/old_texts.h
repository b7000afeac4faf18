/* Release 0.1.0 has only sentences where later ones have codes and values: in its messages, replies and
 * journals.  This is the only place that reads them.  Their wording is fixed, because that release is.  Pure.
 */
#pragma once
#include "base/reason.h"

/* The reason of a group: `reason` if there is one, else what `why` tells.  NULL: nothing.  Caller decrefs. */
json_t *reason_or_old(const json_t *reason, const char *why);
/* The same as a record; the caller calls shape_free(). */
const struct reason *reason_read_or_old(const json_t *reason, const char *why);
enum reason_kind no_takeover_or_old(const struct node_verdict *verdict);
/* The code of a note of the CMM in a journal. */
const char *old_note_code(const char *text);
/* The values of the last server of a cluster file system, else what `found` tells.  Caller decrefs. */
json_t *server_values_or_old(const struct filesystem_config *filesystem);
/* Does the status message of a DRBD primary say that the other node has stale data? */
bool old_peer_is_stale(const char *message);
/* Does the status message of a failed start say only that it failed?  Release 0.2.0 has no flag for that,
 * either. */
bool old_start_has_no_cause(const char *message);
