"""Waits for a condition, without taking the processors from the lab that has to make it true."""
import time
from typing import Callable, TypeVar

T = TypeVar("T")
STEP_S = 0.01
longest_pause_s = 0.02      # benchmarks measure with these waits; the tests allow longer pauses


def poll(check: Callable[[], T], seconds: float, news: Callable[[], object] = lambda: None,
         longest_s: float = 0) -> T:
    """The first true result of check(), or its last one.

    A cheap check is repeated at each step.  One that starts commands is repeated less often as time goes by,
    but soon after an event.  news() must be cheap, and return another value after each event."""
    began = time.monotonic()
    while True:
        known, asked = news(), time.monotonic()
        result, now = check(), time.monotonic()
        if result or now >= began + seconds:
            return result
        cost = now - asked
        pause = min(20 * cost, (now - began) / 4, longest_s or longest_pause_s, began + seconds - now)
        time.sleep(max(STEP_S, min(2 * cost, pause)))
        while time.monotonic() < now + pause and news() == known:
            time.sleep(STEP_S)
