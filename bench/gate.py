"""What the gate costs a scalable service: the last line of dispatch.py.

The gate is attached whatever heartbeat_timeout says.  So there are two clusters, and the daemons of one run
with PARHELION_ROOT=/, which leaves the gate out and changes no path.  The speed of a host drifts by more than
the difference.  So the clusters take short turns, and each pair of turns gives one ratio.
Two clusters may also differ by chance for as long as they live.  So each round has new ones.
"""
import math
import os
import statistics
import tempfile
from collections.abc import Callable

from cluster_lab import Cluster
from clusterlab_lib import Lab, LabError

TURN_S = "0.25"
PAIRS_PER_ROUND = 8
WITHOUT_GATE = """#!/bin/sh
echo PARHELION_ROOT=/ >/etc/default/parhelion
exec /usr/cluster/lib/sc/lab-setup
"""


def has_gate(cluster: Cluster) -> bool:
    return "gate_adapter" in cluster.lab.sh("node1", "tc filter show dev eth0 egress")


def speed(cluster: Cluster, kind: str) -> float:
    value = float(cluster.lab.sh("client1", f"/opt/net-load {kind} 10.88.0.201 9100 {TURN_S}", timeout=60))
    return 1 / value if kind == "echo" else value


def log_ratio(gated: Cluster, plain: Cluster, kind: str) -> float:
    logs = []
    for pair in range(PAIRS_PER_ROUND):
        order = (gated, plain) if pair % 2 else (plain, gated)
        speeds = {cluster: speed(cluster, kind) for cluster in order}
        logs.append(math.log(speeds[gated] / speeds[plain]))
    return statistics.mean(logs)


def one_round(stage: str, number: int, kinds: dict[str, str],
              prepare: Callable[[Cluster], None]) -> list[float]:
    gated, plain = (Cluster(Lab(f"bench-{name}-{os.getpid()}"), stage) for name in ("gate", "plain"))
    try:
        with tempfile.TemporaryDirectory() as folder:
            with open(os.open(f"{folder}/setup", os.O_WRONLY | os.O_CREAT, 0o755), "w") as script:
                script.write(WITHOUT_GATE)
            for cluster in (gated, plain) if number % 2 else (plain, gated):
                cluster.up(nodes=3, **({"setup": f"{folder}/setup"} if cluster is plain else {}))
                prepare(cluster)
        if not has_gate(gated) or has_gate(plain):
            raise LabError("the gate must be attached in one cluster, and only in that one")
        return [log_ratio(gated, plain, kind) for kind in kinds]
    finally:
        gated.lab.down()
        plain.lab.down()


def cost(logs: tuple[float, ...]) -> str:
    """The loss of speed, and twice its standard error."""
    error = 2 * statistics.stdev(logs) / math.sqrt(len(logs))
    return f"{100 * (1 - math.exp(statistics.mean(logs))):.1f} +- {100 * error:.1f} %"


def report(stage: str, rounds: int, kinds: dict[str, str], prepare: Callable[[Cluster], None]) -> None:
    results = [one_round(stage, number, kinds, prepare) for number in range(max(rounds, 2))]
    print(f"{'cost of the gate, three instances':50}" + "".join(f"{cost(of):>18}" for of in zip(*results)))
