"""Programs get from the cluster file system what they would get from ext4."""
import errno
import fcntl
import os
import signal
import struct
import subprocess
import sys

import pytest
from cfs_tools import FileSystem
from conftest import BUILD

NOBODY = ["setpriv", "--reuid=65534", "--regid=65534", "--clear-groups"]


@pytest.fixture
def fs(tmp_path, request):
    made = FileSystem(BUILD, folder=tmp_path, **getattr(request, "param", {}))
    try:
        made.start()
        yield made
    finally:
        made.stop()


def sh(directory, script, user=()):
    return subprocess.run([*user, "sh", "-c", script], cwd=directory, capture_output=True, text=True)


FILL = "cat /dev/zero >$0.big; i=0; while echo x >$0.$i; do i=$((i + 1)); done"


@pytest.mark.parametrize("fs", [{"megabytes": 16, "mkfs": ["-N", "128"]}], indirect=True)
@pytest.mark.parametrize("fill", [FILL, FILL.partition("; ")[2]], ids=["blocks", "inodes"])
def test_a_full_file_system_is_served_and_can_be_emptied(fs, fill):
    for name in ("one", "two"):
        (fs.path(1) / name).write_text(name)
    assert sh(fs.path(1), fill).stderr
    fs.crash()
    os.rename(fs.path(2) / "one", fs.path(2) / "two")      # the first change of this node
    assert (fs.path(1) / "two").read_text() == "one"
    assert sh(fs.path(2), "rm sh.* two").stderr == ""
    (fs.path(1) / "new").write_bytes(b"x" * 1000000)


@pytest.mark.parametrize("fs", [{"megabytes": 32, "mkfs": ["-m", "20"]}], indirect=True)
def test_users_leave_the_reserve_of_root(fs):
    os.chmod(fs.path(1), 0o777)
    assert "No space" in sh(fs.path(1), "cat /dev/zero >big", NOBODY).stderr
    assert sh(fs.path(2), "head -c 4M /dev/zero >root").stderr == ""
