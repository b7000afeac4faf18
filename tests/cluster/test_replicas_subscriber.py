"""A real subscription to a replicated PostgreSQL 17.  The tests share it, and each leaves it equal."""
import time

import pytest
from database_lab import Writer, until
from streams_lab import Streams, Subscriber

pytestmark = pytest.mark.long
ROWS, FAILOVERS = 10000, 20
HELD = "select count(*) from pg_stat_activity where wait_event = 'WaitForStandbyConfirmation'"


@pytest.fixture(scope="module")
def made(make_cluster):
    db = Streams(make_cluster(nodes=3), version=17)
    db.create_for_streams()
    db.subscriber = Subscriber(db)
    db.subscriber.subscribe()
    return db


@pytest.fixture
def db(made):
    made.cluster.mend(60)
    made.primary = made.settle()
    made.replicas = [node for node in made.cluster.nodes() if node != made.primary]
    made.await_slot("feed", "safe")
    return made


def await_equal(db, primary):
    wanted = [int(n) for n in db.sql(primary, "select n from rows order by n").split()]
    until(lambda: db.subscriber.rows() == wanted,
          lambda: f"differences: {set(db.subscriber.rows()) ^ set(wanted)}\n{db.slot_story()}")
    return wanted


def test_a_dead_replica_does_not_stall_the_consumer(db):
    db.lab.crash(db.replicas[0])
    db.sql(db.primary, "insert into rows values (1)")
    await_equal(db, db.primary)
    db.await_slot("feed", "safe")


@pytest.mark.parametrize("durability", ["ALWAYS", "ASYNC", "WHILE_POSSIBLE"])
def test_the_consumer_never_sees_a_commit_that_the_next_primary_lacks(db, durability):
    db.command("set", "-p", f"Durability={durability}", "-p", "Replica_timeout=60")
    until(lambda: ("can fail over to" in db.story()) == (durability == "ASYNC"), db.story)
    db.settle()
    db.await_slot("feed", "safe")
    before = await_equal(db, db.primary)
    primary = db.lose_log("set synchronous_commit = local; insert into rows values (-1)",
                          lambda: db.sql(db.primary, HELD) == "1" or -1 in db.subscriber.rows())
    assert db.subscriber.rows() == before
    db.sql(primary, f"insert into rows values ({len(before) + 100})")
    assert await_equal(db, primary) == [*before, len(before) + 100]
    db.cluster.mend(60)
    db.command("set", "-p", "Replica_timeout=2")


def test_a_changed_gate_is_named(db):
    db.alter_system(db.primary, "synchronized_standby_slots", "")
    until(lambda: "remove synchronized_standby_slots" in db.story(), db.story)
    assert db.slots()["feed"]["state"] == "syncing"
    db.alter_system(db.primary, "synchronized_standby_slots")
    db.await_slot("feed", "safe")


@pytest.mark.timeout(1200)
def test_each_row_arrives_once_through_twenty_failovers(db):
    writers = [Writer(db.lab, db.address, retry_ms=100, pause_ms=20) for _ in range(2)]
    for i in range(FAILOVERS):
        until(lambda: sum(len(w.commits) for w in writers) >= (i + 1) * ROWS // FAILOVERS, db.story)
        old, began = db.settle(), time.monotonic()
        db.await_slot("feed", "safe")
        safe_after = time.monotonic() - began
        timeline = writers[0].commit_after(time.monotonic()).timeline
        db.command("switch") if i % 2 else db.lab.crash(old)
        gap = writers[0].gap_before(writers[0].commit_after(time.monotonic(), timeline))
        print(f"{'switch' if i % 2 else 'crash'}: safe after {safe_after:.1f} s, gap {gap:.2f} s", flush=True)
        db.cluster.mend(60)
    for writer in writers:
        writer.stop()
    assert len(await_equal(db, db.settle())) >= ROWS
    assert db.lost(*writers) == set()


def test_nothing_stays_when_the_slot_is_dropped_while_a_replica_is_away(db):
    db.lab.crash(db.replicas[0])
    db.subscriber.sql("drop subscription feed")
    until(lambda: not db.slot_names(db.primary) and not db.slot_names(db.replicas[1]), db.slot_story)
    db.cluster.mend(60)
    db.settle()
    until(lambda: not any(db.slot_names(node) for node in db.cluster.nodes()), db.slot_story)
    for node in db.cluster.nodes():
        for name, value in (("hot_standby_feedback", "off"), ("synchronized_standby_slots", "")):
            until(lambda: db.sql(node, f"show {name}") == value, db.slot_story)
