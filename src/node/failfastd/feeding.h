/* When does failfastd feed the watchdog?  Pure.  All times are nanoseconds of one clock.
 *
 * The watchdog must fire before the deadline of the node.  So the last feeding is one time-out before the
 * deadline, or two for a watchdog that may count twice.  It is not much earlier, so that the node survives a
 * long loss of the interconnect. */
#pragma once
#include <stdint.h>

#define FEEDING_MARGIN_NS 500000000ull /* a watchdog may fire so much too late */
#define FEEDING_EARLY_NS  200000000ull /* the timer of the last feeding may be so late */

struct feeding {
	uint64_t timeout_ns;   /* the watchdog does not fire earlier */
	uint64_t fed_ns;       /* the last feeding */
	uint64_t lease_end_ns; /* 0: there is no lease */
	uint64_t deadline_ns;  /* the node must be dead at this time; 0: never */
	bool twice;	       /* the watchdog may fire as late as after two time-outs */
};

/* False: there is no deadline, or the time-out does not fit between the end of the lease and the deadline.
 * Then the deadline is ignored, because the watchdog must not reset a node that has a lease. */
bool feeding_keeps_deadline(const struct feeding *feeding);
/* The time of the next feeding.  Not later than now_ns: feed now.  0: do not feed until the deadline moves.
 */
uint64_t feeding_due_ns(const struct feeding *feeding, uint64_t now_ns);
/* After the last feeding: the node panics at this time, just before the watchdog fires, so that the reason is
 * logged.  0: the last feeding has not happened. */
uint64_t feeding_panic_ns(const struct feeding *feeding);
/* How long before the deadline that is.  fires_ns: after a feeding, the watchdog fires by then. */
uint64_t feeding_lead_ns(uint64_t fires_ns, bool twice);
