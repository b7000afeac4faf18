"""Interconnect paths and public adapters as shown by scstat, on real nodes with cables that can be cut."""

import subprocess
import time

import pytest

from conftest import BUILD

from clusterlab_lib import Lab
from cluster_lab import Cluster

NODES = ["node1", "node2", "node3"]
PATHS = [(f"{a}:{link}", f"{b}:{link}") for a, b in (("node1", "node2"), ("node1", "node3"), ("node2", "node3"))
         for link in ("priv0", "priv1")]
# For a new link the transport uses ten times the normal time-out, and reduces it each second.
STEADY_S = 11


@pytest.fixture(scope="module")
def whole(lab_name):
    cluster = Cluster(Lab(lab_name), str(BUILD / "stage"))
    try:
        cluster.up(nodes=3, clients=0)
        yield cluster
    finally:
        cluster.lab.down()


@pytest.fixture
def cluster(whole):
    """All cables are connected, and every node shows this."""
    whole.lab.heal()
    for node in NODES:
        wait_paths(whole, node, set())
        wait_adapters(whole, node, set())
    return whole


def wait_paths(cluster, node, faulted, timeout=10):
    """Until node shows exactly these paths as faulted and all others as online."""
    want = [(a, b, "Path faulted" if (a, b) in faulted else "Path online") for a, b in PATHS]
    cluster.wait_for(lambda s: [(p["a"], p["b"], p["status"]) for p in s["paths"]] == want, node, timeout,
                     f"faulted paths {sorted(faulted)}")


def wait_adapters(cluster, node, offline, timeout=10):
    want = [(n, "sc_ipmp0", "eth0", "Offline" if n in offline else "Online") for n in NODES]
    cluster.wait_for(lambda s: [(g["node"], g["group"], g["adapter"], g["status"]) for g in s["ipmp"]] == want, node, timeout,
                     f"no public network on {sorted(offline)}")


def journal_of_net(cluster, node):
    return [e for e in cluster.journal(node) if e["e"] == "net"]


def test_listing(cluster):
    rows = cluster.cmd("node3", "scstat", "-W", check=True).stdout.splitlines()
    rows = [row.split(maxsplit=4)[2:] for row in rows if row.startswith("  Transport path:")]
    assert rows == [[a, b, "Path online"] for a, b in PATHS]
    rows = cluster.cmd("node1", "scstat", "-i", check=True).stdout.splitlines()
    rows = [row.split()[2:] for row in rows if row.startswith("  IPMP Group:")]
    assert rows == [[node, "sc_ipmp0", "Online", "eth0", "Online"] for node in NODES]


def test_no_messages_while_nodes_join(cluster):
    for node in NODES:
        assert journal_of_net(cluster, node) == []


def test_votes(cluster):
    assert [n["votes"] for n in cluster.status("node2")["nodes"]] == [1, 1, 1]


def assert_no_node_was_down(cluster):
    """Does not count rings: on a busy host, corosync may form a new ring with the same members."""
    assert not any("is down." in cluster.log(node) for node in NODES), cluster.last_words(40)


def test_cut_interconnect(cluster):
    cut = {p for p in PATHS if "node2:priv0" in p}
    time.sleep(STEADY_S)        # there is no event to wait for
    cluster.lab.cut("node2", "priv0")
    for node in ("node1", "node3"):
        wait_paths(cluster, node, cut, timeout=3)
    wait_paths(cluster, "node2", cut)
    for node in ("node1", "node3"):     # node2 has seen its carrier go; these two learn it later from corosync
        cluster.wait_for(lambda s: f"Path {node}:priv0 to node2 is faulted" in cluster.log(node), why=f"{node} to notice")
    cluster.lab.heal("node2", "priv0")
    for node in NODES:
        wait_paths(cluster, node, set())
    assert_no_node_was_down(cluster)
    told = cluster.cmd("node1", "cluster", "timeline", check=True).stdout
    assert "node2: interconnect priv0 to node1 lost" in told
    assert "node3: interconnect priv0 to node2 restored" in told
    assert "interconnect priv1" not in told
    assert "Path node2:priv0 to node1 is faulted" in cluster.log("node2")


