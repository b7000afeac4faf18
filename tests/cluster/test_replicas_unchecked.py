"""A former primary with a commit that nobody has acknowledged.  No client may read that row."""
import subprocess

import pytest
from database_lab import Database, until
from mariadb_lab import SCHEMA, MariaDatabase

pytestmark = [pytest.mark.long, pytest.mark.timeout(600)]
ENGINES = {
    "postgresql": (Database, 5432, "/run/postgresql/.s.PGSQL.5432", "rows",
                   ["runuser", "-u", "postgres", "--", "psql", "-h", "/run/postgresql", "-c"],
                   "select count(*) from pg_stat_activity where wait_event = 'SyncRep'"),
    "mariadb": (MariaDatabase, 3306, "/run/mysqld/mysqld.sock", "shop.numbers", ["mariadb", "-e"],
                "select count(*) from information_schema.processlist where state like '%semi-sync ACK%'"),
}


@pytest.mark.parametrize("engine", ENGINES)
def test_a_former_primary_is_closed_until_its_log_is_judged(make_cluster, request, engine):
    kind, port, socket, table, client, waiting = ENGINES[engine]
    db = kind(make_cluster(nodes=3))
    request.addfinalizer(db.lab.down)
    db.create("-p", "Durability=ALWAYS")
    old = db.settle()
    if engine == "mariadb":
        db.sql(old, SCHEMA)
    replicas = [node for node in db.cluster.nodes() if node != old]

    def run(*words):
        db.cluster.cmd(replicas[0], *words, check=True)

    def doors():
        return [db.lab.exec(node, *words, check=False).returncode == 0 for node, *words in (
            ["client1", "bash", "-c", f": </dev/tcp/{old}/{port}"],
            [old, "runuser", "-u", "nobody", "--", "test", "-w", socket])]

    def strand_a_row(number):
        assert doors() == [True, True]
        run("clresource", "disable", "-n", ",".join(replicas), "db", "db-primary")
        commit = db.lab.popen(old, *client, f"insert into {table} values ({number})",
                              stderr=subprocess.DEVNULL)
        until(lambda: db.sql(old, waiting) == "1", db.story)
        db.lab.crash(old)
        assert commit.wait() != 0
        db.cluster.wait_members(replicas, replicas[0])
        until(lambda: not db.status().get("primary"), db.story)
        run("clrg", "offline", "db-rg")
        db.cluster.mend(60)
        run("clresource", "enable", "db", "db-primary")
        until(lambda: all(db.values(node).get("ready") == "yes" for node in db.cluster.nodes()), db.story)
        assert doors() == [False, False]
        assert "closed to clients" in db.story()
        assert db.sql(old, f"select max(n) from {table}") == str(number), "its owner may look"

    strand_a_row(1)
    run("clrg", "switch", "-n", old, "db-rg")
    assert db.settle() == old

    strand_a_row(2)
    run("clresource", "disable", "-n", old, "db-primary")
    run("clrg", "online", "db-rg")
    run("clresource", "enable", "db-primary")
    assert db.settle(timeout=200) in replicas
    assert doors() == [True, True]
    assert db.sql(old, f"select n from {table}") == "1"
