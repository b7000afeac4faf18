"""SCSI-2 reservations through the kernel.  Each test goes on where the one before has ended."""

import json

import pytest

from test_reservations import WRITE, device_id
from vm_iscsi import MULTIPATH, SCSI2

pytestmark = pytest.mark.long

WRITES = WRITE.format(SCSI2)
RAW_WRITE = f"sg_raw -s 512 -i /dev/zero {SCSI2} 2a 0 0 0 0 8 0 0 1 0"  # the kernel may not know the size
RESERVE = f"for try in 1 2 3; do sg_raw {SCSI2} 16 0 0 0 0 0 && exit; done; false"
QUORUMD = """import socket, subprocess, sys
ours, its = socket.socketpair()
subprocess.Popen("/usr/cluster/lib/sc/quorumd", stdin=its)
lines = ours.makefile("rw")
for request in sys.argv[1:]:
    print(request, file=lines, flush=True)
    print(lines.readline(), end="")
"""


@pytest.fixture(scope="module")
def disk(cluster):
    one = cluster.nodes[0]
    one.sh("cldevice populate")
    name = device_id(one, SCSI2)
    one.sh(f"cldevice set -p default_fencing=nofencing {name}; cldevice set -p default_fencing=scsi2 {name}")
    one.sh(f"cldevicegroup create -t rawdisk -n node2,node1 -d {name} old")
    cluster.wait_for(WRITES, cluster.nodes)
    return name


def test_a_multipath_disk_is_refused(cluster, disk):
    one = cluster.nodes[0]
    assert "multipath" in one.sh(f"! cldevice set -p default_fencing=scsi2 {device_id(one, MULTIPATH)} 2>&1")


def test_a_lost_node_cannot_write_until_it_joins(cluster, disk):
    def cannot_write(node):
        assert "reservation conflict" in node.sh(f"! {RAW_WRITE} 2>&1; ! {RAW_WRITE} 2>&1").lower()

    one, two = cluster.nodes
    two.crash()
    cluster.wait_for("cldevicegroup status old | grep -E 'old +node1'", [one])
    one.sh(WRITES)
    cluster.wait_for(WRITE.format(f"/dev/did/dsk/{disk}"), cluster.boot(before_start=cannot_write))


def test_a_take_resets_a_disk_that_the_other_node_has_reserved(cluster, disk):
    """The cluster would take such a reservation for a conflict, so the test asks a quorumd of its own."""
    one, two = cluster.nodes
    one.sh("cldevicegroup offline old; cldevicegroup delete old")
    one.sh(f"cldevice set -p default_fencing=nofencing {disk}")
    two.sh(RESERVE)
    assert "Invalid exchange" in one.sh(f"! {WRITES} 2>&1")
    requests = [{"id": 1, "op": "configure", "cluster": "own", "cluster_id": "0x1", "self": 1,
                 "keys": {"1": "0x100000001", "2": "0x100000002"},
                 "devices": [{"name": "d", "type": "scsi3", "properties": {"path": SCSI2}}]},
                {"id": 2, "op": "scsi2_take", "device": "d", "keep": [1], "protect": True}]
    answers = one.exec("/usr/bin/python3", "-c", QUORUMD, *map(json.dumps, requests)).stdout.splitlines()
    assert [json.loads(answer)["result"] for answer in answers] == ["ok", "ok"], answers
    one.sh(WRITES)
    cluster.wait_for(f"{WRITES} 2>&1 | grep 'Invalid exchange'", [two])
    one.sh(f"sg_raw {SCSI2} 17 0 0 0 0 0")
