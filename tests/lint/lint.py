#!/usr/bin/python3
"""Runs the linters on every file that did not exist at commit 4e63efa.

A check is one linter on one file.  Checks without findings are remembered in $PARHELION_CACHE/lint, and run
again only when something changes that they read.
"""
import argparse
import os
import shutil
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from c_inputs import CLANG_TIDY, llvm_program
from linters import HERE, LINTERS, ClangFormat, Folders, Linter, language, version_of
from new_files import NoHistory, new_files
from result_cache import ResultCache

BASE = "4e63efa"
NODE = 26
CACHE = Path(os.environ.get("PARHELION_CACHE") or "/var/cache/parhelion-tests", "lint")

Checks = dict[Linter, list[str]]


def plan_checks(files: list[str], folders: Folders) -> Checks:
    kinds = {file: language(folders.root / file) for file in files}
    return {linter: covered for linter in (make(folders) for make in LINTERS)
            if (covered := [file for file in files if linter.covers(file, kinds[file])])}


def obstacle(checks: Checks, build: Path) -> str | None:
    tools = {linter.name for linter in checks}
    if CLANG_TIDY in tools and shutil.which(CLANG_TIDY):
        tools.add(str(llvm_program("clang-scan-deps")))
    missing = sorted(tool for tool in tools if not shutil.which(tool))
    if missing:
        return f'{", ".join(missing)}: not installed; run "packaging/install-deps lint-packages"'
    if "eslint" in tools and int(version_of("node").lstrip("v").partition(".")[0] or 0) < NODE:
        return f"eslint needs Node.js {NODE} or later; install it, and add its folder to PATH"
    if CLANG_TIDY in tools and not (build / "compile_commands.json").exists():
        return f'{build} has no compile_commands.json, which clang-tidy needs; run "make build"'
    return None


def run_checks(checks: Checks, cache: ResultCache) -> tuple[int, int]:
    """Prints the findings.  Returns how many checks came from the cache, and how many have findings."""
    cached = failed = 0
    batches = []
    with ThreadPoolExecutor(os.cpu_count()) as pool:
        inputs = dict(zip(checks, pool.map(Linter.inputs, checks, checks.values())))
        for linter, files in checks.items():
            clean = {file for file, read in inputs[linter].items() if cache.has(read)}
            cached += len(clean)
            batches += [(linter, batch) for batch in linter.batches([f for f in files if f not in clean])]
        for (linter, batch), findings in zip(batches, pool.map(lambda job: Linter.findings(*job), batches)):
            failed += len(findings)
            for file in batch:
                if file in findings:
                    print(f"FAILED {linter.name} {file}\n{findings[file]}", flush=True)
                elif file in inputs[linter]:
                    cache.add(inputs[linter][file])
    return cached, failed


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
    print(f"lint: {reason}")
    return 1


def lint(files: list[str], folders: Folders, fix: bool) -> int:
    checks = plan_checks(files, folders)
    if reason := obstacle(checks, folders.build):
        return give_up(reason)
    for linter in checks:
        if fix and isinstance(linter, ClangFormat):
            linter.fix(checks[linter])      # the check below reports a failure
    cache = ResultCache(CACHE, {folders.root: "<root>", folders.build: "<build>", HERE: "<lint>"})
    cached, failed = run_checks(checks, cache)
    cache.prune()
    checked = [file for covered in checks.values() for file in covered]
    print(f"lint: {len(checked)} checks of {len(set(checked))} files, {cached} from the cache, "
          f"{failed} with findings")
    return 1 if failed else 0


def main() -> int:
    args = parse_arguments()
    root, build = args.root.resolve(), args.build.resolve()
    try:
        files = new_files(root, args.base)
    except NoHistory as error:
        return give_up(str(error))
    places = [path.resolve() for path in args.paths] or [root]
    files = [file for file in files if any((root / file).is_relative_to(place) for place in places)]
    with tempfile.TemporaryDirectory() as scratch:
        return lint(files, Folders(root, build, Path(scratch)), args.fix)


if __name__ == "__main__":
    sys.exit(main())
