"""The second act of the demo: a database loses its primary while a client commits."""
import time
from typing import Any

from clusterlab_lib import LabError
from database_lab import NO_DEBIAN_SERVER, SCHEMA, Database, Writer, until


def protected_status(db: Database) -> str | None:
    """None until the replica that has just returned has passed its first probe."""
    status = str(db.command("status").stdout)
    return status if "nothing would be lost" in status else None


def play_database(demo: Any) -> None:
    lab, db = demo.lab, Database(demo, address="app2")
    demo.head("Make a PostgreSQL database with two replicas, and no shared disk")
    demo.mend()
    for node in demo.nodes():
        lab.sh(node, NO_DEBIAN_SERVER)
    demo.detail(demo.run("node1", "cluster", "database", "create", "--address", db.address, db.name))
    primary = db.settle()
    db.sql(primary, SCHEMA)
    writer = Writer(lab, db.address)
    try:
        demo.say(f"   {primary} is the primary. A client commits one row after the other.")
        time.sleep(2)
        timeline = writer.commit_after(time.monotonic()).timeline
        demo.head("Cut the power of the primary")
        gap = writer.gap_before(writer.commit_after(lab.crash(primary) / 1e9, timeline))
        demo.say(f"   the client could not commit for {gap * 1000:.0f} ms; "
                 f"{db.settle([n for n in demo.nodes() if n != primary])} is the primary now")
        demo.head("Switch the power on again")
        lab.boot(primary)
        db.settle()
    finally:
        writer.stop()
    status = until(lambda: protected_status(db), db.story)
    demo.say("\n".join(f"   {line}" for line in status.strip().splitlines()[2:]))
    if lost := db.lost(writer):
        raise LabError(f"{len(lost)} acknowledged rows are missing")
    demo.say(f"\n   The database has each of the {len(writer.commits)} rows that it had acknowledged.")
