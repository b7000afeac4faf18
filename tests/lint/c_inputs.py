"""Finds the compiler flags of C files, and the headers that they include."""
import json
import os
import re
import shlex
import shutil
import subprocess
from pathlib import Path
from typing import NamedTuple

from result_cache import Inputs

CLANG_TIDY = "clang-tidy-22"
OUTPUT_OPTIONS = {"-o", "-MF", "-MQ", "-MT"}
# These do not change what clang-tidy sees.  TARGET.p is the folder in which meson keeps object files.
IGNORED_FLAGS = re.compile(r"-c|-MD|-W(?!p,).*|-fdiagnostics-color.*|-I.*\.p")


class Compilation(NamedTuple):
    file: str
    directory: str
    flags: tuple[str, ...]


def llvm_program(name: str) -> Path:
    """Returns the program of the same LLVM as clang-tidy.  It has the same built-in headers."""
    return Path(shutil.which(CLANG_TIDY) or "").resolve().with_name(name)


def flags_of(entry: dict[str, str]) -> tuple[str, ...]:
    words = shlex.split(entry["command"])
    first = next(i for i, word in enumerate(words) if word.startswith("-"))     # after "ccache cc"
    return tuple(word for before, word in zip(words[first - 1:], words[first:])
                 if not ({before, word} & OUTPUT_OPTIONS or word == entry["file"]
                         or IGNORED_FLAGS.fullmatch(word)))


def compilations(files: list[Path], build: Path) -> list[Compilation]:
    """A file that the build does not compile, such as a header, gets the flags of the nearest source."""
    entries: dict[str, list[dict[str, str]]] = {}
    for entry in json.loads((build / "compile_commands.json").read_text()):
        entries.setdefault(os.path.normpath(Path(entry["directory"], entry["file"])), []).append(entry)
    sources = sorted(source for source in entries if source.endswith(".c"))

    def nearest(file: str) -> str:
        return max(sources, key=lambda source: len(os.path.commonprefix([source, file])))

    return sorted({Compilation(file, entry["directory"], flags_of(entry)) for file in map(str, files)
                   for entry in entries.get(file) or entries[nearest(file)][:1]})


def write_database(units: list[Compilation], database: Path) -> None:
    """The output file of a compilation is its index.  clang-tidy defines __clang_analyzer__ in any case."""
    clang = [str(llvm_program("clang")), "-w", "-D__clang_analyzer__"]
    database.write_text(json.dumps([{"directory": unit.directory, "file": unit.file,
                                     "arguments": [*clang, *unit.flags, "-o", str(index), "-c", unit.file]}
                                    for index, unit in enumerate(units)]))


def scan_headers(database: Path) -> dict[int, list[str]]:
    """Returns the files that each compilation reads.  One that cannot be preprocessed is left out."""
    rules = subprocess.run([llvm_program("clang-scan-deps"), f"--compilation-database={database}"],
                           capture_output=True, text=True, check=False).stdout
    return {int(index): [name.replace("\0", " ") for name in names.replace("\\ ", "\0").split()]
            for index, names in re.findall(r"^(\d+):(.*)", rules.replace("\\\n", ""), re.M)}


def c_inputs(files: list[Path], build: Path, database: Path) -> dict[Path, Inputs]:
    """Also writes the database for clang-tidy, so that it runs with exactly the flags that are in the key."""
    units = compilations(files, build)
    write_database(units, database)
    headers = scan_headers(database)
    unknown = {unit.file for index, unit in enumerate(units) if index not in headers}
    found: dict[Path, Inputs] = {}
    for index, unit in enumerate(units):
        if unit.file not in unknown:
            inputs = found.setdefault(Path(unit.file), Inputs([], []))
            inputs.words.extend([unit.directory, *unit.flags])
            inputs.files.extend(os.path.join(unit.directory, name) for name in headers[index])
    return found
