"""cluster grow and cluster trim, from a node that is not the primary.

The disks of a lab cannot discard; test_cfs_upkeep.py has one that can.
"""
import os
from pathlib import Path

import pytest
from cluster_lab import Cluster
from clusterlab_lib import Lab
from conftest import BUILD, do
from writer import Writer

pytestmark = pytest.mark.long
CAP_SYS_RESOURCE = 24
STATUS = dict(line.split(":", 1) for line in Path("/proc/self/status").read_text().splitlines())
EXT4_CAN_GROW = int(STATUS["CapEff"], 16) >> CAP_SYS_RESOURCE & 1


@pytest.fixture(scope="module")
def cluster(lab_name):
    cluster = Cluster(Lab(lab_name), str(BUILD / "stage"))
    try:
        cluster.up(nodes=3)
        cluster.lab.disk_add("shared", "320M", kind="scsi", nodes="node1,node2")
        do(cluster, "cldevice populate")
        yield cluster
    finally:
        cluster.lab.down()


@pytest.fixture(params=["ext4 -F -b 4096", "xfs -f", "btrfs -f"], ids=lambda words: words.split()[0])
def fstype(cluster, request):
    """/global/web is mounted, with node1 as its primary."""
    fstype = request.param.split()[0]
    cluster.lab.sh("node1", f"mkfs.{request.param} -q /dev/did/dsk/d1")
    do(cluster, f"cluster mount -t {fstype} d1 /global/web", node="node3")
    do(cluster, "clrg switch -n node1 global-web-rg")
    yield fstype
    do(cluster, "cluster umount /global/web")


def image(cluster):
    return next(cluster.lab.disks.glob("*/shared.*"))


def refusal(cluster, words):
    done = cluster.cmd("node3", *words.split())
    assert done.returncode != 0 and not done.stdout, done
    return done.stderr


def read_size(cluster, node):
    def is_seen(status):
        sizes = {path["node"]: path.get("size") for path in status["disks"][0]["paths"]}
        return all(sizes.values()) and sizes[node] == image(cluster).stat().st_size
    # The cable of a lab keeps the old size until the next write.  The last block is free.
    cluster.lab.sh(node, """disk=/dev/did/dsk/d1; last=$(($(blockdev --getsize64 $disk) / 4096 - 1))
        dd if=/dev/zero of=$disk bs=4096 seek=$last count=1 oflag=direct; losetup --set-capacity $disk""")
    cluster.lab.disk_rescan("shared")
    cluster.wait_for(is_seen, node="node3", why=f"the new size on {node}")


def size_mib(cluster):
    return int(cluster.lab.sh("node3", "df -m --output=size /global/web").split()[1])


def test_grow(cluster, fstype):
    before = size_mib(cluster)
    if fstype != "ext4" or EXT4_CAN_GROW:
        assert "enlarge the device first" in refusal(cluster, "cluster grow /global/web")
    os.truncate(image(cluster), image(cluster).stat().st_size + (256 << 20))
    read_size(cluster, "node1")
    assert "on node2, which could not take over" in refusal(cluster, "cluster grow /global/web")
    read_size(cluster, "node2")
    do(cluster, "cldevice populate")
    cluster.wait_for(lambda s: [int(d["size"]) for d in s["disks"]] == [image(cluster).stat().st_size],
                     why="one disk with the new size")
    if fstype == "ext4" and not EXT4_CAN_GROW:
        assert "CAP_SYS_RESOURCE" in refusal(cluster, "cluster grow /global/web")
        pytest.skip("ext4 grows online only with CAP_SYS_RESOURCE")
    writer = Writer(cluster, "node2")
    assert "/global/web has grown from " in do(cluster, "cluster grow /global/web/", node="node3")
    assert size_mib(cluster) > before + 230
    do(cluster, "clrg switch -n node2 global-web-rg")
    writer.wait_for_more()
    writer.check()
    assert size_mib(cluster) > before + 230


@pytest.mark.parametrize("fstype", ["xfs -f"], indirect=True)
def test_with_a_cut_link(cluster, fstype):
    for link in "priv0", "priv1":
        cluster.lab.cut("node3", link, silent=True)
        try:
            assert "cannot discard blocks" in refusal(cluster, "cluster trim /global/web")
        finally:
            cluster.lab.heal()
        cluster.wait_for(lambda s: {path["status"] for path in s["paths"]} == {"Path online"},
                         why="both links")


@pytest.mark.parametrize("fstype", ["xfs -f"], indirect=True)
@pytest.mark.parametrize("job", ["grow", "trim"])
def test_refusals(cluster, fstype, job):
    assert "not the mount point of a cluster file system" in refusal(cluster, f"cluster {job} /global")
    assert "only root" in refusal(cluster, f"setpriv --reuid=nobody cluster {job} /global/web")
    do(cluster, "clrg offline global-web-rg")
    assert "clresourcegroup online -e global-web-rg" in refusal(cluster, f"cluster {job} /global/web")
    do(cluster, "cluster mount -t none -o bind /shared /bound")
    assert "use the tools of its type" in refusal(cluster, f"cluster {job} /bound")
    do(cluster, "cluster umount /bound")
