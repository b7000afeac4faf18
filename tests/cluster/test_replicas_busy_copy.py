"""A new copy, while the primary writes more than it keeps."""
import pytest
from database_lab import Database, until
from operation_lab import Terminal

pytestmark = [pytest.mark.long, pytest.mark.timeout(300)]
SLOTS = "select count(*) from pg_replication_slots"


@pytest.fixture(scope="module")
def db(make_cluster):
    db = Database(make_cluster(nodes=2, takeover_ms=2000))
    db.lab.small_disk("node1", "/var/lib/postgresql/cluster", "300M")
    db.create("-swal_keep_size=8MB", "-smax_wal_size=16MB", "-smin_wal_size=8MB",
              "-slog_replication_commands=on")
    program = db.sql("node2", "select setting || '/pg_basebackup' from pg_config where name = 'BINDIR'")
    db.lab.sh("node2", f"mv {program} {program}.real; cat >{program}; chmod 755 {program}",
              input='#!/bin/sh -e\n"$0.real" "$@"; touch /tmp/copied\n'
                    'while [ -e /tmp/copied ]; do sleep 0.1; done')
    return db


def await_copied(db):
    until(lambda: db.lab.sh("node2", "find /tmp -name copied"), db.story)


def write_segments(db, count):
    for _ in range(count):
        db.sql("node1", "select pg_logical_emit_message(false, '', ''), pg_switch_wal(); checkpoint")


def copies(db):
    return int(db.lab.sh("node1", "grep -c 'command: BASE_BACKUP' /var/cluster/logs/db.log"))


def test_the_primary_holds_the_wal_until_the_copy_has_caught_up(db):
    before, terminal = copies(db), Terminal(db, "node1", "recopy", "-n", "node2")
    await_copied(db)
    write_segments(db, 12)
    db.lab.sh("node2", "rm /tmp/copied")
    db.settle(timeout=30)
    assert terminal.wait() == 0 and copies(db) == before + 1
    until(lambda: db.sql("node1", SLOTS) == "0", db.story)


def test_it_gives_that_up_before_its_disk_is_full_and_the_status_tells(db):
    terminal = Terminal(db, "node1", "recopy", "-n", "node2")
    await_copied(db)
    write_segments(db, 40)
    until(lambda: db.sql("node1", SLOTS) == "0", db.story)
    write_segments(db, 2)
    db.lab.sh("node2", "rm /tmp/copied")
    await_copied(db)
    until(lambda: "WAL that the last copy needed" in db.story(), db.story)
    db.lab.sh("node2", "rm /tmp/copied")
    assert terminal.wait() == 0
    until(lambda: "the last copy needed" not in db.story(), db.story)
