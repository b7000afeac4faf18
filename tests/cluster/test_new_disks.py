"""Disks and drives that nobody has announced to the cluster; quorum disks with data; removal of hardware.

node1 and node2 share the disks.  The tests write only to files that stand in for those of the kernel."""
import pytest

from conftest import do

pytestmark = pytest.mark.long


@pytest.fixture(scope="module")
def cluster(make_cluster):
    return make_cluster(nodes=3)


def wait(cluster, node, command, timeout=30):
    cluster.wait_for(lambda _: cluster.cmd(node, "sh", "-c", command).returncode == 0, node, timeout, command)


def plug(cluster, name, nodes="1,2"):
    """Adds a disk, and returns the device id that it gets."""
    wwid = "naa.6001405" + name.encode().hex().ljust(25, "0")

    def ids(status):
        return [d["name"] for d in status["disks"]
                if d["identity"] == wwid and len(d["nodes"]) == len(nodes.split(","))]
    cluster.lab.disk_add(name, "32M", nodes=nodes, wwid=wwid)
    cluster.wait_for(ids, why=f"a device id for {name}")
    disk = ids(cluster.status())[0]
    for node in nodes.split(","):
        wait(cluster, f"node{node}", f"test -b /dev/did/dsk/{disk}")
    return disk


def claimed(cluster, disk):
    return not next(d for d in cluster.status()["disks"] if d["name"] == disk).get("unclaimed")


def partition(cluster, name, disk):
    cluster.lab.sh("node1", f"echo 2048, | sfdisk -q --no-reread --no-tell-kernel /dev/did/dsk/{disk}")
    cluster.lab.disk_rescan(name)
    for node in "node1", "node2":
        wait(cluster, node, f"test -b /dev/did/dsk/{disk}s1")


def test_a_disk_gets_its_names_and_nothing_else(cluster):
    before = do(cluster, "cluster export --text")
    disk = plug(cluster, "named")
    cluster.lab.sh("node1", f"echo hello | dd of=/dev/global/dsk/{disk} conv=sync oflag=direct")
    for path in ("/dev/did/rdsk", "/dev/global/rdsk", "/global/.devices/node@1/dev/did/dsk",
                 "/global/.devices/node@2/dev/did/dsk"):
        wait(cluster, "node2", f"dd if={path}/{disk} count=1 iflag=direct | grep -q hello")
    assert cluster.lab.sh("node2", "test -c /global/.devices/node@2/dev/null && echo yes") == "yes\n"
    assert not claimed(cluster, disk) and do(cluster, "cluster export --text") == before
    assert f"{disk} is not claimed" in do(cluster, "cldevice check", code=9)
    assert f"first: cldevice populate {disk}" in do(cluster, f"cldevice monitor {disk}", code=9)
    assert f"did instance {disk[1:]} created." in do(cluster, "scgdevs")
    assert claimed(cluster, disk)


def test_a_name_outlasts_its_disk_and_a_boot(cluster):
    first = plug(cluster, "first")
    cluster.lab.disk_remove("first")
    cluster.wait_for(lambda s: all(d["name"] != first for d in s["disks"]), why="the disk to go")
    second = plug(cluster, "second")
    assert second != first
    cluster.lab.sh("node2", "touch /global/.devices/node@2/dev/did/dsk/stale")
    cluster.lab.crash("node2")
    cluster.wait_members({"node1", "node3"})
    cluster.lab.boot("node2")
    cluster.wait_members()
    wait(cluster, "node2", f"test -b /global/.devices/node@2/dev/did/dsk/{second}")
    assert not claimed(cluster, second)
    cluster.lab.sh("node2", "! test -e /global/.devices/node@2/dev/did/dsk/stale")


