"""The inputs of a job, and their fingerprints.  A result holds as long as all of these are the same.

An input is "KIND NAME":

    file PATH       what the file does (essence.py); of a directory, the names in it
    text PATH       the same with every byte and every name, for the checks of the source
    stage PATH      the names and links of an installation; looking for a file does not open it
    recipe SUITE    the commands that the Makefile has for the suite
"""
import functools
import os
import re
import shutil
import subprocess

from harness import essence, jobs
from harness.places import BUILD, SOURCE

BUILDS = BUILD, SOURCE / "build-asan", SOURCE / "build-trixie"
BUILT = "stage", "src", "types", "tools", "tests", "bench", "docs", "include", "packaging", "axe-core"
PACKAGES = "deb", "rpm"
NO_SOURCE = re.compile(r"__pycache__|build(-\w+)?(\.log)?|\..*")
# Python lists the folders in which it looks for modules.  A module counts when it is opened.
MODULE = re.compile(r"(?!conftest\.py).*\.py")


class Changed(Exception):
    """A file has changed while a job used it."""


def source_folders():
    """Removes compiled modules, because Python would not open their source."""
    files = subprocess.run(["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard"],
                           cwd=SOURCE, check=True, stdout=subprocess.PIPE, text=True).stdout.split("\0")[:-1]
    found = {SOURCE.joinpath(*parts[:n]) for parts in {tuple(file.split("/")[:-1]) for file in files}
             for n in range(len(parts) + 1)}
    for folder in *found, *(build / "tools/lab" for build in BUILDS):
        shutil.rmtree(folder / "__pycache__", ignore_errors=True)
    return [folder for folder in found if folder.is_dir()]


def built_folders():
    """Without the folders of objects, and those in which tests leave their logs."""
    found = [folder for build in BUILDS for part in BUILT for folder in (build / part).glob("**")]
    return [folder for folder in (*found, *(BUILD / part for part in PACKAGES))
            if folder.is_dir() and not any(part.endswith(".p") for part in folder.parts)]


@functools.cache
def of_file(path, is_text, _changed_ns):
    if path.is_dir():
        return sorted(name for name in os.listdir(path)
                      if not NO_SOURCE.fullmatch(name) and (is_text or not MODULE.fullmatch(name)))
    data = path.read_bytes()
    return os.access(path, os.X_OK), essence.digest(data if is_text else essence.of(path.name, data))


@functools.cache
def of_stage(stage):
    entries = ((str(path.relative_to(stage)), path) for path in stage.rglob("*"))
    return sorted((name, path.is_symlink() and os.readlink(path)) for name, path in entries
                  if not re.search(r"/share/man/|__pycache__|\.py$", name))


def fingerprint(input):
    kind, name = input.split(" ", 1)
    if kind == "recipe":
        return essence.digest(jobs.recipe(name))
    if not (path := SOURCE / name).exists():
        return None
    return essence.digest(of_stage(path) if kind == "stage" else
                          of_file(path, kind == "text", path.stat().st_ctime_ns))


def are_unchanged(inputs):
    return all(fingerprint(input) == known for input, known in inputs.items())


def of_run(job, opened, began_ns):
    """{input: fingerprint} of a job that has opened these paths."""
    suite = jobs.SUITES[job.suite]
    if None in opened:
        raise Changed("a file")
    paths = opened | {path for pattern in suite.also for path in SOURCE.glob(pattern)}
    paths -= set(BUILDS)        # meson lists them, and each suite adds its folder there
    if not suite.reads_comments:
        paths -= {SOURCE, SOURCE / "Makefile", BUILD / "rpm/log"}
    names = {os.path.relpath(path, SOURCE): path for path in paths}
    for name, path in names.items():
        if not path.exists() or path.is_file() and path.stat().st_ctime_ns > began_ns:
            raise Changed(name)
    inputs = {f"{'text' if suite.reads_comments else 'file'} {name}" for name in names}
    inputs |= {f"stage {name.partition('/stage/')[0]}/stage" for name in names if "/stage/" in name}
    return {input: fingerprint(input) for input in sorted({*inputs, f"recipe {job.suite}"})}
