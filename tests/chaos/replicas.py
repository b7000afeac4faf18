#!/usr/bin/python3
"""Random faults in a replicated PostgreSQL while clients commit.

    replicas.py BUILD [--faults N] [--minutes M] [--seed S] [--durability D] [--only KIND,...]

A round has one to three faults.  Then the machines and cables are mended, and the database must return to one
primary and two replicas by itself.  The disk of each node loses unsynced writes at a power cut.
Clients write through the address, and to each node directly.  SIGTERM ends the run after its round.

Only a fault that has shown its effect counts.  The first one of a round meets a whole database, so it must.
A later one may find its node or process gone.
"""
import argparse
import atexit
import collections
import os
import random
import signal
import subprocess
import sys
import time
from typing import Callable

sys.path.insert(0, os.path.join(sys.argv[1] if len(sys.argv) > 1 else "build", "tools/lab"))

from cluster_lab import Cluster  # noqa: E402
from clusterlab_lib import LabError  # noqa: E402
from database_lab import Commit, Database, Writer, until  # noqa: E402
from proving_lab import NoEffect, ProvingLab, prove  # noqa: E402

DISK = "/var/lib/postgresql/cluster"
BOOT = f"set -e; ! grep -qs {DISK} /etc/fstab || mount {DISK}; exec /usr/cluster/lib/sc/node-boot"
SETTINGS = ("wal_keep_size=48MB", "min_wal_size=32MB", "max_wal_size=64MB", "max_connections=200")
CHECK_EVERY = 10        # rounds


def two_histories(commits: list[Commit]) -> list[Commit]:
    """Commits of a primary that began after a later primary had acknowledged one."""
    first: dict[int, float] = {}
    for commit in commits:
        first[commit.timeline] = min(commit.ended, first.get(commit.timeline, commit.ended))
    over = {t: min((at for later, at in first.items() if later > t), default=float("inf")) for t in first}
    return [commit for commit in commits if commit.began > over[commit.timeline]]