def test_cut_public_network(cluster):
    cluster.lab.cut("node2", "pub0")
    for node in NODES:
        wait_adapters(cluster, node, {"node2"}, timeout=3)
    assert "  IPMP Group: node2               sc_ipmp0 Offline        eth0      Offline" in \
        cluster.cmd("node1", "scstat", "-i", check=True).stdout
    cluster.lab.heal("node2", "pub0")
    for node in NODES:
        wait_adapters(cluster, node, set())
    assert_no_node_was_down(cluster)
    assert "node2: public adapter eth0 lost its link" in cluster.cmd("node3", "cluster", "timeline", check=True).stdout


def test_crashed_node(cluster):
    entries = len(journal_of_net(cluster, "node1"))
    cluster.lab.crash("node3")
    cluster.wait_members(["node1", "node2"])
    wait_paths(cluster, "node1", {p for p in PATHS if "node3" in str(p)})
    assert [g["node"] for g in cluster.status("node2")["ipmp"]] == ["node1", "node2"]
    cluster.lab.boot("node3")
    cluster.wait_members()
    for node in NODES:
        wait_paths(cluster, node, set())
        wait_adapters(cluster, node, set())
    assert len(journal_of_net(cluster, "node1")) == entries, "its death and its return say enough"


SERVE = """
import socket
s = socket.create_server(("", 9000)); c, _ = s.accept()
while data := c.recv(65536): c.sendall(b"k")
"""
TRANSFER = """
import pathlib, socket, time
c = socket.create_connection(("clusternode2-priv", 9000), 5); c.settimeout(30); n = 0
while not pathlib.Path("/tmp/end").exists():
    c.sendall(b"x" * 1000); n += len(c.recv(1)); pathlib.Path("/tmp/sent").write_text(str(n)); time.sleep(0.01)
print(n)
"""


def test_private_names(cluster):
    """The pairwise address comes first, then that of the node.  A connection outlives the loss of the link that it uses."""
    def hosts(name):
        return [line.split()[0] for line in cluster.lab.exec("node1", "getent", "ahosts", name, check=False).stdout.splitlines() if "STREAM" in line]

    cluster.wait_for(lambda s: hosts("clusternode3-priv") == ["172.16.194.6", "172.16.193.3"], "node1", 10, "the name of node3")
    assert hosts("clusternode1-priv") == ["172.16.193.1"]
    assert "clusternode2-priv" in cluster.lab.exec("node1", "getent", "hosts", "172.16.194.2").stdout
    cluster.lab.spawn("node2", "python3", "-c", SERVE)
    cluster.wait_for(lambda s: ":9000" in cluster.lab.exec("node2", "ss", "-ltn").stdout, "node1", 10, "the server")
    transfer = cluster.lab.popen("node1", "python3", "-c", TRANSFER, stdout=subprocess.PIPE)

    def sent():
        return int(cluster.lab.exec("node1", "cat", "/tmp/sent", check=False).stdout or 0)

    def used():
        return "priv0" if "priv0" in cluster.lab.exec("node1", "ip", "route", "get", "172.16.193.2").stdout else "priv1"

    cluster.wait_for(lambda s: sent() > 10, "node1", 10, "the transfer")
    link = used()
    cluster.lab.cut("node1", link)
    cluster.wait_for(lambda s: used() != link, "node1", 15, "a route over the other link")
    before = sent()
    cluster.wait_for(lambda s: sent() > before + 10, "node1", 30, "the transfer to go on")
    cluster.lab.exec("node1", "touch", "/tmp/end")
    out, _ = transfer.communicate(timeout=30)
    assert transfer.returncode == 0 and int(out) > before


def test_private_network_can_change(cluster):
    assert "private_netaddr is a network such as" in cluster.cmd("node1", "cluster", "set", "-p", "private_netaddr=10.1.2.0").stderr
    cluster.cmd("node1", "cluster", "set", "-p", "private_netaddr=10.77.0.0", check=True)
    for node in NODES:
        cluster.wait_for(lambda s: "10.77.193.2" in cluster.lab.exec(node, "getent", "ahosts", "clusternode2-priv", check=False).stdout, node, 10, "it")
    assert "172.16" not in cluster.lab.exec("node1", "ip", "addr").stdout + cluster.lab.exec("node1", "ip", "route").stdout


