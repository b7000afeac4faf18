"""Pages and names that the kernel keeps are never old: shared mappings, lent names, listings."""
import ctypes
import mmap
import os
import platform
import re
import signal
import subprocess
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

PAGE = mmap.PAGESIZE
pytestmark = pytest.mark.skipif([int(n) for n in re.findall(r"\d+", platform.release())[:2]] < [6, 6],
                                reason="needs Linux 6.6")


@pytest.fixture
def mapped(fs):
    (fs.path(1) / "file").write_bytes(bytes(4 * PAGE))
    with open(fs.path(1) / "file", "r+b", buffering=0) as file, mmap.mmap(file.fileno(), 0) as memory:
        yield file, memory


def test_a_mapping_and_another_node_see_each_other(fs, mapped):
    _, memory = mapped
    with open(fs.path(2) / "file", "r+b", buffering=0) as other, open(fs.path(2) / "file", "rb") as cached:
        for n in range(1, 50):
            memory[0] = n
            assert os.pread(cached.fileno(), 1, 0) == bytes([n])
            memory[1] = n
            os.pwrite(other.fileno(), bytes([n]), 2)
            assert memory[:3] == os.pread(other.fileno(), 3, 0) == bytes([n] * 3)


def test_a_mapping_and_the_calls_of_its_own_node(mapped):
    file, memory = mapped
    memory[:2], memory[3 * PAGE] = b"ab", 1
    os.pwrite(file.fileno(), b"c", 2)
    assert memory[:3] == os.pread(file.fileno(), 3, 0) == b"abc"
    memory[3] = ord("d")
    file.truncate(PAGE)
    file.truncate(4 * PAGE)
    assert (memory[:4], memory[3 * PAGE]) == (b"abcd", 0)


def test_pages_of_a_reader_can_be_stored_into(fs):
    (fs.path(1) / "file").write_bytes(b"old")
    with open(fs.path(1) / "file", "rb", buffering=0) as reader, open(fs.path(1) / "file", "r+b") as file:
        with mmap.mmap(file.fileno(), 0) as memory:
            assert reader.read() == b"old"
            memory[:] = b"new"
            assert (fs.path(2) / "file").read_bytes() == b"new"


def test_a_store_into_a_hole_is_data(mapped):
    file, memory = mapped
    file.truncate(0)
    file.truncate(4 * PAGE)
    memory[PAGE] = 1
    assert os.lseek(file.fileno(), PAGE, os.SEEK_DATA) == PAGE


STORE = """import mmap, os, sys
memory = mmap.mmap(os.open("file", os.O_RDWR), 0)
memory[:6] = b"synced"
memory.flush()
memory[mmap.PAGESIZE:mmap.PAGESIZE + 5] = b"dirty"
print(flush=True)
sys.stdin.read()
"""


def test_a_mapping_survives_its_server(fs):
    """In another process: a child of this one would wait for the changed page when it closes the file."""
    (fs.path(1) / "file").write_bytes(bytes(2 * PAGE))
    with subprocess.Popen([sys.executable, "-c", STORE], cwd=fs.path(1), stdin=subprocess.PIPE,
                          stdout=subprocess.PIPE) as program:
        program.stdout.readline()
        fs.crash()
        data = (fs.path(2) / "file").read_bytes()
    assert (data[:6], data[PAGE:PAGE + 5]) == (b"synced", b"dirty")


def test_cfsd_can_be_killed_while_it_drops_changed_pages(fs):
    """Its thread waits in the kernel for an answer of cfsd itself."""
    (fs.path(1) / "file").write_bytes(bytes(2 * PAGE))
    cfsd, server = fs.node[1].process, fs.server.process
    code = STORE + "os.lseek(3, 0, os.SEEK_DATA)"
    with subprocess.Popen([sys.executable, "-c", code], cwd=fs.path(1), stdin=subprocess.PIPE,
                          stdout=subprocess.PIPE) as program:
        program.stdout.readline()
        server.send_signal(signal.SIGSTOP)
        program.stdin.close()
        try:
            while len(os.listdir(f"/proc/{cfsd.pid}/task")) == 1:
                os.sched_yield()
        finally:
            cfsd.kill()
            server.send_signal(signal.SIGCONT)
        assert (cfsd.wait(30), program.wait(30)) == (-signal.SIGKILL, 1)


COUNT = """import mmap, os, sys
memory, me = mmap.mmap(os.open("file", os.O_RDWR), 0), int(sys.argv[1])
numbers, count = memoryview(memory).cast("Q"), 0
print(flush=True)
while not numbers[0]:
    for at in range(me, len(numbers), mmap.PAGESIZE // 8):
        assert numbers[at] == count
        numbers[at] += 1
    count += 1
"""


@pytest.mark.parametrize("nodes", [(1,), (1, 2)])
def test_busy_mappings_lose_no_store_and_let_others_in(fs, nodes):
    (fs.path(1) / "file").write_bytes(bytes(8 * PAGE))
    programs = [subprocess.Popen([sys.executable, "-c", COUNT, str(n)], cwd=fs.path(n),
                                 stdout=subprocess.PIPE) for n in nodes]
    try:
        for program in programs:
            program.stdout.readline()
        with open(fs.path(2) / "file", "r+b", buffering=0) as file:
            seen = set()
            while len(seen) < 5:
                seen.add(os.pread(file.fileno(), 24, 7 * PAGE))
        fs.crash()
        with open(fs.path(2) / "file", "r+b", buffering=0) as file:
            file.write(b"\1")
        assert [program.wait(120) for program in programs] == [0] * len(nodes)
    finally:
        for program in programs:
            program.kill()


