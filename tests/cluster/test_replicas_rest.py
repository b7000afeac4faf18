"""The keepers of an idle PostgreSQL ask nothing, and notice changes and faults all the same."""
import time

import pytest
from cluster_lab import Cluster
from clusterlab_lib import Lab
from conftest import BUILD
from database_lab import Database, client_sql, until

pytestmark = pytest.mark.long
SOON_S = 8      # far less than the 60 s after which a keeper asks anyway, and the 15 s of the probe
DATA = "/var/lib/postgresql/cluster/db"
SILENCE = "select extract(epoch from now() - query_start) from pg_stat_activity " \
          "where application_name = 'parhelion' order by 1 limit 1"


@pytest.fixture(scope="module")
def made(lab_name):
    db = Database(Cluster(Lab(lab_name), str(BUILD / "stage")))
    try:
        db.cluster.up(nodes=3)
        db.create("-s", "autovacuum=off", "-s", "max_connections=20", "-p", "Durability=WHILE_POSSIBLE")
        for node in db.cluster.nodes():
            db.lab.sh(node, f": >/etc/more.conf; echo \"include '/etc/more.conf'\" >>{DATA}/postgresql.conf")
        yield db
    finally:
        db.lab.down()


@pytest.fixture
def db(made):
    made.primary = made.settle()
    made.replicas = [node for node in made.cluster.nodes() if node != made.primary]
    until(lambda: made.forecast()["code"] == "safe", made.story)
    made.sql(made.primary, "checkpoint")        # or the server writes a record of its own within 15 s
    for node in made.cluster.nodes():
        until(lambda: is_resting(made, node), lambda: f"the keeper on {node} keeps asking")
    return made


def is_resting(db, node):
    time.sleep(0.3)     # each question is a login
    return float(db.sql(node, SILENCE)) > 2.5


def soon(db, what):
    until(what, db.story, SOON_S)


def signal(db, nodes, name, title):
    for node in nodes:
        db.lab.sh(node, f"kill -{name} $(pgrep -f '^postgres: {title}')")


def test_a_keeper_and_its_probe_ask_clusterd_nothing(db):
    calls = db.lab.sh(db.primary, "timeout 4 strace -e trace=connect,openat 2>&1 "
                      "$(pgrep -f '[r]eplica_(keeper|probe)' | sed 's/^/-p /')", check=False)
    assert "keeper.report" in calls and "clusterd.sock" not in calls


def test_a_new_property_takes_effect(db):
    db.cluster.cmd(db.primary, "clrs", "set", "-p", "Settings=autovacuum=off;max_connections=20;work_mem=7MB",
                   "db", check=True)
    soon(db, lambda: all(db.sql(node, "show work_mem") == "7MB" for node in db.cluster.nodes()))


def test_a_commit_waits_for_silent_replicas_only_until_their_timeout(db):
    signal(db, db.replicas, "STOP", "walreceiver")
    try:
        began = time.monotonic()
        client_sql(db.lab, db.address, "insert into rows values (1)")
        assert 1.5 < time.monotonic() - began < SOON_S
    finally:
        signal(db, db.replicas, "CONT", "walreceiver")


def test_a_lost_connection_ends_the_protection(db):
    postmasters = f"$(head -1 {DATA}/postmaster.pid)"
    for node in db.replicas:
        db.lab.sh(node, f"kill -STOP {postmasters} $(pgrep -f '[r]eplica_(keeper|probe)')")
    try:
        signal(db, db.replicas, "TERM", "walreceiver")
        soon(db, lambda: db.values(db.primary)["protected"] == "no")
    finally:
        for node in db.replicas:
            db.lab.sh(node, f"kill -CONT {postmasters} $(pgrep -f '[r]eplica_(keeper|probe)')")


def test_a_changed_role_is_repaired(db):
    db.sql(db.primary, "alter role parhelion nologin")
    soon(db, lambda: db.sql(db.primary, "select 1 from pg_user where usename = 'parhelion'"))


def test_alter_system_is_reported(db):
    db.alter_system(db.primary, "synchronous_commit", "off")
    soon(db, lambda: "postgresql.auto.conf turns synchronous_commit down" in db.story())
    db.alter_system(db.primary, "synchronous_commit")


def test_a_reload_of_an_included_file_is_reported(db):
    node = db.replicas[0]
    db.lab.sh(node, "echo 'max_files_per_process = 900' >/etc/more.conf")
    db.sql(node, "select pg_reload_conf()")
    soon(db, lambda: db.values(node).get("restart") == "needed")


def test_a_new_slot_is_reported(db):
    db.sql(db.primary, "select pg_create_physical_replication_slot('idle')")
    soon(db, lambda: db.values(db.primary).get("slots") == "1")
    db.sql(db.primary, "select pg_drop_replication_slot('idle')")


def test_clients_that_take_all_connections_are_reported(db):
    client = db.client(db.replicas[0], "pool")
    try:
        soon(db, lambda: "no free connection" in db.story())
    finally:
        client.kill()
        client.communicate()


def test_a_stopped_server_is_reported(db):
    db.lab.sh(db.primary, f"kill -STOP $(head -1 {DATA}/postmaster.pid)")
    try:
        soon(db, lambda: "the server does not answer" in db.forecast()["text"])
    finally:
        db.lab.sh(db.primary, f"kill -CONT $(head -1 {DATA}/postmaster.pid)")
