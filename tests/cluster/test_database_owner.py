"""Two clusters name one repository, and only its owner writes.  The tests build on each other."""
import pytest
from backup_lab import shared_directory
from backup_suite import (await_sound, backup_status, backups, command, create, flush, mark, restore_aside,
                          rows, switch_on)
from clusterlab_lib import Lab
from database_lab import HOST_VERSION, NO_DEBIAN_SERVER, until
from peer_lab import PeerDatabase, start_sides

from conftest import BUILD

pytestmark = [pytest.mark.long, pytest.mark.timeout(480)]
SIDES = [["node1", "node2"], ["node3", "node4"]]


def two_clusters(lab):
    return start_sides(lab, str(BUILD / "stage"), SIDES, 2000, nodes=4)


def configure_like(production, other):
    export = production.cluster.cmd("node1", "cluster", "export", "--text", check=True).stdout
    for old, new in ("node1", "node3"), ("node2", "node4"), ("app1", "app3"):
        export = export.replace(old, new)
    for node in other.cluster.nodes():
        other.lab.sh(node, f"{NO_DEBIAN_SERVER}; rm -f /etc/systemd/system/*.wants/mariadb.service;"
                     f"rm -rf {other.data_dir}* /var/cluster/replicas /run/cluster/replicas")
    done = other.lab.exec("node3", "cluster", "restore", "-", input=export, check=False, timeout=200)
    assert "no node has a copy" in done.stderr, done


def check_only_reads(db):
    assert "another cluster" in command(db, "backup", "--full", ok=False)
    until(lambda: backup_status(db)["archive"] == "foreign", db.story)
    assert "takes NO backups" in command(db, "status")
    assert "takes no backups" in db.cluster.cmd(db.member(), "cluster", "status").stdout


def restored_rows(db):
    return restore_aside(db, f"select n from {db.table} order by n", "--to", "latest")[0]


class TestCopies:
    @pytest.fixture(scope="class", params=[f"pg{HOST_VERSION}", "maria"])
    def pair(self, request, lab_name):
        lab = Lab(lab_name)
        try:
            east, west = two_clusters(lab)
            production = create(east, request.param)
            switch_on(production, shared_directory(production, "backups"))
            other = type(production)(west, address="app3")
            other.table = production.table
            yield production, other
        finally:
            lab.down()

    def test_a_test_cluster_deletes_no_backup(self, pair):
        production, staging = pair
        before = backups(production)
        configure_like(production, staging)
        command(staging, "restore", "--empty")
        command(staging, "set", "-p", "Backup_keep=1s", "-p", "Backup_interval=1s")
        check_only_reads(staging)
        assert "another database" in command(staging, "backup", "--take-over", "-y", ok=False)
        command(production, "backup")
        assert backups(production)[:-1] == before
        command(staging, "remove")

    def test_a_drill_leaves_no_row_in_the_repository(self, pair):
        production, drill = pair
        mark(production, 1)
        flush(production)
        configure_like(production, drill)
        assert "takes no backups" in command(drill, "restore", "--to", "latest", "-y")
        mark(drill, 100)
        mark(production, 2)
        check_only_reads(drill)
        if drill.engine == "postgresql":        # its WAL must not pile up
            drill.sql(drill.settle(), "select pg_switch_wal()")
            waiting = "select name from pg_ls_archive_statusdir() where name like '%.ready'"
            until(lambda: not any(drill.sql(node, waiting) for node in SIDES[1]), drill.story, 90)
        assert rows(drill) == {1, 100} and restored_rows(production) == ["1", "2"]

    def test_after_a_take_over_the_former_owner_only_reads(self, pair):
        former, heir = pair
        assert "not confirmed" in command(heir, "backup", "--take-over", ok=False)
        command(heir, "backup", "--take-over", "-y")
        await_sound(heir)
        mark(former, 3)
        check_only_reads(former)
        mark(heir, 101)
        assert restored_rows(heir) == ["1", "100", "101"]
        command(former, "remove")

    def test_the_cure_for_an_emptied_repository_works(self, pair):
        db = pair[1]
        db.lab.sh("node3", "rm -r /shared/backups/*")
        until(lambda: "backup --take-over db" in db.story(), db.story)
        command(db, "backup", "--take-over", "-y")
        await_sound(db)
        mark(db, 102)
        assert restored_rows(db) == ["1", "100", "101", "102"]


def test_the_repository_goes_with_a_handover(lab_name):
    lab = Lab(lab_name)
    try:
        east, west = map(PeerDatabase, two_clusters(lab), ("db", "db"), ("app1", "app3"))
        east.table = west.table = "rows"
        place = shared_directory(east, "backups")
        east.create(*place)
        await_sound(east)
        east.admit_peer()
        west.create_follower("app1", *place)
        west.settle_following()
        mark(east, 1)
        command(east, "handover", "--peer", "app3")
        await_sound(west)
        mark(west, 2)
        assert restored_rows(west) == ["1", "2"]
    finally:
        lab.down()
