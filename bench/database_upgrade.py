#!/usr/bin/python3
"""How long a client waits during cluster database upgrade, relative to pg_upgrade by hand.

    database_upgrade.py STAGE [ROUNDS [MEGABYTES]]

The time is the longest gap between two commits.  By hand means: one server with a copy of the same data is
stopped, upgraded by pg_upgrade --link, and started, by a script.  Both run initdb before the gap.
"""
import os
import statistics
import sys
import time
from typing import Callable

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..",
                                os.environ.get("BUILD", "build"), "tools/lab"))

from cluster_lab import Cluster  # noqa: E402
from clusterlab_lib import Lab  # noqa: E402
from database_lab import Writer, conda_tree  # noqa: E402
from database_upgrade_lab import NEW, NEW_BIN, OLD_BIN, UpgradeDatabase, longest_gap  # noqa: E402
from proving_lab import prove  # noqa: E402

ROUNDS_MAX = 3
BATCH = ("insert into ballast (filler) select repeat('x', 1800) from generate_series(1, 8192);"
         "select pg_database_size('postgres') >> 20")
BY_HAND = "client2"
SERVER = "-c listen_addresses=* -c shared_buffers=32MB -c unix_socket_directories=/tmp"
PREPARE = f"""rm -rf old new
{OLD_BIN}/pg_basebackup -d "host=$1 user=postgres" -D old --checkpoint=fast
{NEW_BIN}/initdb -D new --data-checksums --wal-segsize=4 --encoding=$2 --locale=$3
printf 'local all all peer\\nhost all all all scram-sha-256\\n' | tee old/pg_hba.conf >new/pg_hba.conf
{OLD_BIN}/pg_ctl -D old -l log -o "{SERVER}" start
"""
UPGRADE = f"""{OLD_BIN}/pg_ctl -D old stop
{NEW_BIN}/pg_upgrade --link --jobs=$(nproc) -b {OLD_BIN} -B {NEW_BIN} -d old -D new
{NEW_BIN}/pg_ctl -D new -l log -o "{SERVER}" start
"""


def as_postgres(lab: Lab, script: str, *arguments: str) -> None:
    lab.exec(BY_HAND, "runuser", "-u", "postgres", "--", "sh", "-efc", "cd; " + script, "-", *arguments)


def measure(db: UpgradeDatabase, host: str, upgrade: Callable[[], object]) -> float:
    writer = Writer(db.lab, host, retry_ms=50, pause_ms=10)
    try:
        began = writer.commit_after(time.monotonic()).ended
        upgrade()
        writer.commit_after(time.monotonic())
    finally:
        writer.stop()
    prove(host != db.address or not db.lost(writer), "the upgrade has lost commits")
    return float(longest_gap(writer, began))


def by_hand(db: UpgradeDatabase) -> float:
    primary = db.await_ready()
    locale = db.sql(primary, "select pg_encoding_to_char(encoding), datcollate from pg_database limit 1")
    as_postgres(db.lab, PREPARE, primary, *locale.split("|"))
    gap = measure(db, BY_HAND, lambda: as_postgres(db.lab, UPGRADE))
    as_postgres(db.lab, f"{NEW_BIN}/pg_ctl -D new stop; rm -r old new")
    return gap


def ours(db: UpgradeDatabase, durability: str) -> float:
    if db.phase():
        db.upgrade("--back", "-y")
    db.command("set", "-p", f"Durability={durability}")
    db.await_ready()
    gap = measure(db, db.address, lambda: db.upgrade("--to", str(NEW)))
    prove(db.server_version(db.await_ready()) == NEW, "the old version still runs")
    return gap


def create(db: UpgradeDatabase, megabytes: int) -> None:
    db.cluster.up(nodes=3, clients=2, takeover_ms=2000)
    db.create()
    db.lab.exec(BY_HAND, "ln", "-sfn", conda_tree(f"postgresql={NEW}"), f"/usr/lib/postgresql/{NEW}")
    db.command("set", "-p", "Access_rules=local all all peer; host replication postgres samenet trust")
    primary = db.settle()
    db.sql(primary, "create table ballast (n serial primary key, filler text)")
    while int(db.sql(primary, BATCH)) < megabytes:
        pass


def main() -> None:
    rounds = min(int(sys.argv[2]) if len(sys.argv) > 2 else ROUNDS_MAX, ROUNDS_MAX)
    megabytes = int(sys.argv[3]) if len(sys.argv) > 3 else 2048
    db = UpgradeDatabase(Cluster(Lab(f"bench-{os.getpid()}"), os.path.abspath(sys.argv[1])))
    gaps: dict[str, list[float]] = {"by hand": [], "ALWAYS": [], "WHILE_POSSIBLE": []}
    try:
        create(db, megabytes)
        for _ in range(rounds):
            if db.phase():
                db.upgrade("--back", "-y")
            for name, values in gaps.items():
                values.append(by_hand(db) if name == "by hand" else ours(db, name))
                print(f"  {name}: {values[-1]:.1f} s, load average {os.getloadavg()[0]:.1f}", flush=True)
    finally:
        db.lab.down()
    for name, values in gaps.items():
        gap = statistics.median(values)
        print(f"major upgrade of {megabytes} MB, {name}: {gap:.1f} s, "
              f"{gap / statistics.median(gaps['by hand']):.2f} times pg_upgrade by hand")


if __name__ == "__main__":
    main()
