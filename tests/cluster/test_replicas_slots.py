"""Physical replication slots on PostgreSQL 15, 17 and 18, and consumers that are slow or gone."""
import re
import time

import pytest
from cluster_lab import Cluster
from clusterlab_lib import Lab
from conftest import BUILD
from database_lab import HOST_VERSION, Writer, until
from streams_lab import AS_POSTGRES, Streams

pytestmark = pytest.mark.long
SEGMENT = 4 << 20
BURN = "select pg_logical_emit_message(true, 'test', 'x'); select pg_switch_wal();"
CAUGHT_UP = "select active and restart_lsn >= pg_current_wal_flush_lsn() from pg_replication_slots"
REPLICAS_WITH_ALL_WAL = "select count(*) from pg_stat_replication where sent_lsn >= pg_current_wal_lsn()"
DROP_ALL = "select pg_drop_replication_slot(slot_name) from pg_replication_slots"


@pytest.fixture(scope="module", params=sorted({HOST_VERSION, 17, 18}))
def made(request, lab_name):
    db = Streams(Cluster(Lab(lab_name), str(BUILD / "stage")), version=request.param)
    try:
        db.cluster.up(nodes=3)
        db.create_for_streams("-s", "wal_keep_size=16MB", "-s", "wal_sender_timeout=120s")
        yield db
    finally:
        db.lab.down()


@pytest.fixture
def db(made):
    made.primary, made.consumers = made.settle(), []
    made.replicas = [node for node in made.cluster.nodes() if node != made.primary]
    yield made
    for pid in made.consumers:
        made.lab.sh("client1", f"kill -KILL {pid}", check=False)
    made.cluster.mend(60)
    primary = made.settle()
    until(lambda: made.sql(primary, "select count(*) from pg_replication_slots where active") == "0",
          made.slot_story)
    made.sql(primary, DROP_ALL)
    until(lambda: not any(made.slot_names(node) for node in made.cluster.nodes()), made.slot_story)


def receive(db, directory):
    db.sql(db.primary, "select pg_create_physical_replication_slot('feed', true)")
    db.lab.exec("client1", *AS_POSTGRES, "mkdir", directory)
    db.consumers.append(db.consumer("pg_receivewal", "-D", directory, "--slot=feed", "--synchronous"))
    until(lambda: db.slots()["feed"]["active"], db.slot_story)
    db.await_slot("feed", "safe")


def signal(db, name):
    db.lab.sh("client1", f"kill -{name} {' '.join(map(str, db.consumers))}")


def log(db, node):
    return db.lab.sh(node, "cat /var/cluster/logs/db.log")


def await_story(db, words):
    until(lambda: words in db.story(), db.story)


def test_a_database_without_slots_gets_nothing(db):
    assert db.command("slots").stdout == "Database db has no replication slots.\n"
    for node in db.cluster.nodes():
        assert db.slot_names(node) == []
        assert db.sql(node, "show hot_standby_feedback") == "off"
        assert db.sql(node, "show primary_slot_name") == ""
        assert not [name for name in db.values(node) if name.startswith("slot")]
    assert db.sql(db.primary, "show max_slot_wal_keep_size") == "10GB"


