"""The long suites, divided into jobs.  A job is one file of tests, or a suite that cannot be divided."""
import contextlib
import os
import signal
import subprocess
import time
from typing import NamedTuple

from harness import outcomes
from harness.ledger import Attempt
from harness.places import BUILD, SOURCE

MAKE = ["make", "--no-print-directory"]
CLEAN_UP_S = 60


class Suite(NamedTuple):
    target: str
    needs: tuple = ()       # targets that are made once, before the first job
    variable: str = ""      # gives the target one of the words that "make jobs-of-SUITE" prints
    at_once: int = 1


SUITES = {
    "unit": Suite("check-unit", ("build",)),
    "asan": Suite("asan-check", ("asan",)),
    "sim": Suite("sim", ("build",)),
    "long": Suite("check-long", ("stage", "check-packages", "long-packages"), "TESTS", at_once=4),
    "upgrade": Suite("check-upgrade", ("stage", "check-packages", "long-packages"), "TESTS"),
    "web": Suite("check-web", ("stage", "web-packages"), "TESTS"),
    "deb": Suite("deb-check", ("deb-packages",)),
    "rpm": Suite("rpm-check", ("rpm-packages",)),
    "live": Suite("live", ("deb", "live-packages"), "STORIES"),
    "vm": Suite("vm", ("stage", "vm-packages"), "TESTS"),
    "agents": Suite("check-agents", ("stage-trixie",), "TESTS", at_once=3),
}


class Job(NamedTuple):
    suite: str
    item: str = ""

    @property
    def name(self):
        return f"{self.suite} {self.item}".strip()

    @property
    def at_once(self):
        """How many jobs may run at once: 1 for a file with the mark `timers` or `alone`."""
        text = (SOURCE / self.item).read_text() if self.item.endswith(".py") else ""
        return 1 if "mark.timers" in text or "mark.alone" in text else SUITES[self.suite].at_once


def jobs_of(suite):
    if not SUITES[suite].variable:
        return [Job(suite)]
    listing = subprocess.run([*MAKE, f"jobs-of-{suite}"], cwd=SOURCE, check=True, stdout=subprocess.PIPE,
                             text=True).stdout
    return [Job(suite, item) for item in sorted(listing.split())]


def prepare(suite):
    return subprocess.run([*MAKE, *SUITES[suite].needs], cwd=SOURCE, stdin=subprocess.DEVNULL).returncode == 0


class Run:
    """A job that has been started.  select() finds it readable when it has ended."""

    def __init__(self, job, log):
        suite = SUITES[job.suite]
        self.job, self.log, self.began, self.is_interrupted = job, log, time.monotonic(), False
        self.junit = BUILD / "suites" / f"{log.stem}.xml" if suite.variable == "TESTS" else None
        words = [f"--old-file={target}" for target in suite.needs] + [suite.target]
        if self.junit:
            self.junit.parent.mkdir(parents=True, exist_ok=True)
            self.junit.unlink(missing_ok=True)
            words.append(f"TESTS={job.item} --junitxml={self.junit}")
        elif suite.variable:
            words.append(f"{suite.variable}={job.item}")
        with log.open("w") as out:
            self.make = subprocess.Popen([*MAKE, *words], cwd=SOURCE, env={**os.environ, "LONG": "1"},
                                         stdin=subprocess.DEVNULL, stdout=out, stderr=out,
                                         start_new_session=True)
        self.pidfd = os.pidfd_open(self.make.pid)

    def fileno(self):
        return self.pidfd

    def interrupt(self):
        """As Ctrl-C would, so that the tests remove their labs."""
        if self.make.poll() is None:
            self.is_interrupted = True
            os.killpg(self.make.pid, signal.SIGINT)

    def output(self):
        return self.log.read_text(errors="replace").splitlines()

    def finish(self):
        """Returns the attempt.  None: it was interrupted before any test had failed."""
        with contextlib.suppress(subprocess.TimeoutExpired):
            self.make.wait(CLEAN_UP_S)
        if self.make.poll() is None:
            os.killpg(self.make.pid, signal.SIGKILL)
        status = self.make.wait()
        os.close(self.pidfd)
        if self.junit:
            found = outcomes.of_pytest(self.junit) if self.junit.exists() else outcomes.Outcomes()
            passed, failed, skipped = len(found.passed), found.failed, found.skipped
        else:
            passed, failures, skips = outcomes.read_counts(self.output())
            if not (status or passed or failures or skips):
                passed = 1      # the simulator counts seeds, not tests
            failed = [f"{failures} of its tests"] if failures else []
            skipped = [f"{skips} of its tests: see {self.log}"] if skips else []
        if self.is_interrupted and not failed:
            return None
        if status and not failed:
            failed = [f"make {SUITES[self.job.suite].target}"]
        return Attempt(self.job.name, passed, failed, skipped, str(self.log))
