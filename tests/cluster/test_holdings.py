"""One disk, one node; one address, one node: also with agents that the cluster has never seen."""
import json
import time

import pytest

import stranger
from conftest import do
from test_parking import NODES, away, rejoins, until, wait_dead, wait_rejoined

HEARTBEAT_MS = 8000
ADDRESS = "10.88.0.205"
D1, WWID = "/dev/did/dsk/d1", "naa.6001405000000001"


@pytest.fixture(scope="module")
def made(make_cluster):
    cluster = make_cluster(nodes=3, heartbeat_ms=HEARTBEAT_MS, takeover_ms=1000)
    cluster.lab.disk_add("data", "32M", kind="scsi", wwid=WWID)
    for line in ("cldevice populate", f"mkfs.ext4 -q -L data {D1}", "clrt register SUNW.HAStoragePlus"):
        do(cluster, line)
    do(cluster, "cluster set -p max_patience=0")        # these tests are about nodes that were given up
    stranger.install(cluster)
    return cluster


@pytest.fixture
def cluster(made):
    """The group g prefers node3, and has no resource."""
    made.mend()
    set_fstab(made, D1)
    do(made, "clrg create -n node3,node2,node1 g")
    yield made
    print(made.last_words(20))          # pytest shows it if the test has failed
    made.mend()
    do(made, "clrg delete -F +")


def set_fstab(cluster, device):
    for node in NODES:
        cluster.lab.sh(node, f"echo {device} /data ext4 noauto 0 0 >/etc/fstab")


def add_storage(cluster, group="g", name="data", more=""):
    do(cluster, f"clrs create -g {group} -t SUNW.HAStoragePlus -p FilesystemMountPoints=/data {more} {name}")


def mounters(cluster):
    """From outside, because a node may stand still."""
    pids = {node: cluster.lab.status(node).pid for node in NODES}
    return [node for node, pid in pids.items() if pid and " /data " in read(f"/proc/{pid}/mountinfo")]


def read(path):
    try:
        with open(path) as file:
            return file.read()
    except OSError:                     # the node has just ended
        return ""


def assert_stays_on(cluster, node, seconds):
    end = time.monotonic() + seconds
    while time.monotonic() < end:
        assert mounters(cluster) == [node]
        time.sleep(0.02)


def kind(cluster, group="g"):
    return cluster.status()["group_data"].get(group, {}).get("kind")


def network(cluster, node):
    return cluster.lab.sh(node, "ip -o address | cut -d' ' -f2-7; ip route show table all; ip rule;"
                          "ls /sys/class/net")


def cut_until_rejoined(cluster, node, meanwhile=lambda: None):
    boot, done = cluster.lab.pid(node), len(rejoins(cluster, node))
    with away(cluster, "cut", [node]):
        wait_dead(cluster, node)
        meanwhile()
    wait_rejoined(cluster, node, done)
    assert cluster.lab.pid(node) == boot


def assert_reboots(cluster, node, reason):
    with away(cluster, "cut", [node]):
        wait_dead(cluster, node)
    assert cluster.lab.wait_end(node).state == "panicked"
    assert reason in cluster.log(node, "failfastd").splitlines()[-1]


def start_beside(cluster, script):
    """Other software runs the script while r starts on node3."""
    stranger.create(cluster, "g", "r", "test $(hostname) = node3 && mkdir /run/begun || exit 0; "
                    "until rm /run/done; do sleep 0.05; done", "")
    cluster.lab.sh("node3", "rm -rf /run/begun")
    with cluster.lab.popen("node1", "clrg", "online", "-eM", "g") as command:
        cluster.lab.sh("node3", f"until test -e /run/begun; do sleep 0.05; done; {script}; touch /run/done")
        assert command.wait() == 0


# ---- disks ----

def test_a_global_device_is_a_disk_and_is_given_up_without_a_reboot(cluster):
    add_storage(cluster, more="-p GlobalDevicePaths=/dev/global/dsk/d1")
    do(cluster, "clrg online -eM g")
    assert kind(cluster) == "unfenced_disk" and "no shared data" not in do(cluster, "clrg explain g")
    cluster.lab.sh("node3", "echo only in the cache >/data/note")
    cut_until_rejoined(cluster, "node3", lambda: assert_stays_on(cluster, "node3", 1))
    owner = cluster.wait_online("g")
    assert mounters(cluster) == [owner]
    assert do(cluster, "cat /data/note", node=owner) == "only in the cache\n"


