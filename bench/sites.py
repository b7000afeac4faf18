#!/usr/bin/python3
"""The whole site of a primary is lost, of 2 + 2 + 1 nodes: the time until a client commits again.

    sites.py STAGE [ROUNDS [PART ...]]      PART: 2, 20 (round trips in ms), patroni

The database has no floating address, so the client tries all nodes.  Patroni waits for two replicas, too, and
has its shortest documented timers and a round trip of 2 ms.
"""
import json
import os
import statistics
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..",
                                os.environ.get("BUILD", "build"), "tools/lab"))

from cluster_lab import Cluster  # noqa: E402
from database_lab import Database, Writer, until  # noqa: E402
from proving_lab import ProvingLab, prove  # noqa: E402
from replicas import gap  # noqa: E402
from replicas_peers import Patroni  # noqa: E402

SITES = (2, 2, 1)
TAKEOVER_MS = {2: 220, 20: 800}     # what "cluster create" chooses for the round trip
GOAL_S = {2: 0.7, 20: 3.0}


def lose_site(lab: ProvingLab, primary: str, writer: Writer) -> float:
    """The power goes only after the measurement: the end of two machines keeps the host busy."""
    site = lab.sites()[primary]
    writer.commit_after(time.monotonic() + 1)
    seconds = gap([writer], lambda: prove(lab.isolate(site), "the site is still reachable"))
    lab.crash_site(site)
    return float(seconds)


def measure_ours(lab: ProvingLab, stage: str, round_trip_ms: int, rounds: int) -> list[float]:
    db, times = Database(Cluster(lab, stage)), []
    db.cluster.up(nodes=sum(SITES), sites=SITES, round_trip_ms=round_trip_ms,
                  takeover_ms=TAKEOVER_MS[round_trip_ms])
    db.create()
    writer = Writer(lab, db.address, retry_ms=50, pause_ms=5)
    for _ in range(rounds):
        if db.settle() == "node5":
            db.command("switch", "-n", "node1")
        until(lambda: db.settle() and "exposure" not in db.forecast(), db.story)
        primary = db.settle()
        prove(len(lab.nodes_of(lab.sites()[primary])) == 2, f"{primary} is alone in its site")
        times.append(lose_site(lab, primary, writer))
        db.cluster.mend(timeout=90)
    writer.stop()
    prove(not db.lost(writer), "acknowledged rows are missing")
    return times


def measure_patroni(lab: ProvingLab) -> float:
    def members(*roles: str) -> list[str]:
        return [m["name"] for m in json.loads(patroni.ask("cluster"))["members"] if m["role"] in roles]

    lab.up(nodes=sum(SITES), sites=SITES, round_trip_ms=2)
    patroni = Patroni(lab)
    if patroni.settle() == "node5":
        patroni.switch()
    patroni.ask("config", "-XPATCH", "-d", json.dumps({"synchronous_node_count": 2}))
    until(lambda: len(members("sync_standby")) == 2 and members("leader") != ["node5"],
          lambda: patroni.ask("cluster"), 120)
    writer = Writer(lab, ",".join(patroni.nodes), retry_ms=100, pause_ms=5)
    seconds = lose_site(lab, members("leader")[0], writer)
    writer.stop()
    return seconds


def main() -> None:
    stage, rounds = os.path.abspath(sys.argv[1]), int(sys.argv[2]) if len(sys.argv) > 2 else 5
    parts = sys.argv[3:] or ["patroni", "2", "20"]
    lab, theirs = ProvingLab(f"bench-{os.getpid()}"), 0.0
    try:
        if "patroni" in parts:
            theirs = measure_patroni(lab)
            print(f"site of the primary lost, Patroni: {theirs:.1f} s", flush=True)
        for round_trip_ms in (int(part) for part in parts if part != "patroni"):
            lab.down()
            times = measure_ours(lab, stage, round_trip_ms, rounds)
            median, takeover_s = statistics.median(times), TAKEOVER_MS[round_trip_ms] / 1000
            peer = f", {theirs / median:.0f} x as fast as Patroni" if theirs and round_trip_ms == 2 else ""
            print(f"site of the primary lost, round trip {round_trip_ms} ms: {median:.2f} s "
                  f"({min(times):.2f} to {max(times):.2f}), {median / takeover_s:.1f} x takeover_time{peer}; "
                  f"goal {GOAL_S[round_trip_ms]} s", flush=True)
    finally:
        lab.down()


if __name__ == "__main__":
    main()
