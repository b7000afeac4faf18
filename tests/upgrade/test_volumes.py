"""Mirrored volumes before the commit.  DRBD is a stand-in."""
from drbd_lab import set_up_drbd, traces
from published import LAST

APP = "cluster service add app -n node1,node2 --run 'sleep 9999'"
DISKS = "node1:/dev/own,node2:/dev/own"


def mixed(start):
    cluster = start(LAST.commit, 3)
    cluster.reboot_with("node2", "new")
    set_up_drbd(cluster.lab)
    return cluster


def test_data_move_to_a_node_of_the_last_release(start):
    cluster = mixed(start)
    cluster.lab.sh("node2", "mkdir /srv/a /srv/b; echo a >/srv/a/file; echo b >/srv/b/file")
    cluster.do("node2", APP)
    cluster.do("node2", "cluster service move app -n node2")
    cluster.do("node2", f"cluster service set app --keep --data /srv/a --disk {DISKS}")
    cluster.do("node2", "cluster service set app --keep --data /srv/b")
    cluster.do("node2", "cluster service move app -n node1")
    assert cluster.lab.sh("node1", "cat /srv/?/file") == "a\nb\n"


def test_a_pair_is_mounted_or_undone(start):
    cluster = mixed(start)
    create = f"cldevicegroup create -t drbd -d {DISKS} --mount /data new"
    bare = traces(cluster.lab)
    cluster.lab.sh("node1", "touch /shared/drbd/firewall")
    assert "The creation was undone" in cluster.do("node2", create, code=37)
    assert traces(cluster.lab) == bare and not cluster.do("node2", "clrg list")
    cluster.lab.sh("node1", "rm /shared/drbd/firewall")
    assert "has mounted /data" in cluster.do("node2", create)
    cluster.lab.sh("node1", "mountpoint /data")
