"""Fencing of a multipath disk with data, which then becomes the only quorum device.  Each test goes on where the one before has ended."""

import re

import pytest

from vm_iscsi import MULTIPATH, PATHS, QUORUM

pytestmark = pytest.mark.long

WRITE = "dd if=/dev/zero of={} bs=4k seek=1 count=1 oflag=direct conv=nocreat"
WRITE_ALL = "; ".join(map(WRITE.format, [*PATHS, MULTIPATH]))


def key_owners(node, device=MULTIPATH):
    """The node id of each registered path.  A unit attention fails one command."""
    listing = node.sh(f"for try in $(seq 20); do sg_persist -nk {device} && exit; done; false")
    return sorted(int(key) for key in re.findall(r"^ +0x\w+(\w{8})$", listing, re.M))


def device_id(node, device):
    return re.search(rf"(d\d+) +{node.name}:{node.sh(f'realpath {device}').strip()}\b", node.sh("cldevice list -v"))[1]


@pytest.fixture(scope="module")
def disk(cluster):
    one = cluster.nodes[0]
    one.sh("cldevice populate")
    cluster.wait_for(WRITE_ALL, cluster.nodes)
    return device_id(one, MULTIPATH)


def test_each_path_gets_the_key(cluster, disk):
    """The first path of node1 is down while the keys are put on."""
    one = cluster.nodes[0]
    state = f"/sys/block/$(readlink {PATHS[0]})/device/state"
    one.sh(f"cldevice set -p default_fencing=nofencing {disk}")
    assert key_owners(one) == []
    one.sh(f"echo offline >{state}; cldevice set -p default_fencing=global {disk}")
    assert key_owners(one, PATHS[1]) == [1, 2, 2]
    one.sh(f"echo running >{state}")
    cluster.wait_for(WRITE_ALL, [one])


def test_quorum_device_keeps_its_keys_under_another_name(cluster, disk):
    one = cluster.nodes[0]
    one.sh(f"cldevice set -p default_fencing=nofencing {device_id(one, QUORUM)}")
    assert set(key_owners(one, QUORUM)) == {1, 2}


def test_dead_node_loses_its_keys_on_the_quorum_disk(cluster, disk):
    one, two = cluster.nodes
    one.sh(f"echo data | dd of={MULTIPATH} conv=fsync; clquorum add {disk}; clquorum remove quorum")
    assert "use clquorum remove" in one.sh(f"! clquorum disable {disk} 2>&1")
    two.sh(f"cldevicegroup create -t rawdisk -n node2,node1 -d {disk} raw; {WRITE_ALL}")
    two.crash()
    cluster.wait_for("cldevicegroup status raw | grep -E 'raw +node1'", [one])
    assert key_owners(one) == [1, 1]
    one.sh(WRITE_ALL)


def test_fenced_node_cannot_write_until_it_joins(cluster, disk):
    def cannot_write(node):
        for path in [*PATHS, MULTIPATH]:
            assert "Invalid exchange" in node.sh(f"! {WRITE.format(path)} 2>&1")        # a reservation conflict

    two = cluster.boot(before_start=cannot_write)[1]
    cluster.wait_for(f"cldevicegroup switch -n node2 raw; {WRITE_ALL}", [two])
    assert two.sh(f"head -c 4 {MULTIPATH}") == "data"


def test_quorum_disk_after_a_power_cut(cluster, disk):
    for node in cluster.nodes:
        node.crash()
    cluster.wait_for(f"cldevicegroup status raw | grep Online; {WRITE_ALL}", cluster.boot())