@pytest.mark.long
def test_a_node_that_stays_cut_off_unmounts_before_its_deadline(cluster):
    add_storage(cluster)
    do(cluster, "clrg online -eM g")
    boot = cluster.lab.pid("node3")
    with away(cluster, "cut", ["node3"]):
        while (found := mounters(cluster)) != ["node2"]:
            assert found in ([], ["node3"])
            time.sleep(0.02)
        assert len(rejoins(cluster, "node3")) > 0
    cluster.wait_members()
    assert cluster.lab.pid("node3") == boot


@pytest.mark.long
def test_an_unmount_that_hangs_ends_in_a_panic_before_the_deadline(cluster):
    add_storage(cluster)
    do(cluster, "clrg online -eM g")
    cluster.lab.sh("node3", "echo dirty >/data/note")
    cluster.lab.disk_cable("node3", "data", "hung")
    with away(cluster, "cut", ["node3"]):
        until(lambda: "node2" in mounters(cluster), "the takeover")
        assert cluster.lab.status("node3").state == "panicked"
    assert "has not given up its data" in cluster.log("node3", "failfastd")


@pytest.mark.long
def test_no_unmount_if_the_others_do_not_wait(cluster):
    add_storage(cluster)
    do(cluster, "clrg set -p Takeover_after=Lease g")
    do(cluster, "clrg online -eM g")
    with away(cluster, "pause", ["node3"]):
        wait_dead(cluster, "node3")
    assert cluster.lab.wait_end("node3").state == "panicked"


@pytest.mark.long
def test_a_switch_does_not_wait_for_an_idle_node(cluster):
    add_storage(cluster)
    do(cluster, "clrg online -eM g")
    cluster.lab.crash("node2")
    wait_dead(cluster, "node2")
    do(cluster, "clrg switch -n node1 g")
    assert mounters(cluster) == ["node1"]
    assert "Node 2 holds no data any more" not in cluster.log("node1").rpartition("Node 2 is dead")[2]


@pytest.mark.long
@pytest.mark.parametrize("into", ["a new group", "a group that is online"])
def test_the_disk_counts_and_not_the_name_of_its_group(cluster, into):
    add_storage(cluster)
    do(cluster, "clrg online -eM g")
    do(cluster, "clrg create -n node1,node2 other")
    if into != "a new group":
        do(cluster, "clrg online -M other")
    with away(cluster, "cut", ["node3"]):
        wait_dead(cluster, "node3")
        do(cluster, "clrg delete -F g")
        with cluster.lab.popen("node1", "sh", "-c", "clrs create -g other -t SUNW.HAStoragePlus -p "
                               "FilesystemMountPoints=/data again && clrg online -eM other") as command:
            assert_stays_on(cluster, "node3", 1)
            while command.poll() is None:
                assert len(mounters(cluster)) <= 1
        assert command.returncode == 0 and mounters(cluster) == ["node1"]


@pytest.mark.long
def test_a_snapshot_is_not_mounted(cluster):
    set_fstab(cluster, "LABEL=data")
    add_storage(cluster)
    do(cluster, "clrg online -eM g")
    do(cluster, "clrg offline g")
    cluster.lab.disk_add("copy", "32M", kind="scsi", wwid="naa.6001405000000002", nodes="2")
    try:
        copy = cluster.lab.disk_device("node2", "copy")
        do(cluster, f"dd if={D1} of={copy} bs=1M conv=fsync", node="node2")
        cluster.cmd("node1", "clrg", "online", "-n", "node2", "g")
        assert "node2" not in mounters(cluster)
        assert "two disks of this node have LABEL=data" in cluster.log("node2")
        cluster.lab.disk_cable("node2", "data", "pulled")       # now only the copy answers there
        do(cluster, "clrg offline g")
        cluster.cmd("node1", "clrg", "online", "-n", "node2", "g")
        assert "node2" not in mounters(cluster)
        assert f"was last mounted from another disk, d1 ({WWID})" in cluster.log("node2")
    finally:
        cluster.lab.disk_cable("node2", "data", "ok")
        cluster.lab.disk_remove("copy")
    do(cluster, "clrg switch -n node2 g")
    assert mounters(cluster) == ["node2"]


