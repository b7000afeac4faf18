"""The system disk of the lab has each fault as a node sees it, and no fault keeps a node from ending."""

import os
import subprocess
import time

import pytest

from conftest import BUILD
from test_lab import PANIC, RESTART, remains

pytestmark = pytest.mark.long

WRITE = "dd if=/dev/zero of=/var/log/written bs=64k count=1 conv=fsync,notrunc oflag=append"
ERRORS = {"full": "No space left", "fail": "Read-only|Input/output", "read-only": "Read-only"}
FAULTS = ["hang", "freeze", "slow", *ERRORS]


@pytest.fixture(scope="module")
def lab(make_lab):
    return make_lab(nodes=1, clients=0, boot_hook="", stage=BUILD / "stage", programs=True)


def start_writer(lab):
    return lab.popen("node1", *WRITE.split(), stderr=subprocess.PIPE, text=True)


@pytest.mark.parametrize("fault", FAULTS)
def test_a_node_sees_the_fault_and_its_end(lab, fault):
    lab.system_disk("node1", fault)
    start = time.monotonic()
    with start_writer(lab) as writer:
        if fault in ERRORS:
            said = writer.stderr.read()
            assert any(error in said for error in ERRORS[fault].split("|")), said
        elif fault == "slow":
            assert writer.wait() == 0 and 1 <= time.monotonic() - start < 2
        else:
            with pytest.raises(subprocess.TimeoutExpired):
                writer.wait(1)
        is_cured = lab.system_disk("all", "ok")
    assert is_cured == (fault not in ("fail", "read-only"))
    if not is_cured:
        lab.reboot("node1")
    lab.sh("node1", WRITE)


@pytest.mark.parametrize("end", ["crash", "panic"])
@pytest.mark.parametrize("fault", ["ok", *FAULTS])
def test_a_power_cut_keeps_what_was_synced(lab, fault, end):
    lab.sh("node1", f"echo {fault} {end} >/etc/kept; sync /etc/kept /etc; echo lost >>/etc/kept")
    if fault != "ok":
        lab.system_disk("node1", fault)
        lab.spawn("node1", *WRITE.split(), log="/run/writer.log")
    if end == "crash":
        lab.crash("node1")
    else:
        lab.exec("node1", "python3", "-B", "-c", PANIC.format(RESTART), check=False)
    assert lab.wait_end("node1").state == {"crash": "crashed", "panic": "panicked"}[end]
    assert lab.disk_path("node1", "/etc/kept").read_text().startswith(f"{fault} {end}")
    lab.boot("node1")
    kept = lab.sh("node1", "cat /etc/kept").splitlines()
    assert kept[0] == f"{fault} {end}"
    assert "lost" not in kept or fault not in ("ok", "hang", "fail")


@pytest.mark.alone
def test_a_power_cut_writes_nothing_on_a_busy_host(lab):
    """The disk must lose power before the node's overlays are unmounted, because an unmount syncs them."""
    loads = [subprocess.Popen(["sha256sum", "/dev/zero"]) for _ in range(2 * os.cpu_count())]
    try:
        for _ in range(30):
            lab.sh("node1", "echo kept >/etc/kept; sync /etc/kept /etc; echo lost >>/etc/kept")
            lab.crash("node1")
            lab.boot("node1")
            assert lab.sh("node1", "cat /etc/kept").split() == ["kept"]
    finally:
        for load in loads:
            load.kill()
            load.wait()


def test_an_evicted_program_waits_for_the_disk(lab):
    lab.exec("node1", "cluster", "--version")
    lab.evict("node1")
    lab.system_disk("node1", "hang")
    with lab.popen("node1", "cluster", "--version", stdout=subprocess.DEVNULL) as program:
        with pytest.raises(subprocess.TimeoutExpired):
            program.wait(1)
        lab.system_disk("node1", "ok")
        assert program.wait() == 0


def test_down_leaves_nothing_in_any_fault(make_lab, lab_name):
    before = remains(lab_name[:28] + "-d")
    lab = make_lab("-d", nodes=len(FAULTS), clients=0, boot_hook="", system_disks=True)
    for node, fault in zip(lab.names(), FAULTS):
        lab.system_disk(node, fault)
        lab.spawn(node, *WRITE.split(), log="/run/writer.log")
    lab.down()
    assert remains(lab.name) == before
