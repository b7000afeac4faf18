"""What a capture on the interconnect shows, and that no server takes a client without TLS.

The tests build on each other.  node1 serves two file systems; node3 is in another site."""
import pytest

from conftest import do
from database_lab import until
from link_tools import CAPTURE, SIZE, START_TLS, TRANSFER, beside, capture, shows_files, write_during
from ssh_lab import set_up_ssh

pytestmark = [pytest.mark.long, pytest.mark.timeout(300)]
# Proves the right key as pmfadm does inside TLS, or begins a copy.  Prints whether the server has answered.
WITHOUT_TLS = """import hmac, socket, sys
server = socket.create_connection(("127.0.0.1", int(sys.argv[2])), 5)
if sys.argv[1] == "pmfd":
    key, question = open("/etc/corosync/authkey", "rb").read(), bytes(32 + 24 + 256)
    signed = b"parhelion pmfd question" + bytes(1) + server.recv(32, socket.MSG_WAITALL) + question
    server.sendall(hmac.digest(key, signed, "sha256") + question)
else:
    server.sendall(bytes(32))
try:
    print("answered" if server.recv(1) else "refused")
except ConnectionResetError:
    print("refused")
"""


@pytest.fixture(scope="module")
def cluster(make_cluster):
    cluster = make_cluster(nodes=3, clients=0, takeover_ms=2000)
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


def shows_tags(cluster):
    seen = capture(cluster, "node2", "pmfadm -L -h 10.88.1.1 | grep telltale")
    assert (START_TLS in seen) != (b"telltale" in seen)
    return b"telltale" in seen


def test_links_between_sites_are_encrypted(cluster):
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


def test_the_copy_of_a_mariadb(cluster):
    receiver = cluster.lab.popen("node1", TRANSFER, "", "3399", "/tmp/key", "/usr/bin/cmp", "/tmp/data")

    def send():
        do(cluster, f"{TRANSFER} --tls 10.88.1.1 3399 /tmp/key /bin/cat /tmp/data", node="node2")
        assert receiver.wait(60) == 0
    seen = beside(cluster, "node2", CAPTURE, send)
    assert len(seen) > SIZE and b"telltale" not in seen


def try_without_tls(cluster, kind, port):
    return cluster.lab.exec("node1", "/usr/bin/python3", "-c", WITHOUT_TLS, kind, str(port)).stdout.strip()


def test_pmfd_refuses_a_client_without_tls(cluster):
    assert try_without_tls(cluster, "pmfd", 6487) == "refused"


def test_the_receiver_of_a_copy_refuses_a_sender_without_tls(cluster):
    receiver = cluster.lab.popen("node1", TRANSFER, "", "3399", "/tmp/key", "/usr/bin/cmp", "/tmp/data")
    until(lambda: cluster.lab.sh("node1", "ss -Hltn sport = 3399"), lambda: "no receiver")
    assert try_without_tls(cluster, "copy", 3399) == "refused"
    do(cluster, f"{TRANSFER} --tls 127.0.0.1 3399 /tmp/key /bin/cat /tmp/data", node="node1")
    assert receiver.wait(60) == 0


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
