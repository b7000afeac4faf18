"""Each file of tests gets a new cluster of virtual machines.  The build tree is $BUILD, else build/ in the source tree."""

import os
import pathlib
import re
import sys

import pytest

SOURCE = pathlib.Path(__file__).resolve().parents[2]
BUILD = SOURCE / os.environ.get("BUILD", "build")      # an absolute $BUILD is not changed
LOGS = BUILD / "vm"                                     # the logs of the machines stay there, in a folder for each file

sys.path[:0] = [str(BUILD / "tools/lab"), str(pathlib.Path(__file__).parent)]
sys.dont_write_bytecode = True

from vm import Machines, each, missing  # noqa: E402
from vm_cluster import Cluster  # noqa: E402
from vm_iscsi import HALVES  # noqa: E402

LVM_CONF = """global { system_id_source = "uname" }
activation { udev_sync = 0 udev_rules = 0 monitoring = 0 retry_deactivation = 0 }
devices { obtain_device_list_from_udev = 0 use_devicesfile = 0 }
"""


def pytest_collection_modifyitems(items):
    if lacking := missing():
        for item in items:
            item.add_marker(pytest.mark.skip(reason=lacking))


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_makereport():
    report = (yield).get_result()
    if report.failed and Machines.latest:
        report.sections.extend(Machines.latest.report())


@pytest.fixture(scope="module")
def machines(request):
    """They still run when the set-up of `cluster` has failed, so the report can show their state."""
    with Machines(LOGS / request.path.stem) as new:
        yield new


@pytest.fixture(scope="module")
def cluster(machines):
    new = Cluster(machines, BUILD)
    new.create()
    return new


@pytest.fixture(scope="module")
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


@pytest.fixture(scope="module")
def global_fs(cluster, volumes):
    """The cluster file system /global/x, on vg1."""
    cluster.nodes[0].sh("cluster mount /dev/vg1/data /global/x")
    cluster.wait_for("test -e /global/x/file", cluster.nodes)


@pytest.fixture(scope="module")
def pair(cluster):
    """The device group data, from one disk of each node.  The group data-rg mounts it at /data."""
    cluster.nodes[1].sh(f"cldevicegroup create -t drbd -d {cluster.disks('own')} --mount /data data")


@pytest.fixture(scope="module")
def mirror(cluster):
    """The device group mirror, with a file system on /dev/md/mirror.  The cluster refuses it as long as it is not safe."""
    one = cluster.nodes[0]
    listing = one.sh("cldevice populate; cldevice list -v")
    disks = [re.search(rf"(d\d+) +node1:{path}\b", listing)[1] for path in one.exec("realpath", *HALVES).stdout.split()]
    create = f"cldevicegroup create -t md -n node1,node2 -d {','.join(disks)} mirror"
    cluster.wait_for(f"test $(cldevice status {' '.join(disks)} | grep -c Ok) = 4", [one])
    assert "is not part of an array" in one.sh(f"! {create} 2>&1")
    one.sh(f"mdadm --create /dev/md/mirror --run -l 1 -n 2 --bitmap=internal --bitmap-chunk=1M --assume-clean {' '.join(HALVES)}; "
           "mkfs.ext4 -q /dev/md/mirror")
    line = re.search(r"ARRAY <ignore> UUID=[\w:]+", one.sh(f"! {create} 2>&1"))[0]
    each(lambda node: node.sh(f"echo '{line}' >>/etc/mdadm/mdadm.conf; sync /etc/mdadm/mdadm.conf"), cluster.nodes)
    assert "is in use on this node" in one.sh(f"! {create} 2>&1")
    one.sh(f"mdadm --stop /dev/md/mirror; {create}")


@pytest.fixture(scope="module")
def global_btrfs(cluster, mirror):
    """The cluster file system /global/b, on the mirror."""
    cluster.nodes[0].sh("cldevicegroup switch -n node1 mirror; mkfs.btrfs -qfK /dev/md/mirror; cluster mount -t btrfs /dev/md/mirror /global/b")
    cluster.wait_for("grep ' /global/b ' /proc/mounts", cluster.nodes)
