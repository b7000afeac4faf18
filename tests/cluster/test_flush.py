"""Scripts write their files to the disk by our own program, which reports a failure."""
import re
import subprocess

import pytest
from conftest import BUILD, SOURCE

FLUSH = BUILD / "stage/usr/cluster/lib/sc/flush"


def run(*command):
    return subprocess.run(command, text=True, capture_output=True, cwd=SOURCE)


def test_it_names_each_file_that_it_cannot_write(tmp_path):
    assert run(FLUSH, "--", __file__, tmp_path).returncode == run(FLUSH, "-f", tmp_path).returncode == 0
    done = run(FLUSH, "/nonexistent", "/dev/null", __file__)
    assert done.returncode == 1
    assert re.findall(r"cannot write (\S+)", done.stderr) == ["/nonexistent", "/dev/null"]


@pytest.mark.long
@pytest.mark.parametrize("option, call", [("--", "fsync"), ("-f", "syncfs")])
def test_it_fails_with_the_disk(option, call):
    done = run("strace", "-o/dev/null", f"--inject={call}:error=EIO", FLUSH, option, __file__)
    assert done.returncode == 1 and "Input/output error" in done.stderr


def test_no_script_relies_on_sync():
    scripts = run("grep", "-rlE", r"^#!/bin/(ba)?sh", "src", "types", "packaging").stdout.split()
    assert len(scripts) > 20
    assert run("grep", "-nE", r'(^|\s)sync [-"$/]', *scripts).stdout == ""
