"""Device ids and disk paths on three real nodes, with disks that look like real ones."""

import pytest

from conftest import BUILD

from clusterlab_lib import Lab
from cluster_lab import Cluster

pytestmark = pytest.mark.long

A, B = "naa.6001405aaaaaaaaa", "naa.6001405bbbbbbbbb"


@pytest.fixture(scope="module")
def cluster(lab_name):
    cluster = Cluster(Lab(lab_name), str(BUILD / "stage"))
    try:
        cluster.up(nodes=3)
        cluster.lab.disk_add("shared", "16M", kind="scsi", wwid=A)
        cluster.lab.disk_add("twin", "16M", kind="virtio", wwid="twin", nodes="1,2")
        yield cluster
    finally:
        cluster.lab.down()


def wait(cluster, condition):
    cluster.wait_for(lambda _: condition(), why="the disks")


def notes(cluster, node="node1"):
    return cluster.cmd(node, "cldevice", "check").stderr


def links(cluster, node):
    """{"d1": "/dev/sda"}, without d1s2, which is the same"""
    return dict(line.split() for line in cluster.lab.sh(node, "find /dev/did/dsk -type l ! -name '*s2' -printf '%f %l\\n' || true").splitlines())


def states(cluster, disk):
    return {line.split()[0].split(":")[0]: line.split()[1] for line in cluster.cmd("node1", "scdpm", "-p", f"all:{disk}", check=True).stdout.splitlines()}


def test_populate(cluster):
    done = cluster.cmd("node2", "cldevice", "populate", check=True)
    assert "did instance 1 created.\ndid subpath node1:/dev/sda created for instance 1.\n" in done.stdout
    assert "d1 is not fenced" in done.stderr            # these disks know no reservations
    assert cluster.cmd("node1", "scdidadm", "-L", check=True).stdout == """\
1        node1:/dev/sda                 /dev/did/rdsk/d1
1        node2:/dev/sdb                 /dev/did/rdsk/d1
1        node3:/dev/sdc                 /dev/did/rdsk/d1
2        node1:/dev/vda                 /dev/did/rdsk/d2
3        node2:/dev/vdb                 /dev/did/rdsk/d3
"""
    wait(cluster, lambda: [links(cluster, f"node{n}").get("d1") for n in (1, 2, 3)] == ["/dev/sda", "/dev/sdb", "/dev/sdc"])
    assert cluster.cmd("node1", "cldevice", "populate", check=True).stdout == ""


def test_one_disk_behind_two_ids(cluster):
    assert "d2 and d3 have the same serial number" in notes(cluster)
    assert "d2 is not fenced: it is not a SCSI disk" in cluster.cmd("node1", "cldevice", "combine", "-d", "d2", "d3", check=True).stderr
    wait(cluster, lambda: links(cluster, "node2") == {"d1": "/dev/sdb", "d2": "/dev/vdb"})
    assert notes(cluster) == ""


def test_names_after_a_crash(cluster):
    """devd makes the names again, after its own death and after a boot."""
    lab = cluster.lab
    lab.sh("node3", "pkill -9 devd; rm /dev/did/dsk/d1")
    wait(cluster, lambda: links(cluster, "node3") == {"d1": "/dev/sdc"})
    lab.crash("node3")
    cluster.wait_members({"node1", "node2"})
    assert states(cluster, "d1") == {"node1": "Ok", "node2": "Ok", "node3": "Unknown"}
    lab.boot("node3")
    cluster.wait_members()
    wait(cluster, lambda: states(cluster, "d1")["node3"] == "Ok")
    assert list(links(cluster, "node3")) == ["d1"]


def test_replaced_disk(cluster):
    """The name must not lead to the new disk before a person has accepted it."""
    cluster.lab.disk_replace("shared", B)
    wait(cluster, lambda: "the disk was replaced" in notes(cluster))
    wait(cluster, lambda: set(states(cluster, "d1").values()) == {"Fail"})
    # A path fails when the old disk is gone.  It has a device name again when its node has found the new one.
    wait(cluster, lambda: cluster.cmd("node1", "scdidadm", "-L", check=True).stdout.count(":/dev/sd") == 3)
    assert "d1" not in links(cluster, "node1")
    assert cluster.cmd("node1", "cldevice", "populate", check=True).stdout == ""
    cluster.cmd("node1", "cldevice", "repair", "d1", check=True)
    wait(cluster, lambda: set(states(cluster, "d1").values()) == {"Ok"})
    assert notes(cluster) == ""


def test_as_a_quorum_device(cluster):
    for add, remove in [("clquorum add d1", "clquorum remove d1"), ("scconf -a -q globaldev=d1", "scconf -r -q globaldev=d1")]:
        cluster.cmd("node1", *add.split(), check=True)
        assert "/dev/did/rdsk/d1s2" in cluster.cmd("node1", "clquorum", "show", "d1", check=True).stdout
        assert "Online" in cluster.cmd("node1", "clquorum", "status", "d1", check=True).stdout
        done = cluster.cmd("node1", "cldevice", "set", "-p", "default_fencing=scsi3", "d1")
        assert done.returncode != 0 and "d1 is a quorum device without reservations, so it cannot be fenced" in done.stderr
        assert "first: clquorum remove d1" in cluster.cmd("node1", "cldevice", "rename", "-d", "d9", "d1").stderr
        cluster.cmd("node1", *remove.split(), check=True)


def test_removed_disk(cluster):
    cluster.lab.disk_remove("twin")
    wait(cluster, lambda: "d2: node2 does not have it" in notes(cluster))
    cluster.cmd("node1", "cldevice", "clear", check=True)
    assert cluster.cmd("node1", "cldevice", "list", check=True).stdout == "d1\n"


def test_a_disk_moves_to_the_slot_of_a_removed_one(cluster):
    lab, moved = cluster.lab, "naa.6001405ccccccccc"
    lab.disk_add("old", "16M", kind="scsi", nodes="1")
    cluster.cmd("node1", "cldevice", "populate", check=True)
    old = cluster.cmd("node1", "cldevice", "list", check=True).stdout.split()[-1]
    lab.disk_add("moved", "16M", kind="scsi", wwid=moved, nodes="1")
    lab.sh("node1", f"cldevice populate && cldevicegroup create -t rawdisk -n node1 -d {old} raw")
    lab.sh("node1", "cldevicegroup offline raw")
    lab.disk_remove("moved")
    lab.disk_replace("old", moved)
    cluster.cmd("node1", "cldevice", "populate", check=True)
    assert f"run cldevice clear {old}" in notes(cluster)
    assert "device group raw has it" in cluster.cmd("node1", "cldevice", "clear").stderr
    lab.sh("node1", "cldevicegroup delete raw && cldevice clear")
    left = cluster.cmd("node1", "cldevice", "list", check=True).stdout.split()
    assert len(left) == 2 and old not in left
    wait(cluster, lambda: states(cluster, left[1]) == {"node1": "Ok"})


def test_a_user_can_look_but_not_change(cluster):
    as_nobody = ["su", "-s", "/bin/sh", "nobody", "-c"]
    assert "d1" in cluster.lab.exec("node1", *as_nobody, "/usr/cluster/bin/cldevice status").stdout
    done = cluster.lab.exec("node1", *as_nobody, "/usr/cluster/bin/cldevice populate", check=False)
    assert done.returncode != 0 and "root" in done.stderr
