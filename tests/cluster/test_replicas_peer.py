"""Two clusters, 80 ms apart.  The database of one follows that of the other, and they swap their roles."""
import json
import subprocess
import time

import pytest
from clusterlab_lib import Lab
from conftest import BUILD
from database_lab import HOST_VERSION, Writer, until
from peer_lab import PASSWORD, PeerDatabase, start_sides

pytestmark = [pytest.mark.long, pytest.mark.timeout(450)]
EAST, WEST = ["node1", "node2", "node3"], ["node4", "node5", "node6"]


class Pair:
    def __init__(self, lab, version):
        sides = start_sides(lab, str(BUILD / "stage"), [EAST, WEST], nodes=6,
                            sites=(3, 3), round_trip_ms=80)
        self.lab, self.writers = lab, []
        self.main, self.follower = (PeerDatabase(side, version=version) for side in sides)

    def write(self, hosts=",".join(EAST + WEST)):
        self.writers.append(Writer(self.lab, hosts, retry_ms=300, pause_ms=10))
        self.writers[-1].commit_after(time.monotonic())
        return self.writers[-1]

    def swap(self):
        self.main, self.follower = self.follower, self.main

    def hand_over(self):
        said = self.main.command("handover", "--peer", self.follower.address).stdout
        self.swap()
        return said

    def mend(self):
        self.lab.heal()
        for node in EAST + WEST:
            if self.lab.status(node).state != "up":
                self.lab.boot(node)
        for db in self.main, self.follower:
            db.cluster.wait_members(node=db.cluster.members[0])

    def settle(self):
        return self.main.settle(timeout=120), self.follower.settle_following()


@pytest.fixture(scope="module", params=sorted({HOST_VERSION, 17}))
def made(lab_name, request):
    lab = Lab(lab_name)
    try:
        pair = Pair(lab, request.param)
        pair.main.create()
        pair.refusal = pair.follower.create_follower(pair.main.address, check=False)
        pair.main.admit_peer()
        pair.said = pair.follower.create_follower(pair.main.address).stdout
        yield pair
    finally:
        lab.down()


@pytest.fixture
def pair(made):
    made.primary, made.leader = made.settle()
    yield made
    made.mend()
    made.settle()
    while made.writers:
        writer = made.writers.pop()
        made.follower.await_rows(writer)
        writer.stop()
        assert made.main.lost(writer) == set()


def others(db, node):
    return [other for other in db.cluster.nodes() if other != node]


def test_a_follower_is_a_read_only_copy_over_an_encrypted_link(pair):
    assert pair.refusal.returncode and "--peer-password-file" in pair.refusal.stderr
    assert "It is read-only until: cluster database promote db" in pair.said
    pair.follower.await_rows(pair.write())
    assert {pair.follower.sql(node, "select pg_is_in_recovery()") for node in WEST} == {"t"}
    assert pair.main.sql(pair.primary, "select application_name, ssl, sync_state from pg_stat_replication"
                         " join pg_stat_ssl using (pid) where usename = 'parhelion_peer'") \
        == f"peer:{pair.leader}|t|async"
    until(lambda: pair.follower.forecast()["code"] == "safe", pair.follower.story)
    assert f"read-only, and follows {pair.primary}" in pair.follower.forecast()["text"]
    assert pair.follower.status()["follows"] is True and pair.main.status()["follows"] is False
    until(lambda: pair.main.values(pair.primary).get("follower") == "streaming", pair.main.story)


def test_the_password_is_only_in_files_that_are_not_public(pair):
    for node in pair.primary, pair.leader:
        assert PASSWORD not in pair.lab.sh(node, "cluster export; cluster history; ps -eo args")
        found = pair.lab.exec(node, "grep", "-rlsD", "skip", PASSWORD, "/etc/cluster", "/var/cluster",
                              "/run/cluster", check=False).stdout.split()
        assert found and all(path.startswith("/etc/cluster/secrets/") or path.endswith(".pgpass")
                             for path in found)
        assert set(pair.lab.exec(node, "stat", "-c", "%a", *found).stdout.split()) <= {"400", "600"}


def test_wrong_commands_change_nothing(pair):
    for db, words, said in [
        (pair.main, ["promote", "-y"], "it follows no peer"),
        (pair.main, ["handover", "--peer", "a b"], "is no host"),
        (pair.main, ["handover", "--peer", "node4:1"], "no standby leader"),
        (pair.main, ["follow", "-y", "--peer", pair.follower.address], "no primary of this database"),
        (pair.main, ["follow", "-y", "--peer", pair.main.address], "that is the old side"),
        (pair.main, ["set", "-p", "Follows=TRUE", "-p", f"Peer={pair.follower.address}"], "no primary of"),
        (pair.follower, ["handover"], "run the command in the cluster of the primary"),
        (pair.follower, ["promote"], "it was not confirmed"),
        (pair.follower, ["upgrade", "--to", "18"], "it follows a peer"),
        (pair.follower, ["compare"], "follows a peer"),
        (pair.follower, ["set", "-p", "Follows=FALSE"], "only cluster database promote"),
        (pair.follower, ["set", "-p", "Peer="], "needs the hosts of its Peer"),
        (pair.follower, ["set", "-p", "Peer_encryption=FALSE"], "needs encryption"),
    ]:
        done = db.command(*words, check=False)
        assert done.returncode and said in done.stderr, (words, done.stdout, done.stderr)
    assert "is still a primary" in pair.follower.command("promote", "--dry-run").stdout
    until(lambda: pair.main.command("handover", "--dry-run", check=False).returncode == 0, pair.main.story)
    plan = pair.main.command("handover", "--dry-run", "--peer", pair.follower.address).stdout
    assert "Follows=TRUE" in plan
    assert pair.settle() == (pair.primary, pair.leader)


