"""A stopped database of release 0.2.0 boots on this tree, although its input is refused today."""
from database_lab import Database, client_sql, until
from mariadb_lab import SCHEMA, MariaDatabase

SECOND, FILTER = "c5efcefe", "replicate-ignore-db"


def test_mariadb_names_its_filter_and_is_cured(start):
    def check_replicates(number):
        db.sql("node1", f"insert into shop.numbers values ({number})")
        for node in replicas:
            until(lambda: db.sql(node, f"select n from shop.numbers where n = {number}"), db.story)

    cluster, replicas = start(SECOND, 3), ["node3", "node2"]
    db = MariaDatabase(cluster)
    db.create("-s", f"{FILTER}=scratch")
    assert db.settle() == "node1"
    db.sql("node1", f"{SCHEMA}; create database scratch; use scratch; create table t as select 1 as n")
    check_replicates(1)
    cluster.upgrade_stopped()
    assert db.settle() == "node1"
    check_replicates(2)
    until(lambda: FILTER in db.story(), db.story)
    assert db.sql("node1", "select @@event_scheduler") == "OFF"
    assert [db.sql(node, "show databases like 'scratch'") for node in replicas] == ["", ""]
    cluster.do("node2", "cluster database set -s max_connections=55 db")
    refusal = cluster.cmd("node2", "cluster", "database", "set", "-s", f"{FILTER}=shop", "db")
    assert refusal.returncode and f"the cluster sets {FILTER} itself" in refusal.stderr

    cluster.do("node1", f"cluster database set -u {FILTER} db")
    for node in replicas:
        db.command("recopy", "-n", node)
    db.sql("node1", "insert into scratch.t values (2)")
    check_replicates(3)
    assert [db.sql(node, "select count(*) from scratch.t") for node in replicas] == ["2", "2"]


def test_postgresql_names_a_missing_pg_hba_conf_and_limits_its_slots(start):
    cluster = start(SECOND, 3)
    db = Database(cluster)
    db.create()
    cluster.lab.sh("node3", f"rm {db.data_dir}/pg_hba.conf")
    cluster.reboot_with("node3", SECOND)
    db.settle()
    assert client_sql(cluster.lab, "node3", "show max_slot_wal_keep_size") == "-1"
    cluster.upgrade_stopped()
    assert db.settle() != "node3"
    until(lambda: "no client can log in" in db.story(), db.story)
    cluster.lab.sh("node3", f"install -o postgres -m 600 /dev/null {db.data_dir}/pg_hba.conf")
    until(lambda: "no client can log in" not in db.story(), db.story)
    assert client_sql(cluster.lab, "node3", "show max_slot_wal_keep_size") == "1GB"
