"""A replicated MariaDB on three nodes.  Each test begins with a whole database, and a client that commits."""
import re
import subprocess
import time

import pytest
from database_lab import until
from mariadb_lab import SCHEMA, SMALL, MariaDatabase, MariaWriter

pytestmark = pytest.mark.long
WAITING = "select count(*) from information_schema.processlist where state like '%semi-sync ACK%'"
CHECKSUM = "select count(*), sum(n) from shop.numbers"


@pytest.fixture(scope="module")
def made(make_cluster):
    db = MariaDatabase(make_cluster(nodes=3))
    db.create("-p", "Durability=ALWAYS", "--readers", "app2")
    db.sql(db.settle(), SCHEMA)
    return db


@pytest.fixture
def db(made):
    made.cluster.mend(60)
    made.primary = made.settle()
    made.replicas = [node for node in made.cluster.nodes() if node != made.primary]
    made.writer = MariaWriter(made.lab, made.address)
    try:
        made.timeline = made.writer.commit_after(time.monotonic()).timeline
        yield made
        made.cluster.mend(60)
        made.settle()
        made.writer.commit_after(time.monotonic())
    finally:
        made.writer.stop()
    assert made.lost(made.writer) == set()
    until(lambda: len({made.sql(node, CHECKSUM) for node in made.cluster.nodes()}) == 1, made.story)


def new_primary(db):
    db.writer.commit_after(time.monotonic(), db.timeline)
    return until(lambda: db.status().get("primary"), db.story)


def instances(db, verb, nodes):
    db.cluster.cmd(db.member(), "clrg", verb, "-n", ",".join(nodes), "db-instances-rg", check=True)


def acknowledging(db, node):
    return db.sql(node, "show status like 'Rpl_semi_sync_slave_status'").endswith("ON")


def test_a_switch_goes_to_the_named_node(db):
    db.command("switch", "-n", db.replicas[1])
    assert new_primary(db) == db.replicas[1]


def test_readers_reach_the_replicas_also_through_a_rebooted_one(db):
    def reader():
        return db.lab.exec("client1", "mariadb", "--connect-timeout=5", "-happ2", "-uwriter", "-psecret",
                           "-Ne", "select @@hostname", check=False).stdout.strip()
    db.lab.crash(db.replicas[0])
    db.cluster.mend(60)
    db.cluster.cmd(db.primary, "clrg", "switch", "-n", db.replicas[0], "db-readers-rg", check=True)
    until(lambda: {reader() for _ in range(12)} == set(db.replicas), db.story)


def test_a_replica_takes_over_and_the_old_primary_returns(db):
    db.lab.crash(db.primary)
    assert new_primary(db) in db.replicas


def test_a_paused_primary_acknowledges_nothing(db):
    """The client is on the node itself, so the closed network of that node does not hide an answer."""
    local = MariaWriter(db.lab, "127.0.0.1", db.primary)
    local.commit_after(time.monotonic())
    db.lab.freeze(db.primary)
    db.writer.commit_after(time.monotonic(), db.timeline)
    thawed = time.monotonic()
    db.lab.thaw(db.primary)
    db.cluster.mend(60)
    until(lambda: db.settle() in db.replicas, db.story)     # the thawed node still has its old status
    local.stop()
    assert not [commit for commit in local.commits if commit.began > thawed]
    assert db.lost(local) == set()


def test_a_diverged_log_is_kept(db):
    db.lab.sh(db.primary, f"rm -rf {db.data_dir}.diverged")
    db.writer.stop()
    instances(db, "offline", db.replicas)
    client = db.lab.popen(db.primary, "mariadb", "-e", "insert into shop.numbers values (-4711)",
                          stderr=subprocess.DEVNULL)
    until(lambda: db.sql(db.primary, WAITING) == "1", db.story)
    db.lab.crash(db.primary)
    assert client.wait() != 0
    db.cluster.wait_members(db.replicas, db.replicas[0])
    until(lambda: not db.status().get("primary"), db.story)
    instances(db, "online", db.replicas)
    assert db.sql(db.settle(db.replicas), "select n from shop.numbers where n < 0") == ""
    db.cluster.mend(60)
    assert db.lost(db.writer) == set()
    db.writer = MariaWriter(db.lab, db.address)
    how = db.lab.sh(db.primary, f"tail -1 {db.data_dir}.diverged/*/README")
    assert "@1=-4711" in db.lab.sh(db.primary, how)


def test_a_waiting_commit_ends_when_a_replica_is_back(db):
    db.writer.stop()
    instances(db, "offline", db.replicas)
    client = db.lab.popen(db.primary, "mariadb", "-e", "insert into shop.numbers values (1)")
    until(lambda: db.sql(db.primary, WAITING) == "1" and "commits wait until" in db.story(), db.story)
    assert client.poll() is None
    instances(db, "online", db.replicas)
    assert client.wait(60) == 0
    assert db.lost(db.writer) == set()
    db.writer = MariaWriter(db.lab, db.address)


