"""This build goes on from each state that a release has stored (tests/releases/states.py)."""
import sys

import pytest

from conftest import BUILD, SOURCE
from ssh_lab import set_up_ssh

from cluster_lab import Cluster
from clusterlab_lib import Lab
from database_lab import Database, client_sql, until
from database_upgrade_lab import NEW, OLD, UpgradeDatabase
from operation_lab import await_end, operation
from peer_lab import PeerDatabase, Side
from pooler_lab import PORT, await_serving

sys.path.insert(0, str(SOURCE / "tests/releases"))
import databases  # noqa: E402
import states  # noqa: E402
import stored  # noqa: E402
from published import LAST, NEXT_LEVEL  # noqa: E402

pytestmark = [pytest.mark.long, pytest.mark.timeout(480)]


def recorded(pattern):
    return pytest.mark.parametrize("folder", stored.find(f"states/{pattern}"), ids=stored.name)


@pytest.fixture
def said(folder):
    said = stored.said(folder)
    if databases.server_version(said["engine"]) != said["server"]:
        pytest.skip(f"these files need {said['engine']} {said['server']}")
    return said


@pytest.fixture
def cluster(lab_name):
    cluster = Cluster(Lab(lab_name), str(BUILD / "stage"))
    yield cluster
    cluster.lab.down()


@pytest.fixture
def stopped(cluster, folder, said):
    databases.put_nodes(cluster, folder, said["nodes"])
    return cluster


def boot(cluster):
    stored.start(cluster, cluster.nodes())


def check_rows(db, numbers):
    assert databases.numbers(db, db.engine, db.settle(timeout=180)) == numbers
    for node in db.cluster.nodes():
        until(lambda: databases.numbers(db, db.engine, node) == numbers, db.story)


def test_the_newest_release_has_all_states():
    assert {folder.name for folder in stored.HERE.glob(f"{LAST.commit}/states/*")} == set(states.STATES)


@recorded("backup-*")
def test_the_repository_takes_a_backup_restores_an_old_moment_and_has_an_owner(stopped, folder, said):
    db = databases.ENGINES[said["engine"]](stopped)
    databases.put_backups(stopped.lab, folder)
    boot(stopped)
    if "operation" in said:
        assert (await_end(db), operation(db)["id"]) == ("done", said["operation"]["id"]), operation(db)
    check_rows(db, [1, 2, 3])
    states.await_archive(db)
    db.command("backup")
    now = states.list_backups(db)
    assert len(now) > len(said["backups"]) >= 2
    for old in said["backups"]:
        assert any(old.items() <= backup.items() for backup in now), (old, now)
    db.command("restore", "-y", "--to", said["before_row_3"])
    check_rows(db, [1, 2])

    # A repository of 0.3.0 has no owner, and gets one.
    stopped.cmd("node1", "scversions", "-c", check=True)
    until(lambda: "identity" in states.repository_owner(db), db.story)
    assert said.get("owner") in (None, states.repository_owner(db))
    db.settle()
    states.await_archive(db)
    assert "passed the checks" in db.command("verify", "--backup", said["backups"][0]["label"]).stdout


@recorded("backup-*")
def test_a_new_cluster_needs_only_the_repository_and_the_export(cluster, folder, said):
    db = databases.ENGINES[said["engine"]](cluster)
    cluster.up(nodes=said["nodes"], takeover_ms=2000)
    for node in cluster.nodes():
        cluster.lab.sh(node, databases.NO_SERVERS)
    databases.put_backups(cluster.lab, folder)
    done = cluster.lab.exec("node1", "cluster", "restore", "-", check=False,
                            input=(folder / "export-text.txt").read_text())
    assert "no node has a copy" in done.stderr, done
    if "passphrase" in said:
        db.command("set", *states.passphrase_options(db, said["passphrase"]))
    db.command("restore", "-y", "--to", "latest")
    check_rows(db, said.get("archived_rows", [1, 2, 3]))
    until(lambda: db.status()["backup"]["archive"] == "foreign", db.story)     # it may be a drill


