#!/usr/bin/python3
"""What a subscriber costs a replicated PostgreSQL 17 when its primary changes.

    slots.py STAGE [ROUNDS]

Prints the medians of the gaps that a writer sees with and without a subscription, and their ratios.
The rounds take turns, so that both see the same load of the machine.
"""
import os
import statistics
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..",
                                os.environ.get("BUILD", "build"), "tools/lab"))

from cluster_lab import Cluster  # noqa: E402
from clusterlab_lib import Lab  # noqa: E402
from database_lab import Writer, until  # noqa: E402
from streams_lab import Streams, Subscriber  # noqa: E402

FAULTS = ("switch", "crash")


def gap(db: Streams, writer: Writer, fault: str) -> float:
    primary, timeline = db.settle(), writer.commit_after(time.monotonic()).timeline
    if fault == "crash":
        db.lab.crash(primary)
    else:
        db.command("switch")
    seconds = writer.gap_before(writer.commit_after(time.monotonic(), timeline))
    db.cluster.mend(60)
    db.settle()
    return float(seconds)


def measure(db: Streams, rounds: int) -> None:
    subscriber, writer = Subscriber(db), Writer(db.lab, db.address, pause_ms=10)
    plain: dict[str, list[float]] = {fault: [] for fault in FAULTS}
    subscribed: dict[str, list[float]] = {fault: [] for fault in FAULTS}
    for _ in range(rounds):
        until(lambda: not any(db.slot_names(node) for node in db.cluster.nodes()), db.slot_story)
        for fault in FAULTS:
            plain[fault].append(gap(db, writer, fault))
        subscriber.subscribe()
        for fault in FAULTS:
            db.await_slot("feed", "safe")
            subscribed[fault].append(gap(db, writer, fault))
        subscriber.sql("drop subscription feed")
    writer.stop()
    for fault in FAULTS:
        without, with_it = statistics.median(plain[fault]), statistics.median(subscribed[fault])
        print(f"{fault}: {without:.2f} s without a slot, {with_it:.2f} s with a subscriber;"
              f" ratio {with_it / without:.2f}")


def main() -> None:
    db = Streams(Cluster(Lab(f"bench-{os.getpid()}"), os.path.abspath(sys.argv[1])), version=17)
    try:
        db.cluster.up(nodes=3, takeover_ms=2000)
        db.create_for_streams()
        measure(db, int(sys.argv[2]) if len(sys.argv) > 2 else 7)
    finally:
        db.lab.down()


if __name__ == "__main__":
    main()
