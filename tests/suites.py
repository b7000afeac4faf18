#!/usr/bin/python3
"""Runs targets of the Makefile one after the other, also after a failure, and ends with one table.

The last line is "N passed, N failed".  A suite is green only if it has exited with 0, and has counted
some tests, no failure and no warning of the compiler.  The logs are in $BUILD/suites.
"""
import argparse
import dataclasses
import re
import subprocess
import sys
import time

from harness.outcomes import last_line, read_counts
from harness.places import BUILD, SOURCE

COMPILER_WARNING = re.compile(r"\S+:\d+:\d+: warning: ")
COLOUR = re.compile("\x1b\\[[0-9;]*[mK]")


@dataclasses.dataclass
class Result:
    suite: str
    has_tests: bool
    status: int
    passed: int
    failed: int
    skipped: int
    seconds: float
    skips: list

    @property
    def verdict(self):
        if self.status or self.failed:
            return "FAILED"
        return "green" if self.passed or not self.has_tests else "SKIPPED"

    @property
    def failures(self):
        """A suite that is not green counts as a failure, even if it never got to its tests."""
        return self.failed or int(self.verdict != "green")


def run(suite, has_tests, log):
    began, lines = time.monotonic(), []
    print(f"== make {suite}  (log: {log})", flush=True)
    with log.open("w") as out, subprocess.Popen(
            ["make", "--no-print-directory", suite], cwd=SOURCE, stdin=subprocess.DEVNULL, text=True,
            errors="replace", stdout=subprocess.PIPE, stderr=subprocess.STDOUT) as make:
        for line in make.stdout:
            lines.append(line)
            print(line, end="", file=out, flush=True)
            print(line, end="", flush=True)
    warns = any(COMPILER_WARNING.match(COLOUR.sub("", line)) for line in lines)
    if warns:
        print(f"make {suite} fails, because the compiler has warned", flush=True)
    return Result(suite, has_tests, make.returncode or warns, *read_counts(lines), time.monotonic() - began,
                  [f"{line.strip()} ({suite})" for line in lines if line.startswith("SKIPPED ")])


def clock(seconds):
    return f"{round(seconds) // 60}:{round(seconds) % 60:02}"


def table(results):
    row = "{:<15} {:<8} {:>7} {:>7} {:>8} {:>7}".format
    lines = [skip for r in results for skip in r.skips]
    lines.append(row("suite", "result", "passed", "failed", "skipped", "time"))
    lines += [row(r.suite, r.verdict, r.passed, r.failed, r.skipped, clock(r.seconds)) for r in results]
    lines.append(f"all suites took {clock(sum(r.seconds for r in results))}")
    lines.append(last_line(sum(r.passed for r in results), sum(r.failures for r in results),
                           sum(r.skipped for r in results)))
    return "\n".join(lines)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--without-tests", action="append", default=[], metavar="TARGET")
    parser.add_argument("targets", nargs="+")
    options = parser.parse_args()
    logs = BUILD / "suites"
    logs.mkdir(parents=True, exist_ok=True)
    results = [run(target, target not in options.without_tests, logs / f"{target}.log")
               for target in options.targets]
    print("\n" + table(results))
    return any(r.failures for r in results)


if __name__ == "__main__":
    sys.exit(main())
