/* May services be waiting for a cluster file system or global device that fails over?  Pure.
 *
 * They may while it has no server.  Afterwards they get as long again to catch up, within a limit.  Failovers
 * in quick succession count as one, so that a server that keeps failing does not excuse a hung service for
 * ever.  Times are in ms of one clock, and are never 0. */
#pragma once
#include <stdint.h>

#define STORAGE_WAIT_MAX_MS	600000 /* from the begin of a failover */
#define STORAGE_CATCH_UP_MAX_MS 30000
#define STORAGE_QUIET_MS	60000 /* a failover that begins sooner after the last one continues it */

struct storage_wait {
	uint64_t first_ms;	     /* the begin of the first failover of a succession; 0: there was none */
	uint64_t began_ms, ended_ms; /* of the last one; it goes on while ended_ms is 0 */
};

/* Call it after each event that may begin or end a failover. */
void storage_wait_note(struct storage_wait *w, bool fails_over, uint64_t now_ms);
bool storage_wait_goes_on(const struct storage_wait *w, uint64_t now_ms);
/* Is the node of a server probably about to be declared lost?  heard_ms: its last beat; 0: none. */
bool storage_server_is_silent(uint64_t heard_ms, uint32_t beat_ms, uint64_t now_ms);
