"""Where the kernel shows the identity of a disk, and whether clusterlab imitates that correctly."""

import os

import pytest

from clusterlab_disks import Block, Disk, sys_tree

from vm_cluster import SIZE

# kind, pattern of the name, file with the identity, identity
REAL = [
    ("scsi", "sd[a-z]", "device/wwid", "naa.5000c50015ea71aa"),
    ("nvme", "nvme?n1", "wwid", "nvme.1b36-6f6e65-51454d55204e564d65204374726c-00000001"),  # vendor, "one", "QEMU NVMe Ctrl", namespace
    ("virtio", "vd[a-z]", "serial", "own"),
]
# These files exist, but the hardware decides what they contain.
HARDWARE = {"dev", "uevent", "vendor", "model", "rev", "serial", "firmware_rev", "scsi_level", "rotational", "range"}


def identities(node, pattern, where):
    """{name: identity, or the message why it cannot be read}.  The kernel names SCSI disks in any order."""
    script = f'cd /sys/class/block; for disk in {pattern}; do echo "$disk $(cat $disk/{where} 2>&1)"; done'
    return dict(line.split(" ", 1) for line in node.sh(script).splitlines())


@pytest.mark.parametrize("kind, pattern, where, identity", REAL)
def test_identity(cluster, kind, pattern, where, identity):
    assert identity in identities(cluster.nodes[0], pattern, where).values()


def test_scsi_disk_without_identity(cluster):
    """The file exists, but cannot be read."""
    assert any("Invalid argument" in text for text in identities(cluster.nodes[0], "sd[a-z]", "device/wwid").values())


@pytest.mark.parametrize("kind, pattern, where, identity", REAL)
def test_lab_has_the_same_files(cluster, kind, pattern, where, identity):
    name = next(name for name, text in identities(cluster.nodes[0], pattern, where).items() if text == identity)
    files, links = sys_tree(Disk(kind, 1, identity, "", ()), Block(name, "7:1", SIZE // 512))
    directory = os.path.normpath(f"class/{links[f'class/{name}']}").removeprefix("../devices/")
    wanted = {os.path.relpath(path, directory): str(text) for path, text in files.items() if text is not None}
    read = "".join(f"read -r v <$disk/{path} || :; echo {path}=$v\n" for path in wanted if os.path.basename(path) not in HARDWARE)
    real = dict(line.split("=", 1) for line in cluster.nodes[0].sh(f"disk=$(readlink -f /sys/class/block/{name})\n{read}").splitlines())
    assert real == {path: wanted[path] for path in real}
    exist = " && ".join(f"test -e $disk/{path}" for path in [*wanted, "holders", "slaves", "subsystem", "device"])
    cluster.nodes[0].sh(f"disk=$(readlink -f /sys/class/block/{name}); {exist}")
