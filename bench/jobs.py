#!/usr/bin/python3
"""Measures the processor time of a cluster with 100 jobs, relative to one with 10.  A linear cost gives 10.

    jobs.py STAGE [MINUTES]

Three labs run at the same time, with 0, 10 and 100 jobs, so that other load on the host affects all equally.
The time of the first one is subtracted.  The jobs first wait, and then run "true" each minute.
"""
import json
import os
import sys
import time

from idle import ALL, NODES, cpu_ns     # it also finds the modules of the lab

from cluster_lab import Cluster
from clusterlab_lib import Lab
from proving_lab import prove

COUNTS, SETTLE_S = (0, 10, 100), 10
SCHEDULES = {"waiting": "@yearly", "a run each minute": "* * * * *"}


def set_jobs(cluster: Cluster, count: int, verb: str, schedule: str) -> None:
    cluster.lab.sh("node1", f"for i in $(seq {count}); do cluster job {verb} j$i --run true "
                   f"--schedule '{schedule}' || exit; done", timeout=1200)


def prove_jobs(cluster: Cluster, count: int, ran_since_ms: float) -> None:
    jobs = json.loads(cluster.lab.sh("node1", "cluster job list --json"))
    prove(sum(bool(job["next"]) for job in jobs) == count, "a job has no scheduler")
    prove(all((job["last"] or {}).get("began", 0) >= ran_since_ms for job in jobs), "a job has not run")


def compare(clusters: list[Cluster], minutes: int, title: str) -> None:
    before = [cpu_ns(cluster.lab) for cluster in clusters]
    time.sleep(minutes * 60)
    none, few, many = (cpu_ns(cluster.lab) - ns for cluster, ns in zip(clusters, before))
    few, many = few - none, many - none
    share = 1 / (minutes * 60) / 1e7
    print(f"{title}: {COUNTS[1]} jobs take {few[ALL] * share:.2f} % of a core on {NODES} nodes together, and "
          f"{COUNTS[2]} take {many[ALL] * share:.2f} % = {many[ALL] / few[ALL]:.1f} x")
    print("  " + ", ".join(f"{name} {few[name] * share:.2f} and {ns * share:.2f}"
                           for name, ns in many.most_common(5)[1:]), flush=True)


def main() -> None:
    stage, minutes = os.path.abspath(sys.argv[1]), int(sys.argv[2]) if len(sys.argv) > 2 else 2
    clusters = [Cluster(Lab(f"jobs{count}-{os.getpid()}"), stage) for count in COUNTS]
    try:
        for cluster in clusters:
            cluster.up(nodes=NODES, takeover_ms=4000)
        for verb, (title, schedule) in zip(("add", "set"), SCHEDULES.items()):
            for cluster, count in zip(clusters, COUNTS):
                set_jobs(cluster, count, verb, schedule)
            time.sleep(SETTLE_S)
            time.sleep((45 - time.time()) % 60 if verb == "set" else 0)     # no run is cut in two
            began_ms = time.time() * 1000
            compare(clusters, minutes, title)
            for cluster, count in zip(clusters, COUNTS):
                prove_jobs(cluster, count, began_ms if verb == "set" else 0)
    finally:
        for cluster in clusters:
            cluster.lab.down()


main()
