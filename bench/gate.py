"""What the gate costs a scalable service: the last line of dispatch.py.

The gate is attached whatever heartbeat_timeout says.  So there are two clusters, and the daemons of one run
with PARHELION_ROOT=/, which leaves the gate out and changes no path.  The speed of a host drifts by more than
the difference.  So the clusters take short turns, and each pair of turns gives one ratio.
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


def cost(gated: Cluster, plain: Cluster, kind: str, pairs: int) -> str:
    """The loss of speed, and twice its standard error."""
    logs = []
    for pair in range(pairs):
        order = (gated, plain) if pair % 2 else (plain, gated)
        speeds = {cluster: speed(cluster, kind) for cluster in order}
        logs.append(math.log(speeds[gated] / speeds[plain]))
    error = 2 * statistics.stdev(logs) / math.sqrt(pairs)
    return f"{100 * (1 - math.exp(statistics.mean(logs))):.1f} +- {100 * error:.1f} %"


def report(stage: str, rounds: int, kinds: dict[str, str], prepare: Callable[[Cluster], None]) -> None:
    gated, plain = (Cluster(Lab(f"bench-{name}-{os.getpid()}"), stage) for name in ("gate", "plain"))
    try:
        gated.up(nodes=3)
        with tempfile.TemporaryDirectory() as folder:
            with open(os.open(f"{folder}/setup", os.O_WRONLY | os.O_CREAT, 0o755), "w") as script:
                script.write(WITHOUT_GATE)
            plain.up(nodes=3, setup=f"{folder}/setup")
        prepare(gated)
        prepare(plain)
        if not has_gate(gated) or has_gate(plain):
            raise LabError("the gate must be attached in one cluster, and only in that one")
        costs = [cost(gated, plain, kind, rounds * PAIRS_PER_ROUND) for kind in kinds]
        print(f"{'cost of the gate, three instances':50}" + "".join(f"{text:>18}" for text in costs))
    finally:
        gated.lab.down()
        plain.lab.down()