def test_the_device_group_of_a_disk(cluster):
    disk = plug(cluster, "grouped")
    assert "Offline" in do(cluster, f"cldg status dsk/{disk}")
    do(cluster, f"scswitch -z -D dsk/{disk} -h node2")
    assert f"dsk/{disk} node2 node1 Online" in " ".join(do(cluster, f"cldg status dsk/{disk}").split())
    assert claimed(cluster, disk)
    for line in ("clrt register SUNW.HAStoragePlus", "clrg create -n node1,node2 raw-rg",
                 f"clrs create -g raw-rg -t SUNW.HAStoragePlus -p GlobalDevicePaths=dsk/{disk} raw",
                 "clrg online -eM raw-rg", "clrg switch -n node1 raw-rg"):
        do(cluster, line)
    assert f"dsk/{disk} node1 " in " ".join(do(cluster, f"cldg status dsk/{disk}").split())
    do(cluster, "clrg delete -F raw-rg")
    do(cluster, f"cldg delete dsk/{disk}")
    assert "Offline" in do(cluster, f"cldg status dsk/{disk}")


def test_a_node_without_a_path(cluster):
    """share needs no populate, and brings the device group online."""
    disk = plug(cluster, "far", nodes="1")
    cluster.lab.sh("node1", f"echo hello | dd of=/dev/did/dsk/{disk} conv=sync oflag=direct")
    do(cluster, f"cldevice share {disk}", node="node3")
    assert " Online" in do(cluster, f"cldg status dsk/{disk}")
    wait(cluster, "node3", f"head -c5 /global/.devices/node@1/dev/did/dsk/{disk} | grep -q hello")
    do(cluster, f"cldevice unshare {disk}")


# A /sys/class with a CD-ROM drive and a tape drive, which the lab does not have.
DRIVES = """
mkdir -p /run/class/net /run/class/block/sr0 /run/class/scsi_tape/st0 /run/class/scsi_tape/st0a
mount --rbind /sys/class/net /run/class/net
cp -a /sys/class/block/. /run/class/block
echo 2097151 >/run/class/block/sr0/size
mount --rbind /run/class /sys/class
"""


def test_drives(cluster):
    cluster.lab.exec("node3", "sh", "-ec", DRIVES)
    try:
        assert "102" not in do(cluster, "cldevice populate")      # it makes the nodes look
        wait(cluster, "node3", "test $(readlink /dev/did/rmt/1023n) = /dev/nst0")
        links = cluster.lab.sh("node3", "readlink /dev/did/dsk/d1024 /dev/global/rmt/1023")
        assert links.split() == ["/dev/sr0", "/dev/st0"]
        assert do(cluster, "cldg list dsk/d1024 rmt/1023") == "dsk/d1024\nrmt/1023\n"
        assert "is a tape drive" in do(cluster, "cldevice populate d1023", code=3)
    finally:
        cluster.lab.sh("node3", "umount -l /sys/class")


def test_a_quorum_disk_holds_data(cluster):
    """The disk has no reservations.  Its keys change when a node dies."""
    disk = plug(cluster, "both")
    partition(cluster, "both", disk)
    cluster.lab.sh("node1", f"head -c 31M /dev/urandom | dd of=/dev/did/dsk/{disk}s1 bs=1M conv=fsync")
    digest = (f"d=/dev/did/dsk/{disk}; (dd if=$d count=64 iflag=direct; "
              "dd if=$d bs=1M skip=1 iflag=direct) 2>/dev/null | md5sum")
    before = cluster.lab.sh("node1", digest)
    do(cluster, f"clquorum add -n node1,node2 {disk}")
    for node in "node2", "node3":
        cluster.lab.crash(node)
        cluster.wait_members(set(cluster.nodes()) - {node})
        cluster.lab.boot(node)
        cluster.wait_members()
    assert "Online" in do(cluster, f"clquorum status {disk}")
    assert f"it is quorum device {disk}" in do(cluster, f"cluster remove-device {disk}", code=9)
    do(cluster, f"clquorum remove {disk}")
    do(cluster, f"scconf -a -q globaldev={disk},node=node1,node=node2")
    do(cluster, f"clquorum remove {disk}")
    assert cluster.lab.sh("node1", digest) == before


