"""The jobs of "cluster grow" and "cluster trim", asked of cfsd as the commands do.

The server has a loop device, which can discard.
"""
import fcntl
import json
import os
import select
import socket
import subprocess
import time

import pytest
from cfs_tools import FileSystem
from conftest import BUILD

FIFREEZE, FITHAW = 0xc0045877, 0xc0045878


@pytest.fixture
def fs(request):
    fs = FileSystem(BUILD, fstype=request.param, nodes=(1, 2))
    try:
        fs.start()
        (fs.folder / "root/run/cluster").mkdir(parents=True)
        fs.node[2].say(op="configure", self=2, members=[1, 2], filesystems=[
            {"name": fs.name, "path": str(fs.path(2)), "epoch": fs.epoch, "port": fs.port,
             "addresses": ["127.0.0.1"]}])
        fs.node[2].wait_for("mounted")
        yield fs
    finally:
        fs.stop()


def ask(fs, job):
    connection = socket.socket(socket.AF_UNIX)
    connection.connect(str(fs.folder / "root/run/cluster/cfsd.sock"))
    connection.sendall(json.dumps({"op": "wait", "name": fs.name, "for": job}).encode() + b"\n")
    return connection


def answer(connection):
    with connection, connection.makefile() as lines:
        return json.loads(lines.readline())["text"]


@pytest.mark.parametrize("fs", ["ext4", pytest.param("xfs", marks=pytest.mark.long),
                                pytest.param("btrfs", marks=pytest.mark.long)], indirect=True)
def test_trim(fs):
    def used():
        return (fs.folder / "image").stat().st_blocks * 512
    (fs.path(1) / "kept").write_text("kept")
    (fs.path(1) / "big").write_bytes(b"x" * (16 << 20))
    subprocess.run(["sync", fs.path(1) / "big"], check=True)
    full, end = used(), time.monotonic() + 20
    (fs.path(1) / "big").unlink()
    while used() > full - (12 << 20):           # the blocks of a removed file are freed in the background
        assert "MiB back to its device" in answer(ask(fs, "trim"))
        assert time.monotonic() < end
    fs.switch()
    assert (fs.path(1) / "kept").read_text() == "kept"


@pytest.mark.long
@pytest.mark.parametrize("fs", ["xfs"], indirect=True)
def test_a_job_that_waits_for_the_disk(fs):
    """A second job is refused.  The server outlives an asker that has left."""
    mounted = f"/proc/{fs.server.process.pid}/root{fs.folder}/disk"
    os.truncate(fs.folder / "image", 600 << 20)
    subprocess.run(["losetup", "--set-capacity", fs.device], check=True)
    root = os.open(mounted, os.O_RDONLY)
    fcntl.ioctl(root, FIFREEZE)
    try:
        askers = [ask(fs, "grow"), ask(fs, "grow")]
        refused = select.select(askers, [], [], 20)[0][0]
        assert "is being grown or trimmed" in answer(refused)
        for asker in askers:
            asker.close()
    finally:
        fcntl.ioctl(root, FITHAW)
        os.close(root)
    while "is being grown" in (text := answer(ask(fs, "grow"))):
        pass
    assert "which has 600 MiB: enlarge the device first" in text
    assert os.statvfs(fs.path(1)).f_blocks * 4096 > 500 << 20
    fs.server.kill()
    assert "does not take the request" in answer(ask(fs, "grow"))


@pytest.mark.long
@pytest.mark.parametrize("fs", ["xfs"], indirect=True)
def test_a_switch_during_a_job(fs):
    os.truncate(fs.folder / "image", 600 << 20)
    subprocess.run(["losetup", "--set-capacity", fs.device], check=True)
    root = os.open(f"/proc/{fs.server.process.pid}/root{fs.folder}/disk", os.O_RDONLY)
    fcntl.ioctl(root, FIFREEZE)
    try:
        askers = [ask(fs, "grow"), ask(fs, "grow")]
        askers.remove(select.select(askers, [], [], 20)[0][0])
        fs.server.say(op="drain")
        fs.server.wait_for("drained")
        assert fs.server.process.poll() is None     # so the stop method waits, and no other node mounts it
    finally:
        fcntl.ioctl(root, FITHAW)
        os.close(root)
    assert fs.server.process.wait(20) == 0
    assert "repeat the command" in answer(askers[0])
    fs.serve()
    (fs.path(1) / "file").write_text("one")
