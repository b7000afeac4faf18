"""cluster database upgrade, from PostgreSQL 15 to 17 and back, with a client that commits all the time."""
import contextlib
import json
import subprocess
import time

import pytest
from database_lab import Writer, client_sql, until
from database_upgrade_lab import NEW, NEW_BIN, OLD, OLD_BIN, UpgradeDatabase
from mariadb_lab import MariaDatabase
from operation_lab import await_end, control, signal_runner

pytestmark = [pytest.mark.long, pytest.mark.timeout(600)]
HOME = "/var/lib/postgresql"
PRIMARY, OTHER, KEPT = NODES = ["node1", "node2", "node3"]
# A program waits before its start, while its command line fits the pattern in the file "hold".
WRAPPER = f"""#!/bin/sh
case "${{0##*/}} $*" in
$(cat {HOME}/hold 2>/dev/null))
    : >/tmp/held
    while [ -e {HOME}/hold ]; do sleep 0.05; done
    ! rm {HOME}/fail 2>/dev/null || exit 1 ;;
esac
exec "$0.real" "$@"
"""
WRAPPED = [f"{OLD_BIN}/pg_basebackup",
           *(f"{NEW_BIN}/{name}" for name in "initdb pg_upgrade pg_restore pg_resetwal vacuumdb".split())]
CONTENTS = (f"create tablespace far location '{HOME}/far'",
            "create database \"o'd d\"",
            "create table far tablespace far as select n, md5(n::text) from generate_series(1, 20000) n",
            "create index on far (md5); create extension hstore; select lo_from_bytea(4711, 'large')",
            "create unlogged table scratch (n int primary key)", "vacuum far")


@pytest.fixture(scope="module")
def made(make_cluster):
    db = UpgradeDatabase(make_cluster(nodes=3))
    db.create("-s", "max_connections=120")
    for node in NODES:
        db.lab.sh(node, f"install -d -o postgres -m 700 {HOME}/far")
        for program in WRAPPED:
            db.lab.sh(node, f"mv {program} {program}.real; install /dev/stdin {program}", input=WRAPPER)
    primary = db.settle()
    for statement in CONTENTS:
        db.sql(primary, statement)
    return db


def switch(db, node):
    """A switch empties the unlogged table scratch, so it needs consent."""
    db.command("set", "-p", "Empty_unlogged=TRUE")
    db.command("switch", "-n", node)
    db.command("set", "-p", "Empty_unlogged=FALSE")


@pytest.fixture
def db(made):
    """Each test begins with the old version, and with its primary on node1."""
    if made.await_ready() != PRIMARY:
        switch(made, PRIMARY)
    assert made.await_ready() == PRIMARY and made.server_version(PRIMARY) == OLD
    yield made
    made.cluster.mend()
    for node in NODES:
        release(made, node)
    if made.phase():
        made.upgrade("--back", "-y")


@pytest.fixture
def writer(db):
    writer = Writer(db.lab, db.address, retry_ms=100, pause_ms=20)
    writer.commit_after(time.monotonic())
    yield writer
    writer.stop()


def exists(db, node, path):
    return db.lab.exec(node, "test", "-e", path, check=False).returncode == 0


def hold(db, node, pattern):
    db.lab.sh(node, f"rm -f /tmp/held; cat >{HOME}/hold", input=pattern)


def await_held(db, node):
    until(lambda: exists(db, node, "/tmp/held"), db.story)


def release(db, node):
    db.lab.sh(node, f"rm -f {HOME}/hold")


def start(db, *words):
    """Runs the command on node2, which is neither the primary nor keeps the old copy."""
    return db.lab.popen(OTHER, "sh", "-c", 'echo $$ >/run/command; exec cluster database upgrade "$@"', "-",
                        *words, db.name, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)


def signal_command(db, name):
    db.lab.sh(OTHER, f"kill -{name} $(cat /run/command)")


def freeze_keeper(db, node):
    keepers = db.lab.sh(node, "pgrep -f '^[^ ]*postgresql_replica_keeper'").split()
    assert len(keepers) == 1
    db.lab.exec(node, "kill", "-STOP", keepers[0])


def digest(db, node, path):
    return db.lab.sh(node, f"cd {path} && find -L . -path './pg_tblspc/*/PG_{NEW}_*' -prune -o"
                           " -type f -print0 | sort -z | xargs -0 md5sum | md5sum")


def log_of(db, node):
    return db.lab.exec(node, "cat", f"/var/cluster/logs/{db.name}.log").stdout


