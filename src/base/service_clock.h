/* The clock of the services: CLOCK_MONOTONIC without the time in which this node was parked.  Time limits
 * of methods and probes use it, so that parking does not make them fail.
 *
 * failfastd publishes in a mapped file when the clock stops.  So it stops at the end of the lease even if no
 * process runs then.  Without that file it is CLOCK_MONOTONIC. */
#pragma once
#include <poll.h>
#include <stdatomic.h>
#include <stdint.h>

#define SERVICE_CLOCK_FILE "/run/cluster/service-clock"

/* The time is MIN(CLOCK_MONOTONIC - parked_ns, stops_ns).  The writer changes parked_ns first. */
struct service_clock {
	_Atomic uint64_t parked_ns; /* the sum of all stops that have ended */
	_Atomic uint64_t stops_ns;  /* 0: never */
};

int64_t service_clock_ms(void);
/* All parked time until now.  If it has changed, the node was parked meanwhile. */
uint64_t service_clock_parked_ns(void);
/* poll(2) until this time of the clock; 0: it has come. */
int service_clock_poll(struct pollfd *fds, nfds_t n, int64_t end_ms);

/* For the process that keeps the clock: maps the file, and makes it if need be.  NULL: see errno. */
struct service_clock *service_clock_own(void);
/* The clock runs until stop_ns; 0: for ever.  Both times are of CLOCK_MONOTONIC.  A time in
 * the past stops it now.  Pure. */
void service_clock_run_until(struct service_clock *clock, uint64_t now_ns, uint64_t stop_ns);
uint64_t service_clock_read(const struct service_clock *clock, uint64_t now_ns);
