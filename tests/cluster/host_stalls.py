"""Finds the stalls of the host that are long enough to break corosync's ring at the default timers."""
import os
import time

from harness import stalls

BREAKS_RING_S = 0.06
FORMS_RING_S = 0.3


def ends_since(began):
    """The end of each stall of BREAKS_RING_S or more, as a value of time.time()."""
    notes = os.environ[stalls.VARIABLE]
    found = stalls.since(notes, began) if notes else []
    return [end for end, seconds, _ in found if seconds >= BREAKS_RING_S]


def explain(line):
    """Did corosync log this line within FORMS_RING_S after the end of a stall?"""
    def stamp(at):
        return time.strftime("%b %d %T", time.localtime(at)) + f".{int(at % 1 * 1000):03}"

    return any(stamp(end) <= line <= stamp(end + FORMS_RING_S) for end in ends_since(0))
