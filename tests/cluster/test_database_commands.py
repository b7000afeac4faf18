"""The commands of "cluster database" that work on the copies and the nodes, for both databases."""
import json
import subprocess
import time

import pytest
from database_lab import Database, Writer, until
from mariadb_lab import SCHEMA, MariaDatabase, MariaWriter

pytestmark = pytest.mark.long
ONLY_MARIADB = pytest.mark.parametrize("made", ["mariadb"], indirect=True)
ONLY_POSTGRESQL = pytest.mark.parametrize("made", ["postgresql"], indirect=True)


@pytest.fixture(scope="module")
def cluster(make_cluster):
    return make_cluster(nodes=3, takeover_ms=2000)


@pytest.fixture(scope="module", params=["postgresql", "mariadb"])
def made(cluster, request):
    db = Database(cluster) if request.param == "postgresql" else MariaDatabase(cluster)
    db.kind = request.param
    db.create("--readers", "app2")
    if db.kind == "mariadb":
        db.sql(db.settle(), SCHEMA)
    yield db
    db.command("remove")
    for node in cluster.nodes():
        db.lab.sh(node, f"rm -rf {db.data_dir} {db.data_dir}.*")


@pytest.fixture
def db(made):
    """A client commits all the time, and loses nothing."""
    made.primary = made.settle()
    made.replicas = [node for node in made.cluster.nodes() if node != made.primary]
    made.writer = (MariaWriter if made.kind == "mariadb" else Writer)(made.lab, made.address)
    try:
        made.writer.commit_after(time.monotonic())
        yield made
        made.writer.commit_after(time.monotonic())
    finally:
        made.writer.stop()
    assert made.lost(made.writer) == set()


def run(db, *words, node=None):
    return db.cluster.cmd(node or db.replicas[0], *words, check=False, timeout=240)


def command(db, *words, code=0):
    done = run(db, "cluster", "database", *words, "db")
    assert done.returncode == code, done.stdout + done.stderr
    return done.stdout + done.stderr


def compare(db, code):
    return json.loads(command(db, "compare", "--json", code=code))


def as_nobody(db, *words):
    return run(db, "setpriv", "--reuid=65534", "--regid=65534", "--clear-groups", "/usr/cluster/bin/cluster",
               "database", *words, "db")


def instance(db, verb, node):
    assert run(db, "clresource", verb, "-n", node, "db", "db-primary").returncode == 0


def found(findings):
    return {(f.get("table"), f.get("node")) for f in findings}


# ---- compare ----

def test_equal_copies_are_equal_while_a_client_writes(db):
    began = time.monotonic()
    for _ in range(5):
        assert "tables are equal on the primary" in command(db, "compare")
    result = compare(db, 0)
    assert (result["result"], result["replicas"]) == ("equal", db.replicas)
    assert max(c.ended - c.began for c in db.writer.commits if c.began > began) < 2


def test_many_tables_take_several_batches(db):
    before = compare(db, 0)["tables"]
    schema = "shop" if db.kind == "mariadb" else "public"
    db.sql(db.primary, "".join(f"create table {schema}.t{i} (n int);" for i in range(60)))
    assert compare(db, 0)["tables"] == before + 60
    db.sql(db.primary, "drop table " + ",".join(f"{schema}.t{i}" for i in range(60)))


def test_what_was_not_compared_is_not_called_equal(db):
    table, sql = {"postgresql": ("postgres.public.cart", "create unlogged table cart (n int)"),
                  "mariadb": ("shop.cart", "create table shop.cart (n int) engine = memory")}[db.kind]
    db.sql(db.primary, sql)
    instance(db, "disable", db.replicas[1])
    result, said = compare(db, 9), command(db, "compare", code=9)
    instance(db, "enable", db.replicas[1])
    db.sql(db.primary, f"drop table {table}")
    assert result["result"] == "incomplete"
    assert found(result["not_compared"]) == {(table, None), (None, db.replicas[1])}
    assert "not complete" in said and "equal" not in said


