"""A replicated PostgreSQL with dying disks, and with users who get in its way."""
import time

import pytest
from cluster_lab import Cluster
from clusterlab_lib import Lab
from conftest import BUILD
from database_disks import Disks
from database_lab import Database, Writer, until

pytestmark = pytest.mark.long
PROBE_TIMEOUT_S = 4
SAFE = "a replica would take over, and nothing would be lost"
POSTMASTER = "$(head -1 /var/lib/postgresql/cluster/db/postmaster.pid)"
REPLAY_WAITS = "select wait_event_type from pg_stat_activity where backend_type = 'startup'"


@pytest.fixture(scope="module")
def made(lab_name):
    db = Database(Cluster(Lab(lab_name), str(BUILD / "stage")))
    db.disks = Disks(db)
    try:
        db.disks.up()
        db.create("--readers", "app2", "-p", f"Probe_timeout={PROBE_TIMEOUT_S}", "-s", "max_connections=30",
                  "-s", "max_standby_streaming_delay=-1", "-p", "Durability=WHILE_POSSIBLE")
        run(db, "clrg", "set", "-p", "Pingpong_interval=1", "db-rg")
        db.sql(db.settle(), "create table side (n int)")
        yield db
    finally:
        db.disks.mend()
        db.lab.down()


@pytest.fixture
def db(made):
    made.primary, made.clients = made.settle(), []
    made.replicas = [node for node in made.cluster.nodes() if node != made.primary]
    made.writer = Writer(made.lab, made.address, retry_ms=500, pause_ms=20)
    made.timeline = made.writer.commit_after(time.monotonic()).timeline
    await_forecast(made, SAFE)
    yield made
    end_clients(made)
    made.disks.mend()
    made.cluster.mend(60)
    made.settle()
    made.writer.commit_after(time.monotonic())
    made.writer.stop()
    assert made.lost(made.writer) == set()


def run(db, *command):
    return db.cluster.cmd(db.member(), *command, check=True).stdout


def end_clients(db):
    for client in db.clients:
        client.kill()
        client.communicate()
    db.clients = []


def await_forecast(db, words):
    until(lambda: words in db.forecast()["text"], db.story, 20)


def await_story(db, words):
    until(lambda: words in db.story(), db.story, 20)


def await_members(db, nodes):
    until(lambda: db.status()["election"]["record"]["members"] == nodes, db.story, 20)


def new_primary(db):
    until(lambda: db.writer.commits[-1].timeline > db.timeline, db.story, 30)
    return until(lambda: db.status().get("primary"), db.story)


def stays_primary(db):
    time.sleep(2 * PROBE_TIMEOUT_S)     # nothing shall happen
    status = db.status()
    return status["primary"] == db.primary and db.values(db.primary)["timeline"] == str(db.timeline)


def block_replay(db, nodes):
    db.clients += [db.client(node, "hold", "begin", "select from side") for node in nodes]
    db.sql(db.primary, "truncate side")
    for node in nodes:
        until(lambda node=node: db.sql(node, REPLAY_WAITS) == "Lock", db.story)


# ---- a sick primary ----

def test_a_primary_with_a_hung_disk_is_replaced(db):
    assert db.disks.hang(db.primary)
    await_story(db, "the disk of /var/lib/postgresql/cluster/db does not answer")
    assert new_primary(db) in db.replicas
    assert db.values(db.primary)["role"] == "waiting"


def test_a_stopped_postmaster_is_replaced(db):
    db.lab.sh(db.primary, f"kill -STOP {POSTMASTER}")
    await_forecast(db, "the server does not answer")
    assert new_primary(db) in db.replicas


def test_a_full_disk_moves_the_role(db):
    assert db.disks.fill(db.primary)
    assert new_primary(db) in db.replicas
    await_story(db, "is full")


def test_the_role_stays_when_all_disks_are_full(db):
    db.writer.stop()
    assert all(db.disks.fill(node) for node in db.replicas + [db.primary])
    await_forecast(db, "is full")
    assert stays_primary(db)
    db.disks.mend()
    assert stays_primary(db), "a replica has noticed the free space first"
    db.writer = Writer(db.lab, db.address, retry_ms=500, pause_ms=20)


def test_a_suspended_primary_is_reported_and_left_alone(db):
    run(db, "clrg", "suspend", "db-rg")
    try:
        db.lab.sh(db.primary, f"kill -STOP {POSTMASTER}")
        await_story(db, "Primary, but the server does not answer")
        assert stays_primary(db)
        db.lab.sh(db.primary, f"kill -CONT {POSTMASTER}")
    finally:
        run(db, "clrg", "resume", "db-rg")


@pytest.mark.parametrize("words, says", [
    (("pool",), "no free connection"),
    (("hold", "begin", "lock pg_authid"), "wait for a lock"),
])
def test_a_busy_primary_is_not_replaced(db, words, says):
    db.clients.append(db.client(db.primary, *words))
    await_story(db, says)
    assert stays_primary(db)


# ---- sick replicas ----

def test_a_replica_with_a_hung_disk_leaves_the_record_of_an_idle_database(db):
    db.writer.stop()
    assert db.disks.hang(db.replicas[0])
    await_members(db, db.replicas[1:])
    assert db.values(db.replicas[0])["serves"] == "no"
    await_forecast(db, SAFE)
    db.lab.crash(db.primary)
    db.writer = Writer(db.lab, db.address, retry_ms=500, pause_ms=20)
    db.writer.commit_after(time.monotonic(), db.timeline, timeout=20)


