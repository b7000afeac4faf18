#!/usr/bin/python3
"""Runs the long suites file by file, and keeps each result for this tree.  The next run goes on with the
files that have not run, and then repeats the red ones.  Exits with 0 only if all are green."""
import argparse
import collections
import fcntl
import math
import re
import select
import signal
import sys
import time

from harness import jobs, outcomes, parts
from harness.ledger import GREEN, NOT_RUN, RED, SKIPPED, STATES, UNSTEADY, Ledger, tree_of
from harness.places import CACHE, SOURCE

RESULTS = CACHE / "results"
SHOWN_LINES = 300       # of the log of a red job
ADVICE = {UNSTEADY: "An unsteady file has failed, and then passed; find the cause in its log.",
          NOT_RUN: "Some files have not run; repeat the command, with more MINUTES if none starts."}


class Stop(Exception):
    """No more jobs may run."""


class Schedule:
    def __init__(self, ledger, minutes):
        self.ledger, self.deadline = ledger, time.monotonic() + minutes * 60
        self.running, self.prepared = [], {}

    def seconds_left(self):
        return max(0, self.deadline - time.monotonic())

    def fits(self, job):
        return self.ledger.seconds.get(job.name, 0) < self.seconds_left()

    def record(self, run):
        """Returns False if the files have changed, so that the result belongs to no tree."""
        self.running.remove(run)
        name, attempt, seconds = run.job.name, run.finish(), time.monotonic() - run.began
        if tree_of(SOURCE) != self.ledger.tree:
            return False
        # An interrupted job needs more than it had.  The margin keeps it out of the next run of that length.
        self.ledger.note_time(name, max(seconds * 1.25, self.ledger.seconds.get(name, 0))
                              if run.is_interrupted else seconds)
        if attempt:
            self.ledger.add(attempt)
            if attempt.failed:
                print(*run.output()[-SHOWN_LINES:], sep="\n")
        print(f"{self.ledger.state(name) if attempt else 'stopped':<9}{seconds:5.0f} s  {name}", flush=True)
        return True

    def wait_for_one(self):
        left = self.seconds_left()
        ended = select.select(self.running, [], [], left if left < math.inf else None)[0]
        if not ended:
            raise Stop("The time is up.")
        if not self.record(ended[0]):
            raise Stop("The files have changed during the run, so it ends; use a clone that nobody edits.")

    def has_room(self, job):
        return all(run.job.suite == job.suite and len(self.running) < min(run.job.at_once, job.at_once)
                   for run in self.running)

    def start(self, job):
        while self.fits(job) and not self.has_room(job):
            self.wait_for_one()
        if self.fits(job) and job.suite not in self.prepared:
            print(f"Preparing the suite {job.suite}: the build and the packages.", flush=True)
            self.prepared[job.suite] = jobs.prepare(job.suite)
            if not self.prepared[job.suite]:
                print(f"The suite {job.suite} does not run, because its preparation has failed.", flush=True)
        if self.fits(job) and self.prepared[job.suite]:
            log = re.sub(r"\W+", "-", f"{job.name} {len(self.ledger.attempts_of(job.name)) + 1}")
            self.running.append(jobs.Run(job, self.ledger.folder / f"{log}.log"))

    def run(self, wanted):
        suites = [job.suite for job in wanted]
        ordered = sorted(wanted, key=lambda job: (suites.index(job.suite), -job.at_once))
        due = [job for state in (NOT_RUN, RED, SKIPPED) for job in ordered
               if self.ledger.state(job.name) == state]
        try:
            for job in due:
                self.start(job)
            while self.running:
                self.wait_for_one()
        except (Stop, KeyboardInterrupt) as reason:
            print(str(reason) or "Interrupted.", flush=True)
        finally:
            for run in self.running:
                run.interrupt()
            while self.running:
                self.record(self.running[0])


def details(ledger, name):
    attempts = ledger.attempts_of(name)
    if not attempts:
        minutes = math.ceil(ledger.seconds.get(name, 0) / 60)
        return [f"NOT RUN {name}" + (f" (needs {minutes} min after the build)" if minutes else "")]
    last = attempts[-1]
    if not (last.passed or last.failed or last.skipped):
        return [f"SKIPPED {name}: no test has run; see {last.log}"]
    return [f"SKIPPED {name.split()[0]} {test}" for test in last.skipped] + [
        f"{'RED' if attempt is last else 'UNSTEADY'} {name}: {test.partition('::')[2] or test}; "
        f"see {attempt.log}" for test, attempt in ledger.failures(name).items()]


def report(ledger, wanted):
    """A test that has failed once on this tree counts as failed."""
    counts, passed, failed, skipped = collections.defaultdict(collections.Counter), 0, 0, 0
    for job in wanted:
        counts[job.suite][ledger.state(job.name)] += 1
        if attempts := ledger.attempts_of(job.name):
            last, failures = attempts[-1], ledger.failures(job.name)
            passed += max(0, last.passed - len(failures.keys() - set(last.failed)))
            failed += len(failures)
            skipped += len(last.skipped)
    row = ("{:<10}" + "{:>10}" * len(STATES)).format
    return "\n".join([
        *sorted(line for job in wanted for line in details(ledger, job.name)),
        f"\nThe results and logs of this tree are in {ledger.folder}.", row("files", *STATES),
        *(row(suite, *(count[state] for state in STATES)) for suite, count in counts.items()),
        *(advice for state, advice in ADVICE.items() if any(count[state] for count in counts.values())),
        outcomes.last_line(passed, failed, skipped)])


def parse_arguments():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--minutes", default="inf", help="the budget; 0 only prints results")
    parser.add_argument("--since", metavar="COMMIT", help="only the parts that have changed since then")
    parser.add_argument("suites", nargs="*", default=list(jobs.SUITES))
    options = parser.parse_args()
    for suite in set(options.suites) - set(jobs.SUITES):
        sys.exit(f"There is no suite {suite}; choose from {', '.join(jobs.SUITES)}.")
    if not re.fullmatch(r"[0-9]*\.?[0-9]+|inf", options.minutes):
        sys.exit("The budget must be a number of minutes, such as MINUTES=30.")
    options.minutes = float(options.minutes)
    if not (SOURCE / ".git").exists():
        sys.exit("Results are kept under the id that git gives the tree; run this in a clone.")
    return options


def lock_results():
    lock = open(RESULTS / "lock", "w")
    try:
        fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        sys.exit("The long suites are running on this host already; MINUTES=0 prints their results.")
    return lock


def main():
    options = parse_arguments()
    wanted = [job for suite in dict.fromkeys(options.suites) for job in jobs.jobs_of(suite)]
    if options.since is not None:
        wanted = parts.touched(wanted, parts.changed_files(options.since))
        if not wanted:
            print(f"No change since {options.since} touches these suites; SINCE=COMMIT chooses another.")
            return 0
    try:
        ledger = Ledger(RESULTS, tree_of(SOURCE))
    except PermissionError:
        sys.exit(f"{RESULTS} cannot be written; the long suites need root.")
    if options.minutes:
        for number in signal.SIGINT, signal.SIGTERM:
            signal.signal(number, signal.default_int_handler)
        with lock_results():
            Schedule(ledger, options.minutes).run(wanted)
    print(report(ledger, wanted))
    return any(ledger.state(job.name) != GREEN for job in wanted)


if __name__ == "__main__":
    sys.exit(main())
