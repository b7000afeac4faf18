"""cluster database --pooler: who gets in, and what its clients notice of moves and crashes."""
import re
import statistics
import time

import pytest
from conftest import needs_postgresql_15
from database_lab import Writer, until
from database_upgrade_lab import NEW, UpgradeDatabase, longest_gap
from pooler_lab import CONSOLE, PORT, Pgbench, Session, await_serving, logs_in, pooler

pytestmark = [pytest.mark.long, pytest.mark.timeout(600)]
NODES = ["node1", "node2", "node3"]
OWN_PGBOUNCER = """[databases]
* = host=127.0.0.1
[pgbouncer]
listen_addr = *
listen_port = 7432
auth_type = scram-sha-256
auth_file = /etc/own.users
"""


@pytest.fixture(scope="module")
def made(make_cluster):
    db = UpgradeDatabase(make_cluster(nodes=3))
    db.said = db.create("--pooler", "app2")
    until(lambda: logs_in(db, "app2", PORT, "writer"), db.story)
    Pgbench.prepare(db)
    return db


@pytest.fixture
def db(made):
    """The pooler is on node3, and the primary on node1."""
    made.cluster.mend(60)
    made.await_ready()
    run(made, "clrg switch -n node3 db-pooler-rg")
    made.command("switch", "-n", "node1")
    made.await_ready()
    assert await_serving(made) == "node3"
    return made


def run(db, command, node="node3"):
    return db.cluster.cmd(node, *command.split(), check=True, timeout=200).stdout


def set_rules(db, *rules):
    db.lab.sh("node1", "cat >/run/rules", input="\n".join(("local all all peer", *rules)))
    db.command("set", "--access", "/run/rules", "-p", "Clients=")


def test_create_and_status_show_the_pooler(db):
    for said in (db.said, db.command("status").stdout):
        assert f"libpq: host=app2 port={PORT}" in said and "Pooler on node" in said
    assert pooler(db) == {"resource": "db-pooler", "host": "app2", "port": PORT, "node": "node3",
                          "state": "serving", "message": "Sends transactions to node1"}
    assert [c["client"] for c in db.status()["connect"] if c["for"] == "pooler"] == ["libpq", "JDBC"]
    findings = db.lab.sh("node3", "cluster check 2>&1; cluster status --short | grep -v online; true")
    assert "db-pooler" not in findings


# ---- who gets in ----

def test_the_rules_of_the_database_decide(db):
    db.sql("node1", "create role staff; create role ann login password 'secret' in role staff;"
                    "create role \"o\"\"dd, one\" login password 'secret';"
                    "set password_encryption = md5; create role old login password 'secret'")
    db.sql("node1", "create database staff")
    logins = [("writer",), ("ann",), ("ann", "staff"), ("old",), ('o"dd, one',),
              ("writer", "postgres", "secret", "disable"), ("writer", "postgres", "wrong")]

    def admitted(host, port):
        return "".join("+" if logs_in(db, host, port, *login) else "-" for login in logins)
    for rules, expected in [
            (["host all all samenet scram-sha-256"], "+++-++-"),
            (["host all all 10.88.0.0/29 md5", "host all all fd88::/120 md5"], "-------"),  # the nodes
            (["host all +staff all reject", "hostssl all all all md5"], "+--++--"),
            (["host samerole all all md5", "host all old all password"], "--++---"),
            (["host all writer client1 reject", "hostssl all ann all ident", "hostssl all all all md5"],
             "---++--")]:
        set_rules(db, *rules)
        assert admitted("app1", 5432) == expected, rules
        until(lambda: admitted("app2", PORT) == expected, lambda: f"{rules}: {admitted('app2', PORT)}", 15)
    assert "rules with host names, ident" in pooler(db)["message"]
    db.command("set", "-p", "Access_rules=", "-p", "Clients=samenet")


@pytest.mark.parametrize("n, change", list(enumerate([
    "alter role {} nologin", "alter role {} valid until '2000-01-01'", "alter role {} password 'other'",
    "alter role {} password null", "revoke connect on database {} from public", "drop role {}",
    "alter database {} allow_connections false"])))
def test_a_connection_in_the_pool_admits_no_user_who_was_locked_out(db, n, change):
    name = f"user{n}"
    db.sql("node1", f"create role {name} login password 'secret'")
    db.sql("node1", f"create database {name}")
    until(lambda: logs_in(db, "app2", PORT, name, name), db.story)
    db.sql("node1", change.format(name))
    assert not logs_in(db, "app1", 5432, name, name)
    until(lambda: not logs_in(db, "app2", PORT, name, name), db.story, 5)
    assert not logs_in(db, "app2", PORT, name, name, "''")
    if "other" in change:
        assert logs_in(db, "app2", PORT, name, name, "other")
    db.sql("node1", f"drop database {name} with (force)")


