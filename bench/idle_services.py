#!/usr/bin/python3
"""Measures what the judge of health costs an idle node with ten services, relative to Sun's policy.

    idle_services.py STAGE [SECONDS]

The services are nginx.  Under Sun's policy a URL is probed by curl every 10 s.  Both labs run at the same
time, and the figure is the processor time of all their processes, the servers included.
"""
import os
import sys
import time

from idle import ALL, NODES, cpu_ns     # it also finds the modules of the lab

from cluster_lab import Cluster
from clusterlab_lib import Lab
from proving_lab import prove

SERVICES, SETTLE_S = 10, 10
NGINX = "pid /run/%d.pid; events {} http { access_log off; server { listen %d; return 200; } }"
POLICIES = {"the judge": "", "Sun's policy": "-p Outage_limit=0"}


def add_services(cluster: Cluster, policy: str, has_probe: bool) -> None:
    for port in range(8000, 8000 + SERVICES):
        probe = f"--probe http://localhost:{port}/" if has_probe else ""
        cluster.lab.sh("node1", f"cat >/etc/{port}.conf; cluster service add s{port} -n node1 --port {port} "
                       f"--run 'nginx -c /etc/{port}.conf' {probe} {policy}", input=NGINX % (port, port))


def compare(clusters: list[Cluster], seconds: int, has_probe: bool) -> None:
    for cluster, policy in zip(clusters, POLICIES.values()):
        add_services(cluster, policy, has_probe)
    time.sleep(SETTLE_S)
    before = [cpu_ns(cluster.lab, ["node1"])[ALL] for cluster in clusters]
    time.sleep(seconds)
    ours, suns = ((cpu_ns(c.lab, ["node1"])[ALL] - ns) / seconds / 1e7 for c, ns in zip(clusters, before))
    print(f"{'with URL probes' if has_probe else 'without probes'}: {ours:.2f} % of a core, and {suns:.2f} % "
          f"under Sun's policy = {ours / suns:.2f} x", flush=True)
    for cluster in clusters:
        running = int(cluster.lab.sh("node1", "pgrep -cf '^nginx: master'"))
        prove(running == SERVICES, "a server has ended")
        cluster.lab.sh("node1", "clrg delete -F +")


def main() -> None:
    stage, seconds = os.path.abspath(sys.argv[1]), int(sys.argv[2]) if len(sys.argv) > 2 else 60
    clusters = [Cluster(Lab(f"idle{n}-{os.getpid()}"), stage) for n in range(len(POLICIES))]
    try:
        for cluster in clusters:
            cluster.up(nodes=NODES)
            cluster.lab.sh("node1", "cluster set -p takeover_time=2000")
        for has_probe in (True, False):
            compare(clusters, seconds, has_probe)
    finally:
        for cluster in clusters:
            cluster.lab.down()


main()
