"""An operation belongs to the cluster: it outlasts its terminal and its runner, and goes back by itself."""
import contextlib
import json
import time

import pytest
from backup_lab import shared_directory
from database_lab import HOST_VERSION, Database, until
from operation_lab import Terminal, await_end, await_step, control, operation, signal_runner
from backup_suite import await_sound, command, mark, rows

pytestmark = [pytest.mark.long, pytest.mark.timeout(480)]
TOOLS = "/usr/cluster/lib/rgm/types/replicas"
TOOL = f"{TOOLS}/postgresql_replica_backup"
# The step of the tool that /run/hold names is done, but its answer waits.  With /run/fail it fails then.
WRAPPER = f"""#!/bin/bash
(exec -a "$0" {TOOL.removesuffix("_backup")} "$@") || exit
[[ $* = *'"do":"'$(cat /run/hold /run/fail 2>/dev/null)'"'* ]] || exit 0
: >/run/held
while [ -e /run/hold ]; do sleep 0.05; done
[ ! -e /run/fail ] || {{ echo "the disk is on fire" >&2; exit 1; }}
"""


@pytest.fixture(scope="module")
def made(make_cluster):
    db = Database(make_cluster(nodes=3, takeover_ms=2000))
    db.table = "rows"
    db.create(*shared_directory(db, "backups"))
    return db


@pytest.fixture
def db(made):
    made.cluster.mend(60)
    await_sound(made)
    for node in made.cluster.nodes():
        made.lab.sh(node, f"""mountpoint -q {TOOLS} || {{ cp -aT {TOOLS} /srv/tools &&
            mount --bind /srv/tools {TOOLS} && rm {TOOL} && install /dev/stdin {TOOL}; }}""", input=WRAPPER)
    return made


def restore_between(db, number):
    """Commits this row and the next one.  Returns the command that takes back the second."""
    moment = mark(db, number)
    mark(db, number + 1)
    return "restore", "-y", "--to", moment.text


@contextlib.contextmanager
def tool_is_told_to(db, node, verb, step):
    db.lab.sh(node, f"rm -f /run/held; echo {step} >/run/{verb}")
    try:
        yield lambda: db.lab.sh(node, "until [ -e /run/held ]; do sleep 0.05; done", timeout=120)
    finally:
        if db.lab.status(node).state == "up":
            db.lab.sh(node, f"rm -f /run/{verb}")


def test_a_restore_outlasts_its_terminal_and_is_not_repeated(db):
    words = restore_between(db, 10)
    with tool_is_told_to(db, db.settle(), "hold", "commit") as await_held:
        Terminal(db, "node2", *words).read_until("offline db-instances-rg").close()
        await_held()
        assert "exchanging the data" in db.cluster.cmd("node3", "cluster", "status", "--short").stdout
        signal_runner(db, "KILL")
    assert await_end(db) == "done"
    mark(db, 12)
    command(db, "restart")
    assert "Nothing was changed now" in command(db, *words)
    assert rows(db) & {10, 11, 12} == {10, 12}
    assert "all later commits are taken back" in command(db, *words, "--dry-run")


def test_a_database_has_one_operation_which_can_be_cancelled(db):
    words, primary = restore_between(db, 20), db.settle()
    with tool_is_told_to(db, primary, "hold", "install") as await_held:
        first = Terminal(db, "node2", *words)
        await_held()
        for other in ("restore", "-y", "--to", "latest"), ("restart",), ("recopy", "-n", "node3"):
            assert "the operation restore of root@node2 has not ended" in command(db, *other, ok=False)
        second = Terminal(db, "node3", *words).read_until("has begun this restore already")
        assert control(db, "wait", "--deadline", "1").returncode == 31
        cancel = db.lab.popen("node1", "cluster", "operation", "cancel", "db")
        until(lambda: "cancelled_by" in operation(db), db.story)
    assert (cancel.wait(), first.wait(), second.wait()) == (0, 9, 9), first.said
    assert "root@node1 has cancelled it" in first.said and "are unchanged" in second.said
    assert {20, 21} <= rows(db)
    db.lab.sh(primary, f"test ! -e {db.data_dir}.restore")
    assert "has ended" in control(db, "cancel").stderr


def as_user(db, group, *words):
    return db.cluster.cmd("node1", "setpriv", "--reuid=65534", f"--regid={group}", "--clear-groups",
                          "/usr/cluster/bin/cluster", *words, timeout=200)


def test_a_restore_that_fails_goes_back_and_only_administrators_see_why(db):
    words = restore_between(db, 30)
    with tool_is_told_to(db, db.settle(), "fail", "install"):
        assert "on fire" in command(db, *words, ok=False)
    assert operation(db)["state"] == "undone" and {30, 31} <= rows(db)
    assert "on fire" in control(db, "wait").stderr
    done = as_user(db, 65534, "operation", "wait", "db")
    assert done.returncode == 9 and "on fire" not in done.stdout + done.stderr
    assert "on fire" not in json.dumps(db.cluster.journal("node1"))
    assert "[operations]" not in db.lab.sh("node1", "cluster export --text")
    assert "operations" not in db.lab.sh("node1", "cluster history -n 200").replace(db.lab.name, "")


