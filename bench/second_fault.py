"""What patience adds to another fault: an idle node crashes, and then the server on another node is killed.

    second_fault.py STAGE [RUNS]
"""
import os
import statistics
import sys
import time

from cluster_lab import Client, Cluster
from failover import GROUP, measure, served_client
from proving_lab import ProvingLab, prove

DELAYS_S = (0.2, 0.4, 1.0)


def gap_ms(cluster: Cluster, client: Client, max_patience: int, delay_s: float) -> float:
    cluster.lab.sh("node1", f"cluster set -p machines_pause=yes -p max_patience={max_patience}")
    time.sleep(1)
    waits = cluster.log("node1").count("may be pausing")
    kill_at = time.monotonic() + delay_s
    cluster.lab.crash("node3")
    time.sleep(max(0, kill_at - time.monotonic()))
    gap = measure(cluster, client, lambda: cluster.lab.sh("node1", "pkill -KILL -x nginx"), "node1", False)[0]
    prove(not max_patience or cluster.log("node1").count("may be pausing") > waits, "nobody has waited")
    cluster.mend()
    return float(gap)


def main(stage: str, runs: str = "5") -> None:
    cluster = Cluster(ProvingLab(f"second-{os.getpid()}"), os.path.abspath(stage))
    try:
        cluster.up()
        cluster.web(GROUP, "app1")
        cluster.lab.sh("node1", "clrs set -p Retry_interval=1 web")     # so that each kill is the first
        client = served_client(cluster.lab, "app1:80")
        for delay_s in DELAYS_S:
            pairs = [[gap_ms(cluster, client, ms, delay_s) for ms in (0, 3000)] for _ in range(int(runs))]
            hasty, patient = (statistics.median(pair[i] for pair in pairs) for i in (0, 1))
            print(f"server killed {delay_s:g} s after the crash of an idle node: {patient:.0f} ms, "
                  f"{patient / hasty:.2f} x the gap without patience ({hasty:.0f} ms)", flush=True)
        client.stop()
    finally:
        cluster.lab.down()


main(*sys.argv[1:])
