"""The commands of "cluster database" that work on the copies and the nodes, for both databases."""
import json
import subprocess
import time

import pytest
from database_lab import Database, Writer, until
from mariadb_lab import SCHEMA, WRITABLE, MariaDatabase, MariaWriter

pytestmark = pytest.mark.long
ONLY_MARIADB = pytest.mark.parametrize("made", ["mariadb"], indirect=True)
ONLY_POSTGRESQL = pytest.mark.parametrize("made", ["postgresql"], indirect=True)
SLOW_COPY = """mkdir /opt/slow && cd /opt/slow && ln -s /usr/lib/postgresql/*/bin/* . &&
    mv pg_basebackup real &&
    printf '#!/bin/sh\\n[ "$1" = --version ] || sleep 19\\nexec /opt/slow/real "$@"\\n' >pg_basebackup &&
    chmod 755 pg_basebackup"""


@pytest.fixture(scope="module")
def cluster(make_cluster):
    return make_cluster(nodes=3)


@pytest.fixture(scope="module", params=["postgresql", "mariadb"])
def made(cluster, request):
    db = Database(cluster) if request.param == "postgresql" else MariaDatabase(cluster)
    db.kind = request.param
    db.create("--readers", "app2", "-p", "Durability=WHILE_POSSIBLE")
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


def churn(db, statements):
    """A client of the primary that repeats the statements."""
    client = "mariadb -f shop" if db.kind == "mariadb" else "runuser -u postgres -- env -C / psql -Xq"
    return db.lab.popen(db.primary, "sh", "-c",
                        f'while [ ! -e /tmp/enough ]; do echo "$0"; done | {client} >/dev/null', statements)