def check_sound(db, version, writer=None):
    primary = db.await_ready()
    assert [db.server_version(node) for node in NODES] == [version] * 3
    if writer:
        writer.commit_after(time.monotonic())
        assert not db.lost(writer)
    compared = json.loads(db.command("compare", "--json", check=False).stdout)
    assert not compared["differences"]
    assert [left_out.get("table") for left_out in compared["not_compared"]] == ["postgres.public.scratch"]
    for node in NODES:
        assert db.sql(node, "set enable_seqscan = off; select count(*), lo_get(4711) from far where md5 > ''"
                      ) == "20000|\\x6c61726765"
    return primary


def check_no_trace(db, version):
    assert not db.phase()
    for node in NODES:
        assert db.data_version(node) == version
        assert not exists(db, node, f"{db.data_dir}.upgrade")
        assert not exists(db, node, f"{db.data_dir}/pgsql_tmp.seed")
        assert [name[:5] for name in db.lab.sh(node, f"ls {HOME}/far").split()] == [f"PG_{version}"]


def refused(db, *words):
    done = db.upgrade(*(words or ("--to", "17")), check=False)
    assert done.returncode != 0, done.stdout
    return done.stderr


# ---- the upgrade, and the way back ----

def test_upgrade_and_back(db, writer):
    facts = ("select current_setting('wal_segment_size'), current_setting('data_checksums'), datcollate,"
             " encoding, current_setting('max_connections'), current_setting('work_mem'),"
             " (select count(*) from pg_hba_file_rules) from pg_database where datname = 'template0'")
    db.command("set", "-p", "Durability=ALWAYS", "-s", "archive_mode=on",
               "-s", f"archive_command=ps -o args= $PPID $(head -n1 postmaster.pid) >>{HOME}/archivers")
    db.command("restart")
    db.await_ready()
    for node in NODES:
        db.lab.sh(node, f"echo 'work_mem = {node[-1]}MB' >>{db.data_dir}/postgresql.conf")
        db.sql(node, "select pg_reload_conf()")
    db.sql(PRIMARY, "insert into scratch values (7); select pg_create_physical_replication_slot('feed')")
    before = {node: db.sql(node, facts) for node in NODES}
    old_timeline = writer.commit_after(time.monotonic()).timeline

    assert "replication slot feed; to give that up" in refused(db, "--to", "17")
    db.command("set", "-p", "Drop_slots=TRUE")
    dry = db.upgrade("--to", "17", "--dry-run")
    assert "node3 keeps the old copy" in dry.stdout and "replication slot feed" in dry.stderr
    check_no_trace(db, OLD)

    db.upgrade("--to", "17")
    old_copy = digest(db, KEPT, f"{db.data_dir}.upgrade/data")
    assert check_sound(db, NEW, writer) == PRIMARY
    assert {node: db.sql(node, facts) for node in NODES} == before and before[OTHER].startswith("4MB|on|")
    assert db.sql(PRIMARY, "select n from scratch") == "7"
    assert db.sql(PRIMARY, "select count(*) from pg_stats where tablename = 'far'") == "2"
    archivers = db.lab.exec(PRIMARY, "cat", f"{HOME}/archivers").stdout
    assert "/bin/postgres" in archivers and " -b " not in archivers
    for node in (OTHER, KEPT):
        assert "made from the seed" in log_of(db, node)
    assert [db.data_version(node, ".upgrade/data") for node in NODES] == [0, 0, OLD]
    upgrade = db.status()["upgrade"]
    assert (upgrade["phase"], upgrade["old_copy"], upgrade["old_copy_node"]) == ("unconfirmed", "kept", KEPT)
    assert "is not confirmed" in db.command("status").stdout
    assert "--confirm" in refused(db, "--to", "18")

    db.sql(PRIMARY, "update far set n = -n")
    db.lab.crash(PRIMARY)
    writer.commit_after(time.monotonic())
    db.cluster.mend()
    check_sound(db, NEW, writer)
    assert digest(db, KEPT, f"{db.data_dir}.upgrade/data") == old_copy

    back = ("cluster", "database", "upgrade", "--back", db.name)
    asked = db.lab.exec(PRIMARY, *back, input="no\n", check=False)
    assert asked.returncode != 0 and "loses every commit" in asked.stdout and db.phase() == "unconfirmed"
    new_timeline = writer.commit_after(time.monotonic()).timeline
    db.lab.exec(PRIMARY, *back, input="yes\n")
    assert check_sound(db, OLD) == KEPT
    assert writer.commit_after(time.monotonic()).timeline > new_timeline
    assert db.lost(writer) == {c.number for c in writer.commits if old_timeline < c.timeline <= new_timeline}
    assert db.sql(KEPT, "select min(n) from far") == "1"
    check_no_trace(db, OLD)
    db.command("set", "-p", "Durability=WHILE_POSSIBLE", "-u", "archive_mode", "-s", "archive_command=true")


