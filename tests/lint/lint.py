#!/usr/bin/python3
"""Runs the linters on every file that did not exist at commit 4e63efa.

The last line is "N passed, N failed"; one linter on one file counts as one.
"""
import argparse
import os
import re
import shutil
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import NamedTuple

from new_files import NoHistory, new_files

HERE = Path(__file__).resolve().parent
BASE = "4e63efa"
SUFFIXES = {".c": "c", ".h": "c", ".py": "python", ".sh": "shell", ".bash": "shell", ".js": "js",
            ".mjs": "js"}
INTERPRETERS = {"python": rb"python[\d.]*", "shell": rb"(ba|da|k)?sh", "js": rb"node(js)?"}
CLANG_FORMAT = ["clang-format", f"--style=file:{HERE / 'clang-format.yml'}"]


class Check(NamedTuple):
    file: str
    command: list[str]


def language(path: Path) -> str | None:
    if path.suffix in SUFFIXES:
        return SUFFIXES[path.suffix]
    with path.open("rb") as file:
        first = file.readline(200)
    for name, pattern in INTERPRETERS.items():
        if re.match(rb"#!(.*[/ ])?" + pattern + rb"(\s|$)", first):
            return name
    return None


def mypy(file: str, build: Path) -> list[str]:
    """Older modules have no annotations.  So their faults are not reported, and new code may call them."""
    return ["mypy", "--strict", "--follow-imports=silent", "--allow-untyped-calls", "--no-error-summary",
            "--config-file=", f"--cache-dir={build / 'mypy-cache' / file}"]


def linters(file: str, kind: str | None, build: Path) -> list[list[str]]:
    """Returns the commands that check a file, without the name of the file."""
    if kind == "c":
        return [[*CLANG_FORMAT, "--dry-run", "--Werror"],
                ["clang-tidy", "--quiet", f"-p={build}", f"--config-file={HERE / 'clang-tidy.yml'}",
                 "--extra-arg=-w"]]       # warnings are the business of the compiler
    if kind == "python":
        flake8 = ["flake8", "--isolated", "--max-line-length=110"]
        return [flake8] if file.startswith("tests/") else [flake8, mypy(file, build)]
    if kind == "shell":
        return [["shellcheck", "--external-sources", "--source-path=SCRIPTDIR"]]
    if kind == "js":
        return [["eslint", "--no-eslintrc", "--no-ignore", "--max-warnings=0", "--format=unix",
                 f"--config={HERE / 'eslint.json'}"]]
    return []


def run(check: Check, root: Path) -> str | None:
    """Returns the findings, or None if the file is good."""
    # A Node.js that is not Debian's does not find Debian's modules by itself.
    env = {**os.environ, "NODE_PATH": "/usr/share/nodejs:/usr/lib/nodejs", "MYPYPATH": "tools/lab"}
    done = subprocess.run([*check.command, f"./{check.file}"], cwd=root, env=env, stdout=subprocess.PIPE,
                          stderr=subprocess.STDOUT, text=True, errors="replace", check=False)
    return done.stdout if done.returncode else None


def obstacle(checks: list[Check], build: Path) -> str | None:
    tools = {check.command[0] for check in checks}
    missing = sorted(tool for tool in tools if not shutil.which(tool))
    if missing:
        return f'{", ".join(missing)}: not installed; run "packaging/install-deps lint-packages"'
    if "clang-tidy" in tools and not (build / "compile_commands.json").exists():
        return f'{build} has no compile_commands.json, which clang-tidy needs; run "make build"'
    return None


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("build", type=Path, help="the build directory")
    parser.add_argument("paths", type=Path, nargs="*", help="check only the new files in these places")
    parser.add_argument("--fix", action="store_true", help="format the new C files first")
    parser.add_argument("--root", type=Path, default=HERE.parent.parent, help="the clone (default: this one)")
    parser.add_argument("--base", default=BASE, help="files of this commit are exempt (default: %(default)s)")
    args = parser.parse_intermixed_args()
    for path in args.paths:
        if not path.exists():
            parser.error(f"{path} does not exist")
    return args


def give_up(reason: str) -> int:
    print(f"lint: {reason}\n0 passed, 1 failed")
    return 1


def main() -> int:
    args = parse_arguments()
    root, build = args.root.resolve(), args.build.resolve()
    try:
        files = new_files(root, args.base)
    except NoHistory as error:
        return give_up(str(error))
    places = [path.resolve() for path in args.paths] or [root]
    kinds = {f: language(root / f) for f in files if any((root / f).is_relative_to(p) for p in places)}
    checks = [Check(f, command) for f, kind in kinds.items() for command in linters(f, kind, build)]
    if reason := obstacle(checks, build):
        return give_up(reason)
    if args.fix:
        for file in (f for f, kind in kinds.items() if kind == "c"):
            run(Check(file, [*CLANG_FORMAT, "-i"]), root)       # the check below reports a failure
    failed = 0
    with ThreadPoolExecutor(os.cpu_count()) as pool:
        for check, findings in zip(checks, pool.map(lambda check: run(check, root), checks)):
            if findings is not None:
                failed += 1
                print(f"FAILED {check.command[0]} {check.file}\n{findings}", flush=True)
    print(f"{len(checks) - failed} passed, {failed} failed")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
