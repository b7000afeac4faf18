"""tests/costs.txt: how long each job takes, and how much processor time it needs."""
from typing import NamedTuple

from harness.places import SOURCE

FILE = SOURCE / "tests/costs.txt"
HEAD = """# The cost of each job of the long suites, which decides what runs at once.  "make costs" writes it.
#  cpu   time  (seconds)
"""


class Cost(NamedTuple):
    cpu_seconds: int
    seconds: int


def read():
    """{name of a job: cost}"""
    rows = (line.split(maxsplit=2) for line in FILE.read_text().splitlines() if not line.startswith("#"))
    return {name: Cost(int(cpu_seconds), int(seconds)) for cpu_seconds, seconds, name in rows}


def write(ledger, all_jobs):
    """Takes the last attempt without a failure.  A job that has none keeps its row."""
    known, rows = read(), []
    for job in all_jobs:
        for attempt in ledger.history(job):
            if not attempt.failed:
                known[job.name] = Cost(round(attempt.cpu_seconds), max(1, round(attempt.seconds)))
        if job.name in known:
            rows.append("{:6} {:6}  {}\n".format(*known[job.name], job.name))
    FILE.write_text(HEAD + "".join(rows))
