"""A node that must end does end, and writes nothing more.  Each test boots the nodes that are off."""

import contextlib
import time

import pytest

from conftest import BUILD, LOGS
from vm import Machines, wait
from vm_cluster import LIMIT_S, TAKEOVER_MS, Cluster, status

HEARTBEAT_S = 20
MARGIN_S = (40 + TAKEOVER_MS / 64) / 1000       # from the end of a lease to the takeover
# Each write reaches the disk a second later.  So the kernel goes on writing when the processes are stopped.
# The md array has nothing to do with the cluster; it makes reboot(2) wait for a second.
WRITER = """modprobe -a dm_delay brd
mdadm --create /dev/md77 --run -l 1 -n 2 -e 1.2 --assume-clean /dev/ram0 /dev/ram1
dmsetup create late --noudevsync --table "0 65536 delay $1 0 0 $1 0 1000"
python3 -IS -c '
import itertools, os, sys, time
fd = os.open(sys.argv[1], os.O_WRONLY)
for n in itertools.count():
    os.pwrite(fd, os.urandom(4096), n % 8192 * 4096)
    os.posix_fadvise(fd, n % 8192 * 4096, 4096, os.POSIX_FADV_DONTNEED)
    time.sleep(0.01)
' /dev/$(dmsetup info -c --noheadings -o blkdevname late) >/dev/null 2>&1 &
"""
# Prints the state of the watchdog while failfastd runs and after its end, then its log.
FAILFASTD = """mkfifo /run/ready
PARHELION_READY_FD=3 {prefix} failfastd 3>/run/ready >/run/log 2>&1 &
read -r _ </run/ready
rm /run/ready
cat /sys/class/watchdog/watchdog0/state
kill $(pidof failfastd)
wait
cat /sys/class/watchdog/watchdog0/state /run/log
"""


def test_itco_fires_within_the_time_that_failfastd_counts_on():
    """With a time-out of 5 s, iTCO needs 9.6 s."""
    with Machines(LOGS / "test_watchdog-itco") as machines:
        alone, node = Cluster(machines, BUILD), machines.start("node1")
        alone.watchdogs["node1"] = "lpc_ich iTCO_wdt"
        alone.prepare(node)
        said = node.sh("""echo 0 >/proc/sys/kernel/panic; mkfifo /run/ready
            PARHELION_READY_FD=3 failfastd 3>/run/ready >/run/log 2>&1 &
            read -r _ </run/ready; cat /sys/class/watchdog/watchdog0/identity /run/log
            (sleep 1; echo c >/proc/sysrq-trigger) >/dev/null 2>&1 &""")
        limit = time.monotonic() + LIMIT_S
        while "Kernel panic" not in node.console.read_text():
            assert time.monotonic() < limit
            time.sleep(0.01)
        hung = time.monotonic()
        node.wait_end(LIMIT_S)
        ended_s = time.monotonic() - hung
    print(f"the machine ended {ended_s:.2f} s after its kernel hung")
    assert 3 < ended_s < 6.5
    assert "iTCO_wdt" in said and "3 s, and may fire only after twice that time" in said


@pytest.fixture(scope="module")
def spare(cluster):
    """A machine that is not a node."""
    machine = cluster.machines.all["storage3"]
    cluster.prepare(machine)
    return machine


@pytest.mark.parametrize("prefix, state", [("", "active"), ("PARHELION_WATCHDOG=none", "inactive"),
                                           ("PARHELION_ROOT=/run/test", "inactive"),
                                           ("unshare --pid --fork --mount-proc", "inactive")])
def test_only_a_whole_machine_uses_its_watchdog(spare, prefix, state):
    assert spare.sh(FAILFASTD.format(prefix=prefix)).split()[:2] == [state, "inactive"]


def test_a_busy_watchdog_is_a_warning(spare):
    said = spare.sh(f"""exec 4>/dev/watchdog
        (exec 4>&-; {FAILFASTD.format(prefix="")}) & starter=$!
        while kill -0 $starter 2>/dev/null; do printf . >&4; sleep 0.2; done
        printf V >&4""")
    assert "Device or resource busy; this node runs without one" in said


