"""At the default timers, a host that stands still makes a new ring, whatever the test does."""
import os
import time

from harness import stalls

BREAKS_RING_S = 0.06
FORMS_RING_S = 0.3


def ends_since(began):
    """The time of day at which each such stall has ended."""
    notes = os.environ[stalls.VARIABLE]
    found = stalls.since(notes, began) if notes else []
    return [end for end, seconds, _ in found if seconds >= BREAKS_RING_S]


def explain(line):
    """Did corosync log this line right after such a stall?"""
    def stamp(at):
        return time.strftime("%b %d %T", time.localtime(at)) + f".{int(at % 1 * 1000):03}"

    return any(stamp(end) <= line <= stamp(end + FORMS_RING_S) for end in ends_since(0))
