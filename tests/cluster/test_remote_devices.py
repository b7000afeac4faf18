"""Disks and tape drives that only other nodes have.  A file or a pipe stands in for the tape drive of node3;
tests/vm/test_tapes.py has the driver of the kernel."""
import concurrent.futures

import pytest

from conftest import do
from test_new_disks import DRIVES, claimed, partition, plug, wait

pytestmark = pytest.mark.long

TAPE = "/dev/global/rmt/1023n"


@pytest.fixture(scope="module")
def cluster(make_cluster):
    return make_cluster(nodes=3)


def far_disk(cluster, name, nodes="1"):
    disk = plug(cluster, name, nodes)
    cluster.lab.sh("node1", f"echo {name} | dd of=/dev/did/dsk/{disk} conv=sync oflag=direct")
    wait(cluster, "node3", f"test -f /dev/global/dsk/{disk}")
    return disk


def failure(cluster, node, script):
    got = cluster.cmd(node, "sh", "-c", script)
    assert got.returncode != 0, got.stdout
    return got.stderr


def test_the_first_open_brings_the_group_online(cluster):
    disk = far_disk(cluster, "first")
    assert cluster.lab.sh("node3", f"stat -Lc %s /dev/global/rdsk/{disk}") == f"{32 << 20}\n"
    cluster.lab.sh("node3", "ls -lLR /dev/global/dsk /global/.devices/node@1")
    cluster.lab.sh("node3", "! grep -r . /dev/global/.remote")
    assert "Offline" in do(cluster, f"cldg status dsk/{disk}") and not claimed(cluster, disk)
    assert cluster.lab.sh("node3", f"head -n1 /global/.devices/node@1/dev/did/dsk/{disk}") == "first\n"
    assert " Online" in do(cluster, f"cldg status dsk/{disk}")
    do(cluster, f"cldevice unshare {disk}")
    wait(cluster, "node2", f"readlink /dev/global/dsk/{disk} | grep -q remote")
    cluster.lab.sh("node2", f"echo again | dd of=/dev/global/dsk/{disk} conv=sync")
    assert cluster.lab.sh("node1", f"dd if=/dev/did/dsk/{disk} count=1 iflag=direct | head -n1") == "again\n"


def test_mount_resolves_the_name_before_it_opens_it(cluster):
    disk = far_disk(cluster, "mounted")
    cluster.lab.sh("node1", f"mkfs.ext4 -q -L far /dev/did/dsk/{disk}")
    cluster.lab.sh("node3", f"mount /dev/global/dsk/{disk} /mnt && test -d /mnt/lost+found && umount /mnt")


def test_many_programs_are_the_first(cluster):
    disk = far_disk(cluster, "many")
    wait(cluster, "node2", f"test -f /dev/global/dsk/{disk}")
    with concurrent.futures.ThreadPoolExecutor(6) as pool:
        read = pool.map(cluster.lab.sh, ["node2", "node3"] * 3, [f"head -n1 /dev/global/dsk/{disk}"] * 6)
    assert set(read) == {"many\n"}


def test_an_open_fences_no_disk_of_another_cluster(cluster):
    disk = far_disk(cluster, "foreign", "1,2")
    assert "No such device" in failure(cluster, "node3", f"head -n1 /dev/global/dsk/{disk}")
    assert not claimed(cluster, disk)
    do(cluster, f"cldevice populate {disk}")
    wait(cluster, "node3", f"head -n1 /dev/global/dsk/{disk} | grep -q foreign")


def test_a_partition_is_the_first(cluster):
    disk = far_disk(cluster, "parted", "1,2")
    partition(cluster, "parted", disk)
    do(cluster, f"cldevice populate {disk}")
    wait(cluster, "node3", f"echo precious | dd of=/dev/global/dsk/{disk}s1 conv=sync")
    cluster.lab.sh("node1", f"dd if=/dev/did/dsk/{disk}s1 count=1 iflag=direct | grep -q precious")
    wait(cluster, "node3", f"! test -L /dev/global/dsk/{disk}s3")


def test_slice_2_is_the_whole_disk_only_without_partitions(cluster):
    disk = far_disk(cluster, "sliced", "1,2")
    do(cluster, f"cldevice share {disk}")
    wait(cluster, "node3", f"head -n1 /dev/global/dsk/{disk}s2 | grep -q sliced")
    partition(cluster, "sliced", disk)
    assert "No such device" in failure(cluster, "node3", f"echo | dd of=/dev/global/dsk/{disk}s2")


def test_an_open_shares_no_quorum_device(cluster):
    disk = plug(cluster, "votes")
    do(cluster, f"clquorum add {disk}")
    assert "node3" not in do(cluster, f"clquorum show {disk}")
    cluster.wait_for(lambda _: "keys on it" in cluster.lab.sh(
        "node3", f"! head -c1 /dev/global/dsk/{disk} 2>&1 && cat /var/log/cluster/*"), why="the refusal")
    do(cluster, f"clquorum remove {disk}")


