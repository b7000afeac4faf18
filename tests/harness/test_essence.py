"""Which edits of a file discard the results of the jobs that use it."""
import subprocess

import pytest

from harness import essence


@pytest.mark.parametrize("name, text, counts", [
    ("a.py", "x = 1  # %s\n", False),
    ("a.py", 'def f():\n    """%s"""\n', False),
    ("a.py", '"""%s"""\nprint(__doc__)\n', True),
    ("a.py", 'x = "# %s"\n', True),
    ("a.py", "#!/%s/python3\n", True),
    ("a.py", "no Python: %s\n", True),
    ("a", "#!/bin/sh\n\t# %s\nls\n", False),
    ("a", "#!/bin/sh\nls %s\n", True),
    ("a", "#!/bin/sh\ncat <<E\n# %s\nE\n", True),
    ("page", "# %s\n", True),
])
def test_an_edit(name, text, counts):
    before, after = (essence.of(name, (text % word).encode()) for word in ("one", "other"))
    assert (before != after) == counts


@pytest.mark.parametrize("member, counts", [("usr/share/man/a.1", False), ("usr/bin/a", True),
                                            ("DEBIAN/postinst", True)])
def test_an_edit_in_a_package(tmp_path, member, counts):
    def package(text):
        for name, content in ("DEBIAN/control", "Package: a\nVersion: 1\n"), (member, text):
            (tmp_path / "a" / name).parent.mkdir(parents=True, exist_ok=True)
            (tmp_path / "a" / name).write_text(content)
        subprocess.run(["dpkg-deb", "--nocheck", "--build", tmp_path / "a"], check=True)
        return essence.of("a.deb", (tmp_path / "a.deb").read_bytes())
    assert (package("one") != package("other")) == counts
