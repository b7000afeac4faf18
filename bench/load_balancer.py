#!/usr/bin/python3
"""A replicated PostgreSQL behind HAProxy, under Parhelion and under Patroni: the primary's machine is lost.

    load_balancer.py STAGE [ROUNDS [PART ...]]       PART: ours, patroni

Both have the HAProxy of docs/load-balancers.md, on the client's machine behind a stateful firewall.  The
client is psql with its defaults, started again for each row.  Patroni gets one round, which takes a minute.
"""
import os
import re
import statistics
import subprocess
import sys
import time
from typing import Callable

ROOT = os.path.join(os.path.dirname(os.path.abspath(__file__)), "..")
sys.path.insert(0, os.path.join(ROOT, os.environ.get("BUILD", "build"), "tools/lab"))

from cluster_lab import Cluster  # noqa: E402
from clusterlab_lib import Lab  # noqa: E402
from database_lab import Database, client_sql, until  # noqa: E402
from proving_lab import ProvingLab, prove  # noqa: E402
from replicas_peers import Patroni  # noqa: E402

FIREWALL = """table inet client { chain input { type filter hook input priority 0;
    ct state invalid drop; ct state established counter accept; }; }"""
# Prints the number, the timeline and the time of each commit.
CLIENT = """export PGPASSWORD=secret
for ((n = $0; ; n++)); do
    row=$(psql -XAtq -F' ' -h 127.0.0.1 -U writer postgres 2>/dev/null -c "insert into rows values ($n)
               returning n, substr(pg_walfile_name(pg_current_wal_lsn()), 1, 8)") &&
        echo "$row $EPOCHREALTIME" >>/tmp/commits
done"""


def start_haproxy(lab: Lab) -> None:
    with open(os.path.join(ROOT, "docs/load-balancers.md"), encoding="utf-8") as manual:
        configuration = re.findall(r"```haproxy\n(.*?)```", manual.read(), re.DOTALL)[0]
    configuration = re.sub(r"(node\d):", r"ipv4@\1:", configuration)       # Patroni listens only on IPv4
    lab.sh("client1", "cat >/tmp/haproxy.cfg; touch /tmp/commits", input=configuration)
    lab.exec("client1", "nft", "-f", "-", input=FIREWALL)
    lab.spawn("client1", "haproxy", "-db", "-f", "/tmp/haproxy.cfg")


def commits(lab: Lab) -> list[tuple[int, int, float]]:
    rows = [line.split() for line in lab.exec("client1", "cat", "/tmp/commits").stdout.splitlines()]
    return [(int(number), int(timeline, 16), float(at)) for number, timeline, at in rows]


def lose(lab: Lab, primary: str) -> float:
    """Seconds from the crash to the first commit of the next primary."""
    count = len(commits(lab))
    client = lab.popen("client1", "bash", "-c", CLIENT, str(time.time_ns()), stdout=subprocess.DEVNULL)
    try:
        timeline = until(lambda: commits(lab)[count + 10:], lambda: "commits through HAProxy")[-1][1]
        crashed = time.time()
        lab.crash(primary)
        while not (new := [at for _, its, at in commits(lab) if its > timeline]):
            prove(time.time() < crashed + 120, "there is no new primary")
            time.sleep(1)
    finally:
        client.terminate()
        client.wait()
    prove(not re.search(r"packets 0\b", lab.sh("client1", "nft list ruleset")), "the firewall saw nothing")
    stored = set(map(int, client_sql(lab, "127.0.0.1", "select n from rows").split()))
    prove({number for number, _, _ in commits(lab)} <= stored, "acknowledged rows are missing")
    return new[0] - crashed


def measure(lab: Lab, rounds: int, settle: Callable[[], str], mend: Callable[[], object]) -> list[float]:
    start_haproxy(lab)
    times = [lose(lab, settle())]
    for _ in range(rounds - 1):
        mend()
        times.append(lose(lab, settle()))
    return times


def main() -> None:
    stage, rounds = os.path.abspath(sys.argv[1]), int(sys.argv[2]) if len(sys.argv) > 2 else 5
    parts = sys.argv[3:] or ["ours", "patroni"]
    lab, median = ProvingLab(f"bench-{os.getpid()}"), 0.0
    try:
        if "ours" in parts:
            db = Database(Cluster(lab, stage), address=None)
            db.cluster.up(nodes=3)
            goal_ms = db.cluster.status()["takeover_time_ms"] + 500
            db.create("--health-port", "8008")
            times = measure(lab, rounds, db.settle, db.cluster.mend)
            median = statistics.median(times)
            print(f"through HAProxy that checks every 100 ms: {median * 1000:.0f} ms "
                  f"({min(times) * 1000:.0f} to {max(times) * 1000:.0f}); goal {goal_ms} ms", flush=True)
            lab.down()
        if "patroni" in parts:
            lab.up(nodes=3, clients=1)
            other = measure(lab, 1, Patroni(lab).settle, lambda: None)[0]
            ratio = f", {other / median:.1f} x" if median else ""
            print(f"Patroni behind the same HAProxy: {other * 1000:.0f} ms{ratio}")
    finally:
        lab.down()


if __name__ == "__main__":
    main()