@recorded("major-upgrade")
@pytest.mark.parametrize("end, version, numbers", [("--confirm", NEW, [1, 2]), ("--back -y", OLD, [1])],
                         ids=["confirm", "back"])
def test_an_unconfirmed_upgrade_ends(stopped, said, end, version, numbers):
    db, upgrade = UpgradeDatabase(stopped), said["status"]["upgrade"]
    db.install(NEW)
    boot(stopped)
    check_rows(db, [1, 2])
    assert (upgrade["phase"], upgrade["old_copy"]) == ("unconfirmed", "kept")
    until(lambda: upgrade.items() <= db.status()["upgrade"].items(), db.story)
    db.upgrade(*end.split())
    check_rows(db, numbers)
    assert db.phase() == ""
    for node in stopped.nodes():
        assert (db.server_version(node), db.data_version(node, ".upgrade/data")) == (version, 0)


@recorded("follower")
def test_the_follower_still_follows_and_takes_over(stopped):
    def check_follows(main, follower, number):
        databases.insert(main, main.engine, number)
        follower.settle_following()
        for node in follower.cluster.nodes():
            until(lambda: follower.rows(node) == set(range(1, number + 1)), follower.story)

    east, west = (PeerDatabase(Side(stopped.lab, stopped.stage, side), address=None) for side in states.SIDES)
    boot(east.cluster)
    boot(west.cluster)
    check_follows(east, west, 2)
    east.command("handover", "--peer", west.address)
    check_follows(west, east, 3)


@recorded("rotated-key")
def test_the_rotated_key_works_and_the_next_rotation_is_finished(stopped, said):
    db, key = Database(stopped), said["key"]
    boot(stopped)
    check_rows(db, [1, 2])
    for node in stopped.nodes():
        now = stopped.status(node)["key"]
        assert (now["id"], now["next_id"]) == (key["id"], key["next_id"])
    set_up_ssh(stopped.lab, "dropbear")
    assert "earlier rotation" in stopped.lab.sh("node1", "cluster rotate-key")
    for node in stopped.nodes():
        stopped.wait_for(lambda status: status["key"]["id"] == key["next_id"], node, why="the next key")
    db.command("switch")
    databases.insert(db, db.engine, 3)
    check_rows(db, [1, 2, 3])


@recorded("services")
def test_the_roll_the_pooler_the_job_and_the_synced_files_go_on(stopped, said):
    db, lab = Database(stopped), stopped.lab
    boot(stopped)
    stopped.cmd("node1", "cluster", "operation", "wait", "cluster.roll", check=True, timeout=300)
    assert sorted([said["rolled"], *lab.sh("node1", "cat /shared/rolled").split()]) == stopped.nodes()
    stopped.cmd("node1", "scversions", "-c", check=True)
    assert stopped.status()["level"] == NEXT_LEVEL

    await_serving(db)
    client_sql(lab, "app2", "insert into rows values (2)", PORT)
    check_rows(db, [1, 2])

    assert states.last_run(stopped) == said["last_run"]
    lab.sh("node1", "clrs enable report")
    until(lambda: (run := states.last_run(stopped)) != said["last_run"] and run["outcome"] == "ok", db.story)
    assert lab.sh("node1", "cat /shared/runs")

    # Only the recorded sync tells that the file was edited on node2, and not on node3.
    lab.sh("node2", "echo edit >/etc/app/cert; touch -d 2020-01-01 /etc/app/cert")
    lab.sh("node1", "echo three >/etc/app/cert")
    done = stopped.cmd("node1", "cluster", "service", "sync", "app")
    edited = [line.split(":")[0] for line in done.stdout.splitlines() if "it was edited there" in line]
    assert done.returncode and edited == ["node2"], done
    lab.sh("node1", "cluster service sync --force app")
    assert {lab.sh(node, "cat /etc/app/cert") for node in stopped.nodes()} == {"three\n"}