def test_a_disk_that_is_gone_keeps_its_id_while_a_group_has_it(cluster):
    disk = far_disk(cluster, "gone")
    cluster.lab.sh("node3", f"head -c1 /dev/global/dsk/{disk}")
    do(cluster, f"cldevice unshare {disk}")
    cluster.lab.disk_remove("gone")
    cluster.wait_for(lambda s: all(d["status"] == "Fail" for d in s["disks"] if d["name"] == disk),
                     why="its loss")
    assert f"device group disk-{disk} has it" in do(cluster, "cldevice clear", code=9)
    assert f"device group disk-{disk} has it" in do(cluster, "scdidadm -C", code=1)
    for line in f"cldg offline disk-{disk}", f"cldg delete disk-{disk}", "cldevice clear":
        do(cluster, line)
    assert disk not in do(cluster, "cldevice list").split()


def test_only_root_opens_it(cluster):
    disk = far_disk(cluster, "secret")
    assert "Permission denied" in failure(cluster, "node3", f"runuser -u nobody head /dev/global/dsk/{disk}")
    assert "Offline" in do(cluster, f"cldg status dsk/{disk}")


def test_a_resource_needs_a_shared_disk(cluster):
    disk = far_disk(cluster, "needed")
    do(cluster, "clrt register SUNW.HAStoragePlus")
    do(cluster, "clrg create -n node3 far-rg")
    create = f"clrs create -g far-rg -t SUNW.HAStoragePlus -p GlobalDevicePaths=/dev/global/dsk/{disk} far"
    assert "needs cldevice share" in failure(cluster, "node3", f"/usr/cluster/bin/{create}")


def test_the_names_return_with_a_new_globald(cluster):
    disk = far_disk(cluster, "killed")
    old = cluster.lab.sh("node3", "pgrep -x globald").strip()
    cluster.lab.sh("node3", f"kill -9 {old}")
    wait(cluster, "node3", f"head -n1 /dev/global/dsk/{disk} | grep -q killed")
    assert cluster.lab.sh("node3", "grep -c /dev/global/.remote /proc/mounts") == "1\n"


@pytest.fixture(scope="module")
def drive(cluster):
    cluster.lab.exec("node3", "sh", "-ec", DRIVES + "head -c 3M /dev/urandom >/dev/nst0")
    do(cluster, "cldevice populate")
    wait(cluster, "node1", f"test -f {TAPE} && head -c1 {TAPE} >/dev/null")


def test_a_tape_drive_is_read_from_any_node(cluster, drive):
    whole = cluster.lab.sh("node3", "md5sum </dev/nst0")
    for size in "10k", "512k", "2M":
        assert cluster.lab.sh("node1", f"dd if={TAPE} bs={size} | md5sum") == whole
    assert "needs no sharing" in do(cluster, "cldevice share d1023", code=9)


def test_errors_of_the_drive_reach_the_program(cluster, drive):
    assert "No such file" in failure(cluster, "node1", "cat /dev/global/rmt/1023")
    assert "Invalid argument" in failure(cluster, "node1", f"dd if=/dev/zero of={TAPE} bs=513k count=1")
    # The record arrives, but a file refuses the command that empties the buffer of a drive.
    assert "Inappropriate ioctl" in failure(cluster, "node1", f"echo record | dd of={TAPE}")
    assert cluster.lab.sh("node3", "head -n1 /dev/nst0") == "record\n"


def test_a_node_with_another_key_gets_no_tape(cluster, drive):
    key = "/etc/corosync/authkey"
    cluster.lab.sh("node1", f"head -c 128 /dev/urandom >/run/other; mount --bind /run/other {key}")
    try:
        assert "No such device" in failure(cluster, "node1", f"head -c1 {TAPE}")
    finally:
        cluster.lab.sh("node1", f"umount {key}")


def test_the_node_of_the_drive_dies(cluster, drive):
    """One program waits for a record meanwhile.  That delays no other."""
    cluster.lab.sh("node3", "rm /dev/nst0; mkfifo /dev/nst0")
    with concurrent.futures.ThreadPoolExecutor(1) as pool:
        reader = pool.submit(failure, cluster, "node1", f"head -c1 <>{TAPE}")
        wait(cluster, "node3", "ls -l /proc/$(pgrep -x globald)/fd | grep -q nst0")
        cluster.lab.sh("node1", "ls -lL /dev/global/rmt")
        cluster.lab.crash("node3")
        assert "Input/output error" in reader.result(60)
    assert "No such device" in failure(cluster, "node1", f"head -c1 {TAPE}")
