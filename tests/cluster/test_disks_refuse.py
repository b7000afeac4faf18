"""What SCSI-3 keys do to writes.  An initiator without a key stands for the kernel of a fenced node."""
import pytest

from test_disks import ALL, cluster, keys_on_the_disk, whole  # noqa: F401
from test_scsi2 import INITIATOR

pytestmark = pytest.mark.long


def write(cluster):  # noqa: F811
    place = [word.split("=")[1] for word in cluster.disk if "=" in word]
    done = cluster.lab.exec("client1", "python3", "-c", INITIATOR.read_text(), *place, input="write\n")
    return done.stdout.strip()


def test_no_write_without_a_key_also_after_a_power_cut(cluster):  # noqa: F811
    assert write(cluster) == "conflict"
    for step in cluster.lab.freeze, cluster.lab.crash:
        for node in ALL:
            step(node)
    cluster.lab.boot("node1")
    cluster.wait_for(lambda s: not s["ready"], why="the boot")
    assert keys_on_the_disk(cluster) == ALL and write(cluster) == "conflict"
    cluster.mend(60)
    cluster.cmd("node1", "cldevice", "remove", "d1", check=True)
    assert write(cluster) == "good"
