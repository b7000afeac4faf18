/* Passes Varlink calls on to another server, and its replies back. */
#pragma once
#include "base/varlink.h"

#define RELAY_REFUSED "org.parhelion.Container.Refused"

struct relay;

struct relays {
	size_t calls_max;               /* open calls; more are refused */
	size_t reply_max_bytes;         /* a longer reply becomes an error */
	bool   finishes;                /* a call goes on when its caller has gone */
	/* The other server has closed a connection without a reply.  The call stays open until relays_fail().  NULL: the caller gets the error. */
	void (*broken)(void);
	struct relay *first;
	size_t calls;
};

/* Takes `server`; NULL: the call stays open until relays_fail().  `succeeded` (may be NULL) runs before a reply without an error is passed on. */
void relay_start(struct relays *relays, struct vl_call *call, struct vl_client *server, const char *method, json_t *params, void (*succeeded)(void));
/* Ends all open calls with this reason. */
void relays_fail(struct relays *relays, const char *why);
