"""A volume group with a raid1 volume, on two disks that can fail."""

import pytest

from conftest import LVM_CONF
from vm_iscsi import LEGS


def set_disk(node, half, state):
    node.sh(f"echo {state} >/sys/block/$(readlink {half})/device/state")


def read(node):
    return node.sh("mount /dev/vg2/data /mnt; cat /mnt/file; umount /mnt")


def write(node, text):
    node.sh(f"mount /dev/vg2/data /mnt; echo {text} >/mnt/file; umount /mnt")


@pytest.mark.long
def test_a_mirror_moves_with_one_disk_but_never_with_old_data(cluster):
    one, two = cluster.nodes
    good, lost = LEGS
    for node in cluster.nodes:
        node.sh("cat >/etc/lvm/lvm.conf; modprobe -a dm_raid raid1", input=LVM_CONF)
    one.sh(f"vgcreate vg2 {good} {lost}; lvcreate -y --type raid1 -m 1 -L 8M -n data vg2; "
           "mkfs.ext4 -q /dev/vg2/data; mount /dev/vg2/data /mnt; echo first >/mnt/file")
    cluster.wait_for("dmsetup status vg2-data | grep ' AA '", [one])
    create = "cldevicegroup create -t lvm -n node1,node2 vg2"
    assert "is in use on this node" in one.sh(f"! {create} 2>&1")
    one.sh(f"umount /mnt; {create}; cldevicegroup switch -n node1 vg2")

    # Nothing writes between the loss of the disk and the switch.
    for node in cluster.nodes:
        set_disk(node, lost, "offline")
    one.sh("cldevicegroup switch -n node2 vg2")
    assert read(two) == "first\n" and "vg2" not in one.sh("dmsetup ls")
    write(two, "second")

    set_disk(one, lost, "running")
    set_disk(one, good, "offline")
    assert "may have newer data" in one.sh("! cldevicegroup switch -n node1 vg2 2>&1")
    assert "vg2" not in one.sh("dmsetup ls")

    set_disk(one, good, "running")
    set_disk(two, lost, "running")
    cluster.wait_for("cldevicegroup switch -n node1 vg2", [one])
    assert read(one) == "second\n" and "vg2" not in two.sh("dmsetup ls")
    cluster.wait_for("dmsetup status vg2-data | grep ' AA '", [one])

    # The disk fails while the group is offline, so the administrator has to decide.
    one.sh("cldevicegroup offline vg2")
    for node in cluster.nodes:
        set_disk(node, lost, "offline")
    assert not one.succeeds("cldevicegroup online -n node1 vg2")
    one.sh("cldevicegroup offline vg2; vgchange -ay vg2; cldevicegroup online -n node1 vg2")
    assert read(one) == "second\n"

    one.sh("cldevicegroup offline vg2; cldevicegroup delete vg2")
    for node in cluster.nodes:
        set_disk(node, lost, "running")
    one.sh(f"wipefs -a {good} {lost}")