def test_the_choice_of_a_quorum_disk(cluster):
    full, parted = plug(cluster, "full", "1,2,3"), plug(cluster, "parted", "1,2,3")
    cluster.lab.sh("node1", f"mkfs.ext4 -q /dev/did/dsk/{full}")
    partition(cluster, "parted", parted)
    assert "fenced, partitioned or empty" in do(cluster, f"clquorum add {full}", code=37)
    assert "run cldevice populate" in do(cluster, "clquorum add -a", code=9)
    do(cluster, f"cldevice populate {parted}")
    assert f"Adding {parted} " in do(cluster, "scconf -a -q autoconfig")
    assert "Online" in do(cluster, f"clquorum status {parted}")
    do(cluster, f"clquorum remove {parted}")
    do(cluster, f"e2fsck -fn /dev/did/dsk/{full}")


def test_removal_of_a_disk(cluster):
    disk = plug(cluster, "leaving")
    device = cluster.lab.sh("node1", f"basename $(realpath /dev/did/dsk/{disk})").strip()
    unit = cluster.lab.sh("node1", f"realpath /sys/class/block/{device}/device").strip()
    do(cluster, f"cldg create -t rawdisk -n node1,node2 -d {disk} data")
    cluster.lab.sh("node1", f"cp -a {unit} /run/unit; touch /run/unit/delete; mount --bind /run/unit {unit}")
    cluster.lab.sh("node1", "mount -t tmpfs none /sys/bus; mkdir -p /sys/bus/pci/devices; "
                            f"ln -s {unit}/../.. /sys/bus/pci/devices/0000:03:00.0")
    try:
        for name in disk, f"/dev/{device}", "0000:03:00.0":
            assert "device group data uses it here" in do(cluster, f"cluster remove-device {name}", code=9)
        assert cluster.lab.sh("node1", "cat /run/unit/delete") == ""
        do(cluster, "cldg switch -n node2 data")
        do(cluster, f"cluster remove-device {disk}")
        assert cluster.lab.sh("node1", "cat /run/unit/delete") == "1"
    finally:
        cluster.lab.sh("node1", f"umount /sys/bus {unit}")


def test_removal_of_adapters_processors_and_memory(cluster):
    assert "first: clinterconnect disable switch2" in do(cluster, "cluster remove-device priv1", code=9)
    assert "cannot remove this device alone" in do(cluster, "cluster remove-device eth1", code=37)
    assert "no such device" in do(cluster, "cluster remove-device eth9", code=36)
    system = "/sys/devices/system"
    cluster.lab.exec("node1", "sh", "-ec", f"""mount -t tmpfs none {system}; cd {system}
        mkdir -p cpu/cpu7 memory/memory0 memory/memory8; touch cpu/cpu7/online memory/memory8/online
        echo 0 >memory/memory0/removable; echo 1 >memory/memory8/removable""")
    try:
        assert "the kernel itself uses" in do(cluster, "cluster remove-device memory0", code=9)
        do(cluster, "cluster remove-device cpu7")
        do(cluster, "cluster remove-device memory8")
        assert cluster.lab.sh("node1", f"cat {system}/*/*/online") == "00"
    finally:
        cluster.lab.sh("node1", f"umount {system}")


def test_what_linux_does_not_refuse_is_noticed(cluster):
    """The disk is not monitored, so only the uevent shows that it is gone."""
    disk = plug(cluster, "pulled")
    do(cluster, f"cldevice populate {disk}")
    do(cluster, f"cldevice unmonitor {disk}")
    cluster.lab.disk_remove("pulled")
    wait(cluster, "node3", f"/usr/cluster/bin/cluster status --short | grep -q 'cannot use disk.* {disk}'")
    cluster.lab.sh("node2", "ip link del priv1")
    cluster.wait_for(lambda s: {p["status"] for p in s["paths"] if "node2:priv1" in (p["a"], p["b"])}
                     == {"Path faulted"}, why="the loss of the adapter")