def test_a_name_that_this_node_has_moved_is_taken_back(fs):
    a, b = fs.path(1), fs.path(2)
    for n in range(20):
        source, target = a / f"from{n}", a / f"to{n}"
        for directory in (source, target):
            directory.mkdir()
        (source / "old").touch()
        for _ in range(3):
            assert (source / "old").exists()
        os.rename(source / "old", target / "new")
        assert (target / "new").exists() and not (source / "old").exists()
        os.rename(b / target.name / "new", b / target.name / "other")
        assert not (target / "new").exists()


def begin_change(change):
    """Returns its future when its thread waits for cfsd, and cfsd has had time to answer from its cache."""
    pool = ThreadPoolExecutor(1)
    place = Path(f"/proc/{pool.submit(threading.get_native_id).result()}/wchan")
    future, seen = pool.submit(change), 0
    while seen < 10 and not future.done():
        seen = seen + 1 if place.read_text() == "request_wait_answer" else 0
        time.sleep(0.001)
    pool.shutdown(wait=False)
    return future


@pytest.mark.parametrize("change, name", [(lambda d: os.mkdir(d / "from/new"), "from/old"),
                                          (lambda d: os.chmod(d / "from", 0o700), "from/old"),
                                          (lambda d: os.rename(d / "from/old", d / "to/new"), "to/new")],
                         ids=["mkdir", "chmod", "rename"])
def test_a_node_whose_change_locks_a_directory_finds_no_old_name_there(fs, change, name):
    """Node 2 replaces a file, and node 1 cannot take its name back.  Afterwards it takes the other names back
    first, so the old one stays in the kernel for a while."""
    for n in range(3):
        a, b = fs.path(1) / str(n), fs.path(2) / str(n)
        names = [*(f"from/{i}" for i in range(1000)), "other", "from/old"]
        for folder in ("from", "to"):
            (a / folder).mkdir(parents=True)
        for file in names:
            (a / file).touch()
        for path in [a / x for x in names] + [d / x for d in (b, a) * 3
                                              for x in ("other", "from/old", "from/new", "to/new")]:
            path.exists()

        def change_and_look():
            change(a)
            return os.stat(a / name).st_ino
        fs.server.process.send_signal(signal.SIGSTOP)
        first = begin_change(lambda: os.rename(b / "other", b / "from/old"))
        second = begin_change(change_and_look)
        fs.server.process.send_signal(signal.SIGCONT)
        first.result(60)
        assert second.result(60) == os.stat(b / name).st_ino


def test_a_working_directory_stays_when_its_name_is_taken_back(fs):
    (fs.path(1) / "here").mkdir()
    done = subprocess.run(["sh", "-c", f"cd here; touch {fs.path(2)}/new; /bin/pwd"], cwd=fs.path(1),
                          capture_output=True, text=True)
    assert done.stdout == f"{fs.path(1)}/here\n"


def test_listings_follow_both_nodes(fs):
    a, b = fs.path(1) / "many", fs.path(2) / "many"
    a.mkdir()
    names = {f"{n:0200}" for n in range(400)}           # several answers of the server
    for name in names:
        (b / name).touch()
    for changer in (a, b):
        assert sorted(os.listdir(a)) == sorted(os.listdir(a)) == sorted(names)
        (changer / names.pop()).unlink()
    assert sorted(os.listdir(a)) == sorted(names)


def test_an_attribute_that_another_node_adds_is_seen(fs):
    (fs.path(1) / "file").touch()
    os.stat(fs.path(1) / "file")
    with pytest.raises(OSError, match="No data"):
        os.getxattr(fs.path(1) / "file", "user.colour")
    os.setxattr(fs.path(2) / "file", "user.colour", b"blue")
    assert os.getxattr(fs.path(1) / "file", "user.colour") == b"blue"


def test_an_unnamed_file_survives_its_server_and_gets_a_name(fs):
    with open(os.open(fs.path(1), os.O_TMPFILE | os.O_RDWR, 0o640), "r+b", buffering=0) as file:
        file.write(b"data")
        fs.crash()
        assert (os.fstat(file.fileno()).st_nlink, os.listdir(fs.path(2))) == (0, ["lost+found"])
        at_fdcwd, at_empty_path = -100, 0x1000
        name = bytes(fs.path(1) / "named")
        assert ctypes.CDLL(None).linkat(file.fileno(), b"", at_fdcwd, name, at_empty_path) == 0
        assert os.stat(fs.path(2) / "named").st_nlink == 1
    fs.crash()
    assert (fs.path(2) / "named").read_bytes() == b"data"


def test_the_birth_time_stays(fs):
    def birth(node):
        return float(subprocess.check_output(["stat", "-c", "%.9W", fs.path(node) / "file"], env={}))
    (fs.path(1) / "file").touch()
    first = birth(1)
    assert abs(first - os.stat(fs.path(1) / "file").st_mtime) < 60
    os.utime(fs.path(1) / "file", (5, 5))
    assert birth(2) == birth(1) == first
