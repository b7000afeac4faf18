"""Listings of membership and quorum from real daemons: the commands must understand the status of clusterd."""

import json

import pytest

from cluster_lab import NO_PARKING


@pytest.fixture(scope="module")
def cluster(make_cluster):
    return make_cluster(nodes=2, heartbeat_ms=NO_PARKING)


@pytest.mark.parametrize("line, lines", [
    ("clnode list", ["node1", "node2"]),
    ("clnode list -v", ["node1               cluster"]),
    ("clnode status", ["=== Cluster Nodes ===", f"{'node1':48}Online", f"{'node2':48}Online"]),
    ("clnode show node1", ["Node Name:                                      node1", "  Node ID:                                        1"]),
    ("clquorum status", ["            2        2         2", "node1            1             1              Online"]),
    ("clquorum show", ["Node Name:                                      node2", "  Quorum Vote Count:                              1"]),
    ("cluster status", ["=== Cluster Quorum ===", "=== Cluster Resource Groups ==="]),
    ("cluster show", ["=== Cluster ===", "  installmode:                                    disabled"]),
    ("scconf -p", ["Cluster install mode:                              disabled", "Cluster nodes:                                     node1 node2"]),
    ("scstat -qv", ["  Quorum votes present:       2", "  Node votes:       node2               1        1       Online"]),
])
def test_listing(cluster, line, lines):
    for node in ("node1", "node2"):
        got = cluster.cmd(node, *line.split())
        assert got.returncode == 0
        # Two nodes without a quorum device: each status command must print a warning.
        assert ("no quorum device" in got.stderr) if " status" in line or "scstat" in line else got.stderr == ""
        for text in lines:
            assert text in got.stdout.splitlines()


def test_json_is_json(cluster):
    for line in ("clnode show", "clquorum show", "cluster show", "cluster status", "cluster list", "scconf -p"):
        assert json.loads(cluster.cmd("node1", *line.split(), "--json", check=True).stdout)


def test_evacuate_by_clnode(cluster):
    got = cluster.cmd("node1", "clnode", "evacuate", "-v", "node2")
    assert (got.returncode, got.stdout) == (0, "clnode:  Done - evacuate node node2.\n")


def test_without_a_quorum_device_the_other_node_ends_and_says_why(cluster):
    """Must be the last test, because no cluster is left."""
    cluster.lab.crash("node1")
    assert cluster.lab.wait_end("node2", 9).state == "panicked"
    ends = [line for name in ("clusterd", "failfastd") for line in cluster.log("node2", name).splitlines() if "borting" in line]
    assert ends and all("no majority of the cluster has confirmed this node" in line for line in ends), ends
