"""Compares the record of availability on each node with what clients have measured."""
import json
import time
from typing import NamedTuple

from clusterlab_lib import Lab

SHARE, LEAST_S = 0.10, 2.0      # a figure may differ by the greater of these


class Comparison(NamedTuple):
    service: str
    measured_s: float
    recorded_s: dict[str, float]        # by node

    def allowed_s(self) -> float:
        return max(LEAST_S, SHARE * self.measured_s)

    def agrees(self) -> bool:
        return all(abs(seconds - self.measured_s) <= self.allowed_s() for seconds in self.recorded_s.values())

    def __str__(self) -> str:
        nodes = ", ".join(f"{seconds:.2f} s on {node}" for node, seconds in self.recorded_s.items())
        return (f"{self.service}: its clients lost {self.measured_s:.2f} s; the record has {nodes}: "
                f"{'within' if self.agrees() else 'NOT within'} {SHARE:.0%} or {LEAST_S:g} s")


def recorded(lab: Lab, node: str, since: float) -> dict[str, list[tuple[float, float]]]:
    """For each service, the beginning and the end of its interruptions.  since: of the wall clock."""
    report = json.loads(lab.exec(node, "cluster", "availability", "--json", check=True, timeout=60).stdout)
    return {service["name"]: [(max(since, i["at"] / 1000), end) for i in service["interruptions"]
                              if (end := (i["at"] + i["ms"]) / 1000) > since]
            for service in report["services"]}


def compare(lab: Lab, nodes: list[str], service: str, since: float, measured_s: float) -> Comparison:
    """A node that has just joined needs a moment to get the record."""
    deadline = time.monotonic() + 10
    while True:
        seconds = {node: sum(b - a for a, b in recorded(lab, node, since).get(service, [])) for node in nodes}
        if len(set(seconds.values())) == 1 or time.monotonic() > deadline:
            return Comparison(service, measured_s, seconds)
        time.sleep(0.5)
