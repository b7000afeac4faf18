#!/usr/bin/python3
"""A replicated PostgreSQL under Parhelion and under Patroni, on the same simulated machines.

    replicas.py STAGE [ROUNDS [PART ...]]

PART: failover, switch, reports, patroni, pgbench, protection, release.
switch is the planned switch of failover alone; with it, patroni measures only that, too.
protection compares a database that has TLS and backups with one that has neither.
release compares with release 0.3.0, which has no TLS and does not drain; so both are switched off.

Prints medians, and their ratios.  Patroni has its shortest documented timers and synchronous_mode.
It has no address, so its client tries all nodes.  In that mode its new primary at first commits without a
replica, and ours does not.  So a second switch compares synchronous_mode_strict with Durability=ALWAYS.
"""
import collections
import math
import os
import re
import statistics
import sys
import time
from typing import Callable

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..",
                                os.environ.get("BUILD", "build"), "tools/lab"))

from backup_lab import shared_directory  # noqa: E402
from cluster_lab import Cluster  # noqa: E402
from clusterlab_lib import Lab  # noqa: E402
from database_lab import SCHEMA, SMALL, Database, Writer, until  # noqa: E402
from proving_lab import prove  # noqa: E402
from replicas_peers import ByHand, Patroni  # noqa: E402
from scale_lab import build_release  # noqa: E402

Times = dict[str, list[float]]
PARTS = ("failover", "switch", "reports", "patroni", "pgbench", "protection", "release")
RELEASE = "3d5aebd4"
PATRONI_ROUNDS = 3
PGBENCH = ("env", "PGPASSWORD=secret", "pgbench", "-U", "writer")
LOAD_TPS = "200"        # during a switch; the lab has the processors of one machine
PGBENCH_S = "1"
PGBENCH_PAIRS = 10      # in a round
PROTECTED_S = "5"       # so long that the archive works during a run, and not during the next one
PLAIN, PLAIN_PORT = ("-p", "Replication_tls=OFF"), 5434


def gap(writers: list[Writer], blow: Callable[[], object]) -> float:
    """From the last commit of the old primary to the first of the new one."""
    timeline, began = max(c.timeline for w in writers for c in w.commits[-1:]), time.monotonic()
    blow()
    while not (new := [c.ended for w in writers for c in w.commits[-2000:] if c.timeline > timeline]):
        if time.monotonic() > began + 120:
            sys.exit("replicas: no new primary")
        time.sleep(0.2)
    return min(new) - max(c.ended for w in writers for c in w.commits if c.timeline <= timeline)


def switch_gap(lab: Lab, host: str, writers: list[Writer], switch: Callable[[], object]) -> float:
    load = lab.popen("client1", "sh", "-c",
                     f"{' '.join(PGBENCH)} -n -h {host} -c4 -R{LOAD_TPS} -T60 postgres >/dev/null 2>&1")
    time.sleep(3)
    try:
        prove(load.poll() is None, "pgbench does not run")
        return gap(writers, switch)
    finally:
        load.terminate()
        load.wait()


def with_reports(db: Database, primary: str, measure: Callable[[], float]) -> float:
    """On each replica a report holds up the replay, because the primary has removed rows that it may need."""
    replicas = [node for node in db.cluster.nodes() if node != primary]
    waits = "select wait_event from pg_stat_activity where backend_type = 'startup'"
    db.sql(primary, "create table if not exists report (n int); insert into report values (1)")
    for node in replicas:
        until(lambda: db.sql(node, "select to_regclass('report')"), db.story)
    reports = [db.client(node, "hold", "begin isolation level repeatable read", "select from report")
               for node in replicas]
    db.sql(primary, "delete from report")
    db.sql(primary, "vacuum (truncate off) report")
    for node in replicas:
        until(lambda: db.sql(node, waits) == "RecoveryConflictSnapshot", db.story, 10)
    try:
        return measure()
    finally:
        for report in reports:
            report.kill()
            report.communicate()


