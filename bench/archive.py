#!/usr/bin/python3
"""How fast a replicated PostgreSQL archives, relative to a tuned pgBackRest by hand.

    archive.py STAGE [ROUNDS]

Both drain the same backlog of WAL in turns, on one node: to a directory, and to an S3 store 20 ms away.  The
server by hand pushes asynchronously, with zstd and 8 processes.
"""
import os
import statistics
import sys
import time

HERE = os.path.dirname(os.path.abspath(__file__))
sys.path.insert(0, os.path.join(HERE, "..", os.environ.get("BUILD", "build"), "tools/lab"))

from backup_lab import S3_HOST, S3_PORT, S3Server, shared_directory  # noqa: E402
from cluster_lab import Cluster  # noqa: E402
from clusterlab_lib import Lab  # noqa: E402
from database_lab import HOST_BIN, Database, until  # noqa: E402

FAR_PORT, ROUND_TRIP_MS = 8444, 20
CONFIG = "/run/cluster/replicas/db-primary/archive.conf"
LOAD = ("create table load as select n, md5(n::text), repeat(' ', 200) from generate_series(1, 1500000) n;"
        "drop table load; select pg_switch_wal()")


class Server:
    def __init__(self, lab: Lab, data_dir: str, port: int, segment_mb: int) -> None:
        self.lab, self.dir, self.port, self.segment_mb = lab, data_dir, port, segment_mb
        self.rates: list[float] = []

    def sh(self, script: str) -> str:
        return str(self.lab.exec("node1", "runuser", "-u", "postgres", "--", "env", "-C", "/",
                                 f"PGPORT={self.port}", "sh", "-ec", script).stdout)

    def start_by_hand(self) -> None:
        """In the repository that the cluster has now."""
        tool = f"pgbackrest --config={self.dir}.conf --stanza=hand{self.port}"
        self.sh(f"""rm -rf {self.dir}*; {HOST_BIN}/initdb -Nk --wal-segsize={self.segment_mb} {self.dir}
            grep -E '^(.global|repo1|compress|log)' {CONFIG} >{self.dir}.conf
            printf '%s\\n' archive-async=y process-max=8 spool-path={self.dir}.spool '[hand{self.port}]' \\
                pg1-path={self.dir} pg1-port={self.port} >>{self.dir}.conf
            printf '%s\\n' archive_mode=on max_wal_size=1GB "archive_command='{tool} archive-push %p'" \\
                >>{self.dir}/postgresql.conf
            {HOST_BIN}/pg_ctl -D {self.dir} -l {self.dir}.log start; {tool} stanza-create""")

    def drain_backlog(self) -> None:
        archiver = f"-P $(head -1 {self.dir}/postmaster.pid) -f archiver"
        waiting = self.sh(f"""pkill -STOP {archiver}; psql -Xqc "{LOAD}" -c checkpoint >/dev/null; sync
                              ls {self.dir}/pg_wal/archive_status/*.ready""").split()
        began = time.monotonic()
        self.sh(f"pkill -CONT {archiver}; for file in {' '.join(waiting)}; do"
                " while [ -e $file ]; do sleep 0.02; done; done")
        self.rates.append(len(waiting) * self.segment_mb / (time.monotonic() - began))


def measure(db: Database, title: str, rounds: int) -> None:
    until(lambda: "full" in db.command("backup", "--list").stdout and not db.status()["backup"]["tasks"],
          db.story)
    db.command("verify")        # or it would begin by itself
    ours = Server(db.lab, db.data_dir, 5432, 4)
    by_hand = [Server(db.lab, f"/var/lib/postgresql/hand{mb}", 5500 + mb, mb) for mb in (4, 16)]
    for server in by_hand:
        server.start_by_hand()
    for server in [ours, *by_hand] * rounds:
        server.drain_backlog()
    for server in by_hand:
        server.sh(f"{HOST_BIN}/pg_ctl -D {server.dir} -m immediate stop")
        own, other = statistics.median(ours.rates), statistics.median(server.rates)
        print(f"{title}: {own:.0f} MiB/s; by hand with segments of {server.segment_mb} MB {other:.0f} MiB/s;"
              f" ratio {own / other:.2f}", flush=True)


def main() -> None:
    db = Database(Cluster(Lab(f"bench-{os.getpid()}"), os.path.abspath(sys.argv[1])))
    rounds = int(sys.argv[2]) if len(sys.argv) > 2 else 3
    try:
        db.cluster.up(nodes=2, takeover_ms=5000)
        db.create(*shared_directory(db, "backups"))
        measure(db, "a directory", rounds)
        s3 = S3Server(db.lab)
        s3.start()
        with open(os.path.join(HERE, "far_port.py"), encoding="utf-8") as relay:
            db.lab.spawn(S3_HOST, "/usr/bin/python3", "-c", relay.read(),
                         *map(str, (FAR_PORT, S3_PORT, ROUND_TRIP_MS)))
        until(lambda: s3.request(f"https://{S3_HOST}:{FAR_PORT}/backups/probe"), lambda: "the relay answers")
        db.command("set", *(word.replace(str(S3_PORT), str(FAR_PORT)) for word in s3.options(db, "far")))
        measure(db, f"S3, {ROUND_TRIP_MS} ms away", rounds)
    finally:
        db.lab.down()


if __name__ == "__main__":
    main()
