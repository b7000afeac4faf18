"""One cluster of virtual machines for all tests of this directory.  The build tree is $BUILD, else build/ in the source tree."""

import os
import pathlib
import sys

import pytest

SOURCE = pathlib.Path(__file__).resolve().parents[2]
BUILD = SOURCE / os.environ.get("BUILD", "build")      # an absolute $BUILD is not changed
LOGS = BUILD / "vm"                                     # the kernel messages of the machines stay there

sys.path[:0] = [str(BUILD / "lab"), str(pathlib.Path(__file__).parent)]
sys.dont_write_bytecode = True

from vm import Machines, each, missing  # noqa: E402
from vm_cluster import Cluster  # noqa: E402

LVM_CONF = """global { system_id_source = "uname" }
activation { udev_sync = 0 udev_rules = 0 monitoring = 0 retry_deactivation = 0 }
devices { obtain_device_list_from_udev = 0 use_devicesfile = 0 }
"""


def pytest_collection_modifyitems(items):
    if lacking := missing():
        for item in items:
            item.add_marker(pytest.mark.skip(reason=lacking))


def _remove_files():
    for pattern in ("*.disk*", "*.agent", "vmlinux", "initrd"):
        for file in LOGS.glob(pattern):
            file.unlink()


@pytest.fixture(scope="session")
def cluster():
    _remove_files()
    with Machines(LOGS) as machines:
        new = Cluster(machines, BUILD)
        try:
            new.create()
            yield new
        finally:
            new.save_logs()
    _remove_files()


@pytest.fixture(scope="session")
def volumes(cluster):
    """The device group vg1, with a file system on /dev/vg1/data.  The cluster refuses it while it is in use."""
    one, two = cluster.nodes
    each(lambda node: node.sh("cat >/etc/lvm/lvm.conf; sync /etc/lvm/lvm.conf", input=LVM_CONF), cluster.nodes)
    two.sh(f"vgcreate vg1 {two.virtio_disk('shared')}; lvcreate -y -L 32M -n data vg1; mkfs.ext4 -q -b 4096 /dev/vg1/data; "
           "mount /dev/vg1/data /mnt; echo acknowledged >/mnt/file")
    create = "cldevicegroup create -t lvm -n node1,node2 vg1"
    assert "volume group vg1 is in use on this node" in one.sh(f"! {create} 2>&1")
    two.sh("umount /mnt")
    one.sh(create)


@pytest.fixture(scope="session")
def global_fs(cluster, volumes):
    """The cluster file system /global/x, on vg1."""
    cluster.nodes[0].sh("cluster mount /dev/vg1/data /global/x")
    cluster.wait_for("test -e /global/x/file", cluster.nodes)


@pytest.fixture(scope="session")
def pair(cluster):
    """The device group data, from one disk of each node.  The group data-rg mounts it at /data."""
    cluster.nodes[1].sh(f"cldevicegroup create -t drbd -d {cluster.disks('own')} --mount /data data")
