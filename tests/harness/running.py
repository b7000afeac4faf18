"""A job that has been started."""
import contextlib
import os
import signal
import subprocess
import time

from harness import jobs, outcomes
from harness.cgroups import Cgroup
from harness.ledger import Attempt
from harness.places import BUILD, SOURCE

CLEAN_UP_S = 60
# A kernel with autogroups shares the processors among sessions, so the session needs the nice value, too.
NICE = ["sh", "-c", '[ ! -e "$0" ] || echo 15 >"$0"; exec nice -n 15 "$@"', "/proc/self/autogroup"]
# A compiled module would hide that a job uses the source.
VARIABLES = {"LONG": "1", "PYTHONDONTWRITEBYTECODE": "1"}


class Run:
    """select() finds it readable when it has ended."""

    def __init__(self, job, log):
        self.job, self.log, self.is_interrupted = job, log, False
        self.began, self.began_ns = time.monotonic(), time.time_ns()
        self.cgroup, self.junit = Cgroup(job.slug), BUILD / "suites" / f"{job.slug}.xml"
        self.junit.unlink(missing_ok=True)
        command = self.cgroup.command(*(NICE if job.kind == jobs.BACKGROUND else ()),
                                      *job.command(self.junit))
        with log.open("w") as out:
            self.make = subprocess.Popen(command, cwd=SOURCE, env={**os.environ, **VARIABLES}, stdout=out,
                                         stderr=out, stdin=subprocess.DEVNULL, start_new_session=True)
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

    def counts(self, status):
        if self.job.definition.variable == "TESTS":
            found = outcomes.of_pytest(self.junit) if self.junit.exists() else outcomes.Outcomes()
            return len(found.passed), found.failed, found.skipped
        passed, failures, skips = outcomes.read_counts(self.output())
        if not (status or passed or failures or skips):
            passed = 1      # the simulator counts seeds, not tests
        return (passed, [f"{failures} of its tests"] if failures else [],
                [f"{skips} of its tests: see {self.log}"] if skips else [])

    def finish(self):
        """Returns the attempt.  None: it was interrupted before any test had failed."""
        with contextlib.suppress(subprocess.TimeoutExpired):
            self.make.wait(CLEAN_UP_S)
        seconds, cpu_seconds = time.monotonic() - self.began, self.cgroup.cpu_seconds()
        self.cgroup.remove()
        status = self.make.wait()
        os.close(self.pidfd)
        passed, failed, skipped = self.counts(status)
        if self.is_interrupted and not failed:
            return None
        if status and not failed:
            failed = [f"make {self.job.definition.target}"]
        return Attempt(passed, failed, skipped, str(self.log), seconds, cpu_seconds)
