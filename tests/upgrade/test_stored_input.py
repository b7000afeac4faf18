"""What a database of release 0.2.0 has stored keeps its meaning until the commit."""
from test_rolling import SECOND

from database_lab import Database, client_sql, until
from mariadb_lab import SCHEMA, MariaDatabase

FILTER = "replicate-ignore-db"


def upgrade(db, node):
    db.cluster.reboot_with(node, "new")
    return db.settle()


def test_mariadb_keeps_its_filter_and_runs_no_events(start):
    def check_replicates(number):
        for table in "scratch.t", "shop.numbers":
            db.sql("node1", f"insert into {table} values ({number})")
        for node in replicas:
            until(lambda: db.sql(node, f"select n from shop.numbers where n = {number}"), db.story)
        assert db.settle() == "node1"

    cluster, replicas = start(SECOND, 3), ["node3", "node2"]
    db = MariaDatabase(cluster)
    db.create("-s", f"{FILTER}=scratch")
    assert db.settle() == "node1"
    db.sql("node1", f"{SCHEMA}; create database scratch; use scratch; create table t (n int)")
    for node in replicas:
        upgrade(db, node)
    check_replicates(1)
    until(lambda: f"with {FILTER}, replicas may lack rows" in db.story(), db.story)
    cluster.do("node2", "cluster database set -s max_connections=55 db")
    refusal = cluster.cmd("node2", "cluster", "database", "set", "-s", f"{FILTER}=shop", "db")
    assert refusal.returncode and f"the cluster sets {FILTER} itself" in refusal.stderr

    cluster.do("node2", "clnode check-stop node1")
    upgrade(db, "node1")
    db.command("switch", "-n", "node1")
    assert db.settle() == "node1"
    check_replicates(2)
    assert db.sql("node1", "select @@event_scheduler") == "OFF"
    assert "events do not run" not in db.story()
    db.sql("node1", "create event shop.daily on schedule every 1 day do select 1")
    until(lambda: "events do not run" in db.story(), db.story)
    assert [db.sql(node, "show databases like 'scratch'") for node in replicas] == ["", ""]

    cure = f"cluster database set -u {FILTER} db"
    assert cure in cluster.do("node1", "scversions")
    assert cure in cluster.do("node1", "scversions -c")
    until(lambda: db.sql("node1", "select @@event_scheduler") == "ON", db.story)
    until(lambda: "events do not run" not in db.story(), db.story)
    check_replicates(3)
    cluster.do("node1", cure)
    for node in replicas:
        db.command("recopy", "-n", node)
    check_replicates(4)
    assert [db.sql(node, "select count(*) from scratch.t") for node in replicas] == ["4", "4"]


def test_postgresql_needs_no_pg_hba_conf_and_limits_no_slot(start):
    cluster = start(SECOND, 3)
    db = Database(cluster)
    db.create()
    cluster.lab.sh("node3", f"rm {db.data_dir}/pg_hba.conf")
    cluster.reboot_with("node3", SECOND)
    db.settle()
    assert client_sql(cluster.lab, "node3", "show max_slot_wal_keep_size") == "-1"
    upgrade(db, "node3")
    assert client_sql(cluster.lab, "node3", "show max_slot_wal_keep_size") == "-1"
    for node in "node2", "node1":
        upgrade(db, node)
    assert db.settle() != "node1"
    cluster.do("node1", "scversions -c")
    until(lambda: db.sql("node1", "show max_slot_wal_keep_size") == "1GB", db.story)
    upgrade(db, "node3")
    assert client_sql(cluster.lab, "node3", "select 1") == "1"
