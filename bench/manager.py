#!/usr/bin/python3
"""Measures what watching browsers cost a node.  200 of them may cost clusterd at most 2 % of a core; otherwise the exit code is 1.

    manager.py STAGE [SECONDS]

The browsers watch node2.  node3 runs no manager, so the difference includes the cost of webd itself.  Both nodes are measured at the same
time, and neither is president or runs a group.  First the cluster is idle, then one of 20 groups stops or starts every three seconds.  After each
change, all browsers ask what the overview asks.  The journal is full, as on a node that has run for long.
Prints the medians of three rounds of SECONDS each.
"""
import concurrent.futures
import itertools
import os
import statistics
import sys
import threading
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", os.environ.get("BUILD", "build"), "tools/lab"))

from clusterlab_lib import Lab
from cluster_lab import Cluster
from idle import cpu_ns
from manager_lab import Manager
from proving_lab import prove

BROWSERS, GROUPS, BUDGET_PERCENT = 200, 20, 2
PAUSE_S, QUIET_S = 3, 0.5       # between two changes; from a change to the questions of a page
ROUNDS = 3
VERBS = itertools.cycle(("offline", "online"))
QUESTIONS = ["cluster timeline --short --json", "cluster simulate --crash node1 --json"]
COLUMNS = (("node2", "clusterd"), ("node3", "clusterd"), ("node2", "webd-http"))


class Browser(threading.Thread):
    def __init__(self, session):
        super().__init__(daemon=True)
        self.stream, self.changes = session.open("GET", "events"), 0
        self.start()

    def run(self):
        for line in self.stream.fp:
            self.changes += line == b"event: change\n"


def ask_like_a_page(session):
    for line in QUESTIONS:
        status, answer = session.call("POST", "commands", {"argv": line.split()}, {"X-Shared": "yes"})
        assert status == 200 and answer["exit"] == 0, answer


def measure(cluster, session, seconds, busy):
    """Percent of a core for each column."""
    def sample():
        return [(cpu_ns(cluster.lab, [node])[name], time.monotonic()) for node, name in COLUMNS]
    before = sample()
    for _ in range(seconds // PAUSE_S):
        end = time.monotonic() + PAUSE_S
        if busy:
            cluster.cmd("node1", "clrg", next(VERBS), "rg0", check=True)
            time.sleep(QUIET_S)
            with concurrent.futures.ThreadPoolExecutor(BROWSERS) as pool:
                list(pool.map(ask_like_a_page, [session] * BROWSERS))
        time.sleep(max(0, end - time.monotonic()))
    return [(ns - old_ns) / (now - then) / 1e7 for (ns, now), (old_ns, then) in zip(sample(), before)]


def main():
    stage, seconds = os.path.abspath(sys.argv[1]), int(sys.argv[2]) if len(sys.argv) > 2 else 20
    cluster, costs = Cluster(Lab(f"manager-{os.getpid()}"), stage), []
    try:
        manager = Manager(cluster)
        manager.up()
        cluster.cmd("node3", "pkill", "-x", "webd", check=True)
        cluster.cmd("node1", "clrg", "create", "-n", "node1", *(f"rg{i}" for i in range(GROUPS)), check=True)
        cluster.cmd("node1", "clrg", "online", "-M", "+", check=True)
        cluster.lab.sh("node2", "while [ $(stat -c %s /var/cluster/journal/journal) -lt 4200000 ]; do clrg restart + || exit; done", timeout=600)
        session = manager.login("read", "node2")
        browsers = [Browser(session) for _ in range(BROWSERS)]
        print(f"{'% of a core':<12}{'clusterd, watched':>20}{'not watched':>14}{'difference':>14}{'webd-http':>14}")
        for name in "idle", "busy":
            prove(cluster.cmd("node3", "pgrep", "webd").returncode == 1, "node3 still runs the manager")
            rounds = [measure(cluster, session, seconds, name == "busy") for _ in range(ROUNDS)]
            prove(all(browser.is_alive() for browser in browsers), "a browser has lost its stream")
            watched, alone, server = map(statistics.median, zip(*rounds))
            costs.append(statistics.median(each[0] - each[1] for each in rounds))
            print(f"{name:<12}{watched:20.2f}{alone:14.2f}{costs[-1]:14.2f}{server:14.2f}")
        changes = min(browser.changes for browser in browsers)
        print(f"Each of {BROWSERS} browsers got at least {changes} changes.")
    finally:
        cluster.lab.down()
    return 0 if max(costs) <= BUDGET_PERCENT and changes >= ROUNDS * (seconds // PAUSE_S) else 1


if __name__ == "__main__":
    sys.exit(main())