def test_a_watchdog_that_cannot_be_stopped_is_left_alone(spare):
    said = spare.sh(f"rmmod i6300esb; modprobe i6300esb nowayout=1; {FAILFASTD.format(prefix='')}")
    assert said.split()[0] == "inactive" and "it has nowayout" in said


@contextlib.contextmanager
def owner_is_cut_off(cluster, last_command=":", watchdog_s=5):
    """Yields a node that holds a disk without reservations, and the time at which it has lost all cables."""
    one, two = cluster.boot()
    one.sh(f"cluster set -p heartbeat_timeout={HEARTBEAT_S * 1000}; cldevicegroup switch -n node2 vg1")
    wait(lambda: [n.get("watchdog_s") for n in status(one)["nodes"]] == [5, watchdog_s], LIMIT_S,
         "both watchdogs")
    one.sh("cldevice clear")            # without udev, each boot gives the SCSI disks other paths
    assert one.sh("cluster check || cldevice status") == "No findings.\n"
    two.sh(last_command)
    cluster.machines.plug(two, False)
    try:
        yield two, time.monotonic()
    finally:
        cluster.machines.plug(two, True)


@pytest.fixture(params=["i6300esb", "iTCO"])
def watchdog_s(request, cluster):
    """Gives node2 this watchdog, and returns the time after which it fires.  iTCO counts 3 s twice."""
    if request.param == "iTCO":
        cluster.watchdogs["node2"] = "lpc_ich iTCO_wdt"
        if cluster.nodes[1].is_up():
            cluster.nodes[1].crash()
        assert cluster.boot()[1].sh("cat /sys/class/watchdog/*/identity") == "iTCO_wdt\n"
    yield 6 if request.param == "iTCO" else 5
    cluster.watchdogs.clear()


@pytest.mark.usefixtures("volumes")
def test_the_watchdog_ends_a_hung_kernel_before_the_second_deadline(cluster, watchdog_s):
    """The kernel hangs so late that a watchdog which was fed until then would fire after the deadline."""
    hang = f"""echo 0 >/proc/sys/kernel/panic
        (sleep {HEARTBEAT_S - {5: 3.2, 6: 5.5}[watchdog_s]}; echo c >/proc/sysrq-trigger) >/dev/null 2>&1 &"""
    with owner_is_cut_off(cluster, hang, watchdog_s) as (node, cut):
        node.wait_end(LIMIT_S)
        ended_s = time.monotonic() - cut
    print(f"the hung node ended {ended_s:.2f} s after the cut")
    assert ended_s < HEARTBEAT_S
    console = node.console.read_text()
    assert "Kernel panic" in console and "Failfast: Aborting" not in console


@pytest.mark.long
@pytest.mark.usefixtures("volumes")
def test_a_node_logs_its_reason_before_the_watchdog_fires(cluster):
    with owner_is_cut_off(cluster) as (node, cut):
        node.wait_end(LIMIT_S)
        ended_s = time.monotonic() - cut
    print(f"the node ended {ended_s:.2f} s after the cut")
    assert HEARTBEAT_S - 3 < ended_s < HEARTBEAT_S
    assert "heartbeat_timeout is almost over" in node.console.read_text()


def test_no_write_follows_a_panic(cluster):
    node = cluster.boot()[1]
    disk = cluster.shared_file("raw")
    before = disk.stat().st_mtime
    node.exec("/bin/sh", "-ec", WRITER, "writer", node.virtio_disk("raw"))
    wait(lambda: disk.stat().st_mtime > before, LIMIT_S, "the writes arrive")
    node.sh("(sleep 1; pkill -KILL -x clusterd) >/dev/null 2>&1 &")
    limit = time.monotonic() + LIMIT_S
    while "Failfast: Aborting" not in node.console.read_text():
        assert time.monotonic() < limit
        time.sleep(0.002)
    panicked = time.time()
    node.wait_end(LIMIT_S)
    late_s = disk.stat().st_mtime - panicked
    print(f"the last write came {late_s * 1000:+.0f} ms after the message of the panic")
    assert -1 < late_s < MARGIN_S
    console = node.console.read_text()
    assert "sysrq: Resetting" in console and "Restarting system" not in console
