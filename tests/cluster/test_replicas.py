"""A replicated PostgreSQL on three nodes.  Each test begins with a whole database and a writer."""
import time

import pytest
from database_lab import Database, Writer, client_sql, until

pytestmark = pytest.mark.long
AS_POSTGRES = "runuser -u postgres -- env -C / PATH=$(echo /usr/lib/postgresql/*/bin):$PATH"


@pytest.fixture(scope="module")
def made(make_cluster):
    db = Database(make_cluster(nodes=3))
    db.said = db.create("--readers", "app2")
    return db


@pytest.fixture
def db(made):
    made.cluster.mend()
    made.primary = made.settle()
    made.replicas = [node for node in made.cluster.nodes() if node != made.primary]
    made.writer = Writer(made.lab, made.address, retry_ms=100, pause_ms=10)
    made.timeline = made.writer.commit_after(time.monotonic()).timeline
    yield made
    made.cluster.mend()
    made.settle()
    made.writer.commit_after(time.monotonic())
    made.writer.stop()
    assert made.lost(made.writer) == set()


def run(db, *command):
    return db.cluster.cmd(db.member(), *command, check=True).stdout


def new_primary(db):
    db.writer.commit_after(time.monotonic(), db.timeline)
    return until(lambda: db.status().get("primary"), db.story)


def await_value(db, node, name, value):
    until(lambda: db.values(node).get(name) == value, db.story)


def instances(db, verb, nodes):
    run(db, "clresource", verb, "-n", ",".join(nodes), "db", "db-primary")


def lose_primary(db):
    """Returns when the cluster knows.  A command that begins earlier fails, as its group goes offline."""
    db.lab.crash(db.primary)
    db.cluster.wait_for(lambda status: any(n["name"] == db.primary and n["state"] == "DOWN"
                                           for n in status["nodes"]), db.replicas[0])


def reader_nodes(db):
    return {client_sql(db.lab, "app2", "select current_setting('app.node')") for _ in range(12)}


def log(db, node):
    return db.lab.sh(node, "cat /var/cluster/logs/db.log")


def test_a_replica_takes_over_and_the_old_primary_returns(db):
    db.lab.crash(db.primary)
    winner = new_primary(db)
    assert winner in db.replicas
    assert f"{winner} has won the election for term" in run(db, "clrg", "explain", "db-rg")


def test_an_election_does_not_read_the_wal_that_was_replayed(db):
    """Even if the keeper's session does not answer."""
    def bytes_read():
        return [int(db.lab.sh(node, "awk '/rchar/ {print $2}' /proc/$(pgrep -nf '[r]eplica_keeper')/io"))
                for node in db.replicas]

    session = "select pid from pg_stat_activity where application_name = 'parhelion' and query ~ 'replayed'"
    end = db.sql(db.primary, "select pg_logical_emit_message(true, 'test', repeat('x', 30000000))")
    for node in db.replicas:
        since = until(lambda: db.sql(node, f"select now() where pg_last_wal_replay_lsn() >= '{end}'"),
                      db.story)
        until(lambda: db.sql(node, f"{session} and state = 'idle' and query_start > '{since}'"), db.story)
    before, stopped = bytes_read(), {node: db.sql(node, session) for node in db.replicas}
    db.lab.crash(db.primary)
    for node, pid in stopped.items():
        db.lab.sh(node, f"kill -STOP {pid}")
    try:
        until(lambda: db.status().get("primary") in db.replicas, db.story)
    finally:
        for node, pid in stopped.items():
            db.lab.sh(node, f"kill -CONT {pid}")
    assert max(now - then for now, then in zip(bytes_read(), before)) < 15_000_000


def test_small_segments_do_not_make_checkpoints_more_frequent(db):
    assert db.sql(db.primary, "show max_wal_size; show min_wal_size").split() == ["1GB", "80MB"]


def test_a_switch_goes_to_the_named_node(db):
    db.command("switch", "-n", db.replicas[1])
    assert new_primary(db) == db.replicas[1]


