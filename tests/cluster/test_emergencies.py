"""Machines that are gone for good, and fence agents at a cold start."""

import os
import time

import pytest

from conftest import BUILD

from cluster_lab import NO_PARKING, Cluster
from clusterlab_lib import Lab

GROUP = "web-rg"
# Notes what it is asked to do, and switches nothing.
AGENT = """#!/bin/sh
eval "$(grep -E '^(action|nodename)=')"
[ $action = metadata ] && exec echo '<action name="on" automatic="1"/><action name="status"/>'
echo $action $nodename >>/shared/calls
[ -e /shared/broken.$action ] && { echo the switch does not answer; exit 1; }
[ $action = status ] && grep -q "^off $nodename" /shared/calls && exit 2
exit 0
"""


@pytest.fixture
def cluster(lab_name, request):
    cluster = Cluster(Lab(lab_name), str(BUILD / "stage"))
    try:
        cluster.up(nodes=3, clients=0, heartbeat_ms=getattr(request, "param", NO_PARKING))
        cluster.web(GROUP, "app1")
        yield cluster
    finally:
        cluster.lab.down()


def run(cluster, line, node="node1"):
    return cluster.cmd(node, *line.split(), check=True).stdout


def refusal(cluster, line, node="node1"):
    done = cluster.cmd(node, *line.split())
    assert done.returncode != 0, done
    return done.stderr


def wait_for_problem(cluster, text, node="node1"):
    deadline = time.monotonic() + 60
    while text not in (said := " ".join(cluster.cmd(node, "cluster", "status", "--short").stdout.split())):
        assert time.monotonic() < deadline, said
        time.sleep(0.05)
    return said


def with_agents(cluster):
    for node in cluster.nodes():
        cluster.lab.exec(node, "sh", "-c", "mkdir -p /opt/cluster/lib/fence; cd /opt/cluster/lib/fence; "
                         "cat >fence_note; chmod +x fence_note", input=AGENT)
    run(cluster, "clnode set -p fence.2.agent=fence_note +")


def calls(cluster):
    return cluster.lab.sh("node1", "cat /shared/calls").splitlines()


def cold_start(cluster, nodes):
    for node in cluster.nodes():
        if cluster.lab.status(node).state == "frozen":
            cluster.lab.crash(node)
    for node in nodes:
        cluster.lab.boot(node)
    cluster.wait_members(nodes, node=nodes[0])


@pytest.mark.long
def test_required_means_required(cluster):
    def warning(line):
        return cluster.cmd("node1", *line.split(), check=True).stderr

    def problems():
        return cluster.cmd("node1", "cluster", "status", "--short").stdout

    assert "needs a way to fence node node1" in warning("cluster set -p fencing_policy=required")
    assert "There is no way to fence node1" in problems()
    with_agents(cluster)
    assert "fence node node2" in warning("clnode set -p fence.2.agent= node2")
    with_agents(cluster)
    assert "no way to fence" not in problems()
    for wrong in ("fence.2.action=monitor", "fence.x.agent=fence_note", "fence.2.timeout=soon",
                  "fence.1.2.agent=fence_note", "fence.2.agent=/bin/true"):
        assert "fence." in refusal(cluster, f"clnode set -p {wrong} node2")
    cluster.wait_for(lambda s: all(any(d["answered_ms"] for d in n["fence_devices"]) for n in s["nodes"]),
                     why="the answers of all devices")
    assert "last answer of fence.2: 2" in run(cluster, "clnode status -v node1")

    run(cluster, f"clrg switch -n node3 {GROUP}")
    run(cluster, "touch /shared/broken.off")
    assert "node3 is up" in refusal(cluster, "clnode confirm-off node3")
    cluster.lab.crash("node3")
    cluster.wait_for(lambda s: calls(cluster).count("off node3") >= 2, why="a second try")
    assert cluster.status()["nodes"][2]["state"] == "LOST"
    assert "No action" not in wait_for_problem(cluster, "clnode confirm-off node3")
    run(cluster, "clnode confirm-off node3", node="node2")
    cluster.wait_online(GROUP, on="node1")
    wait_for_problem(cluster, "It was fenced by an administrator.")

    run(cluster, "touch /shared/broken.on")
    cluster.lab.boot("node3")
    wait_for_problem(cluster, "unfenced this node: fence_note (fence.2): the switch does not answer", "node3")
    run(cluster, "rm /shared/broken.on")
    cluster.wait_members()

    run(cluster, "touch /shared/broken.status")
    cluster.cmd("node1", "clnode", "set", "-p", "fence.2.timeout=30", "node2", check=True)
    wait_for_problem(cluster, "Fence device fence_note (fence.2) of node2 does not work")


@pytest.mark.long
def test_cold_start(cluster):
    with_agents(cluster)
    run(cluster, "cluster set -p fencing_policy=required -p fencing_startup_delay=0")
    cluster.cmd("node1", "cluster", "shutdown", "-y", "-g", "0")
    while any(cluster.lab.status(node).state == "up" for node in cluster.nodes()):
        time.sleep(0.05)
    cold_start(cluster, ["node1", "node2"])
    cluster.wait_online(GROUP)
    assert "off node3" not in calls(cluster)

    cluster.lab.boot("node3")
    cluster.wait_members()
    run(cluster, "cluster set -p fencing_startup_delay=600")
    for node in cluster.nodes():        # so that no node notices the end of another one
        cluster.lab.freeze(node)
    cold_start(cluster, ["node1", "node2"])
    said = wait_for_problem(cluster, "node3 has not joined since the cluster started")
    assert "clnode confirm-off node3" in said
    assert "off node3" not in calls(cluster)
    run(cluster, "cluster set -p fencing_startup_delay=0")
    cluster.wait_online(GROUP)
    assert "off node3" in calls(cluster)