def test_a_conversion_that_fails_goes_back(db, writer):
    db.sql(PRIMARY, "truncate scratch; insert into scratch values (8)")
    hold(db, PRIMARY, "pg_resetwal -o *")
    command = start(db, "--to", "17")
    await_held(db, PRIMARY)
    assert exists(db, PRIMARY, f"{db.data_dir}/global/pg_control.old")
    assert db.forecast()["code"] == "no_primary"
    db.lab.sh(PRIMARY, f"touch {HOME}/fail; rm {HOME}/hold")
    said = command.communicate()[0]
    assert command.returncode != 0 and "pg_upgrade" in said and "runs PostgreSQL 15 again" in said, said
    assert check_sound(db, OLD, writer) == PRIMARY
    assert db.sql(PRIMARY, "select n from scratch") == "8"
    check_no_trace(db, OLD)


def test_a_table_without_statistics_and_a_changed_collation_are_named(db):
    db.sql(PRIMARY, """
        create function f(n int) returns int immutable language plpgsql as 'begin return n; end';
        create function g(n int) returns int immutable language plpgsql as 'begin return f(n); end';
        create table big as select generate_series(1, 99999) n; create index on big (g(n));
        create table names (name text collate "de-x-icu" primary key)""")
    db.sql(PRIMARY, "analyze")
    said = db.upgrade("--to", "17").stderr
    assert "analyze big" in said and "the icu collation de changes from version 153" in said, said
    assert "unknown" not in said and db.phase() == "unconfirmed"
    assert db.sql(PRIMARY, "select count(*) from pg_stats where tablename = 'far'") == "2"
    db.upgrade("--back", "-y")
    db.sql(db.settle(), "drop table big, names; drop function g, f")


# ---- refusals ----

@pytest.mark.parametrize("node, breaks, mends, words", [
    (KEPT, f"chmod -x {NEW_BIN}/pg_dump", f"chmod +x {NEW_BIN}/pg_dump", "install PostgreSQL 17"),
    (OTHER, "mv $EXT/hstore.control $EXT/x", "mv $EXT/x $EXT/hstore.control", "lacks the extension hstore"),
    (OTHER, "mv $LIB/hstore.so $LIB/x", "mv $LIB/x $LIB/hstore.so", "cannot load $libdir/hstore"),
    (OTHER, "echo \"shared_preload_libraries = old_snapshot\" >>$DATA/postgresql.conf",
     "sed -i '$d' $DATA/postgresql.conf", "old_snapshot"),
    (PRIMARY, "echo 'vacuum_defer_cleanup_age = 0' >>$DATA/postgresql.conf",
     "sed -i '$d' $DATA/postgresql.conf", "vacuum_defer_cleanup_age"),
    (PRIMARY, "$SQL 'alter role writer set force_parallel_mode = off'", "$SQL 'alter role writer reset all'",
     "no setting force_parallel_mode"),
    (PRIMARY, "$SQL 'create table odd (a aclitem)'", "$SQL 'drop table odd'", "public.odd.a"),
    (PRIMARY, "$SQL \"create unlogged table g as select point(1, 1) p; create index on g using gist (p)\";"
     "$SQL checkpoint", "$SQL 'drop table g'; $SQL checkpoint", "GiST"),
    (PRIMARY, f"mkdir {HOME}/far/PG_17_202406281", f"rmdir {HOME}/far/PG_17_202406281", "is in the way"),
    (PRIMARY, "mkdir $DATA/m; mount -t tmpfs m $DATA/m", "umount $DATA/m; rmdir $DATA/m", "is a mount point"),
], ids=["package", "extension", "library", "preload", "setting", "role", "pg_upgrade", "gist", "tablespace",
        "mount"])
def test_a_refusal_changes_nothing(db, node, breaks, mends, words):
    names = (f"EXT=$({NEW_BIN}/pg_config --sharedir)/extension LIB=$({NEW_BIN}/pg_config --pkglibdir) "
             f"DATA={db.data_dir} SQL='runuser -u postgres -- psql -Xqc'; cd /; set -e; ")
    term = db.status()["election"]["term"]
    db.lab.sh(node, names + breaks)
    try:
        said = refused(db)
    finally:
        db.lab.sh(node, names + mends)
    print(said)
    assert f"{node}: " in said and words in said
    assert db.status()["election"]["term"] == term
    check_no_trace(db, OLD)