@ONLY_MARIADB
def test_compare_finds_what_a_dump_has_changed(db):
    db.sql(db.primary, """use shop;
        create table floats (f float); insert into floats values (1234567);
        create table history (n int primary key, v int) with system versioning;
        insert into history values (1, 1); update history set v = 2;
        create table kept like history; insert into kept values (1, 1); update kept set v = 2;
        delete from kept; create sequence counter; do nextval(counter);
        create table `it's ``gone` (n int);
        create table plain (n int) engine = MyISAM; insert into plain values (1), (1), (2);
        create user clerk identified by 'x'; grant select (f) on floats to clerk;
        create procedure p() select 1; create event e on schedule every 1 day do select 1""")
    assert compare(db, 0)["result"] == "equal"
    db.sql(db.replicas[1], """set sql_log_bin = 0; use shop;
        update floats set f = 1234570; delete history from history; drop table `it's ``gone`;
        delete from plain where n = 1; create table extra (n int);
        delete from numbers order by n limit 1""")
    tables = ["floats", "history", "`it's ``gone`", "plain", "extra", "numbers"]
    result = compare(db, 1)
    assert found(result["differences"]) == {(f"shop.{table}", db.replicas[1]) for table in tables}
    assert result["not_compared"] == []
    said = command(db, "compare", code=1)
    assert f"shop.plain on {db.replicas[1]}: it has 1 row, and 3 on the primary" in said
    assert said.endswith(f"  cluster database recopy -n {db.replicas[1]} db\n")


@ONLY_POSTGRESQL
def test_compare_finds_a_changed_byte_in_a_table_that_is_being_written(db):
    node = db.replicas[1]
    db.sql(db.primary, 'create database "a shop"')
    psql = ["runuser", "-u", "postgres", "--", "env", "-C", "/", "psql", "-XAtq", "a shop"]
    path = db.lab.exec(     # no later record of the log may have an image of the first page
        db.primary, *psql, "-c", "create table notes (t text); insert into notes values ('abcd');"
        "insert into notes select repeat('x', 100) from generate_series(1, 300);"
        "create table clock (n int); insert into clock values (0); select pg_relation_filepath('notes')",
        "-c", "vacuum freeze notes", "-c", "checkpoint", check=True).stdout.strip()
    assert compare(db, 0)["result"] == "equal"
    db.sql(node, "checkpoint")
    instance(db, "disable", node)
    db.lab.sh(node, f"/usr/lib/postgresql/*/bin/pg_checksums -d {db.data_dir}; f={db.data_dir}/{path};"
                    "sed s/abcd/abce/ $f >/tmp/page && cat /tmp/page >$f")
    instance(db, "enable", node)
    db.settle()
    writer = db.lab.popen(db.primary, *psql, stdin=subprocess.PIPE, stdout=subprocess.DEVNULL, text=True)
    writer.stdin.write("with c as (update clock set n = n + 1) insert into notes values (repeat('y', 200)) \\watch 0.01\n")
    writer.stdin.close()
    result = compare(db, 1)
    db.sql(db.primary, "select pg_terminate_backend(pid) from pg_stat_activity where datname = 'a shop'")
    writer.wait()
    assert found(result["differences"]) == {("a shop.public.notes", node)}
    assert result["not_compared"] == []


# ---- log ----

def test_the_log_of_a_server_is_only_for_administrators(db):
    db.lab.sh(db.replicas[1], r"printf 'first\nits \033[2J secret\n' >>/var/cluster/logs/db.log")
    assert "first\nits \\x1b[2J secret\n" in command(db, "log", "-n", db.replicas[1])
    assert len(command(db, "log", "--lines", "2").splitlines()) == 2
    assert "none of its nodes" in command(db, "log", "-n", "node9", code=36)
    assert [as_nobody(db, verb).returncode for verb in ("log", "compare")] == [6, 6]
    assert db.lab.sh(db.primary, "grep -rl 'J secret' /var/cluster /var/log /run/cluster; true") == ""
