"""The linters: which files each one checks, how it is run, and what its result depends on."""
import functools
import os
import re
import shutil
import subprocess
import tempfile
from pathlib import Path
from typing import NamedTuple

from c_inputs import CLANG_TIDY, c_inputs
from result_cache import Inputs
from script_inputs import imported_files, sourced_files

HERE = Path(__file__).resolve().parent
SUFFIXES = {".c": "c", ".h": "c", ".py": "python", ".sh": "shell", ".bash": "shell", ".js": "js",
            ".mjs": "js"}
INTERPRETERS = {"python": rb"python[\d.]*", "shell": rb"(ba|da|k)?sh", "js": rb"node(js)?"}
# A Node.js that is not Debian's does not find Debian's modules by itself.  The empty variables would change
# the results.
ENVIRONMENT = {"NODE_PATH": "/usr/share/nodejs:/usr/lib/nodejs", "MYPYPATH": "tools/lab", "PYTHONPATH": "",
               "SHELLCHECK_OPTS": ""}
HUGE_PAGES = {"GLIBC_TUNABLES": "glibc.malloc.hugetlb=1"}       # fewer page faults


def language(path: Path) -> str | None:
    if path.suffix in SUFFIXES:
        return SUFFIXES[path.suffix]
    with path.open("rb") as file:
        first = file.readline(200)
    for name, pattern in INTERPRETERS.items():
        if re.match(rb"#!(.*[/ ])?" + pattern + rb"(\s|$)", first):
            return name
    return None


@functools.cache
def version_of(program: str) -> str:
    if not shutil.which(program):
        return ""
    said = subprocess.run([program, "--version"], env={**os.environ, **ENVIRONMENT}, text=True,
                          capture_output=True, check=False)
    return re.sub(r"Host CPU:.*", "", said.stdout)


class Folders(NamedTuple):
    root: Path
    build: Path
    scratch: Path       # exists for one run


class Linter:
    """The names of files are relative to the root."""
    name: str
    language: str
    options: list[str]
    config: Path | None = None
    batch_size = 32     # files for one process

    def __init__(self, folders: Folders) -> None:
        self.root, self.build, self.scratch = folders

    def covers(self, file: str, kind: str | None) -> bool:
        return kind == self.language

    def batches(self, files: list[str]) -> list[list[str]]:
        return [files[i:i + self.batch_size] for i in range(0, len(files), self.batch_size)]

    def scratch_options(self) -> list[str]:
        """Returns the options that name temporary files.  They are not part of the key."""
        return []

    def call(self, *arguments: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run([self.name, *arguments], cwd=self.root, text=True, errors="replace",
                              env={**HUGE_PAGES, **os.environ, **ENVIRONMENT}, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, check=False)

    def findings(self, files: list[str]) -> dict[str, str]:
        """Returns the output for each file with findings.  A batch that fails is halved to find them."""
        options = [*self.options, *self.scratch_options()]

        def check(batch: list[str]) -> dict[str, str]:
            done = self.call(*options, *(f"./{file}" for file in batch))
            if done.returncode == 0:
                return {}
            if len(batch) == 1:
                return {batch[0]: done.stdout}
            return check(batch[:len(batch) // 2]) | check(batch[len(batch) // 2:])

        return check(files)

    def source_inputs(self, paths: list[Path]) -> dict[Path, Inputs]:
        return {path: Inputs([], [str(path)]) for path in paths}

    def inputs(self, files: list[str]) -> dict[str, Inputs]:
        """Call this before findings().  A file whose inputs cannot be found is left out."""
        words = [self.name, version_of(self.name), *self.options, *map("=".join, ENVIRONMENT.items())]
        own_files = [str(file) for file in (shutil.which(self.name), self.config) if file]
        sources = self.source_inputs([self.root / file for file in files])
        return {file: Inputs([*words, file, *source.words], own_files + source.files)
                for file in files if (source := sources.get(self.root / file))}


class ClangFormat(Linter):
    name, language = "clang-format", "c"
    config = HERE / "clang-format.yml"
    options = [f"--style=file:{config}", "--dry-run", "--Werror"]

    def fix(self, files: list[str]) -> None:
        for batch in self.batches(files):
            self.call(f"--style=file:{self.config}", "-i", *(f"./{file}" for file in batch))


class ClangTidy(Linter):
    name, language = CLANG_TIDY, "c"
    config = HERE / "clang-tidy.yml"
    options = ["--quiet", f"--config-file={config}"]
    batch_size = 1      # the analyzer carries state from one file to the next

    def scratch_options(self) -> list[str]:
        return [f"-p={self.scratch}"]

    def source_inputs(self, paths: list[Path]) -> dict[Path, Inputs]:
        return c_inputs(paths, self.build, self.scratch / "compile_commands.json")


class Flake8(Linter):
    name, language = "flake8", "python"
    options = ["--isolated", "--max-line-length=110", "--jobs=1"]


class Mypy(Linter):
    """Older modules have no annotations.  So their faults are not reported, and new code may call them."""
    name, language = "mypy", "python"
    options = ["--strict", "--follow-imports=silent", "--allow-untyped-calls", "--no-error-summary",
               "--config-file="]

    def covers(self, file: str, kind: str | None) -> bool:
        return super().covers(file, kind) and not file.startswith("tests/")

    def batches(self, files: list[str]) -> list[list[str]]:
        """mypy looks for modules in the folders of all files that it gets, so a batch has only one folder."""
        folders = sorted({os.path.dirname(file) for file in files})
        return [[file for file in files if os.path.dirname(file) == folder] for folder in folders]

    def scratch_options(self) -> list[str]:
        """The cache of mypy trusts the times of files, so it is kept only while a batch is halved."""
        return [f"--cache-dir={tempfile.mkdtemp(dir=self.scratch)}"]

    def source_inputs(self, paths: list[Path]) -> dict[Path, Inputs]:
        search_path = [self.root / ENVIRONMENT["MYPYPATH"], self.root]
        return {path: Inputs([], imported_files(path, search_path)) for path in paths}


class Shellcheck(Linter):
    name, language = "shellcheck", "shell"
    options = ["--norc", "--external-sources", "--source-path=SCRIPTDIR"]
    batch_size = 1      # it starts fast

    def source_inputs(self, paths: list[Path]) -> dict[Path, Inputs]:
        return {path: Inputs([], sourced_files(path, self.root)) for path in paths}


class Eslint(Linter):
    name, language = "eslint", "js"
    config = HERE / "eslint.json"
    options = ["--no-eslintrc", "--no-ignore", "--max-warnings=0", "--format=unix", f"--config={config}"]


class OwnTests(Linter):
    """The tests of this folder.  They are cached like the other checks, because they run all linters."""
    name = "pytest-3"
    options = ["-q", "-rN", "-p", "no:cacheprovider"]
    batch_size = 1

    def covers(self, file: str, kind: str | None) -> bool:
        return file.startswith("tests/lint/test_") and kind == "python"

    def source_inputs(self, paths: list[Path]) -> dict[Path, Inputs]:
        versions = [version_of(program) for program in ("git", *(linter.name for linter in LINTERS))]
        files = [*self.root.glob("tests/lint/*.*"), *self.root.glob("tests/conftest.py")]
        return dict.fromkeys(paths, Inputs(versions, [str(file) for file in files if file.is_file()]))


# The slow ones report last.
LINTERS: list[type[Linter]] = [ClangFormat, Flake8, Mypy, Shellcheck, Eslint, ClangTidy, OwnTests]
