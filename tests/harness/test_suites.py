"""tests/suites.py, which .ci/run uses, with a make that only prints."""
import os
import subprocess

import pytest

from harness.places import SOURCE

MAKE = """#!/bin/sh
case $2 in
own) echo "1 passed, 9 failed"; echo "7 passed, 0 failed" ;;
lint) echo "lint: 9 checks" ;;
pytest) echo "SKIPPED test_a: no disk"; echo "5 passed, 2 skipped, 1 warning in 71.20s (0:01:11)" ;;
red) echo "2 failed, 3 passed, 1 error in 1.00s"; echo "make: *** Error 1"; exit 2 ;;
broken) echo "cc: error"; exit 2 ;;
warns) printf '\\033[01m\\033[Ka.c:1:2:\\033[m\\033[K warning: unused\\n7 passed, 0 failed\\n' ;;
skipped) echo "skipped: there is no qemu" ;;
all-skipped) echo "4 skipped in 0.10s" ;;
esac
"""


@pytest.mark.parametrize("targets, rows, last", [
    ("own pytest", ["own green 7 0 0", "pytest green 5 0 2"], "12 passed, 0 failed, 2 skipped"),
    ("red own", ["red FAILED 3 3 0", "own green 7 0 0"], "10 passed, 3 failed"),
    ("broken", ["broken FAILED 0 0 0"], "0 passed, 1 failed"),
    ("skipped all-skipped", ["skipped SKIPPED 0 0 0", "all-skipped SKIPPED 0 0 4"],
     "0 passed, 2 failed, 4 skipped"),
    ("--without-tests=lint own lint", ["own green 7 0 0", "lint green 0 0 0"], "7 passed, 0 failed"),
    ("--without-tests=broken broken own", ["broken FAILED 0 0 0", "own green 7 0 0"], "7 passed, 1 failed"),
    ("warns", ["warns FAILED 7 0 0"], "7 passed, 1 failed"),
])
def test_table(tmp_path, targets, rows, last):
    (tmp_path / "make").write_text(MAKE)
    (tmp_path / "make").chmod(0o755)
    env = {**os.environ, "BUILD": str(tmp_path), "PATH": f"{tmp_path}:{os.environ['PATH']}"}
    done = subprocess.run([SOURCE / "tests/suites.py", *targets.split()], env=env, capture_output=True,
                          text=True, check=False)
    lines = done.stdout.splitlines()
    assert [" ".join(line.split()[:-1]) for line in lines[-2 - len(rows):-2]] == rows
    assert lines[-1] == last and (done.returncode == 0) == (" 0 failed" in last)
    assert ("SKIPPED test_a: no disk (pytest)" in lines) == ("pytest" in targets)
    assert all((tmp_path / f"suites/{row.split()[0]}.log").read_text() for row in rows)