def test_a_wiped_replica_is_copied_and_acknowledges_only_then(db):
    wiped = db.replicas[0]
    instances(db, "offline", [wiped])
    until(lambda: db.status()["election"]["record"]["members"] == db.replicas[1:], db.story)
    assert db.sql(db.primary, "select user from mysql.user where user like 'parhelion_ack%'") == \
        f"parhelion_ack{db.replicas[1][-1]}"
    db.lab.sh(wiped, f"rm -rf {db.data_dir}")
    instances(db, "online", [wiped])
    db.settle()
    until(lambda: acknowledging(db, wiped), db.story)
    db.command("switch", "-n", wiped)
    assert new_primary(db) == wiped


def test_all_nodes_lose_their_power(db):
    """The replicas have lost their relay logs, so only the primary can win."""
    for node in db.cluster.nodes():
        db.lab.crash(node)
    db.cluster.mend(60)
    assert new_primary(db) == db.primary


def test_a_crashed_replica_keeps_the_election_waiting(db):
    db.lab.sh(db.primary, "kill -STOP $(cat /run/cluster/replicas/*/server/pid)")
    db.lab.sh(db.replicas[0], "kill -KILL $(cat /run/cluster/replicas/*/server/pid)")
    db.lab.crash(db.primary)
    until(lambda: not db.status().get("primary"), db.story)
    until(lambda: re.search("the election waits for.*has not caught up with a primary", db.story()), db.story)
    assert db.values(db.replicas[0])["complete"] == "no" and not db.status().get("primary")


def test_the_waiting_is_restored_and_a_restart_takes_a_setting(db):
    db.sql(db.primary, "set global rpl_semi_sync_master_enabled = off")
    until(lambda: db.sql(db.primary, "select @@rpl_semi_sync_master_enabled") == "1", db.story)
    assert "cluster database restart db" in db.command("set", "-s", "max_connections=99").stdout
    db.command("restart")
    db.settle()
    assert {db.sql(node, "select @@max_connections") for node in db.cluster.nodes()} == {"99"}


def test_a_lone_primary_goes_on_while_possible(db):
    db.command("set", "-p", "Durability=WHILE_POSSIBLE")
    instances(db, "offline", db.replicas)
    db.writer.commit_after(time.monotonic())
    assert db.status()["election"]["record"]["members"] == []
    instances(db, "online", db.replicas)
    db.command("set", "-p", "Durability=ALWAYS")


def test_the_secret_stays_secret(made):
    replica = next(node for node in made.cluster.nodes() if node != made.settle())
    login = "/run/cluster/replicas/*/server/master.info"
    secret = made.lab.sh(replica, f"grep -hxE '[0-9a-f]{{32}}' {login}").strip()
    assert len(secret) == 32
    search = (f"grep -rlsFf - {made.data_dir} /var/cluster /var/log/cluster /etc/cluster "
              "/proc/[0-9]*/cmdline /proc/[0-9]*/environ")
    for node in made.cluster.nodes():
        assert made.lab.exec(node, "sh", "-c", search, input=secret, check=False).stdout == ""


@pytest.mark.parametrize("words, says", [
    (("-s", "no_such=1"), "unknown variable 'no_such=1'"),
    (("-s", "max_connections=many"), "option 'max_connections'"),
    (("-s", "innodb_buffer_pool_size=big"), "innodb-buffer-pool-size"),
    (("-s", "character_set_server=klingon"), "Character set 'klingon'"),
    (("-s", "ssl_cert=/etc/none.pem"), "/etc/none.pem, which this node does not have"),
    (("-s", "sync_binlog=0"), "the cluster sets sync_binlog itself"),
    (("-s", "replicate-ignore-db=shop"), "the cluster sets replicate-ignore-db itself"),
    (("-s", "loose-binlog-ignore-db=shop"), "the cluster sets loose-binlog-ignore-db itself"),
    (("-s", "innodb-page-size=32k"), "innodb_page_size cannot change in a database that exists"),
    (("-p", "Durability=ASYNC"), "use WHILE_POSSIBLE or ALWAYS"),
])
def test_wrong_input_is_refused(made, words, says):
    done = made.command("set", *words, check=False)
    assert done.returncode != 0 and says in done.stderr


def test_a_database_is_adopted_with_its_data(made):
    primary = made.settle()
    before = made.sql(primary, CHECKSUM)
    made.sql(primary, "create user report; create user locked account lock; create role clerks")
    made.command("remove")
    for node in made.cluster.nodes():
        made.lab.sh(node, f"rm -r /var/cluster/replicas {made.data_dir}" +
                    ("/parhelion_identity" if node == primary else ""))
    old = "/etc/mysql/mariadb.conf.d/99-old.cnf"
    adopt = ("create", "-t", "mariadb", "--address", made.address, *SMALL, "--adopt", primary,
             "--data-dir", made.data_dir)
    made.lab.sh(primary, f"cat >{old}", input="[mariadbd]\nsql-mode=ANSI\n")
    assert "network: report@% (no password); drop" in made.command(*adopt, check=False).stderr
    made.lab.sh(primary, f"echo datadir={made.data_dir} >>{old}")
    assert "report@% (no password), writer@%" in made.command(*adopt, check=False).stderr
    made.lab.sh(primary, f"sed -i '$d' {old}")
    done = made.command(*adopt, "-p", "Open_accounts=TRUE")
    assert re.search("whatever bind_address .* not taken over: sql_mode", done.stdout + done.stderr)
    assert made.settle() == primary
    assert {made.sql(node, CHECKSUM) for node in made.cluster.nodes()} == {before}
