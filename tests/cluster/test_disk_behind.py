"""Epochs and changes go on without a member whose system disk is bad, while a majority can write."""

import subprocess
import time

import pytest

import test_containers
from conftest import BUILD
from cluster_lab import Cluster
from clusterlab_lib import Lab
from polling import poll
from test_quorum import quorum_server

pytestmark = pytest.mark.long

HOLD_UP_S = 5
TABLE = "/etc/cluster/ccr/global/rgm_rg_web-rg"


@pytest.fixture
def start(lab_name):
    cluster = Cluster(Lab(lab_name), str(BUILD / "stage"))

    def up(nodes):
        cluster.up(nodes=nodes, takeover_ms=2000, heartbeat_ms=20000, system_disks=True)
        if nodes == 2:
            cluster.cmd("node1", "clquorum", "add", *quorum_server(cluster), "qs", check=True)
            for node in cluster.nodes():
                cluster.lab.sh(node, "sync --file-system /etc/scqsd/secret")
        cluster.web()
        cluster.wait_online("web-rg", "node1")
        return cluster

    yield up
    cluster.lab.down()


def change(text):
    return ["clrg", "set", "-p", f"RG_description={text}", "web-rg"]


def describe(cluster, text, node="node1"):
    began = time.monotonic()
    cluster.cmd(node, *change(text), check=True)
    assert time.monotonic() - began < HOLD_UP_S


def flagged(status, flag):
    return [node["name"] for node in status["nodes"] if node.get(flag)]


def incarnations(cluster):
    return [cluster.lab.sh(node, "cat /run/cluster/incarnation") for node in cluster.nodes()]


def cut_power_and_boot(cluster, nodes):
    for node in cluster.nodes():
        cluster.lab.crash(node)
    for node in nodes:
        cluster.lab.boot(node)


def description(cluster, node):
    return cluster.cmd(node, "scha_resourcegroup_get", "-O", "RG_DESCRIPTION", "-G", "web-rg").stdout.strip()


@pytest.mark.parametrize("fault", ["hang", "freeze", "slow", "full"])
def test_a_bad_disk_holds_up_no_change_and_catches_up(start, fault):
    cluster = start(3)
    before = incarnations(cluster)
    cluster.lab.system_disk("node1", fault)        # the president, which serves
    describe(cluster, "one", "node2")
    describe(cluster, "two", "node2")
    assert flagged(cluster.status("node2"), "disk_behind") == ["node1"]
    said = cluster.cmd("node2", "cluster", "status", "--short").stdout
    assert "goes on without the system disk of node1" in said and "lost contact" not in said
    assert "goes on without the system disk of node1" in cluster.cmd("node2", "cluster", "status").stderr
    cluster.wait_online("web-rg", "node1", node="node2", timeout=1)

    cluster.lab.system_disk("node1", "ok")
    cluster.wait_for(lambda s: not flagged(s, "disk_behind"), timeout=15)
    assert cluster.lab.sh("node1", f"cat {TABLE}") == cluster.lab.sh("node2", f"cat {TABLE}")
    assert incarnations(cluster) == before


@pytest.mark.parametrize("fault", ["fail", "read-only"])
def test_a_change_without_a_dead_disk_survives_a_power_cut(start, fault):
    cluster = start(3)
    cluster.lab.system_disk("node3", fault)
    describe(cluster, "kept")
    done = cluster.cmd("node1", "cluster", "set", "-p", "takeover_time=3000")
    assert done.returncode and "needs the system disk of every member, and that of node3" in done.stderr
    assert cluster.lab.status("node3").state == "up"

    cluster.lab.system_disk("node3", "ok")
    cut_power_and_boot(cluster, ["node2", "node3"])
    cluster.wait_members(["node2", "node3"], node="node3")
    assert description(cluster, "node3") == "kept"


def test_five_nodes_fail_over_beside_a_hung_disk(start):
    cluster = start(5)
    cluster.lab.system_disk("node5", "hang")
    cluster.lab.crash("node1")
    cluster.wait_online("web-rg", "node2", node="node2", timeout=2 + HOLD_UP_S)
    assert flagged(cluster.status("node2"), "disk_behind") == ["node5"]


def test_without_a_majority_of_disks_the_cluster_says_what_it_waits_for(start):
    cluster = start(3)
    cluster.lab.system_disk("node3", "hang")
    cluster.lab.crash("node1")
    cluster.wait_for(lambda s: flagged(s, "disk_awaited") == ["node3"], node="node2", timeout=15)
    with cluster.lab.popen("node2", *change("late"), stderr=subprocess.PIPE, text=True) as command:
        assert "waits for the system disk of node3" in command.stderr.readline()
        said = cluster.cmd("node2", "cluster", "status", "--short").stdout
        assert "The cluster waits for the system disk of node3" in said and "lost contact" not in said
        assert "waits for the system disk of node3" in cluster.cmd("node2", "cluster", "status").stderr
        epoch = cluster.status("node2")["epoch"]
        cluster.lab.system_disk("node3", "ok")
        cluster.wait_for(lambda s: s["epoch"] > epoch, node="node2", timeout=1)
        assert command.wait(30) == 0
    cluster.wait_online("web-rg", "node2", node="node2")


def test_a_container_is_lost_with_its_machine_also_while_the_epoch_waits(start):
    cluster = start(3)
    cluster.cmd("node1", "clrg", "create", "-n", "node1:one", "box-rg", check=True)
    test_containers.boot(cluster, "one")
    cluster.wait_for(lambda s: s["containers"][0]["member"], node="node2")
    cluster.lab.system_disk("node3", "hang")
    cluster.lab.crash("node1")
    status = cluster.wait_for(lambda s: flagged(s, "disk_awaited"), node="node2", timeout=15)
    assert not status["containers"][0]["member"]


def test_one_of_two_nodes_goes_on_with_the_quorum_server(start):
    cluster = start(2)
    cluster.lab.system_disk("node1", "hang")
    describe(cluster, "only on node2", "node2")
    cluster.wait_online("web-rg", "node1", node="node2", timeout=1)

    # node1 lacks the change, so it must not form a cluster alone.
    cut_power_and_boot(cluster, ["node1"])
    assert poll(lambda: "key of this node is not on it" in str(cluster.ask_status("node1")), 30)
    cluster.lab.boot("node2")
    cluster.wait_members()
    assert description(cluster, "node1") == "only on node2"


def test_the_key_of_a_node_comes_back_with_its_disk(start):
    cluster = start(2)
    cluster.lab.system_disk("node1", "hang")
    describe(cluster, "changed", "node2")
    cluster.lab.system_disk("node1", "ok")
    cluster.wait_for(lambda s: not flagged(s, "disk_behind") and not flagged(s, "needed_for_quorum"))
    cluster.lab.crash("node2")
    cluster.wait_members(["node1"])
    assert description(cluster, "node1") == "changed"
