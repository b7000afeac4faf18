"""Changes of storage that take several steps: each one works, or leaves nothing behind."""
import pytest

from conftest import do

pytestmark = pytest.mark.long

DISK = "/dev/did/dsk/d1"
FILES = "clrs create -g web-rg -t SUNW.HAStoragePlus -p FilesystemMountPoints=/data"


@pytest.fixture(scope="module")
def cluster(make_cluster):
    cluster = make_cluster(nodes=3)
    cluster.lab.disk_add("data", "32M", kind="scsi", wwid="naa.6001405aaaaaaaaa")
    do(cluster, "cldevice populate")
    cluster.lab.sh("node1", f"mkfs.ext4 -q -b 1024 {DISK}")
    do(cluster, "clrt register SUNW.HAStoragePlus SUNW.gds")
    return cluster


def mount_files(cluster, by_id=True):
    for node in cluster.nodes():
        cluster.lab.sh(node, f"ln -sf {DISK} /etc/mydisk; echo {DISK if by_id else '/etc/mydisk'} /data ext4 noauto 0 0 >/etc/fstab")
    for line in "clrg create -n node2,node1 web-rg", f"{FILES} files", "clrg online -eM web-rg":
        do(cluster, line)


@pytest.mark.parametrize("by_id", [True, False])
def test_a_mounted_disk_gets_no_device_group(cluster, by_id):
    mount_files(cluster, by_id)
    for line in "cldevice share d1", "cldg create -t rawdisk -n node1,node2 -d d1 disk-d1":
        said = do(cluster, line, 10)
        assert "d1 belongs to resource files" in said and "with GlobalDevicePaths=disk-d1" in said
        assert do(cluster, "cldg list") == ""
    for line in ("clrs delete -F files", "cldg create -t rawdisk -n node1,node2 -d d1 disk-d1", f"{FILES} -p GlobalDevicePaths=disk-d1 files",
                 "cldevice share d1"):
        do(cluster, line)
    assert cluster.wait_online("web-rg") == cluster.wait_online("global-d1-rg")
    for line in "cldevice unshare d1", "clrg delete -F web-rg", "cldg delete disk-d1":
        do(cluster, line)


def test_a_failed_mount_leaves_nothing(cluster):
    said = do(cluster, "cluster mount d1 /global/web", 10)
    assert "mkfs.ext4 -b 4096" in said and "Validate refused" in said and "steps were undone" in said
    assert do(cluster, "cldg list") == do(cluster, "clrg list") == ""
    do(cluster, "clrg create global-d1-rg")
    assert cluster.cmd("node1", "cldevice", "share", "d1").returncode != 0
    assert do(cluster, "cldg list") == ""
    do(cluster, "cldg create -t rawdisk -n node1,node2 -d d1 disk-d1")
    do(cluster, "cluster mount d1 /global/web", 10)
    for line in "clrg delete global-d1-rg", "cldg delete disk-d1":      # what was there before stays
        do(cluster, line)


def test_apply_restores_services_on_storage(cluster):
    def tables():
        return [line for line in do(cluster, "cluster export --text").splitlines() if line.startswith(("rs.", "rg."))]
    mount_files(cluster)
    cluster.lab.sh("node2", "printf '#!/bin/sh\\nexec sleep 1000\\n' >/data/run; chmod +x /data/run")
    for node in cluster.nodes():
        cluster.lab.sh(node, "echo /data/lost+found /srv/www none bind,noauto 0 0 >>/etc/fstab")
    do(cluster, "clrs create -g web-rg -t SUNW.HAStoragePlus -p FilesystemMountPoints=/srv/www -p Resource_dependencies=files pages")
    for name, needs in ("web", "pages"), ("cache", "web,files"):
        do(cluster, f"clrs create -g web-rg -t SUNW.gds -p Network_aware=FALSE -p Start_command=/data/run -p Resource_dependencies={needs} {name}")
    before = tables()
    cluster.lab.sh("node1", "cluster export --text >/etc/good; sed /^rs.cache/s,/data/run,/data/nix, /etc/good >/etc/bad")
    do(cluster, "clrg delete -F web-rg")
    said = do(cluster, "cluster apply /etc/bad", 10)
    assert "/data/nix" in said.split("Validate refused")[1] and said.endswith("The earlier steps were undone.\n")
    assert do(cluster, "clrg list") == ""
    do(cluster, "cluster apply /etc/good")
    assert tables() == before
    cluster.wait_for(lambda _: "Online" in do(cluster, "clrs status cache"), why="the last resource")
    do(cluster, "clrg delete -F web-rg")
