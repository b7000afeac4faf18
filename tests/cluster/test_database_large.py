"""A busy database at its defaults gets a new replica, a backup to S3 and its trial, each at the first try.

GB=5 sets its size; the host needs five times as much, and room for the log."""
import contextlib
import os
import subprocess
import time

import pytest
from backup_lab import S3Server
from backup_suite import command, flush, verdicts
from cluster_lab import Cluster
from clusterlab_lib import Lab
from conftest import BUILD
from database_lab import HOST_BIN, Database, until
from mariadb_lab import SCHEMA, MariaDatabase

GB = float(os.environ.get("GB", 0.3))
LIMIT_S = 300 + 300 * GB
pytestmark = [pytest.mark.long, pytest.mark.timeout(2 * LIMIT_S)]


def fill_postgresql(db):
    """Returns the command of the load."""
    pgbench = ["runuser", "-u", "postgres", "--", f"{HOST_BIN}/pgbench"]
    db.lab.exec("node1", *pgbench, "-iq", f"-s{round(67 * GB)}")
    assert int(db.sql("node1", "select pg_database_size('postgres')")) > GB * 1e9
    return [*pgbench, "-n", "-c4", "-T100000"]


def fill_mariadb(db):
    count = int(GB * 1e6)
    db.sql("node1", f"{SCHEMA}; use shop; create table big (n int primary key, t text);"
                    f"insert into big select seq, repeat(md5(seq), 30) from seq_1_to_{count}")
    return ["mariadb", "shop", "--delimiter=//", "-e", f"loop set @n = floor(rand() * {count});"
            "update big set t = repeat(md5(rand()), 30) where n between @n and @n + 9; end loop"]


def log_bytes(db):
    return int(db.sql("node1", "select pg_current_wal_lsn() - '0/0'" if db.engine == "postgresql" else
                      "show global status like 'Binlog_bytes_written'").split()[-1])


@contextlib.contextmanager
def step(db, title):
    began, before = time.monotonic(), log_bytes(db)
    yield
    seconds, written = time.monotonic() - began, log_bytes(db) - before
    print(f"FIGURE {title}: {seconds:.0f} s, beside {written / seconds / 1e6:.0f} MB/s of log", flush=True)
    assert written > 1e6


@pytest.fixture
def cluster(lab_name, monkeypatch):
    monkeypatch.setattr("database_lab.SMALL", ())
    monkeypatch.setattr("mariadb_lab.SMALL", ())
    cluster = Cluster(Lab(lab_name), str(BUILD / "stage"))
    try:
        cluster.up(nodes=2, takeover_ms=5000)
        yield cluster
    finally:
        cluster.lab.down()


@pytest.mark.parametrize("kind, fill", [(Database, fill_postgresql), (MariaDatabase, fill_mariadb)])
def test_each_works_at_the_first_try(cluster, kind, fill):
    def run(line):
        cluster.cmd("node1", *line.split(), check=True, timeout=LIMIT_S)

    def count_in_logs(node, text):
        return int(db.lab.sh(node, f"cat /var/cluster/logs/DS/*/*/output.txt | grep -ac '{text}'; true"))
    db, s3 = kind(cluster), S3Server(cluster.lab)
    s3.start()
    db.create(*s3.options(db, "empty"))       # so the servers start with archive_mode
    command(db, "set", "-p", "Backup=")
    run("clrs disable -n node2 db db-primary")
    db.lab.sh("node2", f"rm -r {db.data_dir}")
    load = db.lab.popen("node1", *fill(db), stdout=subprocess.DEVNULL)
    copies = count_in_logs("node2", "copying the data of the primary")
    with step(db, "a new replica"):
        run("clrs enable -n node2 db db-primary")
        db.settle(timeout=LIMIT_S)
    with step(db, "a backup"):
        command(db, "set", *s3.options(db, "large"))
        until(lambda: db.status()["backup"]["last_backup_at"], db.story, LIMIT_S)
    with step(db, "its trial"):
        run("cluster database verify db")
    with step(db, "the rest of the log"):
        flush(db)
    assert load.poll() is None and db.settle() == "node1" and verdicts(db) == ["proved"]
    assert count_in_logs("node2", "copying the data of the primary") == copies + 1
    assert not count_in_logs("node1", " backup: ") and not count_in_logs("node2", "is tried again")
