/* One timer counts the processor time of the thread, so it is silent while the thread waits.  When it finds
 * that the thread has not waited, it starts a second timer, which makes the breaks until the next wait. */
#include "base/breaks.h"

#include <errno.h>
#include <signal.h>
#include <sys/resource.h>
#include <unistd.h>

#include "base/clock.h"

enum { LOOK_NS = 3000000, PERIOD_NS = 10000000, BREAK_NS = 2500000, SECOND_NS = 1000000000 };
enum { WORK_MAX_NS = 200000000 };
enum timer { LOOK, BREAK, TIMERS };

static _Thread_local struct {
	timer_t timer[TIMERS];
	int timers; /* that exist */
	long waits; /* at the end of the last signal */
	bool busy;  /* the timer BREAK runs */
	uint64_t work_until_ns;
} self;

static long count_waits(void)
{
	struct rusage usage = { 0 };

	(void)getrusage(RUSAGE_THREAD, &usage);
	return usage.ru_nvcsw;
}

/* Breaks begin at multiples of the period, so nodes that share processors take them together. */
static void set_busy(bool busy)
{
	uint64_t first_ns = busy ? (clock_ns(CLOCK_MONOTONIC) / PERIOD_NS + 1) * PERIOD_NS : 0;
	const struct itimerspec breaks = {
		.it_value = { .tv_sec = (time_t)(first_ns / SECOND_NS),
			      .tv_nsec = (long)(first_ns % SECOND_NS) },
		.it_interval.tv_nsec = PERIOD_NS,
	};

	self.busy = busy;
	(void)timer_settime(self.timer[BREAK], TIMER_ABSTIME, &breaks, NULL);
}

/* On a slow machine a break may last longer than PERIOD_NS, and breaks would then leave no time for work.
 * So after a break the thread works for twice the length of that break, up to WORK_MAX_NS. */
static void take_break(void)
{
	uint64_t began_ns = clock_ns(CLOCK_MONOTONIC), ended_ns, work_ns;

	if (began_ns < self.work_until_ns)
		return;
	(void)nanosleep(&(struct timespec){ .tv_nsec = BREAK_NS }, NULL);
	ended_ns = clock_ns(CLOCK_MONOTONIC);
	work_ns = 2 * (ended_ns - began_ns);
	self.work_until_ns = ended_ns + (work_ns < WORK_MAX_NS ? work_ns : WORK_MAX_NS);
}

static void on_signal(int signal, siginfo_t *info, void *context)
{
	int saved = errno;
	bool busy = count_waits() == self.waits;

	if (self.timers < TIMERS)
		return;
	if (busy != self.busy)
		set_busy(busy);
	else if (busy && info->si_value.sival_int == BREAK)
		take_break();
	self.waits = count_waits();
	errno = saved;
}

void breaks_begin(void)
{
	static const clockid_t clocks[TIMERS] = { CLOCK_THREAD_CPUTIME_ID, CLOCK_MONOTONIC };
	const struct sigaction action = { .sa_sigaction = on_signal, .sa_flags = SA_RESTART | SA_SIGINFO };
	const struct itimerspec looks = { .it_value.tv_nsec = LOOK_NS, .it_interval.tv_nsec = LOOK_NS };
	struct sigevent event = { .sigev_notify = SIGEV_THREAD_ID, .sigev_signo = SIGURG };

	event._sigev_un._tid = gettid();
	(void)sigaction(SIGURG, &action, NULL);
	for (self.busy = false; self.timers < TIMERS; self.timers++) {
		event.sigev_value.sival_int = self.timers;
		if (timer_create(clocks[self.timers], &event, &self.timer[self.timers]) < 0)
			return;
	}
	(void)timer_settime(self.timer[LOOK], 0, &looks, NULL);
}

void breaks_end(void)
{
	while (self.timers)
		(void)timer_delete(self.timer[--self.timers]);
}