def test_a_restore_goes_back_when_its_node_and_its_runner_are_lost(db):
    victim = db.cluster.president()
    others = [node for node in db.cluster.nodes() if node != victim]
    words = restore_between(db, 40)
    with tool_is_told_to(db, victim, "hold", "install") as await_held:
        terminal = Terminal(db, others[0], *words, "-n", victim)
        await_held()
        db.lab.crash(victim)
    assert terminal.wait() and "are unchanged" in terminal.said, terminal.said
    mark(db, 42, others)
    db.cluster.mend(60)
    db.settle()
    until(lambda: {40, 41, 42} <= rows(db, victim), db.story)


def test_a_restore_ends_after_a_power_cut(db):
    words = restore_between(db, 50)
    with tool_is_told_to(db, db.settle(), "hold", "commit") as await_held:
        terminal = Terminal(db, "node2", *words)
        await_held()
        for node in db.cluster.nodes():
            db.lab.crash(node)
    terminal.wait()
    db.cluster.mend(60)
    wanted = {"done": {50}, "undone": {50, 51}}[await_end(db)]
    assert rows(db) & {50, 51} == wanted


def test_a_data_directory_that_is_a_mount_point_is_refused_first(db):
    primary, term = db.settle(), db.status()["election"]["term"]
    db.lab.sh(primary, f"mount --bind {db.data_dir} {db.data_dir}")
    try:
        for option in "--dry-run", "-y":
            assert "is a mount point" in command(db, "restore", "--to", "latest", option, ok=False)
    finally:
        db.lab.sh(primary, f"umount --lazy {db.data_dir}")
    assert db.status()["election"]["term"] == term


def test_a_node_that_gets_no_copy_is_taken_out_again(db):
    command(db, "remove-node", "-n", "node3")
    for _ in range(2):      # the primary lacks histories since the last backup, as if it were a copy
        db.settle(["node1", "node2"])
        command(db, "switch")
    db.lab.sh(db.settle(["node1", "node2"]), f"ls {db.data_dir}/pg_wal/*.history | head -n -1 | xargs rm")
    db.lab.sh("node3", f"mv {db.data_dir} {db.data_dir}.aside")
    with contextlib.ExitStack() as stack:
        db.lab.sh("node3", "nft add table inet t; nft add chain inet t o '{ type filter hook output priority"
                           " 0; }'; nft add rule inet t o tcp dport 5432 reject")
        stack.callback(db.lab.sh, "node3", "nft delete table inet t")
        terminal = Terminal(db, "node1", "add-node", "-n", "node3")
        await_step(db, "copy")
        assert control(db, "cancel").returncode == 0 and terminal.wait()
    assert [one["node"] for one in db.status()["instances"]] == ["node1", "node2"]
    command(db, "add-node", "-n", "node3")


def test_an_operator_may_begin_only_a_restart(db):
    db.lab.sh("node1", "groupadd -f cluster-operate")
    replica = db.settle()
    until(lambda: as_user(db, "cluster-operate", "database", "switch", "db").returncode == 0, db.story)
    assert db.settle() != replica
    assert as_user(db, "cluster-operate", "database", "recopy", "-n", replica, "db").returncode == 6
    assert as_user(db, 65534, "database", "restart", "db").returncode == 6
    done = as_user(db, "cluster-operate", "database", "restart", "db")
    assert done.returncode == 0 and f"restart -n {replica}" in done.stdout, done.stdout + done.stderr
    assert operation(db)["by"] == "nobody@node1"


@contextlib.contextmanager
def slowed(db, node, program, script):
    """The script runs in place of the program, which is $real."""
    db.lab.sh(node, f"mv {program} {program}.real; install /dev/stdin {program}",
              input=f"#!/bin/bash\nreal={program}.real\n{script}\n")
    began = time.monotonic()
    try:
        yield
    finally:
        db.lab.sh(node, f"mv {program}.real {program}")
    assert time.monotonic() - began > 300


@pytest.mark.timeout(700)
def test_a_new_copy_may_take_longer_than_a_command_usually_waits(db):
    primary = db.settle()
    node = next(node for node in db.cluster.nodes() if node != primary)
    rate = int(db.sql(primary, "select sum(pg_database_size(oid)) from pg_database")) // 1024 // 310
    program = f"/usr/lib/postgresql/{HOST_VERSION}/bin/pg_basebackup"
    with slowed(db, node, program, f'exec $real --max-rate={rate}k "$@"'):
        terminal = Terminal(db, primary, "recopy", "-n", node)
        assert terminal.wait() == 0 and "%" in terminal.said, terminal.said
    assert rows(db, node) == rows(db)


@pytest.mark.timeout(700)
def test_so_may_a_restore(db):
    words, primary = restore_between(db, 60), db.settle()
    with slowed(db, primary, "/usr/bin/pgbackrest",
                '[[ $* != *" restore "* ]] || sleep 305; exec $real "$@"'):
        terminal = Terminal(db, primary, *words)
        assert terminal.wait() == 0, terminal.said
    assert rows(db) & {60, 61} == {60}


def test_a_creation_outlasts_its_deadline(db):
    other = Database(db.cluster, "other", None)
    for node in db.cluster.nodes():
        initdb = f"/usr/lib/postgresql/{HOST_VERSION}/bin/initdb"
        db.lab.sh(node, f": >/run/slow; mv {initdb} {initdb}.real; install /dev/stdin {initdb}",
                  input=f"""#!/bin/bash
                  while [[ $* = *other* && -e /run/slow ]]; do sleep 0.1; done; exec {initdb}.real "$@" """)
    assert other.command("create", "--port", "5440", "--deadline", "25", check=False).returncode == 1
    for node in db.cluster.nodes():
        db.lab.sh(node, "rm /run/slow")
    assert await_end(other) == "done"
