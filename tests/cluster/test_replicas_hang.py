"""A primary that hangs, with the default Probe_timeout."""
import subprocess
import time

import pytest
from database_lab import Database, Writer, until
from mariadb_lab import SCHEMA, MariaDatabase, MariaWriter

pytestmark = pytest.mark.long
PROBE_TIMEOUT_S = 30
# With commit_delay a session sleeps while it holds the lock of the log.
SLOW_COMMITS = ("set commit_delay = 100000", "set commit_siblings = 0", "select pg_backend_pid()",
                "do 'begin loop perform pg_logical_emit_message(true, user, user); commit; end loop; end'")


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

    def stops_commits(node, pid):
        """Stops the slow session, and resumes it if it did not hold the lock of the log."""
        db.lab.sh(node, f"kill -STOP {pid}")
        stopped = time.monotonic()
        time.sleep(2)
        if all(writer.commits[-1].began < stopped for writer in writers):
            return True
        db.lab.sh(node, f"kill -CONT {pid}; sleep 0.5")

    def stop_in_write(node):
        slow = db.lab.popen(node, "runuser", "-u", "postgres", "--", "env", "-C", "/", "psql", "-XAtq",
                            *(f"--command={sql}" for sql in SLOW_COMMITS), stdout=subprocess.PIPE, text=True)
        pid = slow.stdout.readline().strip()
        writers[0].commit_after(time.monotonic())
        until(lambda: stops_commits(node, pid), db.story)

    db.settle()
    writers += [Writer(db.lab, db.address, retry_ms=100, pause_ms=0) for _ in range(4)]
    for writer in writers:
        writer.commit_after(time.monotonic())
    assert "commits hang" in replaced(db, writers[0], stop_in_write)


def test_commits_of_mariadb_hang(cluster, writers):
    db = MariaDatabase(cluster, "maria", "app2")
    db.create()
    db.sql(db.settle(), SCHEMA)
    writers.append(MariaWriter(db.lab, db.address))
    never = "set global binlog_commit_wait_usec = 600000000, global binlog_commit_wait_count = 1000"
    assert "commits hang" in replaced(db, writers[0], lambda node: db.sql(node, never))
