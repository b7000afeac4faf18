"""SUNW.nfs with both servers, and the NFS client of the kernel on a third machine.  The client keeps an open file and its lock."""

import shutil

import pytest

from conftest import BUILD, LOGS
from vm import Machines, wait
from vm_cluster import Cluster

pytestmark = [pytest.mark.long, pytest.mark.skipif(not shutil.which("rpc.nfsd", path="/usr/sbin"), reason="there is no nfs-kernel-server")]

# Appends each word that it is told.  Linux refuses the write with EIO if the lock was lost.
HOLDER = """
import fcntl, os
fd = os.open("/mnt/file", os.O_RDWR | os.O_CREAT | os.O_SYNC)
fcntl.lockf(fd, fcntl.LOCK_EX)
for line in open(os.open("/run/words", os.O_RDWR)):
    os.write(fd, line.encode())
    print(line, end="", flush=True)
"""
# The kernel cannot export a path through the overlay that is the root of these machines.  So its server gets the root /srv.
SHARES = {"KERNEL": "/ha/home", "GANESHA": "/srv/ha/home"}
NODE_SETUP = """
mount -t tmpfs -o mode=755 root /srv
mkdir -p /ha/home
printf '[exports]\\nrootdir=/srv\\n' >/etc/nfs.conf
echo 10.88.0.201 app1 >>/etc/hosts
ln -s {disk} /dev/data
echo /dev/data /srv/ha ext4 noauto 0 0 >/etc/fstab
"""
SERVICE = """
mkfs.ext4 -qF /dev/data
clrt register SUNW.HAStoragePlus SUNW.nfs
clrg create -p Pathprefix=/srv/ha nfs-rg
clrs create -g nfs-rg -t SUNW.HAStoragePlus -p FilesystemMountPoints=/srv/ha disk
clrslh create -g nfs-rg app1
clrg online -eM nfs-rg
mkdir /srv/ha/SUNW.nfs /srv/ha/home
echo share -o rw,root=10.88.0.3 {share} >/srv/ha/SUNW.nfs/dfstab.nfs
clrs create -g nfs-rg -t SUNW.nfs -p Resource_dependencies_offline_restart=disk -p Server={server} -p Grace_period=40 \\
    -p Version_3={version_3} nfs
"""


@pytest.fixture
def three(server, version):
    """A cluster of its own, because the test takes the shared disk and crashes a node.  The machine with the quorum device is the client."""
    with Machines(LOGS / f"test_nfs-{server}-{version}") as machines:
        cluster = Cluster(machines, BUILD)
        cluster.create()
        yield [*cluster.nodes, machines.all["storage3"]]


@pytest.mark.parametrize("server, daemon", [("KERNEL", "rpc.mountd"), ("GANESHA", "ganesha.nfsd")])
@pytest.mark.parametrize("version", [3, 4])
def test_a_client_keeps_its_lock(three, server, daemon, version):
    one, two, client = three
    for node in one, two:
        node.sh(NODE_SETUP.format(disk=node.virtio_disk("shared")))
    one.sh(SERVICE.format(server=server, share=SHARES[server], version_3=version == 3), timeout=300)
    if version == 3:
        client.sh("mkdir -p /run/rpcbind; rpcbind; rpc.statd")
    client.write("/run/holder.py", HOLDER)
    client.sh(f"mount -t nfs -o vers={version},timeo=50 10.88.0.201:{SHARES[server]} /mnt; mkfifo /run/words; "
              "setsid python3 /run/holder.py >/run/written 2>&1 &")

    def write_with_lock(word, node):
        client.sh(f"echo {word} >/run/words")
        client.sh(f"until grep -q -e {word} -e Error /run/written; do sleep 0.5; done", timeout=150)
        assert client.sh("cat /run/written").split()[-1] == word
        assert node.sh("cat /srv/ha/home/file").split()[-1] == word
        # With version 3 a client may write before it has reclaimed its lock.
        locked = 'grep "WRITE.*:$(stat -c %i /srv/ha/home/file) " /proc/locks'
        wait(lambda: node.succeeds(locked), 40 if version == 3 else 0, f"the lock after the {word}")

    write_with_lock("start", one)
    assert one.succeeds("pgrep -x nfs_steer") == (server == "GANESHA" and version == 4)
    old = one.sh(f"pgrep -x {daemon}; pkill -KILL -x {daemon}")
    wait(lambda: one.sh(f"pgrep -x {daemon} || true") not in ("", old) and "Service is online" in one.sh("clrs status nfs"), 90, "the restart")
    write_with_lock("kill", one)
    one.sh("clrg switch -n node2 nfs-rg", timeout=120)
    write_with_lock("switch", two)
    two.crash()
    write_with_lock("crash", one)
    one.sh("clrg offline nfs-rg", timeout=120)
    assert one.exec("pgrep", "-x", f"nfsd|nfsdcld|rpc.statd|{daemon}", check=False).stdout == "" and "/srv/ha" not in one.sh("cat /proc/mounts")
