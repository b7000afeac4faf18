"""What the gate costs a scalable service: the last line of dispatch.py.

The speed of a host drifts by more than that cost, and two clusters differ by more.  So one cluster takes
short turns with and without the gate.
"""
import math
import statistics
from collections.abc import Iterable

from cluster_lab import Cluster
from clusterlab_lib import LabError

TURN_S = "0.1"
SAMPLES_PER_ROUND = 40
CGROUP_OF_PMFD = 'find "$(findmnt -fnt cgroup2 -o TARGET)" -name "pmf-*" -prune'


class Gate:
    def __init__(self, cluster: Cluster) -> None:
        self.lab = cluster.lab
        self.cgroups = {node: self.lab.sh(node, CGROUP_OF_PMFD).strip() for node in cluster.nodes()}
        self.is_on = True

    def switch(self, on: bool) -> None:
        if on == self.is_on:
            return
        for node, cgroup in self.cgroups.items():
            self.lab.sh(node, f"/opt/gate-switch {'on' if on else 'off'} {cgroup}")
        self.is_on = on

    def check(self) -> None:
        for node in self.cgroups:
            if ("gate_adapter" in self.lab.sh(node, "tc filter show dev eth0 egress")) != self.is_on:
                raise LabError(f"the gate of {node} is not as it was switched")

    def speed(self, on: bool, kind: str) -> float:
        self.switch(on)
        value = float(self.lab.sh("client1", f"/opt/net-load {kind} 10.88.0.201 9100 {TURN_S}", timeout=60))
        return 1 / value if kind == "echo" else value


def log_ratio(gate: Gate, kind: str) -> float:
    """Four turns, so that neither side is always the first, or the one that follows a switch."""
    speeds = [gate.speed(on, kind) for on in (True, False, False, True)]
    return math.log(speeds[0] * speeds[3] / (speeds[1] * speeds[2])) / 2


def cost(logs: list[float]) -> str:
    """The median loss of speed, and twice its standard error."""
    error = 2 * math.sqrt(math.pi / 2) * statistics.stdev(logs) / math.sqrt(len(logs))
    return f"{100 * (1 - math.exp(statistics.median(logs))):.1f} +- {100 * error:.1f} %"


def report(cluster: Cluster, rounds: int, kinds: Iterable[str]) -> str:
    gate = Gate(cluster)
    for on in (False, True):
        gate.switch(on)
        gate.check()
    costs = [cost([log_ratio(gate, kind) for _ in range(rounds * SAMPLES_PER_ROUND)]) for kind in kinds]
    return f"{'cost of the gate, three instances':50}" + "".join(f"{each:>18}" for each in costs)
