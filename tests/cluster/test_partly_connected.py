"""Two nodes cannot reach each other, but both reach the others.  One of them stays out until the repair."""
import contextlib
import subprocess
import time

import pytest

from conftest import BUILD, do
from test_quorum import shared_disk

from cluster_lab import Cluster
from clusterlab_lib import Lab, LabError

pytestmark = pytest.mark.timers

STAYS_OUT = "on any link of the interconnect, so it stays out of the cluster"


@pytest.fixture
def start(lab_name):
    cluster = Cluster(Lab(lab_name), str(BUILD / "stage"))

    def make(nodes):
        cluster.up(nodes=nodes)
        return cluster

    yield make
    cluster.lab.down()


def separate(cluster, some, others):
    """Each side loses another link."""
    for nodes, link in ((some, "priv0"), (others, "priv1")):
        for node in nodes:
            cluster.lab.cut(node, link)


def incarnations(status):
    return {n["name"]: n["incarnation"] for n in status["nodes"] if n["member"]}


def entry(status, node):
    return next(n for n in status["nodes"] if n["name"] == node)


def wait_decision(cluster, rivals, losers=1):
    """Waits until so many of the rivals are out, and returns them.  The last node has all its cables.

    On a busy machine a ring may go on before the reports arrive.  So it is open which one loses."""
    def down(status):
        return [n["name"] for n in status["nodes"] if n["state"] == "DOWN"]

    status = cluster.wait_for(lambda s: len(down(s)) >= losers, cluster.nodes()[-1], why="a decision")
    assert len(down(status)) == losers and set(down(status)) <= set(rivals), cluster.last_words()
    return down(status)


def power_off(cluster, node):
    with contextlib.suppress(LabError):     # it may have panicked
        cluster.lab.crash(node)
    cluster.lab.wait_end(node)


def reboot(cluster, node):
    power_off(cluster, node)
    cluster.lab.boot(node)


def is_muted(cluster, node):
    return "blackhole" in cluster.lab.sh(node, "ip rule; ip -6 rule")


def check_fault_and_repair(cluster, rivals, make_fault):
    witness = cluster.nodes()[-1]
    staying = incarnations(cluster.status(witness))
    make_fault()
    loser, = wait_decision(cluster, rivals)
    winner, = set(rivals) - {loser}
    del staying[loser]

    # The fault lasts over a boot of the node outside.  It displaces no member, whatever its id.
    reboot(cluster, loser)
    for node in (loser, winner, witness):
        cluster.wait_for(lambda s: entry(s, loser).get("unreachable") == [winner], node, why="the reason")
    cluster.wait_for(lambda s: is_muted(cluster, loser), loser, why="the routing rule")
    cluster.wait_for(lambda s: s["president"] and incarnations(s) == staying, witness, why="the old members")
    for node in (loser, winner, witness):
        code = 5 if node == loser else 0
        overview = " ".join(do(cluster, "cluster status --short", code, node).split())
        assert f"{loser} cannot reach {winner}" in overview and "Check the cables" in overview
        assert f"{loser} cannot reach {winner}" in do(cluster, "cluster status", code, node)
        assert f"{loser} cannot reach {winner} {STAYS_OUT}" in cluster.log(node)
    do(cluster, f"clrg create -n {winner} proof-rg", node=winner)
    do(cluster, "clrg delete proof-rg", node=winner)

    cluster.lab.heal()
    status = cluster.wait_members(node=witness)
    assert staying.items() <= incarnations(status).items()
    cluster.wait_for(lambda s: "unreachable" not in entry(s, loser), witness, why="the end of the fault")
    assert not any(is_muted(cluster, node) for node in cluster.nodes())


@pytest.mark.parametrize("nodes", [3, pytest.param(5, marks=pytest.mark.long)])
def test_each_of_two_nodes_loses_another_link(start, nodes):
    cluster = start(nodes)
    check_fault_and_repair(cluster, ["node1", "node2"], lambda: separate(cluster, ["node1"], ["node2"]))


@pytest.mark.long
def test_a_loss_in_one_direction(start):
    cluster = start(3)
    check_fault_and_repair(cluster, ["node1", "node2"],
                           lambda: [cluster.lab.drop("node2", "node1", link) for link in ("priv0", "priv1")])


@pytest.mark.long
def test_a_booting_node_displaces_no_member(start):
    """node1 would win by its id.  Its crash and its boot make no other node step out."""
    cluster = start(3)
    cluster.lab.crash("node1")
    staying = incarnations(cluster.wait_members(["node2", "node3"], "node3"))
    wait_decision(cluster, ["node1"])
    separate(cluster, ["node1"], ["node2"])
    cluster.lab.boot("node1")
    cluster.wait_for(lambda s: entry(s, "node1").get("unreachable") == ["node2"], "node1", why="the reason")
    cluster.lab.heal()
    assert staying.items() <= incarnations(cluster.wait_members(node="node3")).items()
    for node in staying:
        assert f"{node} cannot reach" not in cluster.log(node)


