"""Faults that once ended healthy nodes: a second failure during the first, a path that drops large packets, rings that break repeatedly."""
import time

import pytest

from conftest import BUILD, do

from clusterlab_lib import Lab
from cluster_lab import Cluster

pytestmark = [pytest.mark.long, pytest.mark.timers]

GROUP = "web-rg"
SMALL_FRAMES = 'add table inet mtu; add chain inet mtu in { type filter hook input priority 0; }; ' \
               'add rule inet mtu in iifname "priv*" meta length gt 1000 drop'
# Drops the packets of the ring, but not the beats of the lease.
NO_RING = 'add table inet ring; add chain inet ring in { type filter hook input priority 0; }; ' \
          'add rule inet ring in iifname "priv*" udp dport 5405-5406 drop'


@pytest.fixture(scope="module")
def cluster(lab_name):
    cluster = Cluster(Lab(lab_name), str(BUILD / "stage"))
    try:
        cluster.up(nodes=5)
        cluster.web(GROUP, "app1")
        yield cluster
    finally:
        cluster.lab.down()


def alive(cluster):
    return {n for n in cluster.nodes() if cluster.lab.status(n).state == "up"}


def all_five(cluster):
    cluster.mend(40)
    assert len(alive(cluster)) == 5


@pytest.mark.parametrize("pause", [0.1, *[pytest.param(p, marks=pytest.mark.long) for p in (0.25, 0.4)]])
def test_two_nodes_die_one_after_the_other(cluster, pause):
    """The ring must form again while it already forms.  The other three nodes continue and take over the groups."""
    cluster.cmd("node1", "scswitch", "-z", "-g", GROUP, "-h", "node5", check=True)
    cluster.lab.crash("node5")
    time.sleep(pause)                   # the second node must crash while the cluster handles the first crash
    cluster.lab.crash("node4")
    cluster.wait_members(["node1", "node2", "node3"])
    cluster.wait_online(GROUP, node="node1")
    assert alive(cluster) == {"node1", "node2", "node3"}
    all_five(cluster)


def test_the_interconnect_drops_large_frames(cluster):
    """A later change of several KB must not block the messages of the ring, and must not end a node."""
    for node in cluster.nodes():
        cluster.cmd(node, "nft", SMALL_FRAMES, check=True)
    text = "x" * 6000
    do(cluster, f"clrg set -p RG_description={text} {GROUP}")
    assert text in do(cluster, f"clrg show -p RG_description {GROUP}", node="node4")
    says = "Link 1 of the interconnect (10.88.1.1) loses packets of 1500 bytes from node2"
    deadline = time.monotonic() + 30
    while says not in cluster.log("node1", "clusterd") and time.monotonic() < deadline:
        time.sleep(0.5)
    assert says in cluster.log("node1", "clusterd")
    for node in cluster.nodes():
        cluster.cmd(node, "nft", "delete table inet mtu", check=True)
    assert len(alive(cluster)) == 5


def test_the_same_members_in_another_ring(cluster):
    """The members may have delivered different last messages of the old ring.  So each ring needs a new view and an epoch that compares them."""
    def views():
        return [e["nodes"] for e in cluster.journal("node3") if e["e"] == "view"]

    def same_again():
        return any(a == b == [1, 2, 3, 4, 5] for a, b in zip(views()[before:], views()[before + 1:]))

    before, epoch = len(views()) - 1, cluster.status()["epoch"]
    deadline = time.monotonic() + 60
    while not same_again() and time.monotonic() < deadline:
        cluster.lab.sh("node1", "corosync-cmapctl -s runtime.force_gather str yes")
        time.sleep(0.5)
    assert same_again()
    cluster.wait_for(lambda s: s["epoch"] > epoch, why="the epoch of that ring")
    cluster.wait_members()
    assert len(alive(cluster)) == 5


def test_a_ring_that_breaks_again_and_again(cluster):
    """All machines hear each other, so no node may end, and none may continue without the others."""
    def apart(status):
        return any(not n["reachable"] for n in status["nodes"])

    for _ in range(5):
        for node in ("node1", "node2"):
            cluster.cmd(node, "nft", NO_RING, check=True)
        cluster.wait_for(apart)
        for node in ("node1", "node2"):
            cluster.cmd(node, "nft", "delete table inet ring", check=True)
        cluster.wait_for(lambda s: not apart(s))
    cluster.wait_members()
    assert len(alive(cluster)) == 5
