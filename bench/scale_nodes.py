#!/usr/bin/python3
"""Cuts the power of the node with a web server, in large clusters with the default timers.

    scale_nodes.py STAGE [NODES,...]        8,16

Prints the gap of a client, relative to takeover_time: the median of three.  All nodes share the processors
of one machine, which so many boots at once could overload.  So they boot with longer timers.
"""
import os
import statistics
import sys
import time

import scale_groups  # noqa: F401 (it adds the lab to the path)

from cluster_lab import Client, Cluster
from clusterlab_lib import Lab
from proving_lab import prove

BOOT_TAKEOVER_MS = 2000
TAKEOVER_MS = 340               # the default of more than five nodes
CRASHES = 3
REST_S = 3


def cpu_s(cluster: Cluster) -> float:
    return int((cluster.lab.cgroup / "cpu.stat").read_text().split()[1]) / 1e6


def fail_over(cluster: Cluster, client: Client, watcher: str) -> tuple[float, float]:
    """The gap, and the processor time of all machines meanwhile, in ms."""
    victim = cluster.wait_online("web-rg", node=watcher)
    time.sleep(REST_S)
    began, used_s = time.monotonic(), cpu_s(cluster)
    cluster.lab.crash(victim)
    gap = client.moved_after(began)
    prove(gap, "no other node has answered")
    return (gap["to"] - gap["from"]) * 1000, (cpu_s(cluster) - used_s) * 1000


def measure(cluster: Cluster, nodes: int) -> None:
    watcher, began = f"node{nodes}", time.monotonic()
    cluster.up(nodes=nodes, timeout=300, takeover_ms=BOOT_TAKEOVER_MS)
    print(f"{nodes} nodes have booted and formed a cluster in {time.monotonic() - began:.1f} s")
    cluster.web("web-rg", "app1")
    cluster.cmd(watcher, "cluster", "set", "-p", f"takeover_time={TAKEOVER_MS}", check=True)
    prove(cluster.status()["takeover_time_ms"] == TAKEOVER_MS, "the cluster has another takeover_time")
    client = Client(cluster.lab, "app1:80")
    gaps, used = zip(*(fail_over(cluster, client, watcher) for _ in range(CRASHES)))
    client.stop()
    print(f"    a client waits {statistics.median(gaps):.0f} ms ({min(gaps):.0f} to {max(gaps):.0f}) = "
          f"{statistics.median(gaps) / TAKEOVER_MS:.2f} x takeover_time ({TAKEOVER_MS} ms); meanwhile the "
          f"machines use {statistics.median(used):.0f} ms of {os.cpu_count()} processors", flush=True)
    members = sum(node["member"] for node in cluster.status(watcher)["nodes"])
    if members != nodes - CRASHES:
        sys.exit(f"scale_nodes: {members} members are left, not {nodes - CRASHES}")


def main() -> None:
    for nodes in map(int, (sys.argv[2] if len(sys.argv) > 2 else "8,16").split(",")):
        cluster = Cluster(Lab(f"bench-{os.getpid()}"), os.path.abspath(sys.argv[1]))
        try:
            measure(cluster, nodes)
        finally:
            cluster.lab.down()


if __name__ == "__main__":
    main()
