"""Copies of a replicated MariaDB that lack rows, although their position counts them."""
import pytest
from database_lab import until
from test_replicas_mariadb import db, made  # noqa: F401
from test_replicas_mariadb_users import PID, copied, everywhere, mark_files
from test_replicas_tls_auto import send_request

pytestmark = pytest.mark.long
SLAVE_MUST_STOP = "ERROR 1198"


def crash(db, node, damage="true"):  # noqa: F811
    db.lab.sh(node, f"pid=$({PID}); kill -STOP $pid; {damage}; kill -KILL $pid")


def test_a_crashed_replica_with_a_broken_system_table_is_copied(db):  # noqa: F811
    mark_files(db)
    crash(db, db.replicas[0], f": >{db.data_dir}/mysql/help_topic.MAI")
    crash(db, db.replicas[1])
    until(lambda: copied(db), db.story)
    db.settle()
    assert copied(db) == db.replicas[:1]
    everywhere(db, "select count(*) > 0 from mysql.help_topic", "1")


def test_a_crashed_replica_with_myisam_tables_is_copied(db):  # noqa: F811
    db.sql(db.primary, "create table shop.old engine = myisam as select 1 as n")
    everywhere(db, "select n from shop.old", "1")
    mark_files(db)
    crash(db, db.replicas[0])
    until(lambda: copied(db) == db.replicas[:1], db.story)
    db.sql(db.settle(), "drop table shop.old")


def test_a_crashed_winner_makes_its_broken_system_tables_anew(db):  # noqa: F811
    db.lab.sh(db.primary, f": >{db.data_dir}/mysql/column_stats.MAI")
    for node in db.cluster.nodes():
        db.lab.crash(node)
    db.cluster.mend(60)
    assert db.settle() == db.primary
    assert db.sql(db.primary, "check table mysql.column_stats").endswith("OK")


def test_a_replica_with_a_filter_is_copied(db):  # noqa: F811
    def set_filter():
        """False if the keeper has restarted replication too early.  The keeper may also kill the server
        before the last statement; that is no failure."""
        sql = "stop slave; set global replicate_ignore_db = 'shop'; start slave"
        return SLAVE_MUST_STOP not in db.lab.exec(db.replicas[0], "mariadb", "-e", sql, check=False).stderr

    mark_files(db)
    until(set_filter, db.story)
    until(lambda: copied(db) == db.replicas[:1], db.story)
    db.settle()
    everywhere(db, "select concat('<', @@replicate_ignore_db, '>')", "<>")


def test_a_stored_filter_is_ignored_and_named(db):  # noqa: F811
    """Validate refuses a new filter, so the request leaves it out."""
    before = db.lab.sh("node1", "scha_resource_get -O EXTENSION -R db Settings").splitlines()[-1]
    send_request(db, op="resource_change", rs="db", force=True,
                 ext={"Settings": f"{before};replicate-ignore-db=shop"})
    until(lambda: "replicate-ignore-db is ignored" in db.story(), db.story)
    db.command("restart")
    everywhere(db, "select @@replicate_ignore_db = ''", "1")
    db.command("set", "-u", "replicate-ignore-db")
    until(lambda: "is ignored" not in db.story(), db.story)
