"""The results of the long suites: each attempt of each job on one tree, and how long each job takes."""
import dataclasses
import json
import os
import pathlib
import shutil
import subprocess
import tempfile

GREEN, UNSTEADY, RED, SKIPPED, NOT_RUN = STATES = "green", "unsteady", "red", "skipped", "not run"


def tree_of(source):
    """The id that git would give the files as they are now, with those that are not yet added."""
    def git(*words, **variables):
        return subprocess.run(["git", *words], cwd=source, env={**os.environ, **variables}, check=True,
                              stdout=subprocess.PIPE, text=True).stdout.strip()
    with tempfile.TemporaryDirectory() as folder:
        index = shutil.copy2(source / git("rev-parse", "--git-path", "index"), folder)
        git("add", "--all", GIT_INDEX_FILE=index)
        return git("write-tree", GIT_INDEX_FILE=index)


@dataclasses.dataclass
class Attempt:
    job: str
    passed: int
    failed: list
    skipped: list
    log: str


def read(path, default):
    return json.loads(path.read_text()) if path.exists() else default


def write(path, data):
    new = path.with_suffix(f".{os.getpid()}")
    new.write_text(json.dumps(data, indent=1))
    new.replace(path)


class Ledger:
    def __init__(self, results, tree):
        self.tree, self.folder = tree, pathlib.Path(results, tree[:12])
        self.folder.mkdir(parents=True, exist_ok=True)
        self.attempts_file, self.seconds_file = self.folder / "attempts.json", results / "seconds.json"
        self.attempts = [Attempt(**attempt) for attempt in read(self.attempts_file, [])]
        self.seconds = read(self.seconds_file, {})

    def add(self, attempt):
        self.attempts.append(attempt)
        write(self.attempts_file, [dataclasses.asdict(each) for each in self.attempts])

    def note_time(self, job, seconds):
        self.seconds[job] = seconds
        write(self.seconds_file, self.seconds)

    def attempts_of(self, job):
        return [attempt for attempt in self.attempts if attempt.job == job]

    def failures(self, job):
        """{test: the last attempt in which it has failed}"""
        return {test: attempt for attempt in self.attempts_of(job) for test in attempt.failed}

    def state(self, job):
        attempts = self.attempts_of(job)
        if not attempts:
            return NOT_RUN
        if attempts[-1].failed:
            return RED
        if not attempts[-1].passed:
            return SKIPPED
        return UNSTEADY if self.failures(job) else GREEN
