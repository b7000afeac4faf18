#!/usr/bin/python3
"""Runs the test of each statement of behaviour in the Sun Cluster documents.

    statements.py BUILD [DOCUMENT ...]

statements/DOCUMENT.txt has the rows; tests/README.md has their form.  A row is checked only if all its tests
have passed in this run, or for "suite:" in make check-release on this tree.
The last line is "N checked, N differs, N missing, N not run, N impossible, N failed".
The exit status is 1 if a test has failed, or was skipped.
"""
import collections
import dataclasses
import json
import os
import pathlib
import re
import subprocess
import sys
import tempfile
import xml.etree.ElementTree

HERE = pathlib.Path(__file__).resolve().parent
sys.path.append(str(HERE.parent))

from harness import jobs, ledger  # noqa: E402
from harness.places import CACHE, SOURCE  # noqa: E402

TEST = re.compile(r"[^\s\[]+(?:\[.*?\](?=\s|$))?")        # the id of a parameter may have blanks
EXCUSES = ("differs", "missing", "not run", "impossible")


@dataclasses.dataclass
class Row:
    document: str
    section: str
    words: str
    tests: list[str]
    excuse: str = ""            # one of EXCUSES, for a row without tests
    reason: str = ""


def read_rows(path: pathlib.Path) -> list[Row]:
    rows, section = [], ""
    for number, line in enumerate(path.read_text().splitlines(), 1):
        if line.startswith("== "):
            section = line[3:]
        elif line.strip() and not line.startswith("#"):
            words, _, proof = line.partition(" | ")
            excuse, _, reason = proof.partition(": ")
            if not section or not proof.strip():
                raise ValueError(f'{path}:{number}: a row is "WORDS | TESTS", below "== SECTION"')
            if excuse in EXCUSES:
                rows.append(Row(path.stem, section, words, [], excuse, reason))
            else:
                rows.append(Row(path.stem, section, words, TEST.findall(proof)))
    return rows


def place_of(test: str) -> tuple[str, int]:
    """The file of a test of pytest, and its place there; -1: it has no such test."""
    file, _, name = test.partition("::")
    text = (SOURCE / file).read_text() if (SOURCE / file).is_file() else ""
    return file, text.find(f"\ndef {name.partition('[')[0]}(")


def run_pytest(build: pathlib.Path, tests: set[str]) -> set[str]:
    """Those that have passed.  The tests of a file share a lab, so they run in the order of the file."""
    if not tests:
        return set()
    with tempfile.NamedTemporaryFile(suffix=".xml") as report:
        options = ["-q", "-p", "no:cacheprovider", "-n", "4", "--dist", "loadfile", "--timeout=900",
                   f"--rootdir={SOURCE}", f"--junitxml={report.name}"]
        settings = {"BUILD": str(build), "LONG": "1", "PYTEST_DEBUG_TEMPROOT": "/dev/shm"}
        subprocess.run([sys.executable, "-B", "-m", "pytest", *options, *sorted(tests, key=place_of)],
                       cwd=SOURCE, check=False, env={**os.environ, **settings})
        return passed_in_report(pathlib.Path(report.name).read_text())


def passed_in_report(junit: str) -> set[str]:
    """A test with parameters has passed if it has with all of them.  A skipped one has not passed."""
    good: dict[str, bool] = collections.defaultdict(lambda: True)
    for case in xml.etree.ElementTree.fromstring(junit).iter("testcase") if junit else ():
        test = f"{case.attrib['classname'].replace('.', '/')}.py::{case.attrib['name']}"
        for name in {test, test.partition("[")[0]}:
            good[name] &= not any(part.tag in ("failure", "error", "skipped") for part in case)
    return {test for test, is_good in good.items() if is_good}


def run_meson(build: pathlib.Path, tests: set[str]) -> set[str]:
    """Those of "unit:PROGRAM:FUNCTION" and "scenario:NAME" that have passed."""
    programs = {test.split(":")[1] if test.startswith("unit:") else "scenarios" for test in tests}
    passed: set[str] = set()
    if not programs:
        return passed
    log = build / "meson-logs/statements.json"
    log.unlink(missing_ok=True)
    subprocess.run(["meson", "test", "-C", build, "--no-rebuild", "--quiet", "--timeout-multiplier", "10",
                    "--logbase", "statements", *sorted(programs)], check=False)
    for result in map(json.loads, log.read_text().splitlines() if log.exists() else []):
        program = result["name"].rpartition(" / ")[2]
        if result["result"] != "OK":
            continue
        passed |= {f"unit:{program}:{name}" for name in re.findall(r"\[ +OK \] (\S+)", result["stdout"])}
        if program == "scenarios":
            passed |= {f"scenario:{file.stem}" for file in (SOURCE / "tests/scenarios").rglob("*.scenario")}
    return passed


def take_from_suites(rows: list[Row], results: ledger.Ledger) -> set[str]:
    """Those of "suite:SUITE:FILE" that are green.  A row whose file has no result becomes "not run"."""
    passed = set()
    for row in rows:
        for test in filter(is_of_suite, row.tests):
            _, suite, file = test.split(":")
            state = results.state(jobs.Job(suite, file))
            if state == ledger.GREEN:
                passed.add(test)
            elif state in (ledger.NOT_RUN, ledger.SKIPPED):
                row.excuse, row.reason = "not run", f"first run make check-release SUITES={suite}"
    return passed


def is_of_suite(test: str) -> bool:
    return test.startswith("suite:")


def verdict(row: Row, passed: set[str]) -> str:
    return row.excuse or ("checked" if set(row.tests) <= passed else "FAILED")


def report(rows: list[Row], passed: set[str]) -> str:
    lines, section = [], ("", "")
    for row in rows:
        if section != (row.document, row.section):
            section = row.document, row.section
            lines.append(f"\n{row.document}: {row.section}")
        note = row.reason or " ".join(test for test in row.tests if test not in passed)
        lines.append(f"  {verdict(row, passed):11}{row.words}{f'  ({note})' if note else ''}")
    count = collections.Counter(verdict(row, passed) for row in rows)
    kinds = "checked", *EXCUSES, "FAILED"
    lines.append("\n" + ", ".join(f"{count[kind]} {kind.lower()}" for kind in kinds))
    return "\n".join(lines)


def main() -> int:
    build = pathlib.Path(sys.argv[1]).resolve()
    files = [HERE / f"statements/{name}.txt" for name in sys.argv[2:]]
    rows = [row for file in files or sorted(HERE.glob("statements/*.txt")) for row in read_rows(file)]
    tests = {test for row in rows for test in row.tests if not is_of_suite(test)}
    of_pytest = {test for test in tests if "::" in test}
    passed = run_meson(build, tests - of_pytest) | run_pytest(build, of_pytest)
    tree = ledger.tree_of(SOURCE) if (SOURCE / ".git").exists() else "none"
    passed |= take_from_suites(rows, ledger.Ledger(CACHE / "results", tree))
    print(report(rows, passed))
    return int(any(verdict(row, passed) == "FAILED" for row in rows))


if __name__ == "__main__":
    sys.exit(main())