@pytest.mark.long
def test_private_networks_come_and_go(cluster):
    """A third one is added while the cluster runs, and the first one is taken away.  The last one that works cannot be removed."""
    members = [node["incarnation"] for node in cluster.status("node1")["nodes"]]

    def run(line, text=None):
        result = cluster.cmd("node2", *line.split())
        assert (result.returncode == 0) == (text is None) and (text or "") in result.stderr, f"{line}: {result.stderr}"

    def wait_link(adapter, status):
        cluster.wait_for(lambda s: {p["status"] for p in s["paths"] if p["a"].endswith(adapter)} == {status}, "node2", 10, f"{adapter}: {status}")

    for number, node in enumerate(NODES, 1):
        cluster.lab.sh(node, f"ip address add 10.77.0.{number}/24 dev eth1")
    cluster.wait_for(lambda s: sum(v["adapter"] == "eth1" for v in s["ipmp"]) == 3, "node2", 10, "eth1 has an address")
    run("clintr add node1:eth1,switch3 node2:eth1,switch3")
    wait_link("eth1", "Path waiting")
    run("scconf -a -m endpoint=node3:eth1,endpoint=switch3")
    wait_link("eth1", "Path online")
    run("clintr disable switch1")
    wait_link("priv0", "Path waiting")
    run("clintr remove node1:priv1")
    run("clintr disable node1:eth1", "is the last path that works between these nodes")
    run("clintr enable switch1")
    wait_link("priv0", "Path online")
    run("clintr add node1:priv1=10.88.2.1,switch2")
    wait_link("priv1", "Path online")
    run("clinterconnect remove node1:eth1 node2:eth1")
    run("scconf -r -m endpoint=node3:eth1")
    cluster.wait_for(lambda s: sum(v["adapter"] == "eth1" for v in s["ipmp"]) == 3, "node2", 10, "eth1 is public again")
    run("clintr add node1:eth1=255.255.255.255,switch3", "has the address 10.77.0.1, not 255.255.255.255")
    for node in NODES:
        cluster.lab.sh(node, "ip address flush dev eth1 scope global")
    wait_adapters(cluster, "node2", set())
    for line, text in [
        ("clintr add node1:eth0,switch3", "clients reach node node1 over eth0, its only public adapter"),
        ("clintr add node1:nix=224.0.0.1,switch3", "224.0.0.1 cannot be the address of a node"),
        ("clintr add node1:nix=fd00::77,switch1", "already has adapter priv0"),
        ("clintr disable switch1,switch2", "are not on the same private network"),
        ("clintr add node1:eth1,node1:eth0", "both ends of the cable are on node node1"),
        ("clnode set -p privatehostname=localhost node2", "is not a valid private host name"),
        ("clnode set -p privatehostname=clusternode1-priv node2", "belongs to node node1 already"),
    ]:
        run(line, text)
    for node in NODES:
        wait_paths(cluster, node, set())
    assert [node["incarnation"] for node in cluster.status("node1")["nodes"]] == members, "no node was lost meanwhile"


@pytest.mark.long
def test_a_network_that_came_back_counts(cluster):
    """Nodes that booted while switch1 was disabled use it after it is enabled: no node may end when the other network fails."""
    def all_here():
        cluster.wait_members()
        for node in NODES:
            wait_paths(cluster, node, set())
    assert cluster.cmd("node1", "clintr", "disable", "switch1").returncode == 0
    for node in NODES:
        cluster.lab.reboot(node)
        cluster.wait_for(lambda s: s["ready"] and all(n["member"] for n in s["nodes"]), node, 60, f"{node} is back")
    assert cluster.cmd("node1", "clintr", "enable", "switch1").returncode == 0
    all_here()
    time.sleep(STEADY_S)
    for node in NODES:
        cluster.lab.cut(node, "priv1")
    time.sleep(4)               # twice takeover_time
    assert all(cluster.lab.status(node).state == "up" for node in NODES)
    cluster.lab.heal()
    all_here()
