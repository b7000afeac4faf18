"""A small git repository with a build directory, for the tests of lint.py."""
import json
import os
import subprocess
import sys
from pathlib import Path

LINT = Path(__file__).with_name("lint.py")
OLD = "import os,sys\n" + "".join(f"def old_{n}(x): return x+{n}\n" for n in range(20))


def git(root, *args):
    subprocess.run(["git", "-c", "user.name=test", "-c", "user.email=test@example.org", *args], cwd=root,
                   check=True, capture_output=True)


def commit(root):
    git(root, "add", "--all")
    git(root, "commit", "-m", "step")


def write(root, files):
    for name, text in files.items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(text)


def configure(root, compiler="cc"):
    commands = [{"directory": str(root / "build"), "file": "../a.c", "command": f"{compiler} -c ../a.c"}]
    write(root, {"build/compile_commands.json": json.dumps(commands)})


def create(root):
    write(root, {"old.py": OLD, ".gitignore": "/build/\n", "build/ignored.py": OLD})
    configure(root)
    git(root, "init")
    commit(root)
    git(root, "tag", "base")
    return root


def lint(root, *args, program=LINT):
    """Returns the failed checks and the whole output.  The cache is beside the repository."""
    done = subprocess.run([sys.executable, "-B", program, root / "build", "--root", root, "--base", "base",
                           *args], env={**os.environ, "PARHELION_CACHE": str(root.parent / "cache")},
                          text=True, capture_output=True, check=False)
    failed = {line[7:] for line in done.stdout.splitlines() if line.startswith("FAILED ")}
    assert done.stdout and done.stdout.splitlines()[-1].startswith("lint: "), done.stderr
    assert (done.returncode == 0) == done.stdout.endswith(" 0 with findings\n")
    return failed, done.stdout
