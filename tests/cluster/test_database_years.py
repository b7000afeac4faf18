"""Backups, slots, a peer and an upgrade together.  The tests build on each other."""
import time

import pytest
from backup_lab import install_pgbackrest, shared_directory
from clusterlab_lib import Lab
from conftest import BUILD
from database_lab import SOCKETS, Writer, client_sql, until
from peer_lab import PASSWORD, PeerDatabase, start_sides
from backup_suite import await_sound, backup_status, command, debian_13, mark, rows, switch_on

pytestmark = [pytest.mark.long, pytest.mark.timeout(480)]


@pytest.fixture(scope="module")
def sides(lab_name):
    lab = Lab(lab_name)
    try:
        clusters = start_sides(lab, str(BUILD / "stage"), [["node1", "node2", "node3"], ["node4", "node5"]],
                               nodes=5)
        east, west = (PeerDatabase(side, address=f"app{n}") for n, side in enumerate(clusters, 1))
        east.table = west.table = "rows"
        east.create(*SOCKETS)
        for db in east, west:
            db.install(17)      # it is the newest version, and must not get in the way
        switch_on(east, shared_directory(east, "east"))
        east.admit_peer()
        west.create_follower("app1", *shared_directory(west, "west"))
        yield east, west
    finally:
        lab.down()


def test_backups_go_with_the_handover_and_slots_stay(sides):
    east, west = sides
    east.sql(east.settle(), "select pg_create_physical_replication_slot('feed', true)")
    until(lambda: "Replication slots: 1, all safe" in east.story(), east.story)
    assert backup_status(west)["archive"] == "rests" and "rest while" in west.story()
    assert "it follows a peer" in command(west, "backup", ok=False)
    assert "it follows a peer" in command(west, "restore", "--to", "latest", "-y", ok=False)
    east.command("set", "--peer-password-file", east.put_password(PASSWORD.upper()))
    assert "-p Drop_slots=TRUE" in command(east, "handover", "--peer", "app2", ok=False)
    for side in sides:
        command(side, "set", "-p", "Drop_slots=TRUE")
    until(lambda: "has another password" in command(east, "handover", "--peer", "app2", ok=False), east.story)
    east.admit_peer()
    until(lambda: not east.command("handover", "--peer", "app2", "--dry-run", check=False).returncode,
          east.story)
    assert "Another cluster follows it." in east.story()
    assert "replication slots stay on this side" in command(east, "handover", "--peer", "app2")
    await_sound(west)
    east.settle_following()
    assert backup_status(east)["archive"] == "rests"
    until(lambda: east.story().count("unused replication slot feed") == 3, east.story)
    for node in east.cluster.nodes():
        east.sql(node, "select pg_drop_replication_slot('feed')")


def test_a_follower_goes_back_in_time_with_its_peer(sides):
    east, west = sides
    moment = mark(west, 1)
    mark(west, 2)
    until(lambda: east.rows(east.settle_following()) == {1, 2}, east.story)
    command(west, "restore", "--to", moment.text, "-y")
    assert rows(west) == {1}
    mark(west, 3)
    count = ("runuser", "-u", "postgres", "--", "env", "-C", "/", "psql", "-XAtc", "select sum(n) from rows")
    for node in east.cluster.nodes():
        until(lambda: east.lab.exec(node, *count, check=False).stdout == "4\n", east.story, 120)
    east.settle_following()
    command(west, "handover")
    await_sound(east)


def test_backups_go_on_after_an_upgrade(sides):
    east, west = sides
    assert "needs pgBackRest 2.53.1" in command(east, "upgrade", "--to", "17", ok=False)
    install_pgbackrest(east, debian_13())
    old_moment = mark(east, 5)
    writer = Writer(east.lab, "app1", pause_ms=20)
    before = backup_status(east)["last_backup_at"]
    assert "cannot follow the upgrade" in command(east, "upgrade", "--to", "17")
    until(lambda: "another database" in west.story(), west.story)
    command(east, "set", "-p", "Peer=")
    assert "upgrade has not ended" in command(east, "restore", "--to", "latest", "-y", ok=False)
    command(east, "upgrade", "--confirm")
    until(lambda: (backup_status(east)["last_backup_at"] or 0) > before, east.story, 120)
    await_sound(east)
    east.lab.crash(east.settle())
    writer.commit_after(time.monotonic(), writer.commits[-1].timeline)
    east.cluster.mend()
    moment = mark(east, 4)
    writer.commit_after(time.monotonic() + 0.1)
    writer.stop()
    assert east.lost(writer) == set()
    command(east, "restore", "--to", moment.text, "-y")
    moment.check(rows(east), writer)
    assert east.sql(east.settle(), "show server_version").startswith("17")
    into = ("restore", "--to", old_moment.text, "--into", "old", "--address")
    assert "has the address app1" in command(east, *into, "app1", ok=False)
    blocker = east.lab.popen("node1", "/usr/bin/python3", "-m", "http.server", "5433")
    assert "port 5433" in command(east, *into, "app3", ok=False)
    blocker.terminate()
    assert "was interrupted" in command(east, *into, "app3", "--port", "5434")
    assert client_sql(east.lab, "app3", "select max(n), left(version(), 13) from rows where n < 9", 5434) \
        == "5|PostgreSQL 15"
    assert "--adopt" not in command(west, "remove")
