"""The shared disks of the lab must look like real ones, and lose at a power cut what was not synced."""

import subprocess

import pytest

from conftest import LAB_DIR

from clusterlab_lib import Lab, LabError
from test_lab import PANIC, RESTART, cli, remains

pytestmark = pytest.mark.long

CLI = str(LAB_DIR / "clusterlab")


def long(*values):
    return pytest.param(*values, marks=pytest.mark.long)


@pytest.fixture(scope="module")
def lab(make_lab):
    return make_lab(nodes=2, clients=0, boot_hook="")


@pytest.fixture
def disk(lab):
    """A SCSI disk on both nodes."""
    lab.disk_add("d1", "32M", wwid="naa.5000c50015ea71aa")
    yield "d1"
    for node in lab.names():
        if lab.status(node).state == "up":
            lab.sh(node, "umount /mnt 2>/dev/null || :")
        else:
            lab.boot(node)
    lab.disk_remove("d1")


def attribute(lab, node, path):
    return lab.sh(node, f"cat /sys/class/block/{path}").removesuffix("\n")


# ---- what programs see ----

@pytest.mark.parametrize("kind, device, where, wwid", [
    ("scsi", "sda", "device/wwid", "naa.5000c50015ea71aa"),
    ("nvme", "nvme0n1", "wwid", "eui.0025385971b2c3d4"),
    ("virtio", "vda", "serial", "one of the twins"),
    ("scsi", "sda", "device/wwid", ""),
])
def test_disk_looks_like_a_real_one(lab, kind, device, where, wwid):
    lab.disk_add("d", "8M", kind=kind, wwid=wwid, nodes="1")
    assert lab.disk_device("node1", "d") == f"/dev/{device}"
    assert attribute(lab, "node1", f"{device}/{where}") == wwid
    assert attribute(lab, "node1", f"{device}/size") == str(8 * 2048)
    numbers = lab.sh("node1", f"stat -c %Hr:%Lr /dev/{device}").strip()
    assert attribute(lab, "node1", f"{device}/dev") == numbers
    assert lab.sh("node1", f"readlink -f /sys/dev/block/{numbers} /dev/disk/by-path/*; ls /sys/class/block").split() == [
        lab.sh("node1", f"readlink -f /sys/class/block/{device}").strip(), f"/dev/{device}", device]
    assert lab.sh("node1", "lsblk -dno NAME,TYPE | grep -v loop").split() == [device, "disk"]
    assert lab.sh("node2", "ls /sys/class/block; ls /dev").count(device) == 0
    lab.disk_remove("d")
    assert lab.sh("node1", f"ls /sys/class/block /dev/disk/by-path; ls /dev | grep -c {device} || :").split() == [
        "/dev/disk/by-path:", "/sys/class/block:", "0"]


def test_nodes_have_their_own_names_and_links(lab, disk):
    assert cli(lab, "disk", "list").stdout == "d1 33554432 scsi naa.5000c50015ea71aa node1:/dev/sda node2:/dev/sdb\n"
    lab.sh("node1", "mkdir -p /dev/did/dsk && ln -s ../../sda /dev/did/dsk/d1")
    assert lab.exec("node2", "test", "-e", "/dev/did", check=False).returncode == 1


