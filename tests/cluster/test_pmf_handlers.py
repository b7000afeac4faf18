"""Stopping a tag does not kill the clean-up commands of its TERM handler."""
import json
import os
import pathlib
import re
import subprocess

import pytest

from test_pmf import pids, pytestmark, read_proc, until
from test_pmf_trees import free, renew  # noqa: F401

pytestmark = [*pytestmark, pytest.mark.parametrize("free", ["cgroup"], indirect=True)]

# The many children keep the sender busy, so that the handler has the time to start its clean-up.
SERVER = """cd "$1"; trap 'sleep 0.2; echo $? >clean-up; exit' TERM
for i in $(seq 200); do sleep 600 & done; wait"""


@pytest.fixture
def node(free):  # noqa: F811
    until(lambda: free.adm("-L").returncode == 0)
    if not (free.root / "run/cluster/pmf/place.json").exists():
        pytest.skip("needs cgroup2")
    return free


def start_server(node, *options):
    assert node.adm("-c", "t", "-n", "0", *options, "sh", "-c", SERVER, "sh", node.root).returncode == 0
    until(lambda: [read_proc(pid, "comm") for pid in pids(node, "t")].count("sleep\n") == 200)


@pytest.mark.parametrize("level, how", [("", "-s t"), ("", "-k t"), ("-C 1", "-s t"),
                                        ("-C 0", "-s t --all-levels")])
def test_the_clean_up_of_a_server_runs_to_its_end(node, tmp_path, level, how):
    start_server(node, *level.split())
    assert node.adm(*how.split(), "-w", "20", "TERM").returncode == 0
    assert (tmp_path / "clean-up").read_text() == "0\n"


@pytest.mark.long
@pytest.mark.parametrize("level", ["", "-C 1"])
def test_the_sender_has_real_time_priority_only_during_the_freeze(node, level):
    assert node.adm("-c", "t", "-n", "1", *level.split(), "sleep", "600").returncode == 0
    first, = pids(node, "t")
    supervisor = re.search(r"PPid:\t(\d+)", read_proc(first, "status"))[1]
    os.setpriority(os.PRIO_PROCESS, int(supervisor), 3)
    with subprocess.Popen(["strace", "-ye", "sched_setscheduler,write,kill", "-p", supervisor],
                          stderr=subprocess.PIPE, text=True) as strace:
        try:
            assert "attached" in strace.stderr.readline()
            assert node.adm("-k", "t", "TERM").returncode == 0
            second, = until(lambda: set(pids(node, "t")) - {first})
        finally:
            strace.terminate()
        steps = re.findall(r'SCHED_\w+|freeze>, "."| SIGTERM', strace.stderr.read())
    assert steps == ["SCHED_RR", 'freeze>, "1"', " SIGTERM", 'freeze>, "0"', "SCHED_OTHER"]
    assert os.sched_getscheduler(second) == os.SCHED_OTHER
    assert os.getpriority(os.PRIO_PROCESS, int(supervisor)) == 3


def place(node):
    return pathlib.Path(json.loads((node.root / "run/cluster/pmf/place.json").read_text())["cgroup"])


def test_a_signal_does_not_thaw_a_parked_tag(node, tmp_path):
    start_server(node)
    (place(node) / "cgroup.freeze").write_text("1")
    try:
        assert node.adm("-s", "t", "-w", "1", "TERM").returncode == 2
        assert not (tmp_path / "clean-up").exists()
    finally:
        (place(node) / "cgroup.freeze").write_text("0")
    until((tmp_path / "clean-up").exists)


def test_a_new_pmfd_thaws_a_tag_that_the_old_one_left_frozen(node):
    assert node.adm("-c", "t", "sleep", "600").returncode == 0
    freezer, = place(node).glob("t*/cgroup.freeze")
    freezer.write_text("1")
    renew(node, "KILL")
    assert node.adm("-q", "t").returncode == 0 and freezer.read_text() == "0\n"