@contextlib.contextmanager
def little_room(db, nodes, directory, free_kb):
    def instances(verb):
        db.cluster.cmd(PRIMARY, "clrg", verb, "-n", ",".join(nodes), "db-instances-rg", check=True)
    instances("offline")
    for node in nodes:
        used_kb = int(db.lab.sh(node, f"du -sk {directory}").split()[0])
        db.lab.small_disk(node, directory, f"{used_kb + free_kb}K")
    instances("online")
    db.await_ready()
    yield
    instances("offline")
    for node in nodes:
        db.lab.exec(node, "umount", "--lazy", directory)
    instances("online")


def test_refusals_for_space(db):
    with little_room(db, [OTHER, KEPT], f"{HOME}/far", 1150):
        assert "no replica has room" in refused(db)
    with little_room(db, [OTHER], f"{HOME}/cluster", 60000):
        assert f"node2: the disk of {db.data_dir} needs" in refused(db)
    check_no_trace(db, OLD)


def test_refusal_of_mariadb(db):
    maria = MariaDatabase(db.cluster, "maria", None)
    maria.create("-n", "node1,node2")
    done = maria.command("upgrade", "--to", "11", check=False)
    maria.command("remove")
    assert done.returncode != 0 and "only PostgreSQL" in done.stderr and "load a dump" in done.stderr


def test_refusals_of_the_command(db):
    assert "major version" in refused(db, "--to", "17.2")
    assert "name a later version" in refused(db, "--to", "15")
    assert "15 to 18" in refused(db, "--to", "99")
    assert "has PostgreSQL 15" in refused(db, "--to", "17", "--bin-dir", OLD_BIN)
    assert "full paths" in refused(db, "--to", "17", "--bin-dir", "bin")
    assert "no unconfirmed upgrade" in refused(db, "--back", "-y")
    assert "no unconfirmed upgrade" in refused(db, "--confirm")
    for value in ("x", "phase=switched;from=15;to=17;node=node1;kept=node3"):
        done = db.command("set", "-p", f"Upgrade={value}", check=False)
        assert done.returncode != 0 and "only cluster database upgrade" in done.stderr
    db.cluster.cmd(PRIMARY, "clrg", "suspend", "db-rg", check=True)
    assert "is suspended" in refused(db)
    db.cluster.cmd(PRIMARY, "clrg", "resume", "db-rg", check=True)
    db.lab.crash(OTHER)
    db.cluster.wait_members([PRIMARY, KEPT])
    assert "node2 has no working replica" in refused(db)
    db.cluster.mend()
    check_no_trace(db, OLD)


# ---- power cuts; each function returns when the command is at its step, and proves that ----

def at_program(node, pattern, phase):
    def reach(db):
        hold(db, node, pattern)
        command = start(db, "--to", "17")
        await_held(db, node)
        assert db.phase() == phase and command.poll() is None
        return command
    return reach


def at_converted(db):
    command = at_program(PRIMARY, "pg_resetwal -o *", "converting")(db)
    signal_runner(db, "STOP")
    release(db, PRIMARY)
    until(lambda: db.values(PRIMARY).get("upgrade_step") == "converted", db.story)
    assert db.phase() == "converting"
    return command


def at_switched(db):
    command = at_converted(db)
    freeze_keeper(db, PRIMARY)
    signal_runner(db, "CONT")
    until(lambda: db.phase() == "switched", db.story)
    assert db.data_version(PRIMARY) == OLD
    return command


BEFORE_THE_SWITCH = {
    "check": at_program(PRIMARY, "pg_upgrade * --check *", ""),
    "prepare": at_program(PRIMARY, "initdb --sync-only *", "converting"),
    "schema": at_program(PRIMARY, "pg_restore * --dbname *", "converting"),
    "linked": at_program(PRIMARY, "pg_resetwal -o *", "converting"),
    "converted": at_converted,
}
VICTIMS = {"all": NODES, "primary": [PRIMARY], "kept": [KEPT]}


def cut(db, command, nodes, releases=NODES):
    """A command that survives goes on while the nodes are down."""
    for node in nodes:
        db.lab.crash(node)
    for node in set(releases) - set(nodes):
        release(db, node)
    said = command.communicate(timeout=200)[0] if command else ""
    db.cluster.mend(60)
    for node in releases:
        release(db, node)
    until(lambda: all(i.get("values", {}).get("role") for i in db.status()["instances"]), db.story)
    return said


