"""Nodes die and come back.  Boots are expensive, so each test goes on where the one before has ended."""

import pytest

from vm import wait
from vm_cluster import LIMIT_S, keys, members, status

pytestmark = pytest.mark.usefixtures("pair", "global_fs", "global_btrfs")

# Appends numbers through an open file on ext4 and one on btrfs, without fsync.  On btrfs it also makes and renames files, and keeps a removed file
# open.  /run/count appears only if no write has failed.
WRITER = """(
	exec 3>>/global/x/numbers 4>>/global/b/numbers
	mkdir /global/b/names
	cd /global/b/names
	echo end >removed; exec 5<removed; rm removed
	n=0
	while [ ! -e /run/stop ]; do n=$((n + 1)); echo $n >&3; echo $n >&4; echo $n >new; mv new $n; sleep 0.05; done
	echo end >&3
	cat <&5 >&4
	echo $n >/run/count
) >/var/log/cluster/writer.log 2>&1 &
"""
IN_SYNC = "grep -q '100: cs:Connected .* ds:UpToDate/UpToDate' /proc/drbd"


def test_death_of_the_primary(cluster):
    """node2 has the volume group, the mirror, the cluster file systems and the pair."""
    one, two = cluster.nodes
    cluster.wait_for(IN_SYNC, [one])
    two.sh("clresourcegroup switch -n node2 data-rg global-x-rg global-b-rg; echo acknowledged >/data/file; sync /data/file")
    one.sh(WRITER)
    cluster.wait_for("grep -qx 10 /global/x/numbers", [two])
    two.crash()
    cluster.wait_for("grep -qx acknowledged /data/file; test -e /dev/vg1/data", [one])
    assert "fence-peer helper returned 7" in one.sh("dmesg; touch /run/stop")
    cluster.wait_for("test -s /run/count; scstat --json | grep 'is not up to date'", [one])
    count = int(one.sh("cat /run/count"))
    assert one.sh("cat /global/x/numbers").split() == [*map(str, range(1, count + 1)), "end"]
    assert one.sh("cat /global/b/numbers") == one.sh("cat /global/x/numbers") == one.sh("cd /global/b/names; cat $(ls -v); echo end")


def test_node_comes_back(cluster):
    cluster.nodes[0].sh("echo alone >/data/file; sync /data/file")
    one, two = cluster.boot()
    cluster.wait_for(f"{IN_SYNC}; test -e /global/x/numbers", [two])
    assert two.sh("cat /global/x/numbers") == one.sh("cat /global/x/numbers")
    assert two.sh("clresourcegroup switch -n node2 data-rg; cat /data/file; clresourcegroup switch -n node1 data-rg") == "alone\n"


def test_one_side_wins_the_reservation(cluster):
    """Both interconnects are cut.  The loser panics, and its key is no longer on the disk.  The winner can write to the pair."""
    nodes = cluster.nodes
    nodes[1].sh("clresourcegroup switch -n node2 global-b-rg")      # both hold data now; a loser without would only park
    wait(lambda: keys(nodes[0]) == {"node1", "node2"}, LIMIT_S, "both keys are on the disk")
    cluster.machines.cut("priv0", "priv1")
    wait(lambda: not all(node.is_up() for node in nodes), LIMIT_S, "one node panics")
    cluster.machines.heal()
    winner, loser = sorted(nodes, key=lambda node: not node.is_up())
    wait(lambda: members(winner) == {winner.name} == keys(winner), LIMIT_S, "the other node goes on alone")
    assert "sysrq: Resetting" in loser.console.read_text()
    assert status(winner)["quorum"]["present"] == 2
    cluster.wait_for("test -e /data/file", [winner])
    winner.sh("echo winner >/data/file; sync /data/file")


def test_watchdog_resets_a_node_without_failfastd(cluster):
    """clusterd and pmfd would panic the node, so they are stopped first."""
    node = next(node for node in cluster.nodes if node.is_up())
    node.sh("pkill -STOP -x 'clusterd|pmfd'; pkill -KILL -x failfastd")
    node.wait_end(LIMIT_S)
    console = node.console.read_text()
    assert "watchdog did not stop" in console and "sysrq" not in console


@pytest.mark.long
def test_both_nodes_come_back(cluster):
    nodes = cluster.boot()
    wait(lambda: any(node.succeeds("grep -qx winner /data/file") for node in nodes), LIMIT_S, "the newest data are mounted")
    cluster.wait_for(f"{IN_SYNC}; grep -qx end /global/x/numbers", nodes)


@pytest.mark.long
def test_pair_gets_a_new_disk(cluster):
    one, two = cluster.nodes
    one.sh("clresourcegroup offline data-rg; cldevicegroup disable data")
    two.sh(f"blkdiscard -fz {two.virtio_disk('own')}; cldevicegroup enable data; clresourcegroup online data-rg")
    cluster.wait_for(IN_SYNC, [two])
    cluster.wait_for("grep -qx winner /data/file", [one])


@pytest.mark.long
def test_deletion_of_a_pair_leaves_only_the_data(cluster):
    cluster.nodes[0].sh("clresourcegroup delete -F data-rg; cldevicegroup delete data")
    for node in cluster.nodes:
        left = node.sh("ls /etc/drbd.d /dev/drbd/by-res /sys/block; grep drbd /etc/fstab || :")
        assert "data" not in left and "drbd100" not in left
        assert node.sh(f"mount {node.virtio_disk('own')} /mnt; cat /mnt/file") == "winner\n"
