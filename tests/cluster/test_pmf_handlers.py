"""Stopping a tag does not kill the clean-up commands of its TERM handler."""
import json
import pathlib

import pytest

from test_pmf import Node, pids, pytestmark, read_proc, until  # noqa: F401
from test_pmf_trees import renew

# The many children keep the sender busy, so that the handler has the time to start its clean-up.
SERVER = """cd "$1"; trap 'sleep 0.2; echo $? >clean-up; exit' TERM
for i in $(seq 200); do sleep 600 & done; wait"""


@pytest.fixture
def node(tmp_path):
    made = Node(tmp_path, PARHELION_NO_FAILFAST="1")
    try:
        until(lambda: made.adm("-L").returncode == 0)
        if not (tmp_path / "run/cluster/pmf/place.json").exists():
            pytest.skip("needs cgroup2")
        yield made
    finally:
        made.stop()


def start_server(node, *options):
    assert node.adm("-c", "t", "-n", "0", *options, "sh", "-c", SERVER, "sh", node.root).returncode == 0
    until(lambda: [read_proc(pid, "comm") for pid in pids(node, "t")].count("sleep\n") == 200)


@pytest.mark.parametrize("level, how", [("", "-s t"), ("", "-k t"), ("-C 1", "-s t"),
                                        ("-C 0", "-s t --all-levels")])
def test_the_clean_up_of_a_server_runs_to_its_end(node, tmp_path, level, how):
    start_server(node, *level.split())
    assert node.adm(*how.split(), "-w", "20", "TERM").returncode == 0
    assert (tmp_path / "clean-up").read_text() == "0\n"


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