@pytest.mark.long
def test_the_larger_set_stays(start):
    """node1 cannot reach node2 and node3.  It goes, although it has the lowest id."""
    cluster = start(5)
    before = incarnations(cluster.status())
    separate(cluster, ["node1"], ["node2", "node3"])
    assert wait_decision(cluster, ["node1"]) == ["node1"]
    del before["node1"]
    assert incarnations(cluster.status("node5")) == before


@pytest.mark.long
def test_a_node_that_hears_nobody_is_left_out(start):
    cluster = start(3)
    before = incarnations(cluster.status())
    for sender in ("node2", "node3"):
        for link in ("priv0", "priv1"):
            cluster.lab.drop(sender, "node1", link)
    wait_decision(cluster, ["node1"])
    del before["node1"]
    assert incarnations(cluster.status("node3")) == before


@pytest.mark.long
def test_the_node_outside_does_not_win_the_quorum_device(start):
    """With the two votes of the device, node2 would be a majority by itself."""
    cluster = start(3)
    do(cluster, " ".join(["clquorum add", *shared_disk(cluster), "d1"]))
    status = cluster.wait_for(lambda s: len(s["quorum"]["devices"][0]["keys"]) == 3, why="all keys")
    staying = incarnations(status)
    separate(cluster, ["node1"], ["node2"])
    loser, = wait_decision(cluster, ["node1", "node2"])
    del staying[loser]
    status = cluster.wait_for(lambda s: s["quorum"]["devices"][0]["held"], "node3", why="the device")
    assert incarnations(status) == staying


@pytest.mark.long
def test_a_group_moves_and_its_node_returns_without_a_reboot(start):
    cluster = start(3)
    cluster.web("web-rg", "app1")
    do(cluster, "clrg switch -n node2 web-rg")
    pids = [cluster.lab.pid(node) for node in cluster.nodes()]
    separate(cluster, ["node1"], ["node2"])
    assert wait_decision(cluster, ["node2"]) == ["node2"]
    assert cluster.wait_online("web-rg", node="node3") != "node2"
    cluster.wait_for(lambda s: "joins again" in cluster.log("node2") and "unreachable" in entry(s, "node2"),
                     "node2", why="the rejoin")
    assert is_muted(cluster, "node2")
    cluster.lab.heal()
    cluster.wait_members(node="node3")
    assert pids == [cluster.lab.pid(node) for node in cluster.nodes()]


@pytest.mark.long
def test_the_node_outside_returns_when_its_rival_dies(start):
    cluster = start(5)
    separate(cluster, ["node1"], ["node2"])
    loser, = wait_decision(cluster, ["node1", "node2"])
    winner, = {"node1", "node2"} - {loser}
    reboot(cluster, loser)
    cluster.wait_for(lambda s: is_muted(cluster, loser), loser, why="the routing rule")
    cluster.lab.crash(winner)
    cluster.wait_members([loser, "node3", "node4", "node5"], "node5")


@pytest.mark.long
@pytest.mark.parametrize("nodes", [3, 5])
def test_again_and_again_under_load(start, nodes):
    """pytest -s shows the time from the fault until the node outside is declared dead."""
    cluster = start(nodes)
    witness = cluster.nodes()[-1]
    with subprocess.Popen(["stress-ng", "--cpu", "0", "--timeout", "300", "--quiet"]) as load:
        try:
            for _ in range(7):
                staying = incarnations(cluster.status(witness))
                separate(cluster, ["node1"], ["node2"])
                began = time.monotonic()
                loser, = wait_decision(cluster, ["node1", "node2"])
                print(f"{nodes} nodes: {loser} is out after {time.monotonic() - began:.2f} s")
                del staying[loser]
                power_off(cluster, loser)
                cluster.mend(60)
                assert staying.items() <= incarnations(cluster.status(witness)).items()
        finally:
            load.terminate()


@pytest.mark.long
def test_a_view_has_only_nodes_of_the_ring(start):
    """After rings that break while they form, corosync may still list node2 as a member."""
    cluster = start(3)
    rule = "ip rule add pref 2 to {} iif lo ipproto udp dport 5405-5406 blackhole"
    for trial in range(30):
        cluster.lab.sh("node2", f"{rule.format('10.88.1.1')}; {rule.format('10.88.2.1')}; "
                                f"sleep {0.4 + trial / 25}; {rule.format('10.88.0.0/16')}")
        cluster.wait_for(lambda s: not entry(s, "node2")["reachable"], "node3", 20, "a view without node2")
        cluster.lab.sh("node2", "while ip rule del pref 2; do :; done")
        cluster.mend(60)


@pytest.mark.long
def test_the_status_has_the_watchdog_of_each_node(start):
    """node2 has a plain file as its watchdog.  A simulated machine has none by default."""
    cluster = start(3)
    cluster.lab.sh("node2", "touch /var/dog; echo PARHELION_WATCHDOG=/var/dog >>/etc/default/parhelion")
    cluster.boot_again("node2")
    for node in cluster.nodes():
        cluster.wait_for(lambda s: [n.get("watchdog_s") for n in s["nodes"]] == [0, 5, 0], node,
                         why="the watchdogs")
    said = do(cluster, "cluster check", code=1)
    assert "node1 has no watchdog" in said and "node2 has no" not in said and "node3 has no watchdog" in said