def test_a_follower_that_cannot_be_named_is_a_problem(pair):
    hosts = "select current_setting('parhelion.knows_peer', true) -- hosts: no host"
    follower = pair.lab.popen(pair.leader, "env", f"PGPASSWORD={PASSWORD}", "PGAPPNAME=peer:hosts", "psql",
                              "-X", "-h", pair.primary, "-U", "parhelion_peer", "postgres", "-c", hosts,
                              "-f", "-", stdin=subprocess.PIPE, stdout=subprocess.PIPE)
    try:
        assert follower.stdout.readline()
        pair.main.command("set", "-p", "Peer=")
        until(lambda: "set -p Peer=HOST db" in pair.main.story(), pair.main.story)
    finally:
        follower.communicate()
    pair.main.command("set", "-p", f"Peer={pair.follower.address}")
    until(lambda: "Peer=HOST" not in pair.main.story(), pair.main.story)


def test_no_handover_goes_to_a_side_that_cannot_serve(pair):
    def refusal():
        done = pair.main.command("handover", "--deadline", "60", "--peer", pair.follower.address, check=False)
        assert done.returncode == 9, done.stdout + done.stderr
        return done.stderr

    pair.follower.cluster.cmd(pair.leader, "clrg", "suspend", "db-rg", check=True)
    assert "its group db-rg is suspended" in refusal()
    pair.follower.cluster.cmd(pair.leader, "clrg", "resume", "db-rg", check=True)

    pair.follower.sql(pair.leader, "select pg_wal_replay_pause()")
    assert "replay is paused" in refusal()
    pair.follower.sql(pair.leader, "select pg_wal_replay_resume()")

    pair.main.sql(pair.primary, "create database shop")
    pair.main.sql(pair.primary, "update pg_database set datcollate = 'xx_XX' where datname = 'shop'")
    pair.follower.await_rows(pair.write())
    assert "no client can log in to its database shop" in refusal()
    pair.main.sql(pair.primary, "drop database shop")
    assert pair.settle() == (pair.primary, pair.leader)


def test_both_roles_fail_over(pair):
    writer = pair.write()
    pair.lab.crash(pair.leader)
    pair.follower.settle_following(others(pair.follower, pair.leader))
    pair.lab.crash(pair.primary)
    pair.main.settle(others(pair.main, pair.primary))
    pair.follower.await_rows(writer, others(pair.follower, pair.leader))


def test_the_standby_leader_moves_and_is_copied_anew(pair):
    writer = pair.write()
    pair.follower.command("switch")
    leader = pair.follower.settle_following()
    assert leader != pair.leader
    marker = f"{pair.follower.data_dir}/of-the-old-copy"
    pair.lab.sh(leader, f"install -o postgres /dev/null {marker}")
    assert "copy from the peer" in pair.follower.command("recopy", "-n", leader).stdout
    pair.lab.sh(leader, f"test ! -e {marker}")
    pair.follower.await_rows(writer, [leader])


def test_ten_handovers_lose_nothing(pair):
    for node in EAST + WEST:
        pair.lab.sh(node, f"rm -rf {pair.main.data_dir}.diverged")      # of the crashes before
    writer = pair.write()
    for _ in range(10):
        timeline = writer.commits[-1].timeline
        assert "is read-only, and follows" in pair.hand_over()
        writer.commit_after(time.monotonic(), timeline)
        pair.settle()
    for node in EAST + WEST:
        assert pair.lab.exec(node, "ls", f"{pair.main.data_dir}.diverged", check=False).stdout == ""


@pytest.mark.parametrize("victim", ["primary", "leader"])
@pytest.mark.parametrize("delay", [0.2, 1.2])
def test_a_handover_outlasts_its_command_and_a_node(pair, victim, delay):
    writer = pair.write()
    node = others(pair.main, pair.primary)[0]
    command = pair.lab.popen(node, "cluster", "database", "handover", "--peer", pair.follower.address, "db")
    until(lambda: pair.main.status().get("follows"), pair.main.story)
    command.kill()
    time.sleep(delay)           # chooses the step that the crash hits
    pair.lab.crash(getattr(pair, victim))
    assert "is read-only, and follows" in pair.hand_over()
    writer.commit_after(time.monotonic())


def test_after_a_disaster_the_old_side_returns_as_a_follower(pair):
    old, new = pair.main, pair.follower
    absent = others(new, pair.leader)[0]
    pair.lab.crash(absent)
    pair.lab.isolate(pair.lab.sites()[pair.primary])
    until(lambda: new.forecast()["code"] == "sick", new.story)
    old.sql(pair.primary, "create table only_on_the_old_side (); insert into rows values (-1)")
    old.command("switch")
    assert new.status()["follows"], "only a person promotes"
    said = new.command("promote", "-y").stdout
    assert "how many is not known" in said and "that its log had stopped" in said
    pair.swap()
    writer = pair.write(new.address)
    pair.mend()
    until(lambda: "its peer does not follow it" in new.story(), new.story)
    assert "that is the old side" in new.command("follow", "-y", "--peer", old.address, check=False).stderr
    assert "will be taken back" in old.command("follow", "-y", "--peer", new.address).stdout
    old.settle_following()
    old.await_rows(writer)
    for node in old.cluster.nodes():
        assert -1 not in old.rows(node)
        kept = pair.lab.sh(node, f"$(tail -qn1 {old.data_dir}.diverged/*Z/README | tail -1) 2>&1 || :")
        assert "COMMIT" in kept or "CHECKPOINT" in kept, kept
    writer.stop()
    assert new.lost(pair.writers.pop()) == set()
    pair.write()
    pair.hand_over()
    assert json.loads(old.command("compare", "--json").stdout)["result"] == "equal"