@pytest.mark.parametrize("step, victim", [*((step, "all") for step in BEFORE_THE_SWITCH),
                                          ("linked", "primary"), ("schema", "kept")])
def test_a_cut_before_the_switch_goes_back(db, writer, step, victim):
    said = cut(db, BEFORE_THE_SWITCH[step](db), VICTIMS[victim])
    assert victim == "all" or "runs PostgreSQL 15 again" in said, said
    if step == "check":
        assert not db.phase()
        db.await_ready()
        db.upgrade("--to", "17", "--dry-run")
    elif victim == "all":
        assert await_end(db) == "undone"
    else:
        assert db.phase() == "back"
        db.upgrade("--back")
    check_sound(db, OLD, writer)
    check_no_trace(db, OLD)


def test_an_upgrade_outlasts_its_command_and_its_runner(db, writer):
    command = at_converted(db)
    signal_command(db, "KILL")
    command.communicate()
    signal_runner(db, "KILL")
    assert await_end(db) == "done" and db.phase() == "unconfirmed"
    check_sound(db, NEW, writer)


def test_an_upgrade_without_an_operation_begins_anew(db, writer):
    """As one whose command of release 0.3.0 was killed."""
    command = at_converted(db)
    assert control(db, "cancel", "--force").returncode == 0
    assert "has cancelled it" in command.communicate()[0]
    assert "no node can become the primary" in db.command("status").stdout
    history = json.loads(db.cluster.cmd(PRIMARY, "cluster", "history", "--json").stdout)["entries"]
    commit = next(entry["n"] for entry in history if "phase=converting" in entry["cmd"])
    assert db.cluster.cmd(PRIMARY, "cluster", "undo", str(commit)).returncode != 0
    assert db.phase() == "converting"
    assert "begins anew" in db.upgrade("--to", "17").stdout
    check_sound(db, NEW, writer)


@pytest.mark.parametrize("victim", ["all", "primary"])
def test_cuts_after_the_switch_finish(db, writer, victim):
    """One cut before the primary has swapped its data, one during the seeds, one during the statistics."""
    for node in (OTHER, KEPT):
        hold(db, node, "initdb --sync-only *upgrade/data")
    command = at_switched(db)
    signal_command(db, "KILL")
    hold(db, PRIMARY, "vacuumdb *--analyze-in-stages *")
    cut(db, command, VICTIMS[victim], releases=[])

    await_held(db, PRIMARY)
    for node in (OTHER, KEPT):
        await_held(db, node)
    writer.commit_after(time.monotonic())
    assert db.forecast()["code"] == "waits"
    assert [db.data_version(node) for node in NODES] == [NEW, OLD, OLD]
    assert "point of no return" in control(db, "cancel").stderr
    db.lab.sh(PRIMARY, "rm /tmp/held; sync")
    cut(db, None, VICTIMS[victim], releases=[OTHER, KEPT])

    await_held(db, db.await_ready())
    cut(db, None, VICTIMS[victim])

    assert await_end(db) == "done"
    assert db.status()["upgrade"]["old_copy"] == "kept" and db.phase() == "unconfirmed"
    primary = check_sound(db, NEW, writer)
    assert db.sql(primary, "select count(*) from pg_stats where tablename = 'far'") == "2"


def test_cuts_on_the_way_back_finish(db, writer):
    """One cut before the old copy is in place, and one while the other nodes copy it."""
    old = {commit.number for commit in writer.commits}
    db.upgrade("--to", "17")
    freeze_keeper(db, KEPT)
    for node in (PRIMARY, OTHER):
        hold(db, node, "pg_basebackup --dbname*")
    command = start(db, "--back", "-y")
    until(lambda: db.phase() == "back", db.story)
    assert db.data_version(KEPT) == NEW
    cut(db, command, NODES, releases=[])

    await_held(db, PRIMARY)
    old.add(writer.commit_after(time.monotonic()).number)
    cut(db, None, NODES)

    assert await_end(db) == "done"
    check_sound(db, OLD)
    assert not old & db.lost(writer)
    check_no_trace(db, OLD)


