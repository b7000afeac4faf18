#!/usr/bin/python3
"""Runs targets of the Makefile one after the other, also after a failure, and ends with one table.

The last line is "N passed, N failed".  A suite is green only if it has exited with 0, and has counted
some tests and no failure.  The logs are in $BUILD/suites.
"""
import argparse
import dataclasses
import os
import pathlib
import re
import subprocess
import sys
import time

ROOT = pathlib.Path(__file__).resolve().parent.parent
# The last line of our own runners, and that of pytest.
COUNTS = re.compile(r"(\d+ [a-z]+, )*\d+ (passed|failed|skipped|errors?)(, \d+ [a-z]+)*( in [\d.]+s.*)?")


@dataclasses.dataclass
class Result:
    suite: str
    status: int
    passed: int
    failed: int
    skipped: int
    seconds: float

    @property
    def verdict(self):
        if self.status or self.failed:
            return "FAILED"
        return "green" if self.passed else "SKIPPED"

    @property
    def failures(self):
        """A suite that is not green counts as a failure, even if it never got to its tests."""
        return self.failed or int(self.verdict != "green")


def read_counts(lines):
    """(passed, failed, skipped) of the last line that has counts."""
    last = next((line for line in reversed(lines) if COUNTS.fullmatch(line.strip())), "")
    found = {word: int(n) for n, word in re.findall(r"(\d+) (passed|failed|skipped|error)", last)}
    return found.get("passed", 0), found.get("failed", 0) + found.get("error", 0), found.get("skipped", 0)


def run(suite, log, all_output):
    began, lines = time.monotonic(), []
    print(f"== make {suite}  (log: {log})", flush=True)
    with log.open("w") as out, subprocess.Popen(
            ["make", "--no-print-directory", suite], cwd=ROOT, stdin=subprocess.DEVNULL, text=True,
            errors="replace", stdout=subprocess.PIPE, stderr=subprocess.STDOUT) as make:
        for line in make.stdout:
            lines.append(line)
            print(line, end="", file=out, flush=True)
            if all_output:
                print(line, end="", flush=True)
    result = Result(suite, make.returncode, *read_counts(lines), time.monotonic() - began)
    if result.verdict != "green" and not all_output:
        print("".join(lines[-20:]), end="", flush=True)
    return result


def clock(seconds):
    return f"{round(seconds) // 60}:{round(seconds) % 60:02}"


def table(results):
    row = "{:<15} {:<8} {:>7} {:>7} {:>8} {:>7}".format
    lines = [row("suite", "result", "passed", "failed", "skipped", "time")]
    lines += [row(r.suite, r.verdict, r.passed, r.failed, r.skipped, clock(r.seconds)) for r in results]
    lines.append(f"all suites took {clock(sum(r.seconds for r in results))}")
    lines.append(f"{sum(r.passed for r in results)} passed, {sum(r.failures for r in results)} failed")
    return "\n".join(lines)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--all-output", action="store_true", help="print all, not only the end of a failure")
    parser.add_argument("targets", nargs="+")
    options = parser.parse_args()
    logs = ROOT / os.environ.get("BUILD", "build") / "suites"
    logs.mkdir(parents=True, exist_ok=True)
    results = [run(target, logs / f"{target}.log", options.all_output) for target in options.targets]
    print("\n" + table(results))
    return any(r.failures for r in results)


if __name__ == "__main__":
    sys.exit(main())
