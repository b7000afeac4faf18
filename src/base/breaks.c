#include "base/breaks.h"

#include <errno.h>
#include <signal.h>
#include <stdbool.h>
#include <unistd.h>

#include "base/clock.h"

enum { PERIOD_NS = 10000000, BREAK_NS = 2500000, SECOND_NS = 1000000000 };

static timer_t timer;
static bool enabled;

static void on_break(int signal)
{
	int saved = errno;

	(void)nanosleep(&(struct timespec){ .tv_nsec = BREAK_NS }, NULL);
	errno = saved;
}

void breaks_enable(void)
{
	struct sigevent event = { .sigev_notify = SIGEV_THREAD_ID, .sigev_signo = SIGURG };

	event._sigev_un._tid = gettid();
	(void)sigaction(SIGURG, &(struct sigaction){ .sa_handler = on_break, .sa_flags = SA_RESTART }, NULL);
	enabled = timer_create(CLOCK_MONOTONIC, &event, &timer) == 0;
}

/* Breaks begin at multiples of the period, so nodes that share processors take them together. */
void breaks_begin(void)
{
	uint64_t first_ns = (clock_ns(CLOCK_MONOTONIC) / PERIOD_NS + 2) * PERIOD_NS;
	const struct itimerspec breaks = {
		.it_value = { .tv_sec = (time_t)(first_ns / SECOND_NS),
			      .tv_nsec = (long)(first_ns % SECOND_NS) },
		.it_interval.tv_nsec = PERIOD_NS,
	};

	if (enabled)
		(void)timer_settime(timer, TIMER_ABSTIME, &breaks, NULL);
}

void breaks_end(void)
{
	if (enabled)
		(void)timer_settime(timer, 0, &(struct itimerspec){ 0 }, NULL);
}
