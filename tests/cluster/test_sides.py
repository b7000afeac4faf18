"""Which side goes on when the interconnect fails, and what the forecast says of it."""
import pytest

from conftest import BUILD
from test_quorum import has_device, shared_disk

from cluster_lab import Cluster
from clusterlab_lib import Lab

pytestmark = pytest.mark.long

TAKEOVER_MS = 2000
ON_BOTH = ("clrg create -S both-rg; clrs create -g both-rg -t SUNW.gds -p Network_aware=FALSE "
           "-p Start_command='/bin/sleep 99998' both; clrg online -eM both-rg")


@pytest.fixture
def start(lab_name):
    cluster = Cluster(Lab(lab_name), str(BUILD / "stage"))

    def make(nodes):
        cluster.up(nodes=nodes, takeover_ms=TAKEOVER_MS, heartbeat_ms=30000)
        return cluster

    yield make
    cluster.lab.down()


def run(cluster, line, node="node1"):
    return cluster.cmd(node, "sh", "-ec", line, check=True).stdout


@pytest.mark.parametrize("more", ["true", ON_BOTH], ids=["idle", "with_an_instance"])
def test_the_busy_node_wins_as_foretold(start, more):
    cluster = start(2)
    cluster.cmd("node1", "clquorum", "add", *shared_disk(cluster), "d1", check=True)
    cluster.wait_for(has_device, why="both keys on the device")
    run(cluster, f"cluster service add a -n node2,node1 --run 'sleep 99999'; {more}")
    for node in cluster.nodes():
        lines = run(cluster, "cluster simulate --cut node2", node).splitlines()
        assert [line.split(":")[0].strip() for line in lines if "continues here" in line] == ["node2"]
    cluster.lab.partition("1|2")
    cluster.wait_members({"node2"}, node="node2")
