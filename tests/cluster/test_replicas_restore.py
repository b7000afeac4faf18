"""A database comes back with its configuration.  Each test ends with a whole database."""
import pytest
from cluster_lab import Cluster
from clusterlab_lib import Lab
from database_lab import NO_DEBIAN_SERVER, Database, until
from mariadb_lab import MariaDatabase

from conftest import BUILD

pytestmark = pytest.mark.long
NODES = ["node1", "node2", "node3"]
NO_SERVERS = NO_DEBIAN_SERVER + "; rm -f /etc/systemd/system/multi-user.target.wants/mariadb.service"


@pytest.fixture(scope="module", params=[Database, MariaDatabase])
def db(request, lab_name):
    cluster = Cluster(Lab(lab_name), str(BUILD / "stage"))
    try:
        cluster.up(nodes=3)
        made = request.param(cluster)
        made.create()
        made.table = "kept" if made.engine == "postgresql" else "mysql.kept"
        made.sql(made.settle(), f"create table {made.table} (n int)")
        made.export = cluster.cmd("node1", "cluster", "export", "--text", check=True).stdout
        made.count = 0
        yield made
    finally:
        cluster.lab.down()


def commit(db, nodes=None):
    db.count += 1
    db.sql(db.settle(nodes), f"insert into {db.table} values ({db.count})")


def assert_whole(db, nodes=NODES):
    commit(db, nodes)
    for node in nodes:
        until(lambda: db.sql(node, f"select count(*) from {db.table}") == str(db.count), db.story)


def send(db, command="restore"):
    return db.lab.exec("node1", "cluster", command, "-", input=db.export, check=False, timeout=200)


def restore(db):
    done = send(db)
    assert done.returncode == 0, done.stdout + done.stderr + db.story()
    return done.stdout


def remove(db, empty=()):
    db.command("remove")
    for node in empty:
        db.lab.sh(node, f"rm -rf {db.data_dir}")


def leave_behind(db, old, newest):
    """The copy of one node lacks a term and a commit."""
    db.settle()
    db.cluster.cmd("node1", "clrg", "offline", "-n", old, "db-instances-rg", check=True)
    rest = [node for node in NODES if node != old]
    db.settle(rest)
    db.command("switch", "-n", newest)
    commit(db, rest)


def move_to_new_cluster(db, nodes, more=""):
    """New machines with another key get the data directories of these nodes, as after a crash."""
    save = f"pkill -STOP -u postgres,mysql; tar -cz {db.data_dir} {more} 2>/dev/null | base64"
    disks = {node: db.lab.sh(node, save) for node in nodes}
    db.lab.down()
    db.cluster.up(nodes=3)
    for node in NODES:
        db.lab.sh(node, NO_SERVERS)
    for node, disk in disks.items():
        db.lab.exec(node, "sh", "-c", "base64 -d | tar -C / -xz", input=disk, check=True)


@pytest.mark.parametrize("command", ["restore", "apply"])
def test_all_copies_on_the_same_cluster(db, command):
    commit(db)
    remove(db)
    done = send(db, command)
    assert done.returncode == 0, done.stdout + done.stderr + db.story()
    assert_whole(db)


def test_the_newest_copy_wins_on_a_new_cluster(db):
    leave_behind(db, "node1", "node3")
    move_to_new_cluster(db, ["node1", "node3"])
    said = restore(db)
    assert [line.split(":")[0] for line in said.splitlines() if "(newest)" in line] == ["  node3"]
    assert "node2: none" in said and "goes on from the copy on node3" in said
    assert_whole(db)
    db.command("switch", "-n", "node1")
    assert_whole(db)


def test_only_a_crashed_replica_is_left(db):
    assert_whole(db)
    replica = next(node for node in NODES if node != db.settle())
    move_to_new_cluster(db, [replica], "/var/cluster/replicas")
    assert f"goes on from the copy on {replica}" in restore(db)
    assert_whole(db)


def test_an_absent_node_is_waited_for_until_the_loss_is_accepted(db):
    leave_behind(db, "node1", "node3")
    remove(db, empty=["node2"])
    for node in NODES:
        db.lab.sh(node, "rm -f /var/cluster/replicas/*" if node != "node3" else "sync")
    db.lab.crash("node3")
    db.cluster.wait_members(["node1", "node2"])
    done = send(db)
    assert done.returncode and "clresource accept-loss db-primary" in done.stderr, done.stderr
    assert not db.status()["primary"]
    db.cluster.cmd("node1", "clresource", "accept-loss", "-y", "db-primary", check=True)
    db.count -= 1
    assert_whole(db, NODES[:2])
    db.cluster.mend(60)
    assert_whole(db)
    assert db.lab.sh("node3", f"ls {db.data_dir}.diverged")


def test_without_a_copy_the_named_commands_work(db):
    commit(db)
    primary = db.settle()
    remove(db, empty=set(NODES) - {primary})
    db.lab.sh(primary, f"mv {db.data_dir} {db.data_dir}.backup")
    done = send(db)
    assert done.returncode and "cluster database restore --adopt NODE db" in done.stderr, done.stderr
    assert "cluster database restore" in db.story()
    db.lab.sh("node1", "groupadd -f cluster-operate")
    as_operator = ["setpriv", "--reuid", "65534", "--regid", "cluster-operate", "--clear-groups"]
    restore = [*as_operator, "cluster", "database", "restore", "--deadline", "5", "db"]
    until(lambda: db.cluster.cmd("node1", *restore).returncode != 6, db.story)      # the group is new
    assert [(one["kind"], one["by"]) for one in db.cluster.status()["operations"]] == [
        ("elect", "nobody@node1")]
    assert "no database to adopt" in db.command("restore", "--adopt", primary, check=False).stderr
    db.command("restore", "--empty")
    other = db.settle()
    assert "has had a primary" in db.command("restore", "--empty", check=False).stderr

    remove(db, empty=set(NODES) - {other})
    second = next(node for node in NODES if node != other)
    backup = db.lab.sh(primary, f"tar -C {db.data_dir}.backup -cz . | base64")
    unpack = f"mkdir -p {db.data_dir} && base64 -d | tar -C {db.data_dir} -xz"
    db.lab.exec(second, "sh", "-c", unpack, input=backup, check=True)
    done = send(db)
    assert done.returncode and "different databases" in done.stderr, done.stderr
    assert "a node has a copy" in db.command("restore", "--empty", check=False).stderr

    remove(db, empty=NODES)
    assert send(db).returncode
    db.lab.exec(second, "sh", "-c", unpack, input=backup, check=True)
    assert f"goes on from the copy on {second}" in db.command("restore", "--adopt", second).stdout
    assert_whole(db)
    assert "First_node = node" not in db.cluster.cmd("node1", "cluster", "export", "--text").stdout