def test_pg_receivewal_has_no_gap_after_failovers(db):
    """It is stopped while far more than wal_keep_size is written, so only the copies keep its log."""
    receive(db, "/tmp/wal")
    writer = Writer(db.lab, db.address, retry_ms=100, pause_ms=10)
    for crashes in (True, False, True, False):
        old = db.settle()
        db.await_slot("feed", "safe")
        signal(db, "STOP")
        db.sql(old, BURN * 12 + "checkpoint")
        end = db.sql(old, "select pg_current_wal_lsn()")
        for node in set(db.cluster.nodes()) - {old}:
            until(lambda: db.sql(node, f"select pg_last_wal_replay_lsn() >= '{end}'") == "t", db.story)
            db.sql(node, "checkpoint")
        timeline = writer.commit_after(time.monotonic()).timeline
        db.lab.crash(old) if crashes else db.command("switch")
        writer.commit_after(time.monotonic(), timeline)
        db.sql(until(lambda: db.status().get("primary"), db.story), "checkpoint")
        signal(db, "CONT")
        db.cluster.mend(60)
        caught_up = f"select restart_lsn > '{end}' from pg_replication_slots where slot_name = 'feed'"
        until(lambda: db.sql(db.settle(), caught_up) == "t", db.slot_story)
    writer.stop()
    primary = db.settle()
    last = db.sql(primary, "select pg_walfile_name(pg_switch_wal())")
    until(lambda: last in db.lab.sh("client1", "ls /tmp/wal").split(), db.slot_story)
    whole = [name for name in db.lab.sh("client1", "ls /tmp/wal").split() if len(name) == 24]
    numbers = sorted({int(name[8:16], 16) * (2**32 // SEGMENT) + int(name[16:], 16) for name in whole})
    assert len(numbers) > 48 and numbers == list(range(numbers[0], numbers[-1] + 1))
    assert len({name[:8] for name in whole}) == 5
    assert db.lost(writer) == set()


def test_pg_receivewal_may_be_ahead_of_the_next_primary(db):
    """The limit that docs/databases-clients.md states, and its cure."""
    receive(db, "/tmp/ahead")
    db.command("set", "-p", "Replica_timeout=60")
    primary = db.lose_log(f"set synchronous_commit = local; {BURN * 2}",
                          lambda: db.sql(db.primary, CAUGHT_UP) == "t")
    until(lambda: "is not in this server's history" in log(db, primary), db.slot_story)
    timeline = db.sql(primary, "select substr(pg_walfile_name(pg_current_wal_lsn()), 1, 8)")
    fork = db.lab.sh(primary, f"tail -n 1 {db.data_dir}/pg_wal/{timeline}.history").split()[1]
    first = db.sql(primary, f"select substr(pg_walfile_name('{fork}'), 9)")
    signal(db, "STOP")
    for name in db.lab.sh("client1", "ls /tmp/ahead").split():
        if "history" not in name and name[8:] >= first:
            db.lab.sh("client1", f"rm /tmp/ahead/{name}")
    signal(db, "CONT")
    until(lambda: db.sql(primary, CAUGHT_UP) == "t", db.slot_story)
    db.cluster.mend(60)
    db.command("set", "-p", "Replica_timeout=2")


@pytest.mark.parametrize("fault", ["stopped", "vanished"])
def test_a_consumer_does_not_hold_up_a_switch(db, fault):
    """The server would wait for wal_sender_timeout, or be killed."""
    receive(db, f"/tmp/{fault}")
    db.sql(db.primary, "select pg_create_logical_replication_slot('changes', 'test_decoding')")
    db.consumers.append(db.consumer("pg_recvlogical", "-d", "postgres", "--slot=changes", "--start", "-f",
                                    f"/tmp/{fault}.changes", "--no-loop"))
    until(lambda: db.slots()["changes"]["active"], db.slot_story)
    signal(db, "STOP") if fault == "stopped" else db.lab.cut("client1", silent=True)
    db.sql(db.primary, "select pg_logical_emit_message(true, 'test', repeat('x', 20000000))")
    db.command("set", "-p", "Drop_slots=TRUE")
    before = len(log(db, db.primary))
    began = time.monotonic()
    db.command("switch")
    print(f"the switch took {time.monotonic() - began:.2f} s")
    db.command("set", "-p", "Drop_slots=FALSE")
    said = log(db, db.primary)[before:]
    assert "database system is shut down" in said
    assert "immediate shutdown" not in said and "replication timeout" not in said
    assert list(db.slots()) == ["feed"]
    # From version 16 on, the replay may invalidate the slot; then it keeps no log.
    await_story(db, "on this node; to remove it: select pg_drop_replication_slot('changes')")
    db.sql(db.primary, "select pg_drop_replication_slot('changes')")


def test_a_slot_that_cannot_follow_is_named(db):
    db.sql(db.primary, "select pg_create_logical_replication_slot('changes', 'pgoutput')")
    db.sql(db.primary, "select pg_create_physical_replication_slot('unreserved')")
    db.await_slot("unreserved", "safe")
    why = "only from PostgreSQL 17 on" if db.version == 15 else "without failover = true"
    assert re.search(f"changes +logical +postgres +away .* stays: .*{why}", db.command("slots").stdout)
    await_story(db, "it would lose the replication slot changes.\nReplication slots: 2, not safe: 1.")
    assert db.sql(db.replicas[0], "show hot_standby_feedback") == "off"


def test_a_new_copy_of_a_replica_lacks_old_log(db):
    db.sql(db.primary, "select pg_create_physical_replication_slot('feed', true)")
    db.await_slot("feed", "safe")
    db.sql(db.primary, BURN * 3)
    db.command("recopy", "-n", db.replicas[0])
    until(lambda: db.slot_names(db.replicas[0]) == ["feed"], db.slot_story)
    assert db.slots()["feed"]["missing_on"] == [db.replicas[0]]
    await_story(db, "it would lose the replication slot feed")
    db.sql(db.primary, "select pg_replication_slot_advance('feed', pg_current_wal_lsn())")
    db.await_slot("feed", "safe")


def test_only_copies_are_dropped_on_a_replica(db):
    node = db.replicas[0]
    db.sql(node, "select pg_create_physical_replication_slot('own', true)")
    db.sql(db.primary, "select pg_create_physical_replication_slot('feed', true)")
    db.await_slot("feed", "safe")
    db.lab.crash(node)
    db.sql(db.primary, "select pg_drop_replication_slot('feed')")
    db.cluster.mend(60)
    db.settle()
    await_story(db, "the unused replication slot own")
    until(lambda: db.slot_names(node) == ["own"], db.slot_story)
    db.sql(node, DROP_ALL)


def test_the_bound_is_announced_before_it_is_reached(db):
    db.command("set", "-s", "max_slot_wal_keep_size=64MB")
    db.sql(db.primary, "checkpoint; select pg_create_physical_replication_slot('feed', true)")
    db.sql(db.primary, BURN * 10 + "checkpoint")
    await_story(db, "the replication slot feed keeps more than half of the 64 MiB at which it is lost")
    db.await_slot("feed", "safe")
    values = db.values(db.primary)
    assert 32 << 20 <= int(values["slot_bytes"]) < int(values["slot_limit_bytes"]) == 64 << 20
    db.sql(db.primary, BURN * 10)
    until(lambda: db.sql(db.primary, REPLICAS_WITH_ALL_WAL) == "2", db.story)     # else they need a new copy
    db.sql(db.primary, "checkpoint")
    db.await_slot("feed", "lost")
    await_story(db, "the replication slot feed is lost")
    until(lambda: not any(db.slot_names(node) for node in db.replicas), db.slot_story)
    db.command("set", "-u", "max_slot_wal_keep_size")
