"""Orderly shutdown of the cluster and of one node.  No node may panic."""

import json
import signal
import time

import pytest

from conftest import BUILD, do

from clusterlab_lib import Lab
from cluster_lab import Cluster

GROUP = "web-rg"


@pytest.fixture(scope="module")
def cluster(lab_name):
    cluster = Cluster(Lab(lab_name), str(BUILD / "stage"))
    try:
        cluster.up(nodes=3, clients=0)
        cluster.web(GROUP, "app1")
        yield cluster
    finally:
        cluster.lab.down()


def last_words(cluster, node):
    """The content of failfast.log.  failfastd creates it at its start, and each panic adds a line."""
    path = cluster.lab.disk_path(node, "/var/cluster/logs/failfast.log")
    return path.read_text() if path.exists() else ""


@pytest.fixture(autouse=True)
def nobody_panics(cluster):
    yield
    assert {n: last_words(cluster, n) for n in cluster.nodes()} == {n: "" for n in cluster.nodes()}


@pytest.mark.parametrize("command", [["cluster", "shutdown", "-y", "-g", "0"], pytest.param(["scshutdown", "-y", "-g", "0"], marks=pytest.mark.long)])
def test_shutdown_of_the_cluster_and_its_return(cluster, command):
    assert cluster.wait_online(GROUP) == "node1"
    began = time.time() * 1000
    done = cluster.cmd("node2", *command)
    # The command also switches off its own machine.  On a busy host the machine may end before the command exits.
    assert done.returncode in (0, 128 + signal.SIGTERM) and not done.stderr, done.stderr + cluster.last_words()
    for node in cluster.nodes():
        assert cluster.lab.wait_end(node, 10).state == "off", cluster.last_words()
        assert "left the cluster in order" in cluster.log(node)
    methods = [r["rs"] + " " + r["method"] for e in cluster.journal("node1") if e["w"] >= began
               for r in e.get("msg", {}).get("runs", [])]
    assert [m for m in methods if "Monitor" not in m] == ["web Stop", "app1 Stop"]
    assert {m for m in methods if "Monitor" in m} == {"web Monitor_stop", "app1 Monitor_stop"}      # in parallel
    for node in cluster.nodes():
        cluster.lab.boot(node)
    cluster.wait_members()
    cluster.wait_online(GROUP)


def test_stop_of_one_node(cluster):
    cluster.wait_online(GROUP)
    for node in ("node1", "node3"):
        cluster.cmd(node, "pkill", "-TERM", "-x", "clusterd", check=True)
        others = [n for n in cluster.nodes() if n != node]
        cluster.wait_members(others, node="node2", timeout=15)
        cluster.wait_online(GROUP, node="node2")
        assert cluster.lab.status(node).state == "up"
        cluster.lab.reboot(node)
        cluster.wait_members(node="node2")


def test_a_new_cluster_needs_no_commit(cluster):
    assert do(cluster, "scversions") == do(cluster, "scversions -c") == "Upgrade commit is NOT needed. All versions match.\n"
    assert [n["highest_level"] for n in json.loads(do(cluster, "scversions --json", node="node2"))["nodes"]] == [6, 6, 6]


def test_check_stop_knows_of_stranded_groups(cluster):
    assert do(cluster, "clnode check-stop") == "node1 may be stopped now.\n"
    assert "would lose its quorum" in do(cluster, "clnode check-stop node1 node2", 9)
    assert "node9" in do(cluster, "clnode check-stop node9", 36)
    do(cluster, f"clrg switch -n node2 {GROUP}")
    do(cluster, f"clrg set -p Nodelist=node2 {GROUP}")
    assert json.loads(do(cluster, "clnode check-stop --json node2", 9)) == {
        "nodes": ["node2"], "may_stop": False, "keeps_quorum": True, "absent": [], "stranded": [GROUP]}
    do(cluster, f"clrg set -p Nodelist=node1,node2,node3 {GROUP}")


