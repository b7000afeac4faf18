"""Servers that are ill, and servers that are only busy.  A cluster should kill only the first three."""
from typing import Literal, NamedTuple


class Case(NamedTuple):
    title: str
    symptom: Literal["queue", "errors", "failed probe"]     # it proves that the fault took effect
    seconds: float = 0.0        # 0: the benchmark does not end the fault
    signal: str = ""            # for the server that has the address
    fault: str = ""             # a file in /run/faults; see web.py
    is_local: bool = False      # only the node with the address gets that file
    backend: Literal["", "hangs", "away"] = ""
    has_probe: bool = True
    is_declared: bool = False   # the backend is a service of the cluster; only Parhelion plays this


CASES = {
    "deadlock": Case("is deadlocked", "queue", signal="USR1"),
    "unprobed": Case("the same, without a probe", "queue", signal="USR1", has_probe=False),
    "local-503": Case("answers 503 on this node only", "errors", fault="broken", is_local=True),
    "stall": Case("stands still for 4 s", "queue", 4, signal="STOP"),
    "overload": Case("is overloaded for a minute", "queue", 60, fault="costly"),
    "shed": Case("sheds 40 % with 503 for 30 s", "errors", 30, fault="shed"),
    "one-probe": Case("fails one probe", "failed probe", fault="one-probe", is_local=True),
    "backend-hangs": Case("waits 30 s for its backend", "queue", 30, backend="hangs"),
    "backend-away": Case("has no backend for 11 s", "errors", 11, backend="away"),
    "cache": Case("has none for a minute, but a cache", "failed probe", 60, fault="cache", backend="away"),
    "declared": Case("has no declared backend for 11 s", "errors", 11, backend="away", is_declared=True),
}