def measure_reports(db: Database, rounds: int) -> Times:
    times: Times = {"lost, reports": [], "switch, reports": []}
    writer = Writer(db.lab, db.address)

    def lose(node: str) -> float:
        time.sleep(2)
        return gap([writer], lambda: db.lab.crash(node))

    for _ in range(rounds):
        primary = db.settle()
        times["lost, reports"].append(with_reports(db, primary, lambda: lose(primary)))
        db.cluster.mend()
        times["switch, reports"].append(with_reports(
            db, db.settle(), lambda: switch_gap(db.lab, db.address, [writer], lambda: db.command("switch"))))
    writer.stop()
    return times


def measure_ours(db: Database, rounds: int) -> Times:
    lab = db.lab
    times: Times = {"lost": [], "switch": [], "back": [], "strict": []}
    writer = Writer(lab, db.address)
    for _ in range(rounds):
        primary = db.settle()
        time.sleep(2)
        times["lost"].append(gap([writer], lambda: lab.crash(primary)))
        time.sleep(1.5)
        began = time.monotonic()
        lab.boot(primary)
        db.settle()
        times["back"].append(time.monotonic() - began)
        times["switch"].append(switch_gap(lab, db.address, [writer], lambda: db.command("switch")))
    db.command("set", "-p", "Durability=ALWAYS")
    for _ in range(rounds):
        db.settle()
        times["strict"].append(switch_gap(lab, db.address, [writer], lambda: db.command("switch")))
    db.command("set", "-p", "Durability=WHILE_POSSIBLE")
    writer.stop()
    if db.lost(writer):
        sys.exit("replicas: acknowledged rows are missing")
    return times


def measure_switch(db: Database, rounds: int) -> Times:
    times: Times = {"switch": []}
    writer = Writer(db.lab, db.address)
    for _ in range(rounds):
        db.settle()
        times["switch"].append(switch_gap(db.lab, db.address, [writer], lambda: db.command("switch")))
    writer.stop()
    if db.lost(writer):
        sys.exit("replicas: acknowledged rows are missing")
    return times


def new_database(lab: Lab, stage: str, *options: str) -> Database:
    lab.down()
    db = Database(Cluster(lab, stage))
    db.cluster.up(nodes=3)
    db.create(*options)
    lab.exec("client1", *PGBENCH, "-i", "-s2", "-h", db.address, "postgres")
    return db


def compare_release(lab: Lab, stage: str, rounds: int) -> None:
    old = measure_ours(new_database(lab, build_release(RELEASE)), rounds)
    db = new_database(lab, stage, *PLAIN)
    db.cluster.cmd("node1", "clrg", "set", "-p", "Drain_timeout=0", "db-rg", check=True)
    for key, times in measure_ours(db, rounds).items():
        now, then = statistics.median(times), statistics.median(old[key])
        print(f"{key}, relative to {RELEASE}; goal 1: {now / then:.2f} "
              f"({now * 1000:.0f} ms and {then * 1000:.0f} ms)", flush=True)


def measure_patroni(lab: Lab, rounds: int, only_switch: bool) -> Times:
    patroni = Patroni(lab)
    times: Times = {"lost": [], "switch": [], "strict": []}
    lab.exec("client1", *PGBENCH, "-i", "-s2", "-h", patroni.settle(), "postgres")
    writers = [Writer(lab, node, retry_ms=100) for node in patroni.nodes]
    for _ in range(rounds):
        if not only_switch:
            leader = patroni.settle()
            time.sleep(2)
            times["lost"].append(gap(writers, lambda: lab.crash(leader)))
            lab.boot(leader)
            patroni.start(leader)
        times["switch"].append(switch_gap(lab, patroni.settle(), writers, patroni.switch))
    patroni.be_strict()
    for _ in range(0 if only_switch else rounds):
        times["strict"].append(switch_gap(lab, patroni.settle(), writers, patroni.switch))
    for writer in writers:
        writer.stop()
    return times


def tps(lab: Lab, host: str, port: int, sslmode: str = "disable", seconds: str = PGBENCH_S) -> float:
    done = lab.exec("client1", *PGBENCH, "-nh", host, "-p", str(port), "-c4", "-T", seconds,
                    f"dbname=postgres sslmode={sslmode}")
    return float(re.findall(r"tps = ([\d.]+)", done.stdout)[0])


