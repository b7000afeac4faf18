#!/usr/bin/python3
"""Runs all tests of a build.  The last line is "N passed, N failed".  The lines before it name each test that has failed or was skipped.

    run.py BUILD [--no-cluster | --source | --programs] [--loaded]

--source: only the checks of the source tree.  --programs: only the tests in C.  --no-cluster: both.
--loaded: runs stress-ng on all processors at the same time.
"""
import concurrent.futures
import ctypes
import os
import pathlib
import shutil
import signal
import subprocess
import sys
import time

from harness import outcomes, stories
from harness.outcomes import Outcomes

ROOT = os.path.dirname(os.path.dirname(os.path.abspath(__file__)))
MESON_PARTS = {"--no-cluster": [], "--source": ["--suite", "source"], "--programs": ["--no-suite", "source"]}
PART = next((word for word in sys.argv if word in MESON_PARTS), "")


def meson_tests(build):
    """Unit tests, simulator, tidy, fuzz corpus.  They use the processor time that the cluster tests leave."""
    log = pathlib.Path(build, "meson-logs", f"testlog{PART[1:]}.json")
    log.unlink(missing_ok=True)
    done = subprocess.run(["nice", "meson", "test", "-C", build, "--no-rebuild", "--print-errorlogs", "--quiet", "--timeout-multiplier", "10",
                           "--logbase", log.stem, *MESON_PARTS.get(PART, []), *([] if os.environ.get("LONG") else ["--no-suite", "long"])],
                          cwd=ROOT, check=False, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, errors="replace")
    found = outcomes.of_meson(log) if log.exists() else Outcomes()
    if done.returncode:
        print("\n" + done.stdout, flush=True)
        found.failed = found.failed or ["meson itself"]
    return found


TEMPORARY = "/dev/shm"   # in memory, like /run on a real machine: pmfd keeps its state there
LONGEST = 900 if os.environ.get("LONG") else 300        # timeout of a test in seconds, long enough for the slowest machine
FOLDERS = ["tests/harness", "tests/conformance", "tests/cluster"]
# Tests about timers come first, with few neighbours.  The others mostly wait.  Each file has its own simulated machines and runs in one worker.
WORKERS = {"timers": 2, "not timers": 4 if os.environ.get("LONG") else 5}


def run_pytest(build, marks, workers):
    report = pathlib.Path(build, f"pytest-{marks.replace(' ', '-')}.xml")
    report.unlink(missing_ok=True)
    done = subprocess.run(["/usr/bin/python3", "-m", "pytest", "-q", "-rN", "-p", "no:cacheprovider", "-n", str(workers), "--dist", "loadfile",
                           "-m", marks, f"--timeout={LONGEST}", f"--junitxml={report}", *FOLDERS],
                          cwd=ROOT, env={**os.environ, "BUILD": build, "PYTHONDONTWRITEBYTECODE": "1",
                                         "PYTEST_DEBUG_TEMPROOT": TEMPORARY}, check=False)
    found = outcomes.of_pytest(report) if report.exists() else Outcomes()
    if done.returncode and not found.failed:
        found.failed.append("pytest itself")
    return found


def python_tests(build):
    """Runs the tests of the commands and of whole clusters of real daemons."""
    shutil.rmtree(os.path.join(build, "failures"), ignore_errors=True)
    found = sum((run_pytest(build, marks, workers) for marks, workers in WORKERS.items()), Outcomes())
    return found + Outcomes(failed=stories.missing(found))


def start_load():
    """Loads all processors.  The load ends together with this process."""
    return subprocess.Popen(["stress-ng", "--cpu", "0", "--quiet"],
                            preexec_fn=lambda: ctypes.CDLL(None).prctl(1, signal.SIGKILL))      # PR_SET_PDEATHSIG


def main():
    build = os.path.abspath(sys.argv[1])
    began = time.monotonic()
    load = start_load() if "--loaded" in sys.argv else None
    parts = [meson_tests] if PART else [meson_tests, python_tests]
    with concurrent.futures.ThreadPoolExecutor() as pool:
        found = sum(pool.map(lambda part: part(build), parts), Outcomes())
    if load:
        if load.poll() is not None:
            found.failed.append("the load: stress-ng has ended before the tests")
        load.kill()
    print(f"all tests took {time.monotonic() - began:.0f} s")
    print(found.closing_lines())
    return bool(found.failed)


if __name__ == "__main__":
    sys.exit(main())
