"""A file that a node has just created: its first write, and its mode, owner and times do not wait."""
import contextlib
import os
import select
import signal
import subprocess
import sys

import cfs_model
import pytest
from cfs_tools import Proxy
from conftest import BUILD

LIKE_TAR = "os.write(fd, b'data'); os.utime(fd, (1000, 1000)); os.fchmod(fd, 0o640)"
OBEY = """import os, sys
for line in sys.stdin:
    try:
        exec(line)
        print("done", flush=True)
    except OSError as e:
        print(e.strerror, flush=True)
"""


class Program:
    """A process of its own: a child of the test would close the file, and so wait for the server."""

    def __init__(self, directory):
        self.process = subprocess.Popen([sys.executable, "-c", OBEY], cwd=directory, stdin=subprocess.PIPE,
                                        stdout=subprocess.PIPE, text=True)

    def begin(self, line):
        print(line, file=self.process.stdin, flush=True)

    def result(self, seconds=20):
        has_ended = select.select([self.process.stdout], [], [], seconds)[0]
        return self.process.stdout.readline().strip() if has_ended else "waits"

    def do(self, line):
        self.begin(line)
        assert self.result() == "done"


@pytest.fixture
def creator(fs):
    made = Program(fs.path(1))
    made.do("fd = os.open('file', os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o666)")
    yield made
    made.process.kill()


@contextlib.contextmanager
def stopped(daemon):
    daemon.process.send_signal(signal.SIGSTOP)
    try:
        yield
    finally:
        daemon.process.send_signal(signal.SIGCONT)


def facts(path):
    st = path.stat()
    return st.st_mode & 0o7777, st.st_uid, st.st_mtime, path.read_bytes()


def test_early_attributes_reach_the_next_server_before_another_node(fs, creator):
    fs.power_cut()
    creator.do(LIKE_TAR)
    fs.serve()
    assert facts(fs.path(2) / "file") == (0o640, 0, 1000, b"data")


@pytest.mark.long
def test_early_attributes_are_repeated_after_the_close(fs, creator):
    creator.do(LIKE_TAR + "; os.fchown(fd, 7, 8); os.close(fd)")
    fs.crash()
    assert facts(fs.path(2) / "file") == (0o640, 7, 1000, b"data")


@pytest.mark.long
@pytest.mark.parametrize("how", ["fsync", "another node looks"])
def test_early_attributes_are_on_the_disk(fs, creator, how):
    creator.do("os.utime(fd, (1000, 1000)); os.fchmod(fd, 0o640)")
    if how == "fsync":
        creator.do("os.fsync(fd)")
    else:
        assert (fs.path(2) / "file").stat().st_mtime == 1000
    fs.power_cut()
    fs.node_dies(1)
    fs.serve()
    assert facts(fs.path(2) / "file") == (0o640, 0, 1000, b"")


@pytest.mark.long
@pytest.mark.parametrize("fs, change", [
    ({"options": "syncdir"}, "os.fchmod(fd, 0o640)"),
    ({"options": "syncdir"}, "os.write(fd, b'x')"),
    ({"megabytes": 32}, "os.write(fd, b'x')"),
    ({}, "os.fchmod(fd, 0o4755)"),
    ({}, "os.fchmod(fd, 0o2755)"),
    ({}, "os.fchmod(fd, 0o640); os.close(fd)"),
    ({}, "os.pwrite(fd, b'x', 1)")], indirect=["fs"])
def test_what_waits_for_the_server(fs, creator, change):
    with stopped(fs.server):
        creator.begin(change)
        assert creator.result(0.5) == "waits"
    assert creator.result() == "done"


@pytest.mark.long
def test_the_old_owner_has_no_rights_on_another_node(fs, creator):
    """chmod() checks the owner that has come with the name, while the new one has not reached the server."""
    creator.do("os.fchown(fd, 65534, -1); os.fstat(fd)")
    proxy = Proxy(fs.port)
    proxy.flows.clear()
    fs.node[1].say(op="server", name=fs.name, epoch=fs.epoch, addresses=["127.0.0.1"], port=proxy.port)
    fs.node[1].say(op="ping")
    fs.node[1].wait_for("pong")
    creator.do("os.fchown(fd, 7, -1)")
    other = Program(fs.path(2))
    other.begin("os.seteuid(65534); os.chmod('file', 0o777)")
    assert other.result(0.5) == "waits"
    proxy.flows.set()
    assert other.result() == "Operation not permitted"
    other.process.kill()


@pytest.mark.long
def test_its_node_sees_the_times_that_stay(fs, creator):
    seen = "st = os.fstat(fd); seen = st.st_ctime_ns, st.st_mtime_ns, st.st_size, st.st_blocks"
    creator.do(f"os.write(fd, b'data'); os.fchmod(fd, 0o600); {seen}; os.close(fd)")
    st = (fs.path(2) / "file").stat()
    creator.do(f"assert seen == {st.st_ctime_ns, st.st_mtime_ns, st.st_size, st.st_blocks}")


@pytest.mark.long
@pytest.mark.parametrize("node", [1, 2])
def test_a_new_file_that_is_removed_keeps_its_data(fs, creator, node):
    creator.do("os.write(fd, bytes(1 << 20))")      # too large to linger
    (fs.path(node) / "file").unlink()
    creator.do("os.write(fd, b'x'); os.fsync(fd); st = os.fstat(fd)")
    creator.do("assert (st.st_nlink, st.st_size) == (0, (1 << 20) + 1)")


def test_the_names_of_a_new_directory_are_known_until_another_node_changes_it(fs):
    here, there = fs.path(1) / "new", fs.path(2) / "new"
    here.mkdir()
    for name in "abc":
        (here / name).write_text(name)
    before = here.stat()
    with stopped(fs.server):
        assert not (here / "d").exists()
    with pytest.raises(OSError, match="File name too long"):
        (here / ("x" * 256)).stat()
    assert there.stat().st_mtime_ns == before.st_mtime_ns
    (there / "d").mkdir()
    assert (here / "d").exists() and here.stat().st_nlink == 3
    (here / "e").mkdir()
    assert sorted(os.listdir(here)) == list("abcde") and here.stat().st_nlink == 4


@pytest.mark.long
@pytest.mark.parametrize("seed", range(1, 5))
def test_random_changes_of_new_files_give_the_results_of_ext4(tmp_path, seed):
    seen = cfs_model.run(BUILD, tmp_path, seed, 600, cfs_model.NewFiles)
    assert all(seen[call, "ok"] and seen[call, "EPERM"] for call in ("chmod", "chown", "utime"))
