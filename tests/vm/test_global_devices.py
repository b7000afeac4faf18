"""A logical volume, an array and a CD-ROM drive as global devices."""

import pytest

from vm_cluster import Cluster

pytestmark = pytest.mark.long

FILE, VOLUME = "/dev/global/dsk/vg1-raw", "/dev/vg1/raw"


@pytest.mark.usefixtures("volumes")
def test_a_logical_volume(cluster: Cluster) -> None:
    """LVM searches /dev, also while the volume has no server."""
    one, two = cluster.nodes
    one.sh("cldevicegroup switch -n node1 vg1; lvcreate -y -L 4M -n raw vg1")
    one.sh(f"cldevice share {VOLUME}")
    for primary, other in (two, one), (one, two):
        cluster.wait_for(f"test -f {VOLUME}", [primary])
        primary.sh(f"printf {primary.name} | dd of={VOLUME} conv=sync")
        primary.sh(f"cldevicegroup switch -n {primary.name} vg1; test -b {VOLUME}")
        assert other.sh(f"head -c5 {FILE}") == primary.sh(f"head -c5 {VOLUME}") == primary.name
    cluster.wait_for(f"test -f {VOLUME}", [two])
    one.sh("clresourcegroup offline global-vg1-raw-rg")
    assert "vg1" in two.sh("timeout 60 vgs --foreign")
    one.sh("cldevice unshare vg1-raw; lvremove -y vg1/raw")
    cluster.wait_for("test ! -e /dev/vg1", [two])


@pytest.mark.usefixtures("mirror")
def test_an_array(cluster: Cluster) -> None:
    """mdadm does not replace a link."""
    one, two = cluster.nodes
    array = "/dev/md/mirror"
    one.sh(f"cldevicegroup switch -n node1 mirror; cldevice share {array}")
    for primary, other in (two, one), (one, two):
        cluster.wait_for(f"test -f {array}", [primary])
        primary.sh(f"printf {primary.name} | dd of={array} conv=sync")
        primary.sh(f"cldevicegroup switch -n {primary.name} mirror; test -b {array}")
        cluster.wait_for(f"test -f {array}", [other])
        assert other.sh(f"head -c5 {array}") == primary.sh(f"head -c5 {array}") == primary.name
    one.sh("cldevice unshare md-mirror")
    cluster.wait_for(f"test ! -L {array}", [two])


def test_a_cdrom(cluster: Cluster) -> None:
    one, two = cluster.nodes
    two.sh("modprobe sr_mod; modprobe scsi_debug ptype=5 dev_size_mb=4 sector_size=2048")
    cluster.wait_for("test -b /dev/did/dsk/d1024", [two])
    two.sh("cldevice share d1024")
    cluster.wait_for("test -f /dev/global/dsk/d1024", [one])
    assert one.sh("cksum </dev/global/dsk/d1024") == two.sh("cksum </dev/did/dsk/d1024")
    assert one.sh("stat -Lc %s /dev/global/dsk/d1024") == f"{4 << 20}\n"
    two.sh("cldevice unshare d1024; modprobe -r scsi_debug")
