"""Remembers the checks that had no findings.  An entry is an empty file whose name is the key of the check.

A key is a hash of contents.  It does not depend on times, or on the folder of the clone or of the build.
So all clones share one cache.  A cache that cannot be read or written only makes the linters slower.
"""
import contextlib
import hashlib
import json
import os
import re
import time
from pathlib import Path
from typing import NamedTuple

UNUSED_DAYS_MAX = 30


class Inputs(NamedTuple):
    """All that the result of a check depends on."""
    words: list[str]        # versions and arguments
    files: list[str]        # full paths


def change_time(file: str) -> int | None:
    try:
        return os.stat(file).st_ctime_ns
    except OSError:
        return None


class ResultCache:
    def __init__(self, folder: Path, places: dict[Path, str]) -> None:
        """places: the folders that differ between clones, and the name that a key has for each."""
        self.folder = folder
        self.places = {str(path): name for path, name in places.items()}
        longest_first = sorted(self.places, key=len, reverse=True)
        self.place_pattern = re.compile(f"({'|'.join(map(re.escape, longest_first))})(?![\\w.-])")
        self.descriptions: dict[str, str] = {}
        self.change_times: dict[str, int | None] = {}

    def without_places(self, text: str) -> str:
        return self.place_pattern.sub(lambda match: self.places[match[0]], text)

    def describe(self, file: str) -> str:
        if file not in self.descriptions:
            self.change_times[file] = change_time(file)
            digest = hashlib.sha256(Path(file).read_bytes()).hexdigest()
            self.descriptions[file] = f"{self.without_places(os.path.realpath(file))} {digest}"
        return self.descriptions[file]

    def entry(self, inputs: Inputs) -> Path:
        words = self.without_places("\0".join(inputs.words))
        files = sorted(set(map(self.describe, inputs.files)))
        return self.folder / hashlib.sha256(json.dumps([words, files]).encode()).hexdigest()

    def has(self, inputs: Inputs) -> bool:
        try:
            entry = self.entry(inputs)
            entry.stat()
        except OSError:
            return False
        with contextlib.suppress(OSError):
            os.utime(entry)     # prune() keeps the entries that are in use
        return True

    def add(self, inputs: Inputs) -> None:
        """Adds nothing if a file was edited after has(), because the linter may have read either version."""
        if all(change_time(file) == self.change_times.get(file) for file in inputs.files):
            with contextlib.suppress(OSError):
                self.folder.mkdir(parents=True, exist_ok=True)
                self.entry(inputs).touch()

    def prune(self) -> None:
        oldest = time.time() - UNUSED_DAYS_MAX * 24 * 3600
        with contextlib.suppress(OSError):
            for entry in self.folder.iterdir():
                if entry.stat().st_mtime < oldest:
                    entry.unlink()
