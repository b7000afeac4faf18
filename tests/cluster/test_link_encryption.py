"""What a capture on the interconnect shows, before and after the commit to level 4.

The tests build on each other.  node1 serves two file systems; node3 is in another site."""
import subprocess

import pytest

from conftest import do
from database_lab import until
from ssh_lab import set_up_ssh

pytestmark = [pytest.mark.long, pytest.mark.timeout(300)]
SETUP = """#!/bin/sh -e
/usr/cluster/lib/sc/lab-setup
/usr/cluster/lib/sc/ccradm changekey -k cluster.properties.level -v 3 infrastructure
"""
CAPTURE = """import select, socket, sys
s = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(3))
s.setsockopt(socket.SOL_SOCKET, 33, 256 << 20)      # SO_RCVBUFFORCE
print(flush=True)
sys.stdin.read()
while select.select([s], [], [], 0)[0]:
    frame, (adapter, *_) = s.recvfrom(1 << 17)
    if adapter.startswith("priv"):
        sys.stdout.buffer.write(frame)
"""
START_TLS, SIZE = b"parhelion starts TLS 1", 3 << 20
TRANSFER = "/usr/cluster/lib/rgm/types/replicas/mariadb_transfer"
WRITER = """import os, select, sys
fd, n = os.open(sys.argv[1], os.O_WRONLY | os.O_CREAT | os.O_TRUNC | os.O_SYNC), 0
print(flush=True)
while not select.select([0], [], [], 0.005)[0]:
    n += os.write(fd, b"x")
print(n + os.write(fd, b"x"))
"""


@pytest.fixture(scope="module")
def cluster(make_cluster, tmp_path_factory):
    setup = tmp_path_factory.mktemp("lab") / "setup"
    setup.write_text(SETUP)
    setup.chmod(0o755)
    cluster = make_cluster(nodes=3, clients=0, takeover_ms=2000, setup=str(setup))
    for name in ("first", "second"):
        cluster.lab.disk_add(name, "128M", kind="scsi")
    cluster.lab.sh("node1", """set -e; cldevice populate
        for disk in d1 d2; do mkfs.ext4 -q -b 4096 /dev/did/dsk/$disk; done
        cluster mount d1 /global/web; clrg switch -n node1 global-web-rg
        clnode set -p site=a node1 node2; clnode set -p site=b node3
        pmfadm -c telltale /bin/sleep 3600""", timeout=120)
    for node in cluster.nodes():
        cluster.lab.sh(node, f"yes telltale | head -c {SIZE} >/tmp/data; echo secret >/tmp/key")
    return cluster


def beside(cluster, node, program, action, *words):
    """The output of a program that runs until the action has ended."""
    process = cluster.lab.popen(node, "/usr/bin/python3", "-c", program, *words,
                                stdin=subprocess.PIPE, stdout=subprocess.PIPE)
    process.stdout.readline()
    try:
        action()
    finally:
        output = process.communicate(timeout=60)[0]
    assert process.returncode == 0
    return output


def capture(cluster, node, script):
    return beside(cluster, node, CAPTURE, lambda: cluster.lab.sh(node, f"set -e; {script}", timeout=120))


def shows_files(cluster, node, top="/global/web"):
    seen = capture(cluster, node, f"""dd if=/tmp/data of={top}/{node} bs=1M conv=fsync status=none
        dd if={top}/{node} bs=1M iflag=direct status=none | cmp - /tmp/data""")
    assert len(seen) > 2 * SIZE
    return b"telltale" in seen


def shows_tags(cluster):
    seen = capture(cluster, "node2", "pmfadm -L -h 10.88.1.1 | grep telltale")
    assert (START_TLS in seen) != (b"telltale" in seen)
    return b"telltale" in seen


def write_during(cluster, line):
    written = beside(cluster, "node3", WRITER, lambda: do(cluster, line), "/global/web/open")
    assert int(cluster.lab.sh("node2", "wc -c </global/web/open")) == int(written)


def test_level_3_has_no_tls(cluster):
    assert shows_tags(cluster) and shows_files(cluster, "node3")
    done = cluster.cmd("node1", *"cluster mount -o encryptlinks d2 /global/safe".split())
    assert done.returncode and "scversions -c" in done.stderr


def test_the_commit_encrypts_between_sites(cluster):
    write_during(cluster, "scversions -c")
    assert not shows_tags(cluster) and not shows_files(cluster, "node3")
    assert shows_files(cluster, "node2")


def test_within_a_site_only_the_handshake_is_tls(cluster):
    seen = capture(cluster, "node2", """clrg switch -n node2 global-web-rg; clrg switch -n node1 global-web-rg
        echo telltale >>/global/web/log""")
    assert START_TLS in seen and b"telltale" in seen and b"global-web" not in seen


def test_the_option_encrypts_each_lane(cluster):
    do(cluster, "cluster mount -o encryptlinks,stripelinks d2 /global/safe")
    do(cluster, "clrg switch -n node1 global-safe-rg")
    assert not shows_files(cluster, "node2", "/global/safe")
    done = cluster.cmd("node1", *"cluster mount -t none -o bind,encryptlinks /shared /global/own".split())
    assert done.returncode and "leave out encryptlinks" in done.stderr


@pytest.mark.parametrize("option", ["", "--tls"])
def test_the_copy_of_a_mariadb(cluster, option):
    receiver = cluster.lab.popen("node1", TRANSFER, "", "3399", "/tmp/key", "/usr/bin/cmp", "/tmp/data")

    def send():
        do(cluster, f"{TRANSFER} {option} 10.88.1.1 3399 /tmp/key /bin/cat /tmp/data", node="node2")
        assert receiver.wait(60) == 0
    seen = beside(cluster, "node2", CAPTURE, send)
    assert len(seen) > SIZE and (b"telltale" in seen) == (not option)


def test_a_rotation_breaks_no_link(cluster):
    set_up_ssh(cluster.lab, "dropbear")
    write_during(cluster, "cluster rotate-key")
    write_during(cluster, "clrg switch -n node2 global-web-rg")
    assert not shows_tags(cluster) and not shows_files(cluster, "node3")


def test_a_server_accepts_its_two_keys_and_no_other(cluster):
    def ask():
        return cluster.cmd("node1", "unshare", "-m", "sh", "-c",
                           "mount --bind /tmp/other /etc/corosync/authkey; pmfadm -L -h 127.0.0.1")
    cluster.lab.sh("node1", "head -c 256 /dev/urandom >/tmp/other")
    assert "is different" in ask().stderr
    cluster.lab.sh("node1", "cp /tmp/other /etc/corosync/authkey.next")
    assert "telltale" in ask().stdout
    until(lambda: cluster.cmd("node1", "pgrep", "-x", "tls_tunnel").returncode == 1, lambda: "no tunnel")
