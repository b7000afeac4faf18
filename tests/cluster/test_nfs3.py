"""NFS version 3 with NFS-Ganesha and rpc.statd.  tests/vm/test_nfs.py has the kernel's server and client."""
import pathlib
import shutil
import subprocess

import pytest

from conftest import do

pytestmark = [pytest.mark.long, pytest.mark.timeout(600), pytest.mark.skipif(
    not shutil.which("rpc.statd", path="/usr/sbin:/sbin"), reason="needs packaging/long-packages")]

CLIENT = ["python3", "-c", pathlib.Path(__file__).with_name("nfs3_client.py").read_text(),
          "10.88.0.201", "/ha/home"]
SERVICE = """set -e; mkfs.ext4 -q /dev/did/dsk/d1; clrt register SUNW.HAStoragePlus SUNW.nfs
clrg create -p Pathprefix=/ha nfs-rg; clrslh create -g nfs-rg app1
clrs create -g nfs-rg -t SUNW.HAStoragePlus -p FilesystemMountPoints=/ha disk; clrg online -eM nfs-rg
mkdir /ha/SUNW.nfs /ha/home; echo hello >/ha/home/file; chmod 666 /ha/home/file
echo share -o rw /ha/home >/ha/SUNW.nfs/dfstab.nfs
clrs create -g nfs-rg -t SUNW.nfs -p Resource_dependencies_offline_restart=disk -p Server=GANESHA \
    -p Grace_period=10 -p Version_3=TRUE nfs"""


@pytest.fixture(scope="module")
def cluster(make_cluster):
    made = make_cluster(nodes=3)
    made.lab.disk_add("data", "64M", kind="scsi")
    do(made, "cldevice populate")
    for node in made.nodes():
        made.lab.sh(node, "mkdir /ha; echo /dev/did/dsk/d1 /ha ext4 noauto 0 0 >>/etc/fstab")
    made.lab.sh("node1", SERVICE)
    return made


def answer_after_grace(cluster, owner):
    answers = []
    cluster.wait_for(lambda _: answers.append(cluster.lab.exec("client1", *CLIENT, owner, "try").stdout) or
                     answers[-1] != "grace\n", "node3", 60, "the end of the grace period")
    return answers[-1].strip()


def test_a_lock_survives(cluster):
    def is_reclaimed():
        assert holder.stdout.readline() == "10.88.0.201 granted\n"
        assert answer_after_grace(cluster, "rival") == "denied"

    assert answer_after_grace(cluster, "holder") == "granted"
    for version in 3, 4:
        assert cluster.lab.sh("client1", f"nfs-cat 'nfs://app1/ha/home/file?version={version}'") == "hello\n"
    holder = cluster.lab.popen("client1", *CLIENT, "holder", "hold", stdout=subprocess.PIPE, text=True)
    assert holder.stdout.readline() == "granted\n"
    cluster.lab.sh("node1", "kill -9 $(pidof rpc.statd)")
    is_reclaimed()
    do(cluster, "clrg switch -n node2 nfs-rg")
    is_reclaimed()
    assert cluster.lab.sh("node1", "pidof rpc.statd rpcbind ganesha.nfsd sm-notify; :") == ""
    cluster.lab.crash("node2")
    is_reclaimed()
    holder.kill()


def test_another_status_monitor_is_named(cluster):
    node = cluster.wait_online("nfs-rg")
    do(cluster, "clrs disable nfs")
    do(cluster, "clrs set -p Failover_mode=NONE nfs")
    cluster.lab.sh(node, "rpcbind; mkdir -p /tmp/own/sm; rpc.statd --no-notify -P /tmp/own")
    cluster.cmd("node1", "clrs", "enable", "nfs")
    assert "another rpc.statd runs" in do(cluster, "clrs status nfs")