def test_a_silent_client_does_not_hold_up_a_switch(db):
    """PostgreSQL would wait for it longer than this test may run."""
    db.command("set", "-s", "authentication_timeout=600")
    stalled = db.sql(db.primary, "select pid from pg_stat_activity where backend_type ~ '^logical'")
    db.lab.sh(db.primary, f"kill -STOP {stalled}")      # keeps the shutdown open
    db.lab.spawn(db.primary, "clrg", "switch", "-n", db.replicas[0], "db-rg")
    until(lambda: "stopping" in db.lab.sh(db.primary, f"cat {db.data_dir}/postmaster.pid"), db.story)
    db.lab.spawn(db.primary, "bash", "-c", "exec 3<>/dev/tcp/127.0.0.1/5432; pg_isready -h 127.0.0.1;"
                 f"kill -CONT {stalled}; cat <&3")
    assert new_primary(db) == db.replicas[0]
    db.command("set", "-u", "authentication_timeout")


def test_the_secret_stays_secret(db):
    secret = db.lab.sh(db.replicas[0], "cut -d: -f5 /run/cluster/replicas/*/receiver.pgpass").strip()
    assert len(secret) == 64
    for node in db.cluster.nodes():
        places = "/var/cluster /var/log/cluster /etc/cluster /proc/[0-9]*/cmdline /proc/[0-9]*/environ"
        found = db.lab.exec(node, "sh", "-c", f"grep -rlsFf - {places}", input=secret, check=False)
        assert found.stdout == ""
    stranger = db.lab.exec("client1", "psql", "-w", "host=app1 user=parhelion replication=1", check=False)
    assert "no password supplied" in stranger.stderr


@pytest.mark.parametrize("words, says", [
    (("set", "-s", "work_mem=much"), 'invalid value for parameter "work_mem"'),
    (("set", "-s", "no_such=1"), 'unrecognized configuration parameter "no_such"'),
    (("set", "-s", "fsync=off"), "the cluster sets fsync itself"),
    (("set", "-s", "synchronous_commit=off"), "Durability=ASYNC"),
    (("set", "-s", "work_mem"), "write NAME=VALUE"),
    (("set", "-u", "work_mem"), "work_mem is not set"),
    (("set", "-s", "work_mem=8MB", "-u", "work_mem"), "work_mem is both set and removed"),
    (("set", "-p", "Clients=everybody"), "everybody is no network"),
    (("switch", "-n", "node9"), "node9 is none of its nodes: node1,node2,node3"),
    (("set", "-s", "shared_preload_libraries=auto_explain,pg_stat_statement"), "/pg_stat_statement.so;"),
    (("create", "--address", "app3", "-t", "postgres"), "use postgresql or mariadb"),
    (("set", "-s", "max_connections=2"), "must be less than max_connections"),
    (("set", "-s", "shared_preload_libraries=/bin/sh"), 'could not load library "/bin/sh"'),
    (("swich",), 'no subcommand "database swich"'),
    (("create", "--address", "app3"), "there is already a resource group db-rg"),
])
def test_wrong_input_changes_nothing(made, words, says):
    before = run(made, "cluster", "export", "--text")
    done = made.command(*words, check=False)
    assert done.returncode != 0
    assert says in done.stderr.replace('"max_connections"', "max_connections")  # PostgreSQL 17 adds quotes
    assert run(made, "cluster", "export", "--text").partition("[")[2] == before.partition("[")[2]


def test_a_creation_reports_no_passing_fault(made):
    assert "is ready" in made.said and "FATAL" not in made.said and "No replica" not in made.said


@pytest.mark.parametrize("group", ["db-instances-rg", "db-readers-rg"])
@pytest.mark.parametrize("options", [["-F"], ["-F", "--dry-run"]])
def test_a_part_of_a_database_is_not_deleted(made, group, options):
    before = run(made, "clrg", "show", "-v")
    done = made.cluster.cmd("node1", "clrg", "delete", *options, group)
    assert done.returncode == 9 and "cluster database remove db" in done.stderr
    assert run(made, "clrg", "show", "-v") == before


def test_a_switch_to_the_primary_says_so(made):
    assert "is the primary already" in made.command("switch", "-n", made.settle()).stdout