# ---- agents that do not say what they hold ----

def test_what_an_agent_has_done_is_undone(cluster):
    cluster.lab.sh("node3", "ip address replace fd88::3/64 dev eth0 nodad")
    before = network(cluster, "node3")
    stranger.create(cluster, "g", "r", f"""mkdir -p /data; mount {D1} /data
        ip address add {ADDRESS}/24 dev eth0; ip address add fd88::205/64 dev eth0 nodad
        ip route add 10.88.9.0/24 via 10.88.0.101; ip rule add from {ADDRESS} table 7 priority 77
        """, f"""umount /data
        ip address delete {ADDRESS}/24 dev eth0; ip address delete fd88::205/64 dev eth0
        ip route delete 10.88.9.0/24; ip rule delete priority 77""")
    assert kind(cluster) == "unseen"
    do(cluster, "clrg online -eM g")
    until(lambda: kind(cluster) == "unfenced_disk", "what the start has taken")
    assert "no resource declares it" not in cluster.cmd("node3", "cluster", "status", "--short").stdout
    do(cluster, "clrg switch -n node2 g")
    do(cluster, "clrg switch -n node3 g")
    do(cluster, "clrg set -n node3,node1 g")

    def only_node3_has_them():
        assert_stays_on(cluster, "node3", 1)
        assert ADDRESS not in network(cluster, "node1")
        do(cluster, "clrg offline g")
    cut_until_rejoined(cluster, "node3", only_node3_has_them)
    assert mounters(cluster) == []
    until(lambda: sorted(network(cluster, "node3").splitlines()) == sorted(before.splitlines()),
          "the network as it was")


@pytest.mark.long
def test_what_other_software_makes_during_a_start_stays(cluster):
    start_beside(cluster, "ip link add foreign type bridge; ip route add 10.77.0.0/16 via 10.88.0.101; "
                 "nft 'add table inet f; add chain inet f c; add rule inet f c accept'")
    until(lambda: kind(cluster) is None, "what the start has taken")
    cut_until_rejoined(cluster, "node3")
    cluster.lab.sh("node3", "ip link delete foreign && ip route delete 10.77.0.0/16 && "
                   "nft delete table inet f")


@pytest.mark.long
@pytest.mark.parametrize("take", [
    f"ip link add own link eth0 up type macvlan; ip address add {ADDRESS}/32 dev own",
    f"ip address add {ADDRESS}/24 dev eth0 valid_lft 999 preferred_lft 999"], ids=["own link", "lifetime"])
def test_an_address_after_the_end_of_start_is_undone(cluster, take):
    stranger.create(cluster, "g", "r", f"pmfadm -c late sh -c 'until rm /run/take; do sleep 0.05; done; "
                    f"{take}; exec sleep 999'", "pmfadm -s late -w 9 KILL")
    do(cluster, "clrg online -eM g")
    do(cluster, "touch /run/take", node="node3")
    until(lambda: kind(cluster) == "kernel_state", "the late address")
    cut_until_rejoined(cluster, "node3")
    assert ADDRESS not in network(cluster, "node3") and "own" not in network(cluster, "node3").split()


@pytest.mark.long
def test_a_harmless_agent_does_not_wait(cluster):
    """Also if a disk is mounted for another group while it starts."""
    stranger.create(cluster, "g", "r", "until mountpoint -q /data; do sleep 0.05; done", "")
    do(cluster, "clrg create -n node3,node2 disk")
    add_storage(cluster, "disk")
    do(cluster, "clrg online -eM g disk")
    until(lambda: kind(cluster) is None, "what the start has taken")
    cluster.lab.sh("node2", ": >/etc/stranger/r.start")
    with away(cluster, "cut", ["node3"]):
        cluster.wait_online("g", "node2")
        assert mounters(cluster) == ["node3"]


