/* Is preloaded into corosync, so that it sleeps until its timers are due.
 *
 * libqb rounds the time until the next timer down to milliseconds, and adds one tick of the clock.  With the
 * nanosecond clock of Linux that adds nothing, so corosync polls in a loop for the last millisecond, with
 * real-time priority.  Here a tick is a millisecond.  Timers are late by that much at most. */
#include <qb/qbutil.h>

uint64_t qb_util_nano_monotonic_hz(void)
{
	return 1000;
}