def test_the_old_copy_helps_when_the_converted_data_are_lost(db, writer):
    command = at_switched(db)
    db.lab.crash(PRIMARY)
    assert any("--back" in line for line in command.stdout)
    assert "node1 is down" in db.upgrade("--back", "-y").stderr
    assert command.wait()
    writer.commit_after(time.monotonic())
    db.cluster.mend()
    check_sound(db, OLD, writer)


# ---- a node that was down ----

def check_cannot_win(db, stale):
    """Not even by force.  The other instances are offline."""
    others = ",".join(node for node in NODES if node != stale)
    db.cluster.cmd(PRIMARY, "clrg", "offline", "db-rg", check=True)
    db.cluster.cmd(PRIMARY, "clrg", "offline", "-n", others, "db-instances-rg", check=True)
    db.cluster.mend()
    db.cluster.cmd(PRIMARY, "clrg", "online", "-n", stale, "db-instances-rg", check=True)
    until(lambda: db.values(stale).get("upgrade_step") == "waiting", db.story)
    db.cluster.cmd(PRIMARY, "clrg", "online", "db-rg")
    answer = until(lambda: next((a for a in db.status()["election"]["answers"]
                                 if a["node"] == stale and a["answer"] != "none"), None), db.story)
    assert answer["answer"] == "refused" and "its data are of version" in answer["text"]
    db.cluster.cmd(PRIMARY, "clresource", "accept-loss", "-y", "db-primary")
    assert not db.status()["primary"] and db.status()["election"]["record"]["holder"] != stale
    db.cluster.cmd(PRIMARY, "clrg", "online", "-n", others, "db-instances-rg", check=True)


def test_a_node_that_was_down_does_not_win(db, writer):
    hold(db, PRIMARY, "initdb --sync-only *")
    command = db.lab.popen(PRIMARY, "cluster", "database", "upgrade", "--to", "17", db.name)
    await_held(db, PRIMARY)
    db.lab.crash(OTHER)
    db.cluster.wait_members([PRIMARY, KEPT])
    release(db, PRIMARY)
    assert command.wait() == 0
    check_cannot_win(db, OTHER)
    check_sound(db, NEW, writer)

    switch(db, OTHER)
    db.await_ready()
    db.lab.crash(OTHER)
    db.cluster.wait_members([PRIMARY, KEPT])
    assert "node2 is down" in db.upgrade("--back", "-y").stderr
    check_cannot_win(db, OTHER)
    check_sound(db, OLD)
    db.upgrade("--back")
    check_no_trace(db, OLD)


# ---- the last test leaves the new version ----

def test_confirm_with_bin_dir_and_a_disk_for_the_log(db):
    db.command("set", "-p", "Empty_unlogged=TRUE")
    for node in NODES:
        db.cluster.cmd(PRIMARY, "clrg", "offline", "-n", node, "db-instances-rg", check=True)
        db.lab.sh(node, f"mv {db.data_dir}/pg_wal {HOME}/log; ln -s {HOME}/log {db.data_dir}/pg_wal")
        db.cluster.cmd(PRIMARY, "clrg", "online", "-n", node, "db-instances-rg", check=True)
        db.await_ready()
    db.command("set", "-p", f"Bin_dir={OLD_BIN}")
    assert "--bin-dir" in refused(db)
    db.upgrade("--to", "17", "--bin-dir", NEW_BIN)
    db.upgrade("--back", "-y")
    check_sound(db, OLD)
    db.upgrade("--to", "17", "--bin-dir", NEW_BIN)
    kept = db.status()["upgrade"]["old_copy_node"]
    assert "would be deleted" in db.upgrade("--confirm", "--dry-run").stdout
    assert db.data_version(kept, ".upgrade/data") == OLD

    lock = db.lab.popen(kept, "flock", f"{db.data_dir}.upgrade/work", "sh", "-c", "echo; exec sleep 300",
                        stdout=subprocess.PIPE)
    lock.stdout.readline()
    command = start(db, "--confirm")
    until(lambda: db.lab.exec(kept, "pgrep", "-xf", "flock 9", check=False).returncode == 0, db.story)
    assert db.phase() == "confirmed" and "restore a backup" in refused(db, "--back", "-y")
    cut(db, command, NODES)
    lock.communicate()
    assert await_end(db) == "done"
    check_no_trace(db, NEW)
    check_sound(db, NEW)
    for node in NODES:
        assert db.lab.sh(node, f"readlink {db.data_dir}/pg_wal").strip() == f"{HOME}/log/PG_17"
        assert db.lab.sh(node, f"ls {HOME}/log").split() == ["PG_17"]
    assert client_sql(db.lab, db.address, "show server_version").startswith("17")
