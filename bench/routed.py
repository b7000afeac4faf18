#!/usr/bin/python3
"""How long a client gets no answer from a routed address when its machine is lost.

    routed.py STAGE [RUNS]

node1 and node2 are in one subnet, node3 in another.  The router runs BIRD, without BFD.  node1 serves and
loses its power, and node3 takes over.  node2 keeps the router's link up, so the router notices nothing.

keepalived runs on node1 and node3, by unicast, with ten advertisements a second.  BIRD exports its address
with the shortest hold time that BGP allows.  nginx runs on both all the time.
"""
import os
import statistics
import sys
import time
from typing import Callable

import failover     # first: it adds the modules of the lab to the path
import peers
from bgp_lab import ADDRESS, Bgp
from cluster_lab import Cluster
from clusterlab_lib import Lab
from database_lab import until
from proving_lab import prove

GROUP, SITES, GOAL_MS = "web-rg", (2, 1), 200
DIRECT = f"""router id from "eth*";
protocol device {{}}
protocol direct {{ ipv4 {{ import where net = {ADDRESS}/32; }}; }}
protocol bgp {{ local as 65001; neighbor 10.0.0.254 as 65000; hold time 3;
    ipv4 {{ import none; export all; }}; }}
"""
VRRP = """global_defs {
  vrrp_version 3
}
vrrp_instance web {
  interface eth0
  virtual_router_id 51
  priority %d
  advert_int 0.1
  unicast_src_ip %s
  unicast_peer {
    %s
  }
  virtual_ipaddress {
    %s/32 dev eth0
  }
}
"""


def median_gap(bgp: Bgp, runs: int, repair: Callable[[], object], keeps_session: bool) -> float:
    gaps = []
    for left in reversed(range(runs)):
        until(lambda: bgp.next_hop(ADDRESS) == "node1", lambda: "a route to node1")
        client = failover.served_client(bgp.lab, f"{ADDRESS}:80")
        began = time.monotonic()
        bgp.lab.crash("node1")
        gap = client.moved_after(began, 30)
        client.stop()
        prove(gap and (gap["before"], gap["after"]) == ("node1", "node3"), f"no move to node3: {gap}")
        prove(("Established" in bgp.sessions("node1")) == keeps_session, bgp.sessions("node1"))
        gaps.append(gap["ms"])
        if left:
            repair()
    return float(statistics.median(gaps))


def parhelion(cluster: Cluster, daemon: str, runs: int) -> tuple[float, int]:
    """The gap, and takeover_time."""
    bgp = Bgp(cluster.lab, daemon)

    def repair() -> None:
        cluster.mend()
        bgp.start_node("node1")
        bgp.wait_sessions("node1")
        cluster.wait_for(lambda status: status["ready"])
        cluster.cmd("node3", "clrg", "switch", "-n", "node1", GROUP, check=True)

    cluster.up(nodes=3, sites=SITES)
    bgp.start()
    cluster.web_files(GROUP)
    for command in cluster.web_commands(GROUP, "routed-ip", ["node1", "node3"]):
        if "-L" in command:
            command = ["clrslh", "create", "-g", GROUP, "-h", ADDRESS, "-p", "Routed=TRUE", "routed-ip"]
        cluster.cmd("node1", *command, check=True)
    takeover_ms = cluster.status()["takeover_time_ms"]
    return median_gap(bgp, runs, repair, keeps_session=True), takeover_ms


def keepalived(cluster: Cluster, runs: int) -> float:
    lab = cluster.lab
    bgp, peer = Bgp(lab, config=DIRECT), peers.Keepalived(lab, "0.1")

    def start(node: str, other: str, priority: int) -> None:
        lab.exec(node, "sh", "-c", "cat >/run/keepalived.conf",
                 input=VRRP % (priority, lab.address(node), lab.address(other), ADDRESS))
        peer.serve(node)
        peer.start(node)

    def wait_node1_is_master() -> None:
        until(lambda: [n for n in cluster.nodes() if ADDRESS in lab.sh(n, "ip address")] == ["node1"],
              lambda: "node1 alone has the address")

    def repair() -> None:
        lab.boot("node1")
        bgp.start_node("node1")
        bgp.wait_sessions("node1")
        start("node1", "node3", 200)
        wait_node1_is_master()

    lab.up(nodes=3, clients=1, boot_hook="", sites=SITES)
    cluster.web_files(GROUP)
    start("node1", "node3", 200)
    start("node3", "node1", 100)
    bgp.start()
    wait_node1_is_master()
    return median_gap(bgp, runs, repair, keeps_session=False)


def main() -> None:
    stage, runs = os.path.abspath(sys.argv[1]), int(sys.argv[2]) if len(sys.argv) > 2 else 3
    cluster, ours = Cluster(Lab(f"bench-routed-{os.getpid()}"), stage), {}
    print(f"a routed address, the machine is lost; median gap of a client, {runs} runs")
    try:
        for daemon in ("bird", "frr"):
            ours[daemon], takeover_ms = parhelion(cluster, daemon, runs)
            print(f"{'Parhelion, ' + daemon.upper():<32}{ours[daemon]:>6.0f} ms = takeover_time + "
                  f"{ours[daemon] - takeover_ms:.0f} ms (goal: {GOAL_MS})", flush=True)
            cluster.lab.down()
        gap = keepalived(cluster, runs)
        print(f"{'keepalived, BIRD, hold time 3 s':<32}{gap:>6.0f} ms = {gap / ours['bird']:.1f} x")
    finally:
        cluster.lab.down()


if __name__ == "__main__":
    main()
