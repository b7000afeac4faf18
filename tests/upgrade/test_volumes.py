"""Mirrored volumes before the commit.  DRBD is a stand-in."""
import pytest
from drbd_lab import set_up_drbd, traces

APP = "cluster service add app -n node1,node2 --run 'sleep 9999'"
DISKS = "node1:/dev/own,node2:/dev/own"


def mixed(start, release):
    cluster = start(release, 3)
    cluster.reboot_with("node2", "new")
    set_up_drbd(cluster.lab)
    return cluster


def test_a_size_waits_for_the_commit(start):
    def state():
        return traces(cluster.lab), cluster.lab.sh("node2", "clrg list; cldg list; pgrep sleep || :")

    def check_refusals(*lines):
        before = state()
        for line in lines:
            assert "scversions -c" in cluster.do("node2", line, code=9)
        assert state() == before

    cluster = mixed(start, "1a9f64a3")
    cluster.lab.sh("node2", "mkdir /srv/a /srv/b; echo a >/srv/a/file; echo b >/srv/b/file")
    check_refusals(f"{APP} --data /srv/a --size 64M", f"{APP} --data /srv/a,/srv/b --disk {DISKS}",
                   "cldevicegroup create -t drbd -n node1,node2 --size 64M --data /srv/a new")
    cluster.do("node2", APP)
    cluster.do("node2", "cluster service move app -n node2")
    check_refusals("cluster service set app --data /srv/a --size 64M")
    cluster.do("node2", f"cluster service set app --keep --data /srv/a --disk {DISKS}")
    check_refusals("cluster service set app --data /srv/b")

    for node in ("node1", "node3"):
        cluster.reboot_with(node, "new")
    cluster.do("node2", "scversions -c")
    cluster.do("node2", "cluster service set app --keep --data /srv/b")
    cluster.do("node2", "cluster service move app -n node1")
    assert cluster.lab.sh("node1", "cat /srv/?/file") == "a\nb\n"


@pytest.mark.parametrize("release", ["c5efcefe", "1a9f64a3"])
def test_a_pair_is_mounted_or_undone(start, release):
    cluster = mixed(start, release)
    create = f"cldevicegroup create -t drbd -d {DISKS} --mount /data new"
    bare = traces(cluster.lab)
    cluster.lab.sh("node1", "touch /shared/drbd/firewall")
    assert "The creation was undone" in cluster.do("node2", create, code=37)
    assert traces(cluster.lab) == bare and not cluster.do("node2", "clrg list")
    cluster.lab.sh("node1", "rm /shared/drbd/firewall")
    assert "has mounted /data" in cluster.do("node2", create)
    cluster.lab.sh("node1", "mountpoint /data")
