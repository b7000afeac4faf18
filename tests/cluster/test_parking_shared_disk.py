"""Two nodes that park, with a quorum device and a cluster file system."""
import subprocess

import pytest

from conftest import do
from test_parking import away, count, rejoins, until, wait_dead
from writer import Writer

pytestmark = [pytest.mark.long, pytest.mark.timers]

NODES = ["node1", "node2"]
GROUP = "global-web-rg"


@pytest.fixture(scope="module")
def made(make_cluster):
    cluster = make_cluster(nodes=2)
    cluster.lab.disk_add("quorum", "1M")
    do(cluster, "clquorum add -t shared_disk -p path=/shared/quorum q1")
    cluster.lab.disk_add("data", "64M", kind="scsi", wwid="naa.6001405aaaaaaaaa")
    do(cluster, "cldevice populate")
    device = cluster.lab.disk_device("node1", "data")
    cluster.lab.exec("node1", "mkfs.ext4", "-q", "-b", "4096", device)
    do(cluster, f"cluster mount {device} /global/web")
    return cluster


@pytest.fixture
def cluster(made):
    """node1 serves the file system, and both nodes have mounted it."""
    made.mend()
    do(made, f"clrg switch -n node1 {GROUP}")
    until(lambda: all(" /global/web " in do(made, "cat /proc/mounts", node=n) for n in NODES), "the mounts")
    yield made
    print(made.last_words(20))          # pytest shows it if the test has failed


def lives(cluster):
    return [(cluster.lab.pid(node), cluster.lab.status(node).state, rejoins(cluster, node))
            for node in NODES]


def test_both_nodes_park_and_go_on(cluster):
    """The cluster did not start these programs, so it does not freeze them.  Their requests wait."""
    before, parked = lives(cluster), count(cluster, "node1", "it is parked", "clusterd")
    writer = Writer(cluster, "node2")
    do(cluster, "mv /shared/quorum /shared/away")
    with away(cluster, "cut", NODES):
        until(lambda: count(cluster, "node1", "it is parked", "clusterd") > parked, "the end of the lease")
        program = cluster.lab.popen("node1", "mkdir", "/global/web/later")
        with pytest.raises(subprocess.TimeoutExpired):
            program.wait(1)
    assert program.wait(30) == 0
    do(cluster, "mv /shared/away /shared/quorum")
    writer.wait_for_more()
    writer.check()
    assert lives(cluster) == before


def test_the_timers_name_the_second_deadline(cluster):
    assert "heartbeat_timeout: 10000 ms" in do(cluster, "cluster timers")


def test_a_client_that_stood_still_joins_again(cluster):
    """What its kernel has cached is gone after that."""
    boot, done = cluster.lab.pid("node2"), len(rejoins(cluster, "node2"))
    cluster.lab.sh("node2", "echo old >/global/web/note; sync /global/web/note; cat /global/web/note")
    with away(cluster, "pause", ["node2"]):
        cluster.lab.sh("node1", "echo new >/global/web/note")
    until(lambda: len(rejoins(cluster, "node2")) > done, "the clean-up of node2")
    until(lambda: cluster.cmd("node2", "cat", "/global/web/note").stdout == "new\n", "the new text")
    assert cluster.lab.pid("node2") == boot


def test_the_server_gives_up_its_disk_without_a_reboot(cluster):
    boot, done = cluster.lab.pid("node1"), len(rejoins(cluster, "node1"))
    writer = Writer(cluster, "node2")
    with away(cluster, "pause", ["node1"]):
        wait_dead(cluster, "node1", "node2")
    until(lambda: len(rejoins(cluster, "node1")) > done, "the clean-up of node1")
    writer.wait_for_more()
    writer.check()
    assert cluster.lab.pid("node1") == boot


@pytest.mark.parametrize("unplugged", ["node1", pytest.param("node2", marks=pytest.mark.long)])
def test_a_node_without_cables_loses_the_race(cluster, unplugged):
    """node1 runs all services and has the lower id, so it would have the head start."""
    healthy, = set(NODES) - {unplugged}
    before = cluster.lab.pid(healthy), rejoins(cluster, healthy)
    cluster.lab.cut(unplugged, "all")
    cluster.wait_members([healthy], healthy, 10)
    cluster.wait_online(GROUP, healthy, healthy)
    assert (cluster.lab.pid(healthy), rejoins(cluster, healthy)) == before


def test_it_still_goes_on_if_the_other_node_is_dead(cluster):
    before = cluster.lab.pid("node1"), rejoins(cluster, "node1")
    cluster.lab.cut("node1", "pub0")
    cluster.lab.cut("node1", "pub1")
    cluster.wait_for(lambda status: any(a["node"] == "node1" and a["status"] == "Offline"
                                        for a in status["ipmp"]))
    cluster.lab.crash("node2")
    wait_dead(cluster, "node2")
    assert (cluster.lab.pid("node1"), rejoins(cluster, "node1")) == before
