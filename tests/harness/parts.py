"""Which long tests a change touches, by tests/parts.txt and by what the tests import."""
import fnmatch
import pathlib
import re
import subprocess
import sys

from harness.places import SOURCE

IMPORT = re.compile(r"^\s*(?:from|import) (\w+)", re.M)


def table():
    """(patterns of files, patterns of jobs) of each row.  A line that is indented continues the row."""
    text = re.sub(r"\n[ \t]+", " ", (SOURCE / "tests/parts.txt").read_text())
    rows = [line.split(":") for line in text.splitlines() if line and not line.startswith("#")]
    return [(files.split(), names.split()) for files, names in rows]


def changed_files(since):
    found = []
    for words in (["diff", "-z", "--name-only", "--no-renames", "--merge-base", since, "--"],
                  ["ls-files", "-z", "--others", "--exclude-standard"]):
        done = subprocess.run(["git", *words], cwd=SOURCE, capture_output=True, text=True)
        if done.returncode:
            sys.exit(f"git finds no commit '{since}'; set SINCE to the last commit before your change.")
        found += done.stdout.split("\0")[:-1]
    return found


def covers(pattern, file):
    return fnmatch.fnmatch(file, pattern) or fnmatch.fnmatch(file, f"{pattern}/*")


def selects(pattern, job):
    """NAME is a file of the suite "long", without test_ and .py; SUITE/NAME is one of another suite."""
    name = pathlib.PurePath(job.item).stem.removeprefix("test_")
    return fnmatch.fnmatch(f"{job.suite}/{name}", pattern if "/" in pattern else f"long/{pattern}")


def with_importers(files):
    """The files, and the tests and their modules that import one of them, directly or not."""
    imports = {str(path.relative_to(SOURCE)): set(IMPORT.findall(path.read_text())) - {"conftest"}
               for folder in ("tests", "tools/lab") for path in (SOURCE / folder).rglob("*.py")}
    found = list(files)
    for file in found:
        if file.endswith(".py"):
            found += [other for other, modules in imports.items()
                      if pathlib.PurePath(file).stem in modules and other not in found]
    return found


def touched(jobs, changed):
    """A file that no row covers touches all jobs."""
    rows, patterns, files = table(), set(), with_importers(changed)
    for file in set(files) - {job.item for job in jobs}:
        patterns.update(next((names for places, names in rows if any(covers(p, file) for p in places)),
                             ["*/*"]))
    return [job for job in jobs if job.item in files or any(selects(pattern, job) for pattern in patterns)]