def test_nodes_have_their_own_page_cache(lab, disk):
    read = "head -c5 {0}; dd if={0} iflag=direct bs=4k count=1 status=none | head -c5"
    lab.sh("node1", "exec 3<>/dev/sda; echo first >&3; sync /dev/sda")
    with lab.popen("node2", "sh", "-c", f"exec 3</dev/sdb; {read.format('/dev/sdb')}; echo; read x; {read.format('/dev/sdb')}",
                   stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as reader:
        assert reader.stdout.readline() == "firstfirst\n"
        lab.sh("node1", "exec 3<>/dev/sda; echo again >&3; sync /dev/sda")
        assert reader.communicate("\n")[0] == "firstagain"


LISTEN = """
import socket
NETLINK_KOBJECT_UEVENT = 15
s = socket.socket(socket.AF_NETLINK, socket.SOCK_DGRAM, NETLINK_KOBJECT_UEVENT)
s.bind((0, 1))
s.settimeout(10)
print("ready", flush=True)
while True:
    words = s.recv(4096).decode().split("\\0")
    if "SUBSYSTEM=block" in words and "/loop" not in words[0]:
        print(words[0], *[w for w in words if w.startswith(("DEVNAME", "SUBSYSTEM"))], flush=True)
"""


def test_changes_give_events(lab):
    with lab.popen("node2", "python3", "-c", LISTEN, stdout=subprocess.PIPE, text=True) as listener:
        assert listener.stdout.readline() == "ready\n"
        lab.disk_add("other", "1M", nodes="1")
        lab.disk_add("d", "1M", kind="virtio")
        lab.disk_replace("d")
        for action in ("add", "remove", "add"):
            assert listener.stdout.readline() == f"{action}@/devices/platform/lab-virtio.2/virtio2/block/vdb SUBSYSTEM=block DEVNAME=vdb\n"
        listener.kill()
    lab.disk_remove("d")
    lab.disk_remove("other")


def test_replaced_disk_is_empty_and_in_the_same_slot(lab, disk):
    slot = lab.sh("node1", "ls /dev/disk/by-path; echo data >/dev/sda")
    with pytest.raises(LabError, match="5000: not a valid identity for a disk of kind scsi"):
        lab.disk_replace("d1", "5000")
    assert cli(lab, "disk", "replace", "d1", "--wwid", "naa.5000c50000000002").returncode == 0
    assert lab.sh("node1", "ls /dev/disk/by-path") == slot
    assert attribute(lab, "node2", "sdb/device/wwid") == "naa.5000c50000000002"
    assert lab.sh("node2", "tr -d '\\0' </dev/sdb") == ""


def test_partitions(lab, disk):
    lab.exec("node1", "sfdisk", "-q", "/dev/sda", input="label: gpt\nsize=8M\nsize=16M\n")
    lab.disk_rescan("d1")
    assert lab.sh("node2", "cd /sys/class/block; ls; cat sdb2/partition sdb2/size sdb2/uevent").split() == [
        "sdb", "sdb1", "sdb2", "2", str(16 * 2048), *attribute(lab, "node2", "sdb/sdb2/uevent").split()]
    assert "PARTN=2" in attribute(lab, "node2", "sdb2/uevent")
    assert lab.sh("node2", "readlink -f /dev/disk/by-path/*-part2; lsblk -no NAME,TYPE /dev/sdb2").split() == ["/dev/sdb2", "sdb2", "part"]
    lab.sh("node2", "mkfs.ext4 -q /dev/sdb2; blkid /dev/sdb2")
    lab.exec("node1", "sfdisk", "-q", "--delete", "/dev/sda", "2")
    lab.disk_rescan("d1")
    assert lab.sh("node2", "ls /sys/class/block; ls /dev | grep ^sd; ls /dev/disk/by-path | wc -l").split() == ["sdb", "sdb1"] * 2 + ["2"]


def test_mounted_disk_is_not_removed(lab, disk):
    lab.sh("node1", "mkfs.ext4 -q /dev/sda && mount /dev/sda /mnt")
    with pytest.raises(LabError, match="disk d1 is mounted on node1; clusterlab exec node1 umount /mnt"):
        lab.disk_remove("d1")


def test_wrong_disks_are_refused(lab, disk):
    for args, message in {
        ("add", "d2"): "usage: disk add NAME SIZE",
        ("add", "d1", "1M"): "disk d1 already exists",
        ("add", "d2", "1M", "--kind", "floppy"): "floppy: no such kind of disk; use scsi, nvme, virtio",
        ("add", "d2", "1M", "--nodes", "1,7"): "node7: no such node in lab",
        ("add", "d2", "1M", "--kind", "virtio", "--wwid", "x" * 21): "not a valid identity for a disk of kind virtio",
        ("replace", "d2"): "no disk d2",
        ("pull", "d1"): "usage: disk pull NODE NAME",
        ("pull", "node7", "d1"): "node7: no such node in lab",
    }.items():
        done = cli(lab, "disk", *args)
        assert done.returncode == 1 and message in done.stderr and done.stderr.count("\n") == 1, done.stderr
    assert cli(lab, "disk", "list").stdout.count("\n") == 1


# ---- a power cut ----

def die(lab, node, how):
    if how == "panic":
        lab.spawn(node, "python3", "-c", PANIC.format(RESTART))
        lab.wait_end(node)
    elif how == "power-off":
        subprocess.run(["kill", str(lab.pid(node))], check=True)
        assert lab.wait_end(node).state == "off"
    else:
        if how == "hang":
            lab.freeze(node)
        lab.crash(node)


@pytest.mark.parametrize("how, fs", [("crash", "ext4"), ("panic", "ext4"), ("power-off", "ext4"), long("hang", "ext4"), long("crash", "xfs")])
def test_power_cut_loses_what_was_not_synced(lab, how, fs):
    if subprocess.run(["which", f"mkfs.{fs}"], stdout=subprocess.DEVNULL, check=False).returncode:
        pytest.skip(f"mkfs.{fs} is not installed")
    lab.disk_add("d1", "300M" if fs == "xfs" else "32M", kind="scsi")
    lab.sh("node1", f"mkfs.{fs} -q /dev/sda && mount /dev/sda /mnt && echo synced >/mnt/file && sync /mnt/file && echo written >>/mnt/file")
    die(lab, "node1", how)
    lab.sh("node2", "mount /dev/sdb /mnt")
    assert lab.sh("node2", "cat /mnt/file") == ("synced\nwritten\n" if how == "power-off" else "synced\n")
    lab.sh("node2", "umount /mnt")
    lab.boot("node1")
    assert lab.sh("node1", "mount /dev/sda /mnt && cat /mnt/file && umount /mnt").startswith("synced\n")
    lab.disk_remove("d1")


APPEND = """
import os
file = os.open("/mnt/log", os.O_WRONLY | os.O_CREAT | os.O_APPEND)
for n in range(10 ** 9):
    os.write(file, b"%d\\n" % n)
    os.fsync(file)
    print(n, flush=True)
"""


def test_power_cut_keeps_every_acknowledged_record(lab, disk):
    lab.sh("node1", "mkfs.ext4 -q /dev/sda && mount /dev/sda /mnt")
    with lab.popen("node1", "python3", "-c", APPEND, stdout=subprocess.PIPE, text=True) as writer:
        for _ in range(50):
            writer.stdout.readline()
        lab.crash("node1")
        acknowledged = 50 + len(writer.stdout.read().splitlines())
    records = lab.sh("node2", "mount /dev/sdb /mnt; cat /mnt/log").split()
    assert records == [str(n) for n in range(len(records))] and acknowledged <= len(records) <= acknowledged + 1


def test_power_cut_loses_buffered_writes_to_the_device(lab, disk):
    lab.sh("node1", "exec 3<>/dev/sda; echo first >&3; sync /dev/sda")
    lab.spawn("node1", "sh", "-c", "exec 3<>/dev/sda; echo again >&3; touch /tmp/written; exec sleep 4716")
    lab.sh("node1", "until [ -e /tmp/written ]; do :; done", timeout=5)
    assert lab.sh("node1", "head -c5 /dev/sda") == "again"
    lab.crash("node1")
    assert lab.sh("node2", "head -c5 /dev/sdb") == "first"


# ---- cables ----

READ = "dd if={} iflag=direct bs=512 count=1 status=none | head -c4"


def test_pulled_disk_fails_on_one_node(lab, disk):
    lab.sh("node1", "mkfs.ext4 -q /dev/sda && mount /dev/sda /mnt")
    assert cli(lab, "disk", "pull", "node1", "d1").returncode == 0
    assert cli(lab, "disk", "list").stdout.endswith("node1:/dev/sda (pulled) node2:/dev/sdb\n")
    assert attribute(lab, "node1", "sda/device/state") == "transport-offline"
    assert "Input/output error" in lab.exec("node1", "sh", "-c", READ.format("/dev/sda"), check=False).stderr
    assert lab.exec("node1", "sh", "-c", "echo x >/mnt/file && sync /mnt/file", check=False).returncode != 0
    lab.sh("node2", READ.format("/dev/sdb"))
    assert cli(lab, "disk", "plug", "node1", "d1").returncode == 0
    assert attribute(lab, "node1", "sda/device/state") == "running"
    lab.sh("node1", f"umount /mnt; mount /dev/sda /mnt; [ ! -s /mnt/file ] && {READ.format('/dev/sda')}")


@pytest.mark.parametrize("end", ["unhang", "crash", long("pull")])
def test_hung_disk_does_not_answer(lab, disk, end):
    lab.sh("node1", "exec 3<>/dev/sda; echo text >&3")
    lab.disk_cable("node1", "d1", "hung")
    with lab.popen("node1", "sh", "-c", READ.format("/dev/sda"), stdout=subprocess.PIPE, text=True) as reader:
        with pytest.raises(subprocess.TimeoutExpired):
            reader.wait(0.3)
        assert lab.sh("node2", READ.format("/dev/sdb")) == "text"
        if end == "crash":
            lab.crash("node1")
        else:
            cli(lab, "disk", end, "node1", "d1")
        assert reader.communicate(timeout=5)[0] == ("text" if end == "unhang" else "")


# ---- nothing remains ----

@pytest.mark.parametrize("moment", [0, *map(long, range(1, 8))])
def test_down_after_a_killed_change(lab_name, moment):
    name = lab_name[:28] + "-k"
    before = remains(name)
    lab = Lab(name)
    lab.up(nodes=2, clients=0, boot_hook="")
    with subprocess.Popen([CLI, "--lab", name, "disk", "add", "d", "8M", "--kind", "nvme"]) as add:
        try:
            add.wait(timeout=0.08 + 0.01 * moment)
        except subprocess.TimeoutExpired:
            add.kill()
    lab.down()
    assert remains(name) == before
