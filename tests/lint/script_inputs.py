"""Finds the files that mypy and shellcheck read beside a script.

Where a name could mean several files, all of them count.  One file too many only costs a run of the linter.
"""
import ast
import functools
import os
import re
import site
from collections.abc import Callable, Iterable, Iterator
from pathlib import Path

SITE_FOLDERS = [Path(folder) for folder in (*site.getsitepackages(), site.getusersitepackages())]
# The word after ".", after "source", or after the directive "source=".
SOURCED = re.compile(r"""(?<![\w./-])(?:\.|source)[ \t=]+(?=((?:\$\(.*?\)|"(?:\$\(.*?\)|[^"\n])*"|'.*?'"""
                     r"""|\\.|[^\s;&|)`])+))""")


def reachable(file: Path, named_by: Callable[[Path], Iterable[Path]]) -> list[str]:
    found, waiting = {file}, [file]
    while waiting:
        new = set(named_by(waiting.pop())) - found
        found |= new
        waiting += new
    return sorted(map(str, found))


@functools.cache
def imported_names(file: Path) -> set[str]:
    """Returns the top-level name of each import, and "." for a relative one."""
    try:
        nodes = list(ast.walk(ast.parse(file.read_bytes())))
    except (SyntaxError, ValueError):
        return set()        # mypy reports it
    names = [alias.name for node in nodes if isinstance(node, ast.Import) for alias in node.names]
    names += ["." * node.level + (node.module or "") for node in nodes if isinstance(node, ast.ImportFrom)]
    return {name.partition(".")[0] or "." for name in names}


@functools.cache
def module_files(folder: Path, name: str) -> list[Path]:
    """A package counts as a whole.  mypy reads an installed one only if it declares that it has types."""
    files = list(folder.glob(f"{name}-stubs/**/*.pyi"))
    if folder not in SITE_FOLDERS or (folder / name / "py.typed").exists():
        for suffix in ("py", "pyi"):
            files += [*folder.glob(f"{name}.{suffix}"), *folder.glob(f"{name}/**/*.{suffix}")]
    return files


def top_package(file: Path) -> Path:
    """Returns the outermost package that has the file, or else its folder."""
    return next((p for p in reversed(file.parents) if (p / "__init__.py").exists()), file.parent)


def imported_files(script: Path, search_path: list[Path]) -> list[str]:
    """The types of the standard library are part of mypy, so its version stands for them."""
    folders = [*search_path, script.parent, *SITE_FOLDERS]
    if (top_package(script) / "__init__.py").exists():
        folders.append(top_package(script).parent)

    def named_by(file: Path) -> Iterator[Path]:
        for name in imported_names(file):
            if name == ".":
                yield from module_files(top_package(file).parent, top_package(file).name)
            else:
                yield from (module for folder in folders for module in module_files(folder, name))

    return reachable(script, named_by)


def sourced_files(script: Path, root: Path) -> list[str]:
    """shellcheck reads "$anything/lib.sh" as "./lib.sh".  So each tail of a path is tried in each folder."""
    folders = [root, script.parent]

    def named_by(file: Path) -> Iterator[Path]:
        text = file.read_text(errors="replace").replace("\\\n", "")
        folders.extend(root / path.strip("\"'").replace("SCRIPTDIR", str(script.parent))
                       for path in re.findall(r"""source-path=(".*?"|'.*?'|\S+)""", text))
        for word in SOURCED.findall(text):
            parts = re.sub(r"""["'\\]""", "", word).split("/")
            paths = (folder / "/".join(parts[i:]) for folder in folders for i in range(len(parts)))
            yield from (path.resolve() for path in paths if os.path.isfile(path) and os.access(path, os.R_OK))

    return reachable(script, named_by)
