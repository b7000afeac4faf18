"""One story for each feature of a replicated PostgreSQL.  They share a database in three sites, without a
floating address.  The long tests test_replicas_*.py have the variations."""
import time

import pytest
from backup_lab import shared_directory
from backup_story import try_the_backup, undo_a_dropped_table
from backup_suite import await_sound, backups
from conftest import do
from database_lab import Writer, until
from ssh_lab import set_up_ssh
from streams_lab import AS_POSTGRES, Streams

NODES = ["node1", "node2", "node3"]


@pytest.fixture(scope="module")
def made(make_cluster):
    db = Streams(make_cluster(nodes=3, sites=(1, 1, 1)), address=None)
    db.create_for_streams("--health-port", "8008", *shared_directory(db, "backups"))
    return db


@pytest.fixture
def db(made):
    made.cluster.mend(60)
    made.primary = made.settle()
    made.replicas = [node for node in NODES if node != made.primary]
    return made


@pytest.fixture
def writer(db):
    """Commits during the test.  None of its commits may be lost."""
    writer = Writer(db.lab, db.address, retry_ms=300, pause_ms=50)
    try:
        writer.timeline = writer.commit_after(time.monotonic()).timeline
        yield writer
        writer.commit_after(time.monotonic())
    finally:
        writer.stop()
    assert db.lost(writer) == set()


def await_health(db, path, good):
    def codes():
        return db.lab.exec("client1", "curl", "-sIm10", "-o", "/dev/null", "-w", "%{http_code} ",
                           f"http://node[1-3]:8008{path}", check=False).stdout.split()
    until(lambda: codes() == ["200" if node in good else "503" for node in NODES],
          lambda: f"{path}: {codes()}")


def test_a_backup_is_proved_by_a_trial(db):
    try_the_backup(db)


def test_a_restore_undoes_a_dropped_table(db):
    undo_a_dropped_table(db, "orders")


def test_health_checks_and_the_connection_string_follow_a_switch(db):
    await_health(db, "/primary", [db.primary])
    new, other = db.replicas
    db.command("switch", "-n", new)
    await_health(db, "/primary", [new])
    await_health(db, "/replica", [db.primary, other])
    string = {(c["for"], c["client"]): c["string"] for c in db.status()["connect"]}["writers", "libpq"]
    reached = db.lab.exec("client1", "env", "PGPASSWORD=secret", "psql", "-XAtq", "-U", "writer", "-c",
                          "select 'node' || right(host(inet_server_addr()), 1)", f"{string} dbname=postgres")
    assert reached.stdout.strip() == new


def test_a_rotation_of_the_key_stops_nothing(db, writer):
    def keys():
        return {db.lab.sh(node, "cksum /etc/corosync/authkey") for node in NODES}
    set_up_ssh(db.lab, "dropbear")
    [old], before = keys(), db.cluster.status()
    do(db.cluster, "cluster rotate-key")
    [new] = keys()
    assert new != old
    for node in NODES:
        assert db.cluster.status(node)["key"]["id"] != before["key"]["id"]
    assert db.cluster.status()["moves"] == before["moves"]
    assert db.sql(db.primary, "select bool_and(ssl) from pg_stat_replication join pg_stat_ssl using (pid)"
                              " where usename = 'parhelion'") == "t"
    assert writer.commit_after(time.monotonic()).timeline == writer.timeline


def test_the_consumer_of_a_slot_goes_on_after_a_switch(db):
    db.sql(db.primary, "select pg_create_physical_replication_slot('feed', true)")
    db.lab.exec("client1", *AS_POSTGRES, "mkdir", "/tmp/wal")
    consumer = db.consumer("pg_receivewal", "-D", "/tmp/wal", "--slot=feed", "--synchronous",
                           "--dbname=target_session_attrs=primary")
    until(lambda: db.slots()["feed"]["active"], db.slot_story)
    db.await_slot("feed", "safe")
    db.command("switch", "-n", db.replicas[0])
    assert "feed" in db.slot_names(db.replicas[0])
    segment = db.sql(db.replicas[0], "insert into rows values (-1); select pg_walfile_name(pg_switch_wal())")
    until(lambda: segment in db.lab.sh("client1", "ls /tmp/wal").split(), db.slot_story)
    db.lab.sh("client1", f"kill {consumer}")


def test_a_primary_that_hangs_is_replaced(db, writer):
    usual = do(db.cluster, "scha_resource_get -O EXTENSION -R db Probe_timeout").split()[-1]
    db.command("set", "-p", "Probe_timeout=4")
    db.lab.sh(db.primary, f"kill -STOP $(head -1 {db.data_dir}/postmaster.pid)")
    writer.commit_after(time.monotonic(), writer.timeline)
    assert until(lambda: db.status().get("primary"), db.story) in db.replicas
    db.command("set", "-p", f"Probe_timeout={usual}")


def test_the_database_comes_back_with_its_configuration(db):
    db.sql(db.primary, "insert into rows values (-2)")
    export = db.lab.sh("node1", "cluster export --text")
    db.command("remove")
    assert not db.status()
    db.lab.exec("node1", "cluster", "restore", "-", input=export, timeout=200)
    assert db.sql(db.settle(), "select n from rows where n = -2") == "-2"


def test_a_limit_gives_up_wal_that_cannot_be_archived(db):
    await_sound(db)
    before = backups(db)
    db.command("set", "-p", "Backup_max_backlog=1")
    db.lab.sh("node1", "chmod 0 /shared/backups")
    for _ in range(3):
        db.sql(db.primary, "select txid_current(); select pg_switch_wal()")
    until(lambda: "WAL was discarded" in db.story(), db.story)
    db.lab.sh("node1", "chmod 755 /shared/backups")
    db.command("set", "-p", "Backup_max_backlog=0")
    await_sound(db)
    assert [backup["kind"] for backup in backups(db)[len(before):]] == ["full"]


def test_the_loss_of_a_site_loses_no_commit(db, writer):
    db.lab.crash_site(db.lab.sites()[db.primary])
    writer.commit_after(time.monotonic(), writer.timeline)
    db.cluster.mend(60)
    assert db.settle(timeout=180) in db.replicas        # and the old primary follows


def test_the_repository_alone_brings_the_database_back(db):
    await_sound(db)
    db.sql(db.primary, "insert into rows values (-3)")
    db.command("backup")
    db.command("remove")
    for node in NODES:
        db.lab.sh(node, f"rm -rf {db.data_dir}* /var/cluster/replicas/*")
    db.command("create", "--from-backups", "/shared/backups")
    db.command("restore", "--to", "latest", "-y")
    assert db.sql(db.settle(), "select current_setting('wal_level') from rows where n = -3") == "logical"
