"""What the clients of a pooler share: server connections, but no state."""
import subprocess

import pytest
from database_lab import HOST_BIN, Database, until
from pooler_lab import PORT, Session, await_login, logs_in, pooler

pytestmark = [pytest.mark.long, pytest.mark.timeout(300)]


@pytest.fixture(scope="module")
def db(make_cluster):
    db = Database(make_cluster(nodes=2))
    db.cluster.shorten_timer("pooler-probe", 500)
    db.create("--pooler", "app2", "-s", "max_connections=43")
    db.sql("node1", "create role staff role writer; create sequence s; grant all on s to writer")
    await_login(db)
    return db


def set_property(db, text):
    db.cluster.cmd("node1", "clrs", "set", "-p", text, "db-pooler", check=True)


@pytest.mark.parametrize("leave, look", [
    ("set app.tenant = 42", "coalesce(current_setting('app.tenant', true), '') = ''"),
    ("set search_path = ''", "current_schema = 'public'"),
    ("set role staff", "current_user = 'writer'"),
    ("set default_transaction_read_only = on", "not current_setting('transaction_read_only')::bool"),
    ("prepare p as select", "not exists (table pg_prepared_statements)"),
    ("declare c cursor with hold for select", "not exists (table pg_cursors)"),
    ("create temporary table mine ()", "to_regclass('mine') is null"),
    ("listen news", "not exists (select from pg_listening_channels())"),
    ("do 'begin perform pg_advisory_lock(1); end'", "count(*) = 0 from pg_locks where locktype = 'advisory'"),
    ("reset all", "current_setting('tcp_keepalives_idle') = '10'")])
def test_no_state_reaches_the_next_client(db, leave, look):
    with Session(db) as first, Session(db) as second:
        def on_one_connection():
            backend = first.ask(f"begin; {leave}; commit \\; select pg_backend_pid()")
            other, _, answer = second.ask(f"select pg_backend_pid(), {look}").partition("|")
            return other == backend and [answer]
        assert until(on_one_connection, db.story, 10) == ["t"]


def test_a_new_password_ends_no_session(db):
    with Session(db) as session:
        assert session.primary() == "node1"
        db.sql("node1", "alter role writer password 'new'")
        until(lambda: not logs_in(db, "app2", PORT, "writer"), db.story)
        assert session.primary() == "node1"
        assert logs_in(db, "app2", PORT, "writer", password="new", ssl="require")
        db.command("switch", "-n", "node2")
        assert session.primary() == "node2"
    db.sql("node2", "alter role writer password 'secret'")
    await_login(db)


def test_the_status_tells_when_a_login_fails(db):
    with Session(db) as session:
        assert session.primary() == db.settle()
        set_property(db, "Max_clients=1")
        until(lambda: "no more connections allowed" in pooler(db)["message"], db.story)
    set_property(db, "Max_clients=1000")
    until(lambda: pooler(db)["message"] == f"Sends transactions to {db.settle()}", db.story)


@pytest.mark.parametrize("databases", [["postgres"] * 3, ["postgres", "d1", "d2"]], ids=["one", "three"])
def test_busy_pools_leave_room_for_others(db, databases):
    def connections():
        return int(db.sql(primary, "select count(*) from pg_stat_activity where usename ~ '^u' and "
                                   "now() - state_change < '1s'"))
    primary, users = db.settle(), [f"u{n}{databases[-1]}" for n in range(4)]
    for name in set(databases) - {"postgres"}:
        db.sql(primary, f"create database {name}")
    db.sql(primary, "".join(f"create role {user} login password 'secret';" for user in users))
    for user, name in zip(users, databases):
        until(lambda: logs_in(db, "app2", PORT, user, name), db.story)
    db.lab.sh("client1", "echo 'select pg_sleep(0.2)' >/tmp/query")
    pgbench = ["env", "PGPASSWORD=secret", f"{HOST_BIN}/pgbench", "-n", "-happ2", f"-p{PORT}", "-c20"]
    loads = [db.lab.popen("client1", *pgbench, f"-U{user}", "-T100", "-f/tmp/query", name,
                          stdout=subprocess.DEVNULL)
             for user, name in zip(users, databases)]
    try:
        until(lambda: "raise max_connections" in pooler(db)["message"] and 20 < connections() <= 32,
              lambda: f"{connections()} connections\n{db.story()}")
        until(lambda: logs_in(db, "app2", PORT, users[3]) and logs_in(db, "app1", 5432, "writer"),
              db.story, 10)
        assert [load.poll() for load in loads] == [None] * 3
    finally:
        for load in loads:
            load.terminate()
            load.wait()


def test_a_version_that_locks_users_out_is_named(db):
    """That PgBouncer is in no Debian, so another one answers to its number."""
    node = pooler(db)["node"]
    db.lab.sh(node, """cd /usr/sbin; mv pgbouncer pgbouncer.real; cat >pgbouncer; chmod 755 pgbouncer""",
              input='#!/bin/sh\n[ "$1" != --version ] || exec echo PgBouncer 1.25.1\n'
                    'grep -v ^max_prepared "$1" >/tmp/ini; exec "$0.real" /tmp/ini\n')
    db.cluster.cmd(node, "clrg", "restart", "db-pooler-rg", check=True)
    until(lambda: "a wrong first password locks that user out" in pooler(db)["message"], db.story)
