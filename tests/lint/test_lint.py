"""lint.py on a small repository: which files it checks, and that each linter finds a fault."""
import pytest

from small_repository import commit, create, git, lint, write


@pytest.fixture
def root(tmp_path):
    return create(tmp_path / "clone")


def test_each_linter_finds_a_fault(root):
    untyped = "def f(x):\n    return x\n"
    write(root, {"layout.c": "int  x;\n", "null.h": "int f(void)\n{\n\tint *p = 0;\n\treturn *p;\n}\n",
                 "tests/unused.py": "import os\n", "tests/untyped.py": untyped,
                 "tool": "#!/usr/bin/env python3\n" + untyped})
    commit(root)
    write(root, {"a script": "#!/bin/sh\nrm $1\n", "page.js": "missing();\n"})
    assert lint(root)[0] == {"clang-format layout.c", "clang-tidy-22 null.h", "flake8 tests/unused.py",
                             "mypy tool", "shellcheck a script", "eslint page.js"}


def test_good_files_pass(root):
    write(root, {"a.c": "int x;\n", "new.py": "import old\n\nprint(old.old_1(2))\n", "notes": "rm $1\n",
                 "run": '#!/bin/sh\nrm "$1"\n',
                 "page.js": "export const f = (a) => a?.b ?? import('./c.js');\n"})
    assert lint(root)[1] == "lint: 6 checks of 4 files, 0 from the cache, 0 with findings\n"


def test_an_old_node_is_refused(root, tmp_path, monkeypatch):
    write(tmp_path, {"node": "#!/bin/sh\necho v20.1.0\n"})
    (tmp_path / "node").chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path), prepend=":")
    write(root, {"page.js": "export const a = 1;\n"})
    assert "needs Node.js 26" in lint(root)[1]


def test_an_old_file_stays_exempt_after_moves_and_edits(root):
    (root / "old.py").rename(root / "moved.py")
    assert lint(root)[1] == "lint: 0 checks of 0 files, 0 from the cache, 0 with findings\n"
    commit(root)
    write(root, {"moved.py": "import re,os\n"})
    commit(root)
    git(root, "checkout", "-b", "side")
    git(root, "mv", "moved.py", "again.py")
    commit(root)
    write(root, {"again.py": "import io,abc\n"})
    commit(root)
    git(root, "checkout", "-")
    git(root, "merge", "--no-ff", "side")
    write(root, {"old.py": "import os\n"})          # a new file in the place of the old one
    assert lint(root)[0] == {"flake8 old.py"}


def test_fix_formats_only_new_files(root):
    write(root, {"old.c": "long  y;\n"})
    commit(root)
    git(root, "tag", "--force", "base")
    write(root, {"a.c": "int  x;\n"})
    assert lint(root, "--fix")[0] == set()
    assert [(root / name).read_text() for name in ("a.c", "old.c")] == ["int x;\n", "long  y;\n"]


def test_missing_history_is_explained(root):
    git(root, "tag", "--delete", "base")
    assert "git fetch --unshallow" in lint(root)[1]
    assert "is not a git clone" in lint(root / "build")[1]
