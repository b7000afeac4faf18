"""A replicated PostgreSQL that subscribes to a server outside the cluster."""
import time

import pytest
from database_lab import until
from streams_lab import AS_POSTGRES, Streams

pytestmark = pytest.mark.long
DATA, FEED = "/var/lib/postgresql/publisher", '"the feed"'
SETTING = "select subsynccommit from pg_subscription"
ROWS = "select string_agg(n::text, ' ' order by n) from fed"


def publish(db, sql, check=True):
    return db.lab.exec("client1", *AS_POSTGRES, "psql", "-XAtq", "-h", "/tmp", "-c", sql, check=check).stdout


@pytest.fixture(scope="module")
def db(make_cluster):
    db = Streams(make_cluster(nodes=3))
    db.create("-p", "Durability=ALWAYS", "-s", "wal_receiver_status_interval=1s")
    db.lab.exec("client1", *AS_POSTGRES, db.program("initdb"), "--no-sync", DATA)
    db.lab.sh("client1", f"echo host all all samenet trust >>{DATA}/pg_hba.conf")
    db.lab.spawn("client1", *AS_POSTGRES, db.program("postgres"), "-D", DATA, "-k", "/tmp", "-h", "*",
                 "--wal_level=logical", "--fsync=off")
    until(lambda: publish(db, "select 1", check=False), lambda: "the publisher does not start")
    publish(db, "create table fed (n int); create publication p for table fed; insert into fed values (1)")
    primary = db.settle()
    db.sql(primary, "create table fed (n int)")
    db.sql(primary, f"create subscription {FEED} connection 'host=client1 user=postgres' publication p "
                    "with (slot_name = feed)")
    until(lambda: db.sql(primary, "select srsubstate from pg_subscription_rel") == "r", db.story)
    return db


def test_a_failover_loses_no_row(db):
    def has_dealt_with_the_row():
        return (db.sql(old, "select count(*) from pg_stat_activity where wait_event = 'SyncRep'") == "1" or
                "t" in publish(db, f"select confirmed_flush_lsn >= '{end}' from pg_replication_slots"))
    old = db.settle()
    # The forecast also says "safe" before the keeper has seen the subscription, so wait for the setting.
    until(lambda: db.sql(old, SETTING) == "on", db.story)
    until(lambda: db.forecast()["code"] == "safe", db.story)
    db.lab.sh(old, "pkill -STOP -f '[w]alsender'")
    publish(db, "insert into fed values (2)")
    end = publish(db, "select pg_current_wal_lsn()").strip()
    until(has_dealt_with_the_row, db.story)
    db.lab.crash(old)
    new = db.settle([node for node in db.cluster.nodes() if node != old])
    publish(db, "insert into fed values (3); select pg_terminate_backend(pid) from pg_stat_replication")
    until(lambda: db.sql(new, ROWS).endswith("3"), db.story)
    assert db.sql(new, ROWS) == "1 2 3"
    db.cluster.mend(60)


def test_a_choice_of_the_user_stays_and_is_named(db):
    primary = db.settle()
    db.sql(primary, f"alter subscription {FEED} set (synchronous_commit = local)")
    until(lambda: f"last commits of the subscription {FEED}" in db.forecast()["text"], db.story)
    assert db.sql(primary, SETTING) == "local"
    db.sql(primary, f"alter subscription {FEED} set (synchronous_commit = off)")
    until(lambda: db.sql(primary, SETTING) == "on", db.story)


def test_the_keeper_does_not_wait_for_its_chores_to_see_one(db):
    """After a repair, the next chores would be 1.8 s away."""
    primary = db.settle()
    seconds = []
    for _ in range(4):
        db.sql(primary, f"select pg_sleep(0.6); alter subscription {FEED} set (synchronous_commit = off)")
        began = time.monotonic()
        until(lambda: db.sql(primary, SETTING) == "on", db.story)
        seconds.append(time.monotonic() - began)
    print(f"FIGURE at most {max(seconds):.2f} s")
    assert min(seconds[1:]) < 0.8
