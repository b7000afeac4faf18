#!/usr/bin/python3
"""Runs all tests of a build.  The last line is "N passed, N failed".

    run.py BUILD [--no-cluster] [--loaded]

--loaded: runs stress-ng on all processors at the same time.
"""
import concurrent.futures
import ctypes
import json
import os
import signal
import subprocess
import sys
import time
import xml.etree.ElementTree

ROOT = os.path.dirname(os.path.dirname(os.path.abspath(__file__)))


def meson_tests(build):
    """Unit tests, simulator, tidy, fuzz corpus.  They use the processor time that the cluster tests leave.  Returns (passed, failed)."""
    log = os.path.join(build, "meson-logs", "testlog.json")
    done = subprocess.run(["nice", "meson", "test", "-C", build, "--no-rebuild", "--print-errorlogs", "--timeout-multiplier", "10"], cwd=ROOT,
                          check=False, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, errors="replace")
    print("\n" + done.stdout, flush=True)
    passed = failed = 0
    with open(log) as lines:
        for line in lines:
            good = json.loads(line)["result"] in ("OK", "EXPECTEDFAIL")
            passed, failed = passed + good, failed + (not good)
    if done.returncode and not failed:
        failed = 1              # meson itself could not run the tests
    return passed, failed


TEMPORARY = "/dev/shm"   # in memory, like /run on a real machine: pmfd keeps its state there
WORKERS = 4             # cluster tests mostly wait; each file has its own simulated machines and runs in one worker
LONGEST = 900 if os.environ.get("LONG") else 300        # timeout of a test in seconds, long enough for the slowest machine


def python_tests(build):
    """Runs the tests of the commands and of whole clusters of real daemons.  Returns (passed, failed)."""
    report = os.path.join(build, "pytest.xml")
    folders = [f for f in ("tests/conformance", "tests/cluster") if os.path.isdir(os.path.join(ROOT, f))]
    if os.path.exists(report):
        os.unlink(report)
    done = subprocess.run(["/usr/bin/python3", "-m", "pytest", "-q", "-p", "no:cacheprovider", "-n", str(WORKERS), "--dist", "loadfile",
                           f"--timeout={LONGEST}", f"--junitxml={report}", *folders],
                          cwd=ROOT, env={**os.environ, "BUILD": build, "PYTHONDONTWRITEBYTECODE": "1",
                                         "PYTEST_DEBUG_TEMPROOT": TEMPORARY}, check=False)
    if not os.path.exists(report):
        return 0, 1
    suite = xml.etree.ElementTree.parse(report).getroot().find("testsuite")
    total, bad = int(suite.get("tests")), int(suite.get("failures")) + int(suite.get("errors"))
    if done.returncode and not bad:
        bad = 1
    return total - bad - int(suite.get("skipped")), bad


def start_load():
    """Loads all processors.  The load ends together with this process."""
    return subprocess.Popen(["stress-ng", "--cpu", "0", "--quiet"],
                            preexec_fn=lambda: ctypes.CDLL(None).prctl(1, signal.SIGKILL))      # PR_SET_PDEATHSIG


def main():
    build = os.path.abspath(sys.argv[1])
    began = time.monotonic()
    load = start_load() if "--loaded" in sys.argv else None
    parts = [meson_tests] if "--no-cluster" in sys.argv else [meson_tests, python_tests]
    with concurrent.futures.ThreadPoolExecutor() as pool:
        passed, failed = map(sum, zip(*pool.map(lambda part: part(build), parts)))
    if load:
        load.kill()
    print(f"all tests took {time.monotonic() - began:.0f} s")
    print(f"{passed} passed, {failed} failed")
    return failed != 0


if __name__ == "__main__":
    sys.exit(main())