def test_a_node_in_standby_is_explained_and_left_out(db):
    run(db, "clnode", "standby", db.replicas[0])
    try:
        until(lambda: "The node is in standby" in db.command("status").stdout, db.story)
        assert f"{db.replicas[0]} is left out" in db.command("restart").stdout
    finally:
        run(db, "clnode", "unstandby", db.replicas[0])


def test_a_removed_setting_needs_only_a_restart(db):
    db.command("set", "-s", "shared_preload_libraries=auto_explain")
    db.command("restart")
    assert "database restart" in db.command("set", "-u", "shared_preload_libraries").stdout
    assert "correct" not in db.command("status").stdout
    assert "FATAL" not in db.command("restart").stdout


def test_a_failed_creation_leaves_nothing(made):
    done = made.cluster.cmd("node1", "cluster", "database", "create", "--address", "app3", "second")
    assert done.returncode != 0 and "a server uses port 5432 already" in done.stderr
    assert "second" not in run(made, "clrg", "list")


def test_a_diverged_log_is_kept_and_rewound(db):
    db.lab.sh(db.primary, f"rm -rf {db.data_dir}.diverged")
    db.command("set", "-p", "Durability=ALWAYS")
    instances(db, "disable", db.replicas)
    db.sql(db.primary, "set synchronous_commit=local; create table never_promised as select 1")
    db.sql(db.primary, "checkpoint")
    lose_primary(db)
    instances(db, "enable", db.replicas)
    db.command("set", "-p", "Durability=WHILE_POSSIBLE")
    new_primary(db)
    db.cluster.mend()
    db.settle()
    assert db.sql(db.primary, "select to_regclass('never_promised')") == ""
    assert "pg_rewind: Done" in log(db, db.primary)
    assert "the primary has removed" not in log(db, db.primary)
    how = db.lab.sh(db.primary, f"tail -1 {db.data_dir}.diverged/*/README")
    assert "CREATE base/" in db.lab.sh(db.primary, how, check=False)


def test_a_rewind_takes_back_what_was_written_after_the_last_checkpoint(db):
    """The rows are more than the buffers hold, so their pages reach the disk before the crash."""
    db.sql(db.primary, "create table wide as select repeat('x', 200) v from generate_series(1, 200000)")
    db.sql(db.primary, "checkpoint")
    db.writer.commit_after(time.monotonic())
    db.command("set", "-p", "Durability=ALWAYS")
    instances(db, "disable", db.replicas)
    rewinds = log(db, db.primary).count("pg_rewind: Done")
    db.sql(db.primary, "checkpoint")
    db.sql(db.primary, "set synchronous_commit=local; update wide set v = 'lost'")
    db.lab.sh(db.primary, "sync")
    lose_primary(db)
    instances(db, "enable", db.replicas)
    db.command("set", "-p", "Durability=WHILE_POSSIBLE")
    winner = new_primary(db)
    db.cluster.mend()
    db.settle()
    assert db.sql(db.primary, "select count(*) from wide where xmax = 0 and v <> 'lost'") == "200000"
    assert log(db, db.primary).count("pg_rewind: Done") == rewinds + 1
    db.sql(winner, "drop table wide")


def test_a_winner_whose_log_ends_with_a_segment_is_promoted(db):
    """The keepers lose their sessions, so only the title of a process says how far the server is."""
    db.writer.stop()
    end = db.sql(db.primary, "select pg_switch_wal(); select pg_current_wal_lsn()").split()[-1]
    for node in db.replicas:
        until(lambda node=node: db.sql(node, f"select pg_last_wal_replay_lsn() >= '{end}'") == "t", db.story)
    sessions = {node: db.sql(node, "select pid from pg_stat_activity where application_name = 'parhelion'")
                for node in db.replicas}
    for node, pid in sessions.items():
        db.lab.sh(node, f"kill -STOP {pid}")
    db.lab.crash(db.primary)
    try:
        until(lambda: db.status().get("primary") in db.replicas, db.story, timeout=30)
    finally:
        for node, pid in sessions.items():
            db.lab.sh(node, f"kill -CONT {pid}", check=False)
    db.writer = Writer(db.lab, db.address, retry_ms=100, pause_ms=10)


