"""Which side goes on when the interconnect fails, and what the forecast says of it."""
import pytest

from conftest import BUILD
from test_quorum import has_device, shared_disk

from cluster_lab import Client, Cluster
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


def drop_beats(cluster, node, hook="input"):
    cluster.lab.sh(node, "nft 'add table inet f; "
                   f"add chain inet f c {{ type filter hook {hook} priority 0; }}; "
                   "add rule inet f c udp dport 5404 drop'")


def serve(cluster, nodes):
    run(cluster, f"mkdir /shared/w; cluster service add w -n {nodes} --address app1 --port 80 "
        "--dir /shared/w --run 'python3 -m http.server 80'")
    client = Client(cluster.lab, "app1:80")
    assert client.wait("first", timeout=10)
    return client


def incarnations(status):
    return {n["name"]: n["incarnation"] for n in status["nodes"]}


def is_deaf(status, name):
    return any(n["name"] == name and n.get("deaf") for n in status["nodes"])


@pytest.mark.parametrize("hook", ["input", "output"])
def test_a_deaf_node_gives_up_its_groups(start, hook, record_property):
    cluster = start(3)
    client = serve(cluster, "node3,node2")
    drop_beats(cluster, "node3", hook)
    cluster.wait_online("w-rg", on="node2", timeout=25)
    cluster.wait_for(lambda s: is_deaf(s, "node3") and s["nodes"][2]["state"] == "JOINING", timeout=25)
    assert "UDP port 5404" in cluster.cmd("node1", "cluster", "status", "--short").stdout
    gap_ms = client.stop()["max_gap_ms"]
    record_property("gap_ms", gap_ms)
    print(f"gap of the service: {gap_ms:.0f} ms")
    assert gap_ms < 6 * TAKEOVER_MS

    cluster.lab.sh("node3", "nft delete table inet f")
    cluster.wait_members()
    assert not is_deaf(cluster.status("node1"), "node3")
    assert len(cluster.lab.sh("node3", "cat /var/cluster/logs/rejoin.log").splitlines()) == 1


def test_nodes_that_are_all_deaf_wait(start):
    cluster = start(3)
    before = incarnations(cluster.status("node1"))
    for node in cluster.nodes():
        drop_beats(cluster, node)
    cluster.wait_for(lambda s: all(is_deaf(s, node) for node in before), timeout=20)
    for node in cluster.nodes():
        cluster.lab.sh(node, "nft delete table inet f")
    assert incarnations(cluster.wait_for(lambda s: not any(is_deaf(s, node) for node in before))) == before
