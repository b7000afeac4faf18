#!/usr/bin/python3
"""Prints which share of the lines of each wing the tests have run, and the files that they reach least.

    line_coverage.py BUILD [--reset]

The programs of BUILD count in files that they map, so a daemon that is killed loses no count.
--reset: deletes the counts.
"""
import collections
import json
import os
import pathlib
import shutil
import subprocess
import sys

from harness.places import SOURCE

SHOWN_FILES = 25


def reset(counters):
    """The programs run as several users, and with any umask."""
    shutil.rmtree(counters, ignore_errors=True)
    counters.mkdir(parents=True)
    counters.chmod(0o777)
    subprocess.run(["setfacl", "--default", "--modify", "u::rw,g::rw,o::rw", counters], check=True)


def export(build):
    """Writes BUILD/coverage.lcov, and returns its text."""
    targets = json.loads((build / "meson-info/intro-targets.json").read_text())
    first, *others = (target["filename"][0] for target in targets
                      if target["type"] in ("executable", "shared library"))
    merged, report = build / "coverage.profdata", build / "coverage.lcov"
    subprocess.run(["llvm-profdata-22", "merge", "--failure-mode=all", "-o", merged, build / "counters"],
                   check=True)
    with report.open("w") as out:
        subprocess.run(["llvm-cov-22", "export", "--format=lcov", f"--instr-profile={merged}", first,
                        *(f"--object={other}" for other in others)], cwd=build, stdout=out, check=True)
    return report.read_text()


def files_of(lcov, build):
    """{path: (lines that have run, all lines)} of the product."""
    found = {}
    for record in lcov.split("end_of_record\n")[:-1]:
        fields = dict(line.split(":", 1) for line in record.splitlines())
        path = os.path.relpath(build / fields["SF"], SOURCE)
        if path.startswith(("src/", "types/")) and int(fields["LF"]):
            found[path] = int(fields["LH"]), int(fields["LF"])
    return found


def row(name, counts):
    run, lines = map(sum, zip(*counts))
    return f"{run / lines:7.1%} {lines - run:8} {lines:8}  {name}"


def table(files):
    wings = collections.defaultdict(list)
    for path, counts in sorted(files.items()):
        wings[path.removeprefix("src/").partition("/")[0]].append(counts)
    least = sorted(files, key=lambda path: files[path][0] - files[path][1])[:SHOWN_FILES]
    return "\n".join(["    run  not run    lines", *(row(path, [files[path]]) for path in least), "",
                      *(row(wing, counts) for wing, counts in wings.items()), row("all", files.values())])


def main():
    build = pathlib.Path(sys.argv[1]).resolve()
    if "--reset" in sys.argv:
        return reset(build / "counters")
    print(table(files_of(export(build), build)))
    print(f"{build}/coverage.lcov has each line.")


if __name__ == "__main__":
    main()
