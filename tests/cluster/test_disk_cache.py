"""A node uses what is on a shared disk, not what it has read there earlier; and a damaged file system."""
import pytest
from service_tools import attempt, each, sh, until

pytestmark = pytest.mark.long

DISK = "/dev/did/dsk/d1"
ADD = "cluster service add app -n node1,node2 --run 'sleep 9999' --data /srv/app"


@pytest.fixture(scope="module")
def cluster(make_cluster):
    new = make_cluster(nodes=2)
    new.lab.disk_add("one", "32M", kind="scsi")
    until(new, "cldevice list -v d1 | grep -c node | sed s/2/ready/", "ready")
    # The kernel keeps the cache of a disk until its last user closes it.
    sh(new, f"setsid sleep 9998 <{DISK} >/dev/null 2>&1 &", "node2")
    return new


@pytest.fixture(autouse=True)
def empty_disk(cluster):
    yield
    attempt(cluster, "cluster service remove app")
    attempt(cluster, "cldevicegroup delete app-data")
    each(cluster, "sed -i '\\|/srv/app|d' /etc/fstab")
    sh(cluster, f"dd if=/dev/zero of={DISK} bs=1M count=32 conv=fsync")
    each(cluster, f"blockdev --flushbufs {DISK}")


@pytest.mark.parametrize("has_device_group", [True, False])
def test_a_file_system_is_checked_as_the_last_node_has_left_it(cluster, has_device_group):
    """Else fsck recovers it from old blocks, and writes those back."""
    if not has_device_group:
        sh(cluster, f"mkfs.ext4 -q -b 4096 {DISK}")
        each(cluster, f"mkdir -p /srv/app; echo '{DISK} /srv/app ext4 noauto 0 0' >>/etc/fstab")
    sh(cluster, f"{ADD} --disk d1" if has_device_group else ADD)
    sh(cluster, f"blockdev --flushbufs {DISK}; head -c 8K {DISK} | wc -c", "node2")  # as blkid does
    sh(cluster, "mkdir /srv/app/in; echo new >/srv/app/in/file; cluster service move app -n node2")
    assert sh(cluster, "cat /srv/app/in/file", "node2") == "new\n"
    sh(cluster, f"echo more >/srv/app/more; clrg offline app-rg; e2fsck -fn {DISK}", "node2")


def test_a_raw_disk_is_read_as_the_last_node_has_left_it(cluster):
    sh(cluster, "cldevicegroup create -t rawdisk -n node1,node2 -d d1 app-data")
    sh(cluster, "cldevicegroup switch -n node1 app-data")
    sh(cluster, f"cat {DISK} >/dev/null", "node2")
    sh(cluster, f"echo new >{DISK}; cldevicegroup switch -n node2 app-data")
    assert sh(cluster, f"head -c 4 {DISK}", "node2") == "new\n"


def test_a_damaged_file_system_is_repaired_and_does_not_look_full(cluster):
    sh(cluster, f"{ADD} --disk d1; echo old >/srv/app/file; clrg offline app-rg")
    sh(cluster, f"""cldevicegroup switch -n node1 app-data
        bitmap=$(dumpe2fs {DISK} | awk '/Block bitmap at/ {{ print $4; exit }}')
        dd if=/dev/zero of={DISK} bs=4096 seek=$bitmap count=1 conv=fsync
        clrs set -p Thorough_probe_interval=1 app-fs; clrg online -n node1 app-rg""")
    write = "mountpoint /srv/app; echo new | dd of=/srv/app/more conv=fsync; cat /srv/app/file /srv/app/more"
    cluster.wait_for(lambda _: any("old\nnew" in attempt(cluster, write, n)[1] for n in cluster.nodes()),
                     "node1", 60, "the file system takes writes")
