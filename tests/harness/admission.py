"""Which jobs may run at once.

    ordinary        while the processors that they need add up to no more than the host has
    timers          only beside each other, and within half of the processors
    alone           beside nothing
    background      builds and tests that only compute.  They get the time that the others leave
"""
import time

from harness.jobs import ALONE, BACKGROUND, ORDINARY, TIMERS

SHARE = {ORDINARY: 1, TIMERS: 0.5}
UNMEASURED = {ORDINARY: 0.35, TIMERS: 1}        # the processors of a job without a cost
LEAST = 0.25                                    # a job that mostly waits still has bursts
BACKGROUND_JOBS = 2                             # one of them may wait for a download
SAMPLE_S, BUSY_SHARE = 3, 0.8


def processors_of(job, costs):
    cost = costs.get(job.name)
    return max(LEAST, cost.cpu_seconds / cost.seconds) if cost else UNMEASURED[job.kind]


def admits(job, running, costs, processors, has_spare_time):
    """Costs are averages, perhaps of another host.  So more jobs than processors also need has_spare_time."""
    kinds = [other.kind for other in running]
    if ALONE in (job.kind, *kinds):
        return not running
    if job.kind == BACKGROUND:
        return kinds.count(BACKGROUND) < BACKGROUND_JOBS
    others = [other for other in running if other.kind != BACKGROUND]
    if not others:
        return True
    return (others[0].kind == job.kind and (len(others) < processors or has_spare_time) and
            sum(processors_of(each, costs) for each in (job, *others)) <= processors * SHARE[job.kind])


def ticks():
    """(spare, all) of the processors.  The time of niced programs is spare."""
    with open("/proc/stat") as lines:
        user, nice, system, idle, iowait, *others = map(int, lines.readline().split()[1:9])
    return nice + idle + iowait, user + nice + system + idle + iowait + sum(others)


class Load:
    """Whether the processors had time to spare in the last sample."""

    def __init__(self):
        self.has_spare_time, self.began, self.ticks = False, time.monotonic(), ticks()

    def update(self):
        if time.monotonic() - self.began >= SAMPLE_S:
            before, self.began, self.ticks = self.ticks, time.monotonic(), ticks()
            self.has_spare_time = self.ticks[0] - before[0] > (1 - BUSY_SHARE) * (self.ticks[1] - before[1])
