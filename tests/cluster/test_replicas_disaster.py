"""The first site dies while the second one takes a new copy.  It returns after the promotion."""
import pytest
from clusterlab_lib import Lab
from conftest import BUILD
from database_lab import client_sql, until
from peer_lab import PeerDatabase, start_sides

pytestmark = [pytest.mark.long, pytest.mark.timeout(600)]
EAST, WEST = ["node1", "node2"], ["node3", "node4"]


@pytest.fixture(scope="module")
def sites(lab_name):
    lab = Lab(lab_name)
    try:
        sides = start_sides(lab, str(BUILD / "stage"), [EAST, WEST], takeover_ms=2000, nodes=4)
        east, west = PeerDatabase(sides[0]), PeerDatabase(sides[1], address="app3")
        east.create()
        east.command("set", "-s", "wal_keep_size=4MB", "-s", "max_wal_size=8MB", "-s", "min_wal_size=8MB")
        east.sql(east.settle(), "insert into rows values (1)")
        east.admit_peer()
        west.create_follower(east.address)
        yield east, west
    finally:
        lab.down()


def test_the_follower_takes_a_higher_limit_from_its_peer(sites):
    east, west = sites
    west.settle_following()
    east.command("set", "-s", "max_connections=150")
    east.command("restart")
    east.sql(east.settle(), "create table later ()")
    until(lambda: west.story().count("setting max_connections=150 of its peer") == 2, west.story)
    west.settle_following()
    until(lambda: all(west.sql(node, "select to_regclass('later')") for node in WEST), west.story)
    west.command("set", "-s", "max_connections=150")
    until(lambda: "has taken" not in west.story(), west.story)


def lose_the_peer_during_a_copy(east, west, begin_copy):
    lab, leader = east.lab, west.settle_following()
    lab.sh(east.settle(), "tc qdisc add dev eth0 root tbf rate 2mbit burst 64k latency 200ms")
    begin_copy(leader)
    until(lambda: lab.sh(leader, f"ls {west.data_dir}/.copy/data/base 2>/dev/null || :"), west.story)
    for node in EAST:
        lab.crash(node)

    def complete_leader():
        node = west.status().get("primary")
        values = west.values(node)
        return values.get("role") == "standby_leader" and values.get("complete") == "yes" and \
            values.get("ready") == "yes" and node
    return leader, until(complete_leader, west.story, 120)


def test_a_standby_leader_without_data_makes_way(sites):
    east, west = sites
    tool = ("/usr/cluster/lib/rgm/types/replicas/postgresql_replica_recopy"
            " -R db -T PARHELION.postgresql_replica:1 -G db-instances-rg")
    before, after = lose_the_peer_during_a_copy(east, west, lambda leader: west.lab.sh(leader, tool))
    assert after != before and west.rows(after) == {1}
    for node in EAST:
        east.lab.boot(node)
    east.cluster.wait_members(node="node1")
    east.settle()


def test_the_old_data_outlast_an_interrupted_copy(sites):
    east, west = sites

    def outrun(leader):
        west.cluster.cmd(leader, "clrg", "offline", "db-rg", check=True)
        for _ in range(8):
            east.sql(east.status()["primary"], "select txid_current(), pg_switch_wal(); checkpoint")
        west.cluster.cmd(leader, "clrg", "switch", "-n", leader, "db-rg", check=True)

    before, after = lose_the_peer_during_a_copy(east, west, outrun)
    assert after == before
    west.command("promote", "-y")
    client_sql(west.lab, west.address, "insert into rows values (2)")
    assert west.rows(west.settle()) == {1, 2}


def test_the_old_site_returns_read_only(sites):
    east, west = sites

    def commits(number):
        sql = f"begin read write; insert into rows values ({number}); commit"
        return east.lab.exec("client1", "timeout", "3", "psql", "-Xq", "-c", sql,
                             f"postgresql://writer:secret@{east.address}/postgres",
                             check=False).returncode == 0

    def is_superseded():
        return "Read-only, because its peer" in east.story()

    def never_commits():
        assert not commits(-1)
        return is_superseded()

    for node in EAST:
        east.lab.boot(node)
    until(never_commits, east.story, 120)
    assert not commits(-2)
    assert client_sql(east.lab, f"{east.address},{west.address}", "select max(n) from rows") == "2"
    east.command("set", "-p", "Yield_to_peer=FALSE")
    until(lambda: not is_superseded() and commits(-3), east.story)
    east.command("set", "-p", "Yield_to_peer=TRUE")
    until(is_superseded, east.story)
    assert not commits(-4)
    east.command("follow", "-y")
    until(lambda: east.rows(east.settle_following()) == {1, 2}, east.story)
