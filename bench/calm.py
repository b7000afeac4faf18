#!/usr/bin/python3
"""Checks that no healthy node panics and no service moves because machines are busy or links are bad.

    calm.py STAGE [SECONDS] [NODES,...] [--times N] [--rows ROW,...]

The rows all, one, one-long, disk and failfastd are in hiccups.py.  Each of their cases runs N times (20).  They print what held, how often,
and the worst times; a negative time is one before the event.  one-long takes four minutes for each of the N times.

The row load: for each load (stress-ng on all processors: CPU, memory, disk, fork), runs a cluster of 3 and one of 8 simulated machines with default
timers for SECONDS.  Meanwhile a link loses 5 % of its frames, and then the two links of a node fail alternately.  Prints the number of
panicked nodes and of failovers for each case, and the total.  The exit code is 0 only if the total is 0, and all rules held.
"""
import argparse
import os
import subprocess
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", os.environ.get("BUILD", "build"), "tools/lab"))

import hiccups
from cluster_lab import Cluster
from proving_lab import ProvingLab, prove

GROUP = "web-rg"
LOADS = {
    "cpu": ["--cpu", "32"],
    "memory": ["--vm", "16", "--vm-bytes", "1G"],
    "disk": ["--hdd", "32", "--hdd-bytes", "16M"],
    "fork": ["--fork", "32"],
}


def epochs(cluster):
    return cluster.status("node1").get("epoch", 0)


def place(cluster):
    groups = cluster.status("node1").get("groups", [])
    return [n["node"] for g in groups for n in g["nodes"] if n["state"] == "ONLINE"]


def flap(lab, until):
    """Takes the two links of node2 down alternately, never both at the same time."""
    while time.monotonic() < until:
        for link in ("priv0", "priv1"):
            lab.cut("node2", link)
            time.sleep(1.5)
            lab.heal("node2", link)
            time.sleep(1.5)


def run_load(cluster, name, seconds, workdir):
    """(nodes panicked, groups moved, changes of membership, load average)."""
    lab, where, epoch = cluster.lab, place(cluster), epochs(cluster)
    up = {n for n in cluster.nodes() if lab.status(n).state == "up"}
    prove(where and len(up) == len(cluster.nodes()), "the cluster is not whole before the load")
    load = subprocess.Popen(["stress-ng", *LOADS[name], "--timeout", f"{seconds}s", "--temp-path", workdir, "--quiet"])
    lab.loss("node1", "priv0", 5)
    time.sleep(seconds / 2)
    prove(load.poll() is None, f"the load {name} has ended early")
    lab.loss("node1", "priv0", 0)
    flap(lab, time.monotonic() + seconds / 2)
    average = os.getloadavg()[0]
    prove(load.wait() == 0, f"the load {name} has failed")
    time.sleep(5)
    ended = sum(lab.status(n).state != "up" for n in up)
    return ended, int(place(cluster) != where), epochs(cluster) - epoch, average


def under_load(stage, seconds, sizes):
    total = 0
    for nodes in sizes:
        cluster = Cluster(ProvingLab(f"calm{nodes}-{os.getpid()}"), stage)
        try:
            cluster.up(nodes=nodes)
            cluster.web(GROUP, "app1")
            for name in LOADS:
                ended, moved, rings, average = run_load(cluster, name, seconds, "/var/tmp")
                total += ended + moved
                print(f"{nodes} nodes, {name:<6} load average {average:4.0f}: {ended} nodes panicked, {moved} failovers, {rings} reconfigurations",
                      flush=True)
                if ended:
                    print(cluster.last_words())
                    cluster.mend(60)
        finally:
            cluster.lab.down()
    print(f"{total} healthy nodes panicked or services moved")
    return total


def main():
    known = ["load", *hiccups.ROWS]
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("stage", type=os.path.abspath)
    parser.add_argument("seconds", type=int, nargs="?", default=60)
    parser.add_argument("nodes", nargs="?", default="3,8")
    parser.add_argument("--times", type=int, default=20)
    parser.add_argument("--rows", type=lambda text: text.split(","), default=known)
    args = parser.parse_args()
    if args.times < 1 or not set(args.rows) <= set(known):
        parser.error(f"--times is at least 1, and the rows are {', '.join(known)}")
    failures = sum(under_load(args.stage, args.seconds, [int(n) for n in args.nodes.split(",")]) if row == "load"
                   else hiccups.run_row(args.stage, row, args.times) for row in args.rows)
    print(f"{failures} times a rule did not hold")
    return failures != 0


if __name__ == "__main__":
    sys.exit(main())