def test_changes_of_rows_and_definitions_are_no_difference(db):
    schema = "shop" if db.kind == "mariadb" else "public"
    db.lab.sh(db.primary, "rm -f /tmp/enough")
    db.sql(db.primary, f"create table {schema}.hot (n int); insert into {schema}.hot values (0);"
                       f"create table {schema}.shifting (n int)")
    lazy = "set synchronous_commit = off;" if db.kind == "postgresql" else ""
    sleep = "do sleep" if db.kind == "mariadb" else "select pg_sleep"
    pause, padding = f"{sleep}(0.1);", " " * 20000       # so that the pipe holds few statements
    clients = [churn(db, lazy + f"update hot set n = n + 1; {sleep}(0.01);" + padding),
               churn(db, f"insert into shifting values (1); alter table shifting add m int; {pause}"
                         f"alter table shifting drop m; truncate shifting; {pause}" + padding),
               churn(db, f"create table brief (n int); {pause} drop table brief; {pause}" + padding)]
    try:
        results = [json.loads(run(db, "cluster", "database", "compare", "--json", "db").stdout)
                   for _ in range(8)]
    finally:
        db.lab.sh(db.primary, "touch /tmp/enough")
        for client in clients:
            client.wait()
    assert [result["differences"] for result in results] == [[]] * 8
    assert "equal" in [result["result"] for result in results]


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
    db.sql(db.replicas[1], WRITABLE + """set sql_log_bin = 0; use shop;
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
    command(db, "recopy", "-n", db.replicas[1])
    assert compare(db, 0)["result"] == "equal"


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
    writer.stdin.write("with c as (update clock set n = n + 1)"
                       " insert into notes values (repeat('y', 200)) \\watch 0.01\n")
    writer.stdin.close()
    result = compare(db, 1)
    db.sql(db.primary, "select pg_terminate_backend(pid) from pg_stat_activity where datname = 'a shop'")
    writer.wait()
    assert found(result["differences"]) == {("a shop.public.notes", node)}
    assert result["not_compared"] == []
    command(db, "recopy", "-n", node)
    assert compare(db, 0)["result"] == "equal"


@ONLY_MARIADB
def test_a_stopped_comparison_does_not_keep_its_lock(db):
    """The replica differs, so the primary holds the table.  Its tool is stopped in that moment."""
    node, tool = db.replicas[1], "pgrep -f 'mariadb_replica_compar[e] '"
    db.sql(db.primary, "create table shop.held (n int)")
    compare(db, 0)
    db.sql(node, WRITABLE + "set sql_log_bin = 0; insert into shop.held values (1)")
    watcher = db.lab.popen(db.primary, "sh", "-c", f"""
        while mariadb -e 'set lock_wait_timeout = 0; delete from shop.held where n < 0'; do :; done
        pid=$({tool}); kill -STOP $pid; mariadb -e 'set lock_wait_timeout = 6; delete from shop.held'
        code=$?; kill -CONT $pid; exit $code""")
    while watcher.poll() is None:
        run(db, "cluster", "database", "compare", "db")
    db.sql(db.primary, "drop table shop.held")
    assert watcher.returncode == 0


# ---- log ----

def test_the_log_of_a_server_is_only_for_administrators(db):
    db.lab.sh(db.replicas[1], r"printf 'first\nits \033[2J secret\n' >>/var/cluster/logs/db.log")
    assert "first\nits \\x1b[2J secret\n" in command(db, "log", "-n", db.replicas[1])
    assert len(command(db, "log", "--lines", "2").splitlines()) == 2
    assert "none of its nodes" in command(db, "log", "-n", "node9", code=36)
    assert [as_nobody(db, verb).returncode for verb in ("log", "compare")] == [6, 6]
    assert db.lab.sh(db.primary, "grep -rl 'J secret' /var/cluster /var/log /run/cluster; true") == ""


# ---- recopy ----

def test_a_replica_is_copied_anew(db):
    node = db.replicas[1]
    assert "would be replaced" in command(db, "recopy", "-n", node, "--dry-run")
    assert "is the primary" in command(db, "recopy", "-n", db.primary, code=9)
    assert as_nobody(db, "recopy", "-n", node).returncode == 6
    assert db.values(node)["role"] == "replica"
    said = command(db, "recopy", "-n", node)
    assert f"{node}: Copying" in said and said.endswith(f"{node} is a replica again.\n")
    assert db.values(node)["role"] == "replica"
    assert compare(db, 0)["result"] == "equal"


@ONLY_POSTGRESQL
def test_the_only_replica_is_not_copied_or_removed_if_commits_would_wait(db):
    instance(db, "disable", db.replicas[1])
    db.settle([db.primary, db.replicas[0]])
    warned = command(db, "recopy", "-n", db.replicas[0], "--dry-run")
    command(db, "set", "-p", "Durability=ALWAYS")
    refused = command(db, "recopy", "-n", db.replicas[0], code=9)
    forced = command(db, "recopy", "-n", db.replicas[0], "--force", "--dry-run")
    kept = [command(db, "remove-node", "-n", node, code=9) for node in (db.primary, db.replicas[0])]
    command(db, "set", "-p", "Durability=WHILE_POSSIBLE")
    instance(db, "enable", db.replicas[1])
    assert "cannot fail over" in warned and "--force" in refused and "commits wait" in forced
    assert all("would have no replica" in said for said in kept)


# ---- nodes ----

def group_property(db, group, name):
    return run(db, "scha_resourcegroup_get", "-O", name, "-G", group).stdout.split()


def nodes_of_groups(db):
    groups = ("db-rg", "db-instances-rg", "db-readers-rg")
    return {frozenset(group_property(db, group, "NODELIST")) for group in groups}


def adapters(db):
    return set(run(db, "scha_resource_get", "-O", "EXTENSION", "-R", "db-ip", "NetIfList").stdout.split()[1:])


def test_the_node_of_the_primary_is_removed_and_added_again(db):
    node, everywhere = db.primary, {f"eth0@{n}" for n in db.cluster.nodes()}
    assert run(db, "clresource", "set", "-p", "NetIfList=" + ",".join(everywhere), "db-ip").returncode == 0
    run(db, "clrg", "switch", "-n", node, "db-readers-rg")
    command(db, "set", "-p", "Durability=ALWAYS")
    planned = command(db, "remove-node", "-n", node, "--dry-run")
    assert db.settle() == node
    said = command(db, "remove-node", "-n", node)
    stay = f"Its data stay in {db.data_dir} there.\n"
    assert said == planned + f"{node} is no longer a node of database db.  {stay}"
    assert node not in db.status()["election"]["record"]["members"]
    db.settle(db.replicas)
    assert nodes_of_groups(db) == {frozenset(db.replicas)}
    assert adapters(db) == everywhere - {f"eth0@{node}"}
    assert group_property(db, "db-instances-rg", "DESIRED_PRIMARIES") == ["2"]
    assert "clres" not in command(db, "remove-node", "-n", node)
    assert "needs two nodes" in command(db, "remove-node", "-n", db.replicas[0], code=3)
    assert db.lab.sh(node, f"ls {db.data_dir}")

    command(db, "add-node", "-n", node)
    assert node in db.status()["election"]["record"]["members"]
    assert (nodes_of_groups(db), adapters(db)) == ({frozenset(db.cluster.nodes())}, everywhere)
    assert "clres" not in command(db, "add-node", "-n", node)
    command(db, "set", "-p", "Durability=WHILE_POSSIBLE")
    command(db, "switch", "-n", node)


@ONLY_POSTGRESQL
def test_a_dead_node_is_removed_and_an_interrupted_addition_is_finished(db):
    node = db.replicas[1]
    db.lab.crash(node)
    db.settle([db.primary, db.replicas[0]])
    until(lambda: f"cluster database remove-node -n {node} db" in run(db, "clnode", "remove", node).stderr,
          db.story)
    command(db, "remove-node", "-n", node)
    assert "not a member" in command(db, "add-node", "-n", node, code=9)
    db.cluster.mend(60)
    db.lab.sh(node, f"rm -rf {db.data_dir}")
    for group in ("db-readers-rg", "db-instances-rg"):      # as far as an interrupted command gets
        assert run(db, "clrg", "add-node", "-n", node, group).returncode == 0
    assert f"add-node -n {node} db-readers-rg" not in command(db, "add-node", "-n", node)
    assert compare(db, 0)["replicas"] == db.replicas


# ---- what a step would lose ----

@ONLY_POSTGRESQL
def test_a_switch_names_what_it_would_lose_and_a_restart_keeps_it(db):
    db.sql(db.primary, "create unlogged table basket as select 1 as n")
    until(lambda: "basket" in db.values(db.primary).get("left_behind", ""), db.story)
    warning = "would lose " + db.values(db.primary)["left_behind"]
    assert warning in command(db, "switch", "--dry-run", code=9)
    assert warning in db.command("remove-node", "-n", db.primary, check=False).stderr
    assert f"The primary restarts on {db.primary}, because a switch {warning}" in command(db, "restart")
    assert db.settle() == db.primary
    assert db.sql(db.primary, "select n from basket; drop table basket") == "1"


@ONLY_POSTGRESQL
def test_a_switch_avoids_a_replica_that_is_not_ready(db):
    sick, sound = db.replicas
    server = db.lab.sh(sick, f"head -1 {db.data_dir}/postmaster.pid").strip()
    db.lab.sh(sick, f"kill -STOP {server}")
    try:
        until(lambda: db.values(sick).get("ready") == "no", db.story)
        assert db.values(sick)["obstacle"] in command(db, "switch", "-n", sick, code=9)
        assert f"switch -n {sound} db-rg" in command(db, "switch", "--dry-run")
        assert f"switch --force -n {sick}" in command(db, "switch", "-n", sick, "--force", "--dry-run")
    finally:
        db.lab.sh(sick, f"kill -CONT {server}")


# ---- bad input ----

@ONLY_POSTGRESQL
@pytest.mark.parametrize("words", ["cluster service remove db", "cluster service remove db-readers",
                                   "cluster service remove --dry-run db", "clresource delete -F db"])
def test_a_part_of_a_database_is_not_removed(db, words):
    done = run(db, *words.split())
    assert done.returncode == 9 and "cluster database remove db" in done.stderr
    assert db.settle() == db.primary


def create(cluster, *words):
    done = cluster.cmd("node1", "cluster", "database", "create", "--address", "app3", "--port", "5440",
                       *words, "other", check=False, timeout=240)
    return done.returncode, done.stdout + done.stderr


@pytest.mark.parametrize("words, text", [
    ("-n node1,node1", "names node1 twice"), ("-n node1,node2,2 --dry-run", "names node2 twice"),
    ("--empty-unlogged", "only for --adopt"),
    ("--empty-unlogged -t mariadb --adopt node1 -d /x", "only for --adopt of PostgreSQL")])
def test_create_refuses_bad_options(cluster, words, text):
    code, said = create(cluster, *words.split())
    assert code == 3 and text in said


def test_create_refuses_a_cluster_file_system(cluster):
    lab = cluster.lab
    lab.disk_add("shared", "64M", kind="scsi", wwid="naa.6001405aaaaaaaaa")
    cluster.cmd("node1", "cldevice", "populate", check=True)
    lab.exec("node1", "mkfs.ext4", "-q", "-b", "4096", lab.disk_device("node1", "shared"), check=True)
    cluster.cmd("node1", "cluster", "mount", "d1", "/global/x", check=True)
    lab.sh("node2", "ln -s /global/x /var/lib/link")
    for words in ("-d /global/x/new/db", "-d /global/x/db --dry-run", "-d /var/lib/link/db --dry-run"):
        code, said = create(cluster, *words.split())
        assert code == 10 and "is on the cluster file system /global/x" in said
    cluster.cmd("node1", "cluster", "umount", "/global/x", check=True)
    lab.sh("node2", f"mkdir /var/lib/disk && mount {lab.disk_device('node2', 'shared')} /var/lib/disk")
    code, said = create(cluster, "-d", "/var/lib/disk/db")
    cluster.cmd("node1", "cluster", "database", "remove", "other")
    lab.sh("node2", "umount /var/lib/disk")
    assert code == 0 and "which other machines can reach" in said


def test_create_waits_for_a_slow_first_copy(cluster):
    for node in cluster.nodes():
        cluster.lab.sh(node, SLOW_COPY)
    began = time.monotonic()
    code, said = create(cluster, "-p", "Durability=ALWAYS", "-p", "Bin_dir=/opt/slow")
    assert time.monotonic() - began > 19
    cluster.cmd("node1", "cluster", "database", "remove", "other")
    assert code == 0 and "is ready" in said


def test_the_consent_to_empty_unlogged_tables_is_for_one_adoption(cluster):
    adopt = ("--adopt", "node1", "-d", "/var/lib/postgresql/old", "-n", "node1,node2")
    cluster.lab.sh("node1", """runuser -u postgres -- sh -c 'cd
        PATH=$(echo /usr/lib/postgresql/*/bin):$PATH
        initdb -N old
        printf "%s\\n" "create unlogged table cart as select point(1, 1) p" \\
            "create index on cart using gist (p)" | postgres --single -D old postgres'""")
    code, said = create(cluster, *adopt)
    assert code != 0 and "would empty all unlogged tables, because one has a GiST index" in said
    code, said = create(cluster, *adopt, "--empty-unlogged")
    assert code == 0 and "-p Empty_unlogged=TRUE" in said
    shown = cluster.cmd("node1", *"scha_resource_get -O EXTENSION -R other Empty_unlogged".split()).stdout
    removed = cluster.cmd("node1", "cluster", "database", "remove", "other", check=True).stdout
    assert shown.split()[-1].upper() == "FALSE"
    assert "--adopt node1" in removed and "Empty_unlogged" not in removed


@pytest.mark.long
def test_a_dry_run_leaves_no_secret(cluster):
    cluster.lab.sh("node1", "umask 077; echo not-for-the-store >/root/peer")
    done = cluster.cmd("node1", "cluster", "database", "create", "--dry-run", "--port", "5599", "--follow",
                       "client1", "--peer-password-file", "/root/peer", "follower")
    assert "Peer_password_file=/etc/cluster/secrets/" in done.stdout, done.stderr
    for node in cluster.nodes():
        assert cluster.cmd(node, "grep", "-rl", "not-for-the-store", "/etc/cluster").stdout == ""