@pytest.mark.long
def test_check_stop_knows_of_a_lost_quorum_disk(lab_name):
    pair = Cluster(Lab(lab_name[:28] + "-q"), str(BUILD / "stage"))
    try:
        pair.up(nodes=2, clients=0)
        pair.lab.disk_add("q", "16M", kind="scsi", wwid="naa.6001405aaaaaaaaa")
        do(pair, "cldevice populate")
        do(pair, "clquorum add d1")
        pair.wait_for(lambda _: pair.cmd("node2", "clnode", "check-stop").returncode == 0, why="the keys")
        pair.lab.disk_cable("node1", "q", "pulled")
        pair.wait_for(lambda s: s["quorum"]["devices"][0]["failing"] == ["node1"], "node2", why="the report of node1")
        assert "Repair the connection from node1 to quorum device d1" in do(pair, "clnode check-stop", 9, "node2")
        assert "no quorum" in do(pair, "cluster simulate --crash node2", node="node2")
        assert "node1 cannot use quorum device d1" in do(pair, "cluster status --short", node="node2")
        do(pair, "clnode check-stop node1 node1", node="node2")
        pair.lab.disk_cable("node1", "q", "ok")
        pair.wait_for(lambda _: pair.cmd("node2", "clnode", "check-stop").returncode == 0, why="the repair")
    finally:
        pair.lab.down()


def test_a_stop_that_would_cost_the_quorum_waits(cluster):
    cluster.cmd("node3", "pkill", "-TERM", "-x", "clusterd", check=True)
    cluster.wait_members(["node1", "node2"])
    assert do(cluster, "clnode check-stop node3") == "node3 may be stopped now.\n"
    assert "Wait for node3" in do(cluster, "clnode check-stop", 9, "node2")
    cluster.cmd("node2", "pkill", "-TERM", "-x", "clusterd", check=True)
    cluster.wait_for(lambda _: "node node2 is being stopped" in cluster.log(cluster.president()), why="the wait")
    assert "without this node the others lose the quorum" in cluster.log("node2")
    assert cluster.wait_online(GROUP) == "node2"
    cluster.lab.reboot("node3")
    cluster.wait_members(["node1", "node3"])
    assert cluster.wait_online(GROUP) != "node2"
    cluster.lab.reboot("node2")
    cluster.wait_members()


def test_the_paths_that_other_software_looks_for(cluster):
    assert "cluster.nodes.1.name" in cluster.lab.sh("node2", "test -d /var/run/scrpc && cat /etc/cluster/ccr/infrastructure")


@pytest.mark.long
def test_a_node_stops_although_a_listed_process_has_ended(cluster):
    lab = cluster.lab
    lab.sh("node3", "mkdir /run/stale; cat >/run/stale/pidof; chmod +x /run/stale/pidof",
           input='#!/bin/sh\necho "$1" >>/run/stale/asked; echo $$ $(/bin/pidof "$1") $$\n')
    assert lab.sh("node3", "PATH=/run/stale:$PATH /usr/cluster/lib/sc/node-service stop 2>&1") == ""
    assert "failfastd" in lab.sh("node3", "cat /run/stale/asked")
    assert lab.sh("node3", "pidof corosync failfastd || :") == ""
    lab.sh("node3", "/usr/cluster/lib/sc/node-service start")
    cluster.wait_members()


@pytest.mark.long
def test_a_node_gets_another_name(cluster):
    lab = cluster.lab
    do(cluster, "clrg set -n node3,node1 web-rg")
    assert "the cluster runs here" in do(cluster, "clnode rename -n third node3", 9)
    for node in cluster.nodes():
        lab.sh(node, "touch /etc/cluster/off")
    cluster.cmd("node2", "cluster", "shutdown", "-y", "-g", "0")
    for node in cluster.nodes():
        lab.wait_end(node, 30)
        lab.boot(node)
        do(cluster, "clnode rename -n third node3", node=node)
    for node in cluster.nodes():
        lab.sh(node, "rm /etc/cluster/off; /usr/cluster/lib/sc/node-service start")
    cluster.wait_members(["node1", "node2", "third"])
    assert "third node1" in do(cluster, "clrg show -p Nodelist web-rg")
    do(cluster, "clrg switch -n third web-rg")
    assert cluster.group_state(cluster.status(), GROUP, "third") == "ONLINE"