def test_a_silent_keeper_is_no_reason_for_a_promise(db):
    for node in db.replicas:
        db.lab.sh(node, "pkill -STOP -f '[r]eplica_keeper'")
    await_forecast(db, "its keeper does not answer")
    for node in db.replicas:
        db.lab.sh(node, "pkill -CONT -f '[r]eplica_keeper'")
    await_forecast(db, SAFE)


def test_a_silent_probe_is_no_reason_for_a_promise(db):
    db.lab.sh(db.replicas[0], "pkill -STOP -f '[r]eplica_probe'")
    await_forecast(db, f"{db.replicas[0]} has not been checked in the last seconds")
    db.lab.sh(db.replicas[0], "pkill -CONT -f '[r]eplica_probe'")


def test_no_takeover_is_promised_without_a_quorum(db):
    db.lab.crash(db.replicas[0])
    await_forecast(db, "the other nodes would have no quorum")


# ---- users ----

def test_readers_do_not_hold_up_a_failover(db):
    db.command("set", "-p", "Durability=ALWAYS")
    block_replay(db, db.replicas)
    until(lambda: all(db.values(node)["serves"] == "no" and int(db.values(node)["lag_seconds"]) >= 4
                      for node in db.replicas), db.story, 20)
    assert "it applies nothing" in db.story()
    db.lab.crash(db.primary)
    assert new_primary(db) in db.replicas
    db.command("set", "-p", "Durability=WHILE_POSSIBLE")


def test_a_paused_or_delayed_replica_follows_the_next_primary(db):
    db.command("set", "-s", "recovery_min_apply_delay=1h")
    db.sql(db.replicas[0], "select pg_wal_replay_pause()")
    db.writer.commit_after(time.monotonic())
    db.command("switch", "-n", db.replicas[1])
    assert db.settle(timeout=20) == db.replicas[1]
    db.command("set", "-u", "recovery_min_apply_delay")


def test_replicas_return_although_clients_have_all_connections(db):
    db.command("set", "-p", "Durability=ALWAYS")
    run(db, "clrg", "offline", "-n", ",".join(db.replicas), "db-instances-rg")
    keeper = db.sql(db.primary, "select min(pid) from pg_stat_activity where application_name = 'parhelion'")
    db.clients.append(db.client(db.primary, "pool"))
    db.lab.sh(db.primary, f"kill {keeper}")
    run(db, "clrg", "online", "-n", ",".join(db.replicas), "db-instances-rg")
    assert db.settle(timeout=30) == db.primary
    db.command("set", "-p", "Durability=WHILE_POSSIBLE")


@pytest.mark.parametrize("damage", [
    "alter role parhelion password 'of another cluster'",
    "alter role parhelion noreplication valid until '2000-01-01'",
    "drop owned by parhelion; drop role parhelion",
])
def test_the_user_for_replication_is_repaired(db, damage):
    db.sql(db.primary, damage)
    run(db, "clrg", "restart", "-n", db.replicas[0], "db-instances-rg")
    assert db.settle(timeout=30) == db.primary


@pytest.mark.parametrize("owner, says", [("system", "all clients"), ("role writer", "the role writer")])
def test_commits_that_do_not_wait_are_named(db, owner, says):
    def change(value):
        if owner == "system":
            db.alter_system(db.primary, "synchronous_commit", value)
        else:
            db.sql(db.primary, f"alter {owner} set synchronous_commit = {value or 'default'}")

    change("off")
    await_forecast(db, f"it would lose the last commits of {says}")
    change(None)


def test_unlogged_tables_are_named_and_survive_a_restart(db):
    db.sql(db.primary, "create unlogged table cart (n int primary key);"
                       "insert into cart select generate_series(1, 1000)")
    assert "the rows of the unlogged table public.cart" in db.command("restart").stdout
    await_forecast(db, "it would lose the rows of the unlogged table public.cart in the database postgres")
    assert db.settle() == db.primary
    assert db.sql(db.primary, "set enable_seqscan = off; select count(*) from cart where n > 0") == "1000"
    db.lab.sh(db.primary, f"kill -KILL {POSTMASTER}")
    until(lambda: db.status().get("primary") in db.replicas, db.story)
    db.settle()
    db.command("set", "-p", "Empty_unlogged=TRUE")
    db.command("switch", "-n", db.primary)
    db.command("set", "-p", "Empty_unlogged=FALSE")
    assert db.sql(db.primary, "select count(*) from cart") == "0"
    db.sql(db.primary, "create unlogged table places (p point); create index on places using gist (p)")
    await_forecast(db, "public.cart, public.places")
    until(lambda: "restart_keeps" not in db.values(db.primary), db.story, 10)
    assert "-p Empty_unlogged=TRUE db" in db.command("restart", check=False).stderr
    db.sql(db.primary, "drop table cart, places")


def test_a_takeover_without_commits_is_foretold(db):
    db.command("set", "-p", "Durability=ALWAYS")
    assert db.disks.fill(db.replicas[0])
    await_forecast(db, f"{SAFE}. Its commits would wait until it has a replica")
    db.command("set", "-p", "Durability=WHILE_POSSIBLE")


def test_a_database_inside_another_one_is_refused(made):
    done = made.cluster.cmd("node1", "cluster", "database", "create", "--dry-run", "--address", "app3",
                            "--port", "5441", "-d", f"{made.data_dir}/sub", "inner")
    assert done.returncode != 0 and f"is inside the database in {made.data_dir};" in done.stderr
