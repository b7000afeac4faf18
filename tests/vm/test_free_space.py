"""cluster service --size: node1 has a volume group, and node2 a file.  Each test continues the last one."""

import re
import time

import pytest
import vm_cluster
from conftest import BUILD, LVM_CONF
from vm import each, wait

pytestmark = pytest.mark.long

FILE = "/var/lib/cluster-data/app-data.img"
MOUNT = "mkdir -p /var/lib/cluster-data; mount {} /var/lib/cluster-data"
ALLOCATED = f"echo $(($(stat -c %b {FILE}) / 2048))"
# Takes all memory but 24 MiB; near 12 MiB the kernel kills it.  The machines have no swap.
HOG = """
import re, time
open("/proc/self/oom_score_adj", "w").write("1000")
held = []
while int(re.search(r"MemAvailable: *(\\d+)", open("/proc/meminfo").read())[1]) > 24 << 10:
    held.append(b"x" * (4 << 20))
open("/run/hog", "w").close()
time.sleep(999)
"""
WRITER = """
import itertools, os
fd = os.open("/srv/b/log", os.O_WRONLY | os.O_CREAT | os.O_APPEND | os.O_SYNC)
for n in itertools.count(1):
    os.write(fd, b"%d\\n" % n)
    with open("/run/acknowledged", "a") as out:
        print(n, file=out)
"""


@pytest.fixture(scope="module")
def cluster(machines):
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(vm_cluster, "SIZE", 512 << 20)
        new = vm_cluster.Cluster(machines, BUILD)
        new.create()
        yield new


def start(node, program, name):
    node.write(f"/run/{name}.py", program)
    node.sh(f"python3 /run/{name}.py >/run/{name}.out 2>&1 </dev/null & echo $! >/run/{name}.pid")


def test_a_pair_is_made_from_free_space(cluster):
    one, two = cluster.nodes
    one.sh(f"cat >/etc/lvm/lvm.conf; vgcreate system {one.virtio_disk('own')}; sync", input=LVM_CONF)
    two.sh(f"mkfs.ext4 -q {two.virtio_disk('own')}; " + MOUNT.format(two.virtio_disk("own")))
    two.sh("mkdir /srv/a /srv/b; echo a >/srv/a/file; echo b >/srv/b/file")
    add = "cluster service add app -n node2,node1 --run 'sleep 9999' --data /srv/a,/srv/b --size"
    assert "MiB" in two.sh(f"! {add} 1G 2>&1")
    two.sh(f"{add} 64M", timeout=300)
    assert two.sh(f"cat /srv/?/file; losetup -nO DIO -j {FILE}").split() == ["a", "b", "1"]
    assert "64.00m" in one.sh("lvs system/cluster-app-data")


def test_it_grows_while_the_service_runs(cluster):
    one, two = cluster.nodes
    before = two.sh("pgrep -f '^sleep 9999'")
    assert "cannot shrink" in one.sh("! cluster service set app --size 32M 2>&1")
    one.sh("cluster service set app --size 256M", timeout=300)
    assert int(two.sh("df -m --output=size /srv/b").split()[1]) > 220
    assert two.sh("pgrep -f '^sleep 9999'") == before
    assert int(two.sh(f"fstrim /srv/a >&2 || :; {ALLOCATED}")) >= 256


def test_writes_go_on_without_free_memory(cluster):
    """The file is below the primary, and then below the secondary."""
    one, two = cluster.nodes
    for primary in (two, one):
        if primary is one:
            one.sh("cluster service move app", timeout=300)
        each(lambda node: start(node, HOG, "hog"), cluster.nodes)
        cluster.wait_for("test -e /run/hog", cluster.nodes)
        began = time.monotonic()
        primary.sh("for i in 1 2; do dd if=/dev/zero of=/srv/b/large bs=1M count=150; done; "
                   "sync /srv/b/large", timeout=300)
        print(f"{primary.name}: 300 MiB in {time.monotonic() - began:.0f} s")
        each(lambda node: node.sh("kill $(cat /run/hog.pid); rm /run/hog"), cluster.nodes)
        assert primary.sh("rm /srv/b/large; drbdadm dstate app-data") == "UpToDate/UpToDate\n"
    for node in cluster.nodes:
        assert not re.search("blocked for more|allocation failure", node.sh("dmesg"))


def test_a_power_cut_of_both_nodes_loses_no_acknowledged_write(cluster):
    one, two = cluster.nodes
    flushes = f"awk '{{ print $16 }}' /sys/block/$(basename {two.virtio_disk('own')})/stat"
    each(lambda node: node.sh("sync"), cluster.nodes)
    before = int(two.sh(flushes))
    start(one, WRITER, "writer")
    wait(lambda: one.succeeds("grep -qx 100 /run/acknowledged"), 120, "100 writes")
    assert int(two.sh(flushes)) - before >= 100
    acknowledged = one.sh("cat /run/acknowledged")
    each(lambda node: node.crash(), cluster.nodes)

    def look_into_the_file(node):
        if node.name == "node2":
            node.sh(MOUNT.format(node.virtio_disk("own")))
            copy = "/var/lib/cluster-data/copy"
            log = node.sh(f"cp --sparse=always {FILE} {copy}; e2fsck -p {copy} >&2 || test $? = 1; "
                          f"debugfs -R 'cat /.cluster/+srv+b/log' {copy}; rm {copy}", timeout=300)
            assert log.startswith(acknowledged)

    one, two = cluster.boot(look_into_the_file)
    wait(lambda: any(node.succeeds("test -e /srv/b/log") for node in cluster.nodes), 240,
         "the service is back")
    assert "".join(node.sh("cat /srv/b/log || :") for node in cluster.nodes).startswith(acknowledged)


def test_the_deletion_keeps_the_data(cluster):
    one, two = cluster.nodes
    one.sh("cluster service remove app; cldevicegroup delete app-data", timeout=300)
    cluster.wait_for("! grep /srv/a /etc/fstab", cluster.nodes)
    assert one.sh("lvs --noheadings -o lv_name system").split() == ["cluster-app-data"]
    assert two.sh(f"losetup -j {FILE}; debugfs -R 'cat /file' {FILE}") == "a\n"
    again = "cluster service add app --run 'sleep 9999' --data /srv/a --size 64M"
    assert "left from an earlier" in two.sh(f"! {again} 2>&1")