def test_a_lone_primary_is_waited_for_and_a_loss_can_be_accepted(db):
    instances(db, "disable", db.replicas)
    db.writer.commit_after(time.monotonic())
    await_value(db, db.primary, "protected", "no")
    until(lambda: "Primary without a replica" in db.story(), db.story)
    lose_primary(db)
    instances(db, "enable", db.replicas)
    until(lambda: f"the election waits for {db.primary}" in db.story(), db.story)
    db.writer.stop()
    until(lambda: not db.cluster.cmd(db.member(), "clresource", "accept-loss", "-y", "db-primary").returncode,
          db.story)
    db.settle(db.replicas)
    assert db.lost(db.writer)
    db.writer = Writer(db.lab, db.address, retry_ms=100, pause_ms=10)


def test_a_lone_primary_stays_on_standby_until_a_replica_has_caught_up(db):
    instances(db, "disable", db.replicas)
    db.writer.commit_after(time.monotonic())
    until(lambda: "Primary without a replica" in db.story(), db.story)
    try:
        done = db.cluster.cmd(db.primary, "clnode", "standby", db.primary, check=True)
        assert "keeps running" in done.stderr
        assert db.writer.commit_after(time.monotonic()).timeline == db.timeline
        instances(db, "enable", db.replicas)
        assert new_primary(db) in db.replicas
    finally:
        run(db, "clnode", "unstandby", db.primary)


def test_always_waits_for_a_replica(db):
    db.command("set", "-p", "Durability=ALWAYS")
    instances(db, "disable", db.replicas)
    since = time.monotonic()
    until(lambda: "commits wait until one is back" in db.story(), db.story)
    time.sleep(3)       # longer than Replica_timeout
    assert not [commit for commit in db.writer.commits if commit.began > since]
    instances(db, "enable", db.replicas)
    db.command("set", "-p", "Durability=WHILE_POSSIBLE")


def test_async_does_not_wait_and_a_switch_loses_nothing(db):
    db.command("set", "-p", "Durability=ASYNC")
    until(lambda: db.sql(db.primary, "show synchronous_standby_names") == "", db.story)
    db.command("switch")
    assert new_primary(db) in db.replicas
    db.command("set", "-p", "Durability=WHILE_POSSIBLE")


def test_async_does_not_take_a_replica_beyond_the_greatest_loss(db):
    db.command("set", "-p", "Durability=ASYNC", "-p", "Max_loss=1")
    for node in db.replicas:
        db.lab.sh(node, "pkill -STOP -f '[w]alreceiver'")
    db.sql(db.primary, "create table bulk as select generate_series(1, 200000); drop table bulk")
    until(lambda: db.status()["election"]["record"]["members"] == [], db.story)
    until(lambda: int(db.values(db.primary)["loss_bytes"]) > 1 << 20, db.story)
    for node in db.replicas:
        db.lab.sh(node, "pkill -CONT -f '[w]alreceiver'")
    db.command("set", "-p", "Durability=WHILE_POSSIBLE", "-p", "Max_loss=16")


def test_readers_get_only_replicas_that_are_close(db):
    for node in db.cluster.nodes():
        db.lab.sh(node, f"echo \"app.node = '{node}'\" >>{db.data_dir}/postgresql.conf")
        db.sql(node, "select pg_reload_conf()")
    db.command("set", "-p", "Max_reader_lag=1")
    until(lambda: reader_nodes(db) == set(db.replicas), db.story)
    db.sql(db.replicas[0], "select pg_wal_replay_pause()")
    db.sql(db.primary, "create table bulk as select generate_series(1, 200000); drop table bulk")
    await_value(db, db.replicas[0], "serves", "no")
    until(lambda: reader_nodes(db) == {db.replicas[1]}, db.story)
    instances(db, "disable", db.replicas[1:])
    until(lambda: reader_nodes(db) == {db.primary}, db.story)
    db.lab.crash(db.primary)        # the replica has the log, although it has not applied it
    instances(db, "enable", db.replicas[1:])
    db.command("set", "-p", "Max_reader_lag=16")


