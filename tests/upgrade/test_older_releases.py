"""A cluster that has not committed the last release is upgraded while it is stopped."""
import json

import pytest
from harness.places import SOURCE
from published import LAST, NEXT_LEVEL, RELEASES

FIRST = RELEASES[-1].commit
UNCOMMITTED = pytest.param(LAST.commit, LAST.level - 1, id="uncommitted")
each_old_cluster = pytest.mark.parametrize("old, level", [
    UNCOMMITTED, *(pytest.param(release.commit, "", id=release.commit) for release in RELEASES[1:])])


def stored_files(cluster, node):
    """What decides whether the old release can run again."""
    tops = [cluster.lab.disk_path(node, top) for top in ("/etc/cluster/ccr", "/var/cluster/ccr")]
    files = [file for top in tops for file in top.rglob("*") if file.is_file()]
    files.append(cluster.lab.disk_path(node, "/var/cluster/cmm/epoch"))
    found = {file: file.read_bytes() for file in files}
    # A node keeps a spare copy of this table, which the first releases neither write nor read.
    found.setdefault(tops[0] / "infrastructure", found[tops[0] / "global/infrastructure"])
    return found


def history(cluster, node):
    return json.loads(cluster.do(node, "cluster history --json"))


@each_old_cluster
def test_a_lone_node_writes_nothing_and_can_go_back(start, old, level):
    cluster = start(old, 3, level)
    cluster.web()
    cluster.cut_all_power()
    before = stored_files(cluster, "node3")
    cluster.boot("node3", "new")
    assert not cluster.wait_for(lambda s: s["quorum"]["present"] == 1, "node3", why="its own vote")["ready"]
    assert cluster.cmd("node3", "scversions", "-c").returncode
    cluster.power_off("node3")
    assert stored_files(cluster, "node3") == before

    for node in cluster.nodes():
        cluster.boot(node, old)
    cluster.wait_members(node="node3")
    cluster.wait_online("web-rg")
    cluster.do("node3", "scswitch -z -g web-rg -h node3")


@each_old_cluster
def test_a_quorum_migrates_and_serves_and_the_third_node_joins_later(start, old, level):
    cluster = start(old, 3, level)
    cluster.web()
    cluster.cut_all_power()
    for node in "node2", "node3":
        cluster.boot(node, "new")
    node = cluster.wait_online("web-rg", node="node2")
    assert cluster.level("node2") == NEXT_LEVEL
    assert cluster.lab.sh("client1", "curl -4sf http://app1/") == f"{node}\n"
    cluster.do("node2", "clrg set -p RG_description=migrated web-rg")
    before = history(cluster, "node2")

    cluster.boot("node1", "new")
    cluster.wait_members()
    cluster.do("node1", "clrg switch -n node1 web-rg")
    assert cluster.level() == NEXT_LEVEL and history(cluster, "node1") == history(cluster, "node2") == before
    assert "migrated" in cluster.do("node1", "clrg show -p RG_description web-rg")
    assert "NOT needed" in cluster.do("node1", "scversions")


@each_old_cluster
def test_a_newcomer_says_why_it_is_excluded_and_harms_nobody(start, old, level):
    cluster = start(old, 3, level)
    cluster.web()
    cluster.do("node1", "scswitch -z -g web-rg -h node1")
    members = cluster.incarnations("node1")
    cluster.power_off("node3")
    before = stored_files(cluster, "node3")
    cluster.boot("node3", "new")
    cluster.wait_for(lambda s: cluster.node_of(s, "node3")["excluded"], "node3", why="the reason")
    said = " ".join(cluster.cmd("node3", "cluster", "status", "--short").stdout.split())
    assert "scversions -c" in said and "cluster shutdown" in said and "interconnect" not in said, said
    cluster.do("node1", "scswitch -z -g web-rg -h node2")
    assert cluster.incarnations("node1") == {n: members[n] for n in ("node1", "node2")}

    cluster.power_off("node3")
    assert stored_files(cluster, "node3") == before
    cluster.boot("node3", old)
    cluster.wait_members(node="node3")


def test_the_package_waits_for_the_commit(start):
    def preinst():
        return cluster.lab.exec("node1", "sh", "-s", "upgrade", check=False,
                                input=(SOURCE / "debian/parhelion.preinst").read_text())

    cluster = start(LAST.commit, 3, LAST.level - 1)
    assert preinst().returncode == 1
    cluster.do("node1", "scadmin stopnode")
    assert preinst().returncode == 0
    cluster.lab.sh("node1", "/usr/cluster/lib/sc/node-service start >/dev/null 2>&1")
    cluster.wait_members()
    assert preinst().returncode == 1
    cluster.do("node1", "scversions -c")
    assert preinst().returncode == 0


@pytest.mark.parametrize("old, level", [UNCOMMITTED, pytest.param(FIRST, "", id=FIRST)])
def test_the_newcomer_joins_when_the_others_follow(start, old, level):
    cluster = start(old, 3, level)
    cluster.web()
    cluster.power_off("node3")
    cluster.boot("node3", "new")
    cluster.wait_for(lambda s: cluster.node_of(s, "node3")["excluded"], "node3", why="the reason")
    cluster.shut_down(["node1", "node2"])
    cluster.wait_for(lambda s: s["quorum"]["present"] == 1, "node3", why="its next try")
    for node in ("node1", "node2"):
        cluster.boot(node, "new")
    cluster.wait_members(node="node3")
    cluster.wait_online("web-rg")
    assert cluster.level("node3") == NEXT_LEVEL


def test_a_newcomer_says_how_the_old_nodes_can_go_on(start):
    cluster = start(RELEASES[1].commit, 3)
    cluster.web()
    cluster.cut_all_power()
    cluster.boot("node3", "new")
    cluster.lab.boot("node1")
    cluster.wait_for(lambda s: "or stop this node" in s.get("waiting_for", ""), "node3", why="the cure")
    cluster.lab.boot("node2")
    cluster.power_off("node3")
    cluster.wait_members(["node1", "node2"])
    cluster.wait_online("web-rg")


@pytest.mark.parametrize("old", [RELEASES[1].commit, FIRST])
def test_an_old_node_is_not_waited_for(start, old):
    cluster = start(old, 3)
    cluster.web()
    cluster.cut_all_power()
    cluster.lab.boot("node1")
    for node in ("node2", "node3"):
        cluster.boot(node, "new")
    status = cluster.wait_members(["node2", "node3"], "node2")
    assert "install the release of node" in cluster.node_of(status, "node1")["excluded"]
    assert cluster.wait_online("web-rg", node="node2") in ("node2", "node3")
    assert "Node node1 is excluded" in cluster.do("node3", "cluster status")
    assert not cluster.status("node1").get("ready")


def test_the_last_of_two_nodes_forms_the_cluster_and_addresses_get_their_monitor(start):
    cluster = start(FIRST, 2)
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
    assert cluster.level("node2") == NEXT_LEVEL
    assert cluster.do("node2", "scha_resource_get -O MONITOR_START_TIMEOUT -R app1") == "300\n"
    cluster.lab.cut("node1", "pub0")
    cluster.wait_online("web-rg", on="node2")