def lose_the_majority(cluster):
    for node in cluster.nodes():
        cluster.lab.freeze(node)
    for node in cluster.nodes():
        cluster.lab.crash(node)
    cluster.lab.boot("node1")
    wait_for_problem(cluster, "If they are gone for good: cluster force-quorum.")


@pytest.mark.parametrize("cluster", [4000], indirect=True)
@pytest.mark.long
def test_a_survivor_that_has_not_rebooted(cluster):
    cluster.lab.partition("1|2|3")
    for node in "node2", "node3":
        cluster.lab.crash(node)
    cluster.wait_for(lambda s: s["parked"], why="that it is parked")
    assert "is parked" in refusal(cluster, "cluster force-quorum -y")
    wait_for_problem(cluster, "If they are gone for good: cluster force-quorum.")
    run(cluster, "cluster force-quorum -y")
    cluster.wait_online(GROUP, on="node1")


@pytest.mark.long
def test_the_replacement_of_a_removed_node_is_in_the_groups_of_all_nodes(cluster):
    run(cluster, "clrg create all-rg")
    run(cluster, "clrg create -n node1,node2,node3 named-rg")
    cluster.lab.crash("node3")
    wait_for_problem(cluster, "node3 is down")
    run(cluster, "clnode remove -F node3")
    assert "all-rg" in run(cluster, "clnode add -e 10.88.1.4,10.88.2.4 node4")
    for group, nodes in (("all-rg", "node1 node2 node4"), ("named-rg", "node1 node2")):
        assert run(cluster, f"scha_resourcegroup_get -O NODELIST -G {group}").split() == nodes.split()


def test_two_of_three_are_gone_for_good(cluster):
    assert "has its quorum" in refusal(cluster, "cluster force-quorum -y")
    run(cluster, "clrg create -n node3 lonely")
    lose_the_majority(cluster)
    done = cluster.lab.exec("node1", "cluster", "force-quorum", input="no\n", check=False)
    assert done.returncode != 0 and "without node2, node3" in done.stdout and not cluster.status()["ready"]
    run(cluster, "cluster force-quorum -y")
    cluster.wait_online(GROUP, on="node1")
    wait_for_problem(cluster, "clnode remove -F node2")
    assert "lonely has no other node" in refusal(cluster, "clnode clear -F node3")
    assert "node3" in run(cluster, f"clrg show -p Nodelist {GROUP}")
    run(cluster, "clrg delete lonely")
    run(cluster, "clnode remove -F node2")
    run(cluster, "clnode clear -F node3")
    assert run(cluster, "clnode list") == "node1\n"
    assert cluster.wait_online(GROUP) == "node1"
    cluster.lab.boot("node2")
    wait_for_problem(cluster, "The removed node 2 runs the cluster software")
    run(cluster, "/usr/cluster/lib/sc/node-service stop")
    assert "left the cluster in order" in cluster.log("node1")


@pytest.mark.long
def test_a_second_cluster_ends_when_it_meets_the_forced_one(cluster):
    lose_the_majority(cluster)
    run(cluster, "cluster force-quorum -y")
    run(cluster, f"clrg set -p RG_description=forced {GROUP}")
    cluster.lab.partition("1|2,3")
    cluster.lab.boot("node2")
    cluster.lab.boot("node3")
    cluster.wait_members({"node2", "node3"}, node="node2")
    for text in ("one", "two", "three"):
        run(cluster, f"clrg set -p RG_description={text} {GROUP}", node="node2")
    cluster.lab.heal()
    wait_for_problem(cluster, "has run as a separate cluster")
    cluster.wait_for(lambda s: all(cluster.lab.status(n).state == "panicked" for n in ("node2", "node3")),
                     why="the end of the second cluster")
    for count, node in enumerate(("node2", "node3"), 2):
        cluster.lab.boot(node)
        cluster.wait_members(cluster.nodes()[:count])
    assert "forced" in run(cluster, f"clrg show -p RG_description {GROUP}", node="node3")
    run(cluster, "clquorum reset")
    assert "force" not in run(cluster, "cluster status --short")
    cluster.wait_online(GROUP, on="node1")
    cluster.lab.crash("node1")
    assert cluster.wait_online(GROUP, on="node2", node="node2")


@pytest.mark.long
@pytest.mark.skipif(not os.path.exists("/sbin/drbdadm"), reason="needs packaging/long-packages")
@pytest.mark.parametrize("version, section", [("8.4.11", "disk"), ("9.1.5", "net")])
def test_drbd_asks_whether_its_peer_is_dead(cluster, version, section):
    """The real drbdadm calls the handler, as it does for the kernel."""
    cluster.lab.exec("node1", "sh", "-c", "cat >/etc/drbd.d/r0.res", input=f"""resource r0 {{
        {section} {{ fencing resource-and-stonith; }}
        handlers {{ fence-peer "/usr/cluster/lib/sc/drbd_fence"; }}
        device minor 5; disk /dev/null; meta-disk internal;
        on node1 {{ address 10.88.1.1:7789; }} on node2 {{ address 10.88.1.2:7789; }} }}""")
    env = f"env DRBD_DONT_WARN_ON_VERSION_MISMATCH=1 DRBD_DRIVER_VERSION_OVERRIDE={version} "
    if section == "net":
        peer = cluster.lab.sh("node1", env + "drbdadm -d cstate r0")
        env += f"DRBD_PEER_NODE_ID={peer.split()[-1]} "
    call = (env + "drbdadm fence-peer r0").split()
    assert cluster.cmd("node1", *call).returncode == 1
    cluster.lab.crash("node2")
    cluster.wait_for(lambda s: s["nodes"][1]["state"] == "DOWN", why="the death of node2")
    assert cluster.cmd("node1", *call).returncode == 7
