"""A disk of node2 and node3 with SCSI-2 reservations, on a real iSCSI target.  A reserved disk refuses
all initiators but the holder, so one on the client machine stands for the kernel of the lost node."""

import subprocess
import time
from pathlib import Path

import pytest

from conftest import BUILD

from clusterlab_lib import Lab
from cluster_lab import Cluster
from test_disks import disk
from test_quorum import iscsi

pytestmark = pytest.mark.long

BOTH = ["node2", "node3"]
INITIATOR = Path(__file__).with_name("iscsi_initiator.py")


@pytest.fixture(scope="module")
def whole(lab_name):
    cluster = Cluster(Lab(lab_name), str(BUILD / "stage"))
    try:
        cluster.up(nodes=3)
        cluster.disk = iscsi(cluster)
        place = [word.split("=")[1] for word in cluster.disk if "=" in word]
        pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "text": True}
        command = ["python3", "-c", INITIATOR.read_text(), *place]
        cluster.initiator = cluster.lab.popen("client1", *command, **pipes)
        with cluster.initiator:
            yield cluster
    finally:
        cluster.lab.down()


@pytest.fixture
def cluster(whole):
    whole.mend()
    if not disk(whole):
        add(whole)
    wait_for_both(whole)
    return whole


def add(cluster):
    scsi2 = ["-p", "default_fencing=scsi2", "-n", "node2,node3"]
    cluster.cmd("node1", "cldevice", "add", *cluster.disk, *scsi2, "d1", check=True)


def ping_new_sessions(cluster, seconds):
    """By a ping the target notices that a rebooted node has lost its session.  0: no pings.  They are off
    in other tests, because with them tgt sometimes answers later than takeover_time."""
    update = "TGT_IPC_SOCKET=/tmp/tgtd tgtadm --lld iscsi --op update --mode target --tid 1"
    cluster.lab.sh("client1", f"{update} -n nop_interval -v {seconds} && {update} -n nop_count -v 1000")


def send(cluster, command):
    print(command, file=cluster.initiator.stdin, flush=True)
    return cluster.initiator.stdout.readline().strip()


def wait_for_users(cluster, node, users):
    """Until the node has found that the disk lets in these nodes."""
    cluster.wait_for(lambda s: s["disks"][0]["keys"] == users, node=node, why=f"{users} on the disk")


def wait_for_both(cluster):
    for node in ("node1", *BOTH):
        wait_for_users(cluster, node, BOTH)
    assert send(cluster, "write") == "good"


def cut_power(cluster, node):
    cluster.lab.crash(node)
    dead = (node, "DOWN")
    cluster.wait_for(lambda s: dead in [(n["name"], n["state"]) for n in s["nodes"]], why=f"{node} dead")


def set_fencing(cluster, value, check=True):
    return cluster.cmd("node1", "cldevice", "set", "-p", f"default_fencing={value}", "d1", check=check)


def test_power_cut_and_return(cluster):
    assert (disk(cluster)["fencing"], disk(cluster)["status"]) == ("scsi2", "Ok")
    since_ms = time.monotonic() * 1000
    cut_power(cluster, "node3")
    assert send(cluster, "write") == "conflict"
    journal = [e for e in cluster.journal("node2") if e["m"] >= since_ms]
    dead = next(e for e in journal if e.get("msg", {}).get("t") == "dead")
    take = next(e for e in journal if e.get("e") == "quorum" and e["request"]["op"] == "scsi2_take")
    assert take["result"]["result"] == "ok" and journal.index(take) < journal.index(dead)
    assert dead["msg"]["by"] == "d1"
    cluster.lab.boot("node3")
    cluster.wait_members()
    wait_for_both(cluster)


def test_a_reset_ends_the_reservation_until_the_next_check(cluster):
    cut_power(cluster, "node3")
    assert send(cluster, "write") == "conflict"

    def reset_lets_it_in(_):
        assert send(cluster, "reset") == "good"
        return send(cluster, "write") == "good"  # unless a check came between the two

    cluster.wait_for(reset_lets_it_in, why="a write after a reset")
    cluster.wait_for(lambda _: send(cluster, "write") == "conflict", timeout=10, why="the reservation")


def test_the_reservation_ends_with_a_reboot(cluster):
    """The holder has no quorum after its boot.  It reserves the disk again only when it is a member."""
    cluster.cmd("node1", "cldevice", "remove", "d1", check=True)
    ping_new_sessions(cluster, 1)
    add(cluster)
    ping_new_sessions(cluster, 0)
    cut_power(cluster, "node3")
    wait_for_users(cluster, "node2", ["node2"])
    cluster.lab.crash("node2")
    cluster.lab.crash("node1")
    assert send(cluster, "write") == "conflict"
    cluster.lab.boot("node2")
    deadline = time.monotonic() + 30
    while send(cluster, "write") != "good":
        assert time.monotonic() < deadline, "the reservation has outlasted the reboot"
    cluster.lab.boot("node1")
    cluster.wait_members({"node1", "node2"})
    wait_for_users(cluster, "node2", ["node2"])
    assert send(cluster, "write") == "conflict"


def test_a_member_takes_the_disk_from_a_dead_holder(cluster):
    """The holder loses its power, so the target still has its session and its reservation."""
    cut_power(cluster, "node3")
    assert send(cluster, "write") == "conflict"
    cluster.lab.crash("node2")
    cluster.lab.crash("node1")
    assert send(cluster, "write") == "conflict"
    cluster.lab.boot("node1")
    cluster.lab.boot("node3")
    cluster.wait_members({"node1", "node3"})
    wait_for_users(cluster, "node3", ["node3"])
    assert send(cluster, "write") == "conflict"


def test_the_end_of_fencing_releases_the_disk(cluster):
    cut_power(cluster, "node2")
    assert send(cluster, "write") == "conflict"
    set_fencing(cluster, "nofencing-noscrub")
    assert send(cluster, "write") == "good"
    set_fencing(cluster, "scsi2")
    assert send(cluster, "write") == "conflict"
    cluster.cmd("node1", "cldevice", "remove", "d1", check=True)
    assert send(cluster, "write") == "good"


def test_between_the_two_kinds(cluster):
    refusal = set_fencing(cluster, "scsi3", False).stderr
    assert "first: cldevice set -p default_fencing=nofencing d1" in refusal
    for value in ("nofencing", "scsi3", "nofencing-noscrub"):
        set_fencing(cluster, value)
    assert "has SCSI-3 keys" in set_fencing(cluster, "scsi2", False).stderr
    for value in ("nofencing", "scsi2"):
        set_fencing(cluster, value)
    wait_for_both(cluster)