def test_an_absent_replica_does_not_fill_the_disk_and_is_copied_anew(db):
    instances(db, "disable", db.replicas[:1])
    db.command("set", "-s", "wal_keep_size=32MB", "-s", "max_wal_size=64MB", "-s", "min_wal_size=32MB")
    for _ in range(16):
        db.sql(db.primary, "create table t (); drop table t; select pg_switch_wal()")
        db.sql(db.primary, "checkpoint")
    assert int(db.sql(db.primary, "select sum(size) from pg_ls_waldir()")) < 200 << 20
    db.lab.sh(db.replicas[0], f"touch {db.data_dir}/old")
    instances(db, "enable", db.replicas[:1])
    db.settle()
    db.lab.sh(db.replicas[0], f"test ! -e {db.data_dir}/old")
    db.command("set", "-s", "wal_keep_size=128MB")


def test_a_former_primary_that_returns_too_late_for_a_rewind_is_copied_anew(db):
    db.command("set", "-s", "wal_keep_size=32MB", "-p", "Durability=ALWAYS")
    instances(db, "disable", db.replicas)
    db.sql(db.primary, "set synchronous_commit=local; create table too_late as select 1")
    lose_primary(db)
    instances(db, "enable", db.replicas)
    db.command("set", "-p", "Durability=WHILE_POSSIBLE")
    winner = new_primary(db)
    fork = db.sql(winner, "select pg_walfile_name(pg_current_wal_lsn())")

    def fork_is_removed():
        db.sql(winner, "create table t (); drop table t; select pg_switch_wal()")
        db.sql(winner, "checkpoint")
        return not db.sql(winner, f"select name from pg_ls_waldir() where name = '{fork}'")
    until(fork_is_removed, db.story)
    db.cluster.mend()
    db.settle()
    assert "the primary has removed" in log(db, db.primary)
    assert db.sql(db.primary, "select to_regclass('too_late')") == ""
    db.command("set", "-s", "wal_keep_size=128MB")


def test_a_restored_replica_does_not_answer_until_it_has_caught_up(db):
    restored, other = db.replicas
    db.lab.sh(db.primary, f"{AS_POSTGRES} pg_basebackup -c fast -D /var/tmp/backup")
    db.lab.sh(db.primary, "mv /var/tmp/backup /shared/")
    db.writer.commit_after(time.monotonic())
    db.command("set", "-p", "Durability=ALWAYS")
    instances(db, "disable", db.replicas)
    db.lab.sh(restored, f"rm -rf {db.data_dir}; mv /shared/backup {db.data_dir}")
    lose_primary(db)
    instances(db, "enable", db.replicas)
    until(lambda: "has not caught up with a primary" in db.story() or db.status().get("primary") == other,
          db.story)
    assert db.status().get("primary") != restored
    db.cluster.mend()
    db.command("set", "-p", "Durability=WHILE_POSSIBLE")


def test_pgbackrest_archives_and_backs_up_across_a_switch(db):
    conf = ("[global]\nrepo1-path=/shared/backrest\nlock-path=/tmp\nlog-level-file=off\nstart-fast=y\n"
            f"compress-type=lz4\n[db]\npg1-path={db.data_dir}\n")
    for node in db.cluster.nodes():
        db.lab.exec(node, "sh", "-c", "cat >/etc/pgbackrest.conf; chmod 644 /etc/pgbackrest.conf", input=conf)
    db.lab.sh(db.primary, "install -d -o postgres /shared/backrest")
    db.lab.sh(db.primary, f"{AS_POSTGRES} pgbackrest --stanza=db stanza-create")
    db.command("set", "-s", "archive_mode=on", "-s", "archive_command=pgbackrest --stanza=db archive-push %p")
    db.command("restart")
    # The first 8 hex digits of the name of a WAL file are its timeline.
    is_checkpointed = ("select ('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8))::bit(32)::int"
                       " = timeline_id from pg_control_checkpoint()")
    for kind in "full", "incr":
        primary = db.settle()
        # pgBackRest refuses a new primary that has no checkpoint in its timeline yet.
        until(lambda node=primary: db.sql(node, is_checkpointed) == "t", db.story)
        db.lab.sh(primary, f"{AS_POSTGRES} pgbackrest --stanza=db --type={kind} backup")
        db.command("switch")
    assert "incr backup" in db.lab.sh(db.primary, f"{AS_POSTGRES} pgbackrest info")
    db.command("set", "-s", "archive_command=true")


