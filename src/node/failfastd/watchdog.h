/* The hardware watchdog: resets the machine when failfastd stops feeding it. */
#pragma once
#include <stdint.h>

#define WATCHDOG_DEFAULT_S 5    /* fits between the end of the lease and the default heartbeat_timeout of 10 s (feeding.h) */

struct err;

/* Times are nanoseconds of CLOCK_MONOTONIC_RAW. */
struct watchdog {
	int      fd;            /* -1: none, and all calls do nothing */
	unsigned timeout_s;     /* it fires after this time at the latest; 0: none */
	bool     twice;         /* the driver has half of that time-out, because the device may count it twice */
	uint64_t fed_ns;
	bool     about_to_fire; /* because of the deadline, as of the last watchdog_feed(): panic now, so that the reason is logged */
};

/* device "none": no watchdog.  NULL: /dev/watchdog, if this is a whole machine and has one; a failure is then only a warning.
 * timeout_s: when it should fire. */
int  watchdog_open(struct watchdog *dog, const char *device, int timeout_s, struct err *err);
/* Feeds the watchdog if that is due and allowed (feeding.h).  Returns when to call it again, at the latest; 0: when the deadline has moved. */
uint64_t watchdog_feed(struct watchdog *dog, uint64_t lease_end_ns, uint64_t deadline_ns);
/* How long before the deadline about_to_fire is set; 0: there is no watchdog. */
uint32_t watchdog_lead_ms(const struct watchdog *dog);
/* Only for an orderly exit: the magic close, which disarms the watchdog (unless the driver was built with nowayout). */
void watchdog_disarm(struct watchdog *dog);
