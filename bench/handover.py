#!/usr/bin/python3
"""How long a client cannot commit while two clusters swap their roles, relative to a switch inside one.

    handover.py STAGE [ROUNDS]

The clusters and the client are each a round trip of 80 ms apart.  The client names all nodes of both.
"""
import os
import statistics
import sys
import time

ROOT = os.path.join(os.path.dirname(os.path.abspath(__file__)), "..")
sys.path.insert(0, os.path.join(ROOT, os.environ.get("BUILD", "build"), "tools/lab"))

from clusterlab_lib import Lab  # noqa: E402
from database_lab import Writer  # noqa: E402
from peer_lab import PeerDatabase, start_sides  # noqa: E402

ROUND_TRIP_MS = 80
SIDES = [["node1", "node2", "node3"], ["node4", "node5", "node6"]]


def gap(writer: Writer, db: PeerDatabase, *command: str) -> float:
    before = writer.commit_after(time.monotonic())
    db.command(*command)
    return writer.gap_before(writer.commit_after(before.ended, before.timeline))


def measure(lab: Lab, rounds: int) -> tuple[list[float], list[float]]:
    sides = start_sides(lab, os.path.abspath(sys.argv[1]), SIDES, takeover_ms=2000, nodes=6, sites=(3, 3),
                        round_trip_ms=ROUND_TRIP_MS)
    main, follower = (PeerDatabase(side) for side in sides)
    main.create()
    main.admit_peer()
    follower.create_follower(main.address)
    writer = Writer(lab, f"{main.address},{follower.address}", retry_ms=100)
    handovers, switches = [], []
    for _ in range(rounds):
        handovers.append(gap(writer, main, "handover", "--peer", follower.address))
        main, follower = follower, main
        main.settle()
        follower.settle_following()
    for _ in range(3):
        switches.append(gap(writer, main, "switch"))
        main.settle()
    writer.stop()
    if main.lost(writer):
        sys.exit("acknowledged commits were lost")
    return handovers, switches


def run() -> None:
    lab = Lab(f"bench-handover-{os.getpid()}")
    try:
        handovers, switches = measure(lab, int(sys.argv[2]) if len(sys.argv) > 2 else 10)
    finally:
        lab.down()
    handover, switch = statistics.median(handovers), statistics.median(switches)
    print(f"handover: median {handover:.2f} s, longest {max(handovers):.2f} s of {len(handovers)}; "
          f"{handover / switch:.1f} x a switch inside a cluster ({switch:.2f} s); no commit lost")


if __name__ == "__main__":
    run()
