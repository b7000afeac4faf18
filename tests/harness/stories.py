"""tests/stories.txt: the test that "make check" has for each feature."""
from typing import NamedTuple

from harness.places import SOURCE


class Story(NamedTuple):
    page: str
    feature: str
    test: str       # empty: the row says why there is none


def table():
    lines = (SOURCE / "tests/stories.txt").read_text().splitlines()
    rows = [map(str.strip, line.split("|")) for line in lines if line and not line.startswith("#")]
    return [Story(page, feature, "" if test.startswith(("needs ", "no feature")) else f"tests/cluster/{test}")
            for page, feature, test in rows]


def missing(found):
    """The stories that a run with these outcomes has left out or skipped."""
    ran = {name for test in found.passed + found.failed for name in (test, test.partition("[")[0])}
    return [f"{story.test}: it has not run, but tests/stories.txt needs it for {story.feature}"
            for story in table() if story.test and story.test not in ran]