def test_clients_get_neither_the_console_nor_the_secrets_nor_a_pause(db):
    assert not any(logs_in(db, "app2", PORT, user, "pgbouncer") for user in ("pgbouncer", "writer"))
    assert "permission denied" in db.lab.sh("node3", f"{CONSOLE.replace('-u postgres', '-u nobody')} "
                                                     "-c 'show version' 2>&1; true").lower()
    assert "writer" in db.lab.sh("node3", f"{CONSOLE} -c 'show users'")
    with Session(db) as session:
        backend = session.ask("notify parhelion_pooler; begin; select pg_backend_pid()")
        assert session.ask("select pg_backend_pid() from pg_sleep(4); commit") == backend
        assert "permission denied" in session.ask("select parhelion_pooler.access('')")
    assert "SCRAM-SHA-256$" not in db.lab.sh("node3", "cat /var/cluster/logs/db*.log")


# ---- planned stops ----

@pytest.mark.parametrize("commands", [
    ["clrg switch -n node2 db-rg"], ["clrg restart db-rg"], ["clnode evacuate node1"],
    ["clnode standby node1", "clnode unstandby node1"], ["cluster database restart db"],
    ["clrg offline db-rg", "clrg online db-rg"], ["clrs disable db-primary", "clrs enable db-primary"]],
    ids=lambda commands: commands[0])
def test_no_planned_stop_fails_a_transaction(db, commands):
    bench = Pgbench(db, str(time.monotonic()), "-c4", "-R40")
    with Session(db) as session:
        assert session.ask("begin; select 1") == "1"
        session.send("select 'slept' from pg_sleep(1); commit")
        for command in commands:
            run(db, command)
        assert session.answer() == "slept"
        assert session.primary() == db.settle(NODES)
    code, said = bench.stop()
    assert code == 0, said


def test_neither_a_pause_nor_a_reload_breaks_off_a_login_to_the_server(db):
    """With server_lifetime = 0 one is nearly always under way.  A new user makes the pooler reload."""
    bench = Pgbench(db, "logins", "-c20", "-S", "-R100")
    for n in range(4):
        db.lab.sh("node3", f"{CONSOLE} -c 'set server_lifetime = 0'")
        db.sql(db.settle(), f"create role new{n} login password 'secret'")
        until(lambda: logs_in(db, "app2", PORT, f"new{n}"), db.story)
        db.lab.sh("node3", f"{CONSOLE} -c 'set server_lifetime = 0'")
        db.command("switch")
    code, said = bench.stop()
    assert code == 0, said
    assert "has been failing" not in db.lab.sh("node3", "cat /var/cluster/logs/db-pooler.log")


def test_the_shutdown_of_the_primarys_node_fails_no_transaction(db):
    bench = Pgbench(db, "shutdown", "-c4", "-R40")
    with Session(db) as session:
        assert session.primary() == "node1"
        db.lab.sh("node1", "kill -TERM $(pidof clusterd)")      # as systemd does, before it ends the rest
        until(lambda: db.lab.exec("node1", "pidof", "clusterd", check=False).returncode, db.story)
        db.lab.crash("node1")
        assert db.settle(["node2", "node3"]) == session.primary()
    code, said = bench.stop()
    assert code == 0, said


def test_a_long_transaction_holds_a_switch_up_only_for_the_limit(db):
    with Session(db) as long, Session(db) as other:
        assert long.ask("begin; insert into rows values (-7) returning n") == "-7"
        assert other.primary() == "node1"
        began = time.monotonic()
        db.command("switch", "-n", "node2")
        assert 3 < time.monotonic() - began < 15
        assert other.ask("select count(*) from rows where n = -7") == "0"
        assert re.search("FATAL|closed", long.ask("select 1"))


# ---- faults ----

def begin_held_switch(db, session):
    """Returns the command, while the pooler waits for the transaction of the session."""
    run(db, "clrs set -p Pause_timeout=8 db-pooler")
    assert session.ask("begin; select 1") == "1"
    command = db.lab.popen("node2", "/usr/cluster/bin/cluster", "database", "switch", "-n", "node2", "db")
    until(lambda: "PAUSE" in db.lab.sh("node3", "tail -n1 /var/cluster/logs/db-pooler.log"), db.story)
    return command


@pytest.mark.parametrize("fault", ["node", "keeper"])
def test_it_resumes_when_the_primary_dies_during_the_pause(db, fault):
    with Session(db) as long, Session(db) as other:
        assert other.primary() == "node1"
        command = begin_held_switch(db, long)
        other.send("select 'resumed'")
        if fault == "node":
            db.lab.crash("node1")
        else:
            db.lab.sh("node1", f"kill -KILL $(ps -o ppid= $(head -1 {db.data_dir}/postmaster.pid))")
        assert other.answer() == "resumed"
        command.wait()
    run(db, "clrs set -p Pause_timeout=3 db-pooler")


