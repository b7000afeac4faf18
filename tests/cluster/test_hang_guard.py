"""tests/hang_guard.py ends a process of pytest, with its children, when a test is overdue."""
import signal
import subprocess
import sys

from conftest import SOURCE

RUNNER = """import subprocess, sys
guard = subprocess.Popen([sys.executable, sys.argv[1]], stdin=subprocess.PIPE, bufsize=0)
child = subprocess.Popen(sys.argv[3:])
guard.stdin.write(f"{sys.argv[2]} test_name\\n".encode())
child.wait()
"""


def run(*words):
    return subprocess.run([sys.executable, "-c", RUNNER, SOURCE / "tests/hang_guard.py", *words],
                          capture_output=True, text=True, timeout=60, check=False)


def test_an_overdue_test_is_named_and_ended():
    done = run("0.1", "sleep", "1000")
    assert done.returncode == -signal.SIGKILL
    assert "HUNG test_name" in done.stderr and "sleep 1000" in done.stderr


def test_the_guard_ends_with_pytest():
    done = run("1000", "true")
    assert (done.returncode, done.stderr) == (0, "")
