"""3fc49cf cannot run beside later releases.  All nodes are upgraded together, and keep what they stored."""
import contextlib
import json

from clusterlab_lib import LabError

OLD = "3fc49cf"


def test_a_newcomer_says_why_and_harms_nobody(start):
    cluster = start(OLD, 3)
    cluster.web()
    cluster.do("node1", "scswitch -z -g web-rg -h node1")
    before = cluster.incarnations("node1")
    cluster.power_off("node3")
    cluster.boot("node3", "new")
    cluster.wait_for(lambda s: cluster.node_of(s, "node3")["excluded"], "node3", why="the reason")
    said = " ".join(cluster.cmd("node3", "cluster", "status", "--short").stdout.split())
    assert "release 0.1.0 (commit 3fc49cf, level 0), which cannot run together" in said
    assert "cluster shutdown" in said and "interconnect" not in said
    cluster.do("node1", "scswitch -z -g web-rg -h node2")
    assert cluster.incarnations("node1") == {n: before[n] for n in ("node1", "node2")}

    cluster.power_off("node3")          # nothing was converted, so it can go back
    cluster.boot("node3", OLD)
    cluster.wait_members(node="node3")


def test_the_newcomer_joins_when_the_others_follow(start):
    cluster = start(OLD, 3)
    cluster.web()
    cluster.power_off("node3")
    cluster.boot("node3", "new")
    cluster.wait_for(lambda s: cluster.node_of(s, "node3")["excluded"], "node3", why="the reason")
    cluster.cmd("node1", "cluster", "shutdown", "-y", "-g", "0")       # its machine may end before it does
    for node in ("node1", "node2"):
        with contextlib.suppress(LabError):
            cluster.lab.crash(node)
        cluster.lab.wait_end(node)
    cluster.wait_for(lambda s: s["quorum"]["present"] == 1, "node3", why="its next try")
    for node in ("node1", "node2"):
        cluster.boot(node, "new")
    cluster.wait_members(node="node3")
    cluster.wait_online("web-rg")


def test_an_old_node_is_not_waited_for(start):
    cluster = start(OLD, 3)
    cluster.web()
    cluster.cut_all_power()
    cluster.lab.boot("node1")
    for node in ("node2", "node3"):
        cluster.boot(node, "new")
    status = cluster.wait_members(["node2", "node3"], "node2")
    assert cluster.node_of(status, "node1")["commit"] == OLD
    assert cluster.wait_online("web-rg", node="node2") in ("node2", "node3")
    assert "Node node1 is excluded" in cluster.do("node3", "cluster status")
    assert not cluster.status("node1").get("ready")


def test_the_last_of_two_nodes_forms_the_cluster_and_addresses_get_their_monitor(start):
    cluster = start(OLD, 2)
    cluster.lab.sh("node1", "truncate -s 1M /shared/quorum")
    cluster.do("node1", "clquorum add -t shared_disk -p path=/shared/quorum d1")
    cluster.web()
    cluster.power_off("node2")
    cluster.wait_online("web-rg", on="node1")
    cluster.power_off("node1")

    cluster.boot("node1", "new")
    cluster.wait_online("web-rg", on="node1")
    cluster.boot("node2", "new")
    cluster.wait_members()
    assert json.loads(cluster.do("node2", "scversions --json"))["level"] == 2
    cluster.do("node2", "scversions -c")
    cluster.wait_for(lambda _: "as release" in cluster.do("node2", "cluster history"), why="the new types")
    assert cluster.do("node2", "scha_resource_get -O MONITOR_START_TIMEOUT -R app1") == "300\n"
    cluster.lab.cut("node1", "pub0")
    cluster.wait_online("web-rg", on="node2")
