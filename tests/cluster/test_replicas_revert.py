"""Machines that return from a snapshot, and a cable that fails, with both databases."""
import time

import pytest
from cluster_lab import Cluster
from clusterlab_lib import Lab
from conftest import BUILD, do
from database_lab import Database, Writer, until
from mariadb_lab import SCHEMA, MariaDatabase, MariaWriter
from snapshot_lab import revert, take_snapshot

pytestmark = [pytest.mark.long, pytest.mark.timeout(300)]


@pytest.fixture(scope="module", params=[Database, MariaDatabase])
def made(request, lab_name):
    db = request.param(Cluster(Lab(lab_name), str(BUILD / "stage")))
    db.lab.variables["LAB_PUBLIC_LINK"] = "yes"
    try:
        db.cluster.up(nodes=3)
        db.create()
        if db.engine == "mariadb":
            db.sql(db.settle(), SCHEMA)
        db.table = "shop.numbers" if db.engine == "mariadb" else "rows"
        yield db
    finally:
        db.lab.down()


@pytest.fixture
def db(made):
    made.cluster.mend(60)
    made.primary = made.settle()
    made.replicas = [node for node in made.cluster.nodes() if node != made.primary]
    made.sql(made.primary, f"delete from {made.table}")
    return made


def count(db, node):
    return int(db.sql(node, f"select count(*) from {db.table}"))


def floor(db):
    return db.status()["election"]["record"].get("floor", 0)


def snapshot_of_running(db, node):
    db.lab.freeze(node)
    take_snapshot(db.lab, node)
    db.lab.thaw(node)
    db.cluster.mend(60)
    db.settle()
    db.command("switch", "-n", node)
    assert db.settle() == node


def insert_five(db):
    for row in range(5):
        db.sql(db.primary, f"insert into {db.table} values ({row})")
    until(lambda: [count(db, node) for node in db.replicas] == [5, 5], db.story)


def cut_power_and_revert(db):
    for node in db.cluster.nodes():
        db.lab.crash(node)
    revert(db.lab, db.primary)


def test_the_replicas_are_not_rebuilt_from_a_reverted_primary(db):
    snapshot_of_running(db, db.primary)
    insert_five(db)
    cut_power_and_revert(db)
    db.cluster.mend(60)
    if db.engine == "mariadb":          # replicas that have crashed may have lost their relay logs
        until(lambda: f"{db.primary} has lost commits" in db.story() and
              db.story().count("has not caught up with a primary") >= 2, db.story)
        until(lambda: db.cluster.cmd("node1", "clrs", "accept-loss", "-y", "db-primary").returncode == 0,
              db.story)
    assert db.settle() in db.replicas
    until(lambda: [count(db, node) for node in db.cluster.nodes()] == [5, 5, 5], db.story)


def test_a_primary_behind_the_floor_does_not_win_without_witnesses(db):
    snapshot_of_running(db, db.primary)
    insert_five(db)
    before = floor(db)
    until(lambda: floor(db) > before, db.story, 90)
    do(db.cluster, f"clrg offline -n {','.join(db.replicas)} db-instances-rg")
    db.lab.crash(db.primary)
    revert(db.lab, db.primary)
    db.cluster.mend(60)
    until(lambda: db.status().get("primary") in db.replicas or "has lost commits" in db.story(), db.story)
    do(db.cluster, f"clrg online -n {','.join(db.replicas)} db-instances-rg")
    assert db.settle() in db.replicas
    until(lambda: [count(db, node) for node in db.cluster.nodes()] == [5, 5, 5], db.story)


@pytest.mark.parametrize("victim", ["primary", "replica"])
def test_replication_goes_on_without_the_private_cable(db, victim):
    node = db.primary if victim == "primary" else db.replicas[0]
    writer = (MariaWriter if db.engine == "mariadb" else Writer)(db.lab, db.address)
    try:
        writer.commit_after(time.monotonic())
        db.lab.cut(node, "priv0")
        writer.commit_after(time.monotonic(), timeout=20)
        rows = count(db, db.primary)
        until(lambda: all(count(db, replica) >= rows for replica in db.replicas), db.story)
        assert db.settle() == db.primary
        db.lab.crash(db.primary)
        writer.commit_after(time.monotonic())
    finally:
        writer.stop()
    db.cluster.mend(60)
    assert db.lost(writer) == set()
