#!/usr/bin/python3
"""Runs the long suites file by file.  A result holds until something changes that its job has used.  The next
run goes on with the jobs that have no result, and repeats the red ones.
Exits with 0 only if all are green."""
import argparse
import collections
import fcntl
import math
import os
import re
import signal
import sys
import time

from harness import costs, jobs, outcomes, parts
from harness.ledger import GREEN, NOT_RUN, STATES, UNSTEADY, Ledger, tree_of
from harness.places import CACHE, SOURCE
from harness.schedule import Schedule

RESULTS = CACHE / "results"
ADVICE = {UNSTEADY: "An unsteady job has failed, and then passed; find the cause in its log.",
          NOT_RUN: "Some jobs have not run; repeat the command, with more MINUTES if none starts."}


def details(ledger, job):
    name, attempts = job.name, ledger.attempts_of(job)
    if not attempts:
        minutes = math.ceil(ledger.seconds.get(name, 0) / 60)
        notes = filter(None, [ledger.why_not_run(job), minutes and f"needs {minutes} min after the build"])
        return [f"NOT RUN {name}" + "".join(f" ({note})" for note in notes)]
    last = attempts[-1]
    if not (last.passed or last.failed or last.skipped):
        return [f"SKIPPED {name}: no test has run; see {last.log}"]
    return [f"SKIPPED {job.suite} {test}" for test in last.skipped] + [
        f"{'RED' if attempt is last else 'UNSTEADY'} {name}: {test.partition('::')[2] or test}; "
        f"see {attempt.log}" for test, attempt in ledger.failures(job).items()]


def report(ledger, wanted):
    """A test that has failed once with these inputs counts as failed."""
    counts, passed, failed, skipped = collections.defaultdict(collections.Counter), 0, 0, 0
    for job in wanted:
        counts[job.suite][ledger.state(job)] += 1
        if attempts := ledger.attempts_of(job):
            last, failures = attempts[-1], ledger.failures(job)
            counts[job.suite]["cpu"] += last.cpu_seconds
            passed += max(0, last.passed - len(failures.keys() - set(last.failed)))
            failed += len(failures)
            skipped += len(last.skipped)
    row = ("{:<10}" + "{:>10}" * (len(STATES) + 1)).format
    return "\n".join([
        *sorted(line for job in wanted for line in details(ledger, job)),
        f"\nThe results and logs are in {ledger.folder}.", row("jobs", *STATES, "cpu min"),
        *(row(suite, *(count[state] for state in STATES), f"{count['cpu'] / 60:.1f}")
          for suite, count in counts.items()),
        *(advice for state, advice in ADVICE.items() if any(count[state] for count in counts.values())),
        outcomes.last_line(passed, failed, skipped)])


def parse_arguments():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--minutes", default="inf", help="the budget; 0 only prints results")
    parser.add_argument("--since", metavar="COMMIT", help="only the parts that have changed since then")
    parser.add_argument("--without", action="append", default=[], metavar="SUITE")
    parser.add_argument("--write-costs", action="store_true", help="only write tests/costs.txt")
    parser.add_argument("suites", nargs="*", help="SUITE, or SUITE/NAME as in tests/parts.txt")
    options = parser.parse_args()
    for suite in {word.partition("/")[0] for word in options.suites + options.without} - set(jobs.SUITES):
        sys.exit(f"There is no suite {suite}; choose from {', '.join(jobs.SUITES)}.")
    if not re.fullmatch(r"[0-9]*\.?[0-9]+|inf", options.minutes):
        sys.exit("The budget must be a number of minutes, such as MINUTES=30.")
    options.minutes = float(options.minutes)
    if not (SOURCE / ".git").exists():
        sys.exit("The long suites ask git for the files of the tree; run this in a clone.")
    if options.minutes and os.geteuid():
        sys.exit("The long suites need root; MINUTES=0 only prints their results.")
    return options


def lock_results():
    RESULTS.mkdir(parents=True, exist_ok=True)
    lock = open(RESULTS / "lock", "w")
    try:
        fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        sys.exit("The long suites are running on this host already; MINUTES=0 prints their results.")
    return lock


def jobs_named(words):
    found = []
    for word in words:
        suite, _, name = word.partition("/")
        named = [job for job in jobs.jobs_of(suite) if not name or parts.selects(word, job)]
        found += named or sys.exit(f"No file fits {word}; write SUITE, or SUITE/NAME for its test_NAME.py.")
    return dict.fromkeys(found)


def main():
    options, began = parse_arguments(), time.monotonic()
    if options.write_costs:
        return costs.write(Ledger(RESULTS, None), jobs_named(jobs.SUITES))
    suites = options.suites or (jobs.OF_A_RELEASE if options.since is None else jobs.SUITES)
    unwanted = jobs_named(options.without)
    wanted = [job for job in jobs_named(suites) if job not in unwanted]
    if not wanted:
        sys.exit("WITHOUT leaves nothing to run; name more SUITES.")
    if options.since is not None:
        wanted = parts.touched(wanted, parts.changed_files(options.since))
        if not wanted:
            print(f"No change since {options.since} touches these suites; SINCE=COMMIT chooses another.")
            return 0
    if options.minutes:
        for number in signal.SIGINT, signal.SIGTERM:
            signal.signal(number, signal.default_int_handler)
        with lock_results():
            processors = len(os.sched_getaffinity(0))
            Schedule(Ledger(RESULTS, tree_of(SOURCE)), options.minutes, processors).run(wanted)
        print(f"This run took {(time.monotonic() - began) / 60:.1f} min.")
    ledger = Ledger(RESULTS, tree_of(SOURCE))
    print(report(ledger, wanted))
    return any(ledger.state(job) != GREEN for job in wanted)


if __name__ == "__main__":
    sys.exit(main())
