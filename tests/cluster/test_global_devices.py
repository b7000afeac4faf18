"""Global devices: node1 and node2 have a path to the disk, node3 has none."""
import contextlib
import struct

import pytest

from conftest import do
from writer import Writer

from clusterlab_lib import LabError
from cluster_lab import SHORT_HEARTBEAT_MS

DISK, DIRECT, GROUP = "/dev/global/dsk/d1", "/dev/did/dsk/d1", "global-d1-rg"
MIB = 1 << 20
PARTITIONS = [(1 * MIB, 15 * MIB), (16 * MIB, 8 * MIB)]         # start, size


def wait_until(cluster, node, command):
    cluster.wait_for(lambda _: cluster.lab.exec(node, "sh", "-c", command, check=False).returncode == 0, node=node, why=command)


def share(cluster):
    do(cluster, "cldevice share d1", node="node3")
    for node in cluster.nodes():
        wait_until(cluster, node, "test -f /dev/global/rdsk/d1s2")


@pytest.fixture(scope="module")
def cluster(make_cluster):
    cluster = make_cluster(nodes=3, heartbeat_ms=SHORT_HEARTBEAT_MS)
    cluster.lab.disk_add("data", "32M", nodes="1,2", wwid="naa.6001405aaaaaaaaa")
    table = b"".join(struct.pack("<4xB3xII", 0x83, start // 512, size // 512) for start, size in PARTITIONS)
    sector = bytes(446) + table.ljust(64, b"\0") + b"\x55\xaa"
    device = cluster.lab.disk_device("node1", "data")
    cluster.lab.exec("node1", "sh", "-c", f"basenc -d --base16 | dd of={device} conv=fsync", input=sector.hex().upper())
    cluster.lab.disk_rescan("data")
    do(cluster, "cldevice populate")
    share(cluster)
    return cluster


def refused(cluster, line, node="node3"):
    done = cluster.cmd(node, *line.split())
    assert done.returncode != 0, line
    return done.stdout + done.stderr


def write_direct(cluster, node, offset, text):
    cluster.lab.sh(node, f"printf {text} | dd of={DIRECT} seek={offset // 512} conv=sync oflag=direct")


def read(cluster, path, offset, length):
    return cluster.lab.sh("node3", f"dd if={path} bs={length} count=1 skip={offset} iflag=skip_bytes")


def primary_and_other(cluster):
    primary = cluster.wait_online(GROUP, node="node3")
    return primary, "node2" if primary == "node1" else "node1"


def test_both_paths_see_the_same_data(cluster):
    for text in ("first", "later"):
        write_direct(cluster, "node2", MIB + 512, text)
        assert read(cluster, f"{DISK}s1", 512, 5) == read(cluster, DISK, MIB + 512, 5) == text
    cluster.lab.sh("node3", f"printf the-w | dd of={DISK}s1 seek=508 oflag=seek_bytes")         # parts of two sectors
    assert cluster.lab.sh("node2", f"dd if={DIRECT} skip={MIB // 512} count=2 iflag=direct").strip("\0") == "the-water"


def test_a_write_ends_with_its_partition(cluster):
    write_direct(cluster, "node2", 24 * MIB - 512, "last")
    write_direct(cluster, "node2", 24 * MIB, "next")
    assert "No space left" in refused(cluster, f"dd if=/dev/zero of={DISK}s2 bs=100000 seek=82")
    assert read(cluster, DISK, 24 * MIB - 512, 516) == "\0" * 512 + "next"
    assert cluster.lab.sh("node3", f"stat -Lc %s {DISK} {DISK}s2").split() == [str(32 * MIB), str(8 * MIB)]


def test_what_is_refused(cluster):
    nobody = "setpriv --reuid=65534 --regid=65534 --clear-groups"
    for line, why in [(f"{nobody} head -c1 {DISK}", "Permission denied"), (f"chmod 666 {DISK}", "not permitted"),
                      (f"{nobody} /usr/cluster/bin/cldevice attach d1", "root"), ("rm /dev/global/.devices/d1/d1", "not permitted"),
                      ("cldevice share d1", "shares the disk already"), ("cldevice share d9", "no disk of this cluster"),
                      ("cldevice attach d1s7", "no such partition"), ("cldevice unshare d1s1", "give d1"),
                      ("cluster mount -t device d1 /x", "use cldevice share"), (f"cluster check-removal {DISK}", "has no path to it")]:
        assert why in refused(cluster, line)
    assert "device group disk-d1 uses it here" in refused(cluster, f"cluster check-removal {DISK}", primary_and_other(cluster)[0])


def test_a_dry_run_changes_nothing(cluster):
    assert f"delete -F {GROUP}" in do(cluster, "cldevice unshare --dry-run d1")
    assert GROUP in do(cluster, "clrg list")


def test_switch(cluster):
    writer, other = Writer(cluster, "node3", f"{DISK}s1", append=False), primary_and_other(cluster)[1]
    do(cluster, f"cldevicegroup switch -n {other} disk-d1")
    cluster.wait_online(GROUP, on=other)
    writer.wait_for_more()
    writer.check()


@pytest.mark.long
def test_the_names_need_no_server(cluster):
    """LVM and mdadm look at each name in /dev, also while a device group moves."""
    do(cluster, f"clrg offline {GROUP}")
    try:
        for node in cluster.nodes():
            sizes = cluster.lab.sh(node, f"timeout 20 sh -c 'stat -Lc %s {DISK}s2 /dev/global/.devices/d1/*'")
            assert sizes.split() == [str(size * MIB) for size in (8, 32, 15, 8)]
    finally:
        do(cluster, f"clrg online {GROUP}")


@pytest.mark.long
def test_an_answered_write_is_not_repeated(cluster):
    """A node keeps a write for up to a second, and tells it to the next server."""
    primary = primary_and_other(cluster)[0]
    cluster.lab.sh(primary, f"printf old >{DISK}s1; pkill -STOP -x cfs_serve")
    write_direct(cluster, primary, MIB, "new")
    cluster.lab.sh(primary, "pkill -KILL -x cfs_serve")
    assert read(cluster, f"{DISK}s1", 0, 3) == "new"


@pytest.mark.long
def test_the_primary_loses_its_path_again_and_again(cluster):
    writers = [Writer(cluster, "node3", f"{DISK}s1", append=False), Writer(cluster, "node1", f"{DISK}s2", append=False)]
    for _ in range(8):
        primary, other = primary_and_other(cluster)
        cluster.lab.disk_cable(primary, "data", "pulled")
        try:
            cluster.wait_online(GROUP, on=other)
            for writer in writers:
                writer.wait_for_more()
        finally:
            cluster.lab.disk_cable(primary, "data", "ok")
        cluster.wait_for(lambda _: "Fail" not in do(cluster, "cldevice status"), timeout=60, why="the path")
    for writer in writers:
        writer.check()


@pytest.mark.long
def test_programs_wait_while_no_path_works(cluster):
    writer = Writer(cluster, "node3", f"{DISK}s1", append=False)
    for node in reversed(primary_and_other(cluster)):
        cluster.lab.disk_cable(node, "data", "pulled")
    cluster.wait_for(lambda _: do(cluster, "cldevice status").count("Fail") == 2, why="the failed paths")
    cluster.wait_for(lambda s: all(cluster.group_state(s, GROUP, n) == "OFFLINE" for n in ("node1", "node2")), why="the end of the tries")
    assert "no node serves the disk" in refused(cluster, "cldevice attach d1")
    cluster.lab.disk_cable("node2", "data", "ok")
    cluster.wait_for(lambda _: do(cluster, "cldevice status").count("Fail") == 1, why="the path")
    do(cluster, f"clresourcegroup online -n node2 {GROUP}")
    cluster.lab.disk_cable("node1", "data", "ok")
    writer.wait_for_more()
    writer.check()
    cluster.wait_for(lambda _: "Fail" not in do(cluster, "cldevice status"), why="the other path")


@pytest.mark.long
def test_a_file_system_on_a_loop_device_survives_crashes(cluster):
    lab = cluster.lab
    loop = do(cluster, "cldevice attach d1s1", node="node3").strip()
    try:
        assert do(cluster, f"cldevice attach {DISK}s1", node="node3").strip() == loop
        lab.sh("node3", f"mkfs.ext4 -qF {loop} && mount {loop} /mnt")
        assert "is in use" in refused(cluster, "cldevice detach d1s1")
        writer = Writer(cluster, "node3", "/mnt/lines")
        for _ in range(2):
            primary, other = primary_and_other(cluster)
            lab.crash(primary)
            cluster.wait_online(GROUP, on=other, node="node3")
            writer.wait_for_more()
            lab.boot(primary)
            cluster.wait_members(node="node3")
            wait_until(cluster, primary, f"test -f {DISK}s1")
        writer.check()
        lab.sh("node3", "umount /mnt")
    except BaseException:
        lab.exec("node3", "losetup", "-d", loop, check=False)           # it belongs to the host
        raise
    do(cluster, "cldevice detach d1s1", node="node3")
    assert "not attached" in refused(cluster, "cldevice detach d1s1")
    last = lab.sh("node2", f"e2fsck -fn {DISK}s1 >&2 && mount -o loop {DISK}s1 /mnt && tail -n 1 /mnt/lines && umount /mnt")
    assert int(last) == writer.last()


@pytest.mark.long
def test_resources_know_the_names(cluster):
    cluster.lab.sh("node3", f"mkfs.ext4 -qF -b 4096 {DISK}s1")
    assert f"Device={DIRECT}s1 " in do(cluster, f"cluster mount {DISK}s1 /global/web")
    do(cluster, "cluster umount /global/web")
    for node in ("node1", "node2"):
        cluster.lab.sh(node, f"mkdir /data; echo {DISK}s1 /data ext4 noauto 0 0 >>/etc/fstab")
    for line in ("clrt register SUNW.HAStoragePlus", "clrg create -n node3,node1 raw-rg", "clrg create -n node1,node2 files-rg",
                 "clrs create -g raw-rg -t SUNW.HAStoragePlus -p GlobalDevicePaths=/dev/global/rdsk/d1s2 raw",
                 "clrs create -g files-rg -t SUNW.HAStoragePlus -p GlobalDevicePaths=disk-d1 -p FilesystemMountPoints=/data files",
                 "clrg online -eM raw-rg files-rg"):
        do(cluster, line)
    assert cluster.wait_online("raw-rg") == "node3"
    assert cluster.lab.sh(cluster.wait_online("files-rg"), "findmnt -no SOURCE /data").startswith("/dev/sd")
    assert "resource raw needs it" in refused(cluster, "cldevice unshare d1")
    create = "clrs create -g files-rg -t SUNW.HAStoragePlus -p GlobalDevicePaths="
    assert "belongs to resource raw" in refused(cluster, f"{create}{DIRECT}s2 twice")
    do(cluster, "clrs delete -F raw files")
    do(cluster, f"{create}{DISK} whole")                # the server of the disk does not own it
    do(cluster, "clrg delete -F raw-rg files-rg")


@pytest.mark.long
def test_it_is_there_after_a_power_cut_of_all_nodes(cluster):
    cluster.lab.sh("node3", f"printf kept >{DISK}s1")
    for node in cluster.nodes():
        with contextlib.suppress(LabError):     # the last one may have panicked meanwhile
            cluster.lab.crash(node)
    for node in cluster.nodes():
        cluster.lab.wait_end(node)
        cluster.lab.boot(node)
    cluster.wait_members()
    wait_until(cluster, "node3", f"test -f {DISK}s1")
    assert read(cluster, f"{DISK}s1", 0, 4) == "kept"


@pytest.mark.long
def test_unshare_and_share_again(cluster):
    for text in ("one", "two"):         # the second time, the old server and the new one both have epoch 1
        cluster.lab.sh("node3", f"printf old >{DISK}s1")
        do(cluster, "cldevice unshare d1")
        wait_until(cluster, "node1", f"test -b {DISK}")
        wait_until(cluster, "node3", f"readlink {DISK} | grep -q remote")
        assert "first: cldevice share d1" in refused(cluster, "cldevice attach d1")
        write_direct(cluster, "node1", MIB, text)
        share(cluster)
        assert read(cluster, f"{DISK}s1", 0, 3) == text
