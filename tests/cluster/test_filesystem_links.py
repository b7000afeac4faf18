"""The connections of cluster file systems use all links of the interconnect, and leave one that fails."""
import re

import pytest
from cluster_lab import Cluster
from clusterlab_lib import Lab
from conftest import BUILD, do
from writer import Writer

pytestmark = pytest.mark.long


@pytest.fixture(scope="module")
def cluster(lab_name):
    cluster = Cluster(Lab(lab_name), str(BUILD / "stage"))
    try:
        cluster.up(nodes=3)
        for disk in "first", "second":
            cluster.lab.disk_add(disk, "64M", kind="scsi")
        do(cluster, "cldevice populate")
        for disk in "d1", "d2":
            do(cluster, f"mkfs.ext4 -q -b 4096 /dev/did/dsk/{disk}")
        do(cluster, "cluster mount d1 /global/web")
        yield cluster
    finally:
        cluster.lab.down()


def links(cluster, node):
    """The link of each connection of the node to a server on another node."""
    found = cluster.lab.sh(node, "ss -Htn state established '( dport >= :7500 and dport <= :7699 )'")
    return sorted(int(net) - 1 for net in re.findall(r" 10\.88\.(\d)\.\d+:7[56]\d\d\b", found))


def wait_links(cluster, nodes, wanted):
    cluster.wait_for(lambda _: sorted(link for node in nodes for link in links(cluster, node)) == wanted,
                     timeout=20, why=f"connections of {nodes} on the links {wanted}")


@pytest.mark.parametrize("primary", ["node3", "node2", "node1"])
def test_the_nodes_take_turns(cluster, primary):
    do(cluster, f"clrg switch -n {primary} global-web-rg")
    wait_links(cluster, cluster.nodes(), [0, 1])


def test_a_connection_that_was_silent_returns_to_its_link(cluster):
    do(cluster, "clrg switch -n node1 global-web-rg")
    wait_links(cluster, ["node3"], [1])
    connections = "ss -Htn state established"
    port = re.findall(r":(\d+) +10\.88\.2\.1:7[56]", cluster.lab.sh("node3", connections))[0]
    cluster.lab.exec("node3", "nft", "add table inet t; add chain inet t c { type filter hook input "
                     f"priority 0; }}; add rule inet t c tcp dport {port} drop", check=True)
    try:
        cluster.wait_for(lambda _: f":{port} " not in cluster.lab.sh("node3", connections))
        wait_links(cluster, ["node3"], [1])
    finally:
        cluster.lab.sh("node3", "nft delete table inet t")


@pytest.mark.parametrize("silent", [False, True])
@pytest.mark.parametrize("link", [0, 1])
def test_a_connection_leaves_a_cut_link_and_returns(cluster, link, silent):
    do(cluster, "clrg switch -n node1 global-web-rg")
    node = ("node2", "node3")[link]
    wait_links(cluster, [node], [link])
    writer = Writer(cluster, node)
    cluster.lab.cut("node1", f"priv{link}", silent=silent)
    try:
        wait_links(cluster, cluster.nodes(), [1 - link] * 2)
        writer.wait_for_more()
    finally:
        cluster.lab.heal()
    wait_links(cluster, cluster.nodes(), [0, 1])
    writer.wait_for_more()
    writer.check()


def test_a_link_that_drops_only_these_connections(cluster):
    """The cluster takes the link for good, so cfsd has to find the other one by itself."""
    do(cluster, "clrg switch -n node1 global-web-rg")
    wait_links(cluster, ["node2"], [0])
    cluster.lab.exec("node1", "nft", "-f", "-", input="""table ip wall { chain in {
        type filter hook input priority 0
        ip daddr 10.88.1.1 tcp dport 7500-7699 drop; }; }""")
    try:
        cluster.lab.sh("node2", "touch /global/web/through", timeout=30)
    finally:
        do(cluster, "nft delete table ip wall")
    assert links(cluster, "node2") == [1]


def test_the_file_systems_take_turns(cluster):
    do(cluster, "cluster mount d2 /global/mail")
    do(cluster, "clrg switch -n node3 global-web-rg global-mail-rg")
    for node in "node1", "node2":
        wait_links(cluster, [node], [0, 1])