def mean_ratio(ratios: list[float]) -> str:
    """The geometric mean with its confidence interval."""
    logs = [math.log(ratio) for ratio in ratios]
    mean, n = statistics.mean(logs), len(logs)
    student = 1.96 + 2.4 / (n - 1) + 3 / (n - 1) ** 2      # t for 95 %, within 1 % from five values on
    margin = student * statistics.stdev(logs) / math.sqrt(n)
    return f"{math.exp(mean):.3f} (95 %: {math.exp(mean - margin):.3f} to {math.exp(mean + margin):.3f})"


def compare_pgbench(db: Database, rounds: int) -> None:
    """Both databases are on the same nodes, so the idle cluster is a load for both.  The speed of the host
    drifts within seconds, so the runs are short.  Each round begins with new tables."""
    primary = db.settle()
    prove(db.sql(primary, "select count(*) from pg_stat_ssl where ssl") == "0", "a replica uses TLS")
    sides = [(db.address, 5432), (primary, ByHand(db, primary).port)]
    pairs = []
    for _ in range(rounds):
        for host, port in sides:
            db.lab.exec("client1", *PGBENCH, "-i", "-s2", "-h", host, "-p", str(port), "postgres")
        for host, port in sides:
            tps(db.lab, host, port)     # until the replicas have applied the tables
        for _ in range(PGBENCH_PAIRS):
            pairs.append({port: tps(db.lab, host, port) for host, port in sides})
            sides.reverse()
        sides.reverse()
    ours = [rates.pop(5432) / rates.popitem()[1] for rates in pairs]
    print(f"pgbench, relative to the same replication by hand: {mean_ratio(ours)} from {len(ours)} pairs, "
          f"single ones {min(ours):.2f} to {max(ours):.2f}; goal 0.97")


def median_failover(db: Database, rounds: int) -> float:
    writer, gaps = Writer(db.lab, db.address), []
    for _ in range(rounds):
        primary = db.settle()
        time.sleep(2)
        gaps.append(gap([writer], lambda: db.lab.crash(primary)))
        db.cluster.mend()
    writer.stop()
    prove(not db.lost(writer), "acknowledged rows are missing")
    return statistics.median(gaps)


def await_protection(db: Database) -> None:
    """The first backup and its trial are no steady load."""
    def is_calm() -> bool:
        values = db.values(db.settle())
        return (values.get("tls") == "required" and values.get("archive") == "ok" and
                "restored_at" in values and "backup_task" not in values)
    until(is_calm, db.story, 300)


def compare_protected_pgbench(db: Database, rounds: int) -> None:
    """The database without protection is on the same nodes, and has the same primary."""
    primary, plain = db.settle(), Database(db.cluster, "plain")
    nodes = [primary, *(node for node in db.cluster.nodes() if node != primary)]
    plain.command("create", "--port", str(PLAIN_PORT), "-n", ",".join(nodes), *SMALL, *PLAIN)
    db.lab.exec(primary, "runuser", "-u", "postgres", "--", "psql", "-p", str(PLAIN_PORT), "-c", SCHEMA)
    await_protection(db)
    runs = []
    for _ in range(rounds):
        for port in (5432, PLAIN_PORT):
            db.lab.exec("client1", *PGBENCH, "-i", "-s2", "-h", primary, "-p", str(port), "postgres")
            tps(db.lab, primary, port, seconds=PROTECTED_S)     # until the tables are applied and archived
        sides = [(5432, "disable"), (PLAIN_PORT, "disable"), (5432, "require")]
        for order in (sides, sides[::-1]):
            runs.append({side: tps(db.lab, primary, *side, PROTECTED_S) for side in order})
    for mode, what in (("disable", "pgbench with TLS and backups, relative to neither; goal 0.95"),
                       ("require", "the same if its clients use TLS, too")):
        ratios = [run[5432, mode] / run[PLAIN_PORT, "disable"] for run in runs]
        print(f"{what}: {mean_ratio(ratios)} from {len(ratios)} pairs")


