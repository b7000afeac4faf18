"""An outage of the repository, on disks that the WAL can fill."""
import time

import pytest
from backup_lab import shared_directory
from backup_suite import await_sound, backups, command, flush, rows, start_writer
from database_lab import Database, until

pytestmark = [pytest.mark.long, pytest.mark.timeout(400)]
DISK = "/var/lib/postgresql/cluster"


@pytest.fixture(scope="module")
def db(make_cluster):
    db = Database(make_cluster(nodes=2, takeover_ms=2000))
    for node in db.cluster.nodes():
        db.lab.small_disk(node, DISK, "240M")
    db.create(*shared_directory(db, "backups"), "-swal_keep_size=16MB", "-smax_wal_size=32MB",
              "-smin_wal_size=8MB")
    db.table = "rows"
    return db


@pytest.fixture
def writer(db):
    await_sound(db)
    writer = start_writer(db)
    set_mode(db, "a-w")     # it can still be read, like a store that is full
    yield writer
    writer.stop()
    set_mode(db, "u+w")
    assert db.lost(writer) == set()


def set_mode(db, mode):
    db.lab.sh("node1", f"find /shared/backups -type d -exec chmod {mode} {{}} +")


def write_segments(db, count):
    """Returns whether the primary has lived to the end."""
    node = db.status().get("primary")
    return node and not db.lab.exec(
        node, "runuser", "-u", "postgres", "--", "psql", "-Xq", "-vON_ERROR_STOP=1", check=False,
        input="select txid_current(); select pg_switch_wal(), pg_sleep(0.05);\n" * count).returncode


def fill_disks(db):
    until(lambda: not write_segments(db, 70) and db.story().count("WAL has filled the disk") == 2 and
          "No primary" in db.story(), db.story, 120)


def await_commit(db, writer):
    began = time.monotonic()
    until(lambda: writer.commits[-1].began > began, db.story, 120)
    print(f"FIGURE the first commit after the cure: {time.monotonic() - began:.1f} s")
    db.settle()


def test_the_database_returns_with_the_repository_and_the_archive_has_no_gap(db, writer):
    before = backups(db)
    assert write_segments(db, 5)
    until(lambda: "unarchived WAL fills the disk in" in db.story(), db.story)
    assert 0 < int(db.values(db.settle())["backlog_seconds_left"]) < 600
    fill_disks(db)
    set_mode(db, "u+w")
    await_commit(db, writer)
    await_sound(db)
    assert backups(db) == before
    writer.stop()
    flush(db)
    found = rows(db)
    resize(db, "2G")
    command(db, "restore", "--to", "latest", "-y")
    assert rows(db) == found
    await_sound(db)
    for node in db.cluster.nodes():
        db.lab.sh(node, f"rm -rf {db.data_dir}.before-restore-* {db.data_dir}.diverged")
        db.sql(node, "checkpoint")
    resize(db, "240M")


def resize(db, size):
    for node in db.cluster.nodes():
        db.lab.sh(node, f"mount -o remount,size={size} {DISK}")


def test_a_limit_gives_up_the_archive_and_a_full_backup_follows(db, writer):
    before, term = backups(db), db.status()["election"]["term"]
    command(db, "set", "-p", "Backup_max_backlog=20")
    for _ in range(5):      # more than the disk has
        assert write_segments(db, 14)
        until(lambda: int(db.sql(db.settle(), "select count(*) from pg_ls_archive_statusdir()"
                                              " where name ~ 'ready'")) < 7, db.story)
    assert "WAL was discarded" in db.lab.sh("node1", "cluster status --short | xargs -d'\\n' | tr -s ' '")
    set_mode(db, "u+w")
    # A backup that began in the outage waits 60 s for its discarded WAL, and the next one 60 s more.
    await_sound(db, timeout=240)
    assert [backup["kind"] for backup in backups(db)[len(before):]] == ["full"]
    assert db.status()["election"]["term"] == term
    command(db, "set", "-p", "Backup_max_backlog=0")


@pytest.mark.parametrize("cure", ["Backup_max_backlog=1000", "Backup="])
def test_a_person_can_give_up_the_archive_when_the_disks_are_full(db, writer, cure):
    fill_disks(db)
    command(db, "set", "-p", cure)
    await_commit(db, writer)
    assert write_segments(db, 5)
    command(db, "set", "-p", "Backup_max_backlog=0")
