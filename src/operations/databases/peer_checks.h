/* Whether a database may change its direction, by the report of the tool "peer".  Pure.  The command asks
 * first, and the operation again just before its commit. */
#pragma once
#include "base/err.h"
#include "base/shapes/commands.h"

#define HANDOVER_LAG (INT64_C(64) << 20) /* clients would wait while the follower fetches more */

/* The primary of this database, or else its standby leader; NULL: the peer has none. */
const struct peer_server *peer_find_server(const struct peer_report *report, bool primary);
char *peer_explain_hosts(const struct peer_report *report); /* what each host has said; caller frees */
char *peer_bytes_text(int64_t bytes);			    /* caller frees */

/* The server to follow, or to hand over to; NULL: err says why there is none. */
const struct peer_server *peer_to_follow(const struct peer_report *report, struct err *err);
const struct peer_server *peer_to_hand_over(const struct peer_report *report, struct err *err);
