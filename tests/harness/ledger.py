"""The results of the long suites: the attempts of each job, with their logs, in a folder for the job."""
import dataclasses
import json
import os
import pathlib
import shutil
import subprocess
import tempfile
import time

from harness import inputs, jobs
from harness.places import BUILD

GREEN, UNSTEADY, RED, SKIPPED, NOT_RUN = STATES = "green", "unsteady", "red", "skipped", "not run"
OUTDATED_KEPT = 3       # attempts of a job with other inputs; an edit may be taken back
BUILT = BUILD / "suites/built.json"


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
    passed: int
    failed: list
    skipped: list
    log: str
    seconds: float = 0
    cpu_seconds: float = 0
    inputs: dict = dataclasses.field(default_factory=dict)


def read(path, default):
    return json.loads(path.read_text()) if path.exists() else default


def write(path, data):
    path.parent.mkdir(parents=True, exist_ok=True)
    new = path.with_suffix(f".{os.getpid()}")
    new.write_text(json.dumps(data, indent=1))
    new.replace(path)


class Ledger:
    """A result counts only if the builds of its suite were made from the given tree.  Older programs would
    have the fingerprints of the result, whatever has happened to their source."""

    def __init__(self, folder, tree):
        self.folder, self.tree = folder, tree
        self.seconds = read(folder / "seconds.json", {})
        self.built = read(BUILT, {})        # target: tree
        self.valid = {}                     # job: attempts

    def note_build(self, target, has_succeeded):
        self.built[target] = has_succeeded and self.tree
        write(BUILT, self.built)

    def is_built(self, job):
        return all(self.built.get(target) == self.tree for target in job.needs)

    def note_time(self, job, seconds):
        self.seconds[job.name] = seconds
        write(self.folder / "seconds.json", self.seconds)

    def new_log(self, job):
        (self.folder / job.slug).mkdir(parents=True, exist_ok=True)
        return self.folder / job.slug / f"{time.time_ns() // 10**6}.log"

    def add(self, job, attempt):
        self.attempts_of(job).append(attempt)
        write(pathlib.Path(attempt.log).with_suffix(".json"), dataclasses.asdict(attempt))
        wanted = {pathlib.Path(each.log) for each in (attempt, *self.attempts_of(job))}
        for log in sorted(set((self.folder / job.slug).glob("*.log")) - wanted)[:-OUTDATED_KEPT]:
            log.with_suffix(".json").unlink(missing_ok=True)
            log.unlink()

    def history(self, job):
        """All attempts, whatever their inputs; the newest last."""
        return [Attempt(**read(file, None)) for file in sorted((self.folder / job.slug).glob("*.json"))]

    def attempts_of(self, job):
        if job.suite == jobs.BUILD_SUITE or not self.is_built(job):
            return []
        if job not in self.valid:
            self.valid[job] = [each for each in self.history(job) if inputs.are_unchanged(each.inputs)]
        return self.valid[job]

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

    def why_not_run(self, job):
        """Empty if the job has never run."""
        if not (history := self.history(job)):
            return ""
        if not self.is_built(job):
            return "its build is older than the source"
        changed = [name for name, known in history[-1].inputs.items() if inputs.fingerprint(name) != known]
        return f"changed: {', '.join(changed[:2])}" + (f" and {len(changed) - 2} more" if changed[2:] else "")