class Faults:
    """Each fault gets the node that was the primary when the round began, or a replica.
    It returns whether it has shown its effect."""

    def __init__(self, db: Database, rng: random.Random) -> None:
        self.db, self.lab, self.rng = db, db.lab, rng
        self.kinds: dict[str, Callable[[str], bool]] = {
            "crash": self.crash, "pause": self.pause, "partition": self.partition,
            "power_cut": self.power_cut,
            "kill_server": self.kill_server,
            "kill_keeper": lambda node: self.sh(node, "pkill -9 -f '[r]eplica_keeper'"),
            "pause_server": self.pause_server, "switch": self.switch, "full_disk": self.fill_disk,
            "wipe": self.wipe,
        }

    def runs(self, node: str) -> bool:
        return bool(self.lab.status(node).state == "up")

    def sh(self, node: str, script: str) -> bool:
        """Whether all commands have succeeded."""
        try:
            return bool(self.lab.exec(node, "sh", "-ec", script, check=False, timeout=20).returncode == 0)
        except (LabError, subprocess.TimeoutExpired):
            return False        # the node has gone meanwhile

    def length(self) -> float:
        return float(0.02 * 200 ** self.rng.random())          # up to 4 s

    def crash(self, node: str) -> bool:
        if not self.lab.status(node).pid:
            return False
        self.lab.crash(node)
        return not self.lab.status(node).pid

    def power_cut(self, _: str) -> bool:
        return any([self.crash(node) for node in self.rng.sample(self.db.cluster.nodes(), 3)])

    def pause(self, node: str) -> bool:
        if not self.runs(node):
            return False
        self.lab.freeze(node)           # it waits until the kernel confirms that
        time.sleep(self.length())
        self.lab.thaw(node)
        return True

    def kill_server(self, node: str) -> bool:
        return self.sh(node, f"pkill -9 -x -F {self.db.data_dir}/postmaster.pid postgres")

    def pause_server(self, node: str) -> bool:
        self.sh(node, "pkill -STOP -x postgres")
        time.sleep(self.length())
        stood_still = self.sh(node, "pgrep -r T -x postgres")
        self.sh(node, "pkill -CONT -x postgres")
        return stood_still

    def partition(self, node: str) -> bool:
        others = ",".join(n[4:] for n in self.db.cluster.nodes() if n != node)
        before = self.lab.faults().sides
        return bool(self.lab.partition(f"{node[4:]}|{others}") and self.lab.faults().sides != before)

    def switch(self, node: str) -> bool:
        """Returns when the group has left its node, so that the next fault may hit the switch."""
        cluster = self.db.cluster

        def places() -> list[str]:
            status = cluster.status(node)
            return [n for n in cluster.nodes() if cluster.group_state(status, "db-rg", n) == "ONLINE"]

        before = places()
        if before in ([], [node]):
            return False
        with self.lab.popen(node, "timeout", "10", "clrg", "switch", "-n", node, "db-rg",
                            stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as command:
            while command.poll() is None and places() == before:
                pass
            command.kill()
            return command.wait() <= 0 and self.runs(node) and places() != before

    def fill_disk(self, node: str) -> bool:
        """A node that is just booting has not mounted its disk: the directory is on the host's then."""
        full = self.sh(node, f"""mountpoint -q {DISK}
            fallocate -l $(df --output=avail -B1 {DISK} | tail -1) {DISK}/ballast || true
            cat /dev/zero 2>&1 >>{DISK}/ballast | grep -q 'No space left'""")
        self.sh(self.db.member(), "PGPASSWORD=secret timeout 1 psql -h app1 -U writer postgres"
                                  " -c 'create table if not exists more as select generate_series(1, 50000)'"
                                  " -c 'drop table more'")
        return full

    def wipe(self, node: str) -> bool:
        """The keeper restarts the server at once, and that may write while rm runs."""
        data = self.db.data_dir
        return self.sh(node, f"""touch {data}/global/before-the-wipe
            pkill -9 -x postgres
            rm -rf {data}/* || rm -rf {data}/*
            test ! -e {data}/global/before-the-wipe""")


def prove_on_disk(lab: ProvingLab, node: str, path: str) -> None:
    source = lab.sh(node, f"findmnt -no SOURCE -T {path}").strip()
    prove(source == lab.disk_device(node, node), f"{path} of {node} is on {source}, not on its own disk")


def prove_forgetful(cluster: Cluster, node: str) -> None:
    lab = cluster.lab
    prove_on_disk(lab, node, DISK)
    lab.sh(node, f"set -e; cd {DISK}; echo kept >synced; sync synced .; echo kept >unsynced")
    cluster.boot_again(node)
    cluster.wait_members(node=node)
    prove_on_disk(lab, node, DISK)
    left = lab.sh(node, f"set -e; cd {DISK}; grep -ls kept synced unsynced || true; rm -f synced unsynced")
    prove(left.split() == ["synced"], f"after a power cut the disk of {node} has {left.split()}")


def set_up(cluster: Cluster, durability: str) -> Database:
    lab, db = cluster.lab, Database(cluster)
    lab.up(nodes=3, clients=1, stage=cluster.stage, setup=f"{cluster.stage}/usr/cluster/lib/sc/lab-setup",
           boot_hook=BOOT)
    cluster.wait_members()
    for node in cluster.nodes():
        lab.disk_add(node, "1G", nodes=node, kind="virtio")
        device = lab.disk_device(node, node)
        lab.sh(node, f"""set -e; mkfs.ext4 -q -m0 {device}; mkdir -p {DISK}
            echo {device} {DISK} ext4 noauto 0 0 >>/etc/fstab; sync /etc/fstab; mount {DISK}""")
        prove_forgetful(cluster, node)
    db.create("-p", f"Durability={durability}", *(word for s in SETTINGS for word in ("-s", s)))
    db.sql(mend(db), "create extension amcheck")
    return db


def strike(faults: Faults, primary: str, kinds: list[str], counts: collections.Counter[str],
           missed: collections.Counter[str]) -> str:
    """Only the first fault wipes a disk, and that of a replica: otherwise the last copy might go."""
    rng, story = faults.rng, []
    replicas = [node for node in faults.db.cluster.nodes() if node != primary]
    for i in range(rng.choice((1, 2, 3, 3))):
        kind = rng.choice([k for k in kinds if k != "wipe" or i == 0] or ["crash"])
        hits_replica = kind in ("wipe", "switch") or rng.random() < (0.6 if i else 0.2)
        node = rng.choice(replicas) if hits_replica else primary
        shown = faults.kinds[kind](node)
        prove(shown or i, f"{kind} on {node} had no effect")
        (counts if shown else missed)[kind] += 1
        story.append(f"{kind} {node}{'' if shown else ' (hit nothing)'}")
        time.sleep(rng.uniform(0.2, 0.45) if rng.random() < 0.7 else rng.uniform(0, 1.2))  # in an election
    return ", ".join(story)


def mend(db: Database) -> str:
    db.cluster.mend(timeout=90)
    for node in db.cluster.nodes():
        db.lab.sh(node, f"rm -f {DISK}/ballast")
    primary = db.settle(timeout=120)
    for node in db.cluster.nodes():
        prove_on_disk(db.lab, node, f"{db.data_dir}/pg_wal/")
    return primary


def compare_copies(db: Database, primary: str) -> None:
    """A wrong rewind would show only when that replica is elected.  amcheck compares table and index."""
    def rows(node: str) -> set[str]:
        db.sql(node, "select bt_index_check('rows_pkey', true)")
        return set(db.sql(node, "select n from rows").split())

    def await_replay(node: str, lsn: str) -> None:
        until(lambda: db.sql(node, f"select pg_last_wal_replay_lsn() >= '{lsn}'") == "t", db.story)

    def await_on_primary(node: str, copy: set[str]) -> None:
        """A replica may show a row before the primary has ended its commit."""
        until(lambda: copy <= rows(primary), lambda: f"{node} has rows that the primary lacks", 10)

    before, lsn = rows(primary), db.sql(primary, "select pg_current_wal_flush_lsn()")
    for node in set(db.cluster.nodes()) - {primary}:
        await_replay(node, lsn)
        copy = rows(node)
        if not before <= copy:
            raise LabError(f"{node} lacks {len(before - copy)} rows of the primary")
        await_on_primary(node, copy)


def run(db: Database, args: argparse.Namespace) -> bool:
    faults = Faults(db, random.Random(args.seed))
    counts: collections.Counter[str] = collections.Counter()
    missed: collections.Counter[str] = collections.Counter()
    kinds = args.only.split(",") if args.only else list(faults.kinds) + ["crash", "crash", "pause"]
    writers = [Writer(db.lab, db.address, 100, 20)]
    writers += [Writer(db.lab, node, 1000, 40) for node in db.cluster.nodes()]
    primary, rounds, end = db.settle(), 0, time.monotonic() + 60 * args.minutes
    lost: set[int] = set()
    writers[1 + db.cluster.nodes().index(primary)].commit_after(0)
    signal.signal(signal.SIGTERM, lambda *_: setattr(args, "faults", 0))
    for writer in writers:
        atexit.register(writer.stop)
    while counts.total() < args.faults and time.monotonic() < end and not lost:
        began = time.monotonic()
        print(f"{counts.total():4} primary {primary}: ", end="")
        print(strike(faults, primary, kinds, counts, missed), end="", flush=True)
        primary = mend(db)
        writers[0].commit_after(time.monotonic())
        print(f"; whole after {time.monotonic() - began:.1f} s", flush=True)
        faults.sh(primary, "runuser -u postgres -- psql -c 'select pg_switch_wal()'")     # old logs can go
        prove(all(writer.process.poll() is None for writer in writers), "a client has ended")
        rounds += 1
        if rounds % CHECK_EVERY == 0:
            lost = db.lost(*writers)
            compare_copies(db, primary)
    for writer in writers:
        writer.stop()
    commits = [commit for writer in writers for commit in writer.commits]
    compare_copies(db, primary)
    lost, late = db.lost(*writers), two_histories(commits)
    print(", ".join(f"{n} {kind}" for kind, n in sorted(counts.items())))
    print(f"{missed.total()} more hit nothing, and do not count")
    print(f"{counts.total()} faults in {rounds} rounds, {len({c.timeline for c in commits})} primaries, "
          f"{len(commits)} commits: {len(lost)} lost, {len(late)} acknowledged by a replaced primary")
    return not lost and not late


def main() -> int:
    parser = argparse.ArgumentParser(description="Random faults in a replicated PostgreSQL.")
    parser.add_argument("build")
    parser.add_argument("--faults", type=int, default=1000)
    parser.add_argument("--minutes", type=float, default=600, help="stop after this time, too")
    parser.add_argument("--seed", type=int, default=random.randrange(10**6))
    parser.add_argument("--durability", choices=("WHILE_POSSIBLE", "ALWAYS"), default="WHILE_POSSIBLE")
    parser.add_argument("--only", help="kinds of faults")
    args = parser.parse_args()
    cluster = Cluster(ProvingLab(f"replicas-{os.getpid()}"), os.path.abspath(f"{args.build}/stage"))
    print(f"seed {args.seed}", flush=True)
    try:
        good = run(set_up(cluster, args.durability), args)
    except (LabError, NoEffect) as error:
        print(f"\n{error}")
        good = False
    except BaseException:
        cluster.lab.down()
        raise
    if good:
        cluster.lab.down()
    else:
        print(f"The lab stays up for a look.  To remove it: clusterlab --lab {cluster.lab.name} down")
    return not good


if __name__ == "__main__":
    sys.exit(main())
