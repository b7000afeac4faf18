#!/usr/bin/python3
"""Measures how long a client gets no answer.  Three nodes run nginx behind a logical host name, and the client sends a request every 5 ms.
Then the crash is repeated with two nodes and a quorum device, and with a shared disk in the group: with fence agents, and without.

    failover.py STAGE [RUNS]

TAKEOVER_MS in the environment sets takeover_time of the clusters of three nodes.

Prints min / median / max of each case, and the ratio of the median to the unavoidable minimum.  For a crash this is takeover_time, because
until then the lost node may still run the service.  With an unfenced disk it is heartbeat_timeout.
For a switch and a restart it is the time of the agent's methods.
"""
import os
import statistics
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", os.environ.get("BUILD", "build"), "tools/lab"))

from clusterlab_lib import Lab
from cluster_lab import Client, Cluster
from proving_lab import prove

GROUP = "web-rg"


def methods_ms(cluster, since_ms):
    """The time of the agent's methods since then, from the journal."""
    return sum(run["ms"] for entry in cluster.journal("node1") if entry["e"] == "msg" and entry["msg"].get("t") == "rgm.rep"
               for run in entry["msg"].get("runs", []) if run["at"] >= since_ms - 5 and "Monitor" not in run["method"])


def served_client(lab, target):
    client = Client(lab, target)
    prove(client.wait("first"), f"{target} does not answer")
    return client


def measure(cluster, client, act, node, moves=True):
    """(gap in ms, methods in ms) of an interruption after which the group is online on `node`."""
    wall, began = time.time() * 1000, time.monotonic()
    act()
    gap = (client.moved_after if moves else client.gap_after)(began, 30)
    prove(gap and gap["after"] == node, f"the client saw no interruption after which {node} answered: {gap}")
    cluster.wait_online(GROUP, on=node, node="node1")
    return gap["ms"], methods_ms(cluster, wall)


def report(name, gaps, floor, what):
    print(f"{name:<22} {min(gaps):6.0f} {statistics.median(gaps):6.0f} {max(gaps):6.0f} ms   "
          f"{statistics.median(gaps) / floor:5.2f} x {what} ({floor:.0f} ms)", flush=True)


def up_three(cluster):
    cluster.up(nodes=3)
    if os.environ.get("TAKEOVER_MS"):
        cluster.cmd("node1", "cluster", "set", "-p", f"takeover_time={os.environ['TAKEOVER_MS']}", check=True)


def crash_gaps(cluster, runs, before=lambda: None, after=lambda: None):
    """The gaps in ms when node2 crashes while it serves."""
    client, gaps = served_client(cluster.lab, "app1:80"), []
    for _ in range(runs):
        cluster.cmd("node1", "scswitch", "-z", "-g", GROUP, "-h", "node2", check=True)
        time.sleep(1)
        before()
        gaps.append(measure(cluster, client, lambda: cluster.lab.crash("node2"), "node1")[0])
        after()
        cluster.mend()
    client.stop()
    return gaps


def crash_with_device(stage, runs):
    """(gaps, takeover_time) of two nodes with a shared disk as quorum device."""
    cluster = Cluster(Lab(f"bench2-{os.getpid()}"), stage)
    try:
        cluster.up(nodes=2)
        cluster.lab.exec("node1", "dd", "if=/dev/zero", "of=/shared/quorum", "bs=1M", "count=1")
        cluster.cmd("node1", "clquorum", "add", "-t", "shared_disk", "-p", "path=/shared/quorum", "d1", check=True)
        cluster.web(GROUP, "app1")
        gaps = crash_gaps(cluster, runs)
        return gaps, cluster.status()["takeover_time_ms"]
    finally:
        cluster.lab.down()


def crash_with_disk(stage, runs, fenced):
    """(gaps, their minimum, its name) of three nodes whose server needs a file system on a shared disk."""
    cluster = Cluster(Lab(f"bench-disk-{os.getpid()}"), stage)

    def check_takeover():
        cluster.cmd("node1", "mountpoint", "/data", check=True)
        how = cluster.status()["nodes"][1]["fenced"]
        prove(("fence_clusterlab" in how) == fenced, f'node2 was fenced by "{how}"')

    try:
        up_three(cluster)
        cluster.web(GROUP, "app1")
        cluster.disk(GROUP)
        cluster.cmd("node1", "clrs", "set", "-p", "Resource_dependencies+=data", "web", check=True)
        if fenced:
            cluster.fence_agents()
        gaps = crash_gaps(cluster, runs, lambda: cluster.cmd("node2", "mountpoint", "/data", check=True), check_takeover)
        minimum = "takeover_time" if fenced else "heartbeat_timeout"
        return gaps, cluster.status()[f"{minimum}_ms"], minimum
    finally:
        cluster.lab.down()


def three_blows(stage, runs, blows=("switch", "kill", "crash")):
    """(interruption -> [(gap, methods)], takeover_time) of three nodes."""
    cluster = Cluster(Lab(f"bench-{os.getpid()}"), stage)
    results = {blow: [] for blow in blows}

    def switch(node):
        cluster.cmd("node1", "scswitch", "-z", "-g", GROUP, "-h", node, check=True)

    try:
        up_three(cluster)
        cluster.web(GROUP, "app1")
        takeover = cluster.status()["takeover_time_ms"]
        client = served_client(cluster.lab, "app1:80")
        for _ in range(runs):
            results.get("switch", []).append(measure(cluster, client, lambda: switch("node2"), "node2"))
            if "kill" in blows:
                results["kill"].append(measure(cluster, client, lambda: cluster.cmd("node2", "pkill", "-9", "-x", "nginx", check=True), "node2", False))
            time.sleep(1)       # a second restart soon after the first would be another case
            if "crash" in blows:
                results["crash"].append(measure(cluster, client, lambda: cluster.lab.crash("node2"), "node1"))
                cluster.mend()
            else:
                switch("node1")
                time.sleep(1)
        client.stop()
        return results, takeover
    finally:
        cluster.lab.down()


def main():
    stage, runs = os.path.abspath(sys.argv[1]), int(sys.argv[2]) if len(sys.argv) > 2 else 5
    results, takeover = three_blows(stage, runs)
    print(f"client gap, {runs} runs         min median    max")
    for name, what in (("switch", "planned switch"), ("kill", "server killed")):
        gaps, methods = zip(*results[name])
        report(what, gaps, max(1.0, statistics.median(methods)), "the agent's methods")
    report("node crashed", [gap for gap, _ in results["crash"]], takeover, "takeover_time")
    report("node of two crashed", *crash_with_device(stage, runs), "takeover_time")
    report("crashed, fenced disk", *crash_with_disk(stage, runs, True))
    report("crashed, unfenced disk", *crash_with_disk(stage, runs, False))


if __name__ == "__main__":
    main()
