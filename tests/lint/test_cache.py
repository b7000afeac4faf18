"""The cache of lint.py answers only while nothing has changed that a linter reads."""
import os
import re
import shutil

import pytest

from result_cache import Inputs, ResultCache
from script_inputs import imported_files, sourced_files
from small_repository import LINT, commit, configure, create, git, lint, write

DIVIDES = "int f(int x)\n{\n\treturn x / PARTS;\n}\n"
SCRIPT = '#!/bin/sh\nrm "$1"\n'


@pytest.fixture
def root(tmp_path):
    return create(tmp_path / "a clone")


def outcome(root, *args, **options):
    """Returns the failed checks, and the number of checks that came from the cache."""
    failed, output = lint(root, *args, **options)
    return failed, int(re.search(r"(\d+) from the cache", output)[1])


def test_another_clone_with_ccache_and_werror_uses_the_results(root):
    write(root, {"a.c": '#include "a.h"\n', "a.h": "#include <stddef.h>\n", "run": SCRIPT})
    commit(root)
    configure(root, f"cc '-I{root}/include'")
    assert outcome(root) == (set(), 0)
    other = root.with_name("other")
    git(root, "clone", ".", other)
    configure(other, f"ccache cc -I{other}/include -Werror")
    assert outcome(other) == (set(), 5)


def test_a_changed_system_header_and_a_new_generated_one(root):
    write(root, {"a.c": '#include "a.h"\n', "a.h": "#include <parts.h>\n" + DIVIDES,
                 "../system/parts.h": "#define PARTS 2\n"})
    configure(root, f"cc -I. -isystem {root.parent}/system")
    assert outcome(root) == (set(), 0)
    write(root, {"../system/parts.h": "\n"})
    assert outcome(root) == ({"clang-tidy-22 a.c", "clang-tidy-22 a.h"}, 2)
    write(root, {"../system/parts.h": "#define PARTS 2\n", "build/parts.h": "#define PARTS 0\n"})
    assert outcome(root) == ({"clang-tidy-22 a.h"}, 2)


def test_changed_compiler_flags(root):
    write(root, {"a.c": DIVIDES})
    configure(root, "cc -DPARTS=2")
    assert outcome(root) == (set(), 0)
    configure(root, "cc -DPARTS=0")
    assert outcome(root) == ({"clang-tidy-22 a.c"}, 1)


def test_a_changed_configuration(root):
    copy = shutil.copytree(LINT.parent, root.with_name("lint"))
    write(root, {"a.c": "int _X;\n"})
    assert outcome(root) == (set(), 0)
    write(copy, {"clang-tidy.yml": "Checks: bugprone-reserved-identifier\nWarningsAsErrors: '*'\n"})
    assert outcome(root, program=copy / "lint.py") == ({"clang-tidy-22 a.c"}, 1)


def test_another_version_of_a_linter(root, tmp_path, monkeypatch):
    write(tmp_path, {"bin/shellcheck": '#!/bin/sh\necho "$VERSION"\n', root / "run": SCRIPT})
    (tmp_path / "bin/shellcheck").chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path / "bin"), prepend=":")
    for version, cached in ("1", 0), ("1", 1), ("2", 0):
        monkeypatch.setenv("VERSION", version)
        assert outcome(root) == (set(), cached)


def test_a_changed_imported_module(root):
    write(root, {"new.py": "import near\n\nprint(near.SIZE + 1)\n", "tools/lab/far.py": "SIZE = 1\n",
                 "near.py": "import far\n\nSIZE = far.SIZE\n"})
    assert outcome(root, root / "new.py") == (set(), 0)
    assert outcome(root, root / "new.py") == (set(), 2)
    write(root, {"tools/lab/far.py": "SIZE = ''\n"})
    assert outcome(root, root / "new.py") == ({"mypy new.py"}, 1)


def test_a_changed_sourced_file(root):
    write(root, {"bin/run": '#!/bin/sh\n. ./near\necho "$size"\n', "bin/near": ". ./far\n",
                 "far": "size=1\n"})
    assert outcome(root) == (set(), 0)
    write(root, {"far": "\n"})
    assert outcome(root) == ({"shellcheck bin/run"}, 0)


@pytest.mark.parametrize("line", ['. "$(dirname "$0")/lib/a b"', "true && source lib/a\\ b; true",
                                  '# shellcheck source="lib/a b"', "# shellcheck source-path=lib\n. 'a b'"])
def test_the_ways_to_source_a_file(tmp_path, line):
    write(tmp_path, {"run": line, "lib/a b": "", "lib/other": ""})
    assert sourced_files(tmp_path / "run", tmp_path) == [f"{tmp_path}/lib/a b", f"{tmp_path}/run"]


@pytest.mark.parametrize("line, module", [("def f():\n    import b as c", "b.pyi"),
                                          ("from b.c import d", "b/c.py"), ("from . import b", "own/b.py")])
def test_the_ways_to_import_a_module(tmp_path, line, module):
    write(tmp_path, {"own/a.py": line, "own/__init__.py": "", module: ""})
    assert str(tmp_path / module) in imported_files(tmp_path / "own/a.py", [])


def test_a_finding_is_never_cached_but_the_rest_of_its_batch_is(root):
    write(root, {"a.c": "int  x;\n", "b.c": '#include "missing.h"\n'})
    assert outcome(root) == ({"clang-format a.c", "clang-tidy-22 b.c"}, 0)
    assert outcome(root) == ({"clang-format a.c", "clang-tidy-22 b.c"}, 2)


def test_a_file_that_is_edited_during_its_check_is_not_cached(tmp_path):
    inputs = Inputs([], [str(tmp_path / "a")])
    cache = ResultCache(tmp_path / "cache", {tmp_path: "<root>"})
    write(tmp_path, {"a": "a fault"})
    written = (tmp_path / "a").stat().st_ctime_ns
    assert not cache.has(inputs)
    while (tmp_path / "a").stat().st_ctime_ns == written:       # the clock of files is coarse
        write(tmp_path, {"a": "no fault"})
    cache.add(inputs)
    assert not cache.has(inputs)


def test_the_tests_of_lint_run_again_when_their_folder_changes(root):
    write(root, {"tests/lint/test_a.py": "def test_a():\n    assert open('tests/lint/a.yml').read()\n",
                 "tests/lint/a.yml": "a"})
    assert outcome(root) == (set(), 0)
    write(root, {"tests/lint/a.yml": ""})
    assert outcome(root) == ({"pytest-3 tests/lint/test_a.py"}, 1)


def test_an_unwritable_cache_is_no_error(root):
    write(root, {"run": SCRIPT, "../cache": "not a folder"})
    assert outcome(root) == (set(), 0)


def test_only_unused_entries_are_pruned(root):
    entries = root.parent / "cache/lint"
    write(root, {"kept": SCRIPT, "removed": SCRIPT})
    lint(root)
    (root / "removed").unlink()
    for entry in entries.iterdir():
        os.utime(entry, (0, 0))
    assert outcome(root) == (set(), 1)
    assert len(list(entries.iterdir())) == 1
