#!/usr/bin/python3
"""Builds the fuzz targets with libFuzzer and sanitizers, and runs them.

The last line is "N passed, N failed"; a target counts as one.
"""
import argparse
import os
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

HERE = Path(__file__).resolve().parent
ROOT = HERE.parent.parent
TARGETS = sorted(source.stem.removeprefix("fuzz_") for source in HERE.glob("fuzz_*.c"))
# The inputs of a short run.  They take about a second.
RUNS = {"access_rules": 1000, "cib": 800, "http": 1500, "rtr": 2000, "wake": 2000, "wal": 300}
RUNS_DEFAULT = 5000
HANG_SECONDS = 25       # for one input
AT_ONCE = 2
# Optimized, the build would take several times as long.
MESON_OPTIONS = ["-Dfuzz=true", "-Db_sanitize=address,undefined", "-Db_lundef=false", "-Doptimization=0",
                 "-Dc_args=-fsanitize=fuzzer-no-link -fno-sanitize-recover=all"]
# A small quarantine saves page faults, and still holds what one input frees.
SANITIZER_OPTIONS = {"ASAN_OPTIONS": "quarantine_size_mb=16", "UBSAN_OPTIONS": "print_stacktrace=1"}
PROGRESS = re.compile(r"^#\d+\t.*\n", re.M)


def call(command: list[str], **env: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run(command, env={**os.environ, **env}, stdout=subprocess.PIPE,
                          stderr=subprocess.STDOUT, text=True, errors="replace", check=False)


def build_targets(build: Path, targets: list[str]) -> bool:
    setup = ["meson", "setup", str(build), str(ROOT), *MESON_OPTIONS]
    ninja = ["ninja", "-C", str(build), "--quiet", *(f"tests/fuzz/fuzz_{target}" for target in targets)]
    for command in [ninja] if (build / "build.ninja").exists() else [setup, ninja]:
        done = call(command, CC="ccache clang-22" if shutil.which("ccache") else "clang-22")
        if done.returncode:
            print(done.stdout)
            return False
    return True


def fuzzer_options(target: str, folder: Path, seconds: int | None) -> list[str]:
    """libFuzzer writes new inputs only into a folder that it is given, so the corpus is a list of files."""
    corpus = ",".join(sorted(map(os.path.relpath, HERE.glob(f"{target}-corpus/*"))))
    options = [f"-seed_inputs={corpus}", f"-artifact_prefix={folder}/", "-print_funcs=0", "-reload=0",
               *(f"-dict={words}" for words in HERE.glob(f"{target}.dict"))]
    if not seconds:
        return [*options, "-seed=1", f"-runs={RUNS.get(target, RUNS_DEFAULT)}"]
    (folder / "inputs").mkdir(exist_ok=True)
    return [*options, f"-max_total_time={seconds}", str(folder / "inputs")]


def fixed_addresses() -> list[str]:
    """libFuzzer learns from compared values, also from pointers.  Some containers forbid fixed addresses."""
    prefix = ["setarch", "--addr-no-randomize"]
    return prefix if call([*prefix, "true"]).returncode == 0 else []


def describe_failure(target: str, program: list[str], output: str) -> str:
    """Has the whole input, because the machine of a CI run is gone when somebody reads the log."""
    lines = [f"FAILED {target}", PROGRESS.sub("", output)]
    for file in re.findall(r"Test unit written to (.*)", output)[:1]:
        lines += [f"The input in base64: {call(['base64', '--wrap=0', file]).stdout}",
                  f"To repeat the failure: {shlex.join([*program, file])}",
                  f"After the fix, copy that file to tests/fuzz/{target}-corpus."]
    return "\n".join(lines)


def fuzz(target: str, build: Path, seconds: int | None) -> tuple[bool, str]:
    """Returns whether the target has passed, and a report."""
    program = [str(build / f"tests/fuzz/fuzz_{target}"), f"-timeout={HANG_SECONDS}"]
    folder = build / "fuzz" / target
    folder.mkdir(parents=True, exist_ok=True)
    began = time.monotonic()
    # In memory, because the reader of WAL syncs its files.
    with tempfile.TemporaryDirectory(dir="/dev/shm" if os.access("/dev/shm", os.W_OK) else None) as scratch:
        done = call([*fixed_addresses(), *program, *fuzzer_options(target, folder, seconds)], TMPDIR=scratch,
                    **SANITIZER_OPTIONS)
    (folder / "log").write_text(done.stdout)
    end = re.search(r"^#(\d+)\s+DONE +cov: (\d+)", done.stdout, re.M)
    if done.returncode or not end:
        return False, describe_failure(target, program, done.stdout)
    return True, f"{target:<14}{end[1]:>9} inputs {end[2]:>6} edges {time.monotonic() - began:6.1f} s"


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("build", type=Path, help="a build directory only for the fuzzers")
    parser.add_argument("targets", nargs="*", default=TARGETS, help="default: all")
    parser.add_argument("--seconds", help="run each target for this time, with a random seed")
    args = parser.parse_args()
    for target in set(args.targets) - set(TARGETS):
        parser.error(f"there is no target {target}; choose from {' '.join(TARGETS)}")
    if args.seconds is not None:
        if not re.fullmatch("[1-9][0-9]*", args.seconds):
            sys.exit("The time must be a whole number of seconds above 0, such as SECONDS=300.")
        args.seconds = int(args.seconds)
    return args


def main() -> int:
    args = parse_arguments()
    passed = 0
    if build_targets(args.build, args.targets):
        with ThreadPoolExecutor(AT_ONCE) as pool:
            for good, report in pool.map(lambda target: fuzz(target, args.build, args.seconds), args.targets):
                passed += good
                print(report, flush=True)
    print(f"{passed} passed, {len(args.targets) - passed} failed")
    return 0 if passed == len(args.targets) else 1


if __name__ == "__main__":
    sys.exit(main())
