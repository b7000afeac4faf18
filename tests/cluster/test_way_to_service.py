"""The way from a client to a failover service breaks on its node, where its own probe still succeeds."""
import pytest
from database_lab import Database
from polling import poll
from test_service_program import each, sh, until
from test_serving import STATUS

pytestmark = pytest.mark.long
SERVER = """import socket
server = socket.create_server(("", 80))
while True:
    connection, (host, _) = server.accept()
    print(host, file=open("/run/clients", "a"))
    connection.close()
"""
RULE = ("nft 'table inet t { chain c { type filter hook input priority 0; "
        "iif {eth0, eth1} tcp dport %d %s; }; }'")
NO_RULE = "nft delete table inet t"
DOUBT = "It is not known whether app of app-rg serves"


@pytest.fixture(scope="module")
def made(make_cluster):
    cluster = make_cluster(nodes=3)
    each(cluster, "cat >/opt/app; ip route replace default via 10.88.0.101", input=SERVER)
    return cluster


@pytest.fixture
def cluster(made):
    sh(made, "cluster service add app --address app2 --port 80 --run 'python3 /opt/app' -n node1,node2,node3")
    await_knocks(made, "node1", 80)
    yield made
    sh(made, "cluster service remove app")


def count_packets(cluster, node, table):
    return int(sh(cluster, f"nft list table inet {table}", node).split("packets")[1].split()[0])


def await_knocks(cluster, node, port, count=2):
    sh(cluster, "nft 'table inet n { chain c { type filter hook input priority -1; "
                f"iif != lo tcp dport {port} tcp flags == syn counter; }}; }}'", node)
    cluster.wait_for(lambda s: count_packets(cluster, node, "n") >= count, why="the knocks")
    sh(cluster, "nft delete table inet n", node)


@pytest.mark.parametrize("fault, repair", [
    (RULE % (80, "drop"), NO_RULE), (RULE % (80, "reject with tcp reset"), NO_RULE),
    ("ip rule add from 10.88.0.202 blackhole pref 9", "ip rule del pref 9")], ids=["drop", "reset", "rule"])
def test_a_blocked_port_is_a_problem_and_moves_nothing(cluster, fault, repair):
    sh(cluster, fault)
    sh(cluster, "! timeout 1 bash -c ': </dev/tcp/10.88.0.202/80'", "client1")
    until(cluster, STATUS, f"{DOUBT} The cluster leaves it running on node1. > node3 no longer reaches")
    sh(cluster, repair)
    until(cluster, "clrs status -n node1 app", "Service is online")
    assert "10.88.0.3" not in sh(cluster, "cat /run/clients").split()


def test_the_firewall_of_a_spare_and_one_that_is_meant(cluster):
    sh(cluster, RULE % (80, "reject") + "; clrg switch -n node2 app-rg", "node2")
    until(cluster, STATUS, "node1 no longer reaches port 80")
    sh(cluster, "clrs unmonitor app; clrs monitor app")
    await_knocks(cluster, "node2", 80, 4)
    assert DOUBT not in sh(cluster, STATUS)
    sh(cluster, NO_RULE, "node2")


def test_a_group_leaves_a_node_that_has_lost_its_default_route(cluster):
    sh(cluster, "ip route del default")
    until(cluster, STATUS, "this node has lost its default route")
    sh(cluster, "ip route add default via 10.88.0.101")
    until(cluster, "clrs status -n node1 app-ip", "LogicalHostname online")
    sh(cluster, "ip route del default")
    cluster.wait_online("app-rg", "node2")


def test_the_port_of_a_primary(made):
    db = Database(made)
    db.create()
    primary = db.settle()
    await_knocks(made, primary, 5432)
    sh(made, RULE % (5432, "drop"), primary)
    until(made, STATUS, "no longer reaches port 5432")
    assert db.settle() == primary


def test_a_pause_is_no_blocked_port(cluster):
    """The pause is too short for a new ring.  The kernel of a frozen node of the lab still answers, so a rule
    drops the knocks meanwhile."""
    faults = cluster.log("node3").count("no longer reaches port 80")
    sh(cluster, "cluster set -p takeover_time=30000 -p heartbeat_timeout=120000")
    await_knocks(cluster, "node1", 80)
    cluster.lab.freeze("node1", wait=False)
    sh(cluster, "nft 'table inet p { chain c { type filter hook output priority 0; "
                "tcp dport 80 counter drop; }; }'", "node3")
    dropped = poll(lambda: count_packets(cluster, "node3", "p") >= 3, 15)
    sh(cluster, "nft delete table inet p", "node3")
    cluster.lab.thaw("node1")
    assert dropped
    await_knocks(cluster, "node1", 80)
    assert cluster.wait_online("app-rg") == "node1"
    assert cluster.log("node3").count("no longer reaches port 80") == faults
