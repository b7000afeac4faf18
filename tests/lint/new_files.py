"""Finds the files of a git working tree that did not exist at a given commit.

An old file stays old when it is moved or edited.  Git recognises a move if at least half of the file is
unchanged, so moves are followed one commit at a time.
"""
import os
import re
import shutil
import subprocess
import tempfile
from pathlib import Path

MOVES = ["--find-renames", "-l0", "--diff-filter=R", "--name-status", "-z"]


class NoHistory(Exception):
    """The tree lacks the history that tells old files from new ones."""


def git(root: Path, *args: str, index: Path | None = None, stdin: str = "") -> str:
    env = {**os.environ, "GIT_INDEX_FILE": str(index)} if index else None
    return os.fsdecode(subprocess.run(["git", *args], cwd=root, env=env, check=True, input=stdin.encode(),
                                      capture_output=True).stdout)


def names(listing: str) -> list[str]:
    return listing.split("\0")[:-1]


def follow(old: set[str], moves: str) -> set[str]:
    """Returns the paths of the old files after the moves.  Git prints a move as score, source, target."""
    fields = names(moves)
    moved = {source: target for source, target in zip(fields[1::3], fields[2::3]) if source in old}
    return old - set(moved) | set(moved.values()) if moved else old


def moves_of(root: Path, steps: list[tuple[str, str]]) -> list[str]:
    """Returns the moves of each (commit, parent), with one run of git.  It prints the commit before them."""
    listing = git(root, "diff-tree", "--stdin", "--always", "-r", *MOVES,
                  stdin="".join(f"{commit} {parent}\n" for commit, parent in steps))
    return re.findall(r"[0-9a-f]+\0((?:R\d+\0[^\0]+\0[^\0]+\0)*)", listing)


def old_at_head(root: Path, base: str) -> set[str]:
    old = set(names(git(root, "ls-tree", "-r", "-z", "--name-only", base)))
    old_at = {base: old}
    history = git(root, "rev-list", "--reverse", "--topo-order", "--ancestry-path", "--parents",
                  f"{base}..HEAD")
    parents = {commit: rest for commit, *rest in map(str.split, history.splitlines())}
    steps = [(commit, p) for commit in parents for p in parents[commit] if p == base or p in parents]
    for (commit, parent), moves in zip(steps, moves_of(root, steps), strict=True):
        old = follow(old_at[parent], moves)
        old = old_at[commit] = old_at[commit] | old if commit in old_at else old
    return old


def uncommitted_moves(root: Path) -> str:
    """Also finds a move by plain "mv": a copy of the index gets the untracked files."""
    with tempfile.TemporaryDirectory() as folder:
        index = Path(folder, "index")
        shutil.copy2(root / git(root, "rev-parse", "--git-path", "index").strip(), index)
        git(root, "add", "--all", "--intent-to-add", index=index)
        return git(root, "diff", *MOVES, "HEAD", index=index)


def new_files(root: Path, base: str) -> list[str]:
    """Returns the new regular files, tracked or not, relative to root.  Ignored files are left out."""
    if not (root / ".git").exists():
        raise NoHistory(f"{root} is not a git clone, and only the history tells which files are new; "
                        "run this in a clone")
    try:
        git(root, "merge-base", "--is-ancestor", base, "HEAD")
    except subprocess.CalledProcessError as error:
        said = os.fsdecode(error.stderr).strip().partition("\n")[0]
        raise NoHistory(f"the history of HEAD lacks commit {base[:7]}, which tells old files from new ones; "
                        'in a shallow clone, run "git fetch --unshallow"'
                        + (f" (git: {said})" if said else "")) from error
    old = follow(old_at_head(root, git(root, "rev-parse", base).strip()), uncommitted_moves(root))
    present = set(names(git(root, "ls-files", "-z", "--cached", "--others", "--exclude-standard")))
    return sorted(f for f in present - old if (root / f).is_file() and not (root / f).is_symlink())
