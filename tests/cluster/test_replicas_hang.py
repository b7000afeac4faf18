"""A primary that hangs, with the default Probe_timeout."""
import time

import pytest
from database_lab import Database, Writer, until
from mariadb_lab import SCHEMA, MariaDatabase, MariaWriter

pytestmark = pytest.mark.long
PROBE_TIMEOUT_S = 30
WAITERS = "select count(*) from pg_stat_activity where wait_event = 'WALWrite' and wait_event_type = 'LWLock'"
WRITERS = "select pid from pg_stat_activity where usename = 'writer'"


def replaced(db, writer, fault):
    """Returns the log of the old primary.  The judge must not have needed the whole Probe_timeout."""
    primary = db.settle()
    timeline = writer.commit_after(time.monotonic()).timeline
    fault(primary)
    gap = writer.gap_before(writer.commit_after(time.monotonic(), timeline))
    print(f"no commit for {gap:.1f} s")
    assert gap < PROBE_TIMEOUT_S - 2 and db.settle() != primary
    return db.cluster.log(primary)


@pytest.fixture(scope="module")
def cluster(make_cluster):
    return make_cluster(nodes=3)


@pytest.fixture(scope="module")
def postgresql(cluster):
    db = Database(cluster)
    db.create()
    return db


@pytest.fixture
def writers():
    started = []
    yield started
    for writer in started:
        writer.stop()


def test_a_stopped_postgresql_is_replaced(postgresql, writers):
    db = postgresql
    writers.append(Writer(db.lab, db.address, retry_ms=100, pause_ms=20))
    log = replaced(db, writers[0], lambda node: db.lab.sh(node, "pkill -STOP -x postgres"))
    assert "of postgres stopped" in log


def test_commits_of_postgresql_hang(postgresql, writers):
    db = postgresql

    def stop_in_write(node):
        """Stops the sessions but one, until one of them holds the lock of the log."""
        pids = " ".join(db.sql(node, WRITERS).split()[1:])
        db.lab.sh(node, f"kill -STOP {pids}; sleep 0.1")
        if all(db.sql(node, WAITERS) != "0" for _ in range(4)):
            return True
        db.lab.sh(node, f"kill -CONT {pids}")

    db.settle()
    writers += [Writer(db.lab, db.address, retry_ms=100, pause_ms=0) for _ in range(4)]
    for writer in writers:
        writer.commit_after(time.monotonic())
    log = replaced(db, writers[0], lambda node: until(lambda: stop_in_write(node), db.story, 200))
    assert "commits hang" in log


def test_commits_of_mariadb_hang(cluster, writers):
    db = MariaDatabase(cluster, "maria", "app2")
    db.create()
    db.sql(db.settle(), SCHEMA)
    writers.append(MariaWriter(db.lab, db.address))
    never = "set global binlog_commit_wait_usec = 600000000, global binlog_commit_wait_count = 1000"
    assert "commits hang" in replaced(db, writers[0], lambda node: db.sql(node, never))