@pytest.mark.long
def test_a_node_that_is_lost_during_a_start_is_waited_for(cluster):
    stranger.create(cluster, "g", "r", "", "")
    do(cluster, "clrg online -eM g")
    do(cluster, "clrg offline g")
    for node in NODES:
        cluster.lab.sh(node, f"echo 'mount {D1} /data; test $(hostname) != node3 || sleep 50' "
                       ">/etc/stranger/r.start; echo umount /data >/etc/stranger/r.stop; mkdir -p /data")

    def meanwhile():
        assert_stays_on(cluster, "node3", 1)
        cluster.lab.sh("node3", f"echo 'mount {D1} /data' >/etc/stranger/r.start")
    with cluster.lab.popen("node1", "clrg", "online", "g"):
        until(lambda: mounters(cluster) == ["node3"], "the mount")
        do(cluster, "clrg status g")
        cut_until_rejoined(cluster, "node3", meanwhile)
    assert mounters(cluster) == [cluster.wait_online("g")]


@pytest.mark.long
def test_a_mount_after_the_end_of_start_is_waited_for(cluster):
    stranger.create(cluster, "g", "r", f"pmfadm -c late sh -c 'until test -e /run/go; do sleep 0.05; done; "
                    f"mkdir -p /data; mount {D1} /data; exec sleep 999'",
                    "pmfadm -s late -w 9 KILL; umount /data || :")
    do(cluster, "clrg online -eM g")
    until(lambda: kind(cluster) is None, "what the start has taken")
    do(cluster, "touch /run/go", node="node3")
    until(lambda: kind(cluster) == "unfenced_disk", "the late mount")
    assert_reboots(cluster, "node3", "")


@pytest.mark.long
def test_a_rule_of_the_firewall_needs_a_reboot(cluster):
    stranger.create(cluster, "g", "r", "nft 'add table inet t; add chain inet t c; add rule inet t c drop'",
                    "nft delete table inet t")
    do(cluster, "clrg online -eM g")
    until(lambda: kind(cluster) == "kernel_state", "the rule")
    assert_reboots(cluster, "node3", "")


def test_what_stop_leaves_is_removed_before_the_group_moves(cluster):
    stranger.create(cluster, "g", "r",
                    f"mkdir -p /data; mount {D1} /data; ip address add {ADDRESS}/24 dev eth0", "")
    do(cluster, "clrg online -eM g")
    cluster.lab.sh("node3", "cd /data; echo kept >note; sleep 999 </dev/null >/dev/null 2>&1 &")
    do(cluster, "clrg switch -n node2 g")
    assert mounters(cluster) == ["node2"] and ADDRESS not in network(cluster, "node3")
    assert do(cluster, "cat /data/note", node="node2") == "kept\n"
    assert "its stop method had left" in do(cluster, "clrs status r")


@pytest.mark.long
def test_a_disk_that_another_daemon_has_mounted_fails_the_stop(cluster):
    def await_failure(count):
        until(lambda: cluster.log("node3").count("r has failed to stop") == count, "a failed stop")
        until(lambda: "may belong to other software" in do(cluster, "clrs status r"), "its cause")
        assert mounters(cluster) == ["node3"]
    start_beside(cluster, f"mkdir -p /data; mount {D1} /data")
    assert "failed to stop" in cluster.cmd("node1", "clrg", "switch", "-n", "node2", "g").stderr
    await_failure(1)
    cluster.cmd("node1", "clrs", "clear", "-n", "node3", "r")
    await_failure(2)
    cluster.lab.sh("node3", "umount /data; clrs clear -n node3 r")
    cluster.wait_online("g")


@pytest.mark.long
def test_what_stop_may_keep_is_named(cluster):
    stranger.create(cluster, "g", "r", f"ip address add {ADDRESS}/24 dev eth0", "")
    do(cluster, "clrg set -n node3 g")
    do(cluster, "clrg online -eM g")
    do(cluster, "clrg offline g")
    assert f"still has address {ADDRESS}" in do(cluster, "clrs status r")
    do(cluster, f"ip address delete {ADDRESS}/24 dev eth0", node="node3")


@pytest.mark.long
def test_the_forecast_knows_what_was_seen(cluster):
    stranger.create(cluster, "g", "r", f"ip address add {ADDRESS}/24 dev eth0",
                    f"ip address delete {ADDRESS}/24 dev eth0")
    do(cluster, "clrg online -eM g")
    until(lambda: kind(cluster) == "kernel_state", "the address")
    story, = json.loads(do(cluster, "cluster simulate --crash node3 --json"))["groups"]
    assert story["after"] == ["node2"] and story["interrupted_ms"] >= HEARTBEAT_MS
    assert f"(address {ADDRESS})" in story["takeover"]["protection"]
