"""A device group with a file system, and a service on it, on three real nodes.  A crash loses what was not synced."""

import pytest

from conftest import BUILD, do

from clusterlab_lib import Lab
from cluster_lab import SHORT_HEARTBEAT_MS, Cluster

FSTAB = "/dev/did/dsk/d1 /data ext4 noauto 0 0\n"


@pytest.fixture(scope="module")
def cluster(lab_name):
    cluster = Cluster(Lab(lab_name), str(BUILD / "stage"))
    lab = cluster.lab
    try:
        cluster.up(nodes=3, heartbeat_ms=SHORT_HEARTBEAT_MS)
        lab.disk_add("shared", "32M", kind="scsi", wwid="naa.6001405aaaaaaaaa")
        do(cluster, "cldevice populate")
        lab.exec("node1", "mkfs.ext4", "-q", lab.disk_device("node1", "shared"))
        for node in cluster.nodes():
            lab.exec(node, "sh", "-c", "cat >/etc/fstab", input=FSTAB)
        do(cluster, "cldevicegroup create -t rawdisk -n node1,node2,node3 -d d1 data")
        do(cluster, "clrt register SUNW.HAStoragePlus")
        do(cluster, "clrg create db-rg")
        yield cluster
    finally:
        lab.down()


def primary(cluster, node="node2"):
    status = cluster.status(node)
    return [n["node"] for n in status["device_groups"][0]["nodes"] if n["state"] == "ONLINE"]


def mounted(cluster):
    return [n for n in cluster.nodes() if " /data " in cluster.cmd(n, "cat", "/proc/mounts").stdout]


def test_the_device_group_must_be_named(cluster):
    create = ["clrs", "create", "-g", "db-rg", "-t", "SUNW.HAStoragePlus", "-p", "FilesystemMountPoints=/data"]
    done = cluster.cmd("node1", *create, "-p", "GlobalDevicePaths=nix", "db-disk")
    assert done.returncode != 0 and "there is no device group nix: create it first with cldevicegroup create" in done.stderr
    done = cluster.cmd("node1", *create, "db-disk")
    assert done.returncode != 0 and "/data is on the device group data: add GlobalDevicePaths=data" in done.stderr
    do(cluster, "clrs create -g db-rg -t SUNW.HAStoragePlus -p FilesystemMountPoints=/data -p GlobalDevicePaths=data db-disk")
    do(cluster, "clrg online -eM db-rg")
    assert primary(cluster) == mounted(cluster) == ["node1"]


def test_switch(cluster):
    """The disks move with the service, and the service with the disks."""
    cluster.lab.sh("node1", "echo one >/data/file")
    do(cluster, "clrg switch -n node2 db-rg")
    assert primary(cluster) == mounted(cluster) == ["node2"]
    do(cluster, "cldg switch -n node3 data")
    assert cluster.wait_online("db-rg") == "node3" and mounted(cluster) == ["node3"]
    assert cluster.lab.sh("node3", "cat /data/file") == "one\n"
    assert do(cluster, "clrg explain data").startswith("data: online on node3\n")


def test_crash(cluster):
    node = cluster.wait_online("db-rg")
    cluster.lab.sh(node, "echo two >/data/file; sync; echo lost >/data/lost")
    cluster.lab.crash(node)
    rest = [n for n in cluster.nodes() if n != node]
    cluster.wait_for(lambda s: cluster.group_state(s, "db-rg", node) == "OFFLINE", node=rest[0], why="the death of the node")
    new = cluster.wait_online("db-rg", node=rest[0])
    assert primary(cluster, rest[0]) == [new]
    assert cluster.lab.sh(new, "cat /data/*; ls /data") == "two\nfile\nlost+found\n"
    cluster.lab.boot(node)
    cluster.wait_members(node=rest[0])


def test_maintenance_is_refused_while_the_service_runs(cluster):
    done = cluster.cmd("node1", "cldg", "disable", "data")
    assert done.returncode != 0 and "resource group db-rg is online and depends on data" in done.stderr
    done = cluster.cmd("node1", "cldg", "delete", "data")
    assert done.returncode != 0 and "resource db-disk of group db-rg uses it" in done.stderr
    do(cluster, "clrg offline db-rg")
    do(cluster, "cldg disable data")
    done = cluster.cmd("node1", "clrg", "online", "db-rg")
    assert done.returncode != 0 and "is in maintenance: cldevicegroup enable data first" in done.stderr
    do(cluster, "cldg enable data")
    do(cluster, "clrg online db-rg")
    assert len(mounted(cluster)) == 1


def test_disks_in_use_must_stay(cluster):
    do(cluster, "clrg offline db-rg")
    do(cluster, "cldg switch -n node2 data")
    rows = [("node2", 1, "must stay: device group data uses it here; first: cldevicegroup switch -n node1 data"), ("node1", 0, "can be removed")]
    for node, code, text in rows:
        done = cluster.cmd(node, "cluster", "check-removal", "d1" if node == "node1" else "/dev/did/dsk/d1")
        assert (done.returncode != 0, text in done.stdout) == (bool(code), True), done.stdout + done.stderr


def test_without_preference_the_service_chooses(cluster):
    for line in ("clrg offline db-rg", "cldg offline data", "clrg set -n node3,node2,node1 db-rg", "scconf -c -D name=data,preferenced=false",
                 "clrg online db-rg"):
        do(cluster, line)
    assert primary(cluster, "node1") == mounted(cluster) == ["node3"]


def test_md_needs_reservations(cluster):
    cluster.lab.disk_add("free", "16M", kind="scsi", wwid="naa.6001405ccccccccc")
    do(cluster, "cldevice populate")
    done = cluster.cmd("node1", *"cldg create -t md -n node1,node2 -d d2 mirror".split())
    assert done.returncode != 0 and "disk d2 is not fenced" in done.stderr


def test_a_disk_has_one_device_group(cluster):
    do(cluster, "clrg delete -F db-rg")
    done = cluster.cmd("node1", *"cldg create -t rawdisk -n node2,node1 -d d1 twin".split())
    assert done.returncode != 0 and "disk d1 belongs to device group data already" in done.stderr


def test_a_disk_with_a_mounted_partition_must_stay(cluster):
    lab = cluster.lab
    lab.disk_add("parted", "16M", kind="scsi", wwid="naa.6001405bbbbbbbbb")
    disk = lab.disk_device("node1", "parted")
    lab.sh("node1", f"echo , | sfdisk -q --no-reread --no-tell-kernel {disk}")
    lab.disk_rescan("parted")
    do(cluster, f"cluster check-removal {disk}")
    lab.sh("node1", f"mkdir /part; mkfs.ext4 -q $(realpath {disk})1; mount $(realpath {disk})1 /part")
    done = cluster.cmd("node1", "cluster", "check-removal", disk)
    assert done.returncode != 0 and "1: it is mounted on /part" in done.stdout