@pytest.mark.parametrize("fault", ["node", "pooler_supervisor", "pgbouncer"])
def test_it_serves_again_when_it_dies_during_the_pause(db, fault):
    with Session(db) as long:
        command = begin_held_switch(db, long)
        if fault == "node":
            db.lab.crash("node3")
        else:
            pid = "$(pidof pgbouncer)" if fault == "pgbouncer" else "$(ps -o ppid= $(pidof pgbouncer))"
            db.lab.sh("node3", f"kill -KILL {pid}")
        assert command.wait() == 0
    until(lambda: logs_in(db, "app2", PORT, "writer"), db.story)
    run(db, "clrs set -p Pause_timeout=3 db-pooler", "node2")


def test_after_a_crash_of_the_primary_a_full_pool_is_freed_for_the_next_one(db):
    run(db, "clrs set -p Pool_size=1 db-pooler")
    until(lambda: "default_pool_size|1|" in db.lab.sh("node3", f"{CONSOLE} -c 'show config'"), db.story)
    with Session(db) as busy, Session(db) as waiting:
        assert waiting.primary() == "node1"
        assert busy.ask("begin; select 1") == "1"
        waiting.send("insert into rows values (-8) returning n")
        began = time.monotonic()
        db.lab.crash("node1")
        assert waiting.answer() == "-8"
        print(f"FIGURE first commit after the crash: {time.monotonic() - began:.2f} s")
        assert time.monotonic() - began < 15
    run(db, "clrs set -p Pool_size=20 db-pooler")


def test_it_leaves_a_node_where_pgbouncer_does_not_start(db):
    db.lab.sh("node3", "cd /usr/sbin; mv pgbouncer pgbouncer.real; ln -s /bin/false pgbouncer;"
                       "kill -KILL $(pidof pgbouncer pgbouncer.real)")
    until(lambda: pooler(db)["node"] != "node3" and logs_in(db, "app2", PORT, "writer"), db.story)
    db.lab.sh("node3", "mv /usr/sbin/pgbouncer.real /usr/sbin/pgbouncer")


def test_a_move_of_the_pooler_ends_sessions_but_no_transaction(db):
    with Session(db) as idle, Session(db) as busy:
        assert idle.primary() == "node1" and busy.ask("begin; select 1") == "1"
        busy.send("insert into rows select -9 from pg_sleep(1); commit \\; select 'committed'")
        run(db, "clrg switch -n node2 db-pooler-rg")
        assert busy.answer() == "committed"
        assert logs_in(db, "app2", PORT, "writer")
        assert idle.primary() != "node1"


def test_after_a_move_of_the_pooler_clients_can_commit_again(db):
    writer = Writer(db.lab, "app2", retry_ms=20, pause_ms=5, port=PORT)
    gaps = []
    for turn in range(7):
        began = writer.commit_after(time.monotonic()).ended
        run(db, f"clrg switch -n {NODES[1 + turn % 2]} db-pooler-rg")
        writer.commit_after(time.monotonic())
        gaps.append(longest_gap(writer, began))
    writer.stop()
    print(f"FIGURE a move of the pooler: median {statistics.median(gaps):.2f} s, "
          f"{min(gaps):.2f} to {max(gaps):.2f}")
    assert db.lost(writer) == set()


def test_the_status_names_a_pgbouncer_of_the_user_that_holds_a_switch_up(db):
    """Debian's unit stops it by SIGINT.  It then waits for its clients, and the primary waits for it."""
    for node in NODES:
        db.lab.sh(node, "cat >/etc/own.ini; echo '\"writer\" \"secret\"' >/etc/own.users",
                  input=OWN_PGBOUNCER)
    db.lab.sh("node1", "clrt register SUNW.gds; clrs create -g db-rg -t SUNW.gds -p Port_list=7432/tcp "
                       "-p Start_command='/usr/sbin/pgbouncer -u postgres /etc/own.ini' -p Stop_signal=2 "
                       "-p Stop_timeout=90 -p Resource_dependencies=db-primary own")
    warning = "waits for the stop of own (up to 90 s) in db-rg"
    assert warning in db.command("status").stdout and warning in db.command("switch", "--dry-run").stderr
    with Session(db, "app1", 7432) as session:
        assert session.ask("begin; select 1") == "1"        # the drain may end an idle session
        command = db.lab.popen("node2", "/usr/cluster/bin/cluster", "database", "switch", "db")
        said = until(lambda: re.search("It waits for the stop of own.*\n.*",
                                       db.lab.sh("node2", "cluster status --short; true")), db.story)[0]
        assert "until its clients disconnect" in said and command.poll() is None
    assert command.wait(30) == 0
    run(db, "clrs delete -F own")
    assert "Warning" not in db.command("status").stdout


