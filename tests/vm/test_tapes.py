"""A tape drive of node2, used from node1.  tgt emulates the drive; the driver is that of the kernel."""

import pytest

pytestmark = pytest.mark.long

TARGET = "iqn.2026-12.vm:tape"
DRIVE = """tgtimg --op new --device-type tape --barcode T1 --size 16 --type data --file /var/tape
tgtd --iscsi portal=127.0.0.1:3262 >/dev/null 2>&1
"""
LOGIN = f"""tgtadm --lld iscsi --mode target --op new --tid 1 -T {TARGET}
tgtadm --lld iscsi --mode logicalunit --op new --tid 1 --lun 1 --device-type tape --bstype ssc -b /var/tape
tgtadm --lld iscsi --mode target --op bind --tid 1 -I 127.0.0.1
modprobe st
iscsistart -i {TARGET}-user -t {TARGET} -g 1 -a 127.0.0.1 -p 3262
"""


@pytest.fixture(scope="module")
def tape(cluster):
    """The global name that rewinds."""
    one, two = cluster.nodes
    two.sh(DRIVE)
    cluster.wait_for("tgtadm --mode target --op show", [two])
    two.sh(LOGIN)
    cluster.wait_for("mt-st -f /dev/global/rmt/*n status", [one])
    one.sh("mt-st -f /dev/global/rmt/*n setblk 0")
    return one.sh("ls /dev/global/rmt/*[0-9]").strip()


def test_records_keep_their_sizes(cluster, tape):
    one, two = cluster.nodes
    sizes = (100, 10240, 131072)
    one.sh(f"for size in {' '.join(map(str, sizes))}; do dd if=/dev/urandom bs=$size count=1; done >{tape}")
    for node in one, two:
        got = node.sh(f"for i in 1 2 3 4; do dd bs=256k count=1 | wc -c; done <{tape}")
        assert tuple(map(int, got.split())) == (*sizes, 0)


def test_each_archive_is_one_file_of_the_tape(cluster, tape):
    one, two = cluster.nodes
    one.sh(f"for name in passwd hosts group; do tar -C /etc -cf {tape}n $name; done")
    assert "File number=3," in one.sh(f"mt-st -f {tape}n status")
    for node in one, two:
        node.sh(f"mt-st -f {tape}n rewind; mt-st -f {tape}n fsf 1")
        assert node.sh(f"tar -xOf {tape} hosts") == one.sh("cat /etc/hosts")


def test_a_program_rewinds_after_a_flush(cluster, tape):
    """The end of dd flushes the file, and the shell keeps it open."""
    one, two = cluster.nodes
    rewind = "import fcntl, struct; fcntl.ioctl(0, 0x40086D01, struct.pack('hi', 6, 1))"
    one.sh(f"exec 3<>{tape}n; echo only | dd >&3; /usr/bin/python3 -c \"{rewind}\" <&3")
    assert one.sh(f"cat {tape}") == "only\n"
    one.sh(f"mt-st -f {tape}n fsf 1")
    one.sh(f"! mt-st -f {tape} fsf 1")


def test_one_program_at_a_time(cluster, tape):
    assert "busy" in cluster.nodes[0].sh(f"exec <{tape}n; ! cat {tape} 2>&1")
