"""cldevice share for volumes and CD-ROM drives.

The lab has neither, so its disks stand in for them."""
import pytest

from conftest import do
from test_new_disks import DRIVES, wait
from writer import Writer

pytestmark = pytest.mark.long

# The programs of LVM.  The volumes of vg1 are links to two disks, and exist only while the group is active.
# Like LVM and mdadm, they look at each name in /dev.
LVM = """#!/bin/sh
stat -L /dev/global/dsk/* /dev/global/.devices/*/* >/dev/null 2>&1
case "${0##*/} $*" in
vgs*) echo "  0,,$(hostname)";;
vgchange*'--activate y'*) mkdir -p /dev/vg1; ln -sf %s /dev/vg1/log; ln -sf %s /dev/vg1/logs1;;
vgchange*'--activate n'*) rm -rf /dev/vg1;;
esac
"""
VOLUME = "/dev/global/dsk/vg1-log"


@pytest.fixture(scope="module")
def cluster(make_cluster):
    cluster = make_cluster(nodes=3, clients=0)
    for disk in "log", "logs1":
        cluster.lab.disk_add(disk, "16M", nodes="1,2", wwid=f"naa.6001405{disk.encode().hex():0<25}")
    for node in "node1", "node2":
        script = LVM % (cluster.lab.disk_device(node, "log"), cluster.lab.disk_device(node, "logs1"))
        for program in "lvm", "vgs", "vgchange", "dmsetup":
            cluster.lab.exec(node, "install", "/dev/stdin", f"/usr/sbin/{program}", input=script)
    do(cluster, "cldg create -t lvm -n node1,node2 vg1")
    return cluster


def refused(cluster, line, node="node3"):
    done = cluster.cmd(node, *line.split())
    assert done.returncode != 0, line
    return done.stdout + done.stderr


def test_what_is_refused(cluster):
    for line, why in [("cldevice share /dev/vg2/log", "there is no device group vg2"),
                      ("cldevice share /dev/mapper/vg1-log", "a volume is /dev/GROUP/VOLUME"),
                      ("cldevice share /dev/vg1/typo", "device group vg1 has no volume /dev/vg1/typo"),
                      ("cldevice share vg1-log", "no disk of this cluster"),
                      ("cldevice attach /dev/vg1/log", "first: cldevice share /dev/vg1/log")]:
        assert why in refused(cluster, line)
    assert do(cluster, "clrg list") == ""
    assert "vg1 node1 " in " ".join(do(cluster, "cldg status vg1").split())


def test_a_volume_is_used_from_any_node(cluster):
    cluster.lab.sh("node1", "echo hello | dd of=/dev/vg1/log conv=sync oflag=direct")
    do(cluster, "cldevice share /dev/vg1/log", node="node3")
    for node in cluster.nodes():
        wait(cluster, node, f"head -c5 {VOLUME} | grep -q hello")
    assert cluster.lab.sh("node3", "ls /dev/global/.devices/vg1-log") == "vg1-log\n"
    for node in cluster.nodes():
        wait(cluster, node, "head -c5 /dev/vg1/log | grep -q hello")
    assert "shares the disk already" in refused(cluster, "cldevice share /dev/vg1/log")
    writer = Writer(cluster, "node3", "/dev/vg1/log", append=False)
    do(cluster, "cldg switch -n node2 vg1")
    cluster.wait_online("global-vg1-log-rg", on="node2")
    wait(cluster, "node1", "test -f /dev/vg1/log")
    cluster.lab.sh("node2", "test -b /dev/vg1/log")
    writer.wait_for_more()
    cluster.lab.crash("node2")
    cluster.wait_online("global-vg1-log-rg", on="node1")
    writer.wait_for_more()
    writer.check()
    cluster.lab.boot("node2")
    cluster.wait_members()
    do(cluster, "cldevice unshare vg1-log")
    wait(cluster, "node3", f"! test -L {VOLUME} && ! test -e /dev/vg1")
    cluster.lab.sh("node1", "test -b /dev/vg1/log")


def test_a_cdrom_is_read_from_any_node(cluster):
    cluster.lab.disk_add("disc", "8M", nodes="3", wwid="")
    disc = cluster.lab.disk_device("node3", "disc")
    cluster.lab.sh("node3", f"mkdir /run/disc; echo hello >/run/disc/file; mkfs.ext2 -q -d /run/disc {disc}")
    cluster.lab.exec("node3", "sh", "-ec", DRIVES)
    do(cluster, "cldevice populate")
    wait(cluster, "node3", "test -L /dev/did/dsk/d1024")
    assert "tape drive needs no sharing" in refused(cluster, "cldevice share d1023")
    assert "insert a disc" in refused(cluster, "cldevice share d1024")
    cluster.lab.sh("node3", f"ln -s {disc} /dev/sr0")
    do(cluster, "cldevice share d1024")
    for node in cluster.nodes():
        wait(cluster, node, "debugfs -R 'cat file' /dev/global/dsk/d1024 | grep -q hello")
    assert "Read-only" in refused(cluster, "dd if=/dev/zero of=/dev/global/dsk/d1024 count=1", "node1")
    do(cluster, "cldevice unshare d1024")
    wait(cluster, "node1", "readlink /dev/global/dsk/d1024 | grep -q remote")
    wait(cluster, "node3", "test -b /dev/global/dsk/d1024")
