"""What a run tells about failures and skips, and the timers that its labs get."""
import json
import os
import shutil
import signal
import subprocess
import sys
import time

import pytest
from clusterlab_lib import Lab

from harness import outcomes, stalls
from harness.places import BUILD, SOURCE

TESTS = """import os, pytest
from clusterlab_lib import Lab

def start(text):
    lab = Lab(f"{text}-{os.getpid()}")
    lab.up(nodes=1, clients=0, boot_hook="")
    log(lab, text)
    return lab

def log(lab, text):
    lab.sh("node1", f"mkdir -p /var/log/cluster; echo {text.upper()} >>/var/log/cluster/clusterd.log")

@pytest.fixture(scope="module")
def lab():
    lab = start("earlier")
    yield lab
    lab.down()

@pytest.fixture
def broken():
    start("removed").down()
    raise OSError

def test_good(lab): pass
def test_skipped(): pytest.skip("no disk")
def test_setup(broken): pass

class TestBad:
    def test_call(self, lab):
        log(lab, "during")
        lab.crash("node1")
        assert False
"""


@pytest.mark.skipif(os.geteuid() != 0, reason="simulated machines need root")
def test_a_failure_comes_with_its_logs(tmp_path):
    (tmp_path / "test_x.py").write_text(TESTS)
    (tmp_path / "tools").symlink_to(BUILD / "tools")
    for name in "conftest.py", "hang_guard.py":
        shutil.copy(SOURCE / "tests" / name, tmp_path)
    env = {"PATH": os.environ["PATH"], "BUILD": str(tmp_path), "PYTHONPATH": str(SOURCE / "tests")}
    said = subprocess.run([sys.executable, "-B", "-m", "pytest", "--junitxml=report", "test_x.py"], env=env,
                          cwd=tmp_path, capture_output=True, text=True).stdout
    assert "node1 (crashed) clusterd.log\nDURING\n" in said and "clusterd.log\nREMOVED\n" in said
    assert "EARLIER" not in said and "The load is" in said
    assert [log.read_text() for log in tmp_path.glob("failures/*test_call/*")] == ["EARLIER\nDURING\n"]
    assert outcomes.of_pytest(tmp_path / "report").closing_lines().splitlines() == [
        "SKIPPED test_x.py::test_skipped: no disk", "FAILED test_x.py::test_setup",
        "FAILED test_x.py::TestBad::test_call", "1 passed, 2 failed, 1 skipped"]


def test_skips_of_programs_and_of_their_functions_are_named(tmp_path):
    (tmp_path / "log").write_text("\n".join(map(json.dumps, [
        {"name": "a", "result": "OK", "stdout": "[  SKIPPED ] root\n", "stderr": "[  SKIPPED ] root\n"},
        {"name": "b", "result": "SKIP", "stdout": "no tgtd\n"}, {"name": "c", "result": "TIMEOUT"}])))
    assert outcomes.of_meson(tmp_path / "log").closing_lines().splitlines() == [
        "SKIPPED a: its function root", "SKIPPED b: no tgtd", "FAILED c", "1 passed, 1 failed, 2 skipped"]


def test_a_stall_is_measured(request):
    began, watch = time.time(), stalls.Watch()
    request.addfinalizer(watch.stop)
    if not watch.works:
        pytest.skip("needs real-time priority")
    watcher = watch.watchers[0]
    watcher.send_signal(signal.SIGSTOP)
    os.waitpid(watcher.pid, os.WUNTRACED)
    time.sleep(0.3)     # the stall
    watcher.send_signal(signal.SIGCONT)
    while not any(length > 0.25 for _, length, _ in stalls.since(watch.notes.name, began)):
        assert time.time() < began + 30
        time.sleep(0.02)
    assert " ms, until " in stalls.describe(watch.notes.name, began)
    assert "No processor stood still" in stalls.describe(watch.notes.name, time.time() + 60)


def test_a_lab_is_patient():
    assert Lab("any").variables["LAB_TAKEOVER_TIME"] == "2000"
