/* Is the state that this node shows current?  This is the only place that decides it: replies carry the
 * result as "stale", and all readers use that.  Pure. */
#pragma once
#include "base/reason.h"

#define STALE_RING_MS	3000 /* a ring may be broken for this time; a failover or a join takes less */
#define STALE_HICCUP_MS 1000 /* a request waits until its node has been parked for this time */

struct stale_facts {
	bool ready;		 /* engine_is_ready() */
	const char *waiting_for; /* why it is not ready; NULL: it has left */
	bool parked;
	uint64_t parked_ms;   /* how long the lease is over */
	uint64_t unagreed_ms; /* how long the view has had no epoch in force */
	bool quorate;	      /* the view has enough votes */
	bool ring_fails;      /* corosync tries again and again to form a ring */
};

/* REASON_NONE: the state is current. */
enum reason_kind stale_reason(const struct stale_facts *facts);
/* A struct stale; NULL: the state is current.  Caller decrefs. */
json_t *stale_describe(const struct stale_facts *facts);
/* Why a member must not pass this request on; REASON_NONE: it may.  A request that waits would be carried
 * out later, although the person has chosen it by an old state. */
enum reason_kind stale_refusal(const struct stale_facts *facts, const char *op);
/* The refusal may be over in a moment, so the request should wait. */
bool stale_is_hiccup(const struct stale_facts *facts, const char *op);
