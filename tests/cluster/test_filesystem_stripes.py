"""The mount option stripelinks: the data of one node takes turns on the links.  node1 is the primary."""
import contextlib
from collections.abc import Iterator

import pytest
from cluster_lab import Cluster
from clusterlab_lib import Lab
from conftest import BUILD, do
from test_filesystem_links import wait_links

pytestmark = pytest.mark.long

SIZE = 8 << 20
# Writes a file, reads it back from the server, and counts the rounds.
LOAD = f"""while ! test -e /tmp/stop; do
    head -c {SIZE} /dev/urandom >/tmp/data
    dd if=/tmp/data of=/global/web/load bs=64k status=none
    cmp /tmp/data /global/web/load
    echo >>/tmp/rounds
done
touch /tmp/done"""


@pytest.fixture(scope="module")
def cluster(lab_name: str) -> Iterator[Cluster]:
    cluster = Cluster(Lab(lab_name), str(BUILD / "stage"))
    try:
        cluster.up(nodes=3)
        cluster.lab.disk_add("data", "192M", kind="scsi")
        do(cluster, "cldevice populate")
        do(cluster, "mkfs.ext4 -q -b 4096 /dev/did/dsk/d1")
        do(cluster, "cluster mount -o stripelinks d1 /global/web")
        do(cluster, "clrg switch -n node1 global-web-rg")
        yield cluster
    finally:
        cluster.lab.down()


@contextlib.contextmanager
def load(cluster: Cluster) -> Iterator[None]:
    wait_links(cluster, ["node2"], [0, 1])
    cluster.lab.sh("node2", "rm -f /tmp/stop /tmp/done; : >/tmp/rounds; : >/tmp/error")
    cluster.lab.sh("node2", f"setsid sh -ec '{LOAD}' >/tmp/error 2>&1 </dev/null &")
    try:
        wait_rounds(cluster)
        yield
        wait_rounds(cluster)
    finally:
        cluster.lab.sh("node2", "touch /tmp/stop")
    cluster.wait_for(lambda _: "done" in cluster.lab.sh("node2", "ls /tmp"), node="node2", why="the end")
    assert cluster.lab.sh("node3", "cksum </global/web/load") == cluster.lab.sh("node2", "cksum </tmp/data")


def wait_rounds(cluster: Cluster) -> None:
    def rounds() -> int:
        assert cluster.lab.sh("node2", "cat /tmp/error") == ""
        return int(cluster.lab.sh("node2", "wc -l </tmp/rounds"))

    before = rounds()
    cluster.wait_for(lambda _: rounds() > before + 1, node="node2", timeout=60, why="two more rounds")


def traffic(cluster: Cluster, node: str, direction: str, command: str) -> list[int]:
    """The bytes on each link of the node while the command runs there."""
    show = f"cat /sys/class/net/priv[01]/statistics/{direction}_bytes"
    wait_links(cluster, [node], [0, 1])
    counts = [int(n) for n in cluster.lab.sh(node, f"{show} && {command} && {show}").split()]
    return [counts[2] - counts[0], counts[3] - counts[1]]


def test_one_file_uses_both_links(cluster: Cluster) -> None:
    cluster.lab.sh("node2", f"head -c {SIZE} /dev/urandom >/tmp/data")
    written = traffic(cluster, "node2", "tx", "dd if=/tmp/data of=/global/web/one bs=64k status=none")
    read = traffic(cluster, "node3", "rx", "cat /global/web/one >/tmp/data")
    assert min(written + read) > SIZE * 0.4
    assert cluster.lab.sh("node3", "cksum </tmp/data") == cluster.lab.sh("node2", "cksum </tmp/data")


@pytest.mark.parametrize("silent", [False, True])
@pytest.mark.parametrize("link", [0, 1])
def test_a_link_fails_under_load(cluster: Cluster, link: int, silent: bool) -> None:
    with load(cluster):
        cluster.lab.cut("node1", f"priv{link}", silent=silent)
        try:
            wait_links(cluster, ["node2"], [1 - link])
            wait_rounds(cluster)
        finally:
            cluster.lab.heal()
        wait_links(cluster, ["node2"], [0, 1])


@pytest.mark.parametrize("link", [0, 1])
def test_a_link_that_drops_only_these_connections(cluster: Cluster, link: int) -> None:
    """The cluster takes the link for good.  One of the two has the lane of node2."""
    with load(cluster):
        cluster.lab.exec("node1", "nft", "-f", "-", input=f"""table ip wall {{ chain in {{
            type filter hook input priority 0
            ip daddr 10.88.{link + 1}.1 tcp dport 7500-7699 drop; }}; }}""")
        try:
            wait_rounds(cluster)
        finally:
            do(cluster, "nft delete table ip wall")
        wait_links(cluster, ["node2"], [0, 1])


def test_the_primary_moves_and_dies_under_load(cluster: Cluster) -> None:
    with load(cluster):
        do(cluster, "clrg switch -n node3 global-web-rg")
        wait_rounds(cluster)
        do(cluster, "clrg switch -n node1 global-web-rg")
        wait_rounds(cluster)
        cluster.lab.crash("node1")