# ---- the commands ----

def test_it_follows_the_nodes_of_the_database(db):
    db.command("remove-node", "-n", "node3")
    assert await_serving(db) != "node3" and "node3" not in run(db, "clrg status db-pooler-rg")
    db.command("add-node", "-n", "node3")
    assert "node3" in run(db, "clrg status db-pooler-rg")


def test_it_can_be_taken_off_and_put_on(db):
    def traces():
        return db.sql("node1", "select (select count(*) from pg_namespace where nspname ~ 'parhelion'),"
                               " (select count(distinct address) from pg_hba_file_rules"
                               "  where address ~ '193.0$')")

    def refusal(*words):
        done = db.cluster.cmd("node1", "cluster", *words, check=False)
        assert done.returncode
        return done.stderr
    assert "it has one at app2" in refusal("database", "set", "--pooler", "app3", "db")
    assert "part of a replicated database" in refusal("service", "remove", "db-pooler")
    assert "only for PostgreSQL" in refusal("database", "create", "-tmariadb", "--pooler", "app3", "maria")
    db.command("set", "--no-pooler", "--dry-run")
    assert traces() == "1|1"
    db.command("set", "--no-pooler")
    assert not pooler(db) and "pooler" not in run(db, "clrg list")
    until(lambda: traces() == "0|0", traces)
    db.lab.sh("node2", "chmod -x /usr/sbin/pgbouncer")
    assert "install the package pgbouncer" in refusal("database", "set", "--pooler", "app2", "db")
    db.lab.sh("node2", "chmod +x /usr/sbin/pgbouncer")
    db.command("set", "--pooler", "app2", "--dry-run")
    assert "ooler" not in db.command("status").stdout
    assert "host=app2" in db.command("set", "--pooler", "app2").stdout
    assert logs_in(db, "app2", PORT, "writer")


@needs_postgresql_15
def test_it_resumes_when_an_upgrade_is_cancelled(db):
    with Session(db) as session:
        assert session.primary() == "node1"
        command = db.lab.popen("node2", "/usr/cluster/bin/cluster", "database", "upgrade", "--to", str(NEW),
                               "db")
        until(lambda: pooler(db)["state"] == "paused", db.story, 200)
        session.send("show server_version")
        run(db, "cluster operation cancel db")
        assert session.answer().startswith("15")
        assert command.wait() != 0


@needs_postgresql_15
def test_pgbench_has_no_error_over_ten_switches_and_a_major_upgrade(db):
    db.sql("node1", "truncate pgbench_history")
    lasting, fresh = Pgbench(db, "lasting", "-c8", "-R30"), Pgbench(db, "fresh", "-c1", "-R4", "-C")
    moments = [time.time()]
    for turn in range(1, 11):
        db.command("switch", "-n", NODES[turn % 3])
        db.await_ready()
        moments.append(time.time())
    db.upgrade("--to", str(NEW))
    primary = db.await_ready()
    moments.append(time.time())
    for bench in (lasting, fresh):
        code, said = bench.stop()
        assert code == 0 and "number of failed transactions: 0 " in said and "error" not in said, said
    done = lasting.transactions()
    waits = [max(took for ended, took in done if a < ended <= b) for a, b in zip(moments, moments[1:])]
    total = len(done) + len(fresh.transactions())
    print(f"FIGURE {total} transactions; longest in a switch: median {statistics.median(waits[:-1]):.2f} s, "
          f"at most {max(waits[:-1]):.2f} s; in the upgrade {waits[-1]:.1f} s")
    assert db.server_version(primary) == NEW
    assert db.sql(primary, "select count(*) from pgbench_history") == str(total)


@needs_postgresql_15
def test_the_way_back_from_an_upgrade_keeps_the_sessions(db):
    if not db.phase():
        db.upgrade("--to", str(NEW))
    with Session(db) as session:
        assert session.ask("show server_version").startswith(str(NEW))
        db.upgrade("--back", "-y")
        assert session.ask("show server_version").startswith("15")


def test_it_goes_and_comes_back_with_its_database(db):
    export = run(db, "cluster export --text")
    assert "--pooler app2" in db.command("remove").stdout
    assert not run(db, "clrg list")
    assert not any(db.lab.sh(node, "pidof pgbouncer || true") for node in NODES)
    db.lab.exec("node1", "cluster", "restore", "-", input=export, timeout=200)
    await_serving(db)
    assert logs_in(db, "app2", PORT, "writer")
