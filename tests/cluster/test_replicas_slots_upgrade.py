"""An upgrade from PostgreSQL 17, whose pg_upgrade keeps logical slots."""
import time

import pytest
from database_lab import Database, Writer, until

pytestmark = [pytest.mark.long, pytest.mark.timeout(480)]


def test_a_slot_with_changes_to_send_is_refused_before_the_stop(make_cluster):
    db = Database(make_cluster(nodes=2, takeover_ms=2000), version=17)
    db.create("-s", "wal_level=logical", "-s", "autovacuum=off")
    db.install(18)
    primary, term = db.settle(), db.status()["election"]["term"]
    db.sql(primary, "select pg_create_logical_replication_slot('feed', 'test_decoding', failover => true)")
    consumer = db.lab.popen(primary, "runuser", "-u", "postgres", "--", "env", "-C", "/",
                            "/usr/lib/postgresql/17/bin/pg_recvlogical", "-h", "/run/postgresql",
                            *"-d postgres -S feed --start -f /tmp/feed -F 1 -s 1 --no-loop".split())
    writer = Writer(db.lab, db.address, pause_ms=100)
    writer.commit_after(time.monotonic())
    done = db.command("upgrade", "--to", "18", check=False)
    writer.stop()
    assert done.returncode and "logical slot feed" in done.stderr, done.stdout + done.stderr
    assert db.status()["election"]["term"] == term

    end = db.sql(primary, "select pg_current_wal_lsn()")
    sent = f"select confirmed_flush_lsn >= '{end}' from pg_replication_slots where slot_name = 'feed'"
    until(lambda: db.sql(primary, sent) == "t", db.story)
    db.command("upgrade", "--to", "18")
    consumer.wait()
    assert db.sql(primary, "select count(*) from pg_replication_slots where slot_name = 'feed'") == "1"
