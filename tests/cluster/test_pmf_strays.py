"""Processes that leave their cgroup, as su does through pam_systemd, or their session.  They still end."""
import os
import pathlib
import signal
import subprocess

import pytest

from test_pmf import PARHELION, Client, Node, alive, pid_in, pytestmark, read_proc, until  # noqa: F401

# An orphan in a session of its own, in the cgroup $1.  It writes its pid to $2 when it is there.
STRAY = """(setsid sh -c 'echo 0 >"$0/cgroup.procs" && echo $$ >"$1" && exec sleep 600' "$1" "$2" &)"""
AWAIT = 'until [ -s "$2" ]; do sleep 0.01; done'


@pytest.fixture
def node(tmp_path):
    made = Node(tmp_path)
    yield made
    made.stop()


@pytest.fixture
def stray(tmp_path):
    """Gives the command line for a script, and a function that waits for the pid of its stray process."""
    mounts = [line.split() for line in open("/proc/mounts")]
    top = next((words[1] for words in mounts if words[2] == "cgroup2" and os.access(words[1], os.W_OK)), None)
    if not top:
        pytest.skip("needs cgroup2")
    session = pathlib.Path(top, f"session-test{os.getpid()}")
    session.mkdir()

    def pid():
        found = pid_in(tmp_path / "pid")
        assert session.name in read_proc(found, "cgroup") or not alive(found)
        return found
    yield lambda script: ["/bin/sh", "-c", script, "sh", str(session), str(tmp_path / "pid")], pid
    (session / "cgroup.kill").write_text("1")
    until(lambda: "populated 0" in (session / "cgroup.events").read_text())
    session.rmdir()


@pytest.mark.parametrize("name", ["TERM", "KILL"])
def test_a_signal_reaches_each_process_of_a_tag(node, stray, name):
    line, pid = stray
    assert node.adm("-c", "t", *line(STRAY)).returncode == 0
    left = pid()
    assert str(left) in node.adm("-l", "t").stdout
    assert node.adm("-s", "t", "-w", "5", name).returncode == 0
    assert not alive(left)


def test_a_method_that_exceeds_its_limit_leaves_nothing(node, stray):
    line, pid = stray
    deaf = f"trap '' ABRT; {STRAY}; {AWAIT}; trap - ABRT; sleep 600"
    assert Client(node.root).run(*line(deaf), timeout_ms=1000)["timed_out"]
    until(lambda: not alive(pid()), 5)


@pytest.mark.parametrize("when", ["before the end of the method", "after it", "before a restart of pmfd"])
def test_a_server_of_a_method_belongs_to_its_resource(node, stray, tmp_path, when):
    line, pid = stray
    os.mkfifo(tmp_path / "go")
    script = f"(read -r _ <{tmp_path}/go; {STRAY}) &" if when == "after it" else f"{STRAY}; {AWAIT}"
    assert Client(node.root).run(*line(script), of="db")["exit"] == 0
    if when == "after it":
        (tmp_path / "go").write_text("\n")
    left = pid()
    if when == "before a restart of pmfd":
        node.pmfd.send_signal(signal.SIGHUP)
        until(lambda: (tmp_path / "pmfd.log").read_text().count("ready") == 2)

    def remains(of, kill=False):
        return [p["pid"] for p in Client(node.root).call("Remains", of=of, wait_ms=0, kill=kill)["left"]]
    until(lambda: remains("db") == [left], 5)
    assert remains("web", kill=True) == [] and alive(left)
    assert remains("db", kill=True) == [left] and not alive(left)
    assert remains("db") == []


def test_a_tag_that_a_stray_process_starts_belongs_to_the_resource(node, stray):
    line, _ = stray
    script = f'echo 0 >"$1/cgroup.procs"; PARHELION_ROOT={node.root} {PARHELION} pmfadm -c t sleep 600'
    assert Client(node.root).run(*line(script), of="db")["exit"] == 0
    left = Client(node.root).call("Remains", of="db", wait_ms=0, kill=False)["left"]
    assert [p["name"] for p in left] == ["sleep"]


@pytest.mark.parametrize("options", [[], ["-k", "TERM"]])
def test_hatimerun_ends_processes_of_other_sessions(stray, options):
    line, pid = stray
    done = subprocess.run([PARHELION, "hatimerun", "-t", "1", *options, *line(f"{STRAY}; sleep 600")],
                          stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL, check=False)
    assert done.returncode == 99
    until(lambda: not alive(pid()), 5)


def test_hatimerun_leaves_the_server_of_a_program_that_ends_in_time(stray):
    line, pid = stray
    done = subprocess.run([PARHELION, "hatimerun", "-t", "20", *line(f"{STRAY}; {AWAIT}; exit 7")],
                          stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL, check=False)
    assert done.returncode == 7 and alive(pid())