@pytest.mark.parametrize("limit", [150, 60])
def test_a_restart_raises_and_lowers_a_limit(db, limit):
    text = "it's; a\\b"
    done = db.command("set", "-s", f"max_connections={limit}", "-s", f"app.text={text}")
    assert "cluster database restart db" in done.stdout
    assert {db.sql(node, "show app.text") for node in db.cluster.nodes()} == {text}
    db.command("restart")
    db.settle()
    assert {db.sql(node, "show max_connections") for node in db.cluster.nodes()} == {str(limit)}


@pytest.mark.parametrize("victim", ["postgres -D", "replica_keeper"])
def test_a_killed_process_of_the_primary(db, victim):
    db.lab.sh(db.primary, f"pkill -9 -f '[{victim[0]}]{victim[1:]}'")
    new_primary(db)


def test_a_replica_forgets_a_timeline_of_which_it_has_no_record(db):
    misled, winner = db.replicas
    history = f"{db.data_dir}/pg_wal/%08X.history"
    db.lab.sh(misled, f"(cat {history % db.timeline}; printf '{db.timeline}\\tFF/0\\tlost\\n')"
                      f" >{history % (db.timeline + 1)}")
    db.command("switch", "-n", winner)
    assert db.settle() == winner
    assert "FF/0" not in db.lab.sh(misled, f"cat {history % (db.timeline + 1)}")


def test_alter_system_cannot_switch_the_waiting_off(db):
    db.alter_system(db.primary, "synchronous_standby_names", "")
    until(lambda: "ANY 1" in db.sql(db.primary, "show synchronous_standby_names") and
          "synchronous" not in db.lab.sh(db.primary, f"cat {db.data_dir}/postgresql.auto.conf"), db.story)


def test_the_role_can_be_disabled_and_enabled(db):
    run(db, "clresource", "disable", "db-primary")
    assert db.sql(until(lambda: db.values(db.primary).get("role") == "waiting" and db.replicas[0], db.story),
                  "select pg_is_in_recovery()") == "t"
    db.cluster.cmd(db.member(), "clresource", "enable", "db-primary")
    new_primary(db)


def test_all_nodes_lose_their_power(db):
    for node in db.cluster.nodes():
        db.lab.crash(node)
    db.cluster.mend()
    new_primary(db)


def test_the_status_of_a_suspended_database_promises_no_takeover(db):
    db.settle()
    db.cluster.cmd("node1", "clrg", "suspend", f"{db.name}-rg", check=True)
    try:
        assert f"no replica would take over until: clrg resume {db.name}-rg" in db.story()
    finally:
        db.cluster.cmd("node1", "clrg", "resume", f"{db.name}-rg", check=True)
    assert "no replica would take over" not in db.story()


# Ends its stream and stays connected, as a replica does whose machine dies between two timelines.
IDLE_SENDER = """import ctypes, signal, struct, sys
pq = ctypes.CDLL("libpq.so.5")
pq.PQconnectdb.restype = ctypes.c_void_p
link = ctypes.c_void_p(pq.PQconnectdb(sys.argv[1].encode()))
pq.PQexec(link, b"START_REPLICATION " + sys.argv[2].encode())
pq.PQputCopyData(link, struct.pack("!c4Q?", b"r", 1, 1, 1, 0, False), 34)       # its position
pq.PQputCopyEnd(link, None)
signal.pause()
"""


def test_an_idle_sender_keeps_no_replica_in_the_record(db):
    gone, left = db.replicas
    idle = "from pg_stat_replication where state = 'startup' and sync_priority > 0"
    pid = db.lab.spawn(gone, "/usr/bin/python3", "-c", IDLE_SENDER,
                       db.sql(gone, "show primary_conninfo") + " replication=true",
                       db.sql(db.primary, "select pg_current_wal_flush_lsn()"))
    until(lambda: db.sql(db.primary, f"select application_name {idle}") == gone, db.story, 20)
    instances(db, "disable", [gone])
    try:
        until(lambda: db.status()["election"]["record"]["members"] == [left], db.story, 20)
    finally:
        db.lab.sh(gone, f"kill {pid}")
        instances(db, "enable", [gone])