def compare_protection(lab: Lab, stage: str, rounds: int) -> None:
    """Each database fails over alone, in a new cluster."""
    gaps = {}
    for protects in (False, True):
        lab.down()
        db = Database(Cluster(lab, stage))
        db.cluster.up(nodes=3)
        db.create(*(shared_directory(db, "backups") if protects else PLAIN))
        if protects:
            await_protection(db)
        gaps[protects] = median_failover(db, rounds)
    print(f"failover with TLS and backups, relative to neither; goal 1.10: {gaps[True] / gaps[False]:.3f} "
          f"({gaps[True] * 1000:.0f} ms and {gaps[False] * 1000:.0f} ms)", flush=True)
    compare_protected_pgbench(db, rounds)


def print_memory(db: Database) -> None:
    text = db.lab.sh(db.settle(), "pgrep -f '[r]eplica_(keeper|probe)' | xargs -I@ cat /proc/@/smaps_rollup")
    kib: collections.Counter[str] = collections.Counter()
    for name, value in re.findall(r"(\w+): +(\d+) kB", text):
        kib[name] += int(value)
    print(f"memory of keeper and probe: {kib['Pss'] / 1024:.1f} MB with its share of libraries (goal 5), "
          f"{kib['Rss'] / 1024:.1f} MB resident, {kib['Anonymous'] / 1024:.1f} MB its own")


def print_times(ours: Times, theirs: Times, takeover_ms: int) -> None:
    for key, what, goal in (("lost", "machine of the primary lost", f"{takeover_ms + 200} ms, 30 x"),
                            ("switch", "planned switch under load", "500 ms, 8 x"),
                            ("strict", "the same, if each commit needs a replica", "500 ms, 8 x"),
                            ("back", "from the boot of the former primary to a replica", "5000 ms"),
                            ("lost, reports", "machine lost, with a report on each replica", "as without"),
                            ("switch, reports", "planned switch, with the same", "as without")):
        if key not in ours:
            continue
        median = statistics.median(ours[key])
        line = f"{what}: {median * 1000:.0f} ms ({min(ours[key]) * 1000:.0f} to {max(ours[key]) * 1000:.0f})"
        if theirs.get(key):
            other = statistics.median(theirs[key])
            line += f"; Patroni {other * 1000:.0f} ms, {other / median:.1f} x"
        print(f"{line}; goal {goal}", flush=True)


def main() -> None:
    stage, rounds = os.path.abspath(sys.argv[1]), int(sys.argv[2]) if len(sys.argv) > 2 else 7
    parts = sys.argv[3:] or [part for part in PARTS if part != "switch"]
    if unknown := set(parts) - set(PARTS):
        sys.exit(f"there is no part {min(unknown)}; choose from {', '.join(PARTS)}")
    lab, theirs = Lab(f"bench-{os.getpid()}"), Times()
    try:
        if "patroni" in parts:
            lab.up(nodes=3, clients=1)
            theirs = measure_patroni(lab, min(rounds, PATRONI_ROUNDS),
                                     "switch" in parts and "failover" not in parts)
            print("Patroni:", {key: [round(s, 1) for s in v] for key, v in theirs.items()}, flush=True)
        if set(parts) - {"patroni", "pgbench", "protection", "release"}:
            db = new_database(lab, stage)
        if "failover" in parts:
            print_times(measure_ours(db, rounds), theirs, db.cluster.status()["takeover_time_ms"])
            print_memory(db)
        if "switch" in parts:
            print_times(measure_switch(db, rounds), theirs, db.cluster.status()["takeover_time_ms"])
        if "reports" in parts:
            print_times(measure_reports(db, rounds), {}, db.cluster.status()["takeover_time_ms"])
        if "pgbench" in parts:
            compare_pgbench(new_database(lab, stage, *PLAIN), rounds)
        if "protection" in parts:
            compare_protection(lab, stage, rounds)
        if "release" in parts:
            compare_release(lab, stage, rounds)
    finally:
        lab.down()


if __name__ == "__main__":
    main()
