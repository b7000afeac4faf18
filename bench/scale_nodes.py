#!/usr/bin/python3
"""Forms a large cluster, and cuts the power of the node with a web server.

    scale_nodes.py STAGE [NODES]        16 nodes

Prints the time until another node has the group online, relative to takeover_time: the median of three.
"""
import os
import statistics
import sys
import time

import scale_groups  # noqa: F401 (it adds the lab to the path)

from cluster_lab import Cluster
from clusterlab_lib import Lab
from proving_lab import prove

TAKEOVER_MS = 2000              # all nodes share the processors of one machine
CRASHES = 3


def fail_over(cluster: Cluster, watcher: str) -> float:
    victim = cluster.wait_online("web-rg", node=watcher)
    began = time.monotonic()
    cluster.lab.crash(victim)
    cluster.wait_for(lambda status: any(cluster.group_state(status, "web-rg", node) == "ONLINE"
                                        for node in cluster.nodes() if node != victim), watcher)
    return time.monotonic() - began


def main() -> None:
    nodes = int(sys.argv[2]) if len(sys.argv) > 2 else 16
    cluster = Cluster(Lab(f"bench-{os.getpid()}"), os.path.abspath(sys.argv[1]))
    cluster.lab.variables["LAB_TAKEOVER_TIME"] = str(TAKEOVER_MS)
    try:
        began = time.monotonic()
        cluster.up(nodes=nodes, clients=0, timeout=300)
        print(f"{nodes} nodes have booted and formed a cluster in {time.monotonic() - began:.1f} s")
        cluster.web("web-rg", "app1")
        prove(cluster.status()["takeover_time_ms"] == TAKEOVER_MS, "the cluster has another takeover_time")
        ratios = [fail_over(cluster, f"node{nodes}") * 1000 / TAKEOVER_MS for _ in range(CRASHES)]
        print(f"a failover takes {statistics.median(ratios):.2f} x takeover_time ({TAKEOVER_MS} ms); "
              f"{min(ratios):.2f} to {max(ratios):.2f}")
        members = sum(node["member"] for node in cluster.status(f"node{nodes}")["nodes"])
        if members != nodes - CRASHES:
            sys.exit(f"scale_nodes: {members} members are left, not {nodes - CRASHES}")
    finally:
        cluster.lab.down()


if __name__ == "__main__":
    main()
