"""Two device groups of each kind on one node, and two NFS servers of the kernel."""

import re

import pytest

from conftest import LVM_CONF
from vm import each
from vm_iscsi import HALVES, LEGS

pytestmark = pytest.mark.long

# In all scripts, # stands for 1 or 2.  test_nfs.py explains the root /srv.
NODE_SETUP = r"""
cat >/etc/lvm/lvm.conf
mount -t tmpfs -o mode=755 root /srv
mkdir -p /drbd1/home /drbd2/home /srv/lvm1 /srv/lvm2 /srv/array1 /srv/array2
printf '[exports]\nrootdir=/srv\n' >/etc/nfs.conf
printf '10.88.0.201 app1\n10.88.0.202 app2\n' >>/etc/hosts
"""
SHARE = """
clrg set -p Pathprefix=/srv/drbd# drbd#-rg
clrslh create -g drbd#-rg app#
mkdir -p /srv/drbd#/SUNW.nfs /srv/drbd#/home/data#
echo share -o rw /drbd#/home >/srv/drbd#/SUNW.nfs/dfstab.nfs#
clrs create -g drbd#-rg -t SUNW.nfs -p Server=KERNEL -p Grace_period=10 -p Version_3=TRUE \
    -p Resource_dependencies_offline_restart=$(clrs list -g drbd#-rg -t SUNW.HAStoragePlus) nfs# 2>&1
"""


def sh(node, script, n=0):
    return node.sh(script.replace("#", str(n)), timeout=300)


@pytest.fixture(scope="module")
def nodes(cluster):
    each(lambda node: node.sh(NODE_SETUP, input=LVM_CONF), cluster.nodes)
    return cluster.nodes


@pytest.fixture(scope="module")
def replicated(cluster, nodes):
    for n, serial in (1, "own"), (2, "spare"):
        sh(nodes[0], f"cldevicegroup create -t drbd -d {cluster.disks(serial)} --mount /srv/drbd# drbd#", n)


def write(node, kind, n):
    """A file system that has lost its device would still answer from its cache."""
    sh(node, f"cd /srv/{kind}#; test $(cat name) = {kind}#; date >time; sync time", n)


def check_independence(nodes, kind, device):
    one, two = nodes
    take = f"cldevicegroup switch -n $(hostname) {kind}#; mount {device} /srv/{kind}#"
    for n in (1, 2):
        sh(one, f"{take}; echo {kind}# >/srv/{kind}#/name", n)
    for n, other in (1, 2), (2, 1):
        for old, new in (one, two), (two, one):
            sh(old, f"umount /srv/{kind}#", n)
            sh(new, take, n)
            write(new, kind, n)
            write(one, kind, other)
    sh(one, f"umount /srv/{kind}1; cldevicegroup offline {kind}1; cldevicegroup delete {kind}1")
    write(one, kind, 2)


def test_two_volume_groups(nodes):
    for n, serial in (1, "shared"), (2, "raw"):
        sh(nodes[0], f"vgcreate lvm# {nodes[0].virtio_disk(serial)}; lvcreate -y -L 32M -n data lvm#; "
                     "mkfs.ext4 -q /dev/lvm#/data; cldevicegroup create -t lvm -n node1,node2 lvm#", n)
    check_independence(nodes, "lvm", "/dev/lvm#/data")


def test_two_arrays(cluster, nodes):
    one = nodes[0]
    listing = one.sh("cldevice populate; cldevice list -v")
    for n, links in (1, HALVES), (2, LEGS):
        paths = one.exec("realpath", *links).stdout.split()
        disks = [re.search(rf"(d\d+) +node1:{path}\b", listing)[1] for path in paths]
        cluster.wait_for(f"test $(cldevice status {' '.join(disks)} | grep -c Ok) = 4", [one])
        said = sh(one, "mdadm --create /dev/md/array# --run -l 1 -n 2 --bitmap=internal --assume-clean "
                       f"{' '.join(paths)}; mkfs.ext4 -q /dev/md/array#; mdadm -Db /dev/md/array#; "
                       "mdadm --stop /dev/md/array#", n)
        uuid = re.search(r"UUID=[\w:]+", said)[0]
        for node in nodes:
            node.sh(f"echo 'ARRAY <ignore> {uuid}' >>/etc/mdadm/mdadm.conf")
        sh(one, f"cldevicegroup create -t md -n node1,node2 -d {','.join(disks)} array#", n)
    check_independence(nodes, "array", "/dev/md/array#")


def test_two_drbd_resources(cluster, nodes, replicated):
    one, two = nodes
    for n in (1, 2):
        sh(one, "clrg switch -n node1 drbd#-rg; echo drbd# >/srv/drbd#/name", n)
    for n, other in (1, 2), (2, 1):
        for node in two, one:
            sh(one, f"clrg switch -n {node.name} drbd#-rg", n)
            write(node, "drbd", n)
            write(one, "drbd", other)
    assert one.sh("drbdadm dstate all").split() == ["UpToDate/UpToDate"] * 2


def test_a_second_nfs_server_is_named_and_leaves_the_first_alone(cluster, nodes, replicated):
    one, two = nodes
    sh(one, "clrt register SUNW.nfs; clrg switch -n node1 drbd1-rg; clrg switch -n node2 drbd2-rg")
    assert "share a node" not in sh(one, SHARE, 1)
    assert "a node runs only one NFS server" in sh(two, SHARE, 2)
    daemons = "pgrep -x 'nfsd|nfsdcld|rpc.statd|rpc.mountd|rpcbind'"
    before = one.sh(daemons)
    sh(one, "! clrg switch -n node1 drbd2-rg")
    cluster.wait_for("clrs status -n node2 nfs2 | grep 'Service is online'", [one])
    for n in (1, 2):
        for version in (3, 4):
            cluster.wait_for(f"nfs-ls 'nfs://10.88.0.20{n}/drbd{n}/home?version={version}' | grep data{n}",
                             [cluster.machines.all["storage3"]])
    assert one.sh(daemons) == before


def test_both_drbd_resources_survive_a_crash(cluster, nodes, replicated):
    one, two = nodes
    sh(one, "clrs list | grep ^nfs | xargs -r clrs delete -F; clrg switch -n node2 drbd1-rg drbd2-rg")
    for n in (1, 2):
        sh(two, "echo drbd# >/srv/drbd#/name; sync /srv/drbd#/name", n)
    two.crash()
    cluster.wait_for("test -e /srv/drbd1/name -a -e /srv/drbd2/name", [one])
    for n in (1, 2):
        write(one, "drbd", n)
