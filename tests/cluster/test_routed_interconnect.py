"""Nodes in several subnets, behind a router that knows only their own addresses, as in a cloud."""
import itertools

import pytest
from conftest import do
from database_lab import Database, until
from mariadb_lab import MariaDatabase

pytestmark = pytest.mark.long
NODES = ("node1", "node2", "node3")     # node1 and node2 share their subnets
CLOUD = """table bridge cloud { chain sources { type filter hook prerouting priority 0;
           ip saddr 172.16.0.0/16 drop; }; }"""


@pytest.fixture(scope="module")
def cluster(make_cluster):
    made = make_cluster(nodes=3, sites=(2, 1), round_trip_ms=2, takeover_ms=2000)
    for node in NODES:
        made.lab.sh(node, "sysctl -q net.ipv4.conf.all.rp_filter=1")
    return made


def reaches(cluster, node, other):
    """With a packet that is longer than the MTU."""
    return not cluster.cmd(node, "ping", "-c1", "-W1", "-s3000", f"cluster{other}-priv").returncode


def wait_all_reach(cluster):
    for node, other in itertools.permutations(NODES, 2):
        until(lambda: reaches(cluster, node, other), lambda: f"{node} reaches {other}\n{cluster.last_words()}", 15)


def test_private_names(cluster):
    cluster.lab.router("nft", "-f", "-", input=CLOUD)
    wait_all_reach(cluster)
    assert "private" not in do(cluster, "cluster status --short")


@pytest.mark.parametrize("kind", [Database, MariaDatabase])
def test_replication(cluster, kind):
    db = kind(cluster)
    db.address = "192.0.2.201"
    for number, node in enumerate(NODES, 1):
        cluster.lab.sh(node, f"ip address replace 192.0.2.{number}/24 dev eth0")
    db.create()
    assert db.settle() == "node1"
    assert "172.16.194.6:" in cluster.lab.sh("node1", "ss -Htn state established")
    db.command("remove")
