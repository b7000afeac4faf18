"""The stories of a replicated MariaDB.  The long tests test_replicas_mariadb*.py have the variations."""
import time

import pytest
from backup_lab import shared_directory
from backup_story import undo_a_dropped_table
from mariadb_lab import ADD_USER, SCHEMA, MariaDatabase, MariaWriter


@pytest.fixture(scope="module")
def db(make_cluster):
    db = MariaDatabase(make_cluster(nodes=3))
    for node in db.cluster.nodes():
        db.lab.sh(node, ADD_USER)
    db.create(*shared_directory(db, "backups"))
    db.sql(db.settle(), SCHEMA)
    return db


def test_a_restore_undoes_a_dropped_table(db):
    undo_a_dropped_table(db, "shop.orders")


def test_a_replica_takes_over_with_all_commits(db):
    old, writer = db.settle(), MariaWriter(db.lab, db.address)
    assert db.sql(old, "show status like 'Rpl_semi_sync_master_status'").endswith("ON")
    assert db.sql(old, "select distinct ssl_type from mysql.user where user like 'parhelion%'") == "SPECIFIED"
    try:
        timeline = writer.commit_after(time.monotonic()).timeline
        db.lab.crash(old)
        writer.commit_after(time.monotonic(), timeline)
    finally:
        writer.stop()
    db.cluster.mend(60)
    assert db.settle(timeout=180) != old
    assert db.lost(writer) == set()
